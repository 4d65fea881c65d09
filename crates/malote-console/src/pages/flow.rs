//! One flow.

use super::{
    Console, failure_detail, flows,
    layout::{self, acts, badge, button, time},
    payload, sagas, sanitize,
    summary::Figure,
    timeline,
    visit::Visit,
};
use crate::operate::{
    acts::{ActRequest, Verb},
    facts::{
        Context, Facts, FlowLookup, MAX_ROWS, SagaFacts, look_up,
        private::{FlowFailure, read_failures, read_states},
        read_payloads, read_reasons,
    },
    story::{
        self, FailedCall, FlowState, Pending, PendingReason, Story,
        timeline::{Timeline, times},
    },
    text::plain,
};
use axum::{extract::Query, http::StatusCode, response::Response};
use malote::{Clock as _, SystemClock, inspect::Permission, saga::Status};
use maud::{Html, html};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeSet;

/// Traces that are named: a busy key has one for each event.
const TRACES: usize = 3;

#[derive(Deserialize)]
pub(super) struct Params {
    #[serde(default)]
    pub id: String,
}

pub(super) async fn page(visit: Visit, Query(Params { id }): Query<Params>) -> Response {
    match ask(&visit.console, &id).await {
        Ok((FlowLookup::One(mut facts), context)) => {
            // why something was refused stands in what an event says
            if visit.may(Permission::ViewPayload) {
                let hide = |payload: &mut Value| visit.console.masks.hide(payload);
                read_reasons(&mut facts, &visit.console.services, hide).await;
            }
            let mut story = story::tell_with(&facts, &context, &visit.console.command);
            let failures = Box::pin(read_private(&visit, &mut facts, &mut story.notes)).await;
            let grouped = Timeline::new(&story, &facts, &context);
            visit.page(
                "/flows",
                &plain(grouped.key),
                "",
                &render(&story, &grouped, &failures, &facts, &context, &visit),
            )
        }
        Ok((FlowLookup::Several(names), _)) => visit.page("/flows", "Several flows match", &id, &flows::choice(&names)),
        Ok((FlowLookup::Unknown { silent }, context)) => {
            let title = if silent.is_empty() { "Nothing found" } else { "Search incomplete" };
            visit.page("/flows", title, &id, &flows::nothing(&id, &silent, Some(&context)))
        }
        Err(why) => visit.failed(StatusCode::SERVICE_UNAVAILABLE, &why),
    }
}

/// What is known of an id.
pub(super) async fn ask(console: &Console, id: &str) -> Result<(FlowLookup, Context), String> {
    let now = SystemClock.now();
    let about = |id| look_up(id, console.index.as_ref(), &console.services, &console.topology, now);
    // a space around it may be part of a key, or come from pasting
    let asked = match about(id).await {
        Ok((FlowLookup::Unknown { .. }, _)) if id != id.trim() => about(id.trim()).await,
        asked => asked,
    };
    asked.map_err(|error| error.to_string())
}

/// Reads what needs the permission for payloads.
async fn read_private(visit: &Visit, facts: &mut Facts, notes: &mut Vec<String>) -> Vec<FlowFailure> {
    if !visit.may(Permission::ViewPayload) {
        return Vec::new();
    }
    let services = &visit.console.services;
    if facts.services.iter().any(|service| !service.sagas.is_empty()) {
        read_states(facts, services, notes).await;
        read_payloads(facts, services).await;
        payload::read_letters(visit, facts).await;
    }
    read_failures(facts, services, notes).await
}

fn render(
    story: &Story,
    grouped: &Timeline<'_>,
    failures: &[FlowFailure],
    facts: &Facts,
    context: &Context,
    visit: &Visit,
) -> Html {
    // a retry is the primary action only after a failure
    let is_healthy = story.stands == FlowState::UnderWay;
    html! {
        h1.flow {
            span.id { (plain(grouped.key)) } " "
            @if let Some(name) = grouped.name() { span { (plain(&name)) } " " }
            (state(story, grouped))
        }
        p.headline { (sanitize(&story.headline)) "." }
        @for (of, _) in &grouped.sagas { (saga_panel(of, &grouped.calls, context, visit)) }
        div.halves {
            @if !story.pending.is_empty() {
                section { h2 { "Pending" } div.stack { @for (one, count) in &grouped.pending { (pending(one, *count, grouped.call_of(one))) } } }
            }
            @if !story.acts.is_empty() { section { h2 { "Actions" } div.panel.secondary[is_healthy] { (acts(&story.acts, |task| target(task, story, facts), visit)) } } }
        }
        @for failure in failures {
            section.panel {
                h2 { "Latest failure of " (plain(&failure.kind)) }
                (failure_detail::render(&visit.console, &failure.detail))
            }
        }
        (to_come(story, &grouped.expected))
        section.panel { div.titled { h2 { "Timeline" } (links(story, visit)) } (timeline::render(grouped, visit)) }
        @for note in &story.notes { p.notice { (layout::prose(note)) } }
        @if visit.may(Permission::Administer) { (erase(story, grouped.key, visit)) }
    }
}

/// The state comes before the signals, so that an approver sees what they approve.
fn saga_panel(of: &SagaFacts, calls: &[FailedCall<'_>], context: &Context, visit: &Visit) -> Html {
    let saga = context.sagas.iter().find(|saga| saga.id == of.saga.id);
    // a failing function has its own card
    let is_failing = |step: &str| {
        let leg = of.saga.legs.iter().find(|leg| leg.id.to_string() == step);
        leg.is_some_and(|leg| calls.iter().any(|call| call.fails_at(of.saga.id, leg)))
    };
    let mut details = saga.map(|saga| saga.details.clone()).unwrap_or_default();
    details.waiting.retain(|wait| !wait.step.as_deref().is_some_and(is_failing));
    html! {
        section.panel {
            h2 { "Saga " (plain(&of.saga.definition)) }
            p.facts {
                @if let Some(key) = saga.and_then(|saga| saga.details.key.as_ref()) { "Key " span.id { (plain(key)) } ", " }
                "ID " span.id { (of.saga.id) } ", version " (of.saga.version)
            }
            (sagas::steps(&of.saga, of.outline.as_ref(), calls, context))
            @if !visit.may(Permission::ViewPayload) {
                p.facts.note { "Viewing its state, commands and replies needs the right " code { "payload" } "." }
            } @else if !of.saga.state.is_empty() {
                div.state { h3.note { "State" } (payload::printed(&visit.console.masks.masked(&of.saga.state))) }
            }
            @if let Some(saga) = saga { (sagas::waits(&saga.service, saga.id, &details, visit)) }
        }
    }
}

/// Names the saga or the event of an action. Number and service tell events of the same type apart.
fn target(task: &ActRequest, story: &Story, facts: &Facts) -> String {
    let mut sagas = facts.services.iter().flat_map(|service| &service.sagas);
    if let Some(of) = sagas.find(|of| Some(of.saga.id) == task.saga) {
        return of.saga.definition.clone();
    }
    let is_target = |one: &&Pending| match (task.letter, task.event) {
        (Some(_), _) => one.dead_letter == task.letter,
        (_, Some(_)) => one.event == task.event,
        _ => one.why == PendingReason::Failing && one.key == task.key,
    };
    let pending = story.pending.iter().filter(|one| one.service == task.service).find(is_target);
    let number = task.letter.map(|number| format!(" #{number}")).unwrap_or_default();
    format!("{}{number} in {}", pending.map_or("message", |one| &one.what), task.service)
}

/// Only a flow that has completed gets a green tick.
fn state(story: &Story, grouped: &Timeline<'_>) -> Html {
    match grouped.state {
        word if word == story.stands.as_str() => badge(story.stands),
        word if word == Status::Completed.as_str() => sagas::status(Status::Completed),
        word => layout::signed("badge warn", "✕", word),
    }
}

fn to_come(story: &Story, expected: &[String]) -> Html {
    html! {
        @if !expected.is_empty() || !story.deadlines.is_empty() {
            section.panel {
                h2 { "Next steps" }
                ul.plain {
                    @for sentence in expected { li { (sanitize(sentence)) } }
                    @for due in &story.deadlines {
                        li { (plain(&due.event)) " is scheduled for " (sanitize(&due.service)) " at " (time(due.at)) ", unless it is cancelled" }
                    }
                }
            }
        }
    }
}

/// To its traces and its payloads.
fn links(story: &Story, visit: &Visit) -> Html {
    html! {
        @for trace in story.traces().into_iter().take(TRACES) {
            @match &visit.console.trace_url {
                Some(url) => a.button href=(url.of(trace)) rel="noreferrer" { "Trace " (trace[..8]) " ↗" },
                None => small { "Trace " span.id { (trace) } },
            }
        }
        @if visit.may(Permission::ViewPayload) {
            a.button href=(format!("/payload{}", layout::link(&story.id).trim_start_matches("/flow"))) { "Payloads" }
        }
    }
}

fn erase(story: &Story, key: &str, visit: &Visit) -> Html {
    let services: BTreeSet<&str> = story.moments.iter().map(|moment| moment.service.as_str()).collect();
    // an erasure takes one name literally, and the flow may have been found by another
    let keys = if key == story.id { vec![key] } else { vec![key, story.id.as_str()] };
    let task =
        |service: &str, key: &str| ActRequest { key: Some(key.to_owned()), ..ActRequest::new(service, Verb::Erase) };
    html! {
        section { details {
            summary { "Erase personal data" }
            @for key in keys {
                p.choice { @for service in &services { span { (button(&task(service, key), key, visit)) " in " (sanitize(service)) } } }
            }
        } }
    }
}

/// The card of a failed `call` also shows the state of its step.
fn pending(one: &Pending, count: usize, call: Option<&FailedCall<'_>>) -> Html {
    let behind = Figure { count: one.behind.len() as u64, is_exact: one.behind.len() + 1 < MAX_ROWS as usize };
    let why = if call.is_some_and(FailedCall::is_stuck) { PendingReason::Stuck } else { one.why };
    let state = if why == PendingReason::Failing && call.is_some_and(FailedCall::is_failing) {
        "failing"
    } else {
        why.as_str()
    };
    let (class, sign) = match why {
        PendingReason::GivenUp | PendingReason::Held | PendingReason::Stuck => ("bad", "✕"),
        PendingReason::Failing => ("warn", "↻"),
        PendingReason::Unpublished | PendingReason::Unhandled | PendingReason::Unanswered => ("busy", "…"),
    };
    html! {
        article.card.(class) {
            (layout::signed(&format!("badge {class}"), sign, state))
            h3 {
                (sanitize(&one.service)) ": " (plain(call.map_or(story::event_label(&one.what), |call| &call.name))) (times(count))
                @if let Some(number) = one.dead_letter { @if call.is_some() { ", dead letter" } " #" (number) }
            }
            @if let Some(reason) = &one.reason { p.why { (sanitize(reason)) } }
            dl {
                div { dt { "Since" } dd { (time(one.since)) } }
                @if one.attempts > 0 { div { dt { "Attempts" } dd { (one.attempts) } } }
                @if let Some(at) = one.next_at { div { dt { (if one.why == PendingReason::Unanswered { "Deadline" } else { "Next attempt" }) } dd { (time(at)) } } }
                @if let Some(at) = call.and_then(|call| call.step.next_at) { div { dt { "Deadline" } dd { (time(at)) } } }
                @if let Some(first) = one.first_reason.as_ref().filter(|first| one.reason.as_ref() != Some(first)) {
                    div { dt { "First error" } dd { (sanitize(first)) } }
                }
                @if !one.behind.is_empty() { div { dt { "Queued behind it" } dd { (behind.of("message")) } } }
            }
        }
    }
}
