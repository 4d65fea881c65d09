//! Draws what a service receives, and how its application treats it. Times are in milliseconds.

use fastrand::Rng;
use std::{collections::HashMap, ops::Range};

pub const SECOND: u64 = 1_000;
pub const MINUTE: u64 = 60 * SECOND;

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Defect {
    Fails,
    /// It occupies a worker until its timeout.
    Hangs,
    /// It gets 429 with this `Retry-After`.
    Throttled(u64),
    /// It succeeds after this time.
    Slow(u64),
    /// Only its first attempt fails, after this time.
    FailsOnce(u64),
}

#[derive(Clone, Debug)]
pub struct Event {
    pub at: u64,
    pub handler: usize,
    pub key: u64,
    pub work: u64,
    /// It lasts until the fix.
    pub defect: Option<Defect>,
}

/// All keys of handler 0 have the defect during these periods.
#[derive(Clone, Debug)]
pub struct Outage {
    pub periods: Vec<Range<u64>>,
    pub defect: Defect,
}

#[derive(Clone, Debug, Default)]
pub struct Workload {
    /// In order of arrival.
    pub events: Vec<Event>,
    pub handlers: usize,
    pub outage: Option<Outage>,
    pub fix: u64,
    pub timeout: u64,
    pub workers: usize,
    /// Whether the application reports a wait for a worker.
    pub shares_workers: bool,
    /// If set, it has no queue, and answers 429 with this `Retry-After` while all workers are busy.
    pub sheds: Option<u64>,
    /// Failing retries for each second.
    pub budget: f64,
}

fn one_of<T: Copy, const N: usize>(random: &mut Rng, values: [T; N]) -> T {
    values[random.usize(..N)]
}

fn failure(random: &mut Rng) -> Defect {
    let delay = one_of(random, [1, 10, 60]) * SECOND;
    one_of(random, [Defect::Fails, Defect::Hangs, Defect::Throttled(delay)])
}

impl Workload {
    fn new(random: &mut Rng, fix: u64) -> Self {
        let (timeout, budget) = (one_of(random, [10, 30]) * SECOND, one_of(random, [10.0, 100.0]));
        Self {
            handlers: random.usize(1..=3),
            fix,
            timeout,
            shares_workers: random.u8(..4) == 0,
            budget,
            ..Self::default()
        }
    }

    /// Some tenants, or all keys of a type, have a defect.
    pub fn bad_tenants(random: &mut Rng) -> Self {
        let fix = random.u64(MINUTE..3 * MINUTE);
        let mut workload = Self::new(random, fix);
        for handler in 0..workload.handlers {
            let like = Event { at: 0, handler, key: 0, work: one_of(random, [10, 50, 200]), defect: None };
            if handler == 0 || random.bool() {
                let (gap, keys) = (one_of(random, [300, 2_000, 15_000]), one_of(random, [10, 1 << 30]));
                workload.stream(random, &like, 0..fix, gap, keys);
            }
            for _ in 0..random.usize(..=2) {
                let slow = Defect::Slow(random.u64(SECOND..workload.timeout));
                let defect = if random.u8(..4) == 0 { slow } else { failure(random) };
                let gaps = if matches!(defect, Defect::Hangs | Defect::Slow(_)) {
                    [2_000, 5_000, 20_000]
                } else {
                    [100, 500, 5_000]
                };
                let (gap, keys, start) =
                    (one_of(random, gaps), one_of(random, [2, 10, 1 << 30, 1 << 30]), random.u64(..fix / 2));
                workload.stream(random, &Event { defect: Some(defect), ..like }, start..fix, gap, keys);
            }
        }
        workload.covered(random)
    }

    /// One handler's retries exceed the budget, and another has transient failures.
    pub fn retry_storm(random: &mut Rng) -> Self {
        let mut workload = Self { handlers: 2, ..Self::new(random, MINUTE) };
        let (like, defect) = (Event { at: 0, handler: 0, key: 0, work: 20, defect: None }, Some(failure(random)));
        workload.stream(random, &like, 0..MINUTE, 300, 1 << 30);
        let transient = Some(Defect::FailsOnce(one_of(random, [20, 1_100])));
        let gap = if defect == Some(Defect::Hangs) { SECOND } else { 60 };
        workload.stream(random, &Event { defect, ..like }, 0..MINUTE, gap, 1 << 30);
        workload.stream(random, &Event { handler: 1, defect: transient, ..like }, 0..MINUTE, 3_000, 1 << 30);
        workload.covered(random)
    }

    /// A handler fails for all keys, once or repeatedly. A long outage outlasts the attempts of the retry policy.
    pub fn outage(random: &mut Rng) -> Self {
        let (mut periods, mut now) = (Vec::new(), 0);
        let lengths = (0..one_of(random, [0, 0, 5])).map(|_| random.u64(SECOND..2 * MINUTE)).collect::<Vec<_>>();
        for length in lengths.into_iter().chain([one_of(random, [8, 8, 75]) * MINUTE]) {
            let start = now + random.u64(SECOND..30 * SECOND);
            now = start + length;
            periods.push(start..now);
        }
        let (mut workload, defect) = (Self::new(random, now), failure(random));
        let arrivals = 0..periods[periods.len() - 1].start + 7 * MINUTE;
        for handler in 0..workload.handlers {
            let like = Event { at: 0, handler, key: 0, work: one_of(random, [10, 50, 200]), defect: None };
            let gap = if handler == 0 && defect != Defect::Hangs { one_of(random, [300, 3_000]) } else { 3_000 };
            let keys = one_of(random, [4, 15, 100, 1 << 30]);
            workload.stream(random, &like, arrivals.clone(), gap, keys);
        }
        Self { outage: Some(Outage { periods, defect }), ..workload }.covered(random)
    }

    /// A backlog for an application that cannot answer as many requests as it may be sent, in time or at all.
    pub fn backlog(random: &mut Rng) -> Self {
        let fix = one_of(random, [0, 3 * MINUTE]);
        let mut workload = Self { handlers: 1, workers: random.usize(1..=4), ..Self::new(random, fix) };
        workload.sheds = one_of(random, [None, None, Some(SECOND), Some(10 * SECOND)]);
        let like = Event { at: 0, handler: 0, key: 0, work: workload.timeout / random.u64(5..40), defect: None };
        workload.stream(random, &like, 0..3 * SECOND, 10, 1 << 30);
        Self { outage: Some(Outage { periods: Vec::from_iter(Some(0..fix)), defect: Defect::Fails }), ..workload }
    }

    /// Adds events with a mean `gap` between them, and with keys of their own.
    fn stream(&mut self, random: &mut Rng, like: &Event, period: Range<u64>, gap: u64, keys: u64) {
        let (mut at, tenant) = (period.start, (self.events.len() as u64) << 32);
        while at < period.end {
            let work = random.u64(like.work / 2..=like.work * 3 / 2);
            self.events.push(Event { at, key: tenant + random.u64(..keys), work, ..*like });
            at += random.u64(..=gap * 2);
        }
        self.events.sort_by_key(|event| event.at);
    }

    /// Gives the application enough workers for all first attempts, and one for each handler's retries.
    fn covered(self, random: &mut Rng) -> Self {
        let (mut changes, mut ends, mut work) = (Vec::new(), HashMap::new(), HashMap::new());
        for event in &self.events {
            let end: &mut u64 = ends.entry(event.key).or_default();
            let (start, time) = match self.defect(event, event.at).or(self.defect(event, event.at + SECOND)) {
                Some(Defect::Hangs) => (event.at, self.timeout + SECOND),
                Some(Defect::Slow(time) | Defect::FailsOnce(time)) => (event.at.max(*end), time + SECOND),
                _ => (event.at, 0),
            };
            *end = start + time;
            changes.extend([(start, 1), (*end, -1)]);
            *work.entry(event.at / SECOND).or_insert(0) += event.work;
        }
        changes.sort_unstable();
        let (_, long) = changes.iter().fold((0, 0), |(now, peak), (_, change)| (now + change, peak.max(now + change)));
        let quick = work.into_values().max().unwrap_or(0).div_ceil(SECOND);
        Self { workers: long as usize + quick as usize + self.handlers + one_of(random, [0, 0, 2, 20]), ..self }
    }

    /// The defect of an attempt that begins at `now`.
    pub fn defect(&self, event: &Event, now: u64) -> Option<Defect> {
        let outage = self
            .outage
            .as_ref()
            .filter(|outage| event.handler == 0 && outage.periods.iter().any(|of| of.contains(&now)));
        outage.map(|outage| outage.defect).or(event.defect).filter(|_| now < self.fix)
    }
}
