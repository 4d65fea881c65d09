//! `malote sidecar --all`: several sidecars share a process and a transport. Each has its own readiness, and fails alone.

use super::{Args, postgres};
use crate::{
    connect::{
        retry,
        store::Server,
        transport::{self, OpenTransport},
    },
    input::clock,
    output::{CommandError, Exit},
    settings::{self, FILE, strict},
    shared::process,
    sidecar::Sidecar,
};
use axum::{Json, Router, http::StatusCode, routing::get};
use futures::future::join_all;
use malote::{Health, State, edge, telemetry};
use serde_json::json;
use std::{collections::BTreeMap, time::Duration};
use tokio_util::sync::CancellationToken;

const RESTART: Duration = Duration::from_secs(15);

struct Member {
    name: &'static str,
    server: Server,
    health: Health,
}

pub async fn run(args: &Args) -> Result<Exit, CommandError> {
    let (file, members) = (settings::get()?, members(args)?);
    let url = file.transport(args.process.transport.as_deref())?;
    let _telemetry = telemetry::init("malote-sidecar");
    for name in file.services.keys().filter(|name| members.iter().all(|member| member.name != *name)) {
        tracing::info!(service = name, "not started, because it has a `relay` section, or no declaration or `store`");
    }
    let stop = CancellationToken::new();
    tokio::spawn(process::stop_on_signals(stop.clone()));
    process::serve_routes(file.http(args.process.http.as_deref(), None), routes(&members), &stop).await?;
    let transport = stop.run_until_cancelled(transport::reach_shared(url, members.len())).await;
    if let Some(transport) = transport.transpose()? {
        join_all(members.iter().map(|member| member.keep_running(args, &transport, &stop))).await;
    }
    tracing::info!("stopped");
    Ok(Exit::Fine)
}

/// Checks the settings of all before any starts.
fn members(args: &Args) -> Result<Vec<Member>, CommandError> {
    if args.database.is_one_database() {
        let why = format!("with --all, use {{service}} in the URL, or set each service's `store` in {FILE}");
        return Err(CommandError::new("--store (or MALOTE_STORE)", why));
    }
    let mut members = Vec::new();
    for (name, service) in &settings::get()?.services {
        let is_deployed = service.is_declared() && service.relay.is_none() && args.database.url_of(name)?.is_some();
        if service.sidecar.is_some() || is_deployed {
            let member =
                Member { name, server: postgres(args.database.checked_url(name)?)?, health: Health::default() };
            member.sidecar(args).map_err(|error| CommandError::new(name, error))?;
            members.push(member);
        }
    }
    match members.is_empty() {
        true => Err(CommandError::new(FILE, "no sidecar to run; set `to` under [services.NAME.sidecar]")),
        false => Ok(members),
    }
}

/// The process is ready while any service is, so that a platform does not replace it for one application's outage.
fn routes(members: &[Member]) -> Router {
    let services = Vec::from_iter(members.iter().map(|member| (member.name, member.health.clone())));
    let ready = move || {
        let status = |is_ready: bool| if is_ready { "ready" } else { "not ready" };
        let is_ready = services.iter().any(|(_, health)| health.is_ready());
        let each = BTreeMap::from_iter(services.iter().map(|(name, health)| (*name, status(health.is_ready()))));
        let code = if is_ready { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
        std::future::ready((code, Json(json!({"status": status(is_ready), "services": each}))))
    };
    let routes = members.iter().fold(Router::new().route("/ready", get(ready)), |routes, member| {
        // axum gives `{`, `:` and `*` a meaning
        let name = String::from_iter(url::form_urlencoded::byte_serialize(member.name.as_bytes())).replace('*', "%2A");
        routes.nest(&format!("/services/{name}"), edge::health_routes(member.health.clone().on_private_port()))
    });
    routes.fallback_service(edge::with_fallbacks(edge::health_routes(Health::default())))
}

impl Member {
    fn sidecar(&self, args: &Args) -> Result<Sidecar<'static>, CommandError> {
        // it stores the warnings, which must not be another service's
        strict::clear_warnings();
        let file = settings::get()?;
        Sidecar::new(file, self.name, file.sidecar_of(self.name, &args.settings)?)
    }

    async fn keep_running(&self, args: &Args, transport: &OpenTransport, stop: &CancellationToken) {
        let part = retry::database(self.name);
        while !stop.is_cancelled() {
            let running = async { self.sidecar(args)?.run_on(&self.server, transport, &self.health, stop).await };
            if let Err(CommandError(why)) = Box::pin(running).await {
                self.health.set(&part, State::Failing(why));
                stop.run_until_cancelled(tokio::time::sleep(clock::poll(RESTART))).await;
            }
        }
    }
}
