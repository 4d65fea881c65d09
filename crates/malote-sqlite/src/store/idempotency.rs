//! Requests at the HTTP edge: claimed, then answered, each by its own owner only.

use super::{
    Sqlite, Tx, WriterKind, failed,
    group_commit::{GroupCommit, PendingWrite, WriteGroup},
    record::{self, Query},
    relay::millis,
};
use crate::sql;
use malote_core::{Class, IdempotencyStore, RequestClaim, RequestKey, StoreError, StoredResponse};
use sqlx::{AssertSqlSafe, Row as _, query};
use std::{collections::HashSet, time::Duration};
use uuid::Uuid;

const CLAIMING: &str = "claiming a request";
/// The part of `claim_request` that is repeated for each request.
const ROW: &str = "(?, ?, ?, ?, ?, (SELECT now FROM malote_clock) + ?)";
/// Requests that one statement claims: SQLite takes 32,766 values.
const CLAIMS_PER_STATEMENT: usize = 1_000;

/// Claims waiting to be written. Without grouping, each request would queue for two write permits.
pub(super) type PendingClaims = GroupCommit<ClaimRequest, bool>;

/// A request, its fingerprint, and who claims it for how long.
type ClaimRequest = (RequestKey, [u8; 32], Uuid, Duration);

fn claim(wanted: &[&ClaimRequest]) -> Query<'static> {
    let statement = sql::statement("claim_request").replace(ROW, &vec![ROW; wanted.len()].join(", "));
    // what is seldom asked for again is not kept prepared
    let claim = query(AssertSqlSafe(statement)).persistent(wanted.len() == 1);
    wanted.iter().fold(claim, |claim, (request, fingerprint, owner, lease)| {
        let claim = claim.bind(&request.caller).bind(&request.scope).bind(&request.key);
        claim.bind(fingerprint.as_slice()).bind(owner.to_string()).bind(millis(*lease))
    })
}

impl Sqlite {
    async fn claim_all(self, requests: WriteGroup<ClaimRequest, bool>) {
        let permit = self.write_permit(WriterKind::Request).await;
        let requests = requests.take().await;
        let won = match permit {
            Ok(_permit) => self.insert_claims(&requests).await,
            Err(error) => Err(error),
        };
        PendingWrite::reply_all(requests, won);
    }

    /// Returns for each request whether it was claimed. Abandoned requests are skipped, since they may have been
    /// released already.
    async fn insert_claims(&self, requests: &[PendingWrite<ClaimRequest, bool>]) -> Result<Vec<bool>, StoreError> {
        let wanted = requests.iter().filter(|request| request.is_awaited()).map(|request| &request.what);
        let wanted: Vec<&ClaimRequest> = wanted.collect();
        let mut won = HashSet::<String>::new();
        for wanted in wanted.chunks(CLAIMS_PER_STATEMENT) {
            let claimed = self.writer(|writer| Box::pin(claim(wanted).fetch_all(writer))).await;
            let (_, claimed) = claimed.map_err(failed(CLAIMING))?;
            for row in claimed {
                won.insert(row.try_get("owner").map_err(failed(CLAIMING))?);
            }
            self.after_commit();
        }
        Ok(requests.iter().map(|PendingWrite { what: (.., owner, _), .. }| won.contains(&owner.to_string())).collect())
    }
}

impl IdempotencyStore for Sqlite {
    async fn claim(
        &self,
        request: &RequestKey,
        fingerprint: &[u8; 32],
        owner: Uuid,
        lease: Duration,
    ) -> Result<RequestClaim, StoreError> {
        let doing = CLAIMING;
        let wanted = (request.clone(), *fingerprint, owner, lease);
        // no sync: a claim ends with its process, and the response commits after it
        if self.0.pending_claims.ask(doing, wanted, |requests| self.clone().claim_all(requests)).await? {
            return Ok(RequestClaim::Won);
        }
        let row = sqlx::query(sql::statement("load_request"))
            .bind(&request.caller)
            .bind(&request.scope)
            .bind(&request.key)
            .bind(fingerprint.as_slice())
            .fetch_optional(&self.0.readers)
            .await
            .map_err(failed(doing))?;
        let row = row.ok_or_else(|| StoreError {
            doing: doing.into(),
            class: Class::Conflict,
            source: "its previous claim was just released".into(),
        })?;
        let standing = record::read(&row).map_err(failed(doing))?;
        if let RequestClaim::Done(_) = standing {
            // the response must be durable before it is replayed
            self.synced(doing).await?;
        }
        Ok(standing)
    }

    async fn finish(
        &self,
        tx: &mut Tx,
        request: &RequestKey,
        owner: Uuid,
        answer: &StoredResponse,
    ) -> Result<bool, StoreError> {
        let doing = "storing the response to a request";
        let headers = serde_json::to_string(&answer.headers).map_err(|error| sqlx::Error::Encode(error.into()));
        let headers = headers.map_err(failed(doing))?;
        let done = sqlx::query(sql::statement("store_response"))
            .bind(&request.caller)
            .bind(&request.scope)
            .bind(&request.key)
            .bind(owner.to_string())
            .bind(i64::from(answer.status))
            .bind(headers)
            .bind(answer.body.as_ref())
            .execute(&mut **tx)
            .await
            .map_err(failed(doing))?;
        Ok(done.rows_affected() == 1)
    }

    async fn release(&self, request: &RequestKey, owner: Uuid) -> Result<bool, StoreError> {
        self.free(request, owner).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::{future::join_all, poll};

    #[tokio::test]
    async fn requests_that_wait_for_a_turn_are_claimed_in_one_and_only_for_those_who_wait() {
        let folder = tempfile::tempdir().unwrap();
        let store = Sqlite::open(folder.path().join("service.db").to_str().unwrap()).await.unwrap();
        store.migrate().await.unwrap();
        let request = |key: usize| RequestKey { caller: "c".into(), scope: "POST /".into(), key: key.to_string() };
        let requests: Vec<_> = (0..100).map(request).collect();
        let claim = |request| store.claim(request, &[0; 32], Uuid::now_v7(), Duration::from_secs(60));
        let writing = store.lock_unsynced(WriterKind::Request).await.unwrap();
        let mut claims: Vec<_> = requests.iter().map(|request| Box::pin(claim(request))).collect();
        for claim in &mut claims {
            assert!(poll!(claim).is_pending());
        }
        while store.0.write_queue.waiting() == 0 {
            tokio::task::yield_now().await;
        }
        assert_eq!(store.0.write_queue.waiting(), 1);
        drop(claims.pop());
        writing.rollback("writing").await.unwrap();
        assert!(join_all(claims).await.into_iter().all(|claimed| claimed.unwrap() == RequestClaim::Won));
        assert_eq!(claim(&requests[99]).await.unwrap(), RequestClaim::Won, "its client had given up");
        assert!(matches!(claim(&requests[0]).await.unwrap(), RequestClaim::Running(_)));
    }

    /// A service may have its tables in an old file.
    #[tokio::test]
    async fn a_claim_is_found_again_in_a_file_of_another_encoding() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("service.db");
        let file = rusqlite::Connection::open(&path).unwrap();
        file.execute_batch("PRAGMA encoding = 'UTF-16'; CREATE TABLE own (n)").unwrap();
        let store = Sqlite::open(path.to_str().unwrap()).await.unwrap();
        store.migrate().await.unwrap();
        let request = RequestKey { caller: "é".into(), scope: "POST /".into(), key: "1".into() };
        let owner = Uuid::now_v7();
        let claim = |owner| store.claim(&request, &[0; 32], owner, Duration::from_secs(60));
        assert_eq!(claim(owner).await.unwrap(), RequestClaim::Won);
        assert!(matches!(claim(Uuid::now_v7()).await.unwrap(), RequestClaim::Running(_)));
        assert!(store.release(&request, owner).await.unwrap());
    }
}
