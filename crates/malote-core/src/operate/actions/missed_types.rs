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
/// An outbox keeps its rows for a day by default, and the operator needs time.
const REPLAYABLE: TimeDelta = TimeDelta::hours(18);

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

    fn incident(&self, consumer: &str, now: DateTime<Utc>) -> Incident {
        let EventType { name, topic } = &self.event;
        let since = (self.first - CLOCK_MARGIN).to_rfc3339_opts(SecondsFormat::Secs, true);
        let (advice, mut command) = if now - self.first < REPLAYABLE {
            let replay = vec!["malote", "replay", "--consumer", consumer, "--topic", topic, "--since", &since];
            ("To replay them, within a day of the oldest", replay)
        } else {
            let seek = vec!["malote", "consumer", "seek", consumer, "--topic", topic, "--to", &since];
            ("They may be too old for a replay. To read them again, pause the consumer, and resume it after", seek)
        };
        if !pattern::is_pattern(name) {
            command.extend(["--type", name]);
        }
        command.extend(["--reason", "TEXT"]);
        let command = shlex::try_join(command).unwrap_or_default();
        let events = count(self.events.cast_unsigned(), "event");
        let detail =
            format!("{consumer} skipped {events} of {name} while no process had the handler. {advice}: {command}");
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
        now: DateTime<Utc>,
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
                let incident = missed.incident(consumer, now);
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

    fn command(name: &str, age: TimeDelta) -> String {
        let missed = missed(name);
        missed.incident("mail", missed.first + age).detail.split_once(": malote ").unwrap().1.to_owned()
    }

    #[test]
    fn the_replay_line_is_quoted_and_begins_before_the_oldest_event() {
        let start = "replay --consumer mail --topic orders --since 1970-01-01T00:00:01Z";
        assert_eq!(command("a b", TimeDelta::hours(1)), format!("{start} --type 'a b' --reason TEXT"));
        assert_eq!(command("a.*", TimeDelta::hours(1)), format!("{start} --reason TEXT"));
    }

    #[test]
    fn events_that_an_outbox_may_have_deleted_need_a_seek() {
        let expected = "consumer seek mail --topic orders --to 1970-01-01T00:00:01Z --type a --reason TEXT";
        assert_eq!(command("a", TimeDelta::days(2)), expected);
    }
}
