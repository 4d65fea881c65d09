//! The layer's settings.

use super::{Problem, buffer, claim_queue::ClaimQueue, fingerprint, service::IdempotencyService};
use crate::Outbox;
use http::request::Parts;
use malote_core::IdempotencyStore;
use std::{sync::Arc, time::Duration};
use tower::Layer;

/// Who asks: a function of the request's head.
type Caller = dyn Fn(&Parts) -> Result<String, Problem> + Send + Sync;

/// Makes POST and PATCH requests take effect once: a [`tower::Layer`] for axum.
///
/// See the [module](super) for a whole handler. Other methods pass untouched.
#[derive(Clone)]
pub struct Idempotency<S> {
    pub(super) outbox: Outbox<S>,
    pub(super) service: Arc<str>,
    pub(super) limits: Limits,
    pub(super) claims: ClaimQueue,
    pub(super) caller: Arc<Caller>,
    pub(super) aliases: fingerprint::Aliases,
    #[cfg(feature = "redis")]
    pub(super) redis: Option<super::Redis>,
}

/// Sizes and times of an [`Idempotency`] layer. How long an answer is kept is the service's to say
/// ([`Retention::answers`](crate::Retention)), as its janitor removes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Largest body of a request, in bytes; larger ones get 413. 64 KiB.
    pub body_bytes: usize,
    /// How long a body may take to arrive; slower ones get 408. 10 s.
    pub body_time: Duration,
    /// How long the handler may take; then its transaction is rolled back and the client gets 503.
    /// A commit that has begun is waited for. 10 s.
    pub work_time: Duration,
    /// When the key of a process that died is free for the next attempt, by the database's clock;
    /// at least twice `work_time`. 30 s.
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
    /// A layer over the database of `service`, in which the handlers do their work.
    pub fn new(store: S, service: &str) -> Self {
        Self {
            outbox: Outbox::new(service, store),
            service: service.into(),
            limits: Limits::default(),
            claims: ClaimQueue::default(),
            caller: Arc::new(|_| Ok("anonymous".into())),
            aliases: fingerprint::Aliases::new(),
            #[cfg(feature = "redis")]
            redis: None,
        }
    }

    /// Other limits.
    pub fn limits(mut self, limits: Limits) -> Result<Self, InvalidLimits> {
        if limits.lease < 2 * limits.work_time {
            return Err(InvalidLimits { lease: limits.lease, work_time: limits.work_time });
        }
        self.limits = limits;
        Ok(self)
    }

    /// Says who asks, from the request's head: an account, a tenant. Keys are apart per caller, and
    /// no caller learns of another's. A problem (401, say) is the answer.
    ///
    /// Unless this is set everybody is one caller, `anonymous`: fine behind a gateway that serves one
    /// party, or where keys are random and secret.
    pub fn caller(mut self, who: impl Fn(&Parts) -> Result<String, Problem> + Send + Sync + 'static) -> Self {
        self.caller = Arc::new(who);
        self
    }

    /// Says that the path `alias` does what `path` does: a key counts for both together, and a request that is sent to
    /// one after the other takes effect once.
    pub fn alias(mut self, alias: &str, path: &str) -> Self {
        self.aliases.push((alias.into(), path.into()));
        self
    }

    /// Puts Redis in front, with copies of finished answers.
    #[cfg(feature = "redis")]
    pub fn redis(mut self, redis: super::Redis) -> Self {
        self.redis = Some(redis);
        self
    }
}

impl<S: IdempotencyStore, I> Layer<I> for Idempotency<S> {
    type Service = IdempotencyService<S, I>;

    fn layer(&self, inner: I) -> Self::Service {
        IdempotencyService::new(Arc::new(self.clone()), inner)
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
