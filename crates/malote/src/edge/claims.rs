//! The edge's calls to the store. Each has a timeout, so that an unresponsive database cannot hang a client.

use super::{
    Problem,
    execution::Execution,
    outage::{log_failure, log_unavailable},
    running::Registration,
};
use malote_core::{Class, IdempotencyStore, RequestClaim, StoreError, retry::Backoff};
use tokio::time::timeout;
use uuid::Uuid;

/// How often a claim is tried after transaction conflicts.
const MAX_ATTEMPTS: u32 = 5;

impl<S: IdempotencyStore> Execution<S> {
    /// Claims the request for `owner`. A claim in this process only lasts as long as its `registration`.
    pub(super) async fn claim(
        &self,
        owner: Uuid,
        registration: &mut Option<Registration>,
    ) -> Result<RequestClaim, Problem> {
        let time = self.edge.limits.work_time;
        let mut permit = None;
        let claiming = async {
            if let Some((single_commit, store)) = self.edge.unclaimed() {
                let registration = registration.insert(single_commit.running.register(&self.request));
                let request = (&self.request, &self.fingerprint);
                return single_commit.claim(store, registration, request, self.edge.limits.lease).await;
            }
            permit = Some(self.edge.claims.permit().await);
            self.claim_with_retries(owner).await
        };
        let class = match timeout(time, claiming).await {
            Ok(Ok(claim)) => return Ok(claim),
            Ok(Err(error)) => {
                log_failure("a request could not be claimed", &error);
                error.class
            }
            Err(_) => {
                log_unavailable("a request could not be claimed", &format!("no answer within {time:?}"));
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
        if self.edge.unclaimed().is_some() {
            return;
        }
        let execution = self.clone();
        let releasing = tokio::spawn(async move { execution.try_release(owner).await });
        let what = "a claim could not be released, and ends with its lease";
        match timeout(self.edge.limits.work_time, releasing).await {
            Ok(Ok(Some(false)) | Err(_)) => tracing::error!(scope = self.request.scope, "{what}"),
            Ok(Ok(_)) => {}
            Err(_) => log_unavailable(what, "the database does not answer"),
        }
    }

    /// Returns whether there was a claim to release, or `None` after an error. Gives up after the lease, whose expiry
    /// releases it anyway.
    async fn try_release(&self, owner: Uuid) -> Option<bool> {
        let released = timeout(self.edge.limits.lease, self.edge.outbox.store().release(&self.request, owner)).await;
        released.ok()?.inspect_err(|error| log_failure("a claim could not be released", error)).ok()
    }

    /// What another process has stored under the key of a request that had no claim.
    pub(super) async fn winner(&self) -> Option<RequestClaim> {
        let (single_commit, store) = self.edge.unclaimed()?;
        let looking = single_commit.look_up(store, &self.request, &self.fingerprint);
        timeout(self.edge.limits.work_time, looking).await.ok()?.ok()
    }

    /// Resolves a commit whose outcome is unknown: `Won` if it did not commit (the key is then free), `Done` if it did,
    /// `None` if the store does not respond.
    ///
    /// A commit in progress locks the claim's row, so the release waits for it. Either the release frees the key and
    /// the commit can no longer succeed, or there is nothing to free and the response is stored. Without a claim, the
    /// probe waits for the row that the commit has inserted.
    pub(super) async fn look_up(&self, owner: Uuid) -> Option<RequestClaim> {
        let resolving = async {
            let mut attempt = 1;
            loop {
                match self.resolve_commit(owner).await {
                    Ok(found) => return found,
                    Err(error) => log_failure("an unknown commit could not be looked up yet", &error),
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
