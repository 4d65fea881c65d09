//! A layer that does not claim its requests answers as one that does.

use super::{
    cases,
    fixture::{Bank, EdgeFixture, HELD, PAY, Setup},
};
use crate::common::Fixture;
use malote::edge::Idempotency;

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
