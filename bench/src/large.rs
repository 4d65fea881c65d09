//! Whether a large outbox costs the relay anything: published rows its rate, waiting rows its memory.

use crate::{
    Fallible,
    charts::Point,
    fixtures::{BenchStore, Topic, migrated},
    relaying::drain,
    rounds::{self, Row},
};
use malote::postgres::Postgres;
use malote_testkit::servers;

const PUBLISHED: i64 = 20_000_000;
const WAITING: [i64; 2] = [2_000_000, 200_000];

/// An outbox of so many rows, with payloads of so many bytes, and its URL.
async fn outbox(server: &servers::Postgres, rows: i64, bytes: i32) -> Fallible<(Postgres, String)> {
    let url = server.create_database(&servers::unique("asker"))?;
    let store = migrated(&url).await?;
    let fill = "INSERT INTO malote.outbox (id, type, key, payload)
                SELECT lpad(to_hex(n), 32, '0')::uuid, 'ping.v1', 'k' || n % 1000, (SELECT repeat('1', $2)::bytea)
                  FROM (SELECT generate_series(1, $1) AS n) AS numbers";
    sqlx::query(fill).bind(rows).bind(bytes).execute(store.pool()).await?;
    // or the server would do this while the relay is timed
    for statement in ["VACUUM ANALYZE", "CHECKPOINT"] {
        sqlx::raw_sql(statement).execute(store.pool()).await?;
    }
    Ok((store, url))
}

pub async fn measure(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let node = servers::Kafka::start()?;
    let topic = Topic::on(node.bootstrap()).await?;
    let mut memory = Vec::new();
    for rows in WAITING {
        let (_, url) = outbox(server, rows, 300).await?;
        memory.push(Point::in_child(["backlog", &rows.to_string(), &topic.bootstrap, &url]).await?.memory);
    }
    let (old, _) = outbox(server, PUBLISHED, 1).await?;
    old.execute(&format!("INSERT INTO malote.relay (name, high) VALUES ('asker', {PUBLISHED})")).await?;
    let (new, _) = outbox(server, 0, 1).await?;
    let samples =
        rounds::alternate(async |is_old| drain(if is_old { old.clone() } else { new.clone() }, &topic.kafka).await);
    Ok(vec![
        Row::of_times(
            "PostgreSQL to Kafka: a backlog behind 20 million small published rows, against none",
            &samples.await?,
        ),
        Row::of_amounts(
            "PostgreSQL to Kafka: the relay's memory with a backlog of 2 million rows, against 200,000 (one round)",
            vec![(memory[0], memory[1])],
        ),
    ])
}
