//! The pages: rendered here, with hardly any script.
//!
//! ```text
//!   request ─▶ guard.rs: who asks, and may they? ─▶ one file a page ─▶ layout.rs ─▶ HTML
//!                                                      │ live.rs: what the services say now
//!                                                      └ story, index, acts
//! ```
//!
//! What comes from outside reaches a page through `sanitize` alone, and maud escapes it.

mod act;
mod audit;
mod chart;
mod control;
mod failures;
mod findings;
mod flow;
mod flows;
mod graph;
mod guard;
mod layout;
mod limit;
mod live;
mod login;
mod map;
mod overview;
mod payload;
mod progress;
mod relays;
mod sagas;
mod serve;
mod timeline;
mod trace;
mod verify;
mod visit;

pub use payload::Masks;
pub use serve::{HTTP, listen, serve};
pub use trace::TraceUrl;

use crate::{access::Access, facts::Service, index::Index, secrets::redacted, story::plain_command, text::plain};
use axum::{
    Router,
    http::{StatusCode, header},
    response::Response,
    routing::{MethodRouter, get, post},
};
use malote::{Transport, inspect::Permission, snapshot::BrokerAccess, topology::Topology};
use maud::Markup;
use std::{sync::Arc, time::Duration};

/// Writes a command for a shell; see [`story::Command`](crate::story::Command).
pub type Command = Box<dyn Fn(&str, Option<&str>) -> String + Send + Sync>;

/// The console's data sources and access rules.
pub struct Console {
    services: Vec<Service>,
    index: Option<Index>,
    topology: Topology,
    broker: BrokerAccess,
    access: Access,
    command: Command,
    masks: Masks,
    trace_url: Option<TraceUrl>,
    latest: act::RecentActs,
    verification: Option<crate::verify::Latest>,
    /// Replaces the time for which a page waits for a service or an act.
    timeout: Option<Duration>,
}

impl Console {
    /// A console for these services, with their index of events and their topology.
    pub fn new(services: Vec<Service>, index: Option<Index>, topology: Topology, access: Access) -> Self {
        let (command, masks, latest) = (Box::new(plain_command), Masks::default(), act::RecentActs::default());
        let broker = BrokerAccess::None;
        Self {
            services,
            index,
            topology,
            broker,
            access,
            command,
            masks,
            trace_url: None,
            latest,
            verification: None,
            timeout: None,
        }
    }

    /// Sets how suggested commands are written.
    #[must_use]
    pub fn with_command(self, command: Command) -> Self {
        Self { command, ..self }
    }

    /// Sets the transport from which the broker's state, consumer lag and partition owners are read.
    #[must_use]
    #[doc(hidden)]
    pub fn with_transport(self, transport: Option<Arc<dyn Transport>>) -> Self {
        Self { broker: transport.map_or(BrokerAccess::None, BrokerAccess::Transport), ..self }
    }

    /// Sets the fields of payloads that are hidden.
    #[must_use]
    pub fn with_masks(self, masks: Masks) -> Self {
        Self { masks, ..self }
    }

    /// Where a flow's link to its trace leads; without it the page shows the trace's id.
    #[must_use]
    pub fn with_trace_url(self, trace_url: Option<TraceUrl>) -> Self {
        Self { trace_url, ..self }
    }

    /// Sets the background verification whose results are shown.
    #[doc(hidden)]
    #[must_use]
    pub fn with_verification(self, verification: Option<crate::verify::Latest>) -> Self {
        Self { verification, ..self }
    }

    /// For malote's own tests: how long a page waits for a service or an act.
    #[doc(hidden)]
    #[must_use]
    pub fn with_timeout(self, timeout: Duration) -> Self {
        Self { timeout: Some(timeout), ..self }
    }
}

/// A path, the right that it needs, and who answers.
type Route = (&'static str, Option<Permission>, MethodRouter<Arc<Console>>);

fn routes() -> Vec<Route> {
    let asset =
        |kind: &'static str, text: &'static str| get(move || async move { ([(header::CONTENT_TYPE, kind)], text) });
    vec![
        ("/", Some(Permission::View), get(overview::page)),
        ("/flows", Some(Permission::View), get(flows::page)),
        ("/flow", Some(Permission::View), get(flow::page)),
        ("/payload", Some(Permission::ViewPayload), get(payload::page)),
        ("/failures", Some(Permission::View), get(failures::page)),
        ("/sagas", Some(Permission::View), get(sagas::page)),
        ("/map", Some(Permission::View), get(map::page)),
        ("/relays", Some(Permission::View), get(relays::page)),
        ("/verify", Some(Permission::View), get(verify::page)),
        ("/audit", Some(Permission::View), get(audit::page)),
        // some acts need more, see `Verb::needs`
        ("/act", Some(Permission::Act), get(act::plan).post(act::submit)),
        ("/control", Some(Permission::Act), get(control::plan).post(control::submit)),
        ("/done", Some(Permission::View), get(act::done)),
        ("/login", None, get(login::page).post(login::log_in)),
        ("/logout", None, post(login::log_out)),
        ("/console.css", None, asset("text/css; charset=utf-8", include_str!("console.css"))),
        ("/console.svg", None, asset("image/svg+xml", include_str!("console.svg"))),
        ("/console.js", None, asset("text/javascript; charset=utf-8", include_str!("console.js"))),
    ]
}

/// All paths.
pub fn paths() -> Vec<&'static str> {
    routes().into_iter().map(|(path, ..)| path).collect()
}

/// The pages.
pub fn router(console: Console) -> Router {
    let console = Arc::new(console);
    let mut router = Router::new();
    for (path, needs, answers) in routes() {
        let guard = axum::middleware::from_fn_with_state((console.clone(), needs), guard::admit);
        router = router.route(path, answers.route_layer(axum::middleware::map_response(explained)).route_layer(guard));
    }
    let check_host = axum::middleware::from_fn_with_state(console.clone(), guard::check_host);
    router
        .fallback(async || failed(StatusCode::NOT_FOUND, "There is no such page."))
        .with_state(console)
        .layer(check_host)
}

/// A page in place of the bare text with which axum rejects a parameter.
async fn explained(response: Response) -> Response {
    let kind = response.headers().get(header::CONTENT_TYPE);
    match response.status() {
        StatusCode::BAD_REQUEST if !kind.is_some_and(|kind| kind.as_bytes().starts_with(b"text/html")) => {
            failed(StatusCode::BAD_REQUEST, "A parameter of this address is missing or not valid.")
        }
        _ => response,
    }
}

/// Text from outside: without passwords, and without characters that nobody sees.
fn sanitize(text: &str) -> String {
    plain(&redacted(text))
}

fn failed(status: StatusCode, why: &str) -> Response {
    layout::error(status, why, &Markup::default())
}
