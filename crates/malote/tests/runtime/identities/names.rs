//! A consumer name that is new to its database.

use super::takeover::*;
use crate::common::*;
use malote::{Failure, IdempotencyKey, Outcome, Runtime, Service, Timing, Transaction, Transport, retry::Policy, with};
use malote_core::internal::identity::IdentityAction;
use malote_testkit::servers;
use std::sync::Arc;

on_each_store!(
    a_renamed_consumer_continues_with_its_parked_messages_and_keys,
    a_new_name_waits_for_a_killed_consumer_but_not_for_a_running_one,
);

type Calls = Log<(i64, String)>;

/// Ping 1 fails once, and ping 3 always.
async fn call(ping: Ping, key: IdempotencyKey, calls: &Calls) -> Outcome {
    let is_first = calls.all().iter().all(|(n, _)| *n != ping.n);
    calls.add((ping.n, key.0));
    match ping.n {
        1 if is_first => Err(Failure::retry("unavailable")),
        3 => Err(Failure::reject("invalid")),
        _ => Ok(()),
    }
}

async fn record<T: Transaction>((): (), _: &mut T) -> Outcome {
    Ok(())
}

async fn a_renamed_consumer_continues_with_its_parked_messages_and_keys<S: TestStore>(store: S) {
    let Some(url) = servers::fresh_database("log") else { return };
    let (log, calls): (Arc<dyn Transport>, _) = (Arc::new(postgres_log(&url, 1).await), Calls::default());
    let service = |name| {
        let service = Service::new(name, store.clone(), log.clone()).effect(with(calls.clone(), call), record::<S::Tx>);
        service.retry(Policy::default().backoff(HOUR * 1000, HOUR * 1000).within(HOUR * 9000))
    };
    let (mail, handled) = (spawn(service("mail")), sealed(&ping("a", 0)));
    deliver_envelopes(&log, [handled.clone()]).await;
    deliver(&log, [ping("b", 1), ping("b", 2), ping("c", 3)]).await;
    store.until_count("SELECT count(*) FROM malote.consumer_offset WHERE next_offset = 4", 1).await;
    mail.stop().await;

    let mailer = spawn(service("mailer"));
    mailer.until_failing("mailer identity", "malote consumer rename mail mailer").await;
    change(&store, "mailer", IdentityAction::Continue("mail".into())).await;
    store.execute(&format!("UPDATE malote.lane SET due_at = {} WHERE key = 'b'", S::NOW)).await;
    deliver_envelopes(&log, [handled, sealed(&ping("a", 4))]).await;
    let mut all = calls.until(|all| [2, 4].iter().all(|last| all.iter().any(|(n, _)| n == last))).await;
    all.sort();
    assert_eq!(Vec::from_iter(all.iter().map(|(n, _)| *n)), [0, 1, 1, 2, 3, 4]);
    assert_eq!(all[1], all[2], "the retry has the same idempotency key");
    assert_eq!(store.count("SELECT count(*) FROM malote.dead WHERE by = 'consumer mailer'").await, 1);
    assert_eq!(store.count("SELECT count(*) FROM malote.incident").await, 0);

    let rolled_back = spawn(service("mail"));
    rolled_back.until_failing("mail identity", "was renamed").await;
    mailer.stop().await;
    change(&store, "mail", IdentityAction::Continue("mailer".into())).await;
    deliver(&log, [ping("a", 5)]).await;
    assert_eq!(calls.until(|all| all.iter().any(|(n, _)| *n == 5)).await.len(), 7);
    rolled_back.stop().await;
}

async fn a_new_name_waits_for_a_killed_consumer_but_not_for_a_running_one<S: TestStore>(store: S) {
    let (log, heard) = (log().await, Log::default());
    let mail = serve_with(TIMING, listener("mail", &store, &log, &heard)).await;
    deliver(&log, [ping("k", 1)]).await;
    store.until_count("SELECT count(*) FROM malote.inbox", 1).await;
    // a running consumer needs time to show its activity
    let patient = Timing { identity_grace: HOUR, ..TIMING };
    let spawn = |service: Service<S>| Running::spawn_with(patient, Runtime::new().with(service));
    let audit = spawn(listener("audit", &store, &log, &heard));
    store.until_count("SELECT count(*) FROM malote.inbox", 2).await;

    mail.kill();
    audit.stop().await;
    let audit = serve_with(TIMING, listener("audit", &store, &log, &heard)).await;
    let search = spawn(listener("search", &store, &log, &heard));
    let reason = async || search.health.held_back().concat();
    wait_until("it waits for the killed consumer", reason, |why| why.contains("\"mail\" has handled")).await;
    change(&store, "search", IdentityAction::New).await;
    store.until_count("SELECT count(*) FROM malote.inbox", 3).await;
    stop_all([audit, search]).await;
}
