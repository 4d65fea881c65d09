//! Operator actions: redrive, discard, retry, replay and erase. Each is audited in its own transaction.

use crate::conformance::{
    messages::{
        AT_ONCE, CONSUMER, LONG, act, admit, all, claim, dead, deliver, dies, envelope, gives_up, handled, head, lane,
        letter, of_key, waits,
    },
    parking::settle_last,
    store::{WallClock, commit, sealer},
    support::{committed, cursor, outbox_after, relay_at},
};
use chrono::{TimeZone as _, Utc};
use malote_core::{
    Admission, AttemptOutcome, Class, Clock, DeadLetter, Envelope, GivenUpBy, History, LaneState, RawRecord,
    ServiceStore, Transaction,
    inspect::{AuditFilter, AuditInfo, Filter, ONLY_FOR, Redrive, Replay},
    internal::operator::Operator,
    wire,
};
use std::time::Duration;

/// A redelivery would be skipped, and the event's key is free.
async fn assert_settled<S: ServiceStore>(store: &S, envelope: &Envelope) {
    let mut tx = store.begin(sealer()).await.unwrap();
    assert!(!admit(store, &mut tx, envelope).await, "it is not handled when it comes again");
    assert_eq!(store.lanes(&mut tx, CONSUMER, &[lane(envelope)]).await.unwrap(), [LaneState::Free]);
    tx.rollback().await.unwrap();
}

/// Fail, dead letter, redrive, fail again, redrive, succeed: one id, every attempt in the history, one effect.
pub async fn a_redriven_message_keeps_its_id_and_its_history<S: ServiceStore>(store: S) {
    let envelope = envelope("k");
    dies(&store, &envelope, "first").await;
    let first = dead(&store, &all()).await.remove(0);
    assert_eq!(store.redrive(&act(), &all(), AT_ONCE).await.unwrap().done, 1);
    assert_eq!(dead(&store, &all()).await.len(), 0);

    let again = head(&store).await;
    assert_eq!((again.what.clone(), again.admission), (envelope.id.to_string(), Some(Admission::of(&envelope))));
    assert_eq!((again.attempts, again.age), (1, Duration::ZERO), "its attempts count anew");
    assert_eq!(wire::decode(&again.lane.topic, &again.record).unwrap(), envelope, "nothing that came with it is lost");
    gives_up(&store, &again, "second", false).await;
    let second = dead(&store, &all()).await.remove(0);
    assert_eq!((second.what.as_str(), second.key.as_deref()), (first.what.as_str(), Some("k")));
    assert_eq!(second.first_at.timestamp_millis(), first.first_at.timestamp_millis());

    assert_eq!(store.redrive(&act(), &all(), AT_ONCE).await.unwrap().done, 1);
    let last = head(&store).await;
    let whys: Vec<(&str, &str)> = last.history.entries().iter().map(|e| (e.what.as_str(), e.why.as_str())).collect();
    let redriven = ("redriven", "ana: the bank is back");
    assert_eq!(whys, [("final", "first"), redriven, ("transient", "second"), redriven]);
    settle_last(&store, &last, AttemptOutcome::Done).await;
    assert_settled(&store, &envelope).await;
    let acts = store.audit(10).await.unwrap();
    assert_eq!(acts.len(), 2);
    assert!(acts.iter().all(|a| [&a.act, &a.actor, &a.reason] == ["redrive", "ana", "the bank is back"]));
    assert!(acts[0].target.contains(&envelope.id.to_string()));
}

/// Apply v1, give v2 up, apply v3, redrive v2: it is not handled, and it is written down that it was asked for.
pub async fn a_stale_letter_is_refused_and_audited<S: ServiceStore>(store: S) {
    assert_eq!(deliver(&store, &envelope("k")).await, LaneState::Free);
    let second = envelope("k");
    dies(&store, &second, "no such account").await;
    assert_eq!(deliver(&store, &envelope("k")).await, LaneState::Passing);
    assert_eq!(deliver(&store, &envelope("l")).await, LaneState::Free);
    assert_eq!(dead(&store, &all()).await[0].newer, 1);

    let dry = store.redrive(&act(), &all(), Redrive { dry: true, ..AT_ONCE }).await.unwrap();
    let acted = store.redrive(&act(), &all(), AT_ONCE).await.unwrap();
    assert_eq!((dry, acted.done, acted.refused.len()), (acted.clone(), 0, 1));
    assert!(acted.refused[0].stale && acted.refused[0].why.contains("discard"), "{acted:?}");
    assert_eq!(claim(&store).await.len(), 0, "nothing waits");
    assert_eq!(dead(&store, &all()).await.len(), 1);
    let audit = store.audit(10).await.unwrap();
    assert_eq!((audit.len(), audit[0].outcome.as_str()), (1, "stale"));

    let although = Redrive { although_newer: true, ..AT_ONCE };
    assert_eq!(store.redrive(&act(), &all(), although).await.unwrap().done, 1);
    assert_eq!(handled(&store).await, [second.id.to_string()]);
}

/// Redriven dead letters keep their order, and later messages queue behind them.
pub async fn letters_of_a_key_come_back_in_their_order<S: ServiceStore>(store: S) {
    let letters = [envelope("k"), envelope("other"), envelope("k"), envelope("k")];
    for letter in &letters {
        dies(&store, letter, "never").await;
    }
    let acted = store.redrive(&act(), &of_key("k"), AT_ONCE).await.unwrap();
    assert_eq!((acted.done, acted.refused.len()), (3, 0));
    let later = envelope("k");
    assert_eq!(deliver(&store, &later).await, LaneState::Busy);
    let expected = [&letters[0], &letters[2], &letters[3], &later].map(|envelope| envelope.id.to_string());
    assert_eq!(handled(&store).await, expected);
    assert_eq!(dead(&store, &all()).await.len(), 1);
}

/// Messages for a held key wait, and follow its dead letter after the redrive.
pub async fn a_held_key_is_let_go_with_its_letter_in_front<S: ServiceStore>(store: S) {
    let (first, second, third) = (envelope("k"), envelope("k"), envelope("k"));
    waits(&store, &first, Duration::ZERO).await;
    assert_eq!(deliver(&store, &second).await, LaneState::Busy);
    gives_up(&store, &head(&store).await, "for good", true).await;
    assert_eq!(deliver(&store, &third).await, LaneState::Busy, "a held key takes nothing");
    assert_eq!(claim(&store).await.len(), 0);
    let status = store.status().await.unwrap();
    assert_eq!((status.consumers[0].held_keys, status.consumers[0].parked_messages), (1, 2));
    let rows = dead(&store, &all()).await;
    assert!(rows[0].holds_key);
    assert!(store.parked(&all(), 10).await.unwrap().iter().all(|row| row.held && row.due_at.is_none()));
    assert_eq!(store.redrive(&act(), &all(), AT_ONCE).await.unwrap().done, 1);
    assert_eq!(handled(&store).await, [&first, &second, &third].map(|envelope| envelope.id.to_string()));
    let mut tx = store.begin(sealer()).await.unwrap();
    assert_eq!(store.lanes(&mut tx, CONSUMER, &[lane(&first)]).await.unwrap(), [LaneState::Free]);
}

/// A redrive with a rate gives its keys different due times, so that it causes no retry storm.
pub async fn a_redrive_is_spread_over_time<S: ServiceStore>(store: S) {
    for key in ["a", "b", "c"] {
        dies(&store, &envelope(key), "never").await;
        dies(&store, &envelope(key), "never").await;
    }
    let slowly = Redrive { per_second: 1, ..AT_ONCE };
    assert_eq!(store.redrive(&act(), &all(), slowly).await.unwrap().done, 6);
    let rows = store.parked(&all(), 10).await.unwrap();
    let due: Vec<_> = rows.iter().filter_map(|row| row.due_at).collect();
    assert_eq!(due.len(), 3, "one a key");
    for pair in due.windows(2) {
        assert!(pair[1] - pair[0] >= chrono::TimeDelta::milliseconds(900), "{due:?}");
    }
}

/// A relay's dead letters go back to the outbox under their own id. Unreadable ones are refused.
pub async fn letters_of_a_relay_are_sent_again<S: ServiceStore>(store: S) {
    let envelope = envelope("k");
    let by = GivenUpBy::Relay("ledger".into());
    let unreadable = DeadLetter {
        what: "outbox row 7".into(),
        record: RawRecord::default(),
        ..letter(by.clone(), &envelope, History::default(), 1, "the headers cannot be read")
    };
    let record = RawRecord { payload: Some("no event".into()), ..RawRecord::default() };
    let damaged = DeadLetter { what: "outbox row 8".into(), record, ..unreadable.clone() };
    let mut tx = store.begin(sealer()).await.unwrap();
    for dead in [&letter(by, &envelope, History::default(), 1, "too large"), &unreadable, &damaged] {
        store.set_aside(&mut tx, dead).await.unwrap();
    }
    tx.commit().await.unwrap();
    let acted = store.redrive(&act(), &all(), AT_ONCE).await.unwrap();
    let [row, record] = &*acted.refused else { panic!("{acted:?}") };
    assert!(row.why.contains("the headers cannot be read") && row.why.contains("fix the row manually"), "{acted:?}");
    assert!(
        record.why.contains("is missing") && (acted.done, row.stale, record.stale) == (1, false, false),
        "{acted:?}"
    );
    let sent = outbox_after(&store, 0).await;
    assert_eq!(Envelope { sequence: None, ..sent[0].clone() }, envelope);
    assert_eq!((sent.len(), dead(&store, &all()).await.len()), (1, 2));
}

/// Discarding frees the key, and a redelivery of the message is skipped.
pub async fn a_discarded_letter_lets_its_key_go<S: ServiceStore>(store: S) {
    let (first, second) = (envelope("k"), envelope("k"));
    waits(&store, &first, Duration::ZERO).await;
    deliver(&store, &second).await;
    gives_up(&store, &head(&store).await, "for good", true).await;
    let acted = store.discard(&act(), &all(), false).await.unwrap();
    assert_eq!((acted.done, acted.refused.len()), (1, 0));
    assert_eq!(handled(&store).await, [second.id.to_string()]);
    assert_eq!(dead(&store, &all()).await.len(), 0);
    assert_settled(&store, &first).await;
    let acts = store.audit(10).await.unwrap();
    assert_eq!((acts.len(), acts[0].act.as_str(), acts[0].actor.as_str()), (1, "discard", "ana"));
}

/// An ID or a time may give an inbox row a day whose year has a sign or five digits.
pub async fn actions_find_the_inbox_rows_of_any_day<S: ServiceStore>(store: S) {
    for (year, key) in [(10886, "k"), (0, "l"), (-1, "m")] {
        let time = Utc.with_ymd_and_hms(year, 8, 13, 0, 0, 0).unwrap();
        let event = Envelope { time, ..envelope(key) };
        dies(&store, &event, "first").await;
        assert_eq!(store.redrive(&act(), &all(), AT_ONCE).await.unwrap().done, 1);
        let again = head(&store).await;
        assert_eq!(again.admission, Some(Admission::of(&event)));
        gives_up(&store, &again, "second", false).await;
        assert_eq!(store.discard(&act(), &all(), false).await.unwrap().done, 1);
        assert_settled(&store, &event).await;

        let Some(operator) = Operator::of(&store) else { continue };
        let event = Envelope { id: "f5a3795a-f32c-739c-76a8-7a27d7a21956".parse().unwrap(), ..event };
        operator.insert_skip_markers(CONSUMER, &[&event]).await.unwrap();
    }
}

/// An operator's retry makes a parked message due at once.
pub async fn the_next_attempt_can_be_made_now<S: ServiceStore>(store: S) {
    let (wanted, other) = (envelope("k"), envelope("l"));
    waits(&store, &wanted, LONG).await;
    waits(&store, &other, LONG).await;
    assert_eq!(claim(&store).await.len(), 0);
    assert_eq!(store.retry_now(&act(), &of_key("k"), false).await.unwrap().done, 1);
    assert_eq!(handled(&store).await, [wanted.id.to_string()]);
    let acts = store.audit(10).await.unwrap();
    assert_eq!((acts.len(), acts[0].act.as_str()), (1, "retry"));
}

/// A message behind another is tried after it, so naming it alone does nothing. What is due already is set to be tried, too.
pub async fn a_retry_is_of_what_is_in_front_and_may_be_repeated<S: ServiceStore>(store: S) {
    let (first, behind) = (envelope("k"), envelope("k"));
    waits(&store, &first, LONG).await;
    deliver(&store, &behind).await;
    let of = |envelope: &Envelope| Filter { event: Some(envelope.id.to_string()), ..all() };
    assert_eq!(store.retry_now(&act(), &of(&behind), false).await.unwrap().done, 0);
    assert_eq!(claim(&store).await.len(), 0);
    for _ in 0..2 {
        assert_eq!(store.retry_now(&act(), &of(&first), false).await.unwrap().done, 1);
    }
    let heads = claim(&store).await;
    assert_eq!(heads.len(), 1);
    assert_eq!(store.retry_now(&act(), &all(), false).await.unwrap().done, 0, "somebody is at it");
}

/// Audit rows come newest first and match every part of the filter. A key is found by its name or its event's id.
pub async fn acts_of_people_are_found<S: ServiceStore>(store: S) {
    let dead = envelope("k");
    dies(&store, &dead, "never").await;
    assert_eq!(store.discard(&act(), &of_key("k"), false).await.unwrap().done, 1);
    let rui = AuditInfo { actor: "rui".into(), ..act() };
    for _ in 0..2 {
        store.erase(&rui, "k", false).await.unwrap();
        store.erase(&act(), "l \"[x],\\", false).await.unwrap();
    }
    let found = async |filter: AuditFilter, most| {
        let rows = store.audit_of(&filter, most).await.unwrap();
        assert!(rows.iter().all(|row| filter.has(row)) && rows.is_sorted_by_key(|row| -row.id), "{rows:?}");
        rows.len()
    };
    let (id, none) = (dead.id.to_string(), AuditFilter::default);
    let of = |key: &str| AuditFilter { key: Some(key.into()), ..none() };
    assert_eq!([found(none(), 10).await, found(none(), 2).await], [5, 2]);
    for (key, rows) in [
        ("k", 3),
        ("l \"[x],\\", 2),
        (&*id, 1),
        (&id[..18], 1),
        (&id[..3], 0),
        ("lette", 0),
        ("'", 0),
        ("\0", 0),
        ("", 0),
    ] {
        assert_eq!(found(of(key), 10).await, rows, "{key:?}");
    }
    assert_eq!(found(AuditFilter { actor: Some("rui".into()), ..none() }, 10).await, 2);
    assert_eq!(found(AuditFilter { act: Some("erase".into()), actor: Some("ana".into()), ..of("k") }, 10).await, 0);
    let first = store.audit(10).await.unwrap().pop().unwrap();
    assert_eq!(found(AuditFilter { until: Some(first.at), ..none() }, 10).await, 0);
    assert_eq!(found(AuditFilter { since: Some(first.at), ..none() }, 10).await, 5);
}

/// A replay keeps id and time, and may name another topic or one consumer. Unpublished rows are left to the relay.
pub async fn what_was_published_is_sent_again_under_its_id<S: ServiceStore>(store: S) {
    let old: Vec<Envelope> = ["a", "b", "a", "c"].map(envelope).into();
    committed(&store, async |tx| tx.append(old.clone()).await).await;
    let lease = relay_at(&store, cursor(3, &[(2, 2)])).await;
    let plain = Replay { dry: false, topic: None, consumer: None, most: 100, although_forgotten: false };
    let aimed = Replay { topic: Some("again".into()), consumer: Some("audit".into()), ..plain.clone() };
    for (topic, consumer) in [(Some("no topic!"), None), (Some(""), None), (Some(".."), None), (None, Some(" "))] {
        let (topic, consumer) = (topic.map(str::to_owned), consumer.map(str::to_owned));
        let nowhere = Replay { topic, consumer, ..plain.clone() };
        let error = store.replay(&act(), &all(), nowhere).await.expect_err("it goes nowhere");
        assert!(error.class == Class::Final && error.source.to_string().contains("invalid"), "{error:?}");
    }
    assert_eq!(store.replay(&act(), &all(), plain.clone()).await.unwrap().done, 2);
    assert_eq!(store.replay(&act(), &of_key("a"), Replay { most: 1, ..aimed }).await.unwrap().done, 1);
    let sent = outbox_after(&store, 4).await.into_iter();
    let sent: Vec<Envelope> = sent.map(|sent| Envelope { sequence: None, ..sent }).collect();
    assert_eq!(sent[..2], [old[0].clone(), old[2].clone()]);
    let only = (ONLY_FOR.to_owned(), "audit".to_owned());
    assert_eq!((sent.len(), sent[2].id, sent[2].topic.as_str()), (3, old[0].id, "again"));
    assert!(sent[2].headers.contains(&only) && sent[2].time == old[0].time);

    // of an event that lies there twice, one goes; and a copy is no copy of a copy
    store.save(&lease, &cursor(7, &[]), LONG).await.unwrap();
    assert_eq!(store.replay(&act(), &of_key("a"), plain).await.unwrap().done, 2);
    assert!(outbox_after(&store, 7).await.iter().all(|sent| !sent.headers.contains(&only)));
    assert_eq!(store.audit(10).await.unwrap().len(), 3);
}

/// An event that consumers may have forgotten is sent again only where that is asked for. A copy is as
/// old as its event; how old that may be is the service's own setting.
pub async fn what_consumers_may_have_forgotten_is_not_sent_again_unasked<S: ServiceStore>(store: S) {
    let day = Duration::from_secs(24 * 3600);
    let aged = |days: u32| Envelope { time: WallClock.now() - day * days, ..envelope("k") };
    let events = [aged(200), aged(6), aged(4), aged(0)];
    committed(&store, async |tx| tx.append(events.to_vec()).await).await;
    relay_at(&store, cursor(4, &[])).await;
    let replay = async |although_forgotten: bool| {
        let how = Replay { dry: true, topic: None, consumer: None, most: 100, although_forgotten };
        let acted = store.replay(&act(), &all(), how).await.unwrap();
        (acted.done, acted.refused.into_iter().map(|refused| (refused.id, refused.why)).collect::<Vec<_>>())
    };
    let (done, refused) = replay(false).await;
    let [(1, why)] = &*refused else { panic!("{refused:?}") };
    assert!(done == 2 && why.starts_with("2 rows") && why.contains("--force-expired"), "{done} {why}");
    assert_eq!(replay(true).await, (4, vec![]));
    store.keep_replayable(day * 5).await.unwrap();
    store.keep_replayable(day).await.unwrap();
    let (done, refused) = replay(false).await;
    assert!(done == 1 && refused[0].1.starts_with("3 rows"), "{done} {refused:?}");
}

/// What a saga asks for waits in a lane of its own within its key.
pub async fn an_act_is_found_by_the_key_of_the_event_and_of_its_lane<S: ServiceStore>(store: S) {
    let dead = letter(GivenUpBy::Consumer(CONSUMER.into()), &envelope("k"), History::default(), 1, "never");
    committed(&store, async |tx| store.set_aside(tx, &DeadLetter { key: Some("k (saga 7)".into()), ..dead }).await)
        .await;
    assert_eq!(store.discard(&act(), &all(), false).await.unwrap().done, 1);
    let discarded = store.audit(10).await.unwrap().remove(0);
    let is_found = |key: &str| AuditFilter { key: Some(key.into()), ..AuditFilter::default() }.has(&discarded);
    assert_eq!(["k", "k (saga 7)", "l"].map(is_found), [true, true, false], "{discarded:?}");
}

/// An erased key remains in no payload, header, key or error, nor in the audit.
pub async fn an_erased_key_is_nowhere<S: ServiceStore>(store: S) {
    let (first, other) = (envelope("maria@example.org"), envelope("l"));
    waits(&store, &first, Duration::ZERO).await;
    let behind = envelope("maria@example.org");
    deliver(&store, &behind).await;
    gives_up(&store, &head(&store).await, "maria@example.org is unknown", false).await;
    dies(&store, &other, "never").await;
    // what is no event has no key but the record's own
    let record =
        RawRecord { key: Some("maria@example.org".into()), headers: Vec::new(), payload: Some("Maria".into()) };
    let unreadable =
        letter(GivenUpBy::Consumer(CONSUMER.into()), &envelope("maria@example.org"), History::default(), 1, "no event");
    let unreadable = DeadLetter { admission: None, key: None, record, ..unreadable };
    committed(&store, async |tx| store.set_aside(tx, &unreadable).await).await;
    // what a saga waits for has a lane of its own within its key
    waits(&store, &envelope("maria@example.org (saga 7)"), LONG).await;
    let acted = store.erase(&act(), "maria@example.org", false).await.unwrap();
    assert_eq!(acted.done, 4);
    let rows = dead(&store, &all()).await;
    let (_, erased) = store.dead_letter(rows[0].id).await.unwrap().unwrap();
    let listed = format!("{rows:?} {erased:?} {:?} {:?}", store.parked(&all(), 10).await, store.audit(10).await);
    assert!(!listed.contains("maria@example.org"), "{listed}");
    assert_eq!((erased.record, rows[0].payload_bytes, rows[0].key.as_deref()), (RawRecord::default(), None, None));
    assert_eq!(store.parked(&all(), 10).await.unwrap().len(), 0);
    let (_, kept) = store.dead_letter(rows[1].id).await.unwrap().unwrap();
    assert_eq!(kept.record, wire::encode(&other));
    let acted = store.redrive(&act(), &Filter { ids: Some(vec![rows[0].id]), ..all() }, AT_ONCE).await.unwrap();
    assert!(acted.done == 0 && acted.refused[0].why.contains("erased"), "{acted:?}");
    assert_settled(&store, &behind).await;
}

/// Every action needs an actor and a reason for the audit.
pub async fn an_act_without_a_name_or_a_reason_is_refused<S: ServiceStore>(store: S) {
    dies(&store, &envelope("k"), "never").await;
    waits(&store, &envelope("l"), LONG).await;
    let replay = Replay { dry: false, topic: None, consumer: None, most: 100, although_forgotten: false };
    for lacking in [AuditInfo { actor: " ".into(), ..act() }, AuditInfo { reason: "\t".into(), ..act() }] {
        let acts = [
            store.redrive(&lacking, &all(), AT_ONCE).await.map(drop),
            store.discard(&lacking, &all(), false).await.map(drop),
            store.retry_now(&lacking, &all(), false).await.map(drop),
            store.replay(&lacking, &all(), replay.clone()).await.map(drop),
            store.erase(&lacking, "k", false).await.map(drop),
            store.note(&lacking, "prune", "old rows", "none").await,
        ];
        for refused in acts {
            let error = refused.expect_err("nobody would know");
            assert!(error.class == Class::Final && error.source.to_string().contains("audit log"), "{error:?}");
        }
    }
    assert_eq!(dead(&store, &all()).await.len(), 1);
    assert_eq!(store.audit(10).await.unwrap().len(), 0);
}

/// A dry run reports what it would do, and is not audited.
pub async fn a_dry_run_changes_nothing<S: ServiceStore>(store: S) {
    commit(&store, &["a"]).await;
    relay_at(&store, cursor(1, &[])).await;
    dies(&store, &envelope("k"), "never").await;
    waits(&store, &envelope("l"), LONG).await;
    let before = format!("{:?} {:?}", store.dead(&all(), 10).await, store.parked(&all(), 10).await);
    let dry = Redrive { dry: true, ..AT_ONCE };
    assert_eq!(store.redrive(&act(), &all(), dry).await.unwrap().done, 1);
    assert_eq!(store.discard(&act(), &all(), true).await.unwrap().done, 1);
    assert_eq!(store.retry_now(&act(), &all(), true).await.unwrap().done, 1);
    assert_eq!(store.erase(&act(), "k", true).await.unwrap().done, 1);
    let replay = Replay { dry: true, topic: None, consumer: None, most: 100, although_forgotten: false };
    assert_eq!(store.replay(&act(), &all(), replay).await.unwrap().done, 1);
    let after = format!("{:?} {:?}", store.dead(&all(), 10).await, store.parked(&all(), 10).await);
    assert_eq!(before, after);
    assert_eq!(store.audit(10).await.unwrap().len(), 0);
    assert_eq!(outbox_after(&store, 1).await.len(), 0);
}
