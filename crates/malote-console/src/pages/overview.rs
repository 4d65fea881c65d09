//! What needs a person, and how everything stands.

use super::{
    Console,
    chart::{self, Traffic},
    failures,
    layout::{self, ago, flow_link},
    live::{self, Snapshot},
    sanitize,
    visit::Visit,
};
use crate::{
    failures::Group,
    text::{age, count},
};
use axum::response::Response;
use chrono::TimeDelta;
use futures::future::join;
use malote::{Clock as _, SystemClock, inspect::FlowRow, saga::Status};
use maud::{Markup, html};
use std::collections::BTreeMap;

/// How many flows of a kind are named.
const SAMPLES: usize = 3;
/// A backlog older than this, in seconds, gets a card.
const BEHIND: f64 = 30.0;

pub(super) async fn page(visit: Visit) -> Response {
    let ((live, silent), traffic) = join(live::ask(&visit.console), traffic(&visit.console)).await;
    let groups = failures::groups(&live);
    let (persons, retried): (Vec<_>, Vec<_>) = groups.iter().partition(|group| group.needs_person());
    let cards = html! {
        (down(&live))
        @for group in persons.iter().chain(&retried) { (failures::card(group, &visit)) }
        (late(&live))
        (behind(&live))
    };
    let body = html! {
        (layout::heading("Overview", "What needs attention, and how the services are doing."))
        (layout::silent(&silent))
        (figures(&live, &groups))
        (failures::cut(&live))
        @if !cards.0.is_empty() {
            section { h2 { "Needs attention" } div.cards { (cards) } }
        } @else if silent.is_empty() {
            section.calm { span aria-hidden="true" { "✓ " } "All clear: nothing is failing, stuck or overdue." }
        }
        div.columns {
            section.panel {
                h2 { "Events per minute" }
                @match &traffic { Ok(traffic) => (traffic.bars()), Err(why) => p.empty { (sanitize(why)) } }
            }
            section.panel { h2 { "Sagas by state" } (sagas(&live)) }
        }
        section.panel { h2 { "Services" } (services(&live, traffic.as_ref().ok())) }
    };
    visit.page("/", "Overview", "", &body)
}

/// Services without a running process: nothing of theirs fails, it only waits.
fn down(live: &[Snapshot]) -> Markup {
    html! {
        @for service in live.iter().filter(|service| service.is_down()) {
            article.card.bad {
                (layout::running(Some(false)))
                h3 { (sanitize(&service.name)) " is not running" }
                p.why { "Its process has stopped or is frozen. Messages wait until you restart it." }
                @if let Some(process) = service.processes.leader().filter(|process| !process.only_relay) {
                    p.facts { "Last process: " (sanitize(&process.to_string())) }
                }
            }
        }
    }
}

/// Consumers that run and do not keep up.
fn behind(live: &[Snapshot]) -> Markup {
    let running = live.iter().filter(|service| !service.is_down());
    html! {
        @for backlog in running.flat_map(|service| &service.backlogs).filter(|of| of.oldest_seconds > BEHIND) {
            article.card.warn {
                (layout::signed("badge warn", "…", "backlog"))
                h3 { (sanitize(&backlog.consumer)) " is " (age(backlog.oldest_seconds)) " behind" }
                p.why { "If this grows, look for slow calls or start more processes. After a crash, Kafka holds messages back until the session times out." }
                p.facts { strong { (count(backlog.messages, "message")) } " waiting" }
            }
        }
    }
}

/// Flows that have not ended in their time, by what they began with: nothing need have failed of them.
fn late(live: &[Snapshot]) -> Markup {
    let mut kinds = BTreeMap::<(&str, &str), Vec<&FlowRow>>::new();
    for service in live {
        service.late.iter().for_each(|flow| kinds.entry((&service.name, &flow.kind)).or_default().push(flow));
    }
    html! {
        @for ((service, kind), flows) in &kinds {
            article.card.warn {
                (layout::signed("badge warn", "!", "overdue"))
                h3 { (sanitize(service)) ": " (sanitize(kind)) }
                p.why { "No outcome within the deadline." }
                p.facts {
                    strong { (count(flows.len() as u64, "flow")) @if flows.len() >= live::MAX_ROWS as usize { " or more" } }
                    ", the oldest began " (ago(flows[0].begun_at)) " ago"
                }
                ul.samples { @for flow in flows.iter().take(SAMPLES) { li { (flow_link(&flow.key)) } } }
            }
        }
    }
}

/// The few numbers that say whether all is well.
fn figures(live: &[Snapshot], groups: &[Group]) -> Markup {
    let retried = groups.iter().filter(|one| !one.needs_person()).map(|one| one.count).sum::<u64>();
    let undecided = live.iter().map(Snapshot::undecided).sum::<u64>();
    let backlogs = || live.iter().flat_map(|service| &service.backlogs);
    let unhandled = backlogs().map(|backlog| backlog.messages).sum::<u64>();
    let unsent = live.iter().map(|service| service.status.outbox.pending).sum::<u64>();
    let late = backlogs().map(|backlog| backlog.oldest_seconds).fold(0.0, f64::max);
    let unsent_for = live.iter().filter_map(|service| service.status.outbox.oldest_seconds).fold(0.0, f64::max);
    let figure = |class: &str, to: &str, name: &str, count: u64, note: &str| {
        html! { li class=(if count > 0 { class } else { "" }) { a href=(to) { (name) strong { (count) } small { (note) } } } }
    };
    let oldest = |seconds: f64| if seconds > 0.0 { format!("oldest {}", age(seconds)) } else { "up to date".into() };
    // a service counts its backlog itself
    let late = if live.iter().any(Snapshot::is_down) { "or more: a service is down".into() } else { oldest(late) };
    html! {
        ul.figures {
            (figure("bad", "/failures", "Need a person", undecided, "dead letters, stuck sagas"))
            (figure("warn", "/failures", "Retrying", retried, "failed messages"))
            (figure("busy", "/relays", "Consumer backlog", unhandled, &late))
            (figure("busy", "/relays", "Not yet published", unsent, &oldest(unsent_for)))
        }
    }
}

async fn traffic(console: &Console) -> Result<Traffic, String> {
    let index = console.index.as_ref().ok_or("No event index. Start the console with --transport to keep one.")?;
    let now = SystemClock.now();
    let rates = index.rates(now - TimeDelta::hours(1)).await.map_err(|error| error.to_string())?;
    Ok(Traffic::new(now.timestamp() / 60, rates))
}

fn sagas(live: &[Snapshot]) -> Markup {
    let of = |status: Status| {
        let counts = live.iter().flat_map(|service| &service.status.sagas);
        counts.filter(|count| count.status == status).map(|count| count.count).sum::<u64>()
    };
    chart::ring(&Status::ALL.map(|status| (status, of(status))))
}

fn services(live: &[Snapshot], traffic: Option<&Traffic>) -> Markup {
    html! {
        div.wide tabindex="0" role="region" aria-label="Services" {
            table {
                thead { tr {
                    th { "Service" } th { "State" } th { "Events per minute" }
                    th.number { "Dead letters" } th.number { "Parked" } th.number { "Backlog" } th.number { "Oldest" }
                    th.number { "Unpublished" } th.number { "Scheduled" }
                } }
                tbody { @for service in live { (row(service, traffic)) } }
            }
        }
    }
}

fn row(service: &Snapshot, traffic: Option<&Traffic>) -> Markup {
    let sum = |of: fn(&malote::inspect::ConsumerStatus) -> u64| service.status.consumers.iter().map(of).sum::<u64>();
    let backlog: u64 = service.backlogs.iter().map(|backlog| backlog.messages).sum();
    let oldest = service.backlogs.iter().map(|backlog| backlog.oldest_seconds).fold(0.0, f64::max);
    html! {
        tr {
            th scope="row" { (sanitize(&service.name)) }
            td { (layout::running(service.processes.runs)) }
            td { @if let Some(line) = traffic.and_then(|of| of.sparkline(&service.name)) { (line) } @else { "–" } }
            (number(service.dead_letters(), true))
            (number(sum(|consumer| consumer.parked_messages), true))
            @if service.is_down() { td.number { "?" } } @else { (number(backlog, false)) }
            td.number { @if backlog > 0 { (age(oldest)) } @else { "–" } }
            (number(service.status.outbox.pending, false))
            (number(service.status.scheduled, false))
        }
    }
}

/// A number, marked where it should be nought.
pub(super) fn number(number: u64, should_be_none: bool) -> Markup {
    html! { td.number.marked[should_be_none && number > 0].faint[number == 0] { (number) } }
}
