//! The claims of this process on lanes. They are registered in the engine, so that a task that restarts releases them.

use crate::{
    consumer::{Consumer, execute::ExecutionError},
    lock::lock,
};
use malote_core::{Attempted, Lane, Parked, ServiceStore, Transaction};
use std::{
    collections::HashMap,
    ops::{ControlFlow, Range},
    slice,
    sync::{Arc, Mutex, atomic::Ordering::Relaxed},
    time::{Duration, Instant},
};

/// The claimed messages of one lane: its head, and some of those behind it.
pub(in crate::consumer) struct Claim {
    /// Not empty.
    pub messages: Vec<Parked>,
    /// When this process took the lane.
    pub since: Instant,
    /// Whether a crash suspect came before it. The cause of the crash may be behind that one.
    pub follows_suspect: bool,
    /// When these messages were claimed.
    created: Instant,
    state: Mutex<ClaimState>,
}

enum ClaimState {
    Held,
    /// With the claim that continues it, until the scheduler takes that.
    Ended(Option<Arc<Claim>>),
}

/// The claims that have not ended, by lane and epoch.
#[derive(Default)]
pub(in crate::consumer) struct Claims(Mutex<HashMap<(Lane, i64), Arc<Claim>>>);

impl Claim {
    fn new(messages: Vec<Parked>, since: Instant, follows_suspect: bool) -> Arc<Self> {
        Arc::new(Self {
            messages,
            since,
            follows_suspect,
            created: Instant::now(),
            state: Mutex::new(ClaimState::Held),
        })
    }

    /// Its lane and epoch, which stay the same while the lane continues.
    pub fn id(&self) -> (&Lane, i64) {
        (&self.messages[0].lane, self.messages[0].epoch)
    }

    /// The claim on the next messages of its lane, if there are any.
    pub fn followed_by(&self, next: Vec<Parked>) -> Option<Arc<Self>> {
        (!next.is_empty()).then(|| Self::new(next, self.since, self.follows_suspect || self.messages[0].is_suspect()))
    }

    pub fn has_ended(&self) -> bool {
        matches!(*lock(&self.state), ClaimState::Ended(_))
    }

    pub fn take_next(&self) -> Option<Arc<Self>> {
        if let ClaimState::Ended(next) = &mut *lock(&self.state) { next.take() } else { None }
    }

    fn key(&self) -> (Lane, i64) {
        (self.id().0.clone(), self.id().1)
    }
}

impl Claims {
    pub(super) fn begin(&self, head: Parked) -> Arc<Claim> {
        let claim = Claim::new(vec![head], Instant::now(), false);
        lock(&self.0).insert(claim.key(), claim.clone());
        claim
    }

    /// Ends a claim. `next` are the messages that were claimed in its place.
    pub fn end(&self, claim: &Claim, next: Vec<Parked>) {
        let next = claim.followed_by(next);
        match &next {
            Some(next) => lock(&self.0).insert(claim.key(), next.clone()),
            None => lock(&self.0).remove(&claim.key()),
        };
        *lock(&claim.state) = ClaimState::Ended(next);
    }

    /// The lanes and epochs of the claims whose age is in this range.
    pub(super) fn aged(&self, ages: Range<Duration>) -> Vec<(Lane, i64)> {
        lock(&self.0)
            .values()
            .filter(|claim| ages.contains(&claim.created.elapsed()))
            .map(|claim| claim.key())
            .collect()
    }

    pub(super) fn all(&self) -> Vec<Arc<Claim>> {
        lock(&self.0).values().cloned().collect()
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Releases lanes without counting an attempt. They are due at once. Breaks on shutdown if the store is unavailable.
    pub(in crate::consumer) async fn release(&self, claims: Vec<Arc<Claim>>) -> ControlFlow<()> {
        if !claims.is_empty() && !self.try_release(&claims).await? && claims.len() > 1 {
            // another process has claimed one of them; the others are still due
            for claim in &claims {
                self.try_release(slice::from_ref(claim)).await?;
            }
        }
        claims.iter().for_each(|claim| self.engine.claims.end(claim, Vec::new()));
        ControlFlow::Continue(())
    }

    /// Releases the claims of the task's previous run. If that has panicked or stalled, one of their messages may be the cause, so
    /// their runs stay counted.
    pub(super) async fn release_previous(&self) -> ControlFlow<()> {
        let was_aborted = self.engine.is_retrying.swap(true, Relaxed);
        let has_commands = self.engine.routes.iter().any(|route| route.is_command && route.traits.has_call);
        if let Some(store) = self.service.store.internal().filter(|_| was_aborted && has_commands) {
            let clear = async || Ok(store.clear_uncalled(&self.service.name).await?);
            self.retry_store(|| Box::pin(clear())).await?;
        }
        if !self.heartbeat.follows_crash() {
            return self.release(self.engine.claims.all()).await;
        }
        for claim in self.engine.claims.all() {
            if let (Some(store), (lane, epoch)) = (self.service.store.internal(), claim.id()) {
                let expire = async || Ok(store.expire_claim(&self.service.name, lane, epoch).await?);
                self.retry_store(|| Box::pin(expire())).await?;
            }
            self.engine.claims.end(&claim, Vec::new());
        }
        ControlFlow::Continue(())
    }

    /// The claim has expired, and the lane's new owner goes on. Or an earlier commit of unknown outcome had succeeded: it
    /// has claimed what follows, which is released here.
    pub(in crate::consumer) async fn fenced(&self, claim: &Arc<Claim>) -> ControlFlow<()> {
        let (service, event) = (&self.service.name, &claim.messages[0].what);
        if self.try_release(slice::from_ref(claim)).await? {
            tracing::info!(%service, event, "the message was already settled");
        } else {
            tracing::warn!(%service, event, "the claim expired; this attempt was rolled back");
            metrics::counter!("malote_fenced_total", "service" => service.to_string()).increment(1);
        }
        self.engine.claims.end(claim, Vec::new());
        self.engine.parked.notify_one();
        ControlFlow::Continue(())
    }

    /// Returns false, and releases none, if one of the claims has expired.
    async fn try_release(&self, claims: &[Arc<Claim>]) -> ControlFlow<(), bool> {
        let attempted = claims.iter().map(|claim| Attempted { claimed: &claim.messages, endings: &[], most: 0 });
        let attempted = Vec::from_iter(attempted);
        let release = async || -> Result<bool, ExecutionError> {
            let mut tx = self.begin().await?;
            let is_released = self.service.store.settle(&mut tx, &self.service.name, &attempted).await?.is_some();
            if is_released { tx.commit().await } else { tx.rollback().await }?;
            Ok(is_released)
        };
        self.retry_store(|| Box::pin(release())).await
    }
}
