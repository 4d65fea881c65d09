//! The claims of running processes; see [`ClaimRegistry`].

use super::LogInner;
use crate::{sql::record::text, store::micros};
use malote_core::{
    BoxFuture, TransportError,
    internal::identity::{Claim, ClaimRegistry, Roster, TransportIdentity},
};
use sqlx::{Row, postgres::PgRow};
use std::time::Duration;

impl ClaimRegistry for LogInner {
    fn identity(&self) -> BoxFuture<'_, Result<Option<TransportIdentity>, TransportError>> {
        let query = self.database.sql.load_identity.query();
        Box::pin(self.database.query_one("reading the log's identity", query, |row| self.read_identity(row).map(Some)))
    }

    fn renew<'a>(
        &'a self,
        claim: &'a Claim,
        _groups: &'a [String],
        lease: Duration,
    ) -> BoxFuture<'a, Result<Roster, TransportError>> {
        Box::pin(self.save_claim(claim, lease, false))
    }

    fn announce<'a>(&'a self, claim: &'a Claim, lease: Duration) -> BoxFuture<'a, Result<(), TransportError>> {
        Box::pin(async move { self.save_claim(claim, lease, true).await.map(drop) })
    }
}

impl LogInner {
    async fn save_claim(&self, claim: &Claim, lease: Duration, is_new: bool) -> Result<Roster, TransportError> {
        let sql = &self.database.sql;
        let query = sql.save_claim.nest("{identity}", &sql.load_identity).query().bind(micros(lease)).bind(claim.id);
        let query = query.bind(text(&claim.service)).bind(claim.consumes).bind(claim.store).bind(claim.instance);
        let query = query.bind(claim.term).bind(claim.is_active).bind(text(&claim.database)).bind(is_new);
        let read = |row: &PgRow| Ok((self.read_identity(row)?, read_claim(row, lease)?));
        let rows = self.database.control_query("claiming the store's identity in the log", query, read).await?;
        let transport = rows.first().map(|(identity, _)| identity.clone());
        Ok(Roster { claims: rows.into_iter().filter_map(|(_, claim)| claim).collect(), transport, unchecked: None })
    }

    fn read_identity(&self, row: &PgRow) -> Result<TransportIdentity, sqlx::Error> {
        let (schema, database) = (self.database.schema().as_str(), self.database.server().location());
        Ok(TransportIdentity { id: row.try_get("log")?, description: format!("the log {schema} in {database}") })
    }
}

fn read_claim(row: &PgRow, lease: Duration) -> Result<Option<Claim>, sqlx::Error> {
    let Some(id) = row.try_get("id")? else { return Ok(None) };
    Ok(Some(Claim {
        id,
        service: row.try_get("service")?,
        consumes: row.try_get("consumes")?,
        store: row.try_get("store")?,
        instance: row.try_get("instance")?,
        term: row.try_get("term")?,
        is_active: row.try_get("is_active")?,
        database: row.try_get("database")?,
        age: lease.saturating_sub(Duration::try_from_secs_f64(row.try_get("seconds_left")?).unwrap_or_default()),
    }))
}
