//! Checks of the server, its settings and the connection.

use super::doctor_tables::CheckResult;
use crate::{connect::shares_backend, error::sqlstate, store::Inner};
use malote_core::inspect::{Finding, Severity};
use sqlx::{ConnectOptions, Connection, Executor, Row, postgres::PgRow};
use std::time::{SystemTime, UNIX_EPOCH};

/// A clock that is off by more than this makes what people read misleading; nothing is decided by it.
const CLOCK_SECONDS: f64 = 5.0;
/// Connections of one process beside its pool: the relay's two, and the one that listens.
const EXTRA_CONNECTIONS: u32 = 3;
/// The pool of a service with default settings. The command's own is smaller.
const DEFAULT_POOL: u32 = 10;

pub(super) fn fine(what: &str, says: impl Into<String>) -> Finding {
    Finding { grade: Severity::Fine, what: what.into(), says: says.into() }
}

pub(super) fn warning(what: &str, says: impl Into<String>) -> Finding {
    Finding { grade: Severity::Warning, what: what.into(), says: says.into() }
}

pub(super) fn fault(what: &str, says: impl Into<String>) -> Finding {
    Finding { grade: Severity::Fault, what: what.into(), says: says.into() }
}

impl Inner {
    /// Never fails: what cannot be looked at is a finding.
    pub(super) async fn doctor(&self) -> Vec<Finding> {
        let mut found = match self.check_server().await {
            Ok(found) => found,
            Err(error) => {
                let error = self.failed("asking", error);
                return vec![fault("connection", format!("the server cannot be asked: {error}"))];
            }
        };
        let checks: [(&str, CheckResult<'_>); 8] = [
            ("pooler", Box::pin(self.check_pooler())),
            ("tables", Box::pin(self.check_tables())),
            ("partitions", Box::pin(self.check_partitions())),
            ("transactions", Box::pin(self.check_old_transactions())),
            ("slots", Box::pin(self.check_slots())),
            ("gaps", Box::pin(self.check_gaps())),
            ("cursor", Box::pin(self.check_cursor())),
            ("space", Box::pin(self.check_space())),
        ];
        for (what, check) in checks {
            let findings = check.await.unwrap_or_else(|error| {
                vec![warning(what, format!("could not be looked at: {}", self.failed("looking", error)))]
            });
            found.extend(findings);
        }
        found.push(self.wake.finding());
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
            found.push(fault("server", "it is a standby, which takes no writes: was it demoted? Connect to the primary (with several hosts in the URL: target_session_attrs=read-write)"));
        } else if row.try_get("read_only")? {
            found.push(fault("server", "transactions are read-only (default_transaction_read_only)"));
        }
        found.push(clock(row.try_get("now")?, before, after));
        found.extend(durability(&row)?);
        found.push(self.connections(&row)?);
        if !row.try_get::<bool, _>("sees_others")? {
            found.push(warning("rights", "transactions of other roles cannot be seen here, so an old one is not told; GRANT pg_read_all_stats to see them"));
        }
        Ok(found)
    }

    fn connections(&self, row: &PgRow) -> Result<Finding, sqlx::Error> {
        let (most, reserved, used): (i64, i64, i64) =
            (row.try_get("most")?, row.try_get("reserved")?, row.try_get("used")?);
        let ours = i64::from(self.pool.options().get_max_connections() + EXTRA_CONNECTIONS);
        let usual = i64::from(DEFAULT_POOL + EXTRA_CONNECTIONS);
        let says = format!(
            "{used} of {} connections are in use; a service's process may take {usual} by default, this one {ours}",
            most - reserved
        );
        Ok(if self.behind_pooler {
            fine("connections", format!("{says} of the pooler's"))
        } else if ours > most - reserved {
            fault("connections", format!("{says}: raise max_connections, or lower Builder::connections"))
        } else if ours.max(usual) * 3 > most - reserved {
            warning(
                "connections",
                format!(
                    "{says}: three such processes are too many. Raise max_connections, or lower Builder::connections"
                ),
            )
        } else {
            fine("connections", says)
        })
    }

    async fn check_space(&self) -> Result<Vec<Finding>, sqlx::Error> {
        let mut tx = self.begin().await?;
        let written = tx.execute(self.sql.doctor_space.text()).await;
        tx.rollback().await?;
        Ok(vec![match written {
            Ok(_) => fine("space", "a test write of 1 MiB succeeded"),
            Err(error) if sqlstate(&error).as_deref() == Some("53100") => {
                fault("space", "the server's disk is full: nothing can be written or handled until there is room")
            }
            Err(error) => return Err(error),
        }])
    }

    async fn check_pooler(&self) -> Result<Vec<Finding>, sqlx::Error> {
        if self.behind_pooler {
            return Ok(vec![fine("pooler", "a pooler in transaction mode stands between, and the setting says so")]);
        }
        let options = self.pool.connect_options();
        let mut first = options.connect().await?;
        let shared = shares_backend(&mut first, &options).await?;
        first.close().await?;
        Ok(vec![if shared {
            fault(
                "pooler",
                "a pooler in transaction mode stands between: set behind_pooler, or connect to the server directly",
            )
        } else {
            fine("pooler", "each session has a server process of its own")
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
    let durability = if !row.try_get::<bool, _>("fsync")? || !row.try_get::<bool, _>("full_page_writes")? {
        fault("durability", "fsync or full_page_writes is off: a power cut can destroy the database")
    } else if commit == "off" {
        fault(
            "durability",
            "synchronous_commit is off: commits that were answered can be lost at a crash, and events with them",
        )
    } else if standbys.is_empty() {
        let risk = "a failover to a copy may lack the last commits (synchronous_standby_names is empty)";
        fine("durability", format!("synchronous_commit is {commit}; {risk}"))
    } else {
        fine("durability", format!("synchronous_commit is {commit}, to {standbys}"))
    };
    let mut found = vec![durability];
    let isolation: String = row.try_get("isolation")?;
    if isolation != "read committed" {
        found.push(fine(
            "isolation",
            format!("transactions are {isolation} by default; malote's own are read committed all the same"),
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
