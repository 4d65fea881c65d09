//! The edge's calls to the store. Each has a timeout, so that an unresponsive database cannot hang a client.

use super::{Problem, execution::Execution};
use malote_core::{Class, IdempotencyStore, RequestClaim, StoreError, chain, retry::Backoff};
use tokio::time::timeout;
use uuid::Uuid;

/// How often a claim is tried after transaction conflicts.
const MAX_ATTEMPTS: u32 = 5;

impl<S: IdempotencyStore> Execution<S> {
    /// Waits for a permit, then claims the request for `owner`.
    pub(super) async fn claim(&self, owner: Uuid) -> Result<RequestClaim, Problem> {
        let time = self.edge.limits.work_time;
        let mut permit = None;
        let claiming = async {
            permit = Some(self.edge.claims.permit().await);
            self.claim_with_retries(owner).await
        };
        let class = match timeout(time, claiming).await {
            Ok(Ok(claim)) => return Ok(claim),
            Ok(Err(error)) => {
                tracing::error!(error = chain(&error), "a request could not be claimed");
                error.class
            }
            Err(_) => {
                tracing::error!("a request could not be claimed within {time:?}");
                Class::Transient
            }
        };
        if let Some(permit) = permit {
            // the claim may have succeeded with its reply lost, so it is released; the permit is held meanwhile
            let execution = self.clone();
            let releasing = tokio::spawn(async move { execution.try_release(owner).await });
            tokio::spawn(async move {
                let _ = timeout(time, releasing).await;
                drop(permit);
            });
        }
        Err(Problem::of_class(class))
    }

    async fn claim_with_retries(&self, owner: Uuid) -> Result<RequestClaim, StoreError> {
        let store = self.edge.outbox.store();
        let mut attempt = 1;
        loop {
            match store.claim(&self.request, &self.fingerprint, owner, self.edge.limits.lease).await {
                Err(error) if error.class == Class::Conflict && attempt < MAX_ATTEMPTS => {
                    tokio::time::sleep(Backoff::default().wait(attempt, fastrand::f64())).await;
                    attempt += 1;
                }
                outcome => return outcome,
            }
        }
    }

    /// Releases an unused claim, continuing in the background if that is slow. A missing claim is a fault: it was taken
    /// under another key, or the lease was too short.
    pub(super) async fn release(&self, owner: Uuid) {
        let execution = self.clone();
        let releasing = tokio::spawn(async move { execution.try_release(owner).await });
        if !matches!(timeout(self.edge.limits.work_time, releasing).await, Ok(Ok(true))) {
            tracing::error!(scope = self.request.scope, "a claim could not be released: it ends with its lease");
        }
    }

    /// Returns whether there was a claim to release. Gives up after the lease, whose expiry releases it anyway.
    async fn try_release(&self, owner: Uuid) -> bool {
        match timeout(self.edge.limits.lease, self.edge.outbox.store().release(&self.request, owner)).await {
            Ok(Ok(released)) => released,
            Ok(Err(error)) => {
                tracing::warn!(error = chain(&error), "a claim could not be released");
                false
            }
            Err(_) => false,
        }
    }

    /// Resolves a commit whose outcome is unknown: `Won` if it did not commit (the key is then free), `Done` if it did,
    /// `None` if the store does not respond.
    ///
    /// A commit in progress locks the claim's row, so the release waits for it. Either the release frees the key and
    /// the commit can no longer succeed, or there is nothing to free and the response is stored.
    pub(super) async fn look_up(&self, owner: Uuid) -> Option<RequestClaim> {
        let resolving = async {
            let mut attempt = 1;
            loop {
                match self.resolve_commit(owner).await {
                    Ok(found) => return found,
                    Err(error) => tracing::warn!(error = chain(&error), "an unknown commit could not be looked up yet"),
                }
                tokio::time::sleep(Backoff::default().wait(attempt, fastrand::f64())).await;
                attempt += 1;
            }
        };
        timeout(self.edge.limits.work_time, resolving).await.ok()
    }

    async fn resolve_commit(&self, owner: Uuid) -> Result<RequestClaim, StoreError> {
        let store = self.edge.outbox.store();
        if store.release(&self.request, owner).await? {
            return Ok(RequestClaim::Won);
        }
        let probe = Uuid::now_v7();
        let found = store.claim(&self.request, &self.fingerprint, probe, self.edge.limits.lease).await?;
        if found == RequestClaim::Won {
            store.release(&self.request, probe).await?;
        }
        Ok(found)
    }
}
