//! A layer that does not claim its requests answers as one that does.

use super::{
    cases,
    fixture::{Bank, EdgeFixture, HELD, PAY, SHORT, Setup},
};
use crate::common::{Fixture, TestStore};
use malote::{edge::Idempotency, postgres::Postgres};

on_each_store!(
    a_running_request_is_known,
    two_at_once,
    a_hundred_at_once,
    failures_leave_the_key_free,
    callers_never_meet,
    refusals_are_stored,
    of_two_processes_one_commits_and_the_other_replays,
    the_claims_of_other_processes_count_until_they_expire,
);

struct Unclaimed<S>(EdgeFixture<S>);

impl<S: Bank> Fixture for Unclaimed<S> {
    async fn create() -> Option<Self> {
        EdgeFixture::start(Setup::default(), Idempotency::single_commit).await.map(Self)
    }
}

async fn a_running_request_is_known<S: Bank>(Unclaimed(fixture): Unclaimed<S>) {
    cases::another_body_is_told_before_that_the_first_runs(fixture).await;
}

async fn two_at_once<S: Bank>(Unclaimed(fixture): Unclaimed<S>) {
    cases::of_two_at_once_none_is_an_error(fixture).await;
}

async fn a_hundred_at_once<S: Bank>(Unclaimed(fixture): Unclaimed<S>) {
    cases::of_a_hundred_at_once_one_runs(fixture).await;
}

async fn failures_leave_the_key_free<S: Bank>(Unclaimed(fixture): Unclaimed<S>) {
    cases::whatever_fails_leaves_the_key_free(fixture).await;
}

async fn callers_never_meet<S: Bank>(Unclaimed(fixture): Unclaimed<S>) {
    cases::callers_never_meet(fixture).await;
}

async fn refusals_are_stored<S: Bank>(Unclaimed(fixture): Unclaimed<S>) {
    cases::lasting_refusals_are_kept_and_others_are_not(fixture).await;
}

async fn of_two_processes_one_commits_and_the_other_replays<S: Bank>(Unclaimed(slow): Unclaimed<S>) {
    let quick = EdgeFixture::over(slow.store.clone(), Setup::default(), Idempotency::single_commit).await;
    quick.state.gate.add_permits(2);
    let refused = r#"{"amount": 5, "hold": "before", "first": "refuse"}"#;
    for (waiting, (key, body, winner)) in (1..).zip([("same", HELD, HELD), ("other", HELD, PAY), ("no", refused, PAY)])
    {
        let overtaken = slow.spawn_payment(key, body);
        slow.state.until_waiting(waiting).await;
        assert_eq!(slow.store.count(&format!("select count(*) from malote.idempotency where key = '{key}'")).await, 0);
        let first = quick.pay(key, winner).await;
        assert_eq!((first.status, first.replayed), (202, false));
        slow.state.gate.add_permits(1);
        match overtaken.await.unwrap() {
            reply if body == winner => assert_eq!(reply, first.again()),
            reply => reply.problem(422, "another request"),
        }
        assert_eq!(slow.store.payments(key).await, 1);
    }
}

/// As during the deployment that switches it on.
async fn the_claims_of_other_processes_count_until_they_expire<S: Bank>(Unclaimed(new): Unclaimed<S>) {
    let old = EdgeFixture::over(new.store.clone(), Setup::default(), |layer| layer).await;
    new.state.gate.add_permits(1);
    let overtaken = old.spawn_payment("k", HELD);
    old.state.until_waiting(1).await;
    new.pay("k", HELD).await.problem(409, "still running");
    new.store.end_leases().await;
    new.pay("k", PAY).await.problem(422, "another request");
    let first = new.pay("k", HELD).await;
    assert_eq!((first.status, first.replayed), (202, false));
    old.state.gate.add_permits(1);
    overtaken.await.unwrap().problem(409, "another one took over");
    assert_eq!(old.pay("k", HELD).await, first.again());
    assert_eq!(new.store.payments("k").await, 1);
}

#[tokio::test]
async fn a_refusal_that_cannot_be_stored_does_not_hide_another_process_s_commit() {
    let Some(Unclaimed::<Postgres>(slow)) = Unclaimed::create().await else { return };
    slow.store.execute("alter table malote.idempotency add check (status < 400)").await;
    let quick = EdgeFixture::over(slow.store.clone(), Setup::default(), Idempotency::single_commit).await;
    let order = r#"{"amount": 5, "hold": "before", "first": "refuse"}"#;
    // uses up the refusal of the other process; nothing else has happened, so it is valid
    quick.state.gate.add_permits(2);
    let refusal = quick.pay("k", order).await;
    assert!((400..500).contains(&refusal.status), "{refusal:?}");
    let overtaken = slow.spawn_payment("k", order);
    slow.state.until_waiting(1).await;
    let first = quick.pay("k", order).await;
    assert_eq!(first.status, 202);
    slow.state.gate.add_permits(1);
    assert_eq!(overtaken.await.unwrap(), first.again());
}

/// The lock stands for a frozen process that has written the same key.
#[tokio::test]
async fn a_request_does_not_outwait_its_time_limit_for_a_locked_key() {
    let mut setup = Setup::default();
    setup.limits.work_time = 5 * SHORT;
    let Some(bank) = EdgeFixture::<Postgres>::start(setup, Idempotency::single_commit).await else { return };
    // a route's first request also claims a start marker
    let first = async || bank.pay("first", PAY).await.status;
    crate::common::wait_until("the route is known", first, |status| *status == 202).await;
    let mut frozen = bank.store.pool().begin().await.unwrap();
    sqlx::query("lock table malote.idempotency in share mode").execute(&mut *frozen).await.unwrap();
    assert_eq!(bank.pay("k", PAY).await.status, 503);
    let waiting =
        "select count(*) from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'";
    bank.store.until_count(waiting, 0).await;
    assert_eq!(bank.store.payments("k").await, 0);
}
