//! The status queries.

use super::combined::{Combined, Part};
use crate::{
    migrate,
    sql::{Statement, record},
    store::{
        Inner,
        settings::{PUBLISHES, table_relay},
    },
};
use malote_core::{
    inspect::{Holder, LeaderProcess, OutboxStatus, RelayStatus, Status},
    internal::{Overview, routing::Routing},
    rows::{Columns, Unreadable},
    saga::{self, SagaCount},
};
use sqlx::PgConnection;
use std::{sync::PoisonError, time::Duration};

/// Pending rows of the outbox are estimated by positions above this.
pub(super) const COUNTED: i64 = Status::COUNTED.cast_signed();

impl Inner {
    pub(super) async fn status(&self) -> Result<Status, sqlx::Error> {
        status(&self.fetch_combined(&self.status_parts(None)).await?).map_err(sqlx::Error::Decode)
    }

    pub(crate) async fn overview(&self, max_incidents: u32) -> Result<Overview, sqlx::Error> {
        let large_counts = || self.large_counts.lock().unwrap_or_else(PoisonError::into_inner);
        let limit = large_counts().limit();
        let (sql, mut parts) = (&self.sql, self.status_parts(limit));
        let under = |query: &Statement, prefix: &str| query.with(&[("$1", &format!("'{prefix}'"))]);
        parts.extend([
            ("unhandled", counted(&sql.list_unhandled)),
            ("suspended", counted(&sql.list_suspended)),
            ("settings", under(&sql.list_settings, LeaderProcess::PREFIX)),
            ("settings", under(&sql.list_settings, "at-work:")),
            ("settings", under(&sql.list_settings, "silent:")),
            ("table_relays", under(&sql.list_table_relays, PUBLISHES)),
            ("backlogs", sql.status_backlogs.clone()),
            ("flows", counted(&sql.status_flows)),
            ("incidents", sql.list_incidents.with(&[("$1", &max_incidents.to_string())])),
            ("findings", sql.list_findings.clone()),
            ("type_limits", sql.list_type_limits.clone()),
            ("pauses", sql.list_pauses.clone()),
            ("registrations", sql.list_registrations.clone()),
        ]);
        parts.extend(self.routing_parts());
        let mut overview = overview(&self.fetch_combined(&parts).await?).map_err(sqlx::Error::Decode)?;
        large_counts().update(&mut overview.status, limit);
        Ok(overview)
    }

    pub(crate) async fn routing(&self) -> Result<Routing, sqlx::Error> {
        routing(&self.fetch_combined(&self.routing_parts()).await?).map_err(sqlx::Error::Decode)
    }

    fn routing_parts(&self) -> [Part; 2] {
        [("declarations", self.sql.list_declarations.clone()), ("traffic", self.sql.list_traffic.clone())]
    }

    /// `lower_limit` applies to the counts of unfinished sagas and scheduled messages.
    fn status_parts(&self, lower_limit: Option<u64>) -> Vec<Part> {
        let sql = &self.sql;
        let scheduled = format!("scheduled LIMIT {}", lower_limit.unwrap_or(Status::COUNTED + 1));
        let mut parts = vec![
            ("outbox", counted(&sql.status_outbox)),
            ("relays", sql.status_relays.clone()),
            ("consumers", counted(&sql.status_consumers)),
            ("counts", counted(&sql.status_counts.with(&[("scheduled LIMIT $1", &scheduled)]))),
            ("saga_versions", sql.list_saga_versions.clone()),
            ("oldest_transaction", sql.oldest_transaction.clone()),
        ];
        for (ended, limit) in SagaCount::LIMITS {
            let limit = lower_limit.filter(|_| !ended).map_or(limit, u64::cast_signed);
            let statuses = format!("'{{{}}}'", saga::Status::names(ended).join(","));
            parts.push(("sagas", sql.status_sagas.with(&[("$1", &statuses), ("$2", &limit.to_string())])));
        }
        parts
    }

    pub(super) async fn relays(&self) -> Result<Vec<RelayStatus>, sqlx::Error> {
        let rows = self.inspection_rows(self.sql.status_relays.query()).await?;
        rows.iter().map(|row| relay(&record::Columns(row)).map_err(sqlx::Error::Decode)).collect()
    }

    pub(super) async fn oldest_transaction(
        &self,
        connection: &mut PgConnection,
    ) -> Result<Option<Holder>, sqlx::Error> {
        let row = self.sql.oldest_transaction.query().fetch_optional(connection).await?;
        row.map(|row| holder(&record::Columns(&row))).transpose().map_err(sqlx::Error::Decode)
    }
}

fn counted(query: &Statement) -> Statement {
    query.with(&[("$1", &(COUNTED + 1).to_string())])
}

fn overview(parts: &Combined) -> Result<Overview, Unreadable> {
    let settings = parts.rows("settings").map(|row| Ok((row.get("name")?, row.get("value")?)));
    let mut table_relays = Vec::new();
    for row in parts.rows("table_relays") {
        table_relays.extend(table_relay(&row.get::<String>("name")?, row.get("leads")?));
    }
    Ok(Overview {
        status: status(parts)?,
        unhandled: parts.all("unhandled")?,
        suspended: parts.all("suspended")?,
        settings: settings.collect::<Result<_, Unreadable>>()?,
        table_relays,
        backlogs: parts.all("backlogs")?,
        flows: parts.all("flows")?,
        routing: routing(parts)?,
        stored_findings: parts.all("findings")?,
        incidents: parts.all("incidents")?,
        type_limits: parts.all("type_limits")?,
        pauses: parts.all("pauses")?,
        registrations: parts.all("registrations")?,
    })
}

fn routing(parts: &Combined) -> Result<Routing, Unreadable> {
    Ok(Routing { declarations: parts.all("declarations")?, traffic: parts.all("traffic")? })
}

fn status(parts: &Combined) -> Result<Status, Unreadable> {
    let (counts, mut sagas) = (parts.one("counts")?, parts.all::<SagaCount>("sagas")?);
    sagas.sort_by(|a, b| (&a.definition, a.version, a.status).cmp(&(&b.definition, b.version, b.status)));
    Ok(Status {
        outbox: outbox_status(parts.one("outbox")?)?,
        relays: parts.rows("relays").map(relay).collect::<Result<_, _>>()?,
        consumers: parts.all("consumers")?,
        relay_dead: counts.get("relay_dead")?,
        sagas,
        saga_versions: parts.all("saga_versions")?,
        open_acts: counts.get("open_acts")?,
        scheduled: counts.get("scheduled")?,
        scheduled_late_seconds: seconds(counts, "late_seconds")?,
        oldest_transaction: parts.rows("oldest_transaction").next().map(holder).transpose()?,
        wal_bytes: None,
        tables: (counts.get("tables")?, migrate::KNOWN),
    })
}

/// Rounds once, where `as_secs_f64` rounds twice and can leave stray digits in JSON.
fn seconds(row: &dyn Columns, column: &str) -> Result<Option<f64>, Unreadable> {
    Ok(row.get::<Option<Duration>>(column)?.map(|time| time.as_nanos() as f64 / 1e9))
}

fn holder(row: &dyn Columns) -> Result<Holder, Unreadable> {
    Ok(Holder { seconds: seconds(row, "seconds")?.unwrap_or_default(), who: row.get("who")? })
}

fn outbox_status(row: &dyn Columns) -> Result<OutboxStatus, Unreadable> {
    let (counted, high, last): (i64, i64, i64) = (row.get("counted")?, row.get("high")?, row.get("last")?);
    let gaps: u64 = row.get("gaps")?;
    let pending =
        if counted > COUNTED { last.saturating_sub(high).saturating_add(gaps.cast_signed()) } else { counted };
    Ok(OutboxStatus {
        pending: pending.max(0).cast_unsigned(),
        oldest_seconds: seconds(row, "oldest_seconds")?,
        last,
        gaps,
        oldest: row.text("type")?.zip(row.text("key")?),
    })
}

fn relay(row: &dyn Columns) -> Result<RelayStatus, Unreadable> {
    Ok(RelayStatus {
        name: row.get("name")?,
        incarnation: row.get("incarnation")?,
        epoch: row.get("epoch")?,
        lease_seconds: seconds(row, "lease_seconds")?,
        high: row.get("high")?,
        gaps: row.get("gaps")?,
    })
}
