//! Recovers partitions that a rebalance left without an owner. Kafka does not notice these two cases:
//!
//! - The group's leader assigns partitions while its broker does not know a new topic yet.
//! - A static member crashes between the two rebalances that move a partition, and gets its reduced assignment back.
//!
//! So every member checks, after each assignment and periodically, that all partitions of its topics have an owner. If
//! one stays without, the member leaves and rejoins to force a rebalance. The query blocks, so it has its own thread.
//!
//! The same query shows a deleted topic, for which the client would wait silently. That ends a tracked subscription.

use super::context::{GroupContext, HANDOVER};
use crate::{
    log::LoggingContext,
    owners::{self, Ownership},
};
use rdkafka::{
    admin::AdminClient,
    consumer::{BaseConsumer, Consumer},
    error::KafkaResult,
};
use std::{
    sync::{
        Arc,
        mpsc::{Receiver, TryRecvError, sync_channel},
    },
    thread,
    time::{Duration, Instant},
};

/// The interval between checks while something is wrong.
const SHORTEST: Duration = Duration::from_secs(1);
/// The interval between checks otherwise.
const LONGEST: Duration = Duration::from_secs(30);
/// A live member triggers the second rebalance within [`HANDOVER`], so after that time and this many checks none will.
const CHECKS: u32 = 3;
/// A broker may not know a new topic yet, so a topic counts as deleted only after this many consecutive checks.
const MISSING_CHECKS: u32 = 5;

type Owners = KafkaResult<Option<Ownership>>;

/// A member's observations of its group.
pub(super) struct UnassignedWatch {
    admin: Arc<AdminClient<LoggingContext>>,
    topics: Vec<String>,
    asked: Option<Receiver<Owners>>,
    /// When the next check is due; `None` before the first assignment.
    next: Option<Instant>,
    /// The member's number of assignments at the last call.
    assignments: u32,
    /// Consecutive checks that found a partition without an owner.
    seen: u32,
    /// Consecutive checks that did not find one of the topics.
    missed: u32,
    /// It doubles after each rejoin and each error, so that a fault that lasts causes no storm of rebalances.
    interval: Duration,
}

impl UnassignedWatch {
    pub(super) fn new(admin: Arc<AdminClient<LoggingContext>>, topics: Vec<String>) -> Self {
        Self { admin, topics, asked: None, next: None, assignments: 0, seen: 0, missed: 0, interval: SHORTEST }
    }

    /// Checks if due, without blocking.
    pub(super) fn check(&mut self, consumer: &BaseConsumer<GroupContext>) {
        let context = consumer.context();
        if std::mem::replace(&mut self.assignments, context.assignments()) != self.assignments {
            (self.seen, self.asked, self.next) = (0, None, Some(Instant::now() + self.interval));
        }
        let Some(found) = self.answer(&context.group) else { return };
        if let Ok(Some(found)) = &found
            && context.shared_state.tracked
        {
            self.check_topics(context, found);
        }
        let mut wait = self.interval;
        // a broker that does not show this member's group says nothing about it
        let unowned =
            |found: Ownership| found.partitions.iter().filter(|at| found.is_active && at.member.is_none()).count();
        match found.map(|found| found.map(unowned)) {
            Ok(Some(0)) if self.missed > 0 => self.seen = 0,
            Ok(Some(0)) => (self.seen, self.interval, wait) = (0, SHORTEST, LONGEST),
            Ok(Some(unowned)) => {
                self.seen += 1;
                if self.seen >= CHECKS && self.interval * (self.seen - 1) > HANDOVER {
                    self.rejoin(consumer, unowned);
                }
            }
            Ok(None) => self.seen = 0,
            Err(error) => {
                tracing::debug!(target: "malote::kafka", %error, "the owners of the partitions are unknown");
                self.interval = (self.interval * 2).min(LONGEST);
            }
        }
        self.next = Some(Instant::now() + wait);
    }

    /// Fails the subscription if a topic stays missing. The consumer then finds the cause, and goes on without that topic.
    fn check_topics(&mut self, context: &GroupContext, found: &Ownership) {
        let is_missing = |topic: &&String| found.partitions.iter().all(|at| at.topic != **topic);
        let Some(topic) = self.topics.iter().find(is_missing) else {
            self.missed = 0;
            return;
        };
        self.missed += 1;
        if self.missed >= MISSING_CHECKS {
            context.shared_state.fail(format!("the topic {topic} was deleted, or access to it was revoked"));
        }
    }

    /// Returns the result of a finished query, and starts the next one when it is due.
    fn answer(&mut self, group: &str) -> Option<Owners> {
        if let Some(asked) = &self.asked {
            let answer = asked.try_recv();
            if !matches!(answer, Err(TryRecvError::Empty)) {
                self.asked = None;
            }
            return answer.ok();
        }
        self.next.filter(|next| *next <= Instant::now())?;
        let (reply, asked) = sync_channel(1);
        let (admin, group, topics) = (self.admin.clone(), group.to_owned(), self.topics.clone());
        let asking = move || {
            // the member may have left meanwhile
            let _ = reply.send(owners::find(&admin, &group, &topics));
        };
        // where no thread can be had the channel is closed, and it is asked again
        let _ = thread::Builder::new().name("malote-kafka-who".into()).spawn(asking);
        (self.asked, self.next) = (Some(asked), Some(Instant::now() + self.interval));
        None
    }

    fn rejoin(&mut self, consumer: &BaseConsumer<GroupContext>, partitions: usize) {
        (self.seen, self.interval) = (0, (self.interval * 2).min(LONGEST));
        let topics: Vec<&str> = self.topics.iter().map(String::as_str).collect();
        consumer.unsubscribe();
        if let Err(error) = consumer.subscribe(&topics) {
            consumer.context().shared_state.fail(error.to_string());
        }
        tracing::warn!(target: "malote::kafka", group = consumer.context().group, partitions,
            "partitions have no owner: rejoining the group to force a rebalance");
    }
}
