//! The store is unavailable when a call returns, or the process stops before it does.

use super::fixture::*;
use crate::common::*;
use malote::{
    postgres::Postgres,
    retry::{Backoff, Policy},
    sqlite::Sqlite,
};
use sqlx::{AssertSqlSafe, Connection, PgConnection};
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
        end_other_sessions(&mut read_only(self, "on").await).await;
    }
    /// It ends no session: a new one may be recording an outcome already, and its call would be repeated.
    async fn accept_writes(&self) {
        read_only(self, "off").await;
    }
}

/// Applies to new sessions.
async fn read_only(store: &Postgres, is: &str) -> PgConnection {
    let mut admin = PgConnection::connect_with(&store.pool().connect_options()).await.unwrap();
    let name: String = sqlx::query_scalar("select current_database()").fetch_one(&mut admin).await.unwrap();
    let alter = format!("alter database \"{name}\" set default_transaction_read_only = {is}");
    sqlx::query("set default_transaction_read_only = off").execute(&mut admin).await.unwrap();
    sqlx::query(AssertSqlSafe(alter)).execute(&mut admin).await.unwrap();
    admin
}

async fn end_other_sessions(admin: &mut PgConnection) {
    // a session that is still starting has a lock on its database, and is not yet in pg_stat_activity
    let end = "select pg_terminate_backend(pid) from (
                   select pid from pg_locks where classid = 'pg_database'::regclass
                      and objid = (select oid from pg_database where datname = current_database())
                   union select pid from pg_stat_activity where datname = current_database()
               ) as session where pid <> pg_backend_pid()";
    sqlx::query(end).execute(admin).await.unwrap();
}

async fn an_outcome_outlasts_a_store_that_is_away<S: Outage>(scene: Scene<S>) {
    let provider = Provider::holding(0..3);
    let backoff = Backoff { first: Duration::from_millis(10), most: Duration::from_millis(50) };
    let running = scene.start(scene.caller(&provider).retry(Policy::default().deadline(HOUR)).backoff(backoff)).await;
    ask(&scene.asker, (0..3).map(|n| ping(&format!("k{n}"), n))).await;
    for n in 0..3 {
        provider.until_begun(n).await;
    }
    scene.caller.refuse_writes().await;
    provider.release_all();
    running.until_failing("caller consumer", "").await;
    tokio::time::sleep(Duration::from_millis(300)).await; // the outage: several backoffs long
    scene.caller.accept_writes().await;
    scene.heard.until(|all| all.len() == 3).await;
    running.stop().await;
    let mut begun = provider.begun.all();
    begun.sort_unstable();
    assert_eq!(begun, [0, 1, 2], "each was called once");
}

async fn a_stop_hands_back_what_it_cuts_off<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([0]);
    let runtime = || scene.runtime(scene.caller(&provider));
    ask(&scene.asker, [ping("k", 0)]).await;
    for times in 1..=2 {
        let running = start_with(CANCEL_AT_STOP, runtime()).await;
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
