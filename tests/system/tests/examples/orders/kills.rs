//! Orders while one process after another is killed with its own work in flight, the payment provider fails at one
//! request in five, records come twice and answers in another order.

use malote_testkit::{soak, wait::wait_until};
use serde_json::json;
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use system_tests::{
    Backend, Fault, SHORT_LEASES, Store, System, Transport,
    orders::{self, SERVICES, open_sagas},
    redelivery::{Duplicator, reorder_answers},
};

/// More orders are sent when no more than this are under way: customers who do not get through are no test.
const MAX_OPEN: usize = 12;

struct Plan {
    /// Kills that meet work of the killed process; the five processes take turns.
    kills: usize,
    /// Orders before each kill.
    burst: usize,
    settings: &'static [(&'static str, &'static str)],
}

/// No step of a saga times out, so the result does not depend on the machine's speed.
const SHORT: Plan =
    Plan { kills: 5, burst: 8, settings: &[("MALOTE_PROVIDER_MS", "500"), ("MALOTE_PAYMENT_ASKS", "2")] };

/// Timeouts, late answers and expired reservations do happen. A machine that stands still for long leaves sagas stuck.
const LONG: Plan = Plan {
    kills: 30,
    burst: 34,
    settings: &[
        ("MALOTE_PROVIDER_MS", "500"),
        ("MALOTE_ANSWER_MS", "5000"),
        ("MALOTE_PAYMENT_ANSWER_MS", "3000"),
        ("MALOTE_PAYMENT_ASKS", "6"),
        ("MALOTE_RESERVATION_MS", "30000"),
    ],
};

#[tokio::test(flavor = "multi_thread")]
async fn a_few_orders_end_well_while_each_process_is_killed() {
    Box::pin(run(Backend::files(), &SHORT)).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make soak"]
async fn soak_every_order_ends_well_while_processes_are_killed_on_files() {
    Box::pin(repeat(Store::Sqlite, Transport::Embedded)).await;
}

mod own_broker {
    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    async fn a_few_orders_end_well_while_each_process_is_killed_on_servers() {
        let Some(backend) = Backend::new(Store::OwnPostgres, Transport::Kafka) else { return };
        Box::pin(run(backend, &SHORT)).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "make soak"]
    async fn soak_every_order_ends_well_while_processes_are_killed_on_servers() {
        Box::pin(repeat(Store::OwnPostgres, Transport::Kafka)).await;
    }
}

/// Runs the long plan, and again until the time of the soak is over.
async fn repeat(store: Store, transport: Transport) {
    let end = Instant::now() + soak::duration(Duration::ZERO);
    while let Some(backend) = Backend::new(store, transport) {
        Box::pin(run(backend, &LONG)).await;
        if Instant::now() >= end {
            return;
        }
    }
}

/// Whether one of the open sagas waits for a process.
fn waits_for(open: &BTreeMap<String, usize>, process: &str) -> bool {
    match process {
        "order" => !open.is_empty(),
        "provider" => open.contains_key("billing"),
        service => open.contains_key(service),
    }
}

/// A retry is progress too: each restart delays the timers, so a refused refund may take minutes to use up its attempts.
async fn history_length(system: &System) -> i64 {
    system.db("order").await.number("SELECT count(*) FROM malote.saga_log").await
}

async fn run(backend: Backend, plan: &Plan) {
    let roles = [&["provider"], SERVICES].concat();
    let mut system = System::start(backend, &roles, &[SHORT_LEASES, plan.settings].concat()).await;
    let faults = json!({"seed": 7, "error_percent": 7, "slow_percent": 5, "slow_ms": 250, "lose_percent": 5,
                        "timeout_percent": 4, "timeout_ms": 1_000});
    orders::set_provider_faults(&system, faults).await;
    let stock = orders::fill_stock(&system, plan.kills * plan.burst).await;
    let (duplicator, mut load) = (Duplicator::start(&system.backend), orders::load(&system));
    let (mut hits, mut kills, mut reordered) = (0, 0, 0);
    while hits < plan.kills {
        let victim = roles[hits % roles.len()];
        let open = async || open_sagas(&system).await;
        let progress = async || (open().await, history_length(&system).await);
        wait_until("few orders are open", progress, |(open, _)| open.values().sum::<usize>() <= MAX_OPEN).await;
        load.send(plan.burst);
        let state = async || (load.sent() - load.served().len(), open().await);
        let (_, open) = wait_until(&format!("{victim} has work, or all work is done"), state, |(unserved, open)| {
            waits_for(open, victim) || (*unserved == 0 && open.is_empty())
        })
        .await;
        if open.is_empty() {
            continue;
        }
        system.inject(Fault::Kill(victim));
        kills += 1;
        // what it was asked is still asked: the kill has met it
        hits += usize::from(waits_for(&open_sagas(&system).await, victim));
        if victim == "order" {
            reordered += reorder_answers(&system.backend).await;
        }
        system.repair(Fault::Kill(victim)).await;
        orders::take_back_unwanted(&system, &load.served()).await;
    }
    let accepted = load.finish().await;
    orders::until_idle(&system).await;
    let returned = orders::take_back_unwanted(&system, &accepted).await;
    let repeated = duplicator.stop().await;
    println!(
        "{hits} of {kills} kills met work; {repeated} records repeated, {reordered} reordered, {returned} returns"
    );
    orders::assert_consistent(&system, &accepted, stock).await;
}
