//! The operations of the API. A released one is never renamed or removed.

use super::{
    Call, Problem, Reply, actions, consumers,
    lists::{self, List},
    openapi,
    parameters::{
        Format::{self, Age, Cause, Flag, Integer, OneOf, RequiredText, Text, Time},
        Parameter,
    },
    reconciliation, views,
};
use crate::operate::acts::control::Switch;
use axum::http::{StatusCode, header};
use malote::inspect::Permission;
use malote_core::BoxFuture;

type Handler = fn(Call) -> BoxFuture<'static, Reply>;

#[derive(Clone, Copy)]
pub(super) struct Operation {
    pub method: &'static str,
    pub path: &'static str,
    pub id: &'static str,
    pub summary: &'static str,
    pub parameters: &'static [&'static [Parameter]],
    /// The names of the schemas.
    pub request: Option<&'static str>,
    pub response: &'static str,
    pub status: StatusCode,
    pub handler: Handler,
}

const fn get(path: &'static str, response: &'static str, handler: Handler) -> Operation {
    let status = StatusCode::OK;
    Operation { method: "GET", path, id: "", summary: "", parameters: &[], request: None, response, status, handler }
}

const fn post(
    path: &'static str,
    request: Option<&'static str>,
    response: &'static str,
    handler: Handler,
) -> Operation {
    Operation { method: "POST", request, ..get(path, response, handler) }
}

impl Operation {
    const fn named(self, id: &'static str, summary: &'static str) -> Self {
        Self { id, summary, ..self }
    }

    const fn query(self, parameters: &'static [&'static [Parameter]]) -> Self {
        Self { parameters, ..self }
    }

    const fn status(self, status: StatusCode) -> Self {
        Self { status, ..self }
    }

    /// A handler may require more.
    pub fn right(&self) -> Permission {
        if self.method == "GET" { Permission::View } else { Permission::Act }
    }

    /// If the path matches, returns its `{id}`, or an empty string.
    fn matches<'p>(&self, path: &'p str) -> Option<&'p str> {
        match self.path.split_once("{id}") {
            Some((before, after)) => path.strip_prefix(before)?.strip_suffix(after).filter(|id| !id.contains('/')),
            None => (self.path == path).then_some(""),
        }
    }
}

const SERVICE: &[Parameter] = &[("service", Text, "Only this service")];
const PAGE: &[Parameter] = &[
    ("limit", Integer(1, 1000), "The maximum number of items; 100 by default"),
    ("cursor", Text, "The `next` of the previous page"),
];
pub(super) const PERIOD: &[Parameter] =
    &[("since", Time, "At or after this time"), ("until", Time, "Before this time")];
pub(super) const MESSAGE: &[Parameter] = &[
    ("type", Text, "The event type"),
    ("topic", Text, "The topic"),
    ("key", Text, "The whole ordering key, or a saga's business key"),
    ("event", Text, "The whole event ID or correlation ID"),
];
pub(super) const FAILURE: &[Parameter] = &[
    ("by", Text, "The consumer (`NAME`) or relay (`relay NAME`) that failed"),
    ("class", Format::CLASS, "The class of the last failure"),
];
pub(super) const CAUSE: &[Parameter] = &[("cause", Cause, "The `cause_name` of a failure group")];
pub(super) const SAGA: &[Parameter] = &[
    ("definition", Text, "The name of the saga definition"),
    ("version", Format::COUNT, "The version of the saga definition"),
    ("at_step", Text, "A waiting or failed step"),
    ("older_than_seconds", Format::COUNT, "Sagas idle for longer than this"),
];
const LIMITS: &[Parameter] = &[
    ("max_age", Age, "The maximum age of a waiting message, such as `5m`"),
    ("max_dead", Format::COUNT, "The maximum number of dead letters per service; 0 by default"),
    ("max_stuck", Format::COUNT, "The maximum number of stuck sagas and flows per service; 0 by default"),
];
const FLOWS: &[Parameter] = &[
    ("state", OneOf(|| vec!["needs_person", "retrying", "overdue"]), "The state"),
    ("outcome", OneOf(|| vec!["completed", "failed", "unfinished", "unknown"]), "The outcome"),
    ("service", Text, "The publisher of one of the flow's events"),
    ("type", Text, "The type of one of the flow's events"),
];
const SEARCH: &[Parameter] = &[("value", RequiredText, "The whole value of a searchable field")];
const FLOW: &[Parameter] = &[
    ("id", RequiredText, "An ordering key, an event, correlation or saga ID, or a unique prefix"),
    ("payload", Flag, "Include masked payloads and failure details; requires the right `payload`"),
];
const AUDIT: &[Parameter] = &[
    ("key", Text, "The target's ordering key, event ID or saga ID"),
    ("actor", Text, "The operator, or the name of a token"),
    ("action", Text, "The action as listed, such as `saga retry`"),
];
const WAIT: &[Parameter] = &[("wait_seconds", Integer(0, 30), "Wait up to this long for the run to end")];

pub(super) const OPERATIONS: &[Operation] = &[
    get("/status", "Status", |call| Box::pin(views::status(call)))
        .named("getStatus", "Get the state of all services, and the findings")
        .query(&[LIMITS]),
    get("/flows", "FlowPage", |call| Box::pin(views::flows(call)))
        .named("listFlows", "List flows, most recently changed first")
        .query(&[FLOWS, PERIOD, PAGE]),
    get("/flows/search", "FlowMatches", |call| Box::pin(views::search(call)))
        .named("searchFlows", "Find flows by a searchable field; requires the right `payload`")
        .query(&[SEARCH, PAGE]),
    get("/flow", "Flow", |call| Box::pin(views::flow(call)))
        .named("getFlow", "Get the history and the pending work of a flow")
        .query(&[FLOW]),
    get("/failures", "FailureGroups", |call| Box::pin(views::failures(call)))
        .named("listFailureGroups", "Group dead letters, stuck sagas and parked messages by cause"),
    get("/dead-letters", "DeadLetterPage", |call| Box::pin(lists::page(call, List::Dead)))
        .named("listDeadLetters", "List dead letters by ID")
        .query(&[SERVICE, MESSAGE, FAILURE, CAUSE, PERIOD, PAGE]),
    get("/parked", "ParkedMessagePage", |call| Box::pin(lists::page(call, List::Parked)))
        .named("listParkedMessages", "List parked messages by key")
        .query(&[SERVICE, MESSAGE, FAILURE, CAUSE, PERIOD, PAGE]),
    get("/outbox", "OutboxEventPage", |call| Box::pin(lists::page(call, List::Outbox)))
        .named("listOutboxEvents", "List outbox events by position")
        .query(&[SERVICE, MESSAGE, &[("pending", Flag, "If true, only unpublished events")], PERIOD, PAGE]),
    get("/scheduled", "ScheduledMessagePage", |call| Box::pin(lists::page(call, List::Scheduled)))
        .named("listScheduledMessages", "List scheduled messages, earliest first")
        .query(&[SERVICE, PAGE]),
    get("/sagas", "SagaPage", |call| Box::pin(lists::page(call, List::Sagas)))
        .named("listSagas", "List sagas by ID")
        .query(&[
            SERVICE,
            &[("status", Format::SAGA_STATUS, "The status"), ("key", Text, "The business key")],
            SAGA,
            CAUSE,
            PAGE,
        ]),
    get("/incidents", "IncidentPage", |call| Box::pin(lists::page(call, List::Incidents)))
        .named("listIncidents", "List open incidents by ID")
        .query(&[SERVICE, PAGE]),
    get("/reconciliation", "Reconciliation", |call| Box::pin(reconciliation::latest(call)))
        .named("getReconciliation", "Get this console's latest result of each reconciliation rule")
        .query(&[&[("payload", Flag, "Include masked values; requires the right `payload`")]]),
    get("/audit", "AuditEntryPage", |call| Box::pin(lists::page(call, List::Audit)))
        .named("listAuditEntries", "List audit entries, newest first")
        .query(&[SERVICE, AUDIT, PERIOD, PAGE]),
    post("/actions/preview", Some("PreviewRequest"), "Preview", |call| Box::pin(actions::preview(call)))
        .named("previewAction", "Count and sample the rows that an action would change"),
    post("/actions", Some("ActionRequest"), "Run", |call| Box::pin(actions::start(call)))
        .named("startAction", "Start an action in the background")
        .query(&[WAIT])
        .status(StatusCode::ACCEPTED),
    get("/actions", "Runs", |call| Box::pin(async move { Ok(actions::list(&call)) }))
        .named("listActions", "List this console's running and recent actions, newest first"),
    get("/actions/{id}", "Run", |call| Box::pin(actions::progress(call)))
        .named("getAction", "Get the progress or the result of an action")
        .query(&[WAIT]),
    post("/actions/{id}/stop", None, "Run", |call| Box::pin(actions::stop(call)))
        .named("stopAction", "Stop an action after its current batch")
        .query(&[WAIT]),
    post("/consumers/pause", Some("PauseRequest"), "PauseResult", |call| {
        Box::pin(consumers::switch(call, Switch::Pause))
    })
    .named("pauseConsumer", "Pause a consumer, or one of its types"),
    post("/consumers/resume", Some("PauseRequest"), "PauseResult", |call| {
        Box::pin(consumers::switch(call, Switch::Resume))
    })
    .named("resumeConsumer", "Resume a consumer, or one of its types"),
    get("/openapi.json", "OpenApi", |call| Box::pin(async move { Ok(openapi::document(&call.console.base_path)) }))
        .named("getOpenApi", "Get this document"),
];

/// Returns the operation and the `{id}` of its path. The first path that matches wins.
pub(super) fn find<'p>(method: &str, path: &'p str) -> Result<(&'static Operation, &'p str), Problem> {
    let found = OPERATIONS.iter().find_map(|operation| Some((operation.path, operation.matches(path)?)));
    let (route, id) = found.ok_or_else(|| Problem::not_found("unknown route; /api/v1/openapi.json lists all"))?;
    let operations = || OPERATIONS.iter().filter(|operation| operation.path == route);
    let method = if method == "HEAD" { "GET" } else { method };
    operations().find(|operation| operation.method == method).map(|operation| (operation, id)).ok_or_else(|| {
        let allowed = Vec::from_iter(operations().map(|operation| operation.method)).join(", ");
        Problem::new(StatusCode::METHOD_NOT_ALLOWED, format!("this route takes {allowed}"))
            .with_header(header::ALLOW, &allowed)
    })
}
