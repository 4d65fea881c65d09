//! Finds the end functions that sagas need and no running release has, as after a rollback.
//!
//! The libraries call a saga's end function for the event `SAGA.on-end`, which has a topic of its own. A release without
//! that function does not read the topic, so no message is parked, and no other finding would appear.

use super::{ServiceSnapshot, at_least};
use crate::{
    finding::{Finding, Kind},
    routing::{Activity, Releases, StoredRelease},
    store::inspect::UnhandledType,
    text::age,
};
use std::{collections::BTreeSet, time::Duration};

/// The relay counts an event after sending it, and so perhaps after its consumer has.
const COUNTING_DELAY: Duration = Duration::from_secs(2);

pub(super) fn missing(service: &ServiceSnapshot) -> Option<Finding> {
    let mut sagas = BTreeSet::from_iter(service.status.sagas.iter().map(|of| of.definition.as_str()));
    sagas.retain(|saga| is_missing(service, saga));
    if sagas.is_empty() {
        return None;
    }
    let summary =
        format!("no running release has the end function of {}, which sagas need", Vec::from_iter(sagas).join(", "));
    let advice =
        "Deploy a release that has the end function. It then also runs for the sagas that have ended meanwhile.";
    Some(Finding::new(Kind::NoHandler, summary).advice(advice).critical_if(true))
}

/// The parked calls of an end function, if that is the type. The running release has the function, but not for their sagas' version.
pub(super) fn withheld(service: &ServiceSnapshot, parked: &UnhandledType, seconds: f64) -> Option<Finding> {
    let saga = ended_by(service, &parked.kind)?;
    let calls = at_least(parked.keys, "call");
    let oldest = age(seconds);
    let summary = format!(
        "the end function of the saga {saga} is waiting for another release in {calls}, the oldest for {oldest}"
    );
    let advice = "Start a release that has the version of those sagas. After an hour without one, the calls become dead letters.";
    Some(Finding::new(Kind::NoHandler, summary).advice(advice).command(&["parked", "--class", "unhandled"]))
}

/// The saga whose end function an event of this type calls.
pub(super) fn ended_by<'s>(service: &'s ServiceSnapshot, kind: &str) -> Option<&'s str> {
    service.outlines.iter().map(|outline| outline.saga.as_str()).find(|saga| event_type(saga) == kind)
}

fn event_type(saga: &str) -> String {
    format!("{}.on-end", saga.replace(' ', "-"))
}

fn is_missing(service: &ServiceSnapshot, saga: &str) -> bool {
    let kind = event_type(saga);
    let handling = service.releases.iter().filter(|of| of.handles(&kind) && of.has_version(saga, 1));
    let Some(last) = handling.min_by_key(|of| of.release.silent) else { return false };
    let running = Releases::of(&service.running_releases, &last.consumer);
    // a service that is down has its own finding
    let is_replaced = running.iter().next().is_some() && !running.iter().any(|of| of.handles(&kind));
    if !is_replaced || last.given_up.contains_key(&kind) {
        return false;
    }
    let has_end_function = |version| service.releases.iter().any(|of| of.starts(saga, version) && of.handles(&kind));
    let mut unfinished = service.status.sagas.iter().filter(|of| of.definition == saga && !of.status.is_final());
    unfinished.any(|of| has_end_function(of.version)) || has_unread_end(service, &kind, last)
}

/// Whether a saga has ended after the last heartbeat of this release, which has not received that event.
fn has_unread_end(service: &ServiceSnapshot, kind: &str, last: &StoredRelease) -> bool {
    let latest = |activity| {
        let rows = service.routing.traffic.iter().filter(|row| row.activity == activity && row.event.name == kind);
        rows.map(|row| row.last).min()
    };
    let Some(published) = latest(Activity::Published) else { return false };
    let is_received = latest(Activity::Received).is_some_and(|received| received <= published + COUNTING_DELAY);
    published < last.release.silent && !is_received
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        event::EventType,
        routing::{Release, Traffic, saga_mark},
        saga::{SagaCount, Status},
    };

    fn release(version: u32, has_end_function: bool) -> StoredRelease {
        let mut types = vec![saga_mark("order", version)];
        if has_end_function {
            types.push("order.on-end".into());
        }
        StoredRelease {
            consumer: "shop".into(),
            release: Release { types, age: Duration::MAX, silent: Duration::from_secs(50) },
            commands: None,
            resumed: None,
            returned: None,
            given_up: [].into(),
        }
    }

    fn traffic(activity: Activity, seconds: u64) -> Traffic {
        let event = EventType { name: "order.on-end".into(), topic: "order.on-end".into() };
        let last = Duration::from_secs(seconds);
        Traffic { service: "shop".into(), activity, event, events: 1, is_undeclared: false, first: last, last }
    }

    #[test]
    fn an_end_function_is_missing_while_a_saga_needs_it_and_only_other_releases_run() {
        let published = |seconds| traffic(Activity::Published, seconds);
        let received = |seconds| traffic(Activity::Received, seconds);
        // only version 2 has the function; the running versions, a saga's version and status, and the end events
        let cases = [
            (vec![1], 2, Status::Running, vec![], true),
            (vec![1], 1, Status::Running, vec![], false),
            (vec![1, 2], 2, Status::Running, vec![], false),
            (vec![], 2, Status::Running, vec![], false),
            (vec![1], 2, Status::Compensated, vec![published(10)], true),
            (vec![1], 2, Status::Compensated, vec![published(10), received(40)], true),
            (vec![1], 2, Status::Compensated, vec![published(40), received(40)], false),
            (vec![1], 2, Status::Compensated, vec![published(90)], false),
        ];
        for (case, (running, version, status, traffic, expected)) in cases.into_iter().enumerate() {
            let mut service = ServiceSnapshot {
                releases: vec![release(1, false), release(2, true)],
                running_releases: running.into_iter().map(|version| release(version, version == 2)).collect(),
                ..ServiceSnapshot::default()
            };
            service.status.sagas.push(SagaCount {
                definition: "order".into(),
                version,
                status,
                count: 1,
                oldest_seconds: 0.0,
            });
            service.routing.traffic = traffic;
            assert_eq!(missing(&service).is_some(), expected, "case {case}");
        }
    }
}
