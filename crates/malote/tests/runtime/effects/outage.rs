//! The store is unavailable when a call returns, or the process stops before it does.

use super::fixture::*;
use crate::common::*;
use malote::{
    postgres::Postgres,
    retry::{Backoff, Policy},
    sqlite::Sqlite,
};
use malote_testkit::servers;
use std::time::Duration;

on_each_store!(an_outcome_outlasts_a_store_that_is_away, a_stop_hands_back_what_it_cuts_off,);

/// A store that takes no writes for a while.
pub trait Outage: TestStore {
    async fn refuse_writes(&self);
    async fn accept_writes(&self);
}

impl Outage for Sqlite {
    /// What it is to take is refused.
    async fn refuse_writes(&self) {
        self.execute("create trigger away before insert on malote.inbox begin select raise(abort, 'away'); end").await;
    }
    async fn accept_writes(&self) {
        self.execute("drop trigger away").await;
    }
}

impl Outage for Postgres {
    /// It can be read only.
    async fn refuse_writes(&self) {
        read_only(self, "on").await;
    }
    async fn accept_writes(&self) {
        read_only(self, "off").await;
    }
}

/// All connections that are there end; new ones are so.
async fn read_only(store: &Postgres, is: &str) {
    let name: String = sqlx::query_scalar("select current_database()").fetch_one(store.pool()).await.unwrap();
    let admin = servers::postgres().expect("it is there");
    let sql = format!(
        "set default_transaction_read_only = off; alter database \"{name}\" set default_transaction_read_only = {is};
         select pg_terminate_backend(pid) from pg_stat_activity where datname = '{name}' and pid <> pg_backend_pid()"
    );
    tokio::task::spawn_blocking(move || admin.psql("postgres", &sql)).await.unwrap().unwrap();
}

async fn an_outcome_outlasts_a_store_that_is_away<S: Outage>(scene: Scene<S>) {
    let provider = Provider::holding(0..3);
    let backoff = Backoff { first: Duration::from_millis(10), most: Duration::from_millis(50) };
    let running = scene.start(scene.caller(&provider).retry(Policy::default()).backoff(backoff)).await;
    ask(&scene.asker, (0..3).map(|n| ping(&format!("k{n}"), n))).await;
    for n in 0..3 {
        provider.until_begun(n).await;
    }
    scene.caller.refuse_writes().await;
    provider.release_all();
    running.until_failing("caller consumer", "").await;
    tokio::time::sleep(Duration::from_secs(1)).await; // the outage
    scene.caller.accept_writes().await;
    scene.heard.until(|all| all.len() == 3).await;
    running.stop().await;
    let mut begun = provider.begun.all();
    begun.sort_unstable();
    assert_eq!(begun, [0, 1, 2], "each was called once");
}

async fn a_stop_hands_back_what_it_cuts_off<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([0]);
    let runtime = || scene.runtime(scene.caller(&provider)).grace(Duration::from_secs(2));
    ask(&scene.asker, [ping("k", 0)]).await;
    for times in 1..=2 {
        let running = start(runtime()).await;
        provider.until_begun_times(0, times).await;
        running.stop().await;
        assert_eq!(scene.caller.count("select count(*) from malote.custody").await, 0, "given back");
    }
    let running = start(runtime()).await;
    provider.release_all();
    scene.caller.until_count("select count(*) from malote.inbox where state = 'done'", 1).await;
    scene.heard.until(|all| all.len() == 1).await;
    running.stop().await;
    assert_eq!(scene.caller.count("select count(*) from malote.dead").await, 0, "no process has died");
}
