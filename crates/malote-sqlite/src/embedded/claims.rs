//! The claims of running processes; see [`ClaimRegistry`].

use super::{LogInner, writer::LogTx};
use crate::sql;
use futures::TryFutureExt;
use malote_core::{
    BoxFuture, TransportError,
    internal::identity::{Claim, ClaimRegistry, Roster, TransportIdentity},
};
use rusqlite::params;
use std::time::Duration;

const CLAIMING: &str = "claiming the store's identity in the log";

impl ClaimRegistry for LogInner {
    fn identity(&self) -> BoxFuture<'_, Result<Option<TransportIdentity>, TransportError>> {
        let read = self.identity.get_or_try_init(|| self.writer.ask(false, |log| identify(log)));
        let read = read.map_ok(|identity| Some(identity.clone()));
        Box::pin(read.map_err(|error| TransportError::transient("reading the log's identity", error)))
    }

    fn renew<'a>(
        &'a self,
        claim: &'a Claim,
        _groups: &'a [String],
        lease: Duration,
    ) -> BoxFuture<'a, Result<Roster, TransportError>> {
        let claim = claim.clone();
        Box::pin(async move {
            let claims = self
                .writer
                .ask(false, move |log| save(log, &claim, lease, false).and_then(|()| list(log, &claim, lease)));
            let claims = claims.await.map_err(|error| TransportError::transient(CLAIMING, error))?;
            Ok(Roster { claims, transport: self.identity().await?, unchecked: None })
        })
    }

    fn announce<'a>(&'a self, claim: &'a Claim, lease: Duration) -> BoxFuture<'a, Result<(), TransportError>> {
        let claim = claim.clone();
        let saved = self.writer.ask(false, move |log| {
            save(log, &claim, lease, true)?;
            log.run(sql::embedded("remove_expired_claims"), []).map(drop)
        });
        Box::pin(saved.map_err(|error| TransportError::transient(CLAIMING, error)))
    }
}

fn identify(log: &LogTx<'_>) -> rusqlite::Result<TransportIdentity> {
    log.connection.query_row(sql::embedded("load_identity"), [], |row| {
        Ok(TransportIdentity { id: row.get(0)?, description: format!("the embedded log {}", row.get::<_, String>(1)?) })
    })
}

fn save(log: &LogTx<'_>, claim: &Claim, lease: Duration, is_new: bool) -> rusqlite::Result<()> {
    let Claim { id, service, consumes, store, instance, term, is_active, database, .. } = claim;
    let values =
        params![id, service, consumes, store, instance, term, is_active, database, lease.as_secs_f64(), is_new];
    log.run(sql::embedded("save_claim"), values).map(drop)
}

fn list(log: &LogTx<'_>, own: &Claim, lease: Duration) -> rusqlite::Result<Vec<Claim>> {
    let mut statement = log.connection.prepare_cached(sql::embedded("list_claims"))?;
    let claims = statement.query_map(params![own.store, own.service], |row| {
        let (id, service, consumes, store, instance, term, is_active, database, seconds_left) = row.try_into()?;
        let age = lease.saturating_sub(Duration::try_from_secs_f64(seconds_left).unwrap_or_default());
        Ok(Claim { id, service, consumes, store, instance, term, is_active, database, age })
    })?;
    claims.collect()
}
