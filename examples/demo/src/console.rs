//! The console runs along: it reads the services' topics as one more consumer group, and serves its pages.

use axum::{Router, response::Redirect, routing::get};
use futures::future::BoxFuture;
use malote::{Transport, chain, inspect::Inspect, sqlite::Sqlite, topology::Topology};
use malote_console::{
    access::Access,
    facts::Service,
    index::{Index, follow_after_erasures},
    pages::{self, Console},
    reconcile::Reconciler,
    verify::Verifier,
};
use std::{
    collections::BTreeSet,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};
use support::{app::Part, settings::Common};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

/// How long the index keeps what was published.
const KEEP: Duration = Duration::from_secs(30 * 24 * 3600);
const RECONCILE_EVERY: Duration = Duration::from_secs(30);

/// The console in the services' process. It shares their transport, and starts once the flow is known.
#[derive(Clone, Default)]
pub struct EmbeddedConsole(Arc<Mutex<Resources>>);

#[derive(Default)]
struct Resources {
    transport: Option<Arc<dyn Transport>>,
    listener: Option<TcpListener>,
    opened: Vec<Sqlite>,
}

impl EmbeddedConsole {
    /// Takes the address of its pages, if it can be had: the demonstration works without them, too.
    pub async fn listening() -> Self {
        let listener =
            pages::listen(None, &Access::open()).await.inspect_err(|why| tracing::warn!("there is no console: {why}"));
        Self(Arc::new(Mutex::new(Resources { listener: listener.ok(), ..Resources::default() })))
    }

    /// What the program opens with its services.
    pub fn part(&self) -> Part {
        let all = self.clone();
        Part::beside("console", move |kit| {
            all.with(|resources| resources.transport = Some(kit.transport.clone()));
            Box::pin(async move {
                for file in all.with(|resources| std::mem::take(&mut resources.opened)) {
                    file.close().await;
                }
            })
        })
        .serving(self.redirect())
    }

    /// `/console` leads to the pages. They have a port of their own, which stays on loopback wherever the services listen.
    fn redirect(&self) -> Router {
        let Some(address) = self.with(|resources| resources.listener.as_ref()?.local_addr().ok()) else {
            return Router::new();
        };
        Router::new().route("/console", get(async move || Redirect::temporary(&format!("http://{address}/"))))
    }

    fn with<T>(&self, work: impl FnOnce(&mut Resources) -> T) -> T {
        work(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Begins to read and to serve, until `stop`; says where the pages are, with the token that lets whoever reads it act.
    pub fn start(&self, topology: &Topology, settings: &Common, stop: &CancellationToken) -> Option<String> {
        let (transport, listener) = self.with(|resources| (resources.transport.take(), resources.listener.take()));
        let index = Index::open(&settings.data.join("console.db"))
            .inspect_err(|why| tracing::warn!("events are not kept: {why}"));
        let index = index.ok();
        if let Some((index, transport)) = index.clone().zip(transport.clone()) {
            let topics = topology.services.iter().flat_map(|of| of.topics().into_iter().chain(of.emitted_topics()));
            let topics: BTreeSet<String> = topics.collect();
            tokio::spawn(follow_after_erasures(index, transport, topics.into_iter().collect(), KEEP, stop.clone()));
        }
        let services = topology.services.iter().map(|of| self.service(&of.name, settings.place(&of.name)));
        let verifier = Verifier::new(services.clone().collect(), topology.clone(), transport.clone());
        let reconciler = Reconciler::new(verifier, crate::reconcile::rules(settings));
        let (access, token) = Access::inviting(&whoami::username().unwrap_or_else(|_| "demo".into()));
        let console = Console::new(services.collect(), index, topology.clone(), access).with_transport(transport);
        let listener = listener?;
        let address = listener.local_addr().ok()?;
        let console = console.with_reconciliation(Some(reconciler.spawn(RECONCILE_EVERY, stop.clone())));
        tokio::spawn(pages::serve(listener, console, stop.clone()));
        Some(format!("http://{address}/login?token={token}"))
    }

    fn service(&self, name: &str, place: String) -> Service {
        let all = self.clone();
        let open = move || {
            let (all, place) = (all.clone(), place.clone());
            let open = async move {
                let store = Sqlite::open(&place).await.map_err(|error| chain(&error))?;
                all.with(|resources| resources.opened.push(store.clone()));
                Ok(Arc::new(store) as Arc<dyn Inspect>)
            };
            Box::pin(open) as BoxFuture<'static, _>
        };
        Service::new(name, Box::new(open))
    }
}
