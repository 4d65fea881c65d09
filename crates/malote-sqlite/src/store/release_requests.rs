//! Releases unused request claims in a [`GroupCommit`]. An overloaded service abandons many requests at once, which
//! must not delay those it can still serve.

use super::{
    Sqlite, WriterKind, failed,
    group_commit::{GroupCommit, PendingWrite, WriteGroup},
    lock::Locked,
};
use crate::sql;
use malote_core::{RequestKey, StoreError};
use uuid::Uuid;

const FREEING: &str = "releasing a claim";

/// Claims that are to be freed, each with its owner.
pub(super) type PendingReleases = GroupCommit<ReleaseRequest, bool>;
type ReleaseRequest = (RequestKey, Uuid);

impl Sqlite {
    /// Whether there was such a claim to free.
    pub(super) async fn free(&self, request: &RequestKey, owner: Uuid) -> Result<bool, StoreError> {
        self.0.pending_releases.ask(FREEING, (request.clone(), owner), |claims| self.clone().release_all(claims)).await
    }

    async fn release_all(self, claims: WriteGroup<ReleaseRequest, bool>) {
        let permit = self.lock_unsynced(WriterKind::Request).await;
        let claims = claims.take().await;
        let freed = match permit {
            Ok(tx) => delete(tx, &claims).await,
            Err(error) => Err(error),
        };
        PendingWrite::reply_all(claims, freed);
    }
}

/// Returns for each claim whether it existed.
async fn delete(mut tx: Locked, claims: &[PendingWrite<ReleaseRequest, bool>]) -> Result<Vec<bool>, StoreError> {
    let mut freed = Vec::with_capacity(claims.len());
    for PendingWrite { what: (request, owner), .. } in claims {
        let deleted = sqlx::query(sql::statement("release_request"))
            .bind(&request.caller)
            .bind(&request.scope)
            .bind(&request.key)
            .bind(owner.to_string())
            .execute(&mut *tx)
            .await
            .map_err(failed(FREEING))?;
        freed.push(deleted.rows_affected() == 1);
    }
    tx.commit(FREEING, || ()).await?;
    Ok(freed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::{future::join_all, poll};
    use malote_core::{IdempotencyStore, RequestClaim};
    use std::time::Duration;

    #[tokio::test]
    async fn what_is_given_up_while_somebody_writes_takes_one_turn() {
        let folder = tempfile::tempdir().unwrap();
        let store = Sqlite::open(folder.path().join("service.db").to_str().unwrap()).await.unwrap();
        store.migrate().await.unwrap();
        let request = |key: usize| RequestKey { caller: "c".into(), scope: "POST /".into(), key: key.to_string() };
        let claims: Vec<_> = (0..100).map(|key| (request(key), Uuid::now_v7())).collect();
        for (request, owner) in &claims {
            let claimed = store.claim(request, &[0; 32], *owner, Duration::from_secs(60)).await;
            assert_eq!(claimed.unwrap(), RequestClaim::Won);
        }
        let writing = store.lock_unsynced(WriterKind::Request).await.unwrap();
        let mut releases: Vec<_> =
            claims.iter().map(|(request, owner)| Box::pin(store.release(request, *owner))).collect();
        for release in &mut releases {
            assert!(poll!(release).is_pending());
        }
        // those who wait for a turn have to come to it first
        for _ in 0..claims.len() {
            tokio::task::yield_now().await;
        }
        assert_eq!(store.0.write_queue.waiting(), 1);
        writing.rollback("writing").await.unwrap();
        assert!(join_all(releases).await.into_iter().all(|freed| freed.unwrap()));
        assert!(!store.release(&claims[0].0, claims[0].1).await.unwrap(), "it was freed before");
    }
}
