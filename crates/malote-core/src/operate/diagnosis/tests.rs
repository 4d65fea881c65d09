//! Tables of states, and the findings that each must give.

use super::*;
use crate::{
    delivery::{Backlog, TypeLimit},
    finding::{
        Incident, IncidentKind, IncidentRow,
        Kind::{self, *},
        Severity, StoredFinding,
    },
    port::LeaderProcess,
    store::{
        ParkedWait, Pause, SuspendedType,
        inspect::{ConsumerStatus, FlowStatus, RelayStatus, Status, UnhandledType},
    },
    transport::{LogState, PartitionOwner},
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

const LOST: Change = |s| incident(s, IncidentKind::RecordsLost.as_str());
const STOPPED: Change = |s| incident(s, IncidentKind::OutboxStopped.as_str());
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
    let tolerant: Change = |s| s.limits = Limits { age: Duration::from_secs(61), dead: 2, stuck: 2, ..s.limits };
    for change in [UNPUBLISHED, LATE, DEAD, OVERDUE] {
        assert_eq!(findings(&[change])[0].severity, Severity::Critical);
        assert_eq!(findings(&[change, tolerant])[0].severity, Severity::Warning);
    }
    for change in [LOST, STOPPED, WENT_BACK] {
        assert_eq!(findings(&[change, tolerant])[0].severity, Severity::Critical);
    }
}

#[test]
fn a_capped_count_is_within_no_limit() {
    let tolerant: Change = |s| s.limits = Limits { dead: u64::MAX, stuck: u64::MAX, ..s.limits };
    let table: [[Change; 3]; 3] = [
        [tolerant, DEAD, |s| s.services[0].status.consumers[0].dead = Status::COUNTED + 1],
        [tolerant, DEAD, |s| s.services[0].status.relay_dead = Status::COUNTED + 1],
        [tolerant, OVERDUE, |s| s.services[0].flows[0].stuck = Status::COUNTED + 1],
    ];
    for changes in table {
        assert_eq!(findings(&changes)[0].severity, Severity::Critical);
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

const OLD: Duration = Duration::from_secs(61);
const EXPLICIT: Change = |s| s.limits.is_age_explicit = true;
const STRICT: Change = |s| s.strict_mode = true;
const OLD_BACKLOG: Change = |s| {
    s.services[0].backlogs.push(Backlog { consumer: "ledger".into(), messages: 5, oldest_seconds: 61.0 });
};
const RETRYING: Change = |s| {
    s.services[0].status.consumers.push(ConsumerStatus { parked_messages: 1, ..ConsumerStatus::default() });
    s.services[0].waits.push(ParkedWait {
        consumer: "ledger".into(),
        kind: Some("paid".into()),
        age: OLD,
        ..ParkedWait::default()
    });
};
const UNHANDLED: Change = |s| {
    let (consumer, kind) = ("ledger".into(), "paid".into());
    s.services[0].unhandled.push(UnhandledType { consumer, kind, keys: 1, oldest_seconds: 61.0 });
};
const SUSPENDED: Change = |s| {
    let (consumer, kind, cause) = ("ledger".into(), "paid".into(), "refused".into());
    s.services[0].suspended.push(SuspendedType { consumer, kind, keys: 1, oldest_seconds: 61.0, cause });
};

fn fails(changes: &[Change]) -> bool {
    findings(changes).iter().any(|finding| finding.severity == Severity::Critical)
}

fn store(snapshot: &mut Snapshot, kind: Kind) {
    let (kind, subject, summary) = (kind.as_str().into(), "ledger".into(), "found".into());
    snapshot.services[0].stored_findings.push(StoredFinding { kind, subject, summary, since: None, age: OLD });
}

#[test]
fn an_explicit_age_or_strict_mode_limits_every_wait_except_in_a_pause() {
    let table = [(OLD_BACKLOG, false), (RETRYING, false), (UNHANDLED, false), (SUSPENDED, true), (LATE, true)];
    for (n, (wait, fails_by_default)) in table.into_iter().enumerate() {
        assert_eq!(fails(&[wait]), fails_by_default, "row {n}");
        for mode in [EXPLICIT, STRICT] {
            assert!(fails(&[wait, mode]), "row {n}");
            assert!(!fails(&[wait, mode, |s| s.limits.age = OLD]), "row {n}");
            assert!(!fails(&[wait, mode, PAUSED]), "row {n}");
        }
    }
}

#[test]
fn a_message_for_a_saga_that_does_not_exist_is_critical_at_once() {
    let lost: Change = |s| s.services[0].waits[0] = ParkedWait { lacks_saga: true, keys: 1, ..ParkedWait::default() };
    let first = findings(&[RETRYING, lost]).remove(0);
    assert_eq!((first.kind, first.severity), (Kind::UnknownSagas, Severity::Critical));
}

fn add_recent(snapshot: &mut Snapshot, definition: &str, failed: u128, all: u128) {
    snapshot.services[0].recent_sagas.extend((0..all).map(|n| RecentSaga {
        id: uuid::Uuid::from_u128(n),
        definition: definition.into(),
        failed_step: (n < failed).then(|| "reserve".to_owned()),
    }));
}

#[test]
fn failing_sagas_are_reported_if_they_are_several_and_most_of_their_definition() {
    for (failed, all, expected) in [(0, 50, 0), (4, 4, 0), (5, 5, 1), (5, 9, 1), (5, 10, 0), (26, 50, 1)] {
        let mut snapshot = healthy();
        add_recent(&mut snapshot, "purchase", failed, all);
        add_recent(&mut snapshot, "refund", 4, 50);
        assert_eq!(diagnose(&snapshot).len(), expected, "{failed} of {all}");
    }
}

#[test]
fn failing_sagas_are_a_warning_in_every_mode() {
    let failing: Change = |s| add_recent(s, "purchase", 30, 30);
    for found in [findings(&[failing]), findings(&[failing, STRICT, EXPLICIT])] {
        assert_eq!((found[0].kind, found[0].severity), (FailingSagas, Severity::Warning));
    }
}

#[test]
fn a_deferral_is_exempt_unless_it_is_overdue_or_caused_by_overload() {
    let deferred: Change = |s| s.services[0].waits[0].is_deferred = true;
    assert!(!fails(&[EXPLICIT, RETRYING, deferred]));
    assert!(fails(&[EXPLICIT, RETRYING, deferred, |s| s.services[0].waits[0].overdue = OLD]));
    assert!(fails(&[EXPLICIT, RETRYING, deferred, |s| store(s, Overloaded)]));
}

#[test]
fn the_log_and_stored_findings_are_warnings_by_default() {
    fn log(snapshot: &mut Snapshot) -> &mut LogState {
        snapshot.log.insert(Ok(LogState::default())).as_mut().unwrap()
    }
    let table: [(Change, Kind, Severity); 8] = [
        (|s| log(s).is_closed = true, LogClosed, Severity::Warning),
        (|s| log(s).blocking.push(("mail".into(), "paid".into())), RetentionBlocked, Severity::Warning),
        (|s| log(s).expired_seconds = Some(700.0), RetentionBlocked, Severity::Warning),
        (
            |s| log(s).stopped.push(Backlog { oldest_seconds: 61.0, ..Default::default() }),
            Kind::Backlog,
            Severity::Warning,
        ),
        (|s| s.log = Some(Err("denied".into())), Unreadable, Severity::Unknown),
        (|s| store(s, MissingEvents), MissingEvents, Severity::Critical),
        (|s| store(s, DoctorFault), DoctorFault, Severity::Warning),
        (|s| s.services[0].is_disk_full = true, DoctorFault, Severity::Critical),
    ];
    let found = |changes: &[Change]| Vec::from_iter(findings(changes).iter().map(|of| (of.kind, of.severity)));
    for (change, kind, with_explicit_age) in table {
        assert_eq!(found(&[change]), [(kind, Severity::Warning)]);
        assert_eq!(found(&[change, EXPLICIT]), [(kind, with_explicit_age)]);
    }
}

#[test]
fn every_capped_count_is_marked() {
    const N: u64 = Status::COUNTED + 1;
    let table: [(Change, Change, &str); 8] = [
        (UNPUBLISHED, |s| s.services[0].status.outbox.pending = N, "/outbox/pending"),
        (DEAD, |s| s.services[0].status.consumers[0].dead = N, "/consumers/0/dead"),
        (DEAD, |s| s.services[0].status.consumers[0].held_keys = N, "/consumers/0/held_keys"),
        (DEAD, |s| s.services[0].status.relay_dead = N, "/relay_dead"),
        (RETRYING, |s| s.services[0].status.consumers[0].parked_messages = N, "/consumers/0/parked_keys"),
        (UNHANDLED, |s| s.services[0].unhandled[0].keys = N, "/unhandled/0/keys"),
        (SUSPENDED, |s| s.services[0].suspended[0].keys = N, "/suspended/0/keys"),
        (OVERDUE, |s| s.services[0].flows[0].stuck = N, "/flows"),
    ];
    for (few, many, pointer) in table {
        let mut snapshot = healthy();
        for (change, is_marked) in [(few, false), (many, true)] {
            change(&mut snapshot);
            assert_eq!(diagnose(&snapshot)[0].summary.contains("at least"), is_marked, "{pointer}");
            assert_eq!(snapshot.services[0].lower_bounds().iter().any(|at| at == pointer), is_marked, "{pointer}");
        }
    }
}

#[test]
fn a_pause_exempts_only_its_type_and_a_throttle_only_its_topic() {
    let throttled: Change = |s| {
        let (consumer, kind, actor, reason) = ("ledger".into(), "paid".into(), "ana".into(), "load".into());
        let (limits, at) = (Default::default(), DateTime::UNIX_EPOCH);
        s.services[0].type_limits.push(TypeLimit { consumer, kind, limits, at, actor, reason });
        s.services[0].partition_ages.push(("paid".into(), 61.0));
        store(s, Kind::TypeThrottled);
        s.services[0].stored_findings[0].subject = StoredFinding::throttle_prefix("ledger", "paid");
    };
    let paused: Change = |s| s.services[0].type_limits[0].limits.paused = true;
    let limited: Change = |s| s.services[0].waits[0].class = Some(crate::failure::Class::Limited.as_str().into());
    let table: [(&[Change], bool); 11] = [
        (&[OLD_BACKLOG], false),
        (&[OLD_BACKLOG, |s| s.services[0].stored_findings.clear()], true),
        (&[OLD_BACKLOG, UNOWNED], true),
        (&[OLD_BACKLOG, |s| store(s, TaskFailing)], true),
        (&[OLD_BACKLOG, paused], true),
        (&[OLD_BACKLOG, |s| s.services[0].partition_ages.push(("other".into(), 61.0))], true),
        (&[RETRYING], true),
        (&[RETRYING, limited], false),
        (&[RETRYING, limited, DOWN], true),
        (&[RETRYING, paused], false),
        (&[RETRYING, paused, |s| s.services[0].waits[0].kind = Some("other".into())], true),
    ];
    for (n, (changes, expected)) in table.into_iter().enumerate() {
        assert_eq!(fails(&[&[EXPLICIT, throttled], changes].concat()), expected, "row {n}");
    }
}

#[test]
fn parked_keys_that_were_not_examined_do_not_pass() {
    let too_many: Change = |s| {
        let service = &mut s.services[0];
        (service.waits[0].keys, service.waits[0].is_deferred) = (Status::COUNTED + 1, true);
        service.status.consumers[0].oldest_parked_seconds = Some(61.0);
    };
    assert_eq!(findings(&[RETRYING, too_many])[0].severity, Severity::Warning);
    assert_eq!(findings(&[RETRYING, too_many, EXPLICIT])[0].severity, Severity::Unknown);
}
