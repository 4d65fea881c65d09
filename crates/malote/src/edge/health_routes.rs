//! The liveness, readiness and metrics endpoints.

use super::{Body, Problem};
use crate::health::{Health, State};
use axum::{
    Router, extract,
    response::{IntoResponse, Response},
    routing::get,
};
use http::StatusCode;
use serde_json::{Map, json};

pub(super) const PATHS: [&str; 3] = ["/health", "/ready", "/metrics"];

/// Returns routes to merge into a service's router.
///
/// `/health` succeeds while the process is alive. `/ready` reports the state of every part of the runtime, with 503 if
/// one is not ready. `/metrics` exists if [`metrics::install`](crate::telemetry::metrics::install) was called or
/// telemetry was initialised beforehand.
pub fn health_routes(health: Health) -> Router {
    let routes = Router::new().route(PATHS[0], get(alive)).route(PATHS[1], get(ready)).with_state(health);
    #[cfg(feature = "metrics-prometheus")]
    if let Some(metrics) = crate::telemetry::metrics::installed() {
        return routes.route(PATHS[2], get(render_metrics).with_state(metrics));
    }
    routes
}

async fn alive(extract::State(health): extract::State<Health>) -> Response {
    if health.needs_restart() {
        let detail = "Overdue attempts hold all of the application's capacity; restart it.";
        return Problem::new(StatusCode::SERVICE_UNAVAILABLE, detail).into_response();
    }
    Body(json!({"status": "alive"})).into_response()
}

async fn ready(extract::State(health): extract::State<Health>) -> Response {
    let parts: Map<_, _> = health.parts().into_iter().map(|(part, state)| (part, state_name(&state).into())).collect();
    if health.is_ready() {
        return Body(json!({"status": "ready", "parts": parts})).into_response();
    }
    let detail = "Not every part is at work; `parts` says which, and the log says why.";
    let problem = Problem::new(StatusCode::SERVICE_UNAVAILABLE, detail).with("parts", parts);
    let held_back = health.held_back_for_clients();
    if held_back.is_empty() { problem } else { problem.with("held_back", held_back) }.into_response()
}

/// The state as one word. Reasons go to the log only, because they may reveal internals.
fn state_name(state: &State) -> &'static str {
    match state {
        State::Starting => "starting",
        State::Working => "working",
        State::Standby => "standby",
        State::Failing(_) => "failing",
    }
}

#[cfg(feature = "metrics-prometheus")]
async fn render_metrics(extract::State(metrics): extract::State<crate::telemetry::metrics::Metrics>) -> Response {
    ([(http::header::CONTENT_TYPE, crate::telemetry::metrics::CONTENT_TYPE)], metrics.render()).into_response()
}
