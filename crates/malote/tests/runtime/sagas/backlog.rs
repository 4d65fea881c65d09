//! Commands and answers that share a transaction end as if each had its own.
use super::{
    operations::{command, operation},
    shop::*,
};
use crate::common::*;
use malote::{
    Envelope, Event, Failure, Message, Outbox, Outcome, Service, Transaction,
    postgres::{Postgres, Tx},
    saga::{
        Address, Answer,
        Direction::{Do, Undo},
        Status,
    },
};
use malote_core::{
    TraceContext,
    saga::{Loaded, OperationState, SagaChange, SagaStore},
};
use uuid::Uuid;

on_each_store!(
    commands_and_compensations_in_any_order_take_effect_once,
    repeated_answers_advance_each_saga_once_under_their_own_trace,
    a_failing_command_takes_no_other_answer_along,
);

/// Puts envelopes on the log at once, so that a consumer finds them together.
async fn backlog<S: TestStore>(shop: &Shop<S>, make: impl FnOnce(&mut S::Tx) -> Vec<Envelope>) {
    let envelopes = make(&mut Outbox::new("test", shop.card.clone()).begin().await.unwrap());
    deliver_envelopes(&shop.log, envelopes).await;
}

async fn recall<S: TestStore>(shop: &Shop<S>, saga: Uuid) -> OperationState {
    let mut tx = Outbox::new("stock", shop.stock.clone()).begin().await.unwrap();
    shop.stock.recall(&mut tx, "stock", &operation(saga, "reserve", Do)).await.unwrap()
}

async fn commands_and_compensations_in_any_order_take_effect_once<S: TestStore>(shop: Shop<S>) {
    let order = |bits: usize| [0, 1, 2, 3].map(|at| [Do, Undo][bits >> at & 1]);
    let sagas: Vec<_> = (0..16).map(|bits| (Uuid::now_v7(), order(bits))).collect();
    backlog(&shop, |tx| {
        let all = sagas.iter().flat_map(|(id, order)| order.map(|direction| (*id, direction)));
        let commands = all.map(|(id, direction)| match (direction, operation(id, "reserve", Do)) {
            (Do, doing) => command(tx, &Reserve::from(id), doing, None),
            (Undo, doing) => command(tx, &Release::from(id), operation(id, "reserve", Undo), Some(doing)),
        });
        commands.collect()
    })
    .await;
    let running = start(shop.participants()).await;
    shop.stock.until_count("select count(*) from malote.inbox", 64).await;
    for (id, order) in sagas {
        let ran = (shop.script.times(Reserve::TYPE, id), shop.script.times(Release::TYPE, id));
        assert_eq!(ran, (usize::from(order[0] == Do), usize::from(order.contains(&Undo))), "{order:?}");
        match recall(&shop, id).await {
            OperationState::Answered(answer) => assert_eq!((order[0], answer.key), (Do, id.to_string())),
            other => assert_eq!((order[0], other), (Undo, OperationState::CalledOff), "{order:?}"),
        }
    }
    running.stop().await;
}

async fn repeated_answers_advance_each_saga_once_under_their_own_trace<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.purchases([2]);
    let ids = shop.buy_many(&sagas, 30).await;
    let answer = |tx: &mut S::Tx, id: Uuid| {
        let operation = operation(id, "reserve stock", Do);
        let headers = Address { definition: "purchase".into(), version: 2, operation, undoes: None }.headers();
        let trace = Some(TraceContext { parent: format!("00-{}-00f067aa0ba902b7-01", id.simple()), state: None });
        Envelope { headers, trace, ..tx.sealer().seal(Message::of(&Reserved::from(id)).unwrap()).unwrap() }
    };
    // once, twice or three times
    let repeated = ids.iter().enumerate().flat_map(|(n, id)| vec![*id; 1 + n % 3]);
    backlog(&shop, |tx| repeated.map(|id| answer(tx, id)).collect()).await;
    let running = serve(shop.coordinator(&sagas)).await;
    shop.order.until_count("select count(*) from malote.inbox where state = 'done'", 60).await;
    let count = async |rows: &str| shop.order.count(&format!("select count(*) from malote.{rows}")).await;
    assert_eq!(count("outbox where type = 'card.charge.v1'").await, 30);
    assert_eq!(count("scheduled").await, 30, "the charge's deadline has replaced the reservation's");
    for id in &ids {
        assert_eq!(shop.script.times(Open::TYPE, *id), 2, "each local step ran once: nothing was rolled back");
        let traced = format!("saga_log where saga = '{id}' and trace like '00-{}-%'", id.simple());
        assert!(count(&traced).await >= 2, "the answer and the next command");
    }
    let participants = start(shop.participants()).await;
    for id in ids {
        ended(&sagas, id, Status::Completed).await;
    }
    participants.stop().await;
    running.stop().await;
}

/// Leaves a row in its transaction.
async fn reserve<T: Transaction>(command: Reserve, tx: &mut T) -> Outcome<Answer<Reserve>> {
    tx.append(vec![sealed(&ping("reserved", 0))]).await?;
    Ok(Ok(command.order.into()))
}

async fn refuse<T: Transaction>(_: Release, _: &mut T) -> Outcome<Answer<Release>> {
    Err(Failure::reject("never"))
}

async fn a_failing_command_takes_no_other_answer_along<S: TestStore>(shop: Shop<S>) {
    let ids: Vec<_> = (0..10).map(|_| Uuid::now_v7()).collect();
    let both = |tx: &mut S::Tx, id| {
        let [doing, undoing] = [Do, Undo].map(|direction| operation(id, "reserve", direction));
        [command(tx, &Reserve::from(id), doing, None), command(tx, &Release::from(id), undoing, None)]
    };
    backlog(&shop, |tx| ids.iter().flat_map(|id| both(tx, *id)).collect()).await;
    let stock = Service::new("stock", shop.stock.clone(), shop.log.clone()).without_relay();
    let running = serve(stock.command(reserve::<S::Tx>).command(refuse::<S::Tx>)).await;
    shop.stock.until_count("select count(*) from malote.dead", 10).await;
    assert_eq!(shop.stock.count("select count(*) from malote.outbox where type = 'ping.v1'").await, 10);
    for id in ids {
        assert!(matches!(recall(&shop, id).await, OperationState::Answered(_)));
    }
    assert_eq!(shop.stock.count("select count(*) from malote.operation").await, 10);
    running.stop().await;
}

/// The statement undoes the work of all messages before it, whose answers and changes are not written yet.
#[tokio::test]
async fn nothing_is_flushed_after_a_handlers_own_rollback() {
    async fn roll_back(command: Weigh, tx: &mut Tx) -> Outcome<Answer<Weigh>> {
        sqlx::query("ROLLBACK").execute(&mut **tx).await?;
        Ok(Ok(command.order.into()))
    }
    let Some(shop) = Shop::<Postgres>::create().await else { return };
    let id = Uuid::now_v7();
    backlog(&shop, |tx| {
        let reserve = command(tx, &Reserve::from(id), operation(id, "reserve", Do), None);
        vec![reserve, command(tx, &Weigh::from(id), operation(id, "weigh", Do), None)]
    })
    .await;
    let stock = Service::new("stock", shop.stock.clone(), shop.log.clone()).without_relay().retry(quick());
    let running = serve(stock.command(reserve::<Tx>).command(roll_back)).await;
    shop.stock.until_count("select count(*) from malote.outbox where type = 'stock.reserved.v1'", 1).await;
    assert_eq!(shop.stock.count("select count(*) from malote.outbox where type = 'ping.v1'").await, 1, "its work");
    running.stop().await;

    let id = shop.buy(&shop.purchases([1])).await;
    let mut tx = Outbox::new("order", shop.order.clone()).begin().await.unwrap();
    let Loaded::Present(instance) = shop.order.load_saga(&mut tx, id).await.unwrap() else { panic!("it was started") };
    sqlx::query("ROLLBACK").execute(&mut *tx).await.unwrap();
    assert!(!shop.order.save_sagas(&mut tx, &[SagaChange::of(instance, None)]).await.unwrap());
}
