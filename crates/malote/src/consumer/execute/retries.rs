//! The statements of a transaction for parked messages: run the claimed ones, then settle their lanes.
//!
//! ```text
//!   BEGIN · targets · settle the lanes ─┬─▶ COMMIT
//!              ▲                        │
//!              └── what follows in these lanes, while there is time
//! ```
//!
//! While attempts succeed, more and more messages are claimed from a lane at once, so a key with a long queue catches up
//! nearly as fast as first attempts run.

use super::{
    Consumer, ExecutionError, RoutedMessage,
    report::Report,
    transaction::{Emitted, Member, Plan},
};
use crate::consumer::{message::Suspicion, schedule::Class, source::Claim};
use malote_core::{
    AttemptOutcome, Attempted, LaneState, Parked, ServiceStore,
    internal::delivery::{Inbox, Origin, Queued},
};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};

/// A transaction begins no further handler after this.
const TX_TIME_LIMIT: Duration = Duration::from_millis(100);
/// The most queued messages that are claimed at once.
const MAX_FOLLOWING: usize = 1024;
/// The factor by which a lane's claim grows after a success.
const GROWTH: usize = 4;

/// A claim that a transaction settles, with the messages that it claims next.
pub(super) type SettledClaim = (Arc<Claim>, Vec<Parked>);

impl<S: ServiceStore> Consumer<S> {
    /// Whether a transaction may continue behind these messages. Those runs are not counted before they begin, so after a crash
    /// the claimed messages are the suspects.
    pub(super) fn may_drain(&self, messages: &[RoutedMessage<'_, S>]) -> bool {
        let is_ordinary = |message: &RoutedMessage<'_, S>| {
            message.class() == Class::Shared
                && message.suspicion == Suspicion::None
                && !message.runs_alone()
                && message.state().is_pending()
        };
        self.origin == Origin::Parked && !self.are_handlers_slow() && messages.iter().all(is_ordinary)
    }

    pub(super) fn are_handlers_slow(&self) -> bool {
        self.measurements().concurrency.per_message() >= TX_TIME_LIMIT
    }

    pub(super) async fn run_retries(
        &self,
        tx: &mut S::Tx,
        messages: &[RoutedMessage<'_, S>],
        plan: Plan,
        report: &mut Report,
    ) -> Result<(), ExecutionError> {
        let begun = self.tx_time();
        let mut settled = self.run_claimed(tx, messages, plan, begun, report).await?;
        while plan.drains && self.tx_time() - begun < TX_TIME_LIMIT / 2 {
            let following = settled.iter().filter_map(|(claim, next)| claim.followed_by(next.clone()));
            let following = following.flat_map(|claim| {
                let messages = RoutedMessage::claimed(&self.engine, &claim).into_iter();
                messages.take_while(|message| message.class() == Class::Shared)
            });
            let following = Vec::from_iter(following);
            if following.is_empty() {
                break;
            }
            for (claim, next) in self.run_claimed(tx, &following, plan, begun, report).await? {
                if let Some((_, before)) = settled.iter_mut().find(|(first, _)| first.id() == claim.id()) {
                    *before = next;
                }
            }
        }
        report.claims = settled;
        Ok(())
    }

    /// Runs the targets before it settles their messages, so that lanes are locked only briefly.
    async fn run_claimed(
        &self,
        tx: &mut S::Tx,
        messages: &[RoutedMessage<'_, S>],
        plan: Plan,
        begun: Instant,
        report: &mut Report,
    ) -> Result<Vec<SettledClaim>, ExecutionError> {
        let mut members = Vec::with_capacity(messages.len());
        for message in messages {
            let inbox = match message.route.filter(|route| route.traits.commits_itself) {
                Some(route) if route.target.end_calls(self, tx, message).await? => Inbox::Committed,
                _ => Inbox::New,
            };
            members.push(Member { message, inbox, admitted: None, lane: LaneState::Free });
        }
        let until = plan.timeout.map(|_| begun + TX_TIME_LIMIT);
        let outcomes = self.run_targets(tx, &members, plan, until, report).await?;
        // for each claim, the outcomes of its first messages, and whether another may follow them
        let (mut lanes, mut emitted) = (Vec::<(&Arc<Claim>, Vec<AttemptOutcome>, bool)>::new(), Emitted::default());
        for (member, outcome) in members.iter().zip(outcomes) {
            let Some(claim) = member.message.claim() else { continue };
            let index = lanes.iter().rposition(|(other, ..)| Arc::ptr_eq(other, claim)).unwrap_or_else(|| {
                lanes.push((claim, Vec::new(), true));
                lanes.len() - 1
            });
            let (_, endings, continues) = &mut lanes[index];
            if *continues {
                let ending = self.settlement(tx, member, outcome, &mut emitted, report);
                *continues = matches!(ending, Some(AttemptOutcome::Done));
                endings.extend(ending);
            }
        }
        self.publish(tx, emitted).await?;
        // what is claimed for a later transaction is suspect after a crash, so claim little unless it is quick
        let grows = self.tx_time() - begun < TX_TIME_LIMIT / 2 && !messages[0].traits().has_call;
        let attempted = lanes.iter().map(|(claim, endings, _)| {
            let most = if grows { (endings.len() * GROWTH).min(MAX_FOLLOWING / lanes.len()).max(1) } else { 1 };
            Attempted { claimed: &claim.messages, endings, most: most as u32 }
        });
        let attempted = Vec::from_iter(attempted);
        let next = self.service.store.settle(tx, &self.service.name, &attempted).await;
        let next = next.map_err(ExecutionError::after_handler)?.ok_or(ExecutionError::Fenced)?;
        Ok(lanes.into_iter().map(|(claim, ..)| claim.clone()).zip(next).collect())
    }
}
