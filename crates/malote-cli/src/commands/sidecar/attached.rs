//! `malote sidecar --attached`: the sidecar runs as its application's child, which holds the pipe to its standard input.
//!
//! ```text
//!   migrate ─▶ store the application's declaration ─▶ report on standard output ─▶ deliver
//!   end of input, or SIGTERM ─▶ relay the outbox, if it only publishes ─▶ stop delivery ─▶ exit
//! ```

use super::{
    Args,
    container::{self, Container, GRACE},
};
use crate::{
    output::{CommandError, Exit, print},
    settings::{self, sidecar},
    shared::process,
    sidecar::{Parent, application::Application, child::Signals},
};
use malote::{inspect::Inspect as _, postgres::Postgres, telemetry};
use rustix::process::getppid;
use sqlx::Row as _;
use std::{
    io,
    sync::atomic::{AtomicBool, Ordering::Relaxed},
    thread,
    time::{Duration, Instant},
};
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};
use tokio_util::sync::CancellationToken;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
/// How long it may outlast its application. It then only releases its leases, unless the database is down.
const FINISH: Duration = Duration::from_secs(2);
/// How long a job's last events may take to leave the outbox.
const DRAIN: Duration = Duration::from_secs(10);
const DRAIN_POLL: Duration = Duration::from_millis(100);
const POLL: Duration = Duration::from_millis(20);

pub async fn run(args: &Args) -> Result<Exit, CommandError> {
    let (application_id, mut signals, closed) = (getppid(), Signals::listen()?, end_of_input()?);
    // the databases of a running `malote dev` are not this application's
    let file = settings::replace(settings::load_file()?);
    let name = container::name(args, file)?;
    // in a test, the application's database is not the one in malote.toml
    let own = if args.database.is_one_database() { None } else { args.database.application_database(name)? };
    let store = own.map_or_else(|| container::store(args, name), Ok)?;
    let _telemetry = telemetry::init(&name.map_or_else(|| store.name(), str::to_owned));
    let configured = file.unchecked_sidecar_of(name.unwrap_or_default(), &args.settings)?;
    let options = sidecar::Settings { grace: configured.grace.or(Some(GRACE)), ..args.settings.clone() };
    let container = Container::new(args, name, store, options.clone())?;
    let http = file.http(args.process.http.as_deref(), configured.http.as_deref());
    let serving = process::serve(http, container.health.clone(), &container.stop).await?;
    let (crashed, crash) = watch::channel(None);
    let only_publishes = AtomicBool::new(false);

    let work = async {
        let declare = async {
            Box::pin(container.prepare(None)).await?;
            let application = Application::new(&configured, REQUEST_TIMEOUT)?;
            let sidecar = Box::pin(container.sidecar_of_application(&options, &application)).await?;
            Ok::<_, CommandError>((sidecar, container.with_store(async |store| Ok(identify(store).await?)).await?))
        };
        let Some((sidecar, database)) = container.stop.run_until_cancelled(declare).await.transpose()? else {
            return Ok(());
        };
        only_publishes.store(sidecar.delivery.subscriptions().next().is_none(), Relaxed);
        print(&format!(
            "{}\n",
            serde_json::json!({"http": serving.map(|serving| serving.address), "database": database})
        ))?;
        Box::pin(container.deliver(sidecar, Parent { crash, health: container.health.clone() })).await
    };
    let orphaned = async {
        tokio::select! {
            () = closed.cancelled() => {}
            () = signals.terminate() => {}
        }
        if only_publishes.load(Relaxed) {
            Box::pin(drain(&container)).await;
        }
        container.stop.cancel();
        // an application that stops in order answers the running requests, and waits for this process
        while getppid() == application_id {
            sleep(POLL).await;
        }
        crashed.send_replace(Some("has ended".to_owned()));
        sleep(FINISH).await;
    };
    tokio::select! {
        result = Box::pin(work) => result?,
        () = orphaned => {}
    }
    Ok(Exit::Fine)
}

/// Waits until a relay has sent the events that are in the outbox now. A job has no later chance.
async fn drain(container: &Container<'_>) {
    let began = Instant::now();
    let relayed = container.with_store(async |store| {
        loop {
            let waited = began.elapsed().as_secs_f64();
            // younger events are those of other processes
            if store.status().await?.outbox.oldest_seconds.is_none_or(|age| age < waited) {
                return Ok(());
            }
            sleep(DRAIN_POLL).await;
        }
    });
    if !matches!(timeout(DRAIN, relayed).await, Ok(Ok(()))) {
        tracing::warn!("stopping with unsent events; the outbox keeps them until this service or its relay runs again");
    }
}

/// The server's start and the database's name, so that the application can notice that it uses another, even a copy.
async fn identify(store: &Postgres) -> sqlx::Result<String> {
    const IDENTITY: &str = "SELECT current_database() || '@' || extract(epoch FROM pg_postmaster_start_time())";
    sqlx::raw_sql(IDENTITY).fetch_one(store.pool()).await?.try_get(0)
}

/// On a thread of its own, because the runtime would wait for a blocking task at its shutdown.
fn end_of_input() -> Result<CancellationToken, CommandError> {
    let closed = CancellationToken::new();
    let guard = closed.clone().drop_guard();
    let read = move || {
        let _guard = guard;
        // an error is an end too
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
    };
    thread::Builder::new().spawn(read).map_err(|error| CommandError::new("cannot read standard input", error))?;
    Ok(closed)
}
