//! What the guarantees cost: a row here, and what is to be done about it there.
//!
//! With malote: the row and its event in one transaction, relay, log, inbox, and the other row with the
//! inbox's in one transaction. Against it: the two rows by two plain inserts, one after the other, which
//! loses the second when the process dies between them.

use crate::{
    Fallible,
    fixtures::{BenchStore, BenchTx, Ping, append, by_writers, log, ping, producer, start},
    rounds::{self, Row},
};
use malote::{Outbox, Outcome, Runtime, Service, Transaction};
use std::time::{Duration, Instant};

/// Pairs of rows, and how many write them at once.
const PAIRS: i64 = 8_000;
const WRITERS: i64 = 8;

async fn answer<T: BenchTx>(ping: Ping, tx: &mut T) -> Outcome {
    tx.insert("there", ping.n).await?;
    Ok(())
}

/// Writes one pair in the way in question.
async fn pair<S: BenchStore>(malote: bool, n: i64, a: &Outbox<S>, b: &Outbox<S>) -> Fallible<()> {
    let mut tx = a.begin().await?;
    tx.insert("here", n).await?;
    if malote {
        append(&mut tx, [ping(n % 1_000, n)]).await?;
    }
    tx.commit().await?;
    if !malote {
        let mut tx = b.begin().await?;
        tx.insert("there", n).await?;
        tx.commit().await?;
    }
    Ok(())
}

async fn run<S: BenchStore>(home: &S::Home, malote: bool) -> Fallible<Duration> {
    let folder = tempfile::tempdir()?;
    let (a, b) = (S::fresh(home, "asker").await?, S::fresh(home, "worker").await?);
    a.create_table("here").await?;
    b.create_table("there").await?;
    let log = log(folder.path()).await?;
    let asker = producer(a.clone(), log.clone());
    let worker = Service::new("worker", b.clone(), log).on(answer::<S::Tx>).without_relay();
    let running = malote.then(|| start(Runtime::new().with(asker).with(worker)));
    let (from, to) = (Outbox::new("asker", a), Outbox::new("worker", b.clone()));
    let began = Instant::now();
    let write = move |n| {
        let (from, to) = (from.clone(), to.clone());
        async move { pair(malote, n, &from, &to).await }
    };
    by_writers(WRITERS, PAIRS, write).await?;
    let took = b.until("SELECT count(*) FROM there", PAIRS).await? - began;
    if let Some(running) = running {
        running.stop().await?;
    }
    Ok(took)
}

pub async fn measure<S: BenchStore>(home: &S::Home) -> Fallible<Vec<Row>> {
    let samples = rounds::alternate(async |malote| run::<S>(home, malote).await).await?;
    let what = format!(
        "{}: outbox, relay, log, inbox and effect, until all is done, against two plain inserts ({WRITERS} writers)",
        S::NAME
    );
    Ok(vec![Row::of_times(what, &samples)])
}
