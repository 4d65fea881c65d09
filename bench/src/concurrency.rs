//! How close a slow handler comes to the rate that its configured concurrency allows.

use crate::{
    Fallible,
    fixtures::{BenchStore, Ping, fill, log, ping, start},
    rounds::{self, Row},
};
use malote::{
    Outcome, Runtime, Service,
    postgres::{Postgres, Tx},
    sqlite::Sqlite,
};
use malote_testkit::servers;
use std::{
    path::Path,
    time::{Duration, Instant},
};

const EVENTS: i64 = 3_000;
const AT_ONCE: i64 = 8;
const HANDLER_TIME: Duration = Duration::from_millis(10);
const HANDLED: &str = "SELECT count(*) FROM malote.inbox";

async fn wait(_: Ping, _: &mut Tx) -> Outcome {
    tokio::time::sleep(HANDLER_TIME).await;
    Ok(())
}

async fn by_service(server: &servers::Postgres, files: &Path) -> Fallible<Duration> {
    let (folder, store) = (tempfile::tempdir()?, Postgres::fresh(server.at(), "waiter").await?);
    let (log, maker) = (log(folder.path()).await?, Sqlite::fresh(files, "maker").await?);
    fill(&log, &maker, (0..EVENTS).map(|n| ping(n, n))).await?;
    let service = Service::new("waiter", store.clone(), log).on(wait).handlers_at_once(AT_ONCE as usize);
    let running = start(Runtime::new().with(service));
    let (first, last) = (store.until(HANDLED, 1).await?, store.until(HANDLED, EVENTS).await?);
    running.stop().await?;
    Ok(last - first)
}

/// The same waits, in as many loops.
async fn by_loops() -> Duration {
    let begun = Instant::now();
    let one_loop = async |_| {
        for _ in 0..EVENTS / AT_ONCE {
            tokio::time::sleep(HANDLER_TIME).await;
        }
    };
    futures::future::join_all((0..AT_ONCE).map(one_loop)).await;
    begun.elapsed()
}

pub async fn measure(server: &servers::Postgres, files: &Path) -> Fallible<Vec<Row>> {
    let samples = rounds::alternate(
        async |is_service| if is_service { by_service(server, files).await } else { Ok(by_loops().await) },
    );
    let what = "PostgreSQL: a handler of 10 ms on distinct keys, 8 at once, against 8 loops that only wait";
    Ok(vec![Row::of_times(what, &samples.await?)])
}
