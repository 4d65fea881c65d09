//! Keeps the messages of paused and throttled types out of the metric of the oldest parked message.

use malote_core::{
    Class,
    inspect::Inspect,
    internal::{ParkedWait, diagnosis::ServiceSnapshot},
};
use std::time::{Duration, Instant};

/// The query visits every parked key, so it runs less often than the observer polls.
const READ_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Default)]
pub(crate) struct ParkedAge {
    last_read: Option<(Instant, Option<Vec<ParkedWait>>)>,
}

impl ParkedAge {
    /// Lowers each consumer's age to that of its messages that no limit holds back, if that is known.
    pub(crate) async fn exclude_limited(&mut self, store: &dyn Inspect, service: &mut ServiceSnapshot) {
        let is_needed = !service.type_limits.is_empty() && service.sum(|consumer| consumer.parked_messages) > 0;
        let Some(store) = store.internal().filter(|_| is_needed) else { return };
        if self.last_read.as_ref().is_none_or(|(at, _)| at.elapsed() > READ_INTERVAL) {
            let waits = store.parked_waits(ParkedWait::MAX_KEYS).await.ok();
            self.last_read = Some((Instant::now(), waits.filter(|waits| ParkedWait::are_complete(waits))));
        }
        let Some((_, Some(waits))) = &self.last_read else { return };
        for consumer in &mut service.status.consumers {
            let others = waits.iter().filter(|wait| wait.consumer == consumer.name && !wait.is(Class::Limited));
            consumer.oldest_parked_seconds = others.map(|wait| wait.age.as_secs_f64()).reduce(f64::max);
        }
    }
}
