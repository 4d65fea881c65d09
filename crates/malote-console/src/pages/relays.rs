//! Who publishes, and who handles.

use super::{
    layout,
    live::{self, Snapshot},
    overview::number,
    sanitize,
    visit::Visit,
};
use crate::{facts::Publisher, text::age};
use axum::response::Response;
use malote::{
    Clock as _, SystemClock,
    inspect::{ConsumerProcess, ConsumerStatus},
};
use maud::{Markup, html};
use std::collections::BTreeSet;

pub(super) async fn page(visit: Visit) -> Response {
    let (live, silent) = live::numbers(&visit.console).await;
    let body = html! {
        (layout::heading("Processes", "Relays publish what a service writes; consumers handle what it receives."))
        (layout::silent(&silent))
        section.panel {
            h2 { "Relays" }
            div.wide tabindex="0" role="region" aria-label="Relays" { table {
                thead { tr { th { "Service" } th { "State" } th { "Published by" } th.number { "Unpublished" } th.number { "Oldest" } th.number { "Position" } } }
                tbody { @for service in &live { @for publisher in &service.processes.publishers { (relay_row(service, publisher)) } } }
            } }
        }
        section.panel {
            h2 { "Consumers" }
            div.wide tabindex="0" role="region" aria-label="Consumers" { table {
                thead { tr { th { "Consumer" } th { "State" } th { "Processes" } th.number { "Dead letters" } th.number { "Held keys" } th.number { "Parked" } th.number { "Backlog" } th.number { "Oldest" } } }
                tbody { @for service in &live { @for name in consumers(service) { (consumer_row(service, name)) } } }
            } }
        }
    };
    visit.page("/relays", "Processes", "", &body)
}

fn relay_row(service: &Snapshot, publisher: &Publisher) -> Markup {
    let outbox = &service.status.outbox;
    // none of a table that malote did not make
    let relay = service.status.relays.iter().find(|relay| relay.name == publisher.relay);
    let process = publisher.process.as_ref().map(ToString::to_string);
    let process = process.or_else(|| relay?.incarnation.map(|who| who.to_string()));
    html! {
        tr {
            th scope="row" { (sanitize(&service.name)) @if publisher.relay != service.name { " " small { (sanitize(&publisher.relay)) } } }
            td { (layout::running(service.processes.runs)) }
            td {
                @if !publisher.leads { (layout::signed("badge bad", "✕", "nobody")) @if process.is_some() { " last: " } }
                @if let Some(process) = &process { (sanitize(process)) } @else if publisher.leads { (layout::signed("badge good", "✓", "yes")) }
            }
            @if let Some(relay) = relay {
                (number(outbox.pending, false))
                td.number { (outbox.oldest_seconds.map_or_else(|| "–".into(), age)) }
                td.number { (relay.high) }
            } @else { @for _ in 0..3 { td.number { "–" } } }
        }
    }
}

/// Those of which something waits, and the service's own in any case.
fn consumers(service: &Snapshot) -> BTreeSet<&str> {
    let waits = service.status.consumers.iter().map(|consumer| consumer.name.as_str());
    waits
        .chain(service.backlogs.iter().map(|backlog| backlog.consumer.as_str()))
        .chain([service.name.as_str()])
        .collect()
}

fn consumer_row(service: &Snapshot, name: &str) -> Markup {
    let status = service.status.consumers.iter().find(|consumer| consumer.name == name);
    let backlog = service.backlogs.iter().find(|backlog| backlog.consumer == name);
    let processes = if name == service.name { &service.consumers[..] } else { &[] };
    let silent = |process: &ConsumerProcess| (SystemClock.now() - process.seen).as_seconds_f64().max(0.0);
    let of = |of: fn(&ConsumerStatus) -> u64| status.map_or(0, of);
    html! {
        tr {
            th scope="row" { (sanitize(name)) @if name != service.name { " " small { "of " (sanitize(&service.name)) } } }
            td { (layout::running(service.processes.runs)) }
            td {
                @if processes.is_empty() { "–" }
                @for process in processes {
                    div { (sanitize(&process.host)) " pid " (process.pid) " " small { "seen " (age(silent(process))) " ago" } }
                }
            }
            (number(of(|status| status.dead), true))
            (number(of(|status| status.held_keys), true))
            (number(of(|status| status.parked_messages), true))
            @if service.is_down() { td.number { "?" } } @else { (number(backlog.map_or(0, |of| of.messages), false)) }
            td.number { (backlog.map_or_else(|| "–".into(), |backlog| age(backlog.oldest_seconds))) }
        }
    }
}
