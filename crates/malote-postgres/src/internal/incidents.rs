//! The table `incident`.

use crate::{Postgres, inspect::end, record, sql::Query, store::Inner};
use malote_core::{
    inspect::{AuditInfo, InspectFuture},
    internal::{Incident, IncidentRow, Incidents},
};

impl Inner {
    pub(crate) fn insert_incident(&self, Incident { kind, service, topic, detail }: &Incident) -> Query {
        self.sql.insert_incident.query().bind(kind).bind(service).bind(topic).bind(self.defaults.encoding.text(detail))
    }
}

impl Incidents for Postgres {
    fn record_incident<'a>(&'a self, incident: &'a Incident) -> InspectFuture<'a, ()> {
        let insert = self.inner.insert_incident(incident);
        self.with_context("recording an incident", async { self.inner.execute(insert).await.map(drop) })
    }

    fn incidents(&self, limit: u32) -> InspectFuture<'_, Vec<IncidentRow>> {
        self.list("listing incidents", self.inner.sql.list_incidents.query().bind(i64::from(limit)))
    }

    fn resolve_incidents<'a>(&'a self, audit: &'a AuditInfo, ids: &'a [i64], dry: bool) -> InspectFuture<'a, u64> {
        self.action(audit, "resolving incidents", async move {
            let mut tx = self.inner.begin().await?;
            let rows = self.inner.sql.remove_incidents.query().bind(ids).fetch_all(&mut *tx).await?;
            for row in record::read_all::<IncidentRow>(&rows)? {
                self.inner.note(&mut tx, audit, "resolve", &row.target(), &row.incident.detail).await?;
            }
            end(tx, dry).await?;
            Ok(rows.len() as u64)
        })
    }
}
