//! A shared transaction gives way when it waits for a lock, whatever its handler does with the error.

use crate::common::*;
use malote::{
    Failure, Outcome, Service, Timing, Transport,
    postgres::{Postgres, Tx},
    retry::Policy,
    with,
};
use std::{sync::Arc, time::Duration};

const SOON: Duration = Duration::from_millis(5);
const TOUCH: &str = "UPDATE item SET touched = touched + 1 WHERE n = $1";
/// No other timeout ends the wait.
const PATIENT: Timing = Timing { shared_tx_timeout: HOUR, retry_tx_timeout: HOUR, ..Timing::QUICK };

/// The key says how it treats an error.
async fn touch(ping: Ping, tx: &mut Tx, runs: &Log<i64>) -> Outcome {
    runs.add(ping.n);
    let (update, reject) = (sqlx::query(TOUCH).bind(ping.n), |_| Failure::reject("no such item"));
    match &*ping.key {
        "retried" if runs.all().len() <= 2 => return Err(Failure::retry("not yet")),
        "rejects" => _ = update.execute(&mut *tx).await.map_err(reject)?,
        "rejects on the connection" => _ = update.execute(&mut **tx).await.map_err(reject)?,
        "ignores" => drop(update.execute(&mut **tx).await),
        "attempt" => drop(tx.attempt(async |tx| update.execute(&mut *tx).await).await),
        "attempt on the connection" => drop(tx.attempt(async |tx| update.execute(&mut **tx).await).await),
        "nested" => {
            let mut nested = tx.begin().await?;
            match update.execute(&mut *nested).await {
                Ok(_) => nested.commit().await?,
                Err(_) => nested.rollback().await?,
            }
        }
        "callback" => {
            drop(tx.transaction(move |nested| Box::pin(sqlx::query(TOUCH).bind(ping.n).execute(&mut **nested))).await)
        }
        "dropped" => {
            let mut nested = sqlx::Connection::begin(&mut **tx).await?;
            if update.execute(&mut *nested).await.is_ok() {
                nested.commit().await?;
            }
        }
        "always waits" => {
            let timeout =
                "DO $$ BEGIN IF current_setting('lock_timeout') = '20ms' THEN RAISE lock_not_available; END IF; END $$";
            sqlx::query(timeout).execute(&mut *tx).await?;
            update.execute(&mut *tx).await?;
        }
        "savepoint" => {
            sqlx::query("SAVEPOINT own").execute(&mut *tx).await?;
            if update.execute(&mut *tx).await.is_err() {
                sqlx::query("ROLLBACK TO own").execute(&mut *tx).await?;
            }
        }
        _ => _ = update.execute(&mut *tx).await?,
    }
    Ok(())
}

async fn touch_all(pings: &[Ping], tx: &mut Tx, runs: &Log<i64>) -> Outcome {
    for ping in pings {
        touch(ping.clone(), tx, runs).await?;
    }
    Ok(())
}

/// Starts a service with an item for each message.
async fn stock(key: &str, messages: i64) -> Option<(Postgres, Arc<dyn Transport>, Running, Log<i64>)> {
    let store = Postgres::fresh("stock").await?;
    store.execute("CREATE TABLE item (n int8 PRIMARY KEY, touched int8 NOT NULL DEFAULT 0)").await;
    store.execute(&format!("INSERT INTO item SELECT generate_series(1, {messages})")).await;
    let (log, runs) = (log().await, Log::default());
    let service = Service::new("stock", store.clone(), log.clone());
    let service = match key {
        "batch" => service.on_batch(with(runs.clone(), touch_all)),
        _ => service.on(with(runs.clone(), touch)),
    };
    // one more counted attempt would make a dead letter
    let policy = Policy::default().attempts(if key == "retried" { 3 } else { 1 }).backoff(SOON, SOON);
    Some((store, log, serve_with(PATIENT, service.retry(policy)).await, runs))
}

/// The application locks the last item and then the first, and the messages of one key lock them in the opposite order.
async fn meets_the_application(key: &str, messages: i64) {
    let Some((store, log, running, _)) = Box::pin(stock(key, messages)).await else { return };
    let mut application = store.pool().begin().await.unwrap();
    let lock = |n: i64| sqlx::query("SELECT FROM item WHERE n = $1 FOR UPDATE").bind(n);
    lock(messages).execute(&mut *application).await.unwrap();
    deliver(&log, (1..=messages).map(|n| ping(key, n))).await;
    store.until_count("SELECT count(*) FROM item WHERE touched = 1", messages - 1).await;
    let waiting =
        "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'transactionid'";
    store.until_count(waiting, 1).await;
    lock(1).execute(&mut *application).await.unwrap();
    application.commit().await.unwrap();
    store.until_count("SELECT count(*) FROM malote.inbox WHERE state = 'done'", messages).await;
    running.stop().await;
    assert_eq!(store.count("SELECT count(*) FROM item WHERE touched = 1").await, messages, "{key}");
}

#[tokio::test]
async fn every_kind_of_shared_transaction_gives_way_without_using_an_attempt() {
    for (key, messages) in [("handler", 3), ("batch", 3), ("batch", 118), ("retried", 3)] {
        Box::pin(meets_the_application(key, messages)).await;
    }
}

#[tokio::test]
async fn a_handler_cannot_act_on_the_lock_timeout_of_a_shared_transaction() {
    for key in [
        "rejects",
        "rejects on the connection",
        "ignores",
        "attempt",
        "attempt on the connection",
        "nested",
        "callback",
        "dropped",
        "savepoint",
    ] {
        Box::pin(meets_the_application(key, 3)).await;
    }
}

#[tokio::test]
async fn messages_behind_the_one_that_waits_share_again() {
    for (key, transactions) in [("handler", 2), ("batch", 3)] {
        let Some((store, log, running, runs)) = Box::pin(stock(key, 8)).await else { return };
        let mut application = store.pool().begin().await.unwrap();
        sqlx::query("SELECT FROM item FOR UPDATE").execute(&mut *application).await.unwrap();
        deliver(&log, (1..=8).map(|n| ping(key, n))).await;
        runs.until(|all| all.len() >= 2).await;
        application.commit().await.unwrap();
        store.until_count("SELECT count(*) FROM item WHERE touched = 1", 8).await;
        running.stop().await;
        assert_eq!(store.count("SELECT count(DISTINCT xmin::text) FROM item").await, transactions, "{key}");
    }
}

#[tokio::test]
async fn a_handler_that_always_gives_way_runs_most_messages_once() {
    let Some((store, log, running, runs)) = Box::pin(stock("always waits", 64)).await else { return };
    deliver(&log, (1..=64).map(|n| ping("always waits", n))).await;
    store.until_count("SELECT count(*) FROM item WHERE touched = 1", 64).await;
    running.stop().await;
    let reruns = runs.all().len() - 64;
    assert!((1..=40).contains(&reruns), "{reruns} reruns");
}
