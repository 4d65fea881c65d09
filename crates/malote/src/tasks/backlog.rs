//! Monitors a service's consumer lag, and detects partitions that make no progress.
//!
//! It queries the transport rather than this process, because a partition may belong to a stalled member or to none. If
//! the oldest unacknowledged record of a partition stays the same, no process of the service is ready. The exception is a
//! record behind a producer's open transaction: no restart would help, so that is a finding instead.

use crate::{consumer, context::ServiceContext, health::supervise::sleep_in_steps, lock::lock};
use malote_core::{BoxFuture, PartitionBacklog, PartitionLag, ServiceStore, TransportError, internal::OpenTransaction};
use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio_util::sync::CancellationToken;

/// The longest check interval is this multiple of the shortest.
const INTERVAL_RANGE: u32 = 15;
/// The longest time between two heartbeats.
const TICK: Duration = Duration::from_secs(1);

/// Monitors the backlog of one service.
pub(crate) struct BacklogMonitor<S: ServiceStore> {
    service: Arc<ServiceContext<S>>,
    stop: CancellationToken,
}

/// The oldest unacknowledged record of each partition.
type PartitionHeads = HashMap<(String, i32), PartitionHead>;

#[derive(Default)]
struct PartitionHead {
    offset: i64,
    /// How long it has been observed at the head while it could be read.
    stalled_for: Duration,
    /// How long an open transaction has been hiding it.
    blocked_for: Duration,
    /// How long it may stay first. Based on the largest backlog seen with it, since those messages may run before it.
    limit: Duration,
}

impl PartitionHead {
    /// Adds the time since the previous check, which found the same record.
    fn wait(&mut self, time: Duration, is_blocked: bool) {
        if is_blocked {
            self.blocked_for += time;
        } else {
            self.blocked_for = Duration::ZERO;
            self.stalled_for += time;
        }
    }
}

/// The result of one check.
struct Measurement {
    waiting: Vec<PartitionBacklog>,
    /// Read only if a partition has not advanced since the previous check.
    open_transactions: Vec<OpenTransaction>,
}

/// Replaces the heads by those of a check that came `since` after the previous one.
fn update_heads(heads: &mut PartitionHeads, measured: &Measurement, since: Duration, limit: Duration) {
    let mut before = std::mem::take(heads);
    for PartitionBacklog { unread, .. } in &measured.waiting {
        let at = (unread.topic.clone(), unread.partition);
        let head = match before.remove(&at) {
            Some(mut same) if same.offset == unread.offset => {
                same.wait(since, measured.open_transactions.iter().any(|open| open.blocks(unread)));
                PartitionHead { limit: limit.max(same.limit), ..same }
            }
            _ => PartitionHead { offset: unread.offset, limit, ..PartitionHead::default() },
        };
        heads.insert(at, head);
    }
}

/// The heads of these partitions.
fn with_heads<'a>(
    unread: &'a [PartitionLag],
    heads: &'a PartitionHeads,
) -> impl Iterator<Item = (&'a PartitionLag, &'a PartitionHead)> {
    unread.iter().filter_map(|lag| Some((lag, heads.get(&(lag.topic.clone(), lag.partition))?)))
}

/// Awaits the transport while calling `heartbeat`, because many brokers, or an unavailable one, can be slow.
pub(crate) async fn with_heartbeat<T>(mut query: BoxFuture<'_, T>, heartbeat: impl Fn()) -> T {
    loop {
        heartbeat();
        if let Ok(result) = tokio::time::timeout(TICK, &mut query).await {
            return result;
        }
    }
}

/// The age of the oldest record or, without a timestamp, how long it has been observed.
fn oldest(waiting: &[PartitionBacklog], heads: &PartitionHeads) -> Duration {
    let stalled_for = |PartitionLag { topic, partition, .. }: &PartitionLag| {
        heads.get(&(topic.clone(), *partition)).map(|head| head.stalled_for + head.blocked_for)
    };
    waiting.iter().filter_map(|first| first.age.or_else(|| stalled_for(&first.unread))).max().unwrap_or_default()
}

/// Check intervals that start short and grow. A backlog at startup often clears at once, but is reported until the next
/// check.
struct CheckIntervals {
    next: Duration,
    shortest: Duration,
    every: Duration,
    had_backlog: bool,
}

impl CheckIntervals {
    fn new(shortest: Duration, every: Duration) -> Self {
        Self { next: every, shortest, every, had_backlog: false }
    }

    fn update(&mut self, has_backlog: bool) {
        self.next = match (has_backlog, self.had_backlog) {
            (true, true) => (self.next * 2).min(self.every),
            (true, false) => self.shortest,
            (false, _) => self.every,
        };
        self.had_backlog = has_backlog;
    }
}

impl<S: ServiceStore> BacklogMonitor<S> {
    pub(crate) fn new(service: Arc<ServiceContext<S>>, stop: CancellationToken) -> Self {
        Self { service, stop }
    }

    /// Runs until stopped. Calls `heartbeat` regularly, and `report` after each check: with the reason, if a partition
    /// is stalled.
    pub(crate) async fn run(&self, heartbeat: impl Fn(), report: impl Fn(Option<&str>)) {
        let ServiceContext { name, settings, .. } = &*self.service;
        // a handler may use its whole deadline, and so may the commit after it
        let limit = settings.retention.lag.saturating_add(self.service.longest() * 2);
        let limit = |unread: &[PartitionLag]| limit.saturating_add(self.effect_queue_time(unread));
        let (shortest, longest) = (settings.timing.backlog_poll / INTERVAL_RANGE, settings.timing.backlog_poll);
        let every = (limit(&[]) / 4).clamp(shortest, longest);
        let (mut heads, mut was_unavailable, mut last_check) = (PartitionHeads::new(), false, Instant::now());
        let mut intervals = CheckIntervals::new(shortest, every);
        // a killed process may have left any value in the store
        let mut last_backlog = u64::MAX;
        while !self.stop.is_cancelled() {
            let topics = self.service.readable_topics();
            let query = with_heartbeat(Box::pin(self.measure(&topics, &heads)), &heartbeat);
            let Some(result) = self.stop.run_until_cancelled(query).await else { return };
            match &result {
                Ok(None) => report(None),
                Ok(Some(measured)) => {
                    let unread = &PartitionBacklog::unread(measured.waiting.clone());
                    // time in which the transport was down or this process was suspended does not count
                    let since = std::mem::replace(&mut last_check, Instant::now()).elapsed().min(every * 2);
                    update_heads(&mut heads, measured, since, limit(unread));
                    report(self.find_stalled(unread, &heads).as_deref());
                    self.note_blocked(unread, &heads);
                    let oldest = oldest(&measured.waiting, &heads);
                    self.gauge("malote_backlog_oldest_age_seconds", oldest.as_secs_f64());
                    let backlog = unread.iter().map(|first| first.records).sum::<u64>();
                    intervals.update(backlog > 0);
                    if (backlog, last_backlog) != (0, 0) {
                        // informational: if it fails, operators see the previous value until the next check
                        let kept = self.service.store.keep_backlog(name, backlog, oldest);
                        let is_kept = matches!(tokio::time::timeout(TICK, kept).await, Ok(Ok(())));
                        last_backlog = if is_kept { backlog } else { u64::MAX };
                    }
                }
                Err(error) if !was_unavailable => tracing::warn!(service = %name, "{}", malote_core::chain(error)),
                Err(_) => {}
            }
            was_unavailable = result.is_err();
            self.stop.run_until_cancelled(sleep_in_steps(intervals.next, TICK, &heartbeat)).await;
        }
    }

    /// `None` if the transport cannot tell.
    async fn measure(&self, topics: &[String], heads: &PartitionHeads) -> Result<Option<Measurement>, TransportError> {
        let ServiceContext { name, transport, .. } = &*self.service;
        let Some(waiting) = transport.waiting(name, topics).await? else { return Ok(None) };
        let unread = PartitionBacklog::unread(waiting.clone());
        let has_not_advanced = with_heads(&unread, heads).any(|(lag, head)| lag.offset == head.offset);
        let open_transactions = match has_not_advanced {
            true => transport.open_transactions(name, topics).await?,
            false => Vec::new(),
        };
        Ok(Some(Measurement { waiting, open_transactions }))
    }

    /// Leaves the partitions that have long been blocked for [`super::process_findings`].
    fn note_blocked(&self, unread: &[PartitionLag], heads: &PartitionHeads) {
        let grace = self.service.settings.timing.blocked_grace;
        let blocked = with_heads(unread, heads).filter(|(_, head)| head.blocked_for > grace);
        *lock(&self.service.blocked_partitions) = blocked.map(|(lag, _)| lag.clone()).collect();
    }

    /// How long an effect may queue, if every earlier one uses its whole deadline.
    fn effect_queue_time(&self, unread: &[PartitionLag]) -> Duration {
        if !self.service.has_effects() {
            return Duration::ZERO;
        }
        let settings = &self.service.settings;
        let waiting = unread.iter().map(|first| first.records).sum::<u64>();
        let taken =
            waiting.min(settings.batch.saturating_mul(consumer::MAX_FETCHES) as u64) / settings.effects.max(1) as u64;
        self.service.longest().saturating_mul(u32::try_from(taken).unwrap_or(u32::MAX))
    }

    /// Describes the partition that has been stalled for longest, if any has exceeded its limit.
    fn find_stalled(&self, unread: &[PartitionLag], heads: &PartitionHeads) -> Option<String> {
        let stalled = with_heads(unread, heads).filter(|(_, head)| head.stalled_for > head.limit);
        let longest = stalled.map(|(lag, head)| (lag, head.stalled_for)).max_by_key(|(_, time)| *time);
        self.gauge("malote_backlog", unread.iter().map(|first| first.records).sum::<u64>() as f64);
        self.gauge("malote_backlog_stands", if longest.is_some() { 1.0 } else { 0.0 });
        let (PartitionLag { topic, partition, offset, records }, time) = longest?;
        Some(format!(
            "backlog of {records} messages in partition {partition} of {topic}; the first (offset {offset}) has not been \
             handled for at least {} s",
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

    const CHECK_INTERVAL: Duration = Duration::from_secs(15);

    #[test]
    fn what_waits_at_the_start_is_looked_at_again_soon() {
        let mut intervals = CheckIntervals::new(CHECK_INTERVAL / INTERVAL_RANGE, CHECK_INTERVAL);
        let seconds = [true, true, true, true, true, true, false, false, true].map(|backlog| {
            intervals.update(backlog);
            intervals.next.as_secs()
        });
        assert_eq!(seconds, [1, 2, 4, 8, 15, 15, 15, 15, 1]);
    }

    #[test]
    fn time_behind_an_open_transaction_is_no_stall_even_after_the_transaction_has_ended() {
        let mut heads = PartitionHeads::new();
        let mut check = |open: Option<(i32, i64)>| {
            let unread = PartitionLag { topic: "t".into(), partition: 0, offset: 7, records: 9 };
            let open = open.map(|(partition, offset)| OpenTransaction { topic: "t".into(), partition, offset });
            let waiting = vec![PartitionBacklog { unread, age: None }];
            let measured = Measurement { waiting, open_transactions: Vec::from_iter(open) };
            update_heads(&mut heads, &measured, CHECK_INTERVAL, CHECK_INTERVAL);
            let head = &heads[&("t".to_owned(), 0)];
            (head.stalled_for.as_secs(), head.blocked_for.as_secs())
        };
        assert_eq!([None, Some((0, 7)), Some((0, 7)), None].map(&mut check), [(0, 0), (0, 15), (0, 30), (15, 0)]);
        // the first record precedes the transaction, or is in another partition
        assert_eq!([Some((0, 8)), Some((1, 7))].map(&mut check), [(30, 0), (45, 0)]);
    }

    #[test]
    fn what_has_no_time_is_as_old_as_it_was_seen_to_wait() {
        let unread = |partition| PartitionLag { topic: "t".into(), partition, offset: 7, records: 1 };
        let first = |seconds| PartitionHead {
            offset: 7,
            stalled_for: Duration::from_secs(seconds),
            ..PartitionHead::default()
        };
        let heads = PartitionHeads::from([(("t".into(), 0), first(30)), (("t".into(), 1), first(90))]);
        let waiting = |partition, age: Option<u64>| PartitionBacklog {
            unread: unread(partition),
            age: age.map(Duration::from_secs),
        };
        for (ages, expected) in [([None, None], 90), ([Some(100), None], 100), ([None, Some(5)], 30)] {
            let waiting = [waiting(0, ages[0]), waiting(1, ages[1])];
            assert_eq!(oldest(&waiting, &heads).as_secs(), expected, "{ages:?}");
        }
        assert_eq!(oldest(&[], &heads), Duration::ZERO);
    }
}
