//! Tables of set-ups, and the findings that each must give.

use crate::{
    event::{EventType, Reaction, RecordFormat, Route},
    finding::{Finding, Incident, IncidentKind, IncidentRow, Kind, Severity},
    operate::{
        actions::UnhandledLetters,
        diagnosis::{Broker, ServiceSnapshot, Snapshot, diagnose},
    },
    routing::{Activity, Declaration, Release, Routing, StoredDeclaration, StoredRelease, Traffic},
    saga::{self, SagaCount},
    store::inspect::UnhandledType,
};
use serde_json::json;
use std::time::Duration;

/// Databases are separated by `|`, declarations by `;`. A declaration is a service's name and facts of the form
/// `VERB:TYPE[=TOPIC][@AGE]`.
fn findings(setup: &str, strict_mode: bool) -> Vec<Finding> {
    let service = |database: &str| {
        let mut routing = Routing::default();
        database.split(';').for_each(|facts| add_declaration(&mut routing, facts));
        let name = routing.declarations[0].declaration.service().to_owned();
        ServiceSnapshot { name, routing, ..ServiceSnapshot::default() }
    };
    let services = setup.split('|').map(service).collect();
    diagnose(&Snapshot { services, strict_mode, broker: Broker::Reachable, ..Snapshot::default() })
}

fn add_declaration(routing: &mut Routing, facts: &str) {
    let (mut words, mut declaration) = (facts.split_whitespace(), Declaration::default());
    declaration.topology.name = words.next().unwrap().into();
    for (verb, rest) in words.map(|word| word.split_once(':').unwrap()) {
        let (event, age) = rest.split_once('@').unwrap_or((rest, "0"));
        let (name, topic) = event.rsplit_once('=').unwrap_or((event, event));
        let (event, last) =
            (EventType { name: name.into(), topic: topic.into() }, Duration::from_secs(age.parse().unwrap()));
        match verb {
            "emits" => declaration.topology.emits.push(event),
            "on" => {
                declaration.topology.routes.push(Route { consumes: event, by: Reaction::Handler, emits: Vec::new() })
            }
            "sends" => {
                let consumes = EventType { name: "reply".into(), topic: "reply".into() };
                declaration.topology.routes.push(Route { consumes, by: Reaction::Saga, emits: vec![event] })
            }
            "returns" => declaration.topology.routes.last_mut().unwrap().emits.push(event),
            "key" => _ = declaration.keys.insert(event.name, event.topic),
            "omits" => declaration.undelivered.push(event),
            "lacks" => declaration.drift.undelivered.push(event),
            "warns" => declaration.warnings.push(event.name),
            _ => routing.traffic.push(Traffic {
                service: declaration.service().into(),
                activity: Activity::ALL.into_iter().find(|activity| activity.as_str() == verb).unwrap(),
                event,
                events: 20,
                is_undeclared: verb == "published",
                first: last + Duration::from_secs(60),
                last,
            }),
        }
    }
    routing.declarations.push(StoredDeclaration { id: declaration.id(), declaration, age: Duration::ZERO });
}

#[test]
fn each_mistake_is_one_finding_that_names_its_fix() {
    let unmatched = [
        ("c on:orders skipped:order.placed.v1=orders", "*=orders"),
        ("c on:order.plcaed.v1=t skipped:order.placed.v1=t skipped:order.paid.v1=t", "to order.placed.v1 on"),
        ("c on:OrderPlaced.V1=t skipped:order.placed.v1=t on:a=t received:a=t", "to order.placed.v1 on"),
        ("c on:placed.v2=t skipped:placed.v1=t", "to placed.v1 on"),
        ("c on:placed=t skipped:placed.v1=t", "to placed.v1 on"),
        ("c on:placed.v1=t received:placed.v1=t@900 skipped:placed.v2=t", "to placed.v2 on"),
        ("c on:orders.*=t skipped:order.placed=t skipped:order.paid=t", "include order.placed, order.paid"),
        ("c on:carts.*=t skipped:cart.left=t on:a=t received:a=t", "include cart.left"),
        ("c on:basket.*=t skipped:cart.left=t on:a=t received:a=t | p emits:cart.left=t", "include cart.left"),
        ("c on:plcaed | p published:placed", "to placed on topic placed"),
        ("c on:created=t skipped:placed=t | p emits:placed=t published:placed=t", "nearest is placed"),
    ];
    let misrouted = [
        ("c on:a=orders | p published:a", "publish on orders"),
        ("c on:a=t | p published:a@900 published:a=t", "replay"),
        ("c on:a | p published:a=orders", "Subscribe on orders"),
        ("c on:a=ordres | p emits:a=orders published:a=orders | d on:a=orders", "Subscribe on orders"),
        ("c on:a=t received:a=t | p published:a=t published:a", "publish on t"),
        ("c on:a=old received:a=old@900 | p emits:a=new published:a=new", "Subscribe on new"),
        // two versions of a saga, in a sidecar and in Rust
        ("c on:a=new | p.sagas on:p.saga-timer.v1 emits:a=old emits:a=new published:a=old", "publish on new"),
        ("c on:a=new received:a=new | p sends:a=old sends:a=new published:a=old", "publish on new"),
        ("c on:a=new | p sends:a sends:a=new published:a", "publish on new"),
    ];
    let perhaps_misrouted = [
        ("c on:a=eu | p emits:a=us published:a=us | d on:a=us", "declare both"),
        ("c on:*=ordres | p published:a=orders", "Subscribe on orders"),
        ("c on:a=eu | p published:a=eu published:a=us", "publish on eu"),
    ];
    let undeclared = [
        ("p emits:placed published:plcaed", "as placed"),
        ("p emits:a=t published:a", "declared topic t"),
        ("p emits:a published:b; q emits:c", "Add it"),
    ];
    let table: [(&[(&str, &str)], _, _); 7] = [
        (&unmatched, Kind::UnmatchedSubscription, Severity::Warning),
        (&misrouted, Kind::MisroutedEvent, Severity::Critical),
        (&perhaps_misrouted, Kind::MisroutedEvent, Severity::Warning),
        (&undeclared, Kind::UndeclaredEvent, Severity::Warning),
        (&[("c omits:a", "Remove"), ("c lacks:a", "malote declaration")], Kind::UndeliveredType, Severity::Warning),
        (
            &[
                ("c omits:a skipped:a", "replay"),
                ("c lacks:a skipped:a", "replay"),
                ("c omits:a | p published:a", "replay"),
            ],
            Kind::UndeliveredType,
            Severity::Critical,
        ),
        (&[("c warns:typo", "")], Kind::SettingsWarning, Severity::Warning),
    ];
    for (setups, kind, severity) in table {
        for (setup, fix) in setups {
            let found = findings(setup, false);
            assert_eq!(Vec::from_iter(found.iter().map(|of| (of.kind, of.severity))), [(kind, severity)], "{setup}");
            assert!(found[0].advice.as_deref().unwrap_or_default().contains(fix), "{setup}: {found:?}");
            assert_eq!(findings(setup, true)[0].severity, Severity::Critical, "{setup}");
        }
    }
}

#[test]
fn a_healthy_or_corrected_system_has_no_finding() {
    for setup in [
        // rare types, and types for other consumers
        "c on:picked=t skipped:packed=t | p emits:picked=t emits:packed=t published:packed=t",
        "c on:picked=t received:picked=t@900000 skipped:packed=t",
        "c on:a=t received:a=t on:locked=t on:tier1=t skipped:unlocked=t skipped:tier2=t",
        "c on:*=audit | p published:a published:b=t",
        // two versions at once, and a consumer that is ready for the next
        "c on:a.v1=t on:a.v3=t received:a.v1=t skipped:a.v2=t",
        // a command and its reply, while the other side is not listed
        "c on:reserve=commands returns:reserved=replies published:reserved=replies",
        "c on:reserved=replies emits:reserve=commands published:reserve=commands",
        // one type on two topics
        "c on:a=eu | p emits:a=eu emits:a=us published:a=us",
        "c on:a=eu | d on:a=us | p published:a=eu published:a=us",
        "c on:a=eu | d on:a=us | p sends:a=eu sends:a=us published:a=us",
        "c on:a=eu | p sends:b emits:a=eu emits:a=us published:a=us",
        "c on:a=raw emits:a=clean received:a=raw@900 published:a=clean",
        "c on:a=t on:b=u | p published:a=u",
        "c on:a=new received:a=old@900 | p published:a=old@900",
        "c on:t emits:a skipped:malote.saga.given-up.v1=t published:malote.saga.given-up.v1=t",
        // rolling deploys, and services that share a database
        "p emits:b published:a published:b; p emits:a",
        "p emits:a published:b; q emits:b",
        "p emits:a published:b; q on:a",
        "c omits:a; c on:a | p published:a",
        // after the fix
        "c on:placed=orders skipped:placed=orders skipped:paid=orders; c on:orders warns:typo",
        "c on:a=t | p published:a@900 replayed:a=t",
        "c on:a=t | p emits:a=t published:a@90000",
    ] {
        assert_eq!(findings(setup, true), [], "{setup}");
    }
}

#[test]
fn a_type_that_may_be_rare_is_only_a_note() {
    for setup in
        ["c on:refunded=t skipped:placed=t", "c on:new=t on:a=t received:a=t skipped:b=t | p emits:a=t emits:b=t"]
    {
        assert_eq!(Vec::from_iter(findings(setup, true).iter().map(|of| of.severity)), [Severity::Info], "{setup}");
    }
}

#[test]
fn types_of_one_publisher_on_different_topics_are_a_note_even_in_strict_mode() {
    for (setup, pairs) in [
        ("c on:a on:b | p emits:a emits:b", &["a and b"][..]),
        ("c on:a on:b emits:a emits:b", &["a and b"]),
        ("c on:*=t on:b | p emits:a=t emits:b", &["a and b"]),
        ("c on:a on:b | p published:a published:b", &["a and b"]),
        ("c on:a on:b | p on:x returns:a on:y returns:b", &["a and b"]),
        ("c on:a on:b | p emits:a emits:b key:a=order key:b=order", &["a and b"]),
        ("c on:a on:b | p emits:a emits:b key:a=order", &["a and b"]),
        ("c on:a on:b on:d on:e | p emits:a emits:b emits:d emits:e", &["a, b, d and e"]),
        ("c on:a on:b; p emits:a emits:b | p emits:a emits:b; c on:a on:b", &["a and b"]),
        ("c on:a=t on:b=t | p emits:a=t emits:b=t", &[]),
        ("c on:a on:b | p emits:a | q emits:b", &[]),
        ("c on:a on:b | p on:x returns:a returns:b", &[]),
        ("c on:a on:b | p emits:a emits:b key:a=order key:b=customer", &[]),
        ("c on:a on:b key:b=customer | p emits:a emits:b key:a=order", &[]),
        ("c on:*=eu on:*=us | p emits:a=eu emits:a=us emits:b=eu emits:b=us", &[]),
        // a saga's reply, and its end events
        ("c on:a on:reply | p emits:a emits:reply | s sends:x", &[]),
        ("c on:done on:undone | s sends:done sends:undone", &[]),
    ] {
        let found = findings(setup, true);
        assert_eq!(found.len(), pairs.len(), "{setup}: {found:?}");
        for (Finding { service, severity, summary, .. }, pair) in found.iter().zip(pairs) {
            assert_eq!((service.as_deref(), *severity), (Some("c"), Severity::Info), "{setup}");
            assert!(summary.contains(pair) && summary.contains("a shared topic"), "{setup}: {summary}");
        }
    }
}

/// The coordinator of a saga that sends `do`, which it declares, and a participant.
fn saga_system(participant: &str, releases: &[(&str, u64)]) -> Snapshot {
    let event = |name: &str| json!({ "type": name, "topic": "t" });
    let step = json!({
        "stage": 0, "name": "s", "kind": "pivot", "per_part": false, "conditional": false, "deadline_ms": 1, "attempts": 1,
        "undone_by": [], "asks": { "command": event("do"), "done": event("done"), "refused": null },
    });
    let outlines = vec![serde_json::from_value(json!({ "saga": "buy", "version": 1, "steps": [step] })).unwrap()];
    let mut services = ["s", "p"].map(|name| ServiceSnapshot { name: name.into(), ..ServiceSnapshot::default() });
    add_declaration(&mut services[0].routing, "s");
    add_declaration(&mut services[1].routing, participant);
    services[0].routing.declarations[0].declaration.sagas = vec![("buy".into(), 1)];
    services[0].outlines = outlines;
    let release = |(text, minutes): &(&str, u64)| {
        let (consumer, kind) = text.split_once(':').unwrap();
        let (types, silent) = (vec![kind.to_owned()], Duration::from_secs(60 * minutes));
        let (commands, release) = (Some(types.clone()), Release { types, age: silent * 2, silent });
        StoredRelease {
            consumer: consumer.into(),
            release,
            commands,
            resumed: None,
            returned: None,
            given_up: Default::default(),
        }
    };
    services[1].releases = releases.iter().map(release).collect();
    Snapshot { services: services.into(), broker: Broker::Reachable, ..Snapshot::default() }
}

fn severities(snapshot: &Snapshot) -> Vec<Severity> {
    let found =
        diagnose(snapshot).into_iter().filter(|of| matches!(of.kind, Kind::UnansweredCommand | Kind::NotChecked));
    found.map(|of| of.severity).collect()
}

#[test]
fn a_command_is_critical_if_its_participant_has_stopped_answering_and_no_other_does() {
    for (participant, releases, expected) in [
        ("p on:do=t", &[("p:do", 0)][..], &[][..]),
        ("p on:do=t", &[("p:do", 9000)], &[]),
        ("p on:*=t", &[("p:*=t", 0)], &[]),
        ("p on:do=t", &[], &[]),
        ("p on:do=t", &[("p:do", 4), ("p:x", 0)], &[]),
        ("p on:do=t", &[("p:do", 6), ("p:x", 0)], &[Severity::Critical]),
        ("p on:x=t", &[("p:do", 2), ("p:x", 0)], &[Severity::Critical]),
        ("p", &[("p:do", 2)], &[Severity::Critical]),
        ("p on:x=t", &[("p:do", 6), ("p:x", 0), ("q:do", 0)], &[]),
        ("p on:x=t", &[("p:x", 0)], &[Severity::Unknown]),
    ] {
        assert_eq!(severities(&saga_system(participant, releases)), expected, "{participant} {releases:?}");
    }
    let mut listener = saga_system("p on:x=t", &[("p:do", 6), ("p:x", 0), ("q:do", 0)]);
    listener.services[1].releases[2].commands = Some(Vec::new());
    assert_eq!(severities(&listener), [Severity::Critical]);
    listener.unreachable.push(("r".into(), "down".into()));
    assert_eq!(severities(&listener), [Severity::Unknown]);
}

#[test]
fn a_command_without_a_listed_participant_is_a_warning_after_the_restore_of_a_possible_one() {
    let (coordinator, participant, warning) = (0, 1, &[Severity::Warning][..]);
    for (store, kind, topic, expected) in [
        (participant, IncidentKind::ConsumerRewound, Some("t"), warning),
        (participant, IncidentKind::ConsumerRewound, Some("other"), warning),
        (participant, IncidentKind::OutboxRewound, None, warning),
        (participant, IncidentKind::RecordsLost, Some("t"), &[]),
        (coordinator, IncidentKind::ConsumerRewound, Some("t"), warning),
        (coordinator, IncidentKind::OutboxRewound, None, &[]),
    ] {
        let mut snapshot = saga_system("p on:x=t", &[("p:x", 0)]);
        snapshot.services[0].routing.declarations[0].declaration.sagas.clear();
        let (kind, topic) = (kind.as_str().into(), topic.map(Into::into));
        let incident = Incident { kind, service: "p".into(), topic, detail: String::new() };
        snapshot.services[store].incidents.push(IncidentRow { id: 1, at: chrono::DateTime::UNIX_EPOCH, incident });
        assert_eq!(severities(&snapshot), expected);
    }
}

#[test]
fn a_moved_command_is_critical_while_its_former_participant_parks_it() {
    let mut snapshot = saga_system("p on:x=t", &[("p:do", 2), ("p:x", 0), ("q:do", 0)]);
    let critical = |snapshot: &Snapshot| diagnose(snapshot).into_iter().find(|of| of.severity == Severity::Critical);
    assert!(critical(&snapshot).is_none());
    let parked = UnhandledType { consumer: "p".into(), kind: "do".into(), keys: 1, oldest_seconds: 1.0 };
    snapshot.services[1].unhandled.push(parked);
    let found = format!("{:?}", critical(&snapshot));
    assert!(found.contains("which q answers now") && found.contains("--skip"), "{found}");
}

#[test]
fn of_a_sagas_commands_only_a_compensation_can_overtake() {
    let mut snapshot = saga_system("p on:do=t on:undo on:next", &[]);
    add_declaration(&mut snapshot.services[0].routing, "o sends:do=t sends:undo sends:next");
    let step = &mut snapshot.services[0].outlines[0].steps[0];
    let mut asks = step.asks.clone();
    asks.command.name = "undo".into();
    step.undone_by.push(saga::UndoOutline { asks, conditional: false, on_request: false, local: false });
    let found = diagnose(&snapshot);
    assert!(matches!(&found[..], [only] if only.summary.contains("do and undo")), "{found:?}");
}

#[test]
fn a_version_that_is_not_declared_needs_its_commands_until_its_sagas_have_ended() {
    let mut snapshot = saga_system("p on:x=t", &[("p:do", 6), ("p:x", 0)]);
    snapshot.services[0].routing.declarations[0].declaration.sagas = vec![("buy".into(), 2)];
    for (status, expected) in [(saga::Status::Completed, &[][..]), (saga::Status::Stuck, &[Severity::Critical])] {
        let sagas = SagaCount { definition: "buy".into(), version: 1, status, count: 1, oldest_seconds: 0.0 };
        snapshot.services[0].status.sagas = vec![sagas];
        assert_eq!(severities(&snapshot), expected);
    }
}

#[test]
fn a_listed_service_that_has_never_run_may_be_the_participant() {
    let mut snapshot = saga_system("p", &[]);
    snapshot.services[1].routing = Default::default();
    assert_eq!(severities(&snapshot), [Severity::Info]);
    add_declaration(&mut snapshot.services[0].routing, "s published:do=t@60");
    assert_eq!(severities(&snapshot), [Severity::Unknown]);
}

#[test]
fn a_participant_that_may_just_be_unlisted_fails_no_check() {
    let mut snapshot = saga_system("p", &[]);
    snapshot.services.pop();
    assert_eq!(severities(&snapshot), [Severity::Info]);
    add_declaration(&mut snapshot.services[0].routing, "s published:do=t@60");
    assert_eq!(severities(&snapshot), [Severity::Unknown]);
    add_declaration(&mut snapshot.services[0].routing, "s received:done=t");
    assert_eq!(severities(&snapshot), [Severity::Info]);
}

/// Stores version 2, which sends `new` instead of `do`.
fn add_version(snapshot: &mut Snapshot, reply: &str) {
    let mut outline = snapshot.services[0].outlines[0].clone();
    outline.version = 2;
    outline.steps[0].asks.command.name = "new".into();
    outline.steps[0].asks.done.name = reply.into();
    snapshot.services[0].outlines.push(outline);
}

#[test]
fn the_replies_to_another_command_prove_no_participant() {
    for (is_listed, reply, traffic, expected) in [
        (true, "done", "published:new=t@60", &[Severity::Unknown][..]),
        (true, "made", "published:new=t@60 received:made=t", &[Severity::Info]),
        (false, "made", "", &[Severity::Info]),
        (false, "made", "published:new=t@60", &[Severity::Unknown, Severity::Info]),
    ] {
        let mut snapshot = saga_system("p on:do=t", &[("p:do", 0)]);
        snapshot.services.truncate(1 + usize::from(is_listed));
        add_version(&mut snapshot, reply);
        snapshot.services[0].routing.declarations[0].declaration.sagas.push(("buy".into(), 2));
        add_declaration(&mut snapshot.services[0].routing, &format!("s received:done=t {traffic}"));
        assert_eq!(severities(&snapshot), expected, "{reply} {traffic}");
    }
}

#[test]
fn a_reply_that_the_saga_does_not_await_is_critical() {
    for (replies, expected) in [
        ("returns:done=t", &[][..]),
        ("returns:done=t returns:other=t", &[]),
        ("returns:other=t", &[Severity::Critical]),
        ("returns:done=elsewhere", &[Severity::Critical]),
    ] {
        let mut snapshot = saga_system(&format!("p on:do=t {replies}"), &[("p:do", 0)]);
        add_declaration(&mut snapshot.services[0].routing, "s on:done=t");
        assert_eq!(severities(&snapshot), expected, "{replies}");
        add_declaration(&mut snapshot.services[1].routing, "p on:do=t returns:done=t");
        assert!(severities(&snapshot).is_empty(), "a rolling deploy of {replies}");
    }
}

#[test]
fn a_rolled_back_version_is_needed_if_a_start_without_a_version_would_use_it() {
    let mut snapshot = saga_system("p on:do=t", &[("p:do", 0), ("p:new", 6)]);
    add_version(&mut snapshot, "made");
    assert!(severities(&snapshot).is_empty());
    snapshot.services[0].routing.declarations[0].declaration.has_saga_files = true;
    assert_eq!(severities(&snapshot), [Severity::Critical]);
    assert!(format!("{:?}", diagnose(&snapshot)).contains("under a higher version"));
}

#[test]
fn an_unhandled_command_is_soon_critical_and_its_redrive_has_a_warning() {
    for (kind, oldest_seconds, expected) in
        [("do", 5.0, Severity::Warning), ("do", 16.0, Severity::Critical), ("event", 16.0, Severity::Warning)]
    {
        let mut snapshot = saga_system("p on:x=t", &[("p:do", 1), ("p:x", 0)]);
        let service = &mut snapshot.services[1];
        service.unhandled.push(UnhandledType { consumer: "p".into(), kind: kind.into(), keys: 1, oldest_seconds });
        service.unhandled_letters.push(UnhandledLetters { consumer: "p".into(), kind: kind.into(), letters: 1 });
        let found = diagnose(&snapshot);
        assert_eq!(found.iter().find(|of| of.kind == Kind::NoHandler).map(|of| of.severity), Some(expected));
        assert_eq!(format!("{found:?}").contains("abandoned sagas"), kind == "do");
    }
}

#[test]
fn a_parked_command_is_a_warning_while_a_process_has_its_handler() {
    // the latest declaration, the earlier one, and the age of the one with the handler
    for (latest, earlier, seconds, expected) in [
        ("p on:do=t", "p on:x=t", 0, Severity::Warning),
        ("p on:do=t", "p on:x=t", 45, Severity::Critical),
        ("p on:x=t", "p on:do=t", 5, Severity::Warning),
        ("p on:x=t", "p on:do=t", 20, Severity::Critical),
    ] {
        let mut snapshot = saga_system(latest, &[("p:do", 1), ("p:x", 0)]);
        let service = &mut snapshot.services[1];
        add_declaration(&mut service.routing, earlier);
        service.routing.declarations[usize::from(earlier.contains("do"))].age = Duration::from_secs(seconds);
        service.unhandled.push(UnhandledType {
            consumer: "p".into(),
            kind: "do".into(),
            keys: 1,
            oldest_seconds: 16.0,
        });
        let found = diagnose(&snapshot);
        assert_eq!(found.iter().find(|of| of.kind == Kind::NoHandler).map(|of| of.severity), Some(expected));
    }
}

#[test]
fn two_participants_of_one_command_are_critical() {
    let is_found = |snapshot: &Snapshot| {
        diagnose(snapshot).iter().any(|of| of.kind == Kind::DuplicateParticipant && of.severity == Severity::Critical)
    };
    for (other, silent, expected) in
        [("q on:do=t", 0, true), ("q on:do=t", 6, false), ("q on:do=u", 0, false), ("q on:x=t", 0, false)]
    {
        let mut snapshot = saga_system("p on:do=t", &[("p:do", 0)]);
        let service = saga_system(other, &[("q:do", silent)]).services.remove(1);
        snapshot.services.push(ServiceSnapshot { name: "q".into(), ..service });
        assert_eq!(is_found(&snapshot), expected, "{other} {silent}");
        snapshot.services[2].releases[0].commands = Some(Vec::new());
        assert!(!is_found(&snapshot), "a listener");
    }
    let mut renamed = saga_system("p on:do=t", &[("p:do", 0), ("q:do", 0)]);
    add_declaration(&mut renamed.services[1].routing, "q on:do=t");
    assert!(!is_found(&renamed));
}

#[test]
fn a_database_with_two_names_reports_a_consumer_once() {
    let found = findings("p published:a; c on:a=t | c on:a=t; p published:a", false);
    assert_eq!(Vec::from_iter(found.iter().map(|of| of.service.as_deref())), [Some("c")]);
}

#[test]
fn drift_is_stored_unless_a_later_sidecar_covers_it() {
    // the latest declaration; this sidecar's stored one; its current one
    for (declarations, expected) in [
        ("c on:a; c on:a; c on:a", false),
        ("c on:a; c on:a; c on:a lacks:b", true),
        ("c on:a lacks:b; c on:a lacks:b; c on:a lacks:b", false),
        ("c on:a lacks:b; c on:a lacks:b; c on:a", true),
        // replicas whose applications differ
        ("c on:a lacks:b; c on:a; c on:a", false),
        ("c on:a; c on:a lacks:b; c on:a lacks:b", true),
        ("c on:a lacks:d; c on:a lacks:b; c on:a lacks:b", false),
        // rolling deploys
        ("c on:a on:b; c on:a; c on:a lacks:b", false),
        ("c on:a on:d; c on:a; c on:a lacks:b", true),
    ] {
        let mut routing = Routing::default();
        declarations.split(';').for_each(|facts| add_declaration(&mut routing, facts));
        let drift = routing.declarations.remove(2).declaration.drift;
        assert_eq!(routing.needs_drift(&routing.declarations[1].declaration, &drift), expected, "{declarations}");
    }
}

#[test]
fn a_skipped_type_that_its_topics_format_does_not_map_is_a_warning() {
    let kinds = |facts: &str, format: RecordFormat| {
        let mut service =
            ServiceSnapshot { name: "c".into(), formats: [("t".into(), format)].into(), ..Default::default() };
        add_declaration(&mut service.routing, facts);
        let findings = super::findings(&Snapshot { services: vec![service], ..Snapshot::default() });
        Vec::from_iter(findings.iter().map(|finding| finding.kind))
    };
    let facts = "c on:order.placed.v1=t skipped:com.shop.NewPurchase=t";
    let mistyped = RecordFormat::spring().map_type("com.shop.old.NewPurchase", "order.placed.v1");
    for format in [RecordFormat::spring(), mistyped.clone()] {
        assert_eq!(kinds(facts, format), [Kind::NotChecked, Kind::UnmatchedSubscription]);
    }
    let facts = &format!("{facts} on:a=t received:a=t");
    assert_eq!(kinds(facts, mistyped.clone()), [Kind::UnmatchedSubscription]);
    assert_eq!(kinds(facts, mistyped.map_type("com.shop.NewPurchase", "com.shop.NewPurchase")), []);
    assert_eq!(kinds(facts, RecordFormat::spring()), []);
}
