//! Monitors a service's consumer lag, and detects partitions that make no progress.
//!
//! It queries the transport rather than this process, because a partition may belong to a stalled member or to none. If
//! the oldest unacknowledged record of a partition stays the same, no process of the service is ready.

use crate::{consumer, service::Service};
use malote_core::{BoxFuture, PartitionBacklog, PartitionLag, ServiceStore};
use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio_util::sync::CancellationToken;

/// The check interval, unless the limit is short.
const EVERY: Duration = Duration::from_secs(15);
const OFTEN: Duration = Duration::from_secs(1);

/// Monitors the backlog of one service.
pub(crate) struct BacklogMonitor<S: ServiceStore> {
    service: Arc<Service<S>>,
    stop: CancellationToken,
}

/// The oldest unacknowledged record of each partition.
type PartitionHeads = HashMap<(String, i32), PartitionHead>;

struct PartitionHead {
    offset: i64,
    /// For how long it was seen to be the first.
    stood: Duration,
    /// How long it may stay first. Based on the largest backlog seen with it, since those messages may run before it.
    limit: Duration,
}

/// Awaits the transport while calling `heartbeat`, because many brokers, or an unavailable one, can be slow.
pub(crate) async fn answer<T>(mut asked: BoxFuture<'_, T>, heartbeat: impl Fn()) -> T {
    loop {
        heartbeat();
        if let Ok(told) = tokio::time::timeout(OFTEN, &mut asked).await {
            return told;
        }
    }
}

/// The age of the oldest record or, without a timestamp, how long it has been observed.
fn oldest(waiting: &[PartitionBacklog], seen: &PartitionHeads) -> Duration {
    let stood =
        |PartitionLag { topic, partition, .. }: &PartitionLag| Some(seen.get(&(topic.clone(), *partition))?.stood);
    waiting.iter().filter_map(|first| first.age.or_else(|| stood(&first.unread))).max().unwrap_or_default()
}

/// Check intervals that start short and grow. A backlog at startup often clears at once, but is reported until the next
/// check.
struct CheckIntervals {
    next: Duration,
    every: Duration,
    waited: bool,
}

impl CheckIntervals {
    fn new(every: Duration) -> Self {
        Self { next: every, every, waited: false }
    }

    fn looked(&mut self, waits: bool) {
        self.next = match (waits, self.waited) {
            (true, true) => (self.next * 2).min(self.every),
            (true, false) => OFTEN,
            (false, _) => self.every,
        };
        self.waited = waits;
    }
}

impl<S: ServiceStore> BacklogMonitor<S> {
    pub(crate) fn new(service: Arc<Service<S>>, stop: CancellationToken) -> Self {
        Self { service, stop }
    }

    /// Runs until stopped. `heartbeat` is called all the time, and `stands` when the transport has answered: with the reason,
    /// if something does not move.
    pub(crate) async fn run(&self, heartbeat: impl Fn(), stands: impl Fn(Option<&str>)) {
        let Service { name, settings, .. } = &*self.service;
        // a message may have all its time, and so may what its end has to wait for
        let limit = settings.retention.lag.saturating_add(self.service.longest() * 2);
        let limit = |unread: &[PartitionLag]| limit.saturating_add(self.queues_for(unread));
        let topics = self.service.flow().topics();
        let every = (limit(&[]) / 4).clamp(OFTEN, EVERY);
        let (mut seen, mut away, mut looked) = (PartitionHeads::new(), false, Instant::now());
        let mut pauses = CheckIntervals::new(every);
        // what a process left there that was killed is not known
        let mut waited = u64::MAX;
        while !self.stop.is_cancelled() {
            let asked = answer(self.service.transport.waiting(name, &topics), &heartbeat);
            let Some(told) = self.stop.run_until_cancelled(asked).await else { return };
            match &told {
                Ok(None) => stands(None),
                Ok(Some(waiting)) => {
                    let unread = &PartitionBacklog::unread(waiting.clone());
                    // time in which the transport was down or this process was suspended does not count
                    let since = std::mem::replace(&mut looked, Instant::now()).elapsed().min(every * 2);
                    stands(self.note(unread, &mut seen, since, limit(unread)).as_deref());
                    let oldest = oldest(waiting, &seen);
                    self.gauge("malote_backlog_oldest_age_seconds", oldest.as_secs_f64());
                    let waits = unread.iter().map(|first| first.records).sum::<u64>();
                    pauses.looked(waits > 0);
                    if (waits, waited) != (0, 0) {
                        // informational: if it fails, operators see the previous value
                        let kept = self.service.store.keep_backlog(name, waits, oldest);
                        let _ = tokio::time::timeout(OFTEN, kept).await;
                    }
                    waited = waits;
                }
                Err(error) if !away => tracing::warn!(service = %name, "{}", malote_core::chain(error)),
                Err(_) => {}
            }
            away = told.is_err();
            let end = Instant::now() + pauses.next;
            while Instant::now() < end && !self.stop.is_cancelled() {
                self.stop.run_until_cancelled(tokio::time::sleep(OFTEN)).await;
                heartbeat();
            }
        }
    }

    /// How long an effect may queue, if every earlier one uses its whole deadline.
    fn queues_for(&self, unread: &[PartitionLag]) -> Duration {
        if !self.service.calls() {
            return Duration::ZERO;
        }
        let settings = &self.service.settings;
        let waiting = unread.iter().map(|first| first.records).sum::<u64>();
        let taken =
            waiting.min(settings.batch.saturating_mul(consumer::BATCHES) as u64) / settings.effects.max(1) as u64;
        self.service.longest().saturating_mul(u32::try_from(taken).unwrap_or(u32::MAX))
    }

    /// Compares the backlog with the last check, `since` ago. Describes the longest-stalled partition, if any exceeds
    /// its limit.
    #[allow(clippy::cast_precision_loss)]
    fn note(
        &self,
        unread: &[PartitionLag],
        seen: &mut PartitionHeads,
        since: Duration,
        limit: Duration,
    ) -> Option<String> {
        let before = std::mem::take(seen);
        let mut longest: Option<(&PartitionLag, Duration)> = None;
        for first in unread {
            let at = (first.topic.clone(), first.partition);
            let same = before.get(&at).filter(|same| same.offset == first.offset);
            let (stood, limit) =
                same.map_or((Duration::ZERO, limit), |same| (same.stood + since, limit.max(same.limit)));
            seen.insert(at, PartitionHead { offset: first.offset, stood, limit });
            if stood > limit && longest.is_none_or(|(_, time)| time < stood) {
                longest = Some((first, stood));
            }
        }
        self.gauge("malote_backlog", unread.iter().map(|first| first.records).sum::<u64>() as f64);
        self.gauge("malote_backlog_stands", if longest.is_some() { 1.0 } else { 0.0 });
        let (PartitionLag { topic, partition, offset, records }, time) = longest?;
        Some(format!(
            "{records} messages wait in partition {partition} of {topic}, the first (offset {offset}) for {} s at least: \
             nobody handles them",
            time.as_secs()
        ))
    }

    fn gauge(&self, metric: &'static str, value: f64) {
        metrics::gauge!(metric, "consumer" => self.service.name.to_string()).set(value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_waits_at_the_start_is_looked_at_again_soon() {
        let mut pauses = CheckIntervals::new(EVERY);
        let looks = [true, true, true, true, true, true, false, false, true].map(|waits| {
            pauses.looked(waits);
            pauses.next.as_secs()
        });
        assert_eq!(looks, [1, 2, 4, 8, 15, 15, 15, 15, 1]);
    }

    #[test]
    fn what_has_no_time_is_as_old_as_it_was_seen_to_wait() {
        let unread = |partition| PartitionLag { topic: "t".into(), partition, offset: 7, records: 1 };
        let first = |seconds| PartitionHead { offset: 7, stood: Duration::from_secs(seconds), limit: EVERY };
        let seen = PartitionHeads::from([(("t".into(), 0), first(30)), (("t".into(), 1), first(90))]);
        let waiting = |partition, age: Option<u64>| PartitionBacklog {
            unread: unread(partition),
            age: age.map(Duration::from_secs),
        };
        for (ages, expected) in [([None, None], 90), ([Some(100), None], 100), ([None, Some(5)], 30)] {
            let waiting = [waiting(0, ages[0]), waiting(1, ages[1])];
            assert_eq!(oldest(&waiting, &seen).as_secs(), expected, "{ages:?}");
        }
        assert_eq!(oldest(&[], &seen), Duration::ZERO);
    }
}
