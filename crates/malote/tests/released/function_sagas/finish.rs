//! Today's sidecar continues the sagas of functions that a release has left.

use super::{
    application::{Fault, Script},
    hotel::*,
};
use crate::{common::*, release::*, service::LONGEST_WAIT};
use malote::{
    inspect::{Filter, Inspect, Redrive},
    saga::{SagaAction, id_for_key},
};
use malote_core::internal::failure_details::FailureDetail;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Each booking, its standing in the dump, the functions that have yet to be called for it, and its end.
const BOOKINGS: [(&str, &str, &str, &str); 21] = [
    ("ended", "completed", "", "completed"),
    ("started", "running", "price reserve authorize capture confirm", "completed"),
    // functions that are retried
    ("approved-early", "running price", "price reserve authorize capture confirm", "completed"),
    ("step", "running reserve", "reserve authorize capture confirm", "completed"),
    ("effect", "running authorize", "authorize capture confirm", "completed"),
    ("in-flight", "running authorize", "authorize capture confirm", "completed"),
    ("pivot", "running capture", "capture confirm", "completed"),
    ("after-pivot", "running confirm", "confirm", "completed"),
    ("overdue", "stuck reserve", "reserve authorize capture confirm", "completed"),
    ("dead", "stuck reserve", "reserve authorize capture confirm", "completed"),
    // compensations that are retried
    ("step-undo", "compensating reserve", "reserve.undo price.undo", "compensated"),
    ("effect-undo", "compensating authorize", "authorize.undo reserve.undo price.undo", "compensated"),
    // a cancelled step is skipped, but an effect may have reached its provider
    ("step-cancelled", "running reserve", "reserve.undo price.undo", "compensated"),
    ("effect-cancelled", "compensating authorize", "authorize authorize.undo reserve.undo price.undo", "compensated"),
    // waits
    ("unapproved", "running approval", "capture confirm", "completed"),
    ("approved", "running approval", "capture confirm", "completed"),
    ("never-approved", "running approval", "authorize.undo reserve.undo price.undo", "compensated"),
    ("cancelled", "running approval", "authorize.undo reserve.undo price.undo", "compensated"),
    ("asleep", "running delay", "capture confirm", "completed"),
    ("deferred", "running capture", "confirm", "completed"),
    ("replied", "running capture", "confirm", "completed"),
];

/// The bookings that end only after a signal, a reply, an operator's action or their timer.
const WAITING: [&str; 5] = ["unapproved", "deferred", "dead", "asleep", "never-approved"];

/// A booking's state, once all its steps are done.
fn final_state(booking: &str) -> Value {
    let needs_approval = booking.contains("approved") || booking == "cancelled";
    let (nights, by) = if needs_approval { (10, Some("ana")) } else { (2, None) };
    let code = format!("code for {}", nights * 100);
    let receipt =
        if ["deferred", "replied"].contains(&booking) { "late receipt".into() } else { format!("receipt of {code}") };
    json!({"booking": booking, "nights": nights, "amount": nights * 100, "room": format!("room of {booking}"),
           "code": code, "by": by, "receipt": receipt})
}

fn fields(state: &Value, names: &[&str]) -> Value {
    names.iter().map(|name| (*name, state[*name].clone())).collect()
}

fn expected_input(booking: &str, function: &str) -> Value {
    let names: &[&str] = match function {
        "price" | "price.undo" | "reserve" => &["booking", "nights"],
        "authorize" => &["booking", "amount"],
        "capture" => &["booking", "code"],
        "confirm" => &["booking", "room", "receipt"],
        _ => &["booking"],
    };
    fields(&final_state(booking), names)
}

/// The restored database, and the position of the last call that the release has made.
async fn open(release: Release) -> Option<(Hotel, i64)> {
    let hotel = Hotel::open(&release.restore("function-sagas.sql").await?).await;
    let last_call = hotel.store.count("SELECT max(position)::int8 FROM public.call").await;
    Some((hotel, last_call))
}

/// The functions that were called for a booking after a position, with their inputs.
pub async fn calls(hotel: &Hotel, booking: &str, after: i64) -> Vec<(String, Value)> {
    let query = sqlx::query_as(
        "SELECT function, input FROM public.call WHERE booking = $1 AND position > $2 ORDER BY position",
    );
    let rows: Vec<(String, String)> = query.bind(booking).bind(after).fetch_all(hotel.store.pool()).await.unwrap();
    rows.into_iter().map(|(function, input)| (function, serde_json::from_str(&input).unwrap())).collect()
}

/// The types and payloads of a booking's end events.
async fn end_events(hotel: &Hotel, booking: &str) -> Vec<(String, Value)> {
    let query = "SELECT type, payload FROM malote.outbox
                  WHERE key = $1 AND type IN ('booking.confirmed.v1', 'booking.cancelled.v1', 'tour.booked.v1')";
    let rows: Vec<(String, Vec<u8>)> = sqlx::query_as(query).bind(booking).fetch_all(hotel.store.pool()).await.unwrap();
    rows.into_iter().map(|(kind, payload)| (kind, serde_json::from_slice(&payload).unwrap())).collect()
}

/// All calls of a function with one input have one idempotency key, under either release, and no other call has it.
pub async fn assert_keys_continue(hotel: &Hotel) {
    let query = sqlx::query_as("SELECT DISTINCT function || ' ' || input::jsonb, idempotency_key FROM public.call");
    let pairs: Vec<(String, String)> = query.fetch_all(hotel.store.pool()).await.unwrap();
    let (mut calls, mut keys) = (BTreeSet::new(), BTreeSet::new());
    for (call, key) in pairs {
        assert!(calls.insert(call.clone()), "{call} had two idempotency keys");
        assert!(keys.insert(key), "{call} had the idempotency key of another call");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sagas_of_functions_of_0_5_0_end_with_the_calls_that_remained() {
    Box::pin(end_all(V0_5_0)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sagas_of_functions_of_0_6_0_end_with_the_calls_that_remained() {
    Box::pin(end_all(V0_6_0)).await;
}

async fn end_all(release: Release) {
    let Some((hotel, last_call)) = open(release).await else { return };
    for (booking, standing, ..) in BOOKINGS {
        assert_eq!(hotel.standing(booking).await, standing, "{booking}");
    }
    assert!(!hotel.start(BOOKING, json!({"booking": "step", "nights": 2})).await);

    let running = start(hotel.runtime(Script::new(), 20)).await;
    for (booking, .., end) in BOOKINGS.into_iter().filter(|(booking, ..)| !WAITING.contains(booking)) {
        hotel.until(booking, end).await;
    }
    hotel.until("group", "completed").await;
    for (booking, standing, ..) in BOOKINGS.into_iter().filter(|(booking, ..)| WAITING.contains(booking)) {
        assert_eq!(hotel.standing(booking).await, standing, "{booking}");
    }
    hotel.approve("unapproved").await;
    assert_eq!([hotel.send_receipt("deferred").await, hotel.send_receipt("replied").await], ["sent", "duplicate"]);
    hotel.store.ask_deed(&audit(), id_for_key("booking", "dead"), &SagaAction::Retry { step: None }).await.unwrap();
    for booking in ["unapproved", "deferred", "dead"] {
        hotel.until(booking, "completed").await;
    }
    running.stop().await;

    // the stored timers fire
    hotel.store.advance_clock(LONGEST_WAIT).await;
    let running = start(hotel.runtime(Script::new(), 20)).await;
    hotel.until("asleep", "completed").await;
    hotel.until("never-approved", "compensated").await;
    hotel.store.until_count("SELECT (SELECT count(*) FROM malote.parked) + count(*) FROM malote.dead", 0).await;
    running.stop().await;

    assert_bookings_have_ended(&hotel, last_call).await;
    assert_tour_has_ended(&hotel, last_call).await;
    assert_keys_continue(&hotel).await;
    let repeated = "SELECT count(*) - count(DISTINCT (function, input::jsonb)) FROM public.committed";
    assert_eq!(hotel.store.count(repeated).await, 0, "no function commits twice");
}

async fn assert_bookings_have_ended(hotel: &Hotel, last_call: i64) {
    for (booking, _, functions, end) in BOOKINGS {
        let expected =
            functions.split_whitespace().map(|function| (function.to_owned(), expected_input(booking, function)));
        assert_eq!(calls(hotel, booking, last_call).await, Vec::from_iter(expected), "{booking}");
        let (kind, names): (_, &[&str]) = match end {
            "completed" => ("booking.confirmed.v1", &["booking", "amount", "room", "by", "receipt"]),
            _ => ("booking.cancelled.v1", &["booking"]),
        };
        assert_eq!(end_events(hotel, booking).await, [(kind.to_owned(), fields(&final_state(booking), names))]);
    }
    for (booking, reason) in [
        ("step-undo", "the card is declined"),
        ("effect-undo", "the card is declined"),
        ("step-cancelled", "the guest is ill"),
        ("effect-cancelled", "the guest is ill"),
        ("cancelled", "the guest is ill"),
    ] {
        let saga = hotel.read(booking).await;
        assert!(saga["reason"].as_str().unwrap().contains(reason), "{saga}");
    }
}

/// One guest had a seat, the next one's was retried beside the insurance, and the last one's was parked or queued behind it.
async fn assert_tour_has_ended(hotel: &Hotel, last_call: i64) {
    let mut calls = calls(hotel, "group", last_call).await;
    // the two steps run in parallel
    calls.sort_by(|one, other| one.0.cmp(&other.0));
    let seat = |guest: &str| ("seat".to_owned(), json!({"booking": "group", "guest": guest}));
    assert_eq!(calls, [("insure".to_owned(), json!({"booking": "group"})), seat("bia"), seat("caio")]);
    let seats = json!({"ana": "seat of ana", "bia": "seat of bia", "caio": "seat of caio"});
    let booked = json!({"booking": "group", "seats": seats, "policy": "policy of group"});
    assert_eq!(end_events(hotel, "group").await, [("tour.booked.v1".to_owned(), booked)]);
}

#[tokio::test(flavor = "multi_thread")]
async fn functions_that_still_fail_have_only_the_attempts_that_0_5_0_left_them() {
    Box::pin(use_up_the_attempts(V0_5_0)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn functions_that_still_fail_have_only_the_attempts_that_0_6_0_left_them() {
    Box::pin(use_up_the_attempts(V0_6_0)).await;
}

/// Two of three attempts are used, so one more failure makes a dead letter.
async fn use_up_the_attempts(release: Release) {
    let Some((hotel, last_call)) = open(release).await else { return };
    // a cancelled saga would close its dead letter
    let failing = Vec::from_iter(RETRIED.into_iter().filter(|(booking, _)| !booking.ends_with("-cancelled")));
    let script = failing.iter().map(|&(subject, function)| (subject, function, Fault::Fails)).collect();
    let store = &hotel.store;
    let running = start(hotel.runtime(script, 3)).await;
    store.until_count("SELECT count(*) FROM malote.dead WHERE attempts = 3", failing.len() as i64).await;
    let bookings = Vec::from_iter(BOOKINGS.into_iter().filter(|entry| failing.iter().any(|(key, _)| *key == entry.0)));
    for (booking, standing, functions, _) in &bookings {
        hotel.until(booking, &format!("stuck {}", standing.split_once(' ').unwrap().1)).await;
        let function = functions.split(' ').next().unwrap();
        let mut calls = calls(&hotel, booking, last_call).await;
        // the compensations of earlier steps go on
        calls.retain(|(called, _)| called == function);
        assert_eq!(calls, [(function.to_owned(), expected_input(booking, function))]);
    }
    running.stop().await;
    for letter in store.dead(&Filter::default(), 99).await.unwrap().iter().filter(|letter| letter.attempts == 3) {
        let history = serde_json::to_value(&letter.history).unwrap();
        let attempts = history.as_array().unwrap().iter().filter_map(|failure| failure["attempt"].as_u64());
        assert!(attempts.eq([1, 2, 3]), "{history}");
    }

    // the fix is deployed
    let redrive = Redrive { dry: false, per_second: 0, although_newer: true };
    store.redrive(&audit(), &Filter::default(), redrive).await.unwrap();
    let running = start(hotel.runtime(Script::new(), 3)).await;
    for (booking, .., end) in bookings {
        hotel.until(booking, end).await;
    }
    hotel.until("group", "completed").await;
    running.stop().await;
    assert_keys_continue(&hotel).await;
}

#[tokio::test]
async fn the_failures_of_the_functions_of_0_5_0_are_read_with_their_details() {
    Box::pin(read_failures(V0_5_0)).await;
}

#[tokio::test]
async fn the_failures_of_the_functions_of_0_6_0_are_read_with_their_details() {
    Box::pin(read_failures(V0_6_0)).await;
}

async fn read_failures(release: Release) {
    let Some((hotel, _)) = open(release).await else { return };
    let (store, all) = (&hotel.store, Filter::default());
    let mut failed = store.parked(&all, 99).await.unwrap();
    failed.retain(|message| message.attempts > 0);
    assert_eq!(failed.len(), RETRIED.len());
    for message in failed {
        let function = message.kind.as_ref().unwrap().split_once('.').unwrap().1;
        assert_eq!((message.attempts, message.error.as_deref()), (2, Some("Unavailable")), "{function}");
        assert_eq!(exception(&hotel, &message.what).await, [&format!("{function} is broken"), "", "hotel.py, line 7"]);
    }
    let [letter] = &store.dead(&all, 99).await.unwrap()[..] else { panic!("expected one dead letter") };
    assert_eq!((letter.attempts, letter.reason.as_str()), (1, "Invalid"));
    assert_eq!(exception(&hotel, &letter.what).await[0], "reserve is broken");
}

async fn exception(hotel: &Hotel, event: &str) -> Vec<String> {
    FailureDetail::list(&hotel.store, &[Uuid::parse_str(event).unwrap()]).await.unwrap()[0].lines()
}
