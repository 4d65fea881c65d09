//! What an event adds to a transaction that writes a row anyway.

use crate::{
    Fallible,
    places::{Place, Runs, TABLE, by_writers, ping},
    rounds::{self, Row},
};
use malote::{Message, Outbox, Transaction, postgres::Postgres, sqlite::Sqlite};
use sqlx::postgres::{PgPool, PgPoolOptions};
use std::time::{Duration, Instant};

/// Transactions, and how many connections write them.
pub const TRANSACTIONS: i64 = 8_000;
pub const WRITERS: i64 = 8;

/// What writes a row by itself.
pub trait Alone: Place {
    type Writer: Clone + Send + Sync + 'static;
    fn writer(&self) -> Self::Writer;
    fn write(writer: &Self::Writer, n: i64) -> impl Future<Output = Fallible<()>> + Send;
}

/// By the store, which has the writers take turns: by themselves they would be in each other's way.
impl Alone for Sqlite {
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
impl Alone for Postgres {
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

pub async fn write_with_event<S: Place>(outbox: &Outbox<S>, n: i64) -> Fallible<()> {
    let mut tx = outbox.begin().await?;
    tx.insert("here", n).await?;
    let sealed = tx.sealer().seal(Message::of(&ping(n % 1_000, n))?)?;
    tx.append(vec![sealed]).await?;
    Ok(tx.commit().await?)
}

async fn run<S: Alone>(home: &S::Home, event: bool) -> Fallible<Duration> {
    let store = S::fresh(home, "writer").await?;
    store.once(&TABLE.replace("NAME", "here")).await?;
    let (outbox, alone) = (Outbox::new("writer", store.clone()), store.writer());
    let began = Instant::now();
    let write = move |n| {
        let (outbox, alone) = (outbox.clone(), alone.clone());
        async move { if event { write_with_event(&outbox, n).await } else { S::write(&alone, n).await } }
    };
    by_writers(WRITERS, TRANSACTIONS, write).await?;
    Ok(began.elapsed())
}

pub async fn measure<S: Alone>(home: &S::Home) -> Fallible<Vec<Row>> {
    let taken = rounds::of(async |event| run::<S>(home, event).await).await?;
    let what = format!("{}: a row and an event in one transaction, against the row ({WRITERS} writers)", S::NAME);
    Ok(vec![Row::of(what, 0.85, &taken)])
}
