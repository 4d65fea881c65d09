//! Tables of states, and the findings that each must give.

use super::{Kind::*, *};
use crate::{
    inspect::{Backlog, ConsumerStatus, FlowStatus, LeaderProcess, RelayStatus},
    internal::{Incident, IncidentRow, PartitionOwner, Pause},
};
use chrono::DateTime;
use std::time::Duration;

type Change = fn(&mut Snapshot);

fn healthy() -> Snapshot {
    let process = Some(LeaderProcess { host: "web-1".into(), pid: 7, only_relay: false });
    let publishers = vec![Publisher { relay: "ledger".into(), leads: true, process }];
    let mut service = ServiceSnapshot {
        name: "ledger".into(),
        processes: Processes { runs: Some(true), publishers },
        partitions: Some(vec![PartitionOwner { topic: "paid".into(), partition: 0, member: Some("web-1".into()) }]),
        ..ServiceSnapshot::default()
    };
    service.status.outbox.last = 9;
    let relay =
        RelayStatus { name: "ledger".into(), incarnation: None, epoch: 1, lease_seconds: Some(5.0), high: 9, gaps: 0 };
    service.status.relays.push(relay);
    Snapshot { services: vec![service], broker: Broker::Reachable, ..Snapshot::default() }
}

fn findings(changes: &[Change]) -> Vec<Finding> {
    let mut snapshot = healthy();
    changes.iter().for_each(|change| change(&mut snapshot));
    diagnose(&snapshot)
}

fn incident(snapshot: &mut Snapshot, kind: &str) {
    let incident = Incident { kind: kind.into(), service: "ledger".into(), topic: None, detail: "40 records".into() };
    snapshot.services[0].incidents.push(IncidentRow { id: 3, at: DateTime::UNIX_EPOCH, incident });
}

const LOST: Change = |s| incident(s, Incident::RECORDS_LOST);
const STOPPED: Change = |s| incident(s, Incident::OUTBOX_STOPPED);
const WENT_BACK: Change = |s| s.services[0].status.outbox.last = 8;
const NO_BROKER: Change = |s| s.broker = Broker::Unreachable("refused".into());
const NO_LEASE: Change = |s| s.services[0].processes.publishers[0].leads = false;
const DOWN: Change = |s| s.services[0].processes.runs = Some(false);
const STANDALONE: Change =
    |s| s.services[0].processes.publishers[0].process.iter_mut().for_each(|p| p.only_relay = true);
const UNPUBLISHED: Change = |s| s.services[0].status.outbox.oldest_seconds = Some(61.0);
const LATE: Change = |s| s.services[0].status.scheduled_late_seconds = Some(61.0);
const UNOWNED: Change = |s| s.services[0].partitions.iter_mut().flatten().for_each(|of| of.member = None);
const DEAD: Change = |s| s.services[0].status.consumers.push(ConsumerStatus { dead: 2, ..ConsumerStatus::default() });
const OVERDUE: Change = |s| s.services[0].flows.push(FlowStatus { stuck: 2, ..FlowStatus::default() });
const BEHIND: Change = |s| {
    s.services[0].backlogs.push(Backlog { consumer: "ledger".into(), messages: 5, oldest_seconds: 21.0 });
};
const PAUSED: Change = |s| {
    let (actor, reason) = ("ana".into(), "repair".into());
    s.services[0].pauses.push(Pause { consumer: "ledger".into(), at: DateTime::UNIX_EPOCH, actor, reason });
};

#[test]
fn a_cause_is_reported_instead_of_its_symptoms() {
    let table: [(&[Change], &[Kind]); 15] = [
        (&[], &[]),
        (&[LOST], &[Kind::Incident]),
        (&[|s| incident(s, "of a later release")], &[Kind::Incident]),
        (&[WENT_BACK], &[OutboxStopped]),
        (&[STOPPED], &[OutboxStopped]),
        (&[STOPPED, WENT_BACK, NO_LEASE, UNPUBLISHED], &[OutboxStopped]),
        (&[NO_BROKER, UNPUBLISHED, BEHIND], &[BrokerUnreachable, OutboxLag]),
        (&[BEHIND, LATE, UNOWNED], &[ScheduledLate, UnownedPartitions, Kind::Backlog]),
        (&[BEHIND, LATE, UNOWNED, PAUSED], &[Paused]),
        (&[LATE, PAUSED, |s| s.services[0].ineffective_pauses.push("ledger".into())], &[ScheduledLate, Paused]),
        (&[DOWN, NO_LEASE, UNOWNED], &[ServiceDown]),
        (&[NO_LEASE], &[NoRelay]),
        (&[DOWN, STANDALONE], &[ServiceDown]),
        (&[DOWN, NO_LEASE, STANDALONE], &[ServiceDown, NoRelay]),
        (&[|s| s.services[0] = ServiceSnapshot::default()], &[]),
    ];
    for (n, (changes, expected)) in table.into_iter().enumerate() {
        assert_eq!(findings(changes).iter().map(|finding| finding.kind).collect::<Vec<_>>(), expected, "row {n}");
    }
}

#[test]
fn what_was_not_read_is_a_finding() {
    let table: [(Change, Severity); 5] = [
        (|s| s.broker = Broker::NotChecked, Severity::Info),
        (NO_BROKER, Severity::Critical),
        (|s| s.unreachable.push(("fraud".into(), "refused".into())), Severity::Unknown),
        (|s| drop(s.services[0].unknown.insert(Part::Flows, Unknown::Failed("denied".into()))), Severity::Unknown),
        (|s| drop(s.services[0].unknown.insert(Part::Incidents, Unknown::Unavailable("no support"))), Severity::Info),
    ];
    for (change, severity) in table {
        assert_eq!(findings(&[change]).iter().map(|finding| finding.severity).collect::<Vec<_>>(), [severity]);
    }
}

#[test]
fn limits_turn_findings_into_warnings_but_never_an_incident() {
    let tolerant: Change = |s| s.limits = Limits { age: Duration::from_secs(61), dead: 2, stuck: 2 };
    for change in [UNPUBLISHED, LATE, DEAD, OVERDUE] {
        assert_eq!(findings(&[change])[0].severity, Severity::Critical);
        assert_eq!(findings(&[change, tolerant])[0].severity, Severity::Warning);
    }
    for change in [LOST, STOPPED, WENT_BACK] {
        assert_eq!(findings(&[change, tolerant])[0].severity, Severity::Critical);
    }
}

#[test]
fn advice_names_a_standalone_relay_only_if_there_was_one() {
    let advice = |changes| findings(changes).remove(0).advice.unwrap_or_default();
    assert!(advice(&[NO_LEASE]).starts_with("The service runs, but no relay holds the lease"));
    assert!(advice(&[NO_LEASE, STANDALONE]).starts_with("Its standalone relay has stopped"));
    assert!(advice(&[BEHIND]).contains("database is full"));
}

#[test]
fn the_backlog_of_a_paused_consumer_is_known_only_from_the_broker() {
    let mut snapshot = healthy();
    assert!(snapshot.services[0].knows_backlog(&Broker::NotChecked));
    PAUSED(&mut snapshot);
    assert!(!snapshot.services[0].knows_backlog(&Broker::NotChecked));
    snapshot.services[0].is_backlog_live = true;
    assert!(snapshot.services[0].knows_backlog(&Broker::Reachable));
}
