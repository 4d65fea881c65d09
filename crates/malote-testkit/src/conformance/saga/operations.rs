//! What participants of sagas were asked: answered once, or called off, whoever comes first.

use crate::conformance::{
    retention::prune,
    saga::{LONG, MANY},
    store::{message, sealer},
    support::{committed, race, rolled_back},
};
use crate::wait::STALL_LIMIT;
use malote_core::{
    Message, Prune, ServiceStore, Transaction,
    saga::{Direction, LegId, OperationId, OperationState},
};
use std::{sync::Arc, time::Duration};
use tokio::{sync::Barrier, time::timeout};
use uuid::Uuid;

const CONSUMER: &str = "stock";

fn operation(leg: &str) -> OperationId {
    let leg = LegId::from(leg.to_owned());
    OperationId { saga: Uuid::now_v7(), leg, direction: Direction::Do, attempt: 1 }
}

fn answer(text: &str) -> Message {
    let payload = format!("{{ \"a\": 1.50, \"text\": {text:?} }}").into();
    Message { content_type: "application/vnd.x+json".into(), payload, ..message(text) }
}

async fn recall<S: ServiceStore>(store: &S, consumer: &str, operation: &OperationId) -> OperationState {
    rolled_back(store, async |tx| store.recall(tx, consumer, operation).await).await
}

async fn remember<S: ServiceStore>(store: &S, operation: &OperationId, answer: &Message) {
    committed(store, async |tx| store.remember(tx, CONSUMER, operation, answer).await).await;
}

async fn call_off<S: ServiceStore>(store: &S, operation: &OperationId) {
    committed(store, async |tx| store.call_off(tx, CONSUMER, operation).await).await;
}

/// Byte for byte, by the consumer that was asked, for this operation and no other; the first answer stays.
pub async fn an_answer_is_remembered<S: ServiceStore>(store: S) {
    let long = format!("reserve#{}", "é \0:#".repeat(2_000));
    for leg in ["reserve", "reserve#porto", "reserve#", &long] {
        let asked = operation(leg);
        let others = [
            OperationId { attempt: 2, ..asked.clone() },
            OperationId { direction: Direction::Undo, ..asked.clone() },
            OperationId { saga: Uuid::now_v7(), ..asked.clone() },
            OperationId { leg: LegId::from(format!("{leg}x")), ..asked.clone() },
        ];
        assert_eq!(recall(&store, CONSUMER, &asked).await, OperationState::Unknown);
        let mut tx = store.begin(sealer()).await.unwrap();
        store.remember(&mut tx, CONSUMER, &asked, &answer("lost")).await.unwrap();
        assert_eq!(store.recall(&mut tx, CONSUMER, &asked).await.unwrap(), OperationState::Answered(answer("lost")));
        tx.rollback().await.unwrap();
        assert_eq!(recall(&store, CONSUMER, &asked).await, OperationState::Unknown);

        remember(&store, &asked, &answer("first \u{1f511}")).await;
        remember(&store, &asked, &answer("second")).await;
        assert_eq!(recall(&store, CONSUMER, &asked).await, OperationState::Answered(answer("first \u{1f511}")));
        assert_eq!(recall(&store, "warehouse", &asked).await, OperationState::Unknown);
        for other in &others {
            assert_eq!(recall(&store, CONSUMER, other).await, OperationState::Unknown, "{other:?}");
        }
    }
}

/// An operation that is called off before it arrives is never done. One that was answered keeps its answer.
pub async fn what_is_called_off_is_not_done<S: ServiceStore>(store: S) {
    let (never, done) = (operation("reserve"), operation("reserve"));
    rolled_back(&store, async |tx| store.call_off(tx, CONSUMER, &never).await).await;
    assert_eq!(recall(&store, CONSUMER, &never).await, OperationState::Unknown);
    call_off(&store, &never).await;
    call_off(&store, &never).await;
    assert_eq!(recall(&store, CONSUMER, &never).await, OperationState::CalledOff);
    assert_eq!(recall(&store, "warehouse", &never).await, OperationState::Unknown);
    remember(&store, &never, &answer("too late")).await;
    assert_eq!(recall(&store, CONSUMER, &never).await, OperationState::CalledOff);

    remember(&store, &done, &answer("done")).await;
    call_off(&store, &done).await;
    assert_eq!(recall(&store, CONSUMER, &done).await, OperationState::Answered(answer("done")));
}

/// Of many that come with the same command at once one does it, and the others give its answer.
pub async fn an_operation_is_done_once<S: ServiceStore>(store: S) {
    for round in 0..5 {
        let asked = operation("reserve");
        let handle = |store: S, asked: OperationId, mine: Message| async move {
            let mut tx = store.begin(sealer()).await.unwrap();
            let done = match store.recall(&mut tx, CONSUMER, &asked).await.unwrap() {
                OperationState::Unknown => {
                    store.remember(&mut tx, CONSUMER, &asked, &mine).await.unwrap();
                    (true, mine)
                }
                OperationState::Answered(known) => (false, known),
                OperationState::CalledOff => panic!("nobody called it off"),
            };
            tx.commit().await.unwrap();
            done
        };
        let all = race((0..MANY).map(|n| handle(store.clone(), asked.clone(), answer(&n.to_string())))).await;
        let did: Vec<&Message> = all.iter().filter(|(did, _)| *did).map(|(_, mine)| mine).collect();
        assert_eq!(did.len(), 1, "in round {round}");
        assert!(all.iter().all(|(_, said)| said == did[0]), "all say the same");
    }
}

/// Whoever calls off what somebody is just doing waits for the answer; whoever comes after it does nothing.
pub async fn an_operation_is_done_or_called_off<S: ServiceStore>(store: S) {
    for round in 0..20 {
        let (asked, start) = (operation("reserve"), Arc::new(Barrier::new(2)));
        let doing = {
            let (store, asked, start) = (store.clone(), asked.clone(), start.clone());
            async move {
                start.wait().await;
                let mut tx = store.begin(sealer()).await.unwrap();
                let known = store.recall(&mut tx, CONSUMER, &asked).await.unwrap();
                let free = known == OperationState::Unknown;
                if free {
                    // as long as a handler takes for a few statements
                    for _ in 0..5 {
                        store.recall(&mut tx, "nobody", &operation("else")).await.unwrap();
                    }
                    store.remember(&mut tx, CONSUMER, &asked, &answer("done")).await.unwrap();
                }
                tx.commit().await.unwrap();
                free
            }
        };
        let undoing = {
            let (store, asked) = (store.clone(), asked.clone());
            async move {
                start.wait().await;
                let mut tx = store.begin(sealer()).await.unwrap();
                store.call_off(&mut tx, CONSUMER, &asked).await.unwrap();
                let known = store.recall(&mut tx, CONSUMER, &asked).await.unwrap();
                tx.commit().await.unwrap();
                known
            }
        };
        let (doing, undoing) = (tokio::spawn(doing), tokio::spawn(undoing));
        let both = async { (doing.await.unwrap(), undoing.await.unwrap()) };
        let (did, listed) = timeout(STALL_LIMIT, both).await.expect("nobody waits for ever");
        let expected = if did { OperationState::Answered(answer("done")) } else { OperationState::CalledOff };
        assert_eq!(listed, expected, "in round {round}");
        assert_eq!(recall(&store, CONSUMER, &asked).await, expected);
    }
}

/// Operations are pruned once they are old enough, whether answered or called off.
pub async fn old_operations_go<S: ServiceStore>(store: S) {
    let all: Vec<OperationId> = (0..5).map(|_| operation("reserve")).collect();
    for (n, asked) in all.iter().enumerate() {
        if n % 2 == 0 { remember(&store, asked, &answer("done")).await } else { call_off(&store, asked).await }
    }
    assert_eq!(prune(&store, Prune::Operations(LONG), 2).await, 0);
    assert_eq!(recall(&store, CONSUMER, &all[1]).await, OperationState::CalledOff);
    assert_eq!(prune(&store, Prune::Operations(Duration::ZERO), 2).await, 5);
    for asked in &all {
        assert_eq!(recall(&store, CONSUMER, asked).await, OperationState::Unknown);
    }
}
