//! Findings about messages that wait for a consumer: in its backlog, or parked in its database.

use super::{BACKLOG_SECONDS, Broker, Limits, ServiceSnapshot, Snapshot, at_least, end_functions, functions};
use crate::{
    delivery::{Backlog, TypeLimit},
    event::pattern,
    failure::Class,
    finding::{Finding, Kind, StoredFinding},
    routing::{Declaration, Release, Releases, SagaFunction},
    store::{ParkedWait, inspect::UnhandledType},
    text::{age, count},
    transport::PartitionOwner,
};

/// A process with the handler takes a parked command within seconds, and its saga's step soon times out.
const UNHANDLED_COMMAND_SECONDS: f64 = 15.0;

pub(super) fn findings(service: &ServiceSnapshot, snapshot: &Snapshot) -> Vec<Finding> {
    let max_age = snapshot.limits_all_waits(service).then_some(snapshot.limits.age.as_secs_f64());
    let waits = Waits { service, max_age };
    // the last report only ages while the broker is away
    let mut findings = if matches!(snapshot.broker, Broker::Unreachable(_)) { Vec::new() } else { waits.backlogs() };
    findings.extend(waits.parked());
    findings.extend(waits.unexamined());
    findings.extend(waits.circuit_breakers(&snapshot.limits));
    findings.extend(waits.no_handler());
    findings
}

pub(super) fn describe_backlog(backlog: &Backlog, is_live: bool) -> String {
    let (messages, oldest) = (count(backlog.messages, "message"), age(backlog.oldest_seconds));
    let source = if is_live { "" } else { ", as last reported" };
    format!("consumer {} has a backlog of {messages}, the oldest for {oldest}{source}", backlog.consumer)
}

struct Waits<'a> {
    service: &'a ServiceSnapshot,
    /// The limit in seconds, if it applies to all waits.
    max_age: Option<f64>,
}

impl Waits<'_> {
    fn is_too_old(&self, seconds: f64) -> bool {
        self.max_age.is_some_and(|limit| seconds > limit)
    }

    /// Whether an operator has asked for the wait.
    fn is_exempt(&self, consumer: &str, kind: Option<&str>) -> bool {
        let pauses_type = |of: &TypeLimit| of.limits.paused && of.consumer == consumer && Some(&*of.kind) == kind;
        self.service.is_paused(consumer) || self.service.type_limits.iter().any(pauses_type)
    }

    /// A throttle explains a wait only while the consumer works.
    fn is_consuming(&self) -> bool {
        let is_unowned = |all: &Vec<PartitionOwner>| all.iter().all(|partition| partition.member.is_none());
        !self.service.is_down()
            && !self.service.has_stored(Kind::TaskFailing)
            && !self.service.partitions.as_ref().is_some_and(is_unowned)
    }

    /// Whether a process reports that messages wait for this limit.
    fn is_reached(&self, limit: &TypeLimit) -> bool {
        let prefix = StoredFinding::throttle_prefix(&limit.consumer, &limit.kind);
        let mut stored = self.service.stored_findings.iter();
        stored.any(|of| of.kind == Kind::TypeThrottled.as_str() && of.subject.starts_with(&prefix))
    }

    /// The age of a backlog in the topics without a throttled type. One such message holds back its partition's offset.
    fn unthrottled_age(&self, backlog: &Backlog) -> f64 {
        let service = self.service;
        let throttles = service.type_limits.iter().filter(|of| of.consumer == backlog.consumer && !of.limits.paused);
        let types = Vec::from_iter(throttles.filter(|of| self.is_reached(of)).map(|of| of.kind.as_str()));
        if types.is_empty() || !self.is_consuming() {
            return backlog.oldest_seconds;
        }
        let subscriptions = || service.routing.declared().flat_map(|declaration| declaration.subscriptions());
        let is_throttled = |topic: &str| {
            types.contains(&topic) || subscriptions().any(|of| of.topic == topic && types.contains(&&*of.name))
        };
        service.partition_ages.iter().filter(|(topic, _)| !is_throttled(topic)).map(|(_, age)| *age).fold(0.0, f64::max)
    }

    fn backlogs(&self) -> Vec<Finding> {
        let service = self.service;
        let advice = match () {
            () if service.is_down() => "The service is not running.",
            () if super::identity::awaits_choice(service) => "The consumer is held back.",
            () if service.has_stored(Kind::Overloaded) => "Its application is overloaded.",
            () if service.has_stored(Kind::PartitionBlocked) => "A producer's open transaction blocks a partition.",
            () => Kind::Backlog.entry().advice,
        };
        let findings = service.backlogs.iter().filter(|of| !service.is_paused(&of.consumer)).filter_map(|of| {
            // a report keeps ageing until the next one, even if its backlog is gone
            let is_lasting = of.oldest_seconds > BACKLOG_SECONDS;
            let is_too_old = self.is_too_old(self.unthrottled_age(of)) && (service.is_backlog_live || is_lasting);
            let finding = Finding::new(Kind::Backlog, describe_backlog(of, service.is_backlog_live));
            (is_lasting || is_too_old).then(|| finding.advice(advice).critical_if(is_too_old))
        });
        findings.collect()
    }

    /// One finding for each failing function, and one for all other messages.
    fn parked(&self) -> Vec<Finding> {
        let service = self.service;
        let failing = functions::failing(service);
        let mut findings =
            Vec::from_iter(failing.iter().map(|function| {
                function.finding().critical_if(function.waits.iter().any(|wait| self.is_overdue(wait)))
            }));
        let is_of_function = |wait: &ParkedWait| failing.iter().any(|function| function.waits.contains(&wait));
        let others = Vec::from_iter(service.waits.iter().filter(|wait| !is_of_function(wait)));
        let calls = failing.iter().map(functions::FailingFunction::calls).sum();
        let parked = service.sum(|consumer| consumer.parked_messages).saturating_sub(calls);
        let is_explained =
            |wait: &&ParkedWait| !service.type_limits.is_empty() && wait.is(Class::Limited) && !self.is_overdue(wait);
        let knows_all = !service.waits.is_empty() && ParkedWait::are_complete(&service.waits);
        if parked == 0 || (knows_all && others.iter().all(is_explained)) {
            return findings;
        }
        let oldest = match knows_all && calls > 0 {
            true => others.iter().map(|wait| wait.age.as_secs_f64()).fold(0.0, f64::max),
            false => service.status.consumers.iter().filter_map(|of| of.oldest_parked_seconds).fold(0.0, f64::max),
        };
        let summary =
            format!("{} parked for a later attempt, the oldest for {}", at_least(parked, "message"), age(oldest));
        let finding = Finding::new(Kind::Parked, summary);
        findings.push(match others.iter().any(|wait| self.is_overdue(wait)) {
            false => finding.command(&["parked"]),
            true => finding
                .advice("Fix the cause. Retries are automatic; the second command skips their backoff.")
                .command(&["parked", "--group"])
                .command(&["retry", "--all", "--reason", "TEXT"])
                .critical_if(true),
        });
        findings
    }

    /// Deliberate waits must not hide an old message among the keys that were not read.
    fn unexamined(&self) -> Option<Finding> {
        let ServiceSnapshot { status, waits, .. } = self.service;
        let active = status.consumers.iter().filter(|of| !self.service.is_paused(&of.name));
        let has_old = active.filter_map(|of| of.oldest_parked_seconds).any(|seconds| self.is_too_old(seconds));
        (has_old && !ParkedWait::are_complete(waits) && !waits.iter().any(|wait| self.is_overdue(wait))).then(|| {
            Finding::new(Kind::Unreadable, "too many keys are parked to tell whether all old ones wait deliberately")
                .command(&["parked", "--group"])
        })
    }

    fn is_overdue(&self, wait: &ParkedWait) -> bool {
        let waited = match () {
            // these have their own findings
            () if wait.is(Class::Suspended) || wait.is(Class::Unhandled) => return false,
            () if self.is_exempt(&wait.consumer, wait.kind.as_deref()) => return false,
            () if wait.is(Class::Limited) && self.is_consuming() => return false,
            () if wait.is(Class::Limited) => wait.age,
            // a deliberate wait counts from its end; an overload is not deliberate
            () if wait.is_deferred && !self.service.has_stored(Kind::Overloaded) => wait.overdue,
            () => wait.age,
        };
        self.is_too_old(waited.as_secs_f64())
    }

    /// Raises the age of a type's first message to that of the oldest behind it, which differs after a redrive.
    fn oldest(&self, class: Class, consumer: &str, kind: &str, seconds: f64) -> f64 {
        let waits = self.service.waits.iter();
        let waits = waits.filter(|of| of.is(class) && of.consumer == consumer && of.kind.as_deref() == Some(kind));
        waits.map(|of| of.age.as_secs_f64()).fold(seconds, f64::max)
    }

    fn circuit_breakers(&self, limits: &Limits) -> impl Iterator<Item = Finding> {
        self.service.suspended.iter().map(move |of| {
            let seconds = self.oldest(Class::Suspended, &of.consumer, &of.kind, of.oldest_seconds);
            let (keys, oldest) = (at_least(of.keys, "key"), age(seconds));
            let summary = format!(
                "the circuit breaker of {} has suspended {keys}, the oldest for {oldest}: {}",
                of.kind, of.cause
            );
            let is_exempt = self.max_age.is_some() && self.is_exempt(&of.consumer, Some(&of.kind));
            Finding::new(Kind::CircuitBreaker, summary)
                .command(&["parked", "--class", "suspended"])
                .warning_if(is_exempt || seconds <= limits.age.as_secs_f64())
        })
    }

    /// Whether a process with the handler is working through what older ones have parked, as in a rolling deploy.
    fn has_handler(&self, UnhandledType { consumer, kind, oldest_seconds, .. }: &UnhandledType) -> bool {
        let last = Releases::of(&self.service.releases, consumer).last(|of| of.handles(kind));
        let declarations =
            || self.service.routing.declarations.iter().filter(|of| of.declaration.service() == consumer);
        // a declaration outlives its process, and is renewed only while its service has several
        let mut live = declarations().enumerate().filter(|(n, of)| {
            let is_renewed = of.age < 2 * Declaration::RENEWAL && (*n == 0 || of.age.as_secs_f64() < *oldest_seconds);
            is_renewed || declarations().count() == 1
        });
        last.is_some_and(|last| last.release.silent < Release::AT_WORK)
            && live.any(|(_, of)| of.declaration.subscriptions().any(|of| pattern::matches(&of.name, kind)))
    }

    fn no_handler(&self) -> impl Iterator<Item = Finding> {
        self.service.unhandled.iter().map(move |of| {
            let seconds = self.oldest(Class::Unhandled, &of.consumer, &of.kind, of.oldest_seconds);
            let is_command = Releases::of(&self.service.releases, &of.consumer).is_command(&of.kind);
            let is_rolling = is_command && self.has_handler(of);
            let end_function = end_functions::withheld(self.service, of, seconds);
            let is_awaited = end_function.is_some() || (is_command && !is_rolling);
            let finding = match SagaFunction::called_by(&of.kind, &self.service.outlines) {
                Some(function) => functions::missing(function, of.keys, seconds),
                None => end_function.unwrap_or_else(|| missing_handler(of, is_rolling, seconds)),
            };
            let is_late_command = is_awaited && of.oldest_seconds > UNHANDLED_COMMAND_SECONDS;
            let is_late = self.is_too_old(seconds) || is_late_command;
            finding.critical_if(is_late && !self.is_exempt(&of.consumer, Some(&of.kind)))
        })
    }
}

fn missing_handler(of: &UnhandledType, is_rolling: bool, seconds: f64) -> Finding {
    let who = if is_rolling { "not every process" } else { "no process" };
    let summary =
        format!("{who} handles {}: {} parked, the oldest for {}", of.kind, at_least(of.keys, "key"), age(seconds));
    Finding::new(Kind::NoHandler, summary)
        .advice(
            "Start a release that has the handler. After an hour without one, the messages become dead letters and \
             their keys continue. The second command does that now; add --skip if the handler is gone for good, or has \
             moved to another service.",
        )
        .command(&["parked", "--class", "unhandled"])
        .command(&["consumer", "give-up", &of.consumer, "--type", &of.kind, "--reason", "TEXT"])
}
