//! Events that were skipped while no process had their handler.
//!
//! A stopped worker looks like a removed handler, whose events must block no key. So they are skipped and counted. If a process with
//! the handler returns, the count becomes an incident.

use super::{Operator, incidents::insert_incident};
use crate::{
    event::{EventType, pattern},
    finding::{Incident, IncidentKind},
    port::{Columns, FromRow, StoreError, Unreadable},
    store::Query,
    text::count,
};
use chrono::{DateTime, SecondsFormat, TimeDelta, Utc};

/// A replay selects by the clock of the publisher's database, which may be behind the one that gave the events their times.
const CLOCK_MARGIN: TimeDelta = TimeDelta::minutes(5);

/// The skipped events of one type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MissedType {
    /// The type. If a former handler's pattern has matched too many types, the others are counted under that pattern.
    pub event: EventType,
    /// A redelivery after a crash counts again.
    pub events: i64,
    /// The time of the oldest event.
    pub first: DateTime<Utc>,
}

impl MissedType {
    fn is_among(&self, subscriptions: &[String]) -> bool {
        let EventType { name, topic } = &self.event;
        subscriptions.iter().any(|key| pattern::covers(key, Some(topic), name))
    }

    fn incident(&self, consumer: &str) -> Incident {
        let EventType { name, topic } = &self.event;
        let since = (self.first - CLOCK_MARGIN).to_rfc3339_opts(SecondsFormat::Secs, true);
        let mut replay = vec!["malote", "replay", "--consumer", consumer, "--topic", topic];
        if !pattern::is_pattern(name) {
            replay.extend(["--type", name]);
        }
        replay.extend(["--since", &since, "--reason", "TEXT"]);
        let replay = shlex::try_join(replay).unwrap_or_default();
        let events = count(self.events.cast_unsigned(), "event");
        let detail =
            format!("{consumer} skipped {events} of {name} while no process had the handler. To replay: {replay}");
        Incident::new(IncidentKind::EventsSkipped, consumer, detail).on(topic)
    }
}

impl FromRow for MissedType {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let event = EventType { name: row.get("type")?, topic: row.get("topic")? };
        Ok(Self { event, events: row.get("events")?, first: row.get("first_at")? })
    }
}

fn remove_missed_type(consumer: &str, event: &EventType) -> Query {
    Query::new("remove_missed_type").bind(consumer).bind(&event.name).bind(&event.topic)
}

impl Operator<'_> {
    /// Adds to the stored counts.
    pub async fn add_missed_events(self, consumer: &str, missed: &MissedType) -> Result<(), StoreError> {
        let add = Query::new("add_missed_events").bind(consumer).bind(&missed.event.topic).bind(&missed.event.name);
        self.write_unaudited("counting skipped events", add.bind(missed.events).bind(missed.first)).await
    }

    /// Removes the counts of a type that an operator has given up.
    pub async fn forget_missed_types(self, consumer: &str, kind: &str) -> Result<(), StoreError> {
        let doing = "forgetting skipped events";
        let listed: Vec<MissedType> = self.fetch(doing, Query::new("list_missed_types").bind(consumer)).await?;
        for MissedType { event, .. } in listed {
            if event.name == kind {
                let mut tx = self.0.begin_action(doing).await?;
                tx.fetch(remove_missed_type(consumer, &event), &mut Vec::<MissedType>::new()).await?;
                tx.end(true).await?;
            }
        }
        Ok(())
    }

    /// Turns the counts for these subscriptions into incidents, and returns them.
    pub async fn report_missed_types(
        self,
        consumer: &str,
        subscriptions: &[String],
    ) -> Result<Vec<Incident>, StoreError> {
        let doing = "reporting skipped events";
        let listed: Vec<MissedType> = self.fetch(doing, Query::new("list_missed_types").bind(consumer)).await?;
        let mut incidents = Vec::new();
        for MissedType { event, .. } in listed.iter().filter(|missed| missed.is_among(subscriptions)) {
            let mut tx = self.0.begin_action(doing).await?;
            // empty if another process was quicker
            let mut removed: Vec<MissedType> = Vec::new();
            tx.fetch(remove_missed_type(consumer, event), &mut removed).await?;
            if let Some(missed) = removed.first() {
                let incident = missed.incident(consumer);
                tx.execute(insert_incident(&incident)).await?;
                incidents.push(incident);
            }
            tx.end(true).await?;
        }
        Ok(incidents)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn missed(name: &str) -> MissedType {
        let event = EventType { name: name.into(), topic: "orders".into() };
        MissedType { event, events: 2, first: DateTime::from_timestamp_millis(301_900).unwrap() }
    }

    #[test]
    fn a_returning_handler_may_be_a_type_or_a_pattern() {
        let is_among = |name, key: &str| missed(name).is_among(&[key.to_owned()]);
        assert!(is_among("order.paid", "order.paid"));
        for name in ["order.paid", "order.*"] {
            assert!(is_among(name, "order.*=orders") && !is_among(name, "order.placed"), "{name}");
            assert!(!is_among(name, "invoice.sent") && !is_among(name, "*=invoices"), "{name}");
        }
    }

    #[test]
    fn the_replay_line_is_quoted_and_begins_before_the_oldest_event() {
        let line = |name| missed(name).incident("mail").detail.split_once("To replay: ").unwrap().1.to_owned();
        let start = "malote replay --consumer mail --topic orders";
        assert_eq!(line("a b"), format!("{start} --type 'a b' --since 1970-01-01T00:00:01Z --reason TEXT"));
        assert_eq!(line("a.*"), format!("{start} --since 1970-01-01T00:00:01Z --reason TEXT"));
    }
}
