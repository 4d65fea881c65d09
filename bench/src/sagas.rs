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
    postgres::{Log, Postgres, Tx},
    saga::{Answer, Never, Saga, Sagas, step},
};
use malote_core::internal::document::Document;
use malote_testkit::servers;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use uuid::Uuid;

const SAGAS: i64 = 1_000;
/// DBOS is timed with fewer.
const WORKFLOWS: i64 = 200;
const CALLERS: i64 = 8;
const WARM_UP: i64 = 40;
const NAMES: [&str; 5] = ["one", "two", "three", "four", "five"];
const COMPLETED: &str = "SELECT count(*) FROM malote.saga WHERE status = 'completed'";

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
    NAMES.into_iter().fold(Saga::named("five", 1), |saga, name| {
        let next = step(name, ask).nothing_to_undo();
        saga.step(if steps == Steps::Local { next.local() } else { next })
    })
}

/// Measures sagas of a service that stays up, in turns with DBOS.
async fn against_dbos(
    server: &servers::Postgres,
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
        Fallible::Ok(store.until(COMPLETED, before + count).await? - began)
    };
    let mut completed = CALLERS;
    run(0, completed).await?; // everything is at work then
    let samples = rounds::alternate(async |malote| {
        if malote {
            let took = run(completed, SAGAS).await?;
            completed += SAGAS;
            return Ok(took);
        }
        Ok(dbos::run(server, "dbos", (WORKFLOWS, CALLERS), ["waiting"]).await?[0] * u32::try_from(SAGAS / WORKFLOWS)?)
    });
    let samples = samples.await?;
    running.stop().await?;
    Ok(samples)
}

pub async fn measure(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let node = servers::Kafka::start()?;
    let kafka = Arc::new(Kafka::builder(node.bootstrap()).partitions(8).set("compression.type", "lz4").connect()?);
    let remote = against_dbos(server, kafka, Steps::Remote).await?;
    drop(node);
    let folder = tempfile::tempdir()?;
    let local = against_dbos(server, log(folder.path()).await?, Steps::Local).await?;
    Ok(vec![
        Row::of_times(
            "PostgreSQL: sagas of five steps, each a command and a reply over Kafka, against DBOS in one process",
            &remote,
        )
        .headline(Unit::PerSecond(SAGAS)),
        Row::of_times("PostgreSQL: sagas of five local steps, which share a transaction, against DBOS", &local),
    ])
}

/// The sagas in one round: the variable `SAGAS`, or else `default`.
fn count(default: i64) -> Fallible<i64> {
    Ok(std::env::var("SAGAS").map_or(Ok(default), |text| text.parse())?)
}

/// [`five`] with remote steps.
fn document() -> Fallible<Document> {
    let steps =
        NAMES.map(|name| json!({"name": name, "send": "ask.v1", "fields": ["id", "cents"], "nothing_to_undo": true}));
    let document = json!({
        "saga": "five", "version": 1, "key": "id", "state": {"id": "string", "cents": "integer"},
        "messages": {"ask.v1": {"done": "answered.v1"}}, "steps": steps,
    });
    Ok(Document::parse(&document.to_string())?)
}

/// Times sagas with fresh databases for coordinator, participant and log. A document runs as in a sidecar, and starts from SQL.
async fn time_coordinator(server: &servers::Postgres, is_document: bool) -> Fallible<Duration> {
    let log = Arc::new(Log::connect(&server.create_database(&servers::unique("log"))?).await?);
    log.migrate().await?;
    let worker = Service::new("worker", Postgres::fresh(server.at(), "worker").await?, log.clone()).command(answer);
    let store = Postgres::fresh(server.at(), "shop").await?;
    let (shop, sagas) =
        (Service::new("shop", store.clone(), log), Sagas::new("shop", store.clone()).define(five(Steps::Remote)));
    if is_document {
        store.store_saga_documents("shop", &[document()?]).await?;
    }
    let outbox = shop.outbox();
    let shop = if is_document { malote::sidecar::mount_publisher(shop) } else { shop.sagas(sagas.clone()) };
    let running = start(Runtime::new().with(shop).with(worker));
    let begin = move |cents| {
        let (sagas, outbox, order) = (sagas.clone(), outbox.clone(), Order { id: Uuid::now_v7(), cents });
        async move {
            let mut tx = outbox.begin().await?;
            if is_document {
                let start = sqlx::query("SELECT malote.start_saga('shop', 'five', $1)");
                start.bind(serde_json::to_string(&order)?).execute(&mut *tx).await?;
            } else {
                sagas.start(&mut tx, "five", order.id, &order).await?;
            }
            Fallible::Ok(tx.commit().await?)
        }
    };
    by_writers(CALLERS, WARM_UP, begin.clone()).await?;
    let began = store.until(COMPLETED, WARM_UP).await?;
    by_writers(CALLERS, count(SAGAS)?, begin).await?;
    let ended = store.until(COMPLETED, WARM_UP + count(SAGAS)?).await?;
    running.stop().await?;
    Ok(ended - began)
}

pub async fn documents(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let samples = rounds::alternate(async |is_document| time_coordinator(server, is_document).await).await?;
    let what = "A saga document of five steps over the PostgreSQL log, against the same definition in Rust";
    Ok(vec![Row::of_times(what, &samples).headline(Unit::PerSecond(count(SAGAS)?))])
}

pub async fn in_python(server: &servers::Postgres) -> Fallible<Vec<Row>> {
    let sagas = count(WORKFLOWS)?;
    let peer = |is_malote: bool| if is_malote { "python" } else { "dbos" };
    let run = async |is_malote: bool| dbos::run(server, peer(is_malote), (sagas, CALLERS), ["waiting", "burst"]).await;
    let samples = rounds::alternate(run).await?;
    let [statements] = dbos::figures(server, "python", (sagas, CALLERS), ["statements"]).await?;
    println!("A saga of five steps in Python, eight at a time, takes {statements:.0} statements.\n");
    let row = |mode: usize, load: &str| {
        let samples = Vec::from_iter(samples.iter().map(|(malote, dbos)| (malote[mode], dbos[mode])));
        let what = format!("Sagas of five steps in Python, {load}, against DBOS for Python");
        Row::of_times(what, &samples).headline(Unit::PerSecond(sagas))
    };
    Ok(vec![row(0, "eight at a time"), row(1, "all started at once")])
}
