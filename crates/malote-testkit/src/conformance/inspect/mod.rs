//! What every store lets operators see and do.
//!
//! Each function is one promise of [`malote_core::inspect::Inspect`]; it takes a fresh, migrated store. An
//! adapter runs them all as tests of their own by [`inspect_conformance!`](crate::inspect_conformance).

mod acts;
#[doc(hidden)]
pub mod batches;
mod counting;
mod flow;
mod redrive;
mod stuck;

pub use self::{acts::*, flow::*, redrive::*, stuck::*};
pub use super::former_names::inspect::*;

use super::{
    messages::{CONSUMER, LONG, all, dead, deliver, dies, envelope, letter, of_key, waits},
    store::{WallClock, commit, sealer},
    support::{cursor, relay_at, until_some},
};
use bytes::Bytes;
use malote_core::{
    Admission, Clock, DeadLetter, GivenUpBy, History, LaneState, RawRecord, ServiceStore, Transaction,
    inspect::{Filter, LookupField, RowKind, Severity, Status},
    wire,
};
use std::time::Duration;

/// Makes a test of each promise. `$open` is an `async fn() -> Option<impl ServiceStore>` that gives a fresh,
/// migrated store, or `None` where its server cannot be had.
#[macro_export]
macro_rules! inspect_conformance {
    ($open:path) => {
        $crate::inspect_conformance! { @each $open:
            status_tells_what_waits
            outbox_rows_are_found
            what_was_refused_is_not_published
            what_a_process_says_of_itself_replaces_what_was_said_before
            parked_messages_are_found
            dead_letters_are_found_with_their_record
            what_became_of_events_is_told
            how_it_failed_is_told_after_a_message_was_handled
            deadlines_are_found_by_key
            payloads_are_read
            a_request_is_found_by_its_key
            a_flow_that_does_not_end_in_time_is_told
            flows_of_one_key_follow_each_other
            the_end_of_a_flow_leaves_alone_what_begins_with_it
            a_flow_may_begin_with_what_was_scheduled
            what_a_release_may_have_ended_that_does_not_notice_is_not_told
            old_flows_go
            a_redriven_message_keeps_its_id_and_its_history
            a_stale_letter_is_refused_and_audited
            a_letter_comes_back_in_front_of_what_waits
            a_message_that_is_being_handled_counts_as_newer
            letters_of_a_key_come_back_in_their_order
            letters_that_are_redriven_one_by_one_keep_their_order
            a_letter_that_dies_again_keeps_its_place
            a_held_key_is_let_go_beside_another
            a_held_key_is_let_go_with_its_letter_in_front
            a_redrive_is_spread_over_time
            actions_find_the_inbox_rows_of_any_day
            letters_of_a_relay_are_sent_again
            a_discarded_letter_lets_its_key_go
            an_act_is_found_by_the_key_of_the_event_and_of_its_lane
            the_next_attempt_can_be_made_now
            a_retry_is_of_what_is_in_front_and_may_be_repeated
            acts_of_people_are_found
            what_was_published_is_sent_again_under_its_id
            what_consumers_may_have_forgotten_is_not_sent_again_unasked
            an_erased_key_is_nowhere
            an_act_without_a_name_or_a_reason_is_refused
            a_dry_run_changes_nothing
            a_healthy_store_has_no_fault
        }
    };
    (@each $open:path: $($name:ident)+) => {
        $(#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
        async fn $name() {
            if let Some(store) = $open().await {
                $crate::conformance::inspect::$name(store).await;
            }
        })+
    };
}

/// Like [`inspect_conformance!`](crate::inspect_conformance), for the batches of malote's own stores.
#[doc(hidden)]
#[macro_export]
macro_rules! batch_conformance {
    ($open:path) => {
        $crate::batch_conformance! { @each $open:
            batches_take_a_fixed_number_of_statements
            an_interrupted_redrive_loses_and_repeats_nothing
            dead_letters_ahead_of_a_parked_message_stay_together
            staleness_is_judged_by_position
            a_redrive_into_a_claimed_run_is_refused
            large_records_are_split_over_transactions
            pages_continue_after_their_cursors
            a_pending_saga_request_is_not_repeated
        }
    };
    (@each $open:path: $($name:ident)+) => {
        $(#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
        async fn $name() {
            if let Some(store) = $open().await {
                Box::pin($crate::conformance::inspect::batches::$name(store)).await;
            }
        })+
    };
}

/// The status counts what is unpublished, parked, dead and scheduled, and gives the age of the oldest.
pub async fn status_tells_what_waits<S: ServiceStore>(store: S) {
    let status = store.status().await.unwrap();
    assert_eq!((status.outbox.pending, status.outbox.last, status.consumers.len()), (0, 0, 0));
    assert_eq!((status.outbox.oldest_seconds, status.scheduled_late_seconds), (None, None), "nothing has no age");
    assert_eq!(status.tables.0, status.tables.1);
    dies(&store, &envelope("z"), "never").await;
    let status = store.status().await.unwrap();
    assert_eq!((status.consumers[0].dead, status.consumers[0].oldest_parked_seconds), (1, None));
    commit(&store, &["a", "b", "c"]).await;
    let who = relay_at(&store, cursor(2, &[(1, 1)])).await.who;
    // a lease like another, and no relay that is far behind
    store.take_lease("janitor ledger", who, LONG).await.unwrap();
    let (first, other) = (envelope("k"), envelope("l"));
    waits(&store, &first, LONG).await;
    deliver(&store, &envelope("k")).await;
    dies(&store, &other, "never").await;
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.schedule(Duration::ZERO.into(), envelope("m")).await.unwrap();
    tx.schedule(LONG.into(), envelope("m")).await.unwrap();
    let refused = letter(GivenUpBy::Relay("ledger".into()), &envelope("n"), History::default(), 1, "too large");
    store.set_aside(&mut tx, &refused).await.unwrap();
    tx.commit().await.unwrap();

    let is_late = |status: &Status| status.scheduled_late_seconds.is_some();
    let status = until_some("a timer is due", &store, move |store| async move {
        Some(store.status().await.unwrap()).filter(is_late)
    })
    .await;
    assert_eq!((status.outbox.pending, status.outbox.last, status.outbox.gaps), (2, 3, 1), "{status:?}");
    assert_eq!(status.outbox.oldest, Some(("thing.happened.v1".into(), "a".into())));
    assert!(status.outbox.oldest_seconds.is_some_and(|age| (0.0..600.0).contains(&age)));
    let [relay] = &*status.relays else { panic!("{:?}", status.relays) };
    assert_eq!((relay.name.as_str(), relay.incarnation, relay.high, relay.gaps), ("ledger", Some(who.0), 2, 1));
    assert!(relay.lease_seconds.is_some_and(|left| left > 500.0));
    let consumer = &status.consumers[0];
    assert_eq!((consumer.name.as_str(), consumer.parked_keys, consumer.parked_messages), (CONSUMER, 1, 2));
    assert_eq!((consumer.held_keys, consumer.dead, status.relay_dead, status.scheduled), (0, 2, 1, 2));
    assert!(consumer.oldest_parked_seconds.is_some());
    assert!(status.scheduled_late_seconds.is_some_and(|late| late >= 0.0));
    let scheduled = store.scheduled(10).await.unwrap();
    assert_eq!(scheduled.len(), 2);
    assert!(scheduled[0].due_at < scheduled[1].due_at && scheduled[0].key == "m");
}

/// By key, by number, by event, and by whether they are published.
pub async fn outbox_rows_are_found<S: ServiceStore>(store: S) {
    commit(&store, &["a", "b", "a"]).await;
    relay_at(&store, cursor(2, &[])).await;
    let found =
        async |filter: Filter| store.outbox(&filter, 10).await.unwrap().iter().map(|row| row.seq).collect::<Vec<_>>();
    assert_eq!(found(all()).await, [1, 2, 3]);
    assert_eq!(found(of_key("a")).await, [1, 3]);
    assert_eq!(found(Filter { pending: true, ..all() }).await, [3]);
    assert_eq!(found(Filter { ids: Some(vec![2]), ..all() }).await, [2]);
    assert_eq!(
        found(Filter { kind: Some("thing.happened.v1".into()), topic: Some("no".into()), ..all() }).await,
        [0; 0]
    );
    assert_eq!(found(Filter { until: Some(WallClock.now() - chrono::Days::new(1)), ..all() }).await, [0; 0]);
    assert_eq!(found(Filter { class: Some("final".into()), ..all() }).await, [0; 0]);
    for (filter, most, positions) in [(all(), 2, &[3, 2][..]), (of_key("a"), 9, &[3, 1])] {
        let newest = store.newest(&filter, most).await.unwrap();
        assert_eq!(newest.iter().map(|row| row.seq).collect::<Vec<_>>(), positions);
    }
    let rows = store.outbox(&all(), 1).await.unwrap();
    assert_eq!(rows.len(), 1);
    assert!(rows[0].published && rows[0].payload_bytes > 0);
    assert_eq!(found(Filter { event: Some(rows[0].id.clone()), ..all() }).await, [1]);
}

/// Parked messages are listed in the order of their lanes; only a head has a due time.
pub async fn parked_messages_are_found<S: ServiceStore>(store: S) {
    let (first, mut second, other) = (envelope("k"), envelope("k"), envelope("a"));
    second.correlation_id = Some("order-17".into());
    waits(&store, &first, LONG).await;
    assert_eq!(deliver(&store, &second).await, LaneState::Busy);
    waits(&store, &other, LONG).await;
    let rows = store.parked(&all(), 10).await.unwrap();
    let whats: Vec<&str> = rows.iter().map(|row| row.what.as_str()).collect();
    assert_eq!(whats, [other.id.to_string(), first.id.to_string(), second.id.to_string()]);
    let shown: Vec<_> = rows.iter().map(|row| (row.attempts, row.due_at.is_some(), row.class.as_deref())).collect();
    assert_eq!(shown, [(1, true, Some("transient")), (1, true, Some("transient")), (0, false, None)]);
    assert_eq!(rows[0].error.as_deref(), Some("away"));
    for (filter, count) in [
        (of_key("k"), 2),
        (Filter { by: Some(CONSUMER.into()), ..all() }, 3),
        (Filter { by: Some("nobody".into()), ..all() }, 0),
        (Filter { event: Some(second.id.to_string()), ..all() }, 1),
        (Filter { event: second.correlation_id.clone(), ..all() }, 1),
        (Filter { class: Some("transient".into()), ..all() }, 2),
    ] {
        assert_eq!(store.parked(&filter, 10).await.unwrap().len(), count, "{filter:?}");
    }
    let id = second.id.to_string();
    for (beginning, whole) in [("order-1", "order-17"), (&id[..35], &id)] {
        assert_eq!(store.complete(RowKind::Parked, LookupField::Event, beginning, 9).await.unwrap(), [whole]);
    }
}

/// Settings replace all earlier ones of their prefix, and leave similar prefixes alone.
pub async fn what_a_process_says_of_itself_replaces_what_was_said_before<S: ServiceStore>(store: S) {
    let said = |all: &[(&str, i64)]| all.iter().map(|(name, value)| ((*name).to_owned(), *value)).collect::<Vec<_>>();
    store.keep_settings("pid_", &said(&[("pid_1", 1), ("pid_2", 2)])).await.unwrap();
    store.keep_settings("pid:", &said(&[("pid:1", 7)])).await.unwrap();
    store.keep_settings("pid_", &said(&[("pid_3", 4), ("pid_2", 3)])).await.unwrap();
    assert_eq!(store.settings("pid_").await.unwrap(), said(&[("pid_2", 3), ("pid_3", 4)]));
    store.keep_settings("pid_", &[]).await.unwrap();
    assert_eq!(store.settings("pid").await.unwrap(), said(&[("pid:1", 7)]));
}

/// Rows that the transport refused or that are unreadable do not count as published. Their dead letters name the event.
pub async fn what_was_refused_is_not_published<S: ServiceStore>(store: S) {
    commit(&store, &["a", "b", "c", "d"]).await;
    let refused = letter(GivenUpBy::Relay("ledger".into()), &envelope("a"), History::default(), 1, "too large");
    let refused = DeadLetter { offset: Some(1), ..refused };
    let unreadable = DeadLetter {
        what: "outbox row 2".into(),
        admission: None,
        kind: None,
        topic: String::new(),
        key: None,
        offset: Some(2),
        record: RawRecord::default(),
        ..refused.clone()
    };
    let mut tx = store.begin(sealer()).await.unwrap();
    store.set_aside(&mut tx, &refused).await.unwrap();
    store.set_aside(&mut tx, &unreadable).await.unwrap();
    tx.commit().await.unwrap();
    relay_at(&store, cursor(3, &[])).await;

    let rows = store.outbox(&all(), 10).await.unwrap();
    assert_eq!(rows.iter().map(|row| row.published).collect::<Vec<_>>(), [false, false, true, false]);
    assert_eq!(store.refused(&[1, 2, 3, 4]).await.unwrap(), [1, 2]);
    let pending = store.outbox(&Filter { pending: true, ..all() }, 10).await.unwrap();
    assert_eq!(pending.iter().map(|row| row.seq).collect::<Vec<_>>(), [4]);
    let letters = dead(&store, &all()).await;
    let listed: Vec<_> = letters.iter().map(|row| (row.kind.as_deref(), &*row.topic, row.key.as_deref())).collect();
    let kind = "thing.happened.v1";
    assert_eq!(listed, [(Some(kind), &*letters[0].topic, Some("a")), (Some(kind), &*rows[1].topic, Some("b"))]);
}

/// A dead letter is found by each filter, and keeps its whole record.
pub async fn dead_letters_are_found_with_their_record<S: ServiceStore>(store: S) {
    let envelope = envelope("k");
    dies(&store, &envelope, "no such account").await;
    let unreadable = DeadLetter {
        what: "things partition 1 offset 2".into(),
        admission: None,
        kind: None,
        key: None,
        correlation_id: None,
        trace: None,
        record: RawRecord { key: None, headers: Vec::new(), payload: Some(Bytes::from_static(b"\0\xff")) },
        ..letter(GivenUpBy::Consumer(CONSUMER.into()), &envelope, History::default(), 1, "not a CloudEvent")
    };
    let mut tx = store.begin(sealer()).await.unwrap();
    store.set_aside(&mut tx, &unreadable).await.unwrap();
    store.set_aside(&mut tx, &unreadable).await.unwrap();
    tx.commit().await.unwrap();

    let rows = dead(&store, &all()).await;
    assert_eq!(rows.len(), 2);
    let (row, whole) = store.dead_letter(rows[0].id).await.unwrap().unwrap();
    assert_eq!((row.by.as_str(), row.class.as_str(), row.newer), ("consumer ledger", "final", 0));
    assert_eq!(whole.record, wire::encode(&envelope));
    assert_eq!((whole.admission, whole.history.entries().len()), (Some(Admission::of(&envelope)), 1));
    assert_eq!((row.partition, row.offset, row.attempts, row.holds_key), (Some(3), Some(17), 1, false));
    assert!(row.trace.is_some() && row.correlation_id == envelope.correlation_id && row.payload_bytes.is_some());
    assert_eq!(store.dead_letter(rows[1].id).await.unwrap().unwrap().1.record, unreadable.record);
    assert!(store.dead_letter(i64::MAX).await.unwrap().is_none());
    for (filter, count) in [
        (of_key("k"), 1),
        (Filter { by: Some("consumer ledger".into()), ..all() }, 2),
        (Filter { by: Some("relay ledger".into()), ..all() }, 0),
        (Filter { kind: Some("thing.happened.v1".into()), ..all() }, 1),
        (Filter { event: envelope.correlation_id.clone(), ..all() }, 1),
        (Filter { since: Some(WallClock.now() + chrono::Days::new(1)), ..all() }, 0),
    ] {
        assert_eq!(dead(&store, &filter).await.len(), count, "{filter:?}");
    }
}

/// The doctor finds clock and tables in order, and explains each finding.
pub async fn a_healthy_store_has_no_fault<S: ServiceStore>(store: S) {
    commit(&store, &["a"]).await;
    let findings = store.doctor().await.unwrap();
    assert!(findings.len() >= 3 && findings.iter().all(|finding| !finding.says.is_empty()), "{findings:?}");
    for what in ["clock", "tables"] {
        let found = findings.iter().find(|finding| finding.what == what);
        assert!(found.is_some_and(|found| found.grade == Severity::Fine), "{what}: {findings:?}");
    }
}
