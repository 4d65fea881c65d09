//! Requests at the HTTP edge: a short committed claim, and an answer in the request's own transaction.

use super::{Inner, TxTimeouts, micros};
use crate::{
    Postgres, Tx,
    error::unwritable,
    sql::record::{self, text},
};
use malote_core::{
    IdempotencyStore, RequestClaim, RequestKey, Sealer, StoreError, StoredResponse, internal::SHARED_LOCK_WAIT,
};
use sqlx::Row;
use std::time::Duration;
use uuid::Uuid;

impl IdempotencyStore for Postgres {
    async fn begin_request(&self, sealer: Sealer, limit: Duration, is_shared: bool) -> Result<Tx, StoreError> {
        let (work, lock_wait) = (TxTimeouts::of_work(limit), is_shared.then_some(SHARED_LOCK_WAIT));
        let limits =
            TxTimeouts { statement: work.statement.filter(|_| is_shared), lock: lock_wait.or(Some(limit)), ..work };
        let mut tx = Tx::begin_external(self.inner.clone(), sealer, limits).await?;
        tx.lock_limit.wait = lock_wait;
        Ok(tx)
    }

    async fn claim(
        &self,
        request: &RequestKey,
        fingerprint: &[u8; 32],
        owner: Uuid,
        lease: Duration,
    ) -> Result<RequestClaim, StoreError> {
        let claimed = self.inner.claim(request, fingerprint, owner, lease).await;
        claimed.map_err(|error| self.inner.failed("claiming a request", error))
    }

    async fn finish(
        &self,
        tx: &mut Tx,
        request: &RequestKey,
        owner: Uuid,
        answer: &StoredResponse,
    ) -> Result<bool, StoreError> {
        let doing = "storing the response to a request";
        let headers = serde_json::to_string(&answer.headers).map_err(|e| self.inner.failed(doing, unwritable(e)))?;
        let query = self.inner.sql.store_response.query().bind(name(request)).bind(owner);
        let query = query.bind(answer.status.cast_signed()).bind(headers).bind(answer.body.as_ref());
        let done = query.execute(tx.own_connection()).await.map_err(|error| self.inner.failed(doing, error))?;
        if done.rows_affected() == 0 {
            tx.check_still_open(doing).await?;
        }
        Ok(done.rows_affected() == 1)
    }

    async fn release(&self, request: &RequestKey, owner: Uuid) -> Result<bool, StoreError> {
        let release = async {
            let _place = self.inner.request_permit().await?;
            self.inner.execute(self.inner.sql.release_request.query().bind(name(request)).bind(owner)).await
        };
        release.await.map(|released| released == 1).map_err(|error| self.inner.failed("releasing a request", error))
    }
}

impl Inner {
    async fn claim(
        &self,
        request: &RequestKey,
        fingerprint: &[u8; 32],
        owner: Uuid,
        lease: Duration,
    ) -> Result<RequestClaim, sqlx::Error> {
        let _place = self.request_permit().await?;
        loop {
            let mut session = self.session().await?;
            let query = self.sql.claim_request.query().bind(name(request));
            let query = query.bind(text(&request.caller)).bind(text(&request.scope)).bind(text(&request.key));
            let query = query.bind(fingerprint.as_slice()).bind(owner).bind(micros(lease));
            let found = query.fetch_optional(&mut *session).await?;
            let decided = found
                .map(|row| if row.try_get("won")? { Ok(RequestClaim::Won) } else { record::read(&row) })
                .transpose()?;
            let decided = match decided {
                Some(RequestClaim::Running(left)) if left.is_zero() => {
                    let query = self.sql.take_over_request.query().bind(name(request)).bind(fingerprint.as_slice());
                    let taken = query.bind(owner).bind(micros(lease)).execute(&mut *session).await?;
                    // If the owner or another attempt won the race, read the claim again.
                    (taken.rows_affected() == 1).then_some(RequestClaim::Won)
                }
                decided => decided,
            };
            session.done().await?;
            if let Some(claim) = decided {
                return Ok(claim);
            }
        }
    }
}

/// A request's name: each part with its length before it, so that no part can reach into the next.
/// Hashed by the statement, since an index takes no long keys.
pub(crate) fn name(request: &RequestKey) -> Vec<u8> {
    let parts = [&request.caller, &request.scope, &request.key];
    let mut name = Vec::with_capacity(parts.iter().map(|part| part.len() + 8).sum());
    for part in parts {
        name.extend_from_slice(&(part.len() as u64).to_be_bytes());
        name.extend_from_slice(part.as_bytes());
    }
    name
}
