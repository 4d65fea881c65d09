//! Counts events by topic and type, in memory, and decides when the counts are worth a statement.

use super::Routing;
use crate::{
    event::EventType,
    port::{Columns, FromRow, Unreadable},
};
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

/// Counts are saved at least this often while they change.
const SAVE_INTERVAL: Duration = Duration::from_secs(60);
/// A longer type might not fit into an index entry.
const MAX_TYPE_BYTES: usize = 500;

/// What a service did with an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Activity {
    /// Its relay sent it.
    Published,
    /// Its relay sent a copy for one consumer.
    Replayed,
    /// It matched a subscription. If a pattern matches very many types, its key stands for the further ones.
    Received,
    /// No release handles it.
    Skipped,
    /// It matched a subscription, and a start position or a seek has skipped it.
    Excluded,
}

impl Activity {
    /// All activities.
    pub const ALL: [Self; 5] = [Self::Published, Self::Replayed, Self::Received, Self::Skipped, Self::Excluded];

    /// Its name in the table and in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Published => "published",
            Self::Replayed => "replayed",
            Self::Received => "received",
            Self::Skipped => "skipped",
            Self::Excluded => "excluded",
        }
    }
}

/// A row of the table `traffic`. Times are ages, which are comparable between databases.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Traffic {
    /// The consumer, or the service whose relay published.
    pub service: String,
    /// What it did.
    pub activity: Activity,
    /// The type and its topic.
    pub event: EventType,
    /// Approximate: a redelivery counts again, and a crash loses the latest counts.
    pub events: u64,
    /// Whether the declarations lacked it when it was last published.
    pub is_undeclared: bool,
    /// The age of the first event.
    pub first: Duration,
    /// The age of the last event.
    pub last: Duration,
}

impl Traffic {
    /// The most pairs of topic and type for each service and activity.
    pub const MAX_ROWS: usize = 1_000;

    /// Whether its last event is within the outbox's default retention.
    pub fn is_recent(&self) -> bool {
        self.last < Duration::from_secs(24 * 3600)
    }
}

impl FromRow for Traffic {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let name: String = row.get("activity")?;
        let activity = Activity::ALL.into_iter().find(|activity| activity.as_str() == name);
        Ok(Self {
            service: row.get("service")?,
            activity: activity.ok_or_else(|| format!("unknown activity {name:?}"))?,
            event: EventType { name: row.get("type")?, topic: row.get("topic")? },
            events: row.get("events")?,
            is_undeclared: row.get("undeclared")?,
            first: row.get("first_age")?,
            last: row.get("last_age")?,
        })
    }
}

/// The counts of one process.
#[derive(Debug, Default)]
pub struct TrafficCounter(BTreeMap<Activity, Counts>);

#[derive(Debug, Default)]
struct Counts {
    by_topic: BTreeMap<String, BTreeMap<String, Count>>,
    pairs: usize,
    has_overflowed: bool,
}

#[derive(Debug)]
struct Count {
    saved: u64,
    unsaved: u64,
    first_unsaved: Instant,
    last: Instant,
}

/// What is worth logging about a counted event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Novelty {
    /// It is the first with its topic and type.
    NewType,
    /// It is the first that exceeds a limit, and is not counted.
    Overflow,
}

impl TrafficCounter {
    /// The topics on which it has counted such an event.
    pub fn topics(&self, activity: Activity) -> impl Iterator<Item = &String> {
        self.0.get(&activity).into_iter().flat_map(|counts| counts.by_topic.keys())
    }

    /// Counts an event. Allocates only for a new type.
    pub fn add(&mut self, activity: Activity, topic: &str, kind: &str, now: Instant) -> Option<Novelty> {
        let counts = self.0.entry(activity).or_default();
        if let Some(count) = counts.by_topic.get_mut(topic).and_then(|types| types.get_mut(kind)) {
            if count.unsaved == 0 {
                count.first_unsaved = now;
            }
            (count.unsaved, count.last) = (count.unsaved + 1, now);
            return None;
        }
        if counts.pairs >= Traffic::MAX_ROWS || kind.len() > MAX_TYPE_BYTES {
            return (!std::mem::replace(&mut counts.has_overflowed, true)).then_some(Novelty::Overflow);
        }
        let count = Count { saved: 0, unsaved: 1, first_unsaved: now, last: now };
        counts.by_topic.entry(topic.to_owned()).or_default().insert(kind.to_owned(), count);
        counts.pairs += 1;
        Some(Novelty::NewType)
    }

    fn changed(&self) -> impl Iterator<Item = (Activity, &String, &String, &Count)> {
        let topics = self.0.iter().flat_map(|(activity, counts)| counts.by_topic.iter().map(|of| (*activity, of)));
        let all = topics.flat_map(|(activity, (topic, types))| {
            types.iter().map(move |(kind, count)| (activity, topic, kind, count))
        });
        all.filter(|(.., count)| count.unsaved > 0)
    }

    /// Whether a count is new, has doubled, or has been unsaved for a minute. An operator waits for the effect of a replay.
    pub fn is_due(&self, now: Instant) -> bool {
        self.changed().any(|(activity, .., count)| {
            count.unsaved >= count.saved || now - count.first_unsaved >= SAVE_INTERVAL || activity == Activity::Replayed
        })
    }

    /// Returns the unsaved counts, compared with the declarations in `routing`.
    pub fn unsaved(&self, service: &str, routing: &Routing, now: Instant) -> Vec<Traffic> {
        let rows = self.changed().map(|(activity, topic, kind, count)| {
            let event = EventType { name: kind.clone(), topic: topic.clone() };
            let is_undeclared = activity == Activity::Published && routing.lacks(&event);
            let (first, last) = (now - count.first_unsaved, now - count.last);
            Traffic { service: service.to_owned(), activity, event, events: count.unsaved, is_undeclared, first, last }
        });
        rows.collect()
    }

    /// Notes that these results of [`unsaved`](Self::unsaved) are stored.
    pub fn mark_saved(&mut self, rows: &[Traffic]) {
        for Traffic { activity, event, events, .. } in rows {
            let types = self.0.get_mut(activity).and_then(|counts| counts.by_topic.get_mut(&event.topic));
            if let Some(count) = types.and_then(|types| types.get_mut(&event.name)) {
                (count.saved, count.unsaved) = (count.saved + events, count.unsaved.saturating_sub(*events));
                count.first_unsaved = count.last;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_type_is_new_once_and_their_number_is_bounded() {
        let (mut counter, now) = (TrafficCounter::default(), Instant::now());
        let types = (0..2 * Traffic::MAX_ROWS).flat_map(|n| [n.to_string(), n.to_string()]);
        let logged: Vec<_> = types.filter_map(|kind| counter.add(Activity::Skipped, "t", &kind, now)).collect();
        assert_eq!(logged, [vec![Novelty::NewType; Traffic::MAX_ROWS], vec![Novelty::Overflow]].concat());
        assert_eq!(counter.add(Activity::Published, "t", &"x".repeat(501), now), Some(Novelty::Overflow));
        assert_eq!(counter.add(Activity::Published, "t", "x", now), Some(Novelty::NewType));
    }

    #[test]
    fn steady_traffic_is_saved_once_a_minute_and_an_idle_process_saves_nothing() {
        let (mut counter, start) = (TrafficCounter::default(), Instant::now());
        let (mut saves, mut events) = (Vec::new(), 0);
        for second in 0..2_000 {
            let now = start + Duration::from_secs(second);
            if second < 200 {
                counter.add(Activity::Published, "t", "x", now);
            }
            if counter.is_due(now) {
                let rows = counter.unsaved("shop", &Routing::default(), now);
                counter.mark_saved(&rows);
                events += rows[0].events;
                saves.push(second);
            }
        }
        assert_eq!((saves, events), (vec![0, 1, 3, 7, 15, 31, 63, 124, 185, 246], 200));
    }
}
