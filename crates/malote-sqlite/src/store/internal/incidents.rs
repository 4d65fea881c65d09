//! The table `malote_incident`.

use crate::store::{
    Sqlite, WriterKind, failed,
    inspect::{end, note},
    record,
};
use malote_core::{
    inspect::{AuditInfo, InspectFuture},
    internal::{Incident, IncidentRow, Incidents},
};
use serde_json::json;
use sqlx::query;

impl Incidents for Sqlite {
    fn record_incident<'a>(&'a self, incident: &'a Incident) -> InspectFuture<'a, ()> {
        Box::pin(async move {
            let (doing, Incident { kind, service, topic, detail }) = ("recording an incident", incident);
            let mut tx = self.lock(WriterKind::Task).await?;
            let insert = query(include_str!("../../../sql/insert_incident.sql")).bind(kind).bind(service);
            insert.bind(topic).bind(detail).execute(&mut *tx).await.map_err(failed(doing))?;
            tx.commit(doing, || ()).await
        })
    }

    fn incidents(&self, limit: u32) -> InspectFuture<'_, Vec<IncidentRow>> {
        Box::pin(self.find("listing incidents", query(include_str!("../../../sql/list_incidents.sql")).bind(limit)))
    }

    fn resolve_incidents<'a>(&'a self, audit: &'a AuditInfo, ids: &'a [i64], dry: bool) -> InspectFuture<'a, u64> {
        Box::pin(async move {
            let doing = "resolving incidents";
            audit.check(doing)?;
            let mut tx = self.lock(WriterKind::Request).await?;
            let remove = query(include_str!("../../../sql/remove_incidents.sql")).bind(json!(ids).to_string());
            let rows = remove.try_map(|row| record::read::<IncidentRow>(&row)).fetch_all(&mut *tx).await;
            let rows = rows.map_err(failed(doing))?;
            for row in &rows {
                note(&mut tx, audit, "resolve", &row.target(), &row.incident.detail).await?;
            }
            end(tx, dry, || ()).await?;
            Ok(rows.len() as u64)
        })
    }
}
