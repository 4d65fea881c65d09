//! Publishes the outbox while a child does not listen where the sidecar expects it. It may take requests elsewhere meanwhile.

use crate::{
    connect::{store::Server, transport},
    input::clock,
    output::CommandError,
    settings::{self, relay::KEEP},
};
use malote::{Health, Runtime, Service, chain};
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Most applications listen sooner, and then need none.
const DELAY: Duration = Duration::from_secs(5);

/// Runs until `stop`. The sidecar that follows meets and reports any lasting error.
pub async fn run(name: &str, server: &Server, transport: &str, keep: Option<Duration>, stop: &CancellationToken) {
    let opening = async {
        tokio::time::sleep(clock::poll(DELAY)).await;
        let (open, budget) =
            (transport::reach(Some(transport), &Health::default()).await?, settings::get()?.service(name).connections);
        let store = server.connect(|builder| open.budget(builder, budget).keep_outbox(keep.unwrap_or(KEEP))).await;
        let store = store.map_err(|error| CommandError(chain(&error)))?;
        Ok::<_, CommandError>(Service::new(name, store, open.transport.clone()).only_relay())
    };
    let ended = match stop.run_until_cancelled(Box::pin(opening)).await {
        None => Ok(()),
        Some(Err(error)) => Err(error.0),
        Some(Ok(service)) => {
            tracing::info!(service = name, "publishes the outbox until the application listens");
            let runtime = Runtime::new().timing(clock::timing()).with(service);
            runtime.run_until(stop.cancelled()).await.map_err(|error| error.to_string())
        }
    };
    if let Err(why) = ended {
        tracing::warn!(service = name, "the outbox is not published until the application listens: {why}");
    }
}
