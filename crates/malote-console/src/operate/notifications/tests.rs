use super::tracker::{MAX_ATTEMPTS, MAX_PENDING, Tracker};
use chrono::{DateTime, Utc};
use malote_core::internal::diagnosis::{Finding, Kind, Severity, Snapshot, diagnose};
use serde_json::json;

const NOW: DateTime<Utc> = DateTime::UNIX_EPOCH;

fn unreadable(service: &str) -> Finding {
    diagnose(&Snapshot { unreachable: vec![(service.into(), "down".into())], ..Snapshot::default() }).remove(0)
}

fn critical(service: &str, kind: Kind) -> Finding {
    Finding { kind, severity: Severity::Critical, ..unreadable(service) }
}

fn observe(tracker: &mut Tracker, findings: &[Finding]) {
    tracker.observe(&Vec::from_iter(findings.iter().map(|finding| (finding.clone(), json!({})))), NOW);
}

/// What a working receiver gets after a check.
fn check(tracker: &mut Tracker, findings: &[Finding]) -> Vec<String> {
    observe(tracker, findings);
    let received = std::iter::from_fn(|| {
        let body = tracker.next(NOW)?.body;
        tracker.settle(Ok(()));
        Some(match body["data"]["open"].as_array() {
            Some(open) => format!("{} open, complete: {}", open.len(), body["data"]["complete"]),
            None => format!("{} {}", body["type"], body["data"]["id"]).replace('"', ""),
        })
    });
    received.collect()
}

#[test]
fn a_finding_opens_once_and_closes_when_it_is_no_longer_critical() {
    let (mut tracker, dead) = (Tracker::default(), || critical("a", Kind::DeadLetters));
    assert_eq!(check(&mut tracker, &[dead(), dead()]), ["finding.opened a/dead_letters", "1 open, complete: true"]);
    assert!(check(&mut tracker, &[Finding { summary: "more of them".into(), ..dead() }]).is_empty());
    let tolerated = Finding { severity: Severity::Warning, ..dead() };
    assert_eq!(check(&mut tracker, &[tolerated]), ["finding.closed a/dead_letters"]);
}

#[test]
fn no_finding_closes_while_its_service_is_unreadable() {
    let outages = [Kind::DatabaseUnreadable, Kind::Unreadable, Kind::BrokerUnreachable];
    for &kind in Kind::ALL.iter().filter(|kind| !outages.contains(kind)) {
        for &outage in &outages[..2] {
            let (mut tracker, down) = (Tracker::default(), [Finding { kind: outage, ..unreadable("a") }]);
            check(&mut tracker, &[critical("a", kind)]);
            assert!(check(&mut tracker, &down).is_empty(), "{kind:?}");
            assert_eq!(check(&mut tracker, &down), [format!("finding.opened a/{}", outage.as_str())]);
            assert_eq!(check(&mut tracker, &[critical("a", kind)]), [format!("finding.closed a/{}", outage.as_str())]);
        }
    }
}

#[test]
fn another_outage_only_keeps_open_what_may_depend_on_it() {
    for outage in [unreadable("b"), Finding { service: None, ..critical("", Kind::BrokerUnreachable) }] {
        let mut tracker = Tracker::default();
        check(&mut tracker, &[Kind::DeadLetters, Kind::MisroutedEvent, Kind::Backlog].map(|kind| critical("a", kind)));
        let closed = check(&mut tracker, &[outage]).into_iter().filter(|message| message.contains("closed"));
        assert_eq!(Vec::from_iter(closed), ["finding.closed a/dead_letters"]);
    }
}

#[test]
fn a_partial_summary_is_followed_by_a_complete_one() {
    let mut tracker = Tracker::default();
    assert_eq!(check(&mut tracker, &[unreadable("a")]), ["0 open, complete: false"]);
    assert_eq!(check(&mut tracker, &[]), ["0 open, complete: true"]);
    assert!(check(&mut tracker, &[]).is_empty());
}

#[test]
fn attempts_and_the_queue_are_bounded_and_a_summary_replaces_what_was_dropped() {
    let (mut tracker, dead) = (Tracker::default(), [critical("a", Kind::DeadLetters)]);
    check(&mut tracker, &[]);
    observe(&mut tracker, &dead);
    let id = tracker.next(NOW).unwrap().id;
    for attempt in 0..2 * MAX_ATTEMPTS {
        assert_eq!(tracker.next(NOW).unwrap().id == id, attempt < MAX_ATTEMPTS);
        tracker.settle(Err("refused".into()));
    }
    assert_eq!(json!(tracker.delivery()), json!({"pending": 0, "dropped": 1, "error": "refused"}));
    assert_eq!(check(&mut tracker, &dead), ["1 open, complete: true"]);
    for n in 0..=MAX_PENDING {
        observe(&mut tracker, &dead[..n % 2]);
    }
    assert_eq!(json!(tracker.delivery()), json!({"pending": MAX_PENDING, "dropped": 2, "error": null}));
    assert_eq!(check(&mut tracker, &[]).last().unwrap(), "0 open, complete: true");
}
