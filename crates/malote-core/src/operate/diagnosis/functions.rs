//! Findings about a saga's own functions. Their calls are parked like any message, but an operator knows them as steps.

use super::{ServiceSnapshot, at_least, end_functions};
use crate::{
    failure::Class,
    finding::{Finding, Kind},
    routing::SagaFunction,
    store::ParkedWait,
    text::age,
};

/// The parked calls of one function, whose latest attempts have failed.
pub(super) struct FailingFunction<'s> {
    function: Function<'s>,
    /// The type of the message that calls it.
    kind: &'s str,
    pub waits: Vec<&'s ParkedWait>,
}

#[derive(Clone, Copy)]
enum Function<'s> {
    OfStep(SagaFunction<'s>),
    /// The end function of this saga.
    End(&'s str),
}

pub(super) fn failing(service: &ServiceSnapshot) -> Vec<FailingFunction<'_>> {
    let mut all = Vec::<FailingFunction<'_>>::new();
    for wait in service.waits.iter().filter(|wait| has_failed(wait)) {
        let Some(kind) = wait.kind.as_deref() else { continue };
        let of_step = SagaFunction::called_by(kind, &service.outlines).map(Function::OfStep);
        let Some(function) = of_step.or_else(|| end_functions::ended_by(service, kind).map(Function::End)) else {
            continue;
        };
        match all.iter_mut().find(|known| known.kind == kind) {
            Some(known) => known.waits.push(wait),
            None => all.push(FailingFunction { function, kind, waits: vec![wait] }),
        }
    }
    all
}

/// The other classes have findings of their own.
fn has_failed(wait: &ParkedWait) -> bool {
    !wait.is_deferred && [Class::Conflict, Class::Transient, Class::Unknown].into_iter().any(|class| wait.is(class))
}

impl FailingFunction<'_> {
    pub fn calls(&self) -> u64 {
        self.waits.iter().map(|wait| wait.keys).sum()
    }

    pub fn finding(&self) -> Finding {
        let (name, listing) = match self.function {
            Function::OfStep(function @ SagaFunction { saga, step, .. }) => {
                (function.to_string(), vec!["saga", "list", "--definition", saga, "--step", step])
            }
            Function::End(saga) => (format!("end function of the saga {saga}"), vec!["parked", "--type", self.kind]),
        };
        let calls = at_least(self.calls(), "call");
        let oldest = age(self.waits.iter().map(|wait| wait.age.as_secs_f64()).fold(0.0, f64::max));
        let error = self.waits.iter().find_map(|wait| wait.error.as_deref()).unwrap_or("the error is unknown");
        let summary = format!("the {name} is failing in {calls}, the oldest for {oldest}: {error}");
        Finding::new(Kind::Parked, summary)
            .advice("Fix the cause. Retries are automatic; the second command skips their backoff.")
            .command(&listing)
            .command(&["retry", "--type", self.kind, "--reason", "TEXT"])
    }
}

/// Calls wait for a release of their saga's version. `consumer give-up` would be no remedy, because their sagas still need them.
pub(super) fn missing(function: SagaFunction<'_>, calls: u64, seconds: f64) -> Finding {
    let calls = at_least(calls, "call");
    let summary = format!("the {function} is waiting for another release in {calls}, the oldest for {}", age(seconds));
    Finding::new(Kind::NoHandler, summary)
        .advice(
            "Start a release that has the version of those sagas, or move them to a running version with `malote saga upgrade`. \
             Otherwise they become stuck.",
        )
        .command(&["saga", "list", "--definition", function.saga, "--step", function.step])
}

#[cfg(test)]
mod tests {
    use crate::{
        finding::{Finding, Kind, Severity},
        operate::diagnosis::{Broker, Limits, ServiceSnapshot, Snapshot, diagnose},
        store::{
            ParkedWait,
            inspect::{ConsumerStatus, UnhandledType},
        },
    };
    use serde_json::json;
    use std::time::Duration;

    fn findings(change: impl FnOnce(&mut ServiceSnapshot)) -> Vec<Finding> {
        let types = |kind| json!({"command": {"type": kind, "topic": "t"}, "done": {"type": format!("{kind}.done"), "topic": "t"}});
        let undo = json!({"asks": types("trip.hotel.undo"), "conditional": false, "on_request": false, "local": false});
        let step = json!({"stage": 0, "name": "hotel", "kind": "compensatable", "per_part": false, "conditional": false,
                          "attempts": 1, "asks": types("trip.hotel"), "undone_by": [undo]});
        let outline = serde_json::from_value(json!({"saga": "trip", "version": 1, "steps": [step]})).unwrap();
        let mut service = ServiceSnapshot { outlines: vec![outline], ..ServiceSnapshot::default() };
        change(&mut service);
        let parked_messages = service.waits.iter().map(|wait| wait.keys).sum();
        service.status.consumers.push(ConsumerStatus { parked_messages, ..ConsumerStatus::default() });
        let limits = Limits { is_age_explicit: true, ..Limits::default() };
        diagnose(&Snapshot { services: vec![service], broker: Broker::Reachable, limits, ..Snapshot::default() })
    }

    fn failed(kind: &str, class: &str, seconds: u64) -> ParkedWait {
        ParkedWait {
            kind: Some(kind.into()),
            class: Some(class.into()),
            error: Some("TypeError".into()),
            keys: 1,
            age: Duration::from_secs(seconds),
            ..ParkedWait::default()
        }
    }

    #[test]
    fn a_failing_function_is_one_finding_and_no_parked_message() {
        let calls = [failed("trip.hotel", "transient", 5), failed("trip.hotel", "unknown", 9)];
        let function = "the function \"hotel\" of the saga trip is failing in 2 calls, the oldest for 9s: TypeError";
        let undo = "the undo of \"hotel\" in the saga trip is failing in 1 call, the oldest for 2m: TypeError";
        let end = "the end function of the saga trip is failing in 1 call, the oldest for 3s: TypeError";
        let message = "1 message parked for a later attempt, the oldest for 3s";
        for (other, expected) in [
            (None, vec![(function, Severity::Warning)]),
            (
                Some(failed("trip.on-end", "transient", 3)),
                vec![(function, Severity::Warning), (end, Severity::Warning)],
            ),
            (Some(failed("paid", "transient", 3)), vec![(function, Severity::Warning), (message, Severity::Warning)]),
            (
                Some(failed("trip.hotel.undo", "transient", 120)),
                vec![(undo, Severity::Critical), (function, Severity::Warning)],
            ),
        ] {
            let found = findings(|service| service.waits = calls.iter().cloned().chain(other).collect());
            assert_eq!(Vec::from_iter(found.iter().map(|finding| (&*finding.summary, finding.severity))), expected);
            assert!(found.iter().all(|finding| finding.kind == Kind::Parked));
        }
    }

    #[test]
    fn a_withheld_end_function_is_critical_like_a_command() {
        for (oldest_seconds, expected) in [(1.0, Severity::Warning), (20.0, Severity::Critical)] {
            let unhandled =
                UnhandledType { consumer: "shop".into(), kind: "trip.on-end".into(), keys: 1, oldest_seconds };
            let found = findings(|service| service.unhandled.push(unhandled));
            assert!(found[0].summary.starts_with("the end function of the saga trip is waiting"), "{found:?}");
            assert_eq!(found[0].severity, expected);
        }
    }

    #[test]
    fn giving_up_is_suggested_for_a_missing_handler_but_not_for_a_function() {
        for (kind, is_suggested) in [("paid", true), ("trip.hotel", false), ("trip.hotel.undo", false)] {
            let unhandled = UnhandledType { consumer: "shop".into(), kind: kind.into(), keys: 1, oldest_seconds: 1.0 };
            let found = findings(|service| service.unhandled.push(unhandled));
            assert_eq!(found[0].kind, Kind::NoHandler);
            assert_eq!(format!("{found:?}").contains("give-up"), is_suggested, "{found:?}");
        }
    }
}
