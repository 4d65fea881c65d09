//! Previews, starts and stops actions.

use super::{Call, Problem, Reply, body, parameters::Format, require};
use crate::{
    operate::actions::{self, Action, Request, RunStatus},
    pages::names::definitions,
};
use axum::http::StatusCode;
use malote::inspect::{AuditInfo, Permission};
use serde_json::{Value, json};
use std::time::Duration;
use tokio::time::{Instant, timeout_at};
use uuid::Uuid;

/// The audit log repeats the reason for each row.
pub(super) const MAX_REASON_CHARS: usize = 1000;

pub(super) async fn preview(call: Call) -> Reply {
    let mut request = request(&call)?;
    request.select.saga_names = definitions(&call.console, request.select.key.as_deref()).await;
    if call.body.contains_key("reason") {
        audit(&call, request.action.needs())?;
    }
    let store = call.service(&request.service)?.store().await.map_err(Problem::unavailable)?;
    let preview = Box::pin(actions::preview(store, &request)).await?;
    Ok(json!(preview))
}

pub(super) async fn start(call: Call) -> Reply {
    let mut request = request(&call)?;
    request.select.saga_names = definitions(&call.console, request.select.key.as_deref()).await;
    let audit = audit(&call, request.action.needs())?;
    let store = call.service(&request.service)?.shared_store().await.map_err(Problem::unavailable)?;
    let started = call.console.runs.start(store, request, audit);
    wait(&call, started.map_err(|busy| Problem::new(StatusCode::TOO_MANY_REQUESTS, busy))?).await
}

pub(super) fn list(call: &Call) -> Value {
    json!({"items": Vec::from_iter(call.console.runs.list().iter().map(document))})
}

pub(super) async fn progress(call: Call) -> Reply {
    let id = find(&call)?.id;
    wait(&call, id).await
}

pub(super) async fn stop(call: Call) -> Reply {
    let run = find(&call)?;
    require(&call.caller, run.request.action.needs())?;
    call.console.runs.stop(run.id);
    wait(&call, run.id).await
}

fn find(call: &Call) -> Result<RunStatus, Problem> {
    call.id.parse().ok().and_then(|id| call.console.runs.get(id)).ok_or_else(unknown_run)
}

fn unknown_run() -> Problem {
    Problem::not_found("unknown action: it may be on another replica, or no longer retained; see the audit log")
}

async fn wait(call: &Call, id: Uuid) -> Reply {
    let timeout = Duration::from_secs(call.query.get("wait_seconds").unwrap_or(0));
    let end = Instant::now() + timeout;
    let run = call.console.runs.wait(id, timeout).await.ok_or_else(unknown_run)?;
    let mut body = document(&run);
    if run.request.action == Action::SagaSignal {
        // an error status would suggest that nothing was sent
        body["signals"] = Box::pin(signals(call, &run, end)).await.into();
    }
    Ok(body)
}

/// The outcomes of a run's signals, once all are known or at `end`. `None` if they cannot be read.
async fn signals(call: &Call, run: &RunStatus, end: Instant) -> Option<Value> {
    let service = call.service(&run.request.service).ok()?;
    let store = service.store().await.ok()?;
    let mut watched = (*run.watched).clone();
    watched.await_saga_actions(store, Duration::ZERO, |_| {}).await.ok()?;
    timeout_at(end, watched.await_saga_actions(store, Duration::MAX, |_| {})).await.unwrap_or(Ok(())).ok()?;
    Some(
        watched
            .signals()
            .map(|(saga, outcome, says)| json!({"saga": saga, "outcome": outcome, "says": says}))
            .collect(),
    )
}

/// Omits the request's unset fields, so that it can be sent again.
fn document(run: &RunStatus) -> Value {
    let mut document = json!(run);
    for pointer in ["/request", "/request/select"] {
        if let Some(Value::Object(fields)) = document.pointer_mut(pointer) {
            fields.retain(|_, value| !body::is_empty(value) && value.as_bool() != Some(false));
        }
    }
    document
}

fn request(call: &Call) -> Result<Request, Problem> {
    // serde would also take an array for a struct, and a year that no store can compare
    let select = call.body.get("select").and_then(Value::as_object);
    let select = select.ok_or_else(|| Problem::invalid("select: expected an object such as {\"all\": true}"))?;
    for (name, format) in [("since", Format::Time), ("until", Format::Time), ("class", Format::CLASS)] {
        select.get(name).and_then(Value::as_str).map_or(Ok(()), |text| format.check(name, text))?;
    }
    let request: Request = without_reason(call)?;
    require(&call.caller, request.action.needs())?;
    request.check().map_err(Problem::invalid)?;
    Ok(request)
}

pub(super) fn without_reason<T: serde::de::DeserializeOwned>(call: &Call) -> Result<T, Problem> {
    let mut fields = call.body.clone();
    fields.remove("reason");
    body::decode(fields)
}

pub(super) fn audit(call: &Call, right: Permission) -> Result<AuditInfo, Problem> {
    let reason = call.body.get("reason").and_then(Value::as_str).unwrap_or_default();
    if reason.trim().is_empty() || reason.chars().count() > MAX_REASON_CHARS {
        return Err(Problem::invalid(format!("reason: expected 1 to {MAX_REASON_CHARS} characters for the audit log")));
    }
    call.caller.act(right, reason).ok_or_else(|| Problem::forbidden(right))
}
