//! Records, lists and resolves incidents.

use super::{Extent, Operator, Span};
use crate::{
    finding::{Incident, IncidentRow, Incidents},
    port::{AuditInfo, InspectFuture, StoreError},
    store::{Query, executor::Executor},
};

impl<S: Executor> Incidents for S {
    fn record_incident<'a>(&'a self, incident: &'a Incident) -> InspectFuture<'a, ()> {
        Box::pin(async move {
            let mut tx = self.begin_action("recording an incident").await?;
            tx.execute(insert_incident(incident)).await?;
            tx.end(true).await
        })
    }

    fn incidents(&self, limit: u32) -> InspectFuture<'_, Vec<IncidentRow>> {
        Box::pin(Operator::new(self).page_incidents(Span::ALL, limit))
    }

    fn resolve_incidents<'a>(&'a self, audit: &'a AuditInfo, ids: &'a [i64], dry: bool) -> InspectFuture<'a, u64> {
        Box::pin(Operator::new(self).resolve_batch(audit, ids, dry))
    }
}

pub(super) fn insert_incident(Incident { kind, service, topic, detail }: &Incident) -> Query {
    Query::new("insert_incident").bind(kind).bind(service).bind(topic.as_ref()).bind(detail)
}

fn page(span: Span, limit: u32, ids: Option<&[i64]>) -> Query {
    Query::new("page_incidents").bind(limit).bind(span.after).bind(span.upto).bind(ids)
}

impl Operator<'_> {
    /// Counts open incidents.
    pub async fn count_incidents(self, span: Span) -> Result<Extent, StoreError> {
        self.extent("counting incidents", page(span, u32::MAX, None).aggregate(Extent::BY_ID)).await
    }

    /// Returns open incidents by id.
    pub async fn page_incidents(self, span: Span, limit: u32) -> Result<Vec<IncidentRow>, StoreError> {
        self.fetch("listing incidents", page(span, limit, None).polled()).await
    }

    /// Resolves those of these incidents that are open, and returns their number.
    pub async fn resolve_batch(self, audit: &AuditInfo, ids: &[i64], dry: bool) -> Result<u64, StoreError> {
        let doing = "resolving incidents";
        audit.check(doing)?;
        let query = if dry { page(Span::ALL, u32::MAX, Some(ids)) } else { Query::new("remove_incidents").bind(ids) };
        let mut batch = self.batch(audit, doing, dry).await?;
        let rows: Vec<IncidentRow> = batch.fetch(query).await?;
        for row in &rows {
            batch.note("resolve", &row.target(), &row.incident.detail);
        }
        batch.commit().await?;
        Ok(rows.len() as u64)
    }
}
