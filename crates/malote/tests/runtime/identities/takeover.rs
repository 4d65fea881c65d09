//! A scenario for every store and transport.

use crate::common::*;
use malote::{Runtime, Service, Timing, Transport, with};
use malote_core::internal::identity::IdentityAction;
use malote_testkit::conformance::messages::act;
use std::{sync::Arc, time::Duration};

/// Claims never expire, so a process starts only if it need not wait for that.
pub const TIMING: Timing = Timing {
    identity_poll: Duration::from_millis(200),
    identity_lease: HOUR,
    identity_grace: Duration::ZERO,
    ..Timing::QUICK
};

pub fn spawn<S: TestStore>(service: Service<S>) -> Running {
    Running::spawn_with(TIMING, Runtime::new().with(service))
}

pub fn listener<S: TestStore>(name: &str, store: &S, log: &Arc<dyn Transport>, heard: &Log<Ping>) -> Service<S> {
    Service::new(name, store.clone(), log.clone()).on(with(heard.clone(), note::<S::Tx>))
}

pub async fn change<S: TestStore>(store: &S, name: &str, action: IdentityAction) {
    store.internal().unwrap().change_identity(&act(), name, &action).await.unwrap();
}

/// Waits until the process is held back and its consumer has stopped, and returns the message.
pub async fn until_held_back(running: &Running) -> String {
    let is_working = |(part, state): (String, _)| part.ends_with(" consumer") && state != malote::State::Starting;
    let state = async || (running.health.held_back(), running.health.parts().into_iter().any(is_working));
    let (mut why, _) = wait_until("it is held back", state, |(why, works)| !why.is_empty() && !works).await;
    why.remove(0)
}

/// `copy` makes a copy of `original`, which has run before. The copy has its own client of the transport, as another process
/// would: a Kafka client holds one claim for each group, so with a shared one the copy could join under the original's claim.
pub async fn a_copy_waits_for_a_takeover<S: TestStore>(
    original: S,
    copy: impl AsyncFn() -> S,
    [log, log_of_copy]: [Arc<dyn Transport>; 2],
) {
    let (heard, heard_by_copy) = (Log::default(), Log::default());
    let first = serve_with(TIMING, listener("ledger", &original, &log, &heard)).await;
    // on Kafka, a process is ready before it has joined its group, and only a member has a claim
    ask(&original, [ping("joined", 0)]).await;
    heard.until(|all| !all.is_empty()).await;
    let copy = copy().await;
    ask(&copy, [ping("copy", 0)]).await;
    let others = [spawn(listener("other", &copy, &log_of_copy, &heard_by_copy)), spawn(asker(&copy, &log_of_copy))];
    let second = spawn(listener("ledger", &copy, &log_of_copy, &heard_by_copy));
    for held in others.iter().chain([&second]) {
        let why = until_held_back(held).await;
        let names = |store: &S| why.contains(&store.internal().unwrap().location());
        assert!(names(&original) && names(&copy) && why.contains("malote identity"), "{why}");
    }
    let replica = serve_with(TIMING, listener("ledger", &original, &log, &heard)).await;
    ask(&original, (1..=20).map(|n| ping(&n.to_string(), n))).await;
    assert!(!heard.until(|all| all.len() >= 21).await.contains(&ping("copy", 0)));
    assert!(heard_by_copy.all().is_empty() && !second.health.is_ready());
    assert_eq!(original.count("SELECT count(*) FROM malote.incident").await, 0);
    stop_all(others).await;

    // the copy has the original's relay lease
    copy.advance_clock(HOUR * 2).await;
    change(&copy, "ledger", IdentityAction::Takeover).await;
    until_held_back(&first).await;
    until_held_back(&replica).await;
    heard_by_copy.until(|all| all.len() >= 21).await;
    stop_all([first, replica, second]).await;
}

/// Copies a SQLite file that is in use.
pub async fn copy_file(path: &str) -> malote::sqlite::Sqlite {
    let copy = temp_path("copy.db");
    sqlx::query("VACUUM INTO $1").bind(&copy).execute(&mut connect_to_log(path).await).await.unwrap();
    malote::sqlite::Sqlite::open(&copy).await.unwrap()
}
