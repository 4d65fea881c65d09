//! The pages and batches of operator actions, which only malote's own stores have.

use super::counting::Counting;
use crate::conformance::{
    messages::{
        AT_ONCE, CONSUMER, LONG, act, all, dead, deliver, dies, envelope, gives_up, handled, head, of_key, waits,
    },
    parking::settle_all,
    saga::{insert, instance},
    support::{committed, cursor, outbox_after, race, relay_at},
};
use malote_core::{
    AttemptOutcome, Attempted, Envelope, ServiceStore, StoreError, Transaction,
    inspect::{AuditFilter, Filter, Redrive, Replay},
    internal::{
        Incident,
        operator::{BATCH, KeyOrder, LaneId, Operator, Replayed, SagaSpan, Span},
    },
    saga::{ActionOutcome, SagaAction, SagaFilter, Status},
};

const REPLAY: Replay = Replay { dry: false, topic: None, consumer: None, most: BATCH, although_forgotten: false };

/// Makes a dead letter for each key. Returns their ids, and those of their events.
async fn dead_letters<S: ServiceStore>(store: &S, keys: &[impl AsRef<str>]) -> (Vec<i64>, Vec<String>) {
    let before = dead(store, &all()).await.len();
    for key in keys {
        dies(store, &envelope(key.as_ref()), "a bug").await;
    }
    dead(store, &all()).await.into_iter().skip(before).map(|row| (row.id, row.what)).unzip()
}

/// A batch takes the same statements for one row, many keys, and many rows of one key. Its preview only reads.
pub async fn batches_take_a_fixed_number_of_statements<S: ServiceStore>(store: S) {
    let counting = Counting::new(&store, usize::MAX);
    let operator = Operator::new(&counting);
    relay_at(&store, cursor(BATCH.into(), &[])).await;
    for keys in [vec!["a".to_owned()], (0..12).map(|n| n.to_string()).collect(), vec!["b".to_owned(); 12]] {
        let rows = keys.len() as u64;
        let (redriven, discarded) = (dead_letters(&store, &keys).await.0, dead_letters(&store, &keys).await.0);
        let after = outbox_after(&store, 0).await.len() as i64;
        committed(&store, async |tx| tx.append(keys.iter().map(|key| envelope(key)).collect()).await).await;
        for n in 0..rows {
            let incident =
                Incident { kind: "test".into(), service: CONSUMER.into(), topic: None, detail: n.to_string() };
            store.internal().unwrap().record_incident(&incident).await.unwrap();
        }
        let published = operator.page_outbox(&all(), Span { after, ..Span::ALL }, BATCH).await.unwrap();
        let incidents =
            Vec::from_iter(operator.page_incidents(Span::ALL, BATCH).await.unwrap().iter().map(|row| row.id));
        assert_eq!(operator.count_incidents(Span::ALL).await.unwrap().count, rows);
        counting.take();
        for (dry, statements) in [(true, [3, 2, 3, 1, 1, 1]), (false, [13, 13, 7, 4, 5, 14])] {
            let mut costs = Vec::new();
            assert_eq!(
                operator
                    .redrive_batch(&act(), &redriven, Redrive { dry, ..AT_ONCE }, &mut KeyOrder::default())
                    .await
                    .unwrap()
                    .done,
                rows
            );
            costs.push(counting.take());
            assert_eq!(operator.discard_batch(&act(), &discarded, dry).await.unwrap().done, rows);
            costs.push(counting.take());
            let (how, mut seen) = (Replay { dry, ..REPLAY }, Replayed::default());
            assert_eq!(operator.replay_batch(&act(), &all(), &how, &published, &mut seen).await.unwrap().done, rows);
            costs.push(counting.take());
            assert_eq!(operator.resolve_batch(&act(), &incidents, dry).await.unwrap(), rows);
            costs.push(counting.take());
            operator.retry_now(&act(), &all(), dry).await.unwrap();
            costs.push(counting.take());
            assert!(operator.erase(&act(), &keys[0], dry).await.unwrap().done > 0);
            costs.push(counting.take());
            assert_eq!(costs, statements.map(|statements| (statements, usize::from(!dry))), "{keys:?}");
        }
    }
}

/// Redrives in pages of two, and lets the consumer run after each.
async fn redrive_in_pages<S: ServiceStore>(
    store: &S,
    operator: Operator<'_>,
    seen: &mut Vec<String>,
) -> Result<(), StoreError> {
    let mut span = Span { after: 0, upto: operator.count_dead(&all(), Span::ALL).await?.last };
    while let page @ [.., last] = &operator.page_dead(&all(), span, 2).await?[..] {
        span.after = last.position;
        let ids = Vec::from_iter(page.iter().map(|letter| letter.row.id));
        let acted = operator.redrive_batch(&act(), &ids, AT_ONCE, &mut KeyOrder::default()).await?;
        assert!(acted.refused.is_empty(), "{acted:?}");
        seen.extend(handled(store).await);
    }
    Ok(())
}

/// A redrive may stop at any statement. The key's order holds although its first dead letter has the highest id.
pub async fn an_interrupted_redrive_loses_and_repeats_nothing<S: ServiceStore>(store: S) {
    let (ids, events) = dead_letters(&store, &["k"; 9]).await;
    Operator::of(&store).unwrap().redrive_batch(&act(), &ids[..1], AT_ONCE, &mut KeyOrder::default()).await.unwrap();
    gives_up(&store, &head(&store).await, "the same bug", false).await;
    let (mut seen, mut limit) = (Vec::new(), 0);
    while let Err(error) = redrive_in_pages(&store, Operator::new(&Counting::new(&store, limit)), &mut seen).await {
        assert_eq!(error.source.to_string(), "killed");
        limit += 1;
    }
    assert_eq!(seen, events);
    assert_eq!(store.audit(100).await.unwrap().len(), 1 + events.len());
}

/// In every order of redrives and a new message (3), a dead letter is stale exactly if a later message was handled.
pub async fn staleness_is_judged_by_position<S: ServiceStore>(store: S) {
    let operator = Operator::of(&store).unwrap();
    let orders = (0..256_usize).map(|n| [n & 3, (n >> 2) & 3, (n >> 4) & 3, n >> 6]);
    for order in orders.filter(|order| (0..4).all(|step| order.contains(&step))) {
        let (ids, _) = dead_letters(&store, &["k"; 3]).await;
        for (at, step) in order.into_iter().enumerate() {
            let Some(&id) = ids.get(step) else {
                deliver(&store, &envelope("k")).await;
                continue;
            };
            let is_stale = order[..at].iter().any(|earlier| *earlier > step);
            let listed = dead(&store, &all()).await.into_iter().find(|row| row.id == id).unwrap();
            let paged = store.dead_letter(id).await.unwrap().unwrap().0;
            let refused =
                operator.redrive_batch(&act(), &[id], AT_ONCE, &mut KeyOrder::default()).await.unwrap().done == 0;
            assert_eq!([listed.newer > 0, paged.newer > 0, refused], [is_stale; 3], "{step} of {order:?}");
            if refused {
                operator
                    .redrive_batch(&act(), &[id], Redrive { although_newer: true, ..AT_ONCE }, &mut KeyOrder::default())
                    .await
                    .unwrap();
            }
            assert_eq!(handled(&store).await.len(), 1);
        }
    }
}

/// For a short page, only the key with a parked message has followers, and only within the selection.
pub async fn dead_letters_ahead_of_a_parked_message_stay_together<S: ServiceStore>(store: S) {
    let operator = Operator::of(&store).unwrap();
    let (ids, _) = dead_letters(&store, &["k", "l", "k", "l", "k", "k"]).await;
    waits(&store, &envelope("k"), LONG).await;
    let (rest, some) = (Span { after: ids[1], upto: ids[4] }, Filter { ids: Some(ids[..4].to_vec()), ..all() });
    for (filter, expected) in [(all(), vec![ids[2], ids[4]]), (some, vec![ids[2]])] {
        let followers = operator.followers(&filter, rest, &ids[..2]).await.unwrap();
        assert_eq!(Vec::from_iter(followers.iter().map(|row| row.id)), expected);
    }
    let full_page = ids[..2].repeat(BATCH as usize / 2);
    assert_eq!(operator.followers(&all(), rest, &full_page).await.unwrap().len(), 3);
    deliver(&store, &envelope("l")).await;
    assert_eq!(operator.followers(&all(), rest, &full_page).await.unwrap().len(), 2, "a stale key has none");
}

/// A claim may cover a redriven message and a newer one. A dead letter between them would be handled after both.
pub async fn a_redrive_into_a_claimed_run_is_refused<S: ServiceStore>(store: S) {
    let operator = Operator::of(&store).unwrap();
    let (ids, _) = dead_letters(&store, &["k"; 3]).await;
    operator.redrive_batch(&act(), &ids[..2], AT_ONCE, &mut KeyOrder::default()).await.unwrap();
    deliver(&store, &envelope("k")).await;
    let (claimed, endings) = ([head(&store).await], [AttemptOutcome::Done]);
    let run = settle_all(&store, &[Attempted { claimed: &claimed, endings: &endings, most: 2 }]).await.unwrap();
    assert_eq!(run[0].len(), 2);
    let acted = operator.redrive_batch(&act(), &ids[2..], AT_ONCE, &mut KeyOrder::default()).await.unwrap();
    assert!(acted.done == 0 && acted.refused[0].why.contains("is being handled"), "{acted:?}");
}

/// Large records take several transactions, and none is left out.
pub async fn large_records_are_split_over_transactions<S: ServiceStore>(store: S) {
    let large = Vec::from_iter((0..24).map(|_| Envelope { payload: vec![b'1'; 800_000].into(), ..envelope("k") }));
    for event in &large {
        dies(&store, event, "a bug").await;
    }
    let counting = Counting::new(&store, usize::MAX);
    let operator = Operator::new(&counting);
    assert_eq!((operator.redrive(&act(), &all(), AT_ONCE).await.unwrap().done, counting.take().1), (24, 3));
    committed(&store, async |tx| tx.append(large).await).await;
    relay_at(&store, cursor(24, &[])).await;
    let rows = store.outbox(&all(), BATCH).await.unwrap();
    assert_eq!(operator.replay_batch(&act(), &all(), &REPLAY, &rows, &mut Replayed::default()).await.unwrap().done, 24);
}

/// Each page continues after the last row of the previous one, and counts agree with pages.
pub async fn pages_continue_after_their_cursors<S: ServiceStore>(store: S) {
    let operator = Operator::of(&store).unwrap();
    for key in ["a", "b", "c"] {
        waits(&store, &envelope(key), LONG).await;
        deliver(&store, &envelope(key)).await;
    }
    let first = operator.page_parked(&all(), None, 3).await.unwrap();
    let rest = operator.page_parked(&all(), Some(&first[2].cursor), 9).await.unwrap();
    assert_eq!(String::from_iter(first.iter().chain(&rest).map(|message| &*message.row.lane.key)), "aabbcc");
    let after = LaneId::of(&first[0].row);
    let heads = operator.page_retryable(&all(), Some(&after), 9).await.unwrap();
    assert_eq!(String::from_iter(heads.iter().map(|head| &*head.lane.key)), "bc");
    assert_eq!(operator.count_retryable(&all(), Some(&after)).await.unwrap(), 2);

    let (ids, _) = dead_letters(&store, &["k", "k", "l", "k"]).await;
    let extent = operator.count_dead(&of_key("k"), Span { after: ids[0], upto: ids[2] }).await.unwrap();
    assert_eq!((extent.count, extent.last), (1, ids[1]));
    operator.discard_batch(&act(), &ids, false).await.unwrap();
    let newest = store.audit(1).await.unwrap()[0].id;
    assert_eq!(operator.page_audit(&AuditFilter::default(), Some(newest), 9).await.unwrap().len(), 3);

    // an event, its copy from an earlier replay, and an unpublished event
    let (event, mut seen, mut sent) = (envelope("k"), Replayed::default(), 0);
    committed(&store, async |tx| tx.append(vec![event.clone(), event, envelope("k")]).await).await;
    relay_at(&store, cursor(2, &[])).await;
    let extent = operator.count_replayable(&all(), Span::ALL).await.unwrap();
    for after in 0..4 {
        let rows = operator.page_outbox(&all(), Span { after, upto: 3 }, 1).await.unwrap();
        sent += operator.replay_batch(&act(), &all(), &REPLAY, &rows, &mut seen).await.unwrap().done;
    }
    assert_eq!((extent.count, extent.last, sent), (1, 2, 1));
}

/// Concurrent and repeated batches share a pending request. A finished one can be requested again.
pub async fn a_pending_saga_request_is_not_repeated<S: ServiceStore>(store: S) {
    let counting = Counting::new(&store, usize::MAX);
    let operator = Operator::new(&counting);
    for status in [Status::Stuck, Status::Completed, Status::Stuck, Status::Stuck] {
        insert(&store, &instance("buy", 1, status)).await;
    }
    let stuck = SagaFilter { statuses: vec![Status::Stuck], ..SagaFilter::default() };
    let span = SagaSpan { after: None, changed_by: Some(operator.now().await.unwrap()) };
    let page = operator.page_sagas(&stuck, span, 2).await.unwrap();
    assert_eq!(operator.count_sagas(&stuck, SagaSpan { after: Some(page[1].row.id), ..span }).await.unwrap(), 1);
    let sagas = [page[0].row.id, page[1].row.id, page[0].row.id, uuid::Uuid::nil()];
    let actions = sagas.map(|saga| (saga, SagaAction::Compensate));
    let racers = (0..4).map(|_| {
        let (store, actions) = (store.clone(), actions.clone());
        async move { Operator::of(&store).unwrap().request_batch(&act(), &actions).await.unwrap() }
    });
    let results = race(racers).await;
    let open = store.open_acts(0, 10).await.unwrap();
    assert_eq!(open.len(), 2);
    assert!(results.iter().all(|requests| requests.iter().map(|request| &request.id).eq(&open)), "{results:?}");

    committed(&store, async |tx| {
        let request = store.take_act(tx, open[0]).await?.unwrap();
        store.answer_act(tx, &request, &ActionOutcome { denied: true, says: "no".into() }).await
    })
    .await;
    assert_eq!(
        Vec::from_iter(operator.action_outcomes(&open).await.unwrap().iter().map(|request| request.id)),
        [open[0]]
    );
    let page = operator.page_sagas(&stuck, span, 9).await.unwrap();
    assert_eq!(Vec::from_iter(page.iter().map(|saga| saga.pending)), [false, true, false]);
    counting.take();
    let again = operator.request_batch(&act(), &actions).await.unwrap();
    assert!(again[0].id > open[1] && again[1].id == open[1], "{again:?}");
    assert_eq!(counting.take(), (5, 1));
}
