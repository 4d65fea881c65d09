//! The status, flows and failure groups. Each names the services that it could not read.

use super::{Call, Problem, Reply, require};
use crate::{
    operate::{
        documents,
        facts::{FlowLookup, private::read_failures, read_payloads, read_reasons},
        story,
    },
    pages::{
        self,
        flow_list::{self, FlowQuery, ListError},
        monitor, payload,
        visit::Visit,
    },
};
use axum::http::StatusCode;
use malote::inspect::Permission;
use malote_core::internal::diagnosis::{Limits, Severity};
use serde_json::{Value, json};

pub(super) async fn status(Call { console, query, .. }: Call) -> Reply {
    let (dead, stuck) = (query.get("max_dead").unwrap_or(0), query.get("max_stuck").unwrap_or(0));
    let (snapshot, findings) =
        monitor::check(&console, Limits { dead, stuck, ..monitor::limits(query.age("max_age")) }).await;
    let worst = findings.iter().map(|finding| finding.severity).filter(|severity| *severity >= Severity::Unknown).max();
    Ok(json!({
        "check": worst.map_or("ok", Severity::as_str),
        "services": documents::status::of(&snapshot, &findings, |finding| monitor::commands(&console, finding)),
        "unreadable": unreadable(&snapshot.unreachable),
        "notifications": console.notifier.as_ref().map(|notifier| notifier.delivery()),
    }))
}

fn list_problem(error: ListError) -> Problem {
    match error {
        ListError::Invalid(_) => Problem::invalid(error),
        ListError::NoIndex => Problem::not_found(error),
        ListError::Index(_) => Problem::unavailable(error),
    }
}

pub(super) async fn search(Call { console, caller, query, .. }: Call) -> Reply {
    require(&caller, Permission::ViewPayload)?;
    let [value, cursor] = ["value", "cursor"].map(|name| query.text(name).unwrap_or_default());
    let found = pages::search::flows(&console, &value, cursor, query.limit() as usize).await;
    let (page, notes) = found.map_err(list_problem)?;
    Ok(json!({
        "items": page.flows,
        "next": page.next,
        "complete": notes.is_empty() && page.unreachable.is_empty(),
        "notes": notes,
        "unreadable": unreadable(&page.unreachable),
    }))
}

pub(super) async fn flows(Call { console, query, .. }: Call) -> Reply {
    let [state, service, kind, outcome, since, until, cursor] =
        ["state", "service", "type", "outcome", "since", "until", "cursor"]
            .map(|name| query.text(name).unwrap_or_default());
    let wanted = FlowQuery { state, service, kind, outcome, since, until, cursor, among: None };
    let page = flow_list::list(&console, &wanted, query.limit() as usize).await.map_err(list_problem)?;
    Ok(json!({
        "items": page.flows,
        "next": page.next,
        "complete": !page.is_partial && page.stale.is_none() && page.unindexed.is_empty() && page.unreachable.is_empty(),
        "unindexed": page.unindexed,
        "unreadable": unreadable(&page.unreachable),
    }))
}

pub(super) async fn flow(Call { console, caller, query, .. }: Call) -> Reply {
    let with_payloads = query.get("payload").unwrap_or(false);
    if with_payloads {
        require(&caller, Permission::ViewPayload)?;
    }
    let id = query.text("id").unwrap_or_default();
    let (found, context) = pages::flow::ask(&console, &id).await.map_err(Problem::unavailable)?;
    let mut facts = match found {
        FlowLookup::One(facts) => facts,
        FlowLookup::Several(names) => {
            return Err(Problem::new(StatusCode::CONFLICT, format!("several flows match: {}", names.join(", "))));
        }
        FlowLookup::Unknown { silent } => {
            return Err(match silent.first() {
                Some((service, why)) => Problem::unavailable(format!("not found, but {service} is unreadable: {why}")),
                None => Problem::not_found("no ID or key has this prefix"),
            });
        }
    };
    if caller.may(Permission::ViewPayload) {
        read_reasons(&mut facts, &console.services, |payload: &mut Value| console.masks.hide(payload)).await;
    }
    if with_payloads {
        read_payloads(&mut facts, &console.services).await;
        payload::read_letters(&Visit { console: console.clone(), visitor: caller }, &mut facts).await;
        for payload in facts.events.iter_mut().filter_map(|event| event.payload.as_mut()) {
            *payload = console.masks.masked(payload);
        }
    }
    let mut story = story::tell_with(&facts, &context, &console.command);
    let mut failures =
        if with_payloads { read_failures(&facts, &console.services, &mut story.notes).await } else { Vec::new() };
    for failure in &mut failures {
        failure.detail = pages::failure_detail::masked(&console.masks, failure.detail.clone());
    }
    let mut document = json!(crate::operate::documents::FlowDocument { story: &story, sagas: &context.sagas });
    let silent = facts.services.iter().filter_map(|service| Some((service.name.clone(), service.silent.clone()?)));
    document["unreadable"] = unreadable(&Vec::from_iter(silent));
    if !failures.is_empty() {
        document["failure_details"] = json!(failures);
    }
    Ok(document)
}

pub(super) async fn failures(call: Call) -> Reply {
    let (summary, _, unreachable) = pages::summary::read(&call.console).await;
    let complete = !summary.is_partial() && unreachable.is_empty();
    Ok(json!({"items": summary.groups, "complete": complete, "unreadable": unreadable(&unreachable)}))
}

fn unreadable(services: &[(String, String)]) -> Value {
    services.iter().map(|(service, error)| json!({"service": service, "error": error})).collect()
}
