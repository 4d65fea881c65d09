//! Leaves one saga at each point. Its key names the point.

use super::{
    application::{Fault, Script, TABLES},
    hotel::*,
};
use crate::common::*;
use malote::inspect::{Filter, Inspect};
use serde_json::json;
use std::future::pending;

/// The bookings that start first. From ten nights on, one needs an approval.
const NIGHTS: [(&str, u32); 19] = [
    ("ended", 2),
    ("approved-early", 10),
    ("step", 2),
    ("step-cancelled", 2),
    ("overdue", 2),
    ("effect", 2),
    ("effect-cancelled", 2),
    ("pivot", 2),
    ("after-pivot", 2),
    ("step-undo", 2),
    ("effect-undo", 2),
    ("dead", 2),
    ("unapproved", 10),
    ("approved", 10),
    ("never-approved", 10),
    ("cancelled", 10),
    ("asleep", 2),
    ("deferred", 2),
    ("replied", 2),
];

fn script() -> Script {
    let mut script = Script::from_iter(RETRIED.map(|(subject, function)| (subject, function, Fault::Fails)));
    script.extend([
        ("step-undo", "authorize", Fault::Refuses),
        ("effect-undo", "capture", Fault::Refuses),
        ("dead", "reserve", Fault::Rejects),
        ("deferred", "capture", Fault::Defers),
        ("replied", "capture", Fault::Defers),
        ("in-flight", "authorize", Fault::Hangs),
    ]);
    script
}

async fn book(hotel: &Hotel, booking: &str, nights: u32) {
    let state = json!({"booking": booking, "nights": nights, "delayed": booking == "asleep", "amount": 0});
    assert!(hotel.start(BOOKING, state).await);
}

pub async fn fill(url: &str) {
    let hotel = Hotel::open(url).await;
    for statement in TABLES.into_iter().chain(["UPDATE malote_log.log SET retention = '100 years'"]) {
        hotel.store.execute(statement).await;
    }
    let running = start(hotel.runtime(script(), 20)).await;
    for (booking, nights) in NIGHTS {
        book(&hotel, booking, nights).await;
    }
    assert!(hotel.start(TOUR, json!({"booking": "group", "guests": ["ana", "bia", "caio"], "seats": {}})).await);
    until_attempts(&hotel, 1).await;
    retry(&hotel, None).await;
    until_attempts(&hotel, 2).await;
    fill_waits(&hotel).await;
    running.stop().await;
    crash_in_an_effect(&hotel).await;

    // these stay in the outbox
    book(&hotel, "started", 2).await;
    hotel.approve("approved").await;
    hotel.cancel("cancelled").await;
    hotel.cancel("step-cancelled").await;
    assert_eq!(hotel.send_receipt("replied").await, "sent");

    // Their backoff is over. That of the cancelled step is not, or its retry would race with the cancellation.
    for message in hotel.store.parked(&Filter::default(), 99).await.unwrap() {
        if !message.lane.key.starts_with("step-cancelled ") {
            retry(&hotel, Some(message.lane.key)).await;
        }
    }
}

/// Ends the backoff of one lane, or of all.
async fn retry(hotel: &Hotel, key: Option<String>) {
    assert!(hotel.store.retry_now(&audit(), &Filter { key, ..Filter::default() }, false).await.unwrap().done > 0);
}

/// Waits until each function of [`RETRIED`] has failed so often, and is parked again.
async fn until_attempts(hotel: &Hotel, attempts: u32) {
    let query = format!("SELECT count(*) FROM malote.parked WHERE attempts = {attempts} AND begun = 0");
    hotel.store.until_count(&query, RETRIED.len() as i64).await;
}

/// Brings the sagas to their waits, and interrupts three whose functions are parked.
async fn fill_waits(hotel: &Hotel) {
    hotel.approve("approved-early").await;
    hotel.cancel("effect-cancelled").await;
    let deadline =
        "UPDATE malote.scheduled SET due_at = malote.clock() WHERE key = malote.saga_id('booking', 'overdue')::text";
    hotel.store.execute(deadline).await;
    for booking in ["unapproved", "approved", "never-approved", "cancelled"] {
        hotel.until(booking, "running approval").await;
    }
    for (booking, standing) in [
        ("ended", "completed"),
        ("asleep", "running delay"),
        ("dead", "stuck reserve"),
        ("overdue", "stuck reserve"),
        ("effect-cancelled", "compensating authorize"),
    ] {
        hotel.until(booking, standing).await;
    }
    let store = &hotel.store;
    store.until_count("SELECT count(reference) FROM malote.operation", 2).await;
    store.until_count("SELECT count(*) FROM malote.saga WHERE key = 'approved-early' AND legs LIKE '%ana%'", 1).await;
    // the cancelled effect's compensation
    store.until_count("SELECT count(*) FROM malote.parked WHERE attempts = 0", 1).await;
    store.until_count("SELECT count(failure_detail) FROM malote.parked", RETRIED.len() as i64).await;
    store.until_count("SELECT count(failure_detail) FROM malote.dead", 1).await;
}

/// The provider has got the call, and its command stays unacknowledged in the log.
async fn crash_in_an_effect(hotel: &Hotel) {
    book(hotel, "in-flight", 2).await;
    // with the default timing, whose leases end within seconds
    let runtime = hotel.runtime(script(), 20);
    let crashing = tokio::spawn(async move { runtime.run_until(pending::<()>()).await });
    let store = &hotel.store;
    store
        .until_count("SELECT count(*) FROM public.call WHERE booking = 'in-flight' AND function = 'authorize'", 1)
        .await;
    store
        .until_count("SELECT max(high) FROM malote.relay", store.count("SELECT max(seq) FROM malote.outbox").await)
        .await;
    crashing.abort();
    let _ = crashing.await;
}
