//! What an event adds to a transaction that writes a row anyway.

use crate::{
    Fallible,
    fixtures::{BenchStore, BenchTx, append, by_writers, ping},
    rounds::{self, Row, Unit},
};
use malote::{Outbox, Transaction, postgres::Postgres, sqlite::Sqlite};
use sqlx::postgres::{PgPool, PgPoolOptions};
use std::time::{Duration, Instant};

/// Transactions, and how many connections write them.
pub const TRANSACTIONS: i64 = 8_000;
pub const WRITERS: i64 = 8;

/// Writes a row without an event.
pub trait Baseline: BenchStore {
    type Writer: Clone + Send + Sync + 'static;
    fn writer(&self) -> Self::Writer;
    fn write(writer: &Self::Writer, n: i64) -> impl Future<Output = Fallible<()>> + Send;
}

/// By the store, which has the writers take turns: by themselves they would be in each other's way.
impl Baseline for Sqlite {
    type Writer = Outbox<Self>;
    fn writer(&self) -> Self::Writer {
        Outbox::new("writer", self.clone())
    }
    async fn write(outbox: &Self::Writer, n: i64) -> Fallible<()> {
        let mut tx = outbox.begin().await?;
        tx.insert("here", n).await?;
        Ok(tx.commit().await?)
    }
}

/// As a program without malote does it, on connections of its own.
impl Baseline for Postgres {
    type Writer = PgPool;
    fn writer(&self) -> PgPool {
        let connections = PgPoolOptions::new().max_connections(WRITERS as u32).test_before_acquire(false);
        connections.connect_lazy_with((*self.pool().connect_options()).clone())
    }
    async fn write(pool: &PgPool, n: i64) -> Fallible<()> {
        let mut tx = pool.begin().await?;
        sqlx::query("INSERT INTO here VALUES ($1, $2)").bind(n).bind("x".repeat(250)).execute(&mut *tx).await?;
        Ok(tx.commit().await?)
    }
}

pub async fn write_with_event<S: BenchStore>(outbox: &Outbox<S>, n: i64) -> Fallible<()> {
    let mut tx = outbox.begin().await?;
    tx.insert("here", n).await?;
    append(&mut tx, [ping(n % 1_000, n)]).await?;
    Ok(tx.commit().await?)
}

async fn run<S: Baseline>(home: &S::Home, event: bool) -> Fallible<Duration> {
    let store = S::fresh(home, "writer").await?;
    store.create_table("here").await?;
    let (outbox, baseline) = (Outbox::new("writer", store.clone()), store.writer());
    let began = Instant::now();
    let write = move |n| {
        let (outbox, baseline) = (outbox.clone(), baseline.clone());
        async move { if event { write_with_event(&outbox, n).await } else { S::write(&baseline, n).await } }
    };
    by_writers(WRITERS, TRANSACTIONS, write).await?;
    Ok(began.elapsed())
}

pub async fn measure<S: Baseline>(home: &S::Home) -> Fallible<Vec<Row>> {
    let samples = rounds::alternate(async |event| run::<S>(home, event).await).await?;
    let what = format!("{}: a row and an event in one transaction, against the row ({WRITERS} writers)", S::NAME);
    Ok(vec![Row::of_times(what, &samples).headline(Unit::PerSecond(TRANSACTIONS))])
}
