//! The findings of the diagnosis as cards.

use super::{
    control::{Action, Request},
    failures,
    layout::{self, ago, flow_link},
    sanitize,
    summary::{Figure, Summary},
    target,
    visit::Visit,
};
use crate::operate::{
    actions::{self, Selection},
    failures::FailureKind,
    text::{arguments, count, plain},
};
use malote_core::internal::diagnosis::{Finding, Kind, ServiceSnapshot, Severity, Snapshot, Subject};
use maud::{Html, html};
use std::collections::HashSet;

/// How many overdue flows of a type are named.
const SAMPLES: usize = 3;
/// How many causes of one finding get a card.
const MAX_GROUPS: usize = 6;

/// A card for each finding. Only says that all is clear if nothing was found and nothing failed to be read.
pub(super) fn section(findings: &[Finding], snapshot: &Snapshot, summary: &Summary, visit: &Visit) -> Html {
    let (notes, mut findings): (Vec<_>, Vec<_>) =
        findings.iter().partition(|finding| finding.severity == Severity::Info);
    let verification = super::verify::brief(visit);
    findings.retain(|finding: &&Finding| finding.kind != Kind::MissingEvents || verification.card.is_none());
    // each failing function has a finding, but the cards of the first one cover all that its service retries
    let retries = summary.groups.iter().filter(|group| group.stands == FailureKind::Retried);
    let grouped = HashSet::<&str>::from_iter(retries.map(|group| group.service.as_str()));
    let mut shown = HashSet::new();
    findings.retain(|finding| match (finding.kind, finding.service.as_deref()) {
        (Kind::Parked, Some(service)) if grouped.contains(service) => shown.insert(service),
        _ => true,
    });
    html! {
        @if findings.is_empty() && verification.card.is_none() {
            section.calm {
                span aria-hidden="true" { "✓ " }
                "All clear" @if !notes.is_empty() || verification.is_partial { " in the checks that ran" } ": nothing is failing, stuck or overdue."
            }
        } @else {
            section #findings {
                h2 { "Needs attention" }
                (resolve_together(&findings, snapshot, visit))
                div.cards {
                    @if let Some(card) = verification.card { (card) }
                    @for finding in findings { (cards(finding, snapshot, summary, visit)) }
                }
            }
        }
        @for note in notes { (notice(note)) }
        (verification.note)
    }
}

/// A button for each service that has several incidents to resolve.
fn resolve_together(findings: &[&Finding], snapshot: &Snapshot, visit: &Visit) -> Html {
    let (action, all) = (actions::Action::Resolve, Selection { all: true, ..Selection::default() });
    let incidents = |name: &String| {
        let own = findings.iter().filter(|finding| finding.service.as_ref() == Some(name));
        own.filter(|finding| matches!(finding.subject, Some(Subject::Incident(_)))).count()
    };
    html! {
        @for service in snapshot.services.iter().filter(|of| visit.may(action.needs()) && incidents(&of.name) > 1) {
            @let request = actions::Request::new(&service.name, action, all.clone());
            p.note { a.button href=(target::link(&request)) { "Resolve all incidents in " (sanitize(&service.name)) } }
        }
    }
}

/// A finding in one line.
pub(super) fn notice(finding: &Finding) -> Html {
    let class = if finding.severity == Severity::Info { "facts note" } else { "notice" };
    html! { p class=(class) { "Note: " (service_prefix(finding)) (layout::prose(&finding.summary)) "." } }
}

fn service_prefix(finding: &Finding) -> Html {
    html! { @if let Some(service) = &finding.service { (sanitize(service)) ": " } }
}

/// Failures and overdue flows get a card for each cause or type, where their rows could be read.
fn cards(finding: &Finding, snapshot: &Snapshot, summary: &Summary, visit: &Visit) -> Html {
    let is_own = |service: &str| finding.service.as_deref() == Some(service);
    let by_cause = |kind: FailureKind| {
        let own = summary.groups.iter().filter(|group| group.stands == kind && is_own(&group.service));
        let more = own.clone().skip(MAX_GROUPS).count() as u64;
        html! {
            @for group in own.take(MAX_GROUPS) { (failures::card(group, summary, visit)) }
            @if more > 0 { p.card { a href="/failures" { (service_prefix(finding)) (count(more, "more cause")) } } }
        }
    };
    let detailed = match finding.kind {
        Kind::DeadLetters => by_cause(FailureKind::GivenUp),
        Kind::StuckSagas => by_cause(FailureKind::Stuck),
        Kind::Parked => by_cause(FailureKind::Retried),
        Kind::StuckFlows => snapshot.services.iter().find(|of| is_own(&of.name)).map(overdue).unwrap_or_default(),
        _ => Html::default(),
    };
    if layout::is_empty(&detailed) { card(finding, visit) } else { detailed }
}

fn card(finding: &Finding, visit: &Visit) -> Html {
    let (class, sign) = match (finding.severity, finding.kind) {
        (Severity::Critical, _) | (_, Kind::ServiceDown) => ("bad", "✕"),
        (Severity::Unknown, _) => ("warn", "?"),
        _ => ("warn", "!"),
    };
    let summary = sanitize(&finding.summary);
    let (title, detail) = summary.split_once(": ").unwrap_or((&summary, ""));
    let request = finding.service.clone().zip(finding.subject.as_ref()).map(|(service, subject)| match subject {
        Subject::Incident(id) => Request { act: Action::Resolve, service, target: id.to_string() },
        Subject::Consumer(name) => Request { act: Action::Resume, service, target: name.clone() },
    });
    html! {
        article.card.finding.(class) {
            (layout::signed(&format!("badge {class}"), sign, &finding.kind.as_str().replace('_', " ")))
            h3 { (service_prefix(finding)) (layout::prose(title)) }
            @if !detail.is_empty() { p.why { (layout::prose(detail)) } }
            @if let Some(advice) = &finding.advice { p.facts { (layout::prose(advice)) } }
            @if !finding.commands.is_empty() {
                ul.acts {
                    @for command in &finding.commands {
                        @let service = finding.service.as_deref().filter(|_| command.is_for_service);
                        li { (layout::command(&(visit.console.command)(&arguments(&command.words), service))) }
                    }
                }
            }
            @if matches!(finding.kind, Kind::DataDiffers | Kind::RuleOverdue | Kind::RuleUndecided) && visit.console.reconciliation.is_some() {
                p.choice { a.button href="/verify" { "Show result" } }
            }
            @if let Some(request) = request { p.choice { (request.button(visit)) } }
        }
    }
}

fn overdue(service: &ServiceSnapshot) -> Html {
    html! {
        @for kind in service.flows.iter().filter(|of| of.stuck > 0) {
            @let flows = service.stuck_flows.iter().filter(|flow| flow.kind == kind.kind);
            article.card.bad {
                (layout::signed("badge bad", "!", "overdue"))
                h3 { (sanitize(&service.name)) ": " (plain(&kind.kind)) }
                ul.samples { @for flow in flows.clone().take(SAMPLES) { li { (flow_link(&flow.key)) } } }
                p.why { "No outcome within the deadline." }
                p.facts {
                    strong { (Figure::capped(kind.stuck).of("flow")) }
                    @if let Some(first) = flows.clone().next() { ", the oldest started " (ago(first.begun_at)) " ago" }
                }
            }
        }
    }
}
