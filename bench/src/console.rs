//! The console's pages beside full stores: how soon its first byte comes, against empty ones. And what its index costs writers.

use crate::{
    Fallible,
    fixtures::{BenchStore, Ping, by_writers, log, producer, start},
    rounds::{self, Row},
    writing::{TRANSACTIONS, WRITERS, write_with_event},
};
use malote::{Event, Runtime, postgres::Postgres, sqlite::Sqlite, topology::Topology};
use malote_console::{
    access::Access,
    facts::Service,
    index::{Index, follow},
    pages::{Console, router},
};
use sqlx::sqlite::SqliteConnectOptions;
use std::{
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::task::JoinSet;

/// A million events, 100,000 sagas and 10,000 dead letters.
const SQLITE: &str = include_str!("../sql/fill_sqlite.sql");
const POSTGRES: &str = include_str!("../sql/fill_postgres.sql");
const INDEX: &str = include_str!("../sql/fill_index.sql");

/// Each page; of the flows one that has ended, one that was given up, and one that nobody knows.
const PAGES: [&str; 15] = [
    "/",
    "/flows",
    "/flows?type=order.paid.v1",
    "/flows?service=shop",
    "/flows?state=needs_person",
    "/flow?id=order-77",
    "/flow?id=order-199990",
    "/flow?id=order-999990",
    "/flows?q=order-1999",
    "/failures",
    "/sagas",
    "/sagas?state=completed",
    "/map",
    "/relays",
    "/audit",
];

/// A store that can be filled.
pub trait Fill: BenchStore {
    fn fill(&self) -> impl Future<Output = Fallible<()>> + Send;
}

impl Fill for Sqlite {
    async fn fill(&self) -> Fallible<()> {
        let mut tx = malote::Outbox::new("bench", self.clone()).begin().await?;
        sqlx::raw_sql(SQLITE).execute(&mut *tx).await?;
        Ok(tx.commit().await?)
    }
}

impl Fill for Postgres {
    async fn fill(&self) -> Fallible<()> {
        Ok(sqlx::raw_sql(POSTGRES).execute(self.pool()).await.map(drop)?)
    }
}

pub async fn pages<S: Fill>(home: &S::Home, folder: &Path) -> Fallible<Vec<Row>> {
    let (full, empty) = (console::<S>(home, folder, true).await?, console::<S>(home, folder, false).await?);
    let (mut servers, http) = (JoinSet::new(), reqwest::Client::new());
    let mut serve = async |pages: axum::Router| {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
        let address = format!("http://{}", listener.local_addr()?);
        servers.spawn(axum::serve(listener, pages).into_future());
        Fallible::Ok(address)
    };
    let (full, empty) = (serve(full).await?, serve(empty).await?);
    let mut rows = Vec::new();
    for page in PAGES {
        let samples = rounds::alternate(async |is_full| {
            let (pages, begun) = (if is_full { &full } else { &empty }, Instant::now());
            let answer = http.get(format!("{pages}{page}")).send().await?;
            let (took, status) = (begun.elapsed(), answer.status());
            if status.is_client_error() || status.is_server_error() {
                return Err(format!("{page}: {status}").into());
            }
            answer.bytes().await?;
            Ok(took)
        });
        let what = format!("{}: the console's {page} with a million events, against none", S::NAME);
        rows.push(Row::of_times(what, &samples.await?));
    }
    // all of them have been printed; the table has the one that is worst off
    Ok(Vec::from_iter(rows.into_iter().min_by(|a, b| a.median().total_cmp(&b.median()))))
}

pub async fn writing<S: Fill>(home: &S::Home) -> Fallible<Vec<Row>> {
    let samples = rounds::alternate(async |console| write::<S>(home, console).await).await?;
    let what = format!("{}: writing events while the console indexes them, against no console", S::NAME);
    Ok(vec![Row::of_times(what, &samples)])
}

/// How long writers take beside their relay, with or without a console in the same process.
async fn write<S: Fill>(home: &S::Home, console: bool) -> Fallible<Duration> {
    let (folder, store) = (tempfile::tempdir()?, S::fresh(home, "asker").await?);
    store.create_table("here").await?;
    let (log, index) = (log(folder.path()).await?, Index::open(&folder.path().join("index.db"))?);
    let service = producer(store, log.clone());
    let (outbox, mut following) = (service.outbox(), JoinSet::new());
    if console {
        let (topics, retention) = (vec![Ping::TYPE.into()], Duration::from_hours(1));
        following.spawn(follow(index.clone(), log, topics, retention, Default::default()));
    }
    let (running, began) = (start(Runtime::new().with(service)), Instant::now());
    let write = move |n| {
        let outbox = outbox.clone();
        async move { write_with_event(&outbox, n).await }
    };
    by_writers(WRITERS, TRANSACTIONS, write).await?;
    let took = began.elapsed();
    if console && index.latest(1).await?.is_empty() {
        return Err("the console has indexed nothing".into());
    }
    running.stop().await?;
    Ok(took)
}

async fn console<S: Fill>(home: &S::Home, folder: &Path, is_full: bool) -> Fallible<axum::Router> {
    let store = S::fresh(home, "console").await?;
    let file = folder.join(format!("{}-{is_full}.db", S::NAME));
    let index = Index::open(&file)?;
    if is_full {
        store.fill().await?;
        let file = sqlx::SqlitePool::connect_with(SqliteConnectOptions::new().filename(&file)).await?;
        sqlx::raw_sql(INDEX).execute(&file).await?;
    }
    let open = move || {
        let store: Arc<dyn malote::inspect::Inspect> = Arc::new(store.clone());
        Box::pin(std::future::ready(Ok(store))) as futures::future::BoxFuture<'static, _>
    };
    let shop = vec![Service::new("shop", Box::new(open))];
    Ok(router(Console::new(shop, Some(index), Topology::default(), Access::open())))
}
