//! A saga that is started again after a restore agrees with the effects of the lost one.

use super::{
    origins::{DEAD, PARKED, begin, lose, order, published, restore, with_steps},
    shop::*,
};
use crate::common::*;
use malote::{
    Event, Outcome, Received,
    postgres::Postgres,
    saga::{Saga, SagaAction, Sagas, Status, step},
    with,
};
use malote_testkit::conformance::messages::act;
use uuid::Uuid;

on_each_store!(
    a_lost_compensation_is_repeated_instead_of_the_pivot,
    a_lost_refusal_of_the_pivot_keeps_its_path,
    a_reply_that_was_late_stays_late,
    a_reply_that_won_over_its_fired_deadline_wins_again,
    a_lost_action_without_a_reply_is_repeated,
    a_second_service_that_executes_a_resent_command_is_reported,
    a_saga_turns_back_if_its_command_was_lost_but_not_the_compensation,
    a_participant_does_not_repeat_the_reply_of_an_undone_step_to_a_new_start,
    a_deadline_fires_although_that_of_the_lost_saga_was_erased,
    a_paid_saga_whose_messages_were_erased_does_not_time_out_and_its_end_is_handled,
    a_lost_sagas_cause_starts_nothing_under_another_key,
    a_lost_end_event_reaches_its_own_service_only_with_its_saga,
    a_rival_between_two_restores_leaves_nothing_to_the_original,
);
mod cancelled {
    use super::*;

    on_postgres!(a_paid_saga_is_not_cancelled_while_it_catches_up);
}

pub const CONSUMED: &str = "SELECT CAST(coalesce(sum(next_offset), 0) AS bigint) FROM malote.consumer_offset";
pub const INCIDENTS: &str = "SELECT count(*) FROM malote.incident WHERE detail LIKE";
pub const LOST: &str = "SELECT count(*) FROM malote.saga_lost";

/// Its first step has no compensation.
pub fn weighed_order() -> Saga<Order> {
    let weigh = step("weigh", |order: &Order| Weigh::from(order.id)).within(HOUR).nothing_to_undo();
    with_steps(Saga::named("purchase", 1).step(weigh), true)
}

async fn erase<S: TestStore>(store: &S, saga: Uuid) {
    store.erase(&act(), &saga.to_string(), false).await.unwrap();
}

pub async fn until_waiting<S: TestStore>(sagas: &Sagas<S>, id: Uuid) {
    until(sagas, id, |saga| saga.legs.iter().any(|leg| leg.id.step == "approval" && leg.doing.timer.is_some())).await;
}

pub async fn assert_cannot_turn_back<S: TestStore>(sagas: &Sagas<S>, id: Uuid) {
    for action in [SagaAction::TurnBack, SagaAction::Compensate] {
        assert!(sagas.act(&act(), id, &action).await.unwrap().denied, "{action:?}");
    }
}

/// Loses a saga that an operator has compensated while it waited for its approval.
async fn lose_compensated<S: TestStore>(shop: &Shop<S>, sagas: &Sagas<S>, rereads: bool) -> Uuid {
    let (running, id) = (shop.start_all(sagas).await, Uuid::now_v7());
    begin(shop, sagas, id, false, None).await;
    until_waiting(sagas, id).await;
    sagas.act(&act(), id, &SagaAction::Compensate).await.unwrap();
    ended(sagas, id, Status::Compensated).await;
    running.stop().await;
    restore(&shop.order, rereads).await;
    id
}

async fn a_lost_compensation_is_repeated_instead_of_the_pivot<S: TestStore>(shop: Shop<S>) {
    let id = lose_compensated(&shop, &shop.sagas([weighed_order()]), true).await;
    // the new start takes a version that lacks one of the lost steps
    let sagas = shop.sagas([weighed_order(), with_steps(Saga::named("purchase", 2), true)]);
    let running = shop.start_all(&sagas).await;
    shop.order.until_count(LOST, 1).await;
    begin(&shop, &sagas, id, false, None).await;
    ended(&sagas, id, Status::Stuck).await;
    sagas.act(&act(), id, &SagaAction::Skip { step: "@origin".into(), answer: None }).await.unwrap();
    until_waiting(&sagas, id).await;
    sagas.signal_now(id, &ping("k", 1)).await.unwrap();
    assert!(ended(&sagas, id, Status::Compensated).await.reason.unwrap().contains("before a restore"));
    running.stop().await;
    assert_eq!([Reserve::TYPE, Release::TYPE, Charge::TYPE].map(|kind| shop.script.times(kind, id)), [1, 1, 0]);
}

async fn a_lost_refusal_of_the_pivot_keeps_its_path<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(false)]), Uuid::now_v7());
    shop.script.once(Charge::TYPE, Behavior::Refuses);
    for losses in [0, 1] {
        let running = shop.start_all(&sagas).await;
        shop.order.until_count(LOST, losses).await;
        begin(&shop, &sagas, id, false, None).await;
        assert_eq!(step_of(&ended(&sagas, id, Status::Compensated).await, "charge"), "refused");
        running.stop().await;
        restore(&shop.order, true).await;
    }
    assert_eq!([shop.order.count(DEAD).await, shop.stock.count(DEAD).await], [0, 0]);
}

/// The step has no compensation whose reply could show that the saga had turned back.
async fn a_reply_that_was_late_stays_late<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([weighed_order()]), Uuid::now_v7());
    let running = serve(shop.coordinator(&sagas)).await;
    begin(&shop, &sagas, id, false, None).await;
    shop.order.execute(&format!("UPDATE malote.scheduled SET due_at = {}", S::NOW)).await;
    ended(&sagas, id, Status::Compensated).await;
    shop.order.until_count(CONSUMED, 2).await;
    running.stop().await;
    restore(&shop.order, true).await;
    let running = shop.start_all(&sagas).await;
    shop.order.until_count(PARKED, 3).await;
    running.stop().await;

    // so that the reply comes first
    erase(&shop.order, id).await;
    begin(&shop, &sagas, id, false, None).await;
    let running = shop.start_all(&sagas).await;
    ended(&sagas, id, Status::Compensated).await;
    running.stop().await;
    assert_eq!(shop.script.times(Reserve::TYPE, id), 0);
}

/// The pivot was sent, and has no reply that could show it.
async fn a_reply_that_won_over_its_fired_deadline_wins_again<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(false)]), Uuid::now_v7());
    let charge = shop.script.hold(1, Charge::TYPE);
    begin(&shop, &sagas, id, false, None).await;
    shop.order.execute("CREATE TABLE fired AS SELECT * FROM malote.scheduled").await;
    shop.order.execute(&format!("UPDATE fired SET due_at = {}", S::NOW)).await;
    let (participants, running) = (start(shop.participants()).await, serve(shop.coordinator(&sagas)).await);
    until(&sagas, id, |saga| saga.legs.len() == 2).await;
    shop.order.execute("INSERT INTO malote.scheduled SELECT * FROM fired").await;
    shop.order.until_count(CONSUMED, 2).await;
    running.stop().await;
    restore(&shop.order, true).await;

    let running = serve(shop.coordinator(&sagas)).await;
    shop.order.until_count(PARKED, 2).await;
    begin(&shop, &sagas, id, false, None).await;
    let saga = until(&sagas, id, |saga| saga.legs.len() == 2 || saga.status != Status::Running).await;
    assert_eq!(saga.status, Status::Running);
    charge.add_permits(1);
    ended(&sagas, id, Status::Completed).await;
    running.stop().await;
    participants.stop().await;
}

async fn a_lost_action_without_a_reply_is_repeated<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([weighed_order()]);
    let cases = [(SagaAction::TurnBack, Status::Compensated), (SagaAction::Abandon, Status::Abandoned)];
    let cases = cases.map(|(action, end)| (Uuid::now_v7(), action, end));
    let running = serve(shop.coordinator(&sagas)).await;
    for (id, action, _) in &cases {
        begin(&shop, &sagas, *id, false, None).await;
        sagas.act(&act(), *id, action).await.unwrap();
    }
    shop.order.until_count(CONSUMED, 2).await;
    running.stop().await;
    restore(&shop.order, true).await;

    for (id, ..) in &cases {
        begin(&shop, &sagas, *id, false, None).await;
    }
    let running = serve(shop.coordinator(&sagas)).await;
    shop.order.until_count(LOST, 2).await;
    assert!(sagas.act(&act(), cases[1].0, &SagaAction::Retry { step: None }).await.unwrap().denied);
    running.stop().await;
    for (id, ..) in &cases {
        sagas.signal_now(*id, &ping("k", 1)).await.unwrap();
    }
    let running = shop.start_all(&sagas).await;
    for (id, _, end) in cases {
        assert!(ended(&sagas, id, end).await.reason.unwrap().contains("before a restore"));
        assert_eq!(shop.script.times(Charge::TYPE, id), 0);
    }
    running.stop().await;
}

/// As when the command has moved since the backup.
async fn a_second_service_that_executes_a_resent_command_is_reported<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([order(false)]);
    let id = lose(&shop, &sagas, &[None], true).await[0];
    begin(&shop, &sagas, id, false, None).await;
    let coordinator = serve(shop.coordinator(&sagas)).await;
    ended(&sagas, id, Status::Completed).await;
    shop.order.execute("UPDATE malote.inbox SET source = 'till' WHERE source = 'card'").await;
    let participants = start(shop.participants()).await;
    shop.order.until_count(CONSUMED, 4).await;
    stop_all([coordinator, participants]).await;
    for (pattern, count) in [("card has answered%after till had executed it too%", 1), ("stock has answered%", 0)] {
        assert_eq!(shop.order.count(&format!("{INCIDENTS} '{pattern}'")).await, count);
    }
}

/// As when a failover takes the log back too, while a relay is sending the compensation. The step's deadline is an hour.
async fn a_saga_turns_back_if_its_command_was_lost_but_not_the_compensation<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(false)]), Uuid::now_v7());
    begin(&shop, &sagas, id, false, None).await;
    shop.order.execute("DELETE FROM malote.outbox").await;
    sagas.act(&act(), id, &SagaAction::Compensate).await.unwrap();
    for table in ["saga_log", "saga", "scheduled"] {
        shop.order.execute(&format!("DELETE FROM malote.{table}")).await;
    }
    begin(&shop, &sagas, id, false, None).await;
    let running = shop.start_all(&sagas).await;
    ended(&sagas, id, Status::Compensated).await;
    running.stop().await;
    assert_eq!([Reserve::TYPE, Release::TYPE].map(|kind| shop.script.times(kind, id)), [0, 1]);
}

async fn a_participant_does_not_repeat_the_reply_of_an_undone_step_to_a_new_start<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([weighed_order()]);
    let id = lose_compensated(&shop, &sagas, false).await;
    let running = shop.start_all(&sagas).await;
    begin(&shop, &sagas, id, false, None).await;
    assert!(ended(&sagas, id, Status::Stuck).await.reason.unwrap().contains("has compensated it"));
    sagas.act(&act(), id, &SagaAction::Compensate).await.unwrap();
    until(&sagas, id, |saga| saga.status == Status::Compensated).await;
    running.stop().await;
    assert_eq!(shop.script.times(Release::TYPE, id), 1);
}

async fn a_deadline_fires_although_that_of_the_lost_saga_was_erased<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(true)]), Uuid::now_v7());
    let time_out = async || {
        let running = shop.start_all(&sagas).await;
        begin(&shop, &sagas, id, false, None).await;
        until_waiting(&sagas, id).await;
        shop.order.execute(&format!("UPDATE malote.scheduled SET due_at = {}", S::NOW)).await;
        ended(&sagas, id, Status::Compensated).await;
        running.stop().await;
    };
    time_out().await;
    restore(&shop.order, true).await;
    let running = shop.start_all(&sagas).await;
    shop.order.until_count(PARKED, 4).await;
    running.stop().await;
    erase(&shop.order, id).await;
    time_out().await;
    assert_eq!(shop.order.count("SELECT count(*) FROM malote.scheduled").await, 0);
}

async fn a_paid_saga_whose_messages_were_erased_does_not_time_out_and_its_end_is_handled<S: TestStore>(shop: Shop<S>) {
    let (sagas, id, ends) = (shop.sagas([order(true)]), Uuid::now_v7(), Log::default());
    let listen = || start(shop.participants().with(shop.coordinator(&sagas).on(with(ends.clone(), hear::<S::Tx>))));
    let running = listen().await;
    begin(&shop, &sagas, id, false, None).await;
    sagas.signal_now(id, &ping("k", 1)).await.unwrap();
    ends.until(|ends| ends.len() == 1).await;
    running.stop().await;
    restore(&shop.order, true).await;
    let running = listen().await;
    shop.order.until_count(PARKED, 4).await;
    running.stop().await;
    erase(&shop.order, id).await;

    let running = listen().await;
    begin(&shop, &sagas, id, false, None).await;
    until_waiting(&sagas, id).await;
    shop.order.execute(&format!("UPDATE malote.scheduled SET due_at = {}", S::NOW)).await;
    shop.order.until_count("SELECT count(*) FROM malote.incident WHERE detail LIKE '%Send the signal again%'", 1).await;
    assert_cannot_turn_back(&sagas, id).await;
    sagas.signal_now(id, &ping("k", 1)).await.unwrap();
    assert_eq!(ends.until(|ends| ends.len() == 2).await[1].n, 1);
    running.stop().await;
    assert_eq!([Release::TYPE, Charge::TYPE].map(|kind| shop.script.times(kind, id)), [0, 1]);
}

async fn a_lost_sagas_cause_starts_nothing_under_another_key<S: TestStore>(shop: Shop<S>) {
    let (sagas, cause, id) = (shop.sagas([order(false)]), Some(Uuid::now_v7()), Uuid::now_v7());
    let lost = lose(&shop, &sagas, &[cause], true).await[0];
    let running = shop.start_all(&sagas).await;
    shop.order.until_count(LOST, 1).await;
    for is_lost_too in [true, false] {
        begin(&shop, &sagas, id, false, cause).await;
        assert!(ended(&sagas, id, Status::Stuck).await.reason.unwrap().ends_with(&lost.to_string()));
        if is_lost_too {
            let note = "INSERT INTO malote.saga_lost (saga, origin, at) SELECT id, origin, started_at FROM malote.saga";
            shop.order.execute(note).await;
            restore(&shop.order, false).await;
        }
    }
    assert_eq!(published(&shop.order, "true").await, 0);

    // an event may start several sagas
    for id in [lost, Uuid::now_v7()] {
        begin(&shop, &sagas, id, false, cause).await;
        ended(&sagas, id, Status::Completed).await;
    }
    running.stop().await;
    assert_eq!([lost, id].map(|id| shop.script.times(Charge::TYPE, id)), [1, 0]);
}

async fn a_lost_end_event_reaches_its_own_service_only_with_its_saga<S: TestStore>(shop: Shop<S>) {
    /// A call is repeated if another event of its transaction fails, so each event is noted once.
    async fn hear_once<T: Send>(end: Received<Pong>, _: &mut T, ends: &Log<(Uuid, Pong)>) -> Outcome {
        if ends.all().iter().all(|(id, _)| *id != end.envelope.id) {
            ends.add((end.envelope.id, end.event));
        }
        Ok(())
    }
    let (sagas, [same, other]) = (shop.sagas([order(false)]), [(); 2].map(|()| Uuid::now_v7()));
    let listen = async || {
        let ends = Log::default();
        let coordinator = shop.coordinator(&sagas).on(with(ends.clone(), hear_once::<S::Tx>));
        (start(shop.participants().with(coordinator)).await, ends)
    };
    let (running, ends) = listen().await;
    for id in [same, other] {
        begin(&shop, &sagas, id, false, None).await;
    }
    ends.until(|ends| ends.len() == 2).await;
    running.stop().await;
    restore(&shop.order, true).await;

    let (running, ends) = listen().await;
    shop.order.until_count(&format!("{PARKED} WHERE type = '{}'", Pong::TYPE), 2).await;
    begin(&shop, &sagas, same, false, None).await;
    ends.until(|ends| ends.len() == 1).await;
    begin(&shop, &sagas, other, true, None).await;
    sagas.act(&act(), other, &SagaAction::Compensate).await.unwrap();
    let ends = Vec::from_iter(ends.until(|ends| ends.len() == 2).await.into_iter().map(|(_, end)| (end.key, end.n)));
    running.stop().await;
    assert_eq!(ends, [(same.to_string(), 1), (other.to_string(), 2)]);
    assert_eq!(shop.order.count(&format!("{DEAD} WHERE reason LIKE '%ends a lost saga%'")).await, 1);
}

async fn a_rival_between_two_restores_leaves_nothing_to_the_original<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(true)]), Uuid::now_v7());
    let lose_all = async |running: Running, messages| {
        running.stop().await;
        restore(&shop.order, true).await;
        for table in ["parked", "lane", "saga_lost"] {
            shop.order.execute(&format!("DELETE FROM malote.{table}")).await;
        }
        let running = shop.start_all(&sagas).await;
        shop.order.until_count(PARKED, messages).await;
        running
    };
    let running = shop.start_all(&sagas).await;
    begin(&shop, &sagas, id, false, None).await;
    until_waiting(&sagas, id).await;
    let running = lose_all(running, 1).await;
    begin(&shop, &sagas, id, true, None).await;
    sagas.signal_now(id, &ping("k", 1)).await.unwrap();
    shop.order.until_count(PARKED, 2).await;

    let running = lose_all(running, 2).await;
    begin(&shop, &sagas, id, false, None).await;
    shop.order.until_count(PARKED, 0).await;
    until_waiting(&sagas, id).await;
    running.stop().await;
    assert_eq!(published(&shop.order, &format!("type = '{}'", Charge::TYPE)).await, 0);
}

async fn a_paid_saga_is_not_cancelled_while_it_catches_up(shop: Shop<Postgres>) {
    let sagas = shop.sagas([order(false)]);
    let id = lose(&shop, &sagas, &[None], true).await[0];
    begin(&shop, &sagas, id, false, None).await;
    let columns = "malote.saga_cancellation (saga, envelope, reason)";
    shop.order.execute(&format!("INSERT INTO {columns} VALUES ('{id}', gen_random_uuid(), 'too late')")).await;
    let running = shop.start_all(&sagas).await;
    ended(&sagas, id, Status::Completed).await;
    running.stop().await;
    assert_eq!(shop.order.count("SELECT count(*) FROM malote.incident WHERE kind = 'saga-rewound'").await, 1);
}
