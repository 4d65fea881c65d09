//! Takes a consumer out of its group while it cannot reach its store, so that other processes get its partitions.

use super::IdentityGate;
use malote_core::{
    Transport,
    internal::identity::{Claim, Identities},
};
use std::{convert::Infallible, sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};

/// The state of the identity check's reads since the last one that succeeded.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Read {
    Answered,
    Pending,
    Failed,
}

/// Watches those reads. It sends no statement while they succeed.
pub(super) struct OutageMonitor {
    pub store: Arc<dyn Identities>,
    pub transport: Arc<dyn Transport>,
    pub gate: IdentityGate,
    pub claim: Claim,
    pub read: watch::Sender<Read>,
    pub limit: Duration,
    /// The lease of claims, from which a log derives their age.
    pub lease: Duration,
}

impl OutageMonitor {
    pub(super) async fn run(self) -> Infallible {
        let mut read = self.read.subscribe();
        loop {
            let _ = read.wait_for(|read| self.claim.consumes && *read != Read::Answered).await;
            tokio::select! {
                biased;
                _ = read.wait_for(|read| *read == Read::Answered) => {}
                never = self.probe() => match never {},
            }
        }
    }

    /// Asks through the pool, which may work while the control connection is blocked or refused.
    async fn probe(&self) -> Infallible {
        let step = self.limit / 2;
        sleep(step).await;
        let mut had_answered = false;
        loop {
            let answers = async { matches!(timeout(step, self.store.registrations()).await, Ok(Ok(_))) };
            let (has_answered, ()) = futures::future::join(answers, sleep(step)).await;
            if has_answered && had_answered {
                // not at the first answer, so that the identity check can decide first
                self.gate.set_cut_off(false);
            } else if !has_answered && !self.gate.is_cut_off() && self.blocks_others().await {
                self.gate.set_cut_off(true);
            }
            had_answered = has_answered;
        }
    }

    /// Leaving abandons the work in flight, and the database may only be busy, so it must help another process.
    async fn blocks_others(&self) -> bool {
        let Some(registry) = self.transport.claims() else { return false };
        let (own, is_membership) = (&self.claim, registry.is_membership());
        // such a claim never lapses, and would hold back the database's replacement
        if is_membership && *self.read.borrow() == Read::Failed {
            return true;
        }
        // no claim has this ID, so nothing is renewed
        let reader = Claim { id: 0, ..own.clone() };
        let Ok(Ok(roster)) = timeout(self.limit, registry.renew(&reader, &[], self.lease)).await else {
            return false;
        };
        roster.claims.iter().any(|other| {
            let is_peer = other.id != own.id && other.is_active && other.consumes && other.service == own.service;
            // a process renews its claim after reading its store
            is_peer && (is_membership || other.age < self.limit)
        })
    }
}
