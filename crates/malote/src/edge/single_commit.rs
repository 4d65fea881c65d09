//! Requests without a separate claim: a read before the handler, and one row in the handler's transaction.
//!
//! ```text
//!   look up (shared with other requests) ──new──▶ BEGIN · handler · INSERT key and response · COMMIT
//!                                                                      └─ taken: ROLLBACK, look up again
//! ```

use super::running::{Registration, RunningRequests};
use crate::batching::combiner::{Combiner, GroupLimits};
use malote_core::{Class, RequestClaim, RequestKey, StoreError, chain, internal::InternalStore};
use std::time::Duration;

const LOOKUPS: GroupLimits = GroupLimits { size: 512, wait: Duration::from_millis(100), gather: Duration::ZERO };

/// The result of a lookup, with an error that can be cloned.
type Found = Result<RequestClaim, (Class, String)>;

/// The state of a layer with [`single_commit`](super::Idempotency::single_commit).
pub(super) struct SingleCommit<S> {
    /// The layer's own bounds do not include the trait that has this method.
    pub(super) internal: fn(&S) -> Option<&dyn InternalStore>,
    pub(super) running: RunningRequests,
    lookups: Combiner<(RequestKey, [u8; 32]), Found>,
}

impl<S> SingleCommit<S> {
    pub(super) fn new(internal: fn(&S) -> Option<&dyn InternalStore>) -> Self {
        Self { internal, running: RunningRequests::default(), lookups: Combiner::default() }
    }

    /// Claims a key in this process only.
    pub(super) async fn claim(
        &self,
        store: &dyn InternalStore,
        registration: &mut Registration,
        (key, fingerprint): (&RequestKey, &[u8; 32]),
        lease: Duration,
    ) -> Result<RequestClaim, StoreError> {
        loop {
            let found = self.look_up(store, key, fingerprint).await?;
            if found != RequestClaim::Won {
                return Ok(found);
            }
            if let Some(claim) = registration.claim(fingerprint, lease) {
                return Ok(claim);
            }
        }
    }

    /// What the database knows of a key; `Won` if nothing.
    pub(super) async fn look_up(
        &self,
        store: &dyn InternalStore,
        key: &RequestKey,
        fingerprint: &[u8; 32],
    ) -> Result<RequestClaim, StoreError> {
        let look_up = |requests: Vec<_>| async move {
            match store.look_up_requests(&requests).await {
                Ok(found) => found.into_iter().map(Ok).collect(),
                Err(error) => vec![Err((error.class, chain(&*error.source))); requests.len()],
            }
        };
        let found = self.lookups.run((key.clone(), *fingerprint), LOOKUPS, look_up).await;
        let found = found.unwrap_or_else(|| Err((Class::Transient, "no answer in time".into())));
        found.map_err(|(class, why)| StoreError { doing: "looking up a request".into(), class, source: why.into() })
    }
}
