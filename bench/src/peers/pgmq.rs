//! pgmq, a queue of rows that are claimed and deleted. It gets the same payloads and headers as the log, in batches.

use crate::{
    Fallible,
    log::{BATCH, Pace},
};
use malote::Envelope;
use malote_testkit::servers;
use serde_json::{Map, Value};
use sqlx::{AssertSqlSafe, PgPool, Row, postgres::PgPoolOptions};
use std::{
    sync::atomic::{AtomicUsize, Ordering},
    time::{Duration, Instant},
};

/// Senders, and readers.
const WORKERS: usize = 2;

pub struct Queue(PgPool);

/// Payloads and headers, as JSON text.
type Messages = (Vec<String>, Vec<String>);

fn messages(events: &[Envelope]) -> Messages {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    let message = |event: &Envelope| {
        let headers = malote_core::wire::encode(event).headers.into_iter();
        let headers: Map<_, _> = headers.map(|(name, value)| (name, text(&value).into())).collect();
        (text(&event.payload), Value::from(headers).to_string())
    };
    events.iter().map(message).unzip()
}

impl Queue {
    pub async fn create(server: &servers::Postgres) -> Fallible<Self> {
        let script = std::fs::read_to_string(super::installed("pgmq").await?.join("pgmq.sql"))?;
        let url = server.create_database(&servers::unique("pgmq"))?;
        let pool = PgPoolOptions::new().test_before_acquire(false).connect(&url).await?;
        sqlx::raw_sql(AssertSqlSafe(script + "; SELECT pgmq.create('pings')")).execute(&pool).await?;
        Ok(Self(pool))
    }

    async fn send(&self, (payloads, headers): &Messages) -> Fallible<()> {
        let send = sqlx::query("SELECT count(*) FROM pgmq.send_batch('pings', $1::jsonb[], $2::jsonb[])");
        Ok(send.bind(payloads).bind(headers).execute(&self.0).await.map(drop)?)
    }

    /// Reads what there is, and returns its ids.
    async fn read(&self) -> Fallible<Vec<i64>> {
        let rows = sqlx::query("SELECT msg_id, message, headers FROM pgmq.read_with_poll('pings', 60, $1, 1, 1)");
        Ok(rows.bind(BATCH as i32).fetch_all(&self.0).await?.iter().map(|row| row.get(0)).collect())
    }

    async fn delete(&self, ids: &[i64]) -> Fallible<()> {
        Ok(sqlx::query("SELECT count(*) FROM pgmq.delete('pings', $1::int8[])")
            .bind(ids)
            .execute(&self.0)
            .await
            .map(drop)?)
    }

    /// The time until all events are sent, read and deleted.
    pub async fn move_all(&self, events: &[Envelope]) -> Fallible<Duration> {
        let batches: Vec<Messages> = events.chunks(BATCH).map(messages).collect();
        let (began, done, finished) = (Instant::now(), AtomicUsize::new(0), std::sync::OnceLock::new());
        let send = async |worker| {
            for batch in batches.iter().skip(worker).step_by(WORKERS) {
                self.send(batch).await?;
            }
            Fallible::Ok(())
        };
        let receive = async |_| {
            while finished.get().is_none() {
                let ids = self.read().await?;
                self.delete(&ids).await?;
                if done.fetch_add(ids.len(), Ordering::Relaxed) + ids.len() == events.len() {
                    finished.get_or_init(|| began.elapsed());
                }
            }
            Fallible::Ok(())
        };
        tokio::try_join!(
            futures::future::try_join_all((0..WORKERS).map(send)),
            futures::future::try_join_all((0..WORKERS).map(receive))
        )?;
        Ok(*finished.get().ok_or("nothing was sent")?)
    }

    /// The median time from a send to its receipt.
    pub async fn latency(&self, events: &[Envelope]) -> Fallible<Duration> {
        let pace = Pace::new();
        let send = async {
            for (n, event) in events.iter().enumerate() {
                pace.send(n).await;
                self.send(&messages(std::slice::from_ref(event))).await?;
            }
            Fallible::Ok(())
        };
        let receive = async {
            while pace.received() < events.len() {
                let ids = self.read().await?;
                // one sender, and a new queue
                ids.iter().for_each(|id| pace.receive(*id as usize - 1));
                self.delete(&ids).await?;
            }
            Fallible::Ok(())
        };
        tokio::try_join!(send, receive)?;
        Ok(pace.median())
    }
}
