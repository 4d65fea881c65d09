//! Sagas of five steps that only answer, beside workflows of DBOS that do the same.

use crate::{
    Fallible,
    fixtures::{BenchStore, by_writers, log, start},
    peers::dbos,
    rounds::{self, Row, Unit},
};
use malote::{
    Outcome, Runtime, Service, Transport,
    kafka::Kafka,
    postgres::{Postgres, Tx},
    saga::{Answer, Never, Saga, Sagas, step},
};
use malote_testkit::servers;
use serde::{Deserialize, Serialize};
use std::{
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};
use uuid::Uuid;

const SAGAS: i64 = 1_000;
/// DBOS is timed with fewer.
const WORKFLOWS: i64 = 200;
const CALLERS: i64 = 8;

#[derive(Clone, Serialize, Deserialize)]
struct Order {
    id: Uuid,
    cents: i64,
}

#[derive(Serialize, Deserialize)]
struct Ask(Order);

#[derive(Serialize, Deserialize)]
struct Answered(Order);

malote::event!(Ask = "ask.v1", Answered = "answered.v1"; key = |event| event.0.id);
malote::command!(Ask => Answered | Never);

async fn answer(Ask(order): Ask, _: &mut Tx) -> Outcome<Answer<Ask>> {
    Ok(Ok(Answered(order)))
}

/// Where the steps are done.
#[derive(Clone, Copy, PartialEq)]
enum Steps {
    /// By a participant that is reached over the transport.
    Remote,
    /// In the transaction that advances the saga.
    Local,
}

fn five(steps: Steps) -> Saga<Order> {
    let ask = |order: &Order| Ask(order.clone());
    ["one", "two", "three", "four", "five"].into_iter().fold(Saga::named("five", 1), |saga, name| {
        let next = step(name, ask).nothing_to_undo();
        saga.step(if steps == Steps::Local { next.local() } else { next })
    })
}

/// Measures sagas of a service that stays up, in turns with DBOS.
async fn against_dbos(
    server: &servers::Postgres,
    program: &Path,
    transport: Arc<dyn Transport>,
    steps: Steps,
) -> Fallible<Vec<(Duration, Duration)>> {
    let store = Postgres::fresh(server.at(), "shop").await?;
    let sagas = Sagas::new("shop", store.clone()).define(five(steps));
    let sagas = if steps == Steps::Local { sagas.local(answer) } else { sagas };
    let mut shop = Service::new("shop", store.clone(), transport).sagas(sagas.clone());
    if steps == Steps::Remote {
        shop = shop.command(answer);
    }
    let outbox = shop.outbox();
    let running = start(Runtime::new().with(shop));
    let run = async |before: i64, count: i64| {
        let (sagas, outbox, began) = (sagas.clone(), outbox.clone(), Instant::now());
        let begin = move |cents| {
            let (sagas, outbox, id) = (sagas.clone(), outbox.clone(), Uuid::now_v7());
            async move {
                let mut tx = outbox.begin().await?;
                sagas.start(&mut tx, "five", id, &Order { id, cents }).await?;
                Ok(tx.commit().await?)
            }
        };
        by_writers(CALLERS, count, begin).await?;
        let completed = "SELECT count(*) FROM malote.saga WHERE status = 'completed'";
        Fallible::Ok(store.until(completed, before + count).await? - began)
    };
    let mut completed = CALLERS;
    run(0, completed).await?; // everything is at work then
    let samples = rounds::alternate(async |malote| {
        if malote {
            let took = run(completed, SAGAS).await?;
            completed += SAGAS;
            return Ok(took);
        }
        Ok(dbos::run(server, program, WORKFLOWS, CALLERS).await? * u32::try_from(SAGAS / WORKFLOWS)?)
    });
    let samples = samples.await?;
    running.stop().await?;
    Ok(samples)
}

pub async fn measure(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let program = dbos::installed().await?;
    let node = servers::Kafka::start()?;
    let kafka = Arc::new(Kafka::builder(node.bootstrap()).partitions(8).connect()?);
    let remote = against_dbos(server, &program, kafka, Steps::Remote).await?;
    drop(node);
    let folder = tempfile::tempdir()?;
    let local = against_dbos(server, &program, log(folder.path()).await?, Steps::Local).await?;
    Ok(vec![
        Row::of_times(
            "PostgreSQL: sagas of five steps, each a command and a reply over Kafka, against DBOS in one process",
            &remote,
        )
        .headline(Unit::PerSecond(SAGAS)),
        Row::of_times("PostgreSQL: sagas of five local steps, which share a transaction, against DBOS", &local),
    ])
}
