//! Keeps the messages of paused and throttled types out of the metric of the oldest parked message, and finds those that wait
//! for a saga.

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
    /// Adds the waits for sagas that do not exist. Lowers each consumer's age to that of its messages that no limit holds
    /// back, if that is known.
    pub(crate) async fn refine(&mut self, store: &dyn Inspect, service: &mut ServiceSnapshot) {
        let (has_limits, has_sagas) = (!service.type_limits.is_empty(), !service.status.saga_versions.is_empty());
        let is_needed = (has_limits || has_sagas) && service.sum(|consumer| consumer.parked_messages) > 0;
        let Some(store) = store.internal().filter(|_| is_needed) else { return };
        if self.last_read.as_ref().is_none_or(|(at, _)| at.elapsed() > READ_INTERVAL) {
            self.last_read = Some((Instant::now(), store.parked_waits(ParkedWait::MAX_KEYS).await.ok()));
        }
        let Some((_, Some(waits))) = &self.last_read else { return };
        service.waits.extend(waits.iter().filter(|wait| wait.lacks_saga).cloned());
        if !has_limits || !ParkedWait::are_complete(waits) {
            return;
        }
        for consumer in &mut service.status.consumers {
            let others = waits.iter().filter(|wait| wait.consumer == consumer.name && !wait.is(Class::Limited));
            consumer.oldest_parked_seconds = others.map(|wait| wait.age.as_secs_f64()).reduce(f64::max);
        }
    }
}
