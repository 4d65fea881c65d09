//! Counts the types that a process publishes, receives and skips.

use malote_core::{
    Envelope,
    inspect::ONLY_FOR,
    internal::routing::{Activity, Novelty, TrafficCounter},
};
use std::{
    collections::BTreeSet,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicI64, Ordering::Relaxed},
    },
    time::Instant,
};

/// The counts of one service in this process.
pub(crate) struct TrafficMeter {
    pub(crate) service: Arc<str>,
    counter: Mutex<TrafficCounter>,
    resent_until: AtomicI64,
}

impl TrafficMeter {
    pub(crate) fn new(service: &str) -> Arc<Self> {
        Arc::new(Self { service: service.into(), counter: Mutex::default(), resent_until: AtomicI64::new(0) })
    }

    pub(crate) fn counter(&self) -> MutexGuard<'_, TrafficCounter> {
        self.counter.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Counts events, each given by its topic and type. Logs the first skipped event of each.
    pub(crate) fn count<'e>(&self, events: impl Iterator<Item = (Activity, &'e str, &'e str)>) {
        let (service, now, mut counter) = (&*self.service, Instant::now(), self.counter());
        for (activity, topic, kind) in events {
            match counter.add(activity, topic, kind, now) {
                Some(Novelty::NewType) if activity == Activity::Skipped => {
                    tracing::info!(service, topic, r#type = kind, "skipping a type that no subscription matches");
                }
                Some(Novelty::NewType) if activity == Activity::Excluded => {
                    tracing::info!(
                        service,
                        topic,
                        r#type = kind,
                        "skipping events because of a start position or a seek"
                    );
                }
                Some(Novelty::Overflow) => {
                    let activity = activity.as_str();
                    tracing::warn!(service, topic, "some {activity} types are not tracked: too many, or too long");
                }
                _ => {}
            }
        }
    }

    /// The topics on which this process has counted such an event.
    pub(crate) fn topics(&self, activity: Activity) -> BTreeSet<String> {
        self.counter().topics(activity).cloned().collect()
    }

    /// The rows up to this position were counted before. Counting them again would revive a repaired routing mistake.
    pub(crate) fn set_resent_until(&self, position: i64) {
        self.resent_until.store(position, Relaxed);
    }

    /// Counts rows of the outbox, each with its position.
    pub(crate) fn count_published<'e>(&self, rows: impl Iterator<Item = (i64, &'e Envelope)>) {
        let resent_until = self.resent_until.load(Relaxed);
        self.count(rows.filter(|(position, _)| *position > resent_until).map(|(_, event)| {
            let is_replay = event.headers.iter().any(|(name, _)| name == ONLY_FOR);
            (if is_replay { Activity::Replayed } else { Activity::Published }, &*event.topic, &*event.kind)
        }));
    }
}
