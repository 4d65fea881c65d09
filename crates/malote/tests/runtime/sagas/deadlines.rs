//! Deadlines, and their races with replies and operator actions.
use super::shop::*;
use crate::common::*;
use malote::{
    Event, Service, Timing,
    retry::Policy,
    saga::{EntryKind, Saga, SagaAction, Status, step},
};
use malote_testkit::conformance::messages::act;
use malote_testkit::faults::Faulty;
use std::{sync::Arc, time::Duration};
use tokio::sync::Semaphore;

on_each_store!(
    every_history_is_a_path_whatever_races,
    of_a_deadline_and_an_answer_one_wins,
    an_answer_takes_back_its_own_timer_only,
    a_deadline_that_is_past_when_it_is_set_fires_once,
    an_answer_that_has_come_counts_before_its_deadline,
    an_answer_that_is_parked_counts_before_its_deadline,
    what_an_outage_kept_from_being_asked_is_no_silence,
);

async fn an_answer_that_has_come_counts_before_its_deadline<S: TestStore>(shop: Shop<S>) {
    let (late, gate) = Faulty::none(shop.log.clone()).late(Reserved::topic());
    let asked = Log::default();
    let asks = asked.clone();
    let late = late.telling(move |log, group, topics| {
        asks.add(());
        log.waiting(group, topics)
    });
    let sagas = shop.purchases([1]);
    let coordinator = Service::new("order", shop.order.clone(), Arc::new(late)).sagas(sagas.clone());
    // then only the timers ask for the lag
    let timing = Timing { backlog_poll: HOUR, ..Timing::QUICK };
    let running = start_with(timing, shop.participants().with(coordinator)).await;
    let id = shop.buy(&sagas).await;
    gate.until_met().await;
    shop.pass_deadlines().await;
    let before = asked.all().len();
    asked.until(|asked| asked.len() > before + 2).await;
    gate.set_open(true);
    ended(&sagas, id, Status::Completed).await;
    running.stop().await;
}

/// The step that follows from the answer fails for a while, and the answer waits with it.
async fn an_answer_that_is_parked_counts_before_its_deadline<S: TestStore>(shop: Shop<S>) {
    shop.script.once(Open::TYPE, Behavior::Held(Arc::new(Semaphore::new(1)))).always(Open::TYPE, Behavior::Fails);
    let sagas = shop.purchases([2]);
    let often = Policy::default().attempts(u32::MAX).backoff(Duration::from_millis(100), Duration::from_millis(100));
    let running = start(shop.participants().with(shop.coordinator(&sagas).retry(often))).await;
    let id = shop.buy(&sagas).await;
    shop.order.until_count("select count(*) from malote.parked", 1).await;
    shop.pass_deadlines().await;
    // the deadline, too
    shop.order.until_count("select count(*) from malote.parked", 2).await;
    shop.script.recovers(Open::TYPE);
    ended(&sagas, id, Status::Completed).await;
    running.stop().await;
}

async fn what_an_outage_kept_from_being_asked_is_no_silence<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([purchase(1, Timeouts { reserve: Duration::from_millis(1), ..Timeouts::default() })]);
    let ids = shop.buy_many(&sagas, 5).await;
    let timing = Timing { outage_grace: HOUR, ..Timing::QUICK };
    let running = start_with(timing, shop.participants().with(shop.coordinator(&sagas))).await;
    for id in ids {
        ended(&sagas, id, Status::Completed).await;
    }
    running.stop().await;
}

/// When the participant answers.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Answers {
    BeforeTheDeadline,
    WhenItIsDue,
    WhenItHasFired,
    WhenItIsHandled,
}

/// Deadlines that expire just when the answers come, with the coordinator in three processes.
async fn of_a_deadline_and_an_answer_one_wins<S: TestStore>(shop: Shop<S>) {
    use Answers::*;
    const AT_ONCE: usize = 4;
    let sagas = shop.purchases([1]);
    let mut nodes = Vec::new();
    for _ in 0..3 {
        nodes.push(serve(shop.coordinator(&sagas)).await);
    }
    let participants = start(shop.participants()).await;
    for answers in [BeforeTheDeadline, WhenItIsDue, WhenItHasFired, WhenItIsHandled] {
        let gate = shop.script.hold(AT_ONCE, Reserve::TYPE);
        let ids = shop.buy_many(&sagas, AT_ONCE).await;
        if answers != BeforeTheDeadline {
            shop.pass_deadlines().await;
        }
        if answers == WhenItHasFired {
            shop.order.until_count("select count(*) from malote.scheduled where due_at = created_at", 0).await;
        }
        if answers == WhenItIsHandled {
            for id in &ids {
                until(&sagas, *id, |saga| saga.status == Status::Compensating).await;
            }
        }
        gate.add_permits(AT_ONCE);
        for id in ids {
            let saga = until(&sagas, id, |saga| saga.status.is_final() || saga.status == Status::Stuck).await;
            let log = shop.order.saga_log(id).await.unwrap();
            let history: Vec<EntryKind> = log.iter().map(|row| row.entry.what).collect();
            assert!(log.iter().zip(1..).all(|(row, n)| row.entry.n == n), "{history:?}");
            let ends = history.iter().filter(|what| matches!(what, EntryKind::Completed | EntryKind::Compensated));
            assert_eq!(ends.count(), 1, "{history:?}");
            let (charges, releases) = match (saga.status, answers) {
                (Status::Completed, BeforeTheDeadline | WhenItIsDue | WhenItHasFired) => (1, 0),
                (Status::Compensated, WhenItIsDue | WhenItHasFired | WhenItIsHandled) => (0, 1),
                other => panic!("{other:?}: {log:#?}"),
            };
            let silent = history.iter().filter(|what| **what == EntryKind::Silent);
            assert_eq!(silent.count(), releases, "a deadline counts where no answer came before it: {log:#?}");
            let ran = |kind| shop.script.times(kind, id);
            assert_eq!((ran(Charge::TYPE), ran(Release::TYPE)), (charges, releases));
            assert!(ran(Reserve::TYPE) <= 1);
        }
    }
    stop_all(nodes).await;
    participants.stop().await;
}

async fn every_history_is_a_path_whatever_races<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.purchases([1]);
    let running = shop.start_all(&sagas).await;
    // the first saga cannot end before people act
    let gate = shop.script.hold(1, Reserve::TYPE);
    // they act in the instant in which the saga ends: each is told the truth, and nothing is overwritten
    for round in 0..8 {
        let id = shop.buy(&sagas).await;
        let (act, actions) = (act(), [SagaAction::Compensate, SagaAction::Abandon]);
        let acts = futures::future::try_join_all((0..4).map(|n| sagas.act(&act, id, &actions[n % 2]))).await.unwrap();
        gate.add_permits(1);
        let saga = until(&sagas, id, |saga| saga.status.is_final()).await;
        let log = shop.order.saga_log(id).await.unwrap();
        assert!(log.iter().zip(1..).all(|(row, n)| row.entry.n == n), "{log:#?}");
        let abandoned = log.iter().filter(|row| row.entry.what == EntryKind::Abandoned).count();
        assert!(abandoned <= 1, "{log:#?}");
        assert_eq!(saga.status == Status::Abandoned, abandoned == 1, "{log:#?}");
        let ended = |what| matches!(what, EntryKind::Abandoned | EntryKind::Completed | EntryKind::Compensated);
        let mut after = log.iter().map(|row| row.entry.what).skip_while(|what| !ended(*what)).skip(1);
        assert!(after.all(|what| what == EntryKind::Ignored), "nothing happens after the end: {log:#?}");
        let came_too_late = round > 0 && saga.status == Status::Completed;
        assert!(came_too_late || acts.iter().any(|outcome| !outcome.denied), "{acts:?}");
    }
    running.stop().await;
}

async fn an_answer_takes_back_its_own_timer_only<S: TestStore>(shop: Shop<S>) {
    // three at the same time: one answers, two are silent, each with a deadline of its own
    let part = |name, within| {
        step(name, |o: &Order| Reserve::from(o.id)).within(within).compensate(|o: &Order| Release::from(o.id))
    };
    let three = Saga::named("purchase", 1).parallel(|all| {
        all.step(step("answers", |o: &Order| Charge::from(o.id)).within(2 * HOUR).nothing_to_undo())
            .step(part("is silent", HOUR))
            .step(part("is silent for longer", 2 * HOUR))
    });
    let silent = shop.script.hold(1, Reserve::TYPE);
    let sagas = shop.sagas([three]);
    let running = shop.start_all(&sagas).await;
    let id = shop.buy(&sagas).await;
    let saga = until(&sagas, id, |saga| saga.legs.iter().any(|leg| leg.state.as_str() == "done")).await;
    assert_eq!((saga.legs.len(), step_of(&saga, "answers")), (3, "done"));
    // the answer took back the first timer; the second one fires, and turns the saga back
    assert_eq!(shop.order.count("select count(*) from malote.scheduled").await, 2);
    let first = "due_at = (select min(due_at) from malote.scheduled)";
    shop.order.execute(&format!("update malote.scheduled set due_at = created_at where {first}")).await;
    until(&sagas, id, |saga| saga.status == Status::Compensating).await;
    let log = shop.order.saga_log(id).await.unwrap();
    let late: Vec<&str> = log
        .iter()
        .filter(|row| row.entry.what == EntryKind::Silent)
        .filter_map(|row| Some(&*row.entry.leg.as_ref()?.step))
        .collect();
    assert_eq!(late, ["is silent"]);
    silent.add_permits(10);
    ended(&sagas, id, Status::Compensated).await;
    shop.order.until_count("select count(*) from malote.scheduled", 0).await;
    running.stop().await;
}

async fn a_deadline_that_is_past_when_it_is_set_fires_once<S: TestStore>(shop: Shop<S>) {
    let timeouts = Timeouts { reserve: Duration::from_nanos(1), ..Timeouts::default() };
    let sagas = shop.sagas([purchase(1, timeouts)]);
    let coordinator = serve(shop.coordinator(&sagas)).await;
    let id = shop.buy(&sagas).await;
    until(&sagas, id, |saga| saga.status == Status::Compensating).await;
    coordinator.stop().await;
    // and again after a restart: nothing is left that could fire
    let running = shop.start_all(&sagas).await;
    ended(&sagas, id, Status::Compensated).await;
    shop.order.until_count("select count(*) from malote.scheduled", 0).await;
    let log = shop.order.saga_log(id).await.unwrap();
    let silent = log.iter().filter(|row| row.entry.what == EntryKind::Silent).count();
    assert_eq!(silent, 1, "{log:#?}");
    running.stop().await;
}
