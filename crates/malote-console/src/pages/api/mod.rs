//! The JSON API.
//!
//! ```text
//!   request ─▶ token ─▶ operation ─▶ right ─▶ parameters, body ─▶ handler ─▶ JSON without passwords
//! ```
//!
//! The table in `operations.rs` drives routing, validation and the OpenAPI document. Cookies and proxy headers are
//! ignored, so another site cannot make a browser call the API.

mod actions;
mod body;
mod consumers;
mod lists;
mod openapi;
mod operations;
mod parameters;
mod problem;
mod reconciliation;
mod schemas;
mod views;

pub(super) use problem::Problem;

use super::Console;
use crate::{
    access::Visitor,
    operate::{facts::Service, secrets::redacted},
};
use axum::{
    Json,
    extract::{Path, Request, State, rejection::PathRejection},
    http::{StatusCode, header},
    response::{IntoResponse as _, Response},
};
use malote::inspect::Permission;
use parameters::Parameters;
use serde_json::{Map, Value};
use std::{sync::Arc, time::Duration};

pub(super) const ROOT: &str = "/api/v1";
/// Longer than any `wait`, and shorter than nginx's default timeout.
const TIMEOUT: Duration = Duration::from_secs(55);

/// The fields that hold keys, IDs and types. Callers pass them to actions, so they are never altered.
const IDENTIFIERS: &str = "correlation_id definition event first_event id key last_event name samples signal signals topic \
                           type unindexed what";
/// The fields that may hold an application's JSON, whose own field names say nothing.
const PAYLOADS: [&str; 4] = ["command", "payload", "reply", "state"];

type Reply = Result<Value, Problem>;

/// An authenticated and validated request.
struct Call {
    console: Arc<Console>,
    caller: Visitor,
    /// The `{id}` of the path.
    id: String,
    query: Parameters,
    body: Map<String, Value>,
}

impl Call {
    fn service(&self, name: &str) -> Result<&Service, Problem> {
        let services = &self.console.services;
        services.iter().find(|service| service.name == name).ok_or_else(|| {
            let known = Vec::from_iter(services.iter().map(|service| service.name.as_str())).join(", ");
            Problem::not_found(format!("unknown service {name:?}; expected one of: {known}"))
        })
    }

    /// The service of the query, or else all, ordered by name.
    fn services(&self) -> Result<Vec<&Service>, Problem> {
        let mut services = match self.query.text("service") {
            Some(name) => vec![self.service(&name)?],
            None => self.console.services.iter().collect(),
        };
        services.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(services)
    }
}

fn require(caller: &Visitor, right: Permission) -> Result<(), Problem> {
    if caller.may(right) { Ok(()) } else { Err(Problem::forbidden(right)) }
}

/// Handles every request below [`ROOT`].
pub(super) async fn handle(
    State(console): State<Arc<Console>>,
    path: Result<Path<String>, PathRejection>,
    request: Request,
) -> Result<Response, Problem> {
    let credentials =
        request.headers().get(header::AUTHORIZATION).and_then(|value| value.to_str().ok()?.split_once(' '));
    let bearer = credentials.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));
    let caller = bearer.and_then(|(_, token)| console.access.bearer(token)).ok_or_else(Problem::unauthorized)?;
    if console.access.is_outdated() {
        return Err(Problem::unavailable("the users file is missing or invalid; see the console's log"));
    }
    let path = path.map(|Path(path)| format!("/{path}")).unwrap_or_default();
    let response = tokio::time::timeout(TIMEOUT, dispatch(console, caller, &path, request)).await;
    response.map_err(|_| Problem::unavailable(format!("no result within {TIMEOUT:?}")))?
}

async fn dispatch(console: Arc<Console>, caller: Visitor, path: &str, request: Request) -> Result<Response, Problem> {
    let (operation, id) = operations::find(request.method().as_str(), path)?;
    require(&caller, operation.right())?;
    let query = Parameters::parse(request.uri().query().unwrap_or_default(), operation.parameters)?;
    let body = if operation.request.is_some() { body::read(request).await? } else { Map::new() };
    let mut document = (operation.handler)(Call { console, caller, id: id.to_owned(), query, body }).await?;
    redact_prose(&mut document);
    let run = document["id"].as_str().filter(|_| operation.status == StatusCode::ACCEPTED);
    let location = run.map(|id| [(header::LOCATION, format!("{ROOT}/actions/{id}"))]);
    Ok((operation.status, location, Json(document)).into_response())
}

/// Applies [`redact`] to all but the [`IDENTIFIERS`].
fn redact_prose(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(redact_prose),
        Value::Object(fields) => {
            for (name, field) in fields {
                let is_text = field.is_string() || field.get(0).is_some_and(Value::is_string);
                if PAYLOADS.contains(&name.as_str()) {
                    redact(field);
                } else if !(is_text && IDENTIFIERS.split(' ').any(|known| known == name.as_str())) {
                    redact_prose(field);
                }
            }
        }
        _ => redact(value),
    }
}

/// Removes passwords, as the pages do. JSON within a string, such as a payload, stays valid.
pub(super) fn redact(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(redact),
        Value::Object(fields) => fields.values_mut().for_each(redact),
        Value::String(text) if redacted(text) != *text => {
            *text = match serde_json::from_str::<Value>(text) {
                Ok(mut nested) => {
                    redact(&mut nested);
                    nested.to_string()
                }
                Err(_) => redacted(text),
            };
        }
        _ => {}
    }
}
