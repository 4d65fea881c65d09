//! Ids of the events that a handler emits. They follow from the cause, so that handling an event again, as after a
//! restore, emits events that consumers and effects recognise as duplicates.

use super::{Clock, Envelope, Message, Sealer};
use chrono::{DateTime, TimeDelta, Utc};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, PoisonError},
};
use uuid::{Builder, Uuid, Version};

/// How far an id's timestamp may lag behind its cause's time. An endless chain of events would otherwise keep the
/// timestamp of its first.
const MAX_LAG: TimeDelta = TimeDelta::days(7);

impl Sealer {
    /// Derives the ids of further messages from `cause`; with `None`, they are random again. Call it for each attempt.
    #[doc(hidden)]
    pub fn derive_ids_from(&mut self, cause: Option<&Envelope>) {
        let clock = self.clock.underlying().unwrap_or_else(|| self.clock.clone());
        self.clock = match cause {
            None => clock,
            Some(cause) => {
                let (namespace, millis) = id_seed(cause, &self.source);
                Arc::new(DerivedIds { clock, namespace, millis, counts: Mutex::default() })
            }
        };
    }
}

/// The namespace and the timestamp of the ids that a service derives from `cause`.
pub fn id_seed(cause: &Envelope, service: &str) -> (Uuid, u64) {
    (hash(&cause.id, [&cause.source, service]), millis_after(cause))
}

/// A clock that derives ids from one cause.
struct DerivedIds {
    clock: Arc<dyn Clock>,
    /// Stands for the cause and the service that handles it.
    namespace: Uuid,
    millis: u64,
    /// The number of messages so far, by the hash of their topic, type and key.
    counts: Mutex<HashMap<Uuid, u64>>,
}

impl Clock for DerivedIds {
    fn now(&self) -> DateTime<Utc> {
        self.clock.now()
    }

    fn new_id(&self) -> Uuid {
        self.clock.new_id()
    }

    /// The payload is left out, because it may hold a time. Messages are counted for each topic, type and key, so that
    /// one which the first handling did not emit cannot take another's id.
    fn id_of(&self, message: &Message) -> Uuid {
        let subject = hash(&self.namespace, [&message.topic, &message.kind, &message.key]);
        let mut counts = self.counts.lock().unwrap_or_else(PoisonError::into_inner);
        let count = counts.entry(subject).or_default();
        *count += 1;
        let [.., a, b, c, d, e, f, g, h, i, j] = Uuid::new_v5(&subject, &count.to_be_bytes()).into_bytes();
        Builder::from_unix_timestamp_millis(self.millis, &[a, b, c, d, e, f, g, h, i, j]).into_uuid()
    }

    fn underlying(&self) -> Option<Arc<dyn Clock>> {
        Some(self.clock.clone())
    }
}

fn hash<const N: usize>(namespace: &Uuid, parts: [&str; N]) -> Uuid {
    // what is published contains no NUL
    Uuid::new_v5(namespace, parts.join("\0").as_bytes())
}

/// The millisecond after the cause's id. Its `time` is the second choice: a cause that is emitted again has a new one.
fn millis_after(cause: &Envelope) -> u64 {
    let of_id = cause.id.get_timestamp().filter(|_| cause.id.get_version() == Some(Version::SortRand));
    let of_id = of_id.map(|time| time.to_unix()).and_then(|(s, ns)| DateTime::from_timestamp(s.cast_signed(), ns));
    let time = of_id.filter(|of_id| cause.time - *of_id <= MAX_LAG).unwrap_or(cause.time);
    time.timestamp_millis().max(0).cast_unsigned() + 1
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::HashSet;

    struct Fixed(DateTime<Utc>);

    impl Clock for Fixed {
        fn now(&self) -> DateTime<Utc> {
            self.0
        }
        fn new_id(&self) -> Uuid {
            Builder::from_unix_timestamp_millis(self.0.timestamp_millis().cast_unsigned(), &[7; 10]).into_uuid()
        }
    }

    fn day(n: i64) -> DateTime<Utc> {
        DateTime::UNIX_EPOCH + TimeDelta::days(20_000 + n)
    }

    fn message(kind: &str, key: &str) -> Message {
        let (topic, content_type, payload) = ("topic".into(), String::new(), "{}".into());
        Message { kind: kind.into(), key: key.into(), topic, content_type, payload }
    }

    /// What `service` emits on day `n`.
    fn emit(service: &str, n: i64, cause: Option<&Envelope>, messages: &[(&str, &str)]) -> Vec<Envelope> {
        let mut sealer = Sealer::new(service, Arc::new(Fixed(day(n))));
        sealer.derive_ids_from(cause);
        messages.iter().map(|(kind, key)| sealer.seal(message(kind, key)).unwrap()).collect()
    }

    fn one(n: i64, cause: Option<&Envelope>) -> Envelope {
        emit("service", n, cause, &[("a", "k")]).remove(0)
    }

    #[test]
    fn a_chain_that_runs_again_days_later_has_the_same_ids() {
        let chain = |n| one(n, Some(&one(n, Some(&one(0, None))))).id;
        assert_eq!(chain(0), chain(5));
        // stored in inboxes, so it must never change
        assert_eq!(chain(0).to_string(), "019254d3-8002-71ab-a2dd-e13af3bc4a71");
    }

    #[test]
    fn different_events_have_different_ids() {
        let cause = one(0, None);
        let foreign = Envelope { source: "other".into(), ..cause.clone() };
        let messages = [("a", "k"), ("a", "k"), ("a", "l"), ("b", "k")];
        let all = [("x", &cause), ("y", &cause), ("x", &foreign)].map(|(by, of)| emit(by, 0, Some(of), &messages));
        assert_eq!(all.iter().flatten().map(|event| event.id).collect::<HashSet<_>>().len(), 12);
        assert_eq!(emit("x", 0, Some(&cause), &[("b", "k")])[0].id, all[0][3].id, "whatever else is emitted");
    }

    #[test]
    fn ids_sort_after_their_cause_and_keep_up_with_time() {
        let mut cause = one(0, None);
        for n in 1..100 {
            let next = one(n, Some(&cause));
            assert!(next.id > cause.id && next.id.get_version() == Some(Version::SortRand));
            assert!(next.id > Fixed(day(n - 9)).new_id(), "day {n}");
            cause = next;
        }
    }

    #[test]
    fn without_a_cause_ids_come_from_the_clock_again() {
        let mut sealer = Sealer::new("service", Arc::new(Fixed(day(1))));
        for cause in [Some(&one(0, None)), Some(&one(2, None)), None] {
            sealer.derive_ids_from(cause);
        }
        assert_eq!(sealer.seal(message("a", "k")).unwrap().id, Fixed(day(1)).new_id());
    }
}
