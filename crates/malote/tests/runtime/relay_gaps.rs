//! A relay that has met more gaps than it keeps goes on once they close.

use crate::common::*;
use malote::{Runtime, postgres::Postgres};
use malote_testkit::servers;
use std::time::Duration;

on_postgres!(too_many_gaps_stop_no_relay_for_ever);

/// More than a relay keeps.
const GAPS: i64 = 10_500;

/// Only PostgreSQL leaves gaps: SQLite has one writer, which takes back the positions of what is rolled back.
async fn too_many_gaps_stop_no_relay_for_ever() {
    // gaps close by the transaction ids of the whole cluster
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let store = Postgres::connect(&server.create_database("asker").unwrap()).await.unwrap();
    store.migrate().await.unwrap();
    let transport = log().await;
    // it writes nothing here, but while it is open nobody can tell which gaps are for ever
    let mut holder = store.pool().begin().await.unwrap();
    let (pid, _): (i32, String) =
        sqlx::query_as("select pg_backend_pid(), pg_current_xact_id()::text").fetch_one(&mut *holder).await.unwrap();
    // every second position is lost, as by transactions that were rolled back
    let fill = format!(
        "insert into malote.outbox (type, key, payload)
         select 'ping.v1', 'k', convert_to(format('{{\"key\": \"k\", \"n\": %s}}', n), 'UTF8')
           from (select n, nextval('malote.outbox_seq_seq') from generate_series(1, {GAPS}) n offset 0) as lost"
    );
    store.execute(&fill).await;
    let running = serve(asker(&store, &transport)).await;
    store.until_count("select count(*) from malote.relay, unnest(gaps)", GAPS).await;
    running.stop().await;

    // another process takes over what was stored
    let running = Running::spawn(Runtime::new().with(asker(&store, &transport).upkeep_every(Duration::ZERO)));
    running.until_failing("asker relay", &format!("process {pid} ")).await;
    ask(&store, [ping("k", 0)]).await;
    holder.rollback().await.unwrap();
    let last = 2 * GAPS + 1;
    store.until_count(&format!("select count(*) from malote.relay where high = {last} and gaps = '{{}}'"), 1).await;
    running.stop().await;
}
