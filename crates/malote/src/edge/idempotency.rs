//! The idempotency layer and its settings.

use super::{
    Problem, buffer, claim_queue::ClaimQueue, fingerprint, routes::Routes, service::IdempotencyService,
    single_commit::SingleCommit,
};
use crate::{outbox::Outbox, telemetry};
use http::request::Parts;
use malote_core::{Causation, IdempotencyStore, StoreError, inspect::Inspect, internal::InternalStore};
use std::{sync::Arc, time::Duration};
use tower::Layer;

/// Identifies the caller from the request head.
type Caller = dyn Fn(&Parts) -> Result<String, Problem> + Send + Sync;

/// Makes POST and PATCH requests take effect once: a [`tower::Layer`] for axum.
///
/// See the [module](super) for a whole handler. Other methods pass untouched. A handler that takes no
/// [`Attempt`](super::Attempt) runs at most once per key.
///
/// Keys are scoped to the caller, method and path, but not to the service. Services that share a database must
/// therefore differ in path or caller. `Date`, `Set-Cookie` and connection headers are not stored, and a response over
/// 1 MiB becomes a 500.
///
/// If a client disconnects, its request still completes. When the database is saturated, the newest and the oldest
/// queued requests are served in turn. After 10 s in the queue, a request gets 503 without writing anything.
#[derive(Clone)]
pub struct Idempotency<S> {
    pub(super) outbox: Outbox<S>,
    pub(super) service: Arc<str>,
    pub(super) limits: Limits,
    pub(super) claims: ClaimQueue,
    pub(super) routes: Routes,
    single_commit: Option<Arc<SingleCommit<S>>>,
    pub(super) caller: Arc<Caller>,
    pub(super) aliases: fingerprint::Aliases,
    #[cfg(feature = "redis")]
    pub(super) redis: Option<super::Redis>,
}

/// Size and time limits of an [`Idempotency`] layer. How long responses are stored is set on the service, whose janitor
/// deletes them: see [`Retention::answers`](crate::Retention).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Maximum size of a request body, in bytes; larger ones get 413. Defaults to 64 KiB.
    pub body_bytes: usize,
    /// Timeout for receiving the body; slower requests get 408. Defaults to 10 s.
    pub body_time: Duration,
    /// Timeout of the handler, after which its transaction is rolled back and the client gets 503. A commit in progress
    /// is awaited. Defaults to 10 s.
    pub work_time: Duration,
    /// How long a crashed process blocks a key, by the database's clock. Must be at least twice `work_time`. Defaults
    /// to 30 s.
    pub lease: Duration,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            body_bytes: buffer::BODY_BYTES,
            body_time: buffer::BODY_TIME,
            work_time: Duration::from_secs(10),
            lease: Duration::from_secs(30),
        }
    }
}

/// Limits that contradict each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "the idempotency limits contradict each other: the lease is {lease:?} and must be at least twice the work time, \
     {work_time:?}, or a slow request loses its key while it still runs"
)]
pub struct InvalidLimits {
    /// The lease asked for.
    pub lease: Duration,
    /// The work time asked for.
    pub work_time: Duration,
}

impl<S: IdempotencyStore> Idempotency<S> {
    /// Creates a layer on the database of `service`, which the handlers also use for their own writes.
    pub fn new(store: S, service: &str) -> Self {
        Self {
            outbox: Outbox::new(service, store),
            service: service.into(),
            limits: Limits::default(),
            claims: ClaimQueue::default(),
            routes: Routes::default(),
            single_commit: None,
            caller: Arc::new(|_| Ok("anonymous".into())),
            aliases: fingerprint::Aliases::new(),
            #[cfg(feature = "redis")]
            redis: None,
        }
    }

    /// Sets the limits. Fails if the lease is shorter than twice the work time.
    pub fn limits(mut self, limits: Limits) -> Result<Self, InvalidLimits> {
        if limits.lease < 2 * limits.work_time {
            return Err(InvalidLimits { lease: limits.lease, work_time: limits.work_time });
        }
        self.limits = limits;
        Ok(self)
    }

    /// Sets the function that identifies the caller, such as an account or tenant, from the request head. Each caller
    /// has its own key space. If the function returns a problem (401, say), that is the response.
    ///
    /// By default all requests share the caller `anonymous`, which is safe behind a gateway that serves one party, or
    /// if keys are random and secret.
    pub fn caller(mut self, identify: impl Fn(&Parts) -> Result<String, Problem> + Send + Sync + 'static) -> Self {
        self.caller = Arc::new(identify);
        self
    }

    /// Declares `alias` equivalent to `path`. They share keys, so a request sent to both takes effect once.
    pub fn alias(mut self, alias: &str, path: &str) -> Self {
        self.aliases.push((alias.into(), path.into()));
        self
    }

    /// Writes the key together with the response, in the handler's transaction, instead of claiming it beforehand. A
    /// request then costs one commit instead of two, and a crashed process blocks no key.
    ///
    /// Use it for handlers that change nothing outside their transaction. If a request and its repeat reach two processes
    /// at the same time, both handlers run. One transaction commits; the other is rolled back, and its client gets the
    /// stored response.
    ///
    /// If the second handler fails on the first one's writes, its client may get a 5xx, and the next repeat gets the
    /// stored response. If the first process is frozen, the second waits for up to [`Limits::work_time`].
    pub fn single_commit(mut self) -> Self
    where
        S: Inspect,
    {
        self.single_commit = Some(Arc::new(SingleCommit::new(S::internal)));
        self
    }

    /// Caches completed responses in Redis.
    #[cfg(feature = "redis")]
    pub fn redis(mut self, redis: super::Redis) -> Self {
        self.redis = Some(redis);
        self
    }

    /// `None` if requests are claimed in the database, as they are in any store written outside malote.
    pub(super) fn unclaimed(&self) -> Option<(&SingleCommit<S>, &dyn InternalStore)> {
        let single_commit = self.single_commit.as_deref()?;
        Some((single_commit, (single_commit.internal)(self.outbox.store())?))
    }

    /// This layer, with claims in the database that last for `lease`.
    pub(super) fn with_claims_for(&self, lease: Duration) -> Self {
        Self { single_commit: None, limits: Limits { lease, ..self.limits }, ..self.clone() }
    }

    /// Begins a request's transaction. Under overload, a request that has not queued for a claim queues here.
    pub(super) async fn begin(&self) -> Result<S::Tx, StoreError> {
        if self.single_commit.is_none() {
            return self.outbox.begin().await;
        }
        let _permit = self.claims.permit().await;
        // no lease ends the wait for a frozen process that has written the same key
        let sealer = self.outbox.sealer(Causation { trace: telemetry::current(), ..Causation::default() });
        self.outbox.store().begin_request(sealer, self.limits.work_time, false).await
    }

    /// Whether both write to one database, in the same way.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        let single_commit = |layer: &Self| layer.single_commit.as_ref().map(Arc::as_ptr);
        Arc::ptr_eq(&self.service, &other.service) && single_commit(self) == single_commit(other)
    }
}

impl<S: IdempotencyStore, I> Layer<I> for Idempotency<S> {
    type Service = IdempotencyService<S, I>;

    fn layer(&self, inner: I) -> Self::Service {
        IdempotencyService { edge: Arc::new(self.clone()), inner }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_limits_are_sound() {
        let limits = Limits::default();
        assert!(limits.lease >= 2 * limits.work_time);
    }
}
