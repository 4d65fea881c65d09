//! Checks of the server, its settings and the connection.

use super::doctor_tables::CheckResult;
use crate::{Postgres, connect::shares_backend, error::sqlstate, store::Inner};
use malote_core::inspect::{Finding, Severity};
use sqlx::{
    ConnectOptions, Connection, Executor, Row,
    postgres::{PgRow, PgSslMode},
};
use std::{
    net::IpAddr,
    time::{SystemTime, UNIX_EPOCH},
};

/// A clock that is off by more than this makes what people read misleading; nothing is decided by it.
const CLOCK_SECONDS: f64 = 5.0;

pub(super) fn fine(what: &str, says: impl Into<String>) -> Finding {
    Finding { grade: Severity::Fine, what: what.into(), says: says.into() }
}

pub(super) fn warning(what: &str, says: impl Into<String>) -> Finding {
    Finding { grade: Severity::Warning, what: what.into(), says: says.into() }
}

pub(super) fn fault(what: &str, says: impl Into<String>) -> Finding {
    Finding { grade: Severity::Fault, what: what.into(), says: says.into() }
}

impl Postgres {
    /// The checks of `malote doctor`, for a role that is known to relay an existing table.
    #[doc(hidden)]
    pub async fn doctor_for_table(&self) -> Vec<Finding> {
        self.inner.run_checks(true).await
    }
}

impl Inner {
    pub(super) async fn doctor(&self) -> Vec<Finding> {
        self.run_checks(false).await
    }

    /// Never fails: a check that cannot run is a finding.
    async fn run_checks(&self, relays_table: bool) -> Vec<Finding> {
        let mut found = match self.check_server().await {
            Ok(found) => found,
            Err(error) => {
                let error = self.failed("querying the server", error);
                return vec![fault("connection", error.to_string())];
            }
        };
        let checks: [(&str, CheckResult<'_>); 10] = [
            ("pooler", Box::pin(self.check_pooler())),
            ("relay", Box::pin(self.check_relay_connection())),
            ("tables", Box::pin(self.check_tables())),
            ("partitions", Box::pin(self.check_partitions())),
            ("transactions", Box::pin(self.check_old_transactions())),
            ("slots", Box::pin(self.check_slots())),
            ("publications", Box::pin(self.check_publications())),
            ("gaps", Box::pin(self.check_gaps())),
            ("cursor", Box::pin(self.check_cursor())),
            ("space", Box::pin(self.check_space())),
        ];
        // if this fails, so does the check of the tables, which reports it
        let of_relay = self.check_table_relay(relays_table).await.ok().flatten();
        let is_needed = |what| of_relay.is_none() || !["tables", "partitions", "gaps", "cursor"].contains(&what);
        for (what, check) in checks.into_iter().filter(|(what, _)| is_needed(*what)) {
            let findings = check
                .await
                .unwrap_or_else(|error| vec![warning(what, self.failed("running this check", error).to_string())]);
            found.extend(findings);
        }
        // the relay of an existing table only polls
        found.extend(of_relay.unwrap_or_else(|| vec![self.wake.finding()]));
        found
    }

    async fn check_server(&self) -> Result<Vec<Finding>, sqlx::Error> {
        let mut session = self.session().await?;
        let before = now();
        let row = self.sql.doctor_server.query().fetch_one(&mut *session).await?;
        let after = now();
        session.done().await?;
        let version: i32 = row.try_get("version")?;
        let version = format!("PostgreSQL {}.{}", version / 10_000, version % 10_000);
        let mut found = vec![fine("connection", format!("connected to {version}"))];
        if row.try_get("standby")? {
            found.push(fault("server", "the server is a read-only standby. Connect to the primary (with several hosts in the URL: target_session_attrs=read-write)"));
        } else if row.try_get("read_only")? {
            found.push(fault("server", "transactions are read-only (default_transaction_read_only)"));
        }
        found.push(self.tls());
        found.extend(self.url_warnings.iter().map(|says| warning("url", says)));
        found.push(clock(row.try_get("now")?, before, after));
        found.extend(durability(&row)?);
        found.push(self.check_headroom().await?);
        if !row.try_get::<bool, _>("sees_others")? {
            found.push(warning(
                "rights",
                "long transactions of other roles are not visible; GRANT pg_read_all_stats to see them",
            ));
        }
        Ok(found)
    }

    fn tls(&self) -> Finding {
        let options = self.pool.connect_options();
        let host = options.get_host().trim_matches(['[', ']']);
        let is_loopback = host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
        match options.get_ssl_mode() {
            PgSslMode::VerifyFull => fine("tls", "the server's certificate and host name are verified"),
            _ if is_loopback || host.starts_with('/') || options.get_socket().is_some() => {
                fine("tls", "a local connection; the server's identity is not verified")
            }
            PgSslMode::VerifyCa => warning("tls", "the server's host name is not verified: use sslmode=verify-full"),
            PgSslMode::Require => warning("tls", "the server's certificate is not verified: use sslmode=verify-full"),
            _ => warning("tls", "encryption is not enforced: use sslmode=verify-full"),
        }
    }

    /// The relay's connections have settings of their own, which a proxy may refuse.
    async fn check_relay_connection(&self) -> Result<Vec<Finding>, sqlx::Error> {
        let opened = self.control_query(sqlx::query("SELECT 1"));
        Ok(vec![match opened.await {
            Ok(_) => fine("relay", "a relay can connect"),
            Err(error) => fault("relay", self.failed("opening a relay's connection", error).to_string()),
        }])
    }

    pub(crate) async fn is_disk_full(&self) -> Result<bool, sqlx::Error> {
        let mut tx = self.begin().await?;
        let written = tx.execute(self.sql.doctor_space.text()).await;
        tx.rollback().await?;
        match written {
            Err(error) if sqlstate(&error).as_deref() == Some("53100") => Ok(true),
            other => other.map(|_| false),
        }
    }

    async fn check_space(&self) -> Result<Vec<Finding>, sqlx::Error> {
        Ok(vec![match self.is_disk_full().await {
            Ok(false) => fine("space", "a test write of 1 MiB succeeded"),
            Ok(true) => {
                fault("space", "the server's disk is full: nothing can be written or handled until there is room")
            }
            Err(error) if sqlstate(&error).as_deref() == Some("42501") => {
                warning("space", "not checked: the test write needs the TEMPORARY privilege on the database")
            }
            Err(error) => return Err(error),
        }])
    }

    async fn check_pooler(&self) -> Result<Vec<Finding>, sqlx::Error> {
        if let Some(direct) = &self.direct {
            return Ok(vec![match direct.listen(&["malote.doctor".into()]).await {
                Ok(_) => fine("pooler", "transaction mode; listen_url reaches the same database"),
                Err(error) => warning("pooler", format!("the relay polls, because listen_url does not work: {error}")),
            }]);
        }
        if self.behind_pooler {
            return Ok(vec![fine("pooler", "transaction mode: the relay polls; set listen_url to use notifications")]);
        }
        let options = self.pool.connect_options();
        let mut first = options.connect().await?;
        let shared = shares_backend(&mut first, &options).await?;
        first.close().await?;
        Ok(vec![if shared {
            fault("pooler", "a pooler in transaction mode was detected: add pooler=transaction to the URL")
        } else {
            fine("pooler", "none, or one in session mode")
        }])
    }
}

fn now() -> f64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0.0, |since| since.as_secs_f64())
}

/// The database's clock lay between the two moments at which it was asked.
fn clock(theirs: f64, before: f64, after: f64) -> Finding {
    let off = if theirs < before { theirs - before } else { (theirs - after).max(0.0) };
    let says = format!(
        "the database's clock is {:.1} s {} this process's",
        off.abs(),
        if off < 0.0 { "behind" } else { "ahead of" }
    );
    if off.abs() > CLOCK_SECONDS {
        warning(
            "clock",
            format!("{says}. No lease or due time depends on it, but the times in events do: set both by NTP"),
        )
    } else {
        fine("clock", says)
    }
}

fn durability(row: &PgRow) -> Result<Vec<Finding>, sqlx::Error> {
    let commit: String = row.try_get("synchronous_commit")?;
    let standbys: String = row.try_get("standbys")?;
    let is_unsynced = !row.try_get::<bool, _>("fsync")? || !row.try_get::<bool, _>("full_page_writes")?;
    let own_storage: Option<String> = row.try_get("own_storage")?;
    let durability = if is_unsynced && own_storage.is_none() {
        fault("durability", "fsync or full_page_writes is off: a power cut can destroy the database")
    } else if commit == "off" {
        fault("durability", "synchronous_commit is off: a crash can lose acknowledged commits, and their events")
    } else if let Some(service) = own_storage.filter(|_| is_unsynced) {
        warning(
            "durability",
            format!("fsync or full_page_writes is off, as usual on {service}, whose storage makes commits durable"),
        )
    } else if standbys.is_empty() {
        let risk = "a failover may lose the last commits (synchronous_standby_names is empty)";
        fine("durability", format!("synchronous_commit is {commit}; {risk}"))
    } else {
        fine("durability", format!("synchronous_commit is {commit}, to {standbys}"))
    };
    let mut found = vec![durability];
    let isolation: String = row.try_get("isolation")?;
    if isolation != "read committed" {
        found.push(fine(
            "isolation",
            format!("transactions are {isolation} by default; malote's own are read committed"),
        ));
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_is_judged_by_both_ends() {
        assert_eq!(clock(100.0, 99.0, 101.0).grade, Severity::Fine);
        assert_eq!(clock(90.0, 99.0, 101.0).grade, Severity::Warning);
        assert!(clock(90.0, 99.0, 101.0).says.contains("9.0 s behind"));
        assert!(clock(701.0, 99.0, 101.0).says.contains("600.0 s ahead of"));
    }
}
