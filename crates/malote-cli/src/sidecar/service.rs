//! Starts a sidecar: checks the settings, waits for transport and database, and runs the service.

use super::{
    end_functions,
    endpoint::{HttpEndpoint, Parent},
    rename,
};
use crate::{
    connect::{
        retry,
        store::Server,
        transport::{self, OpenTransport},
    },
    input::clock,
    output::CommandError,
    settings::{self, declaration::Declared, limits::TypeLimits, relay::KEEP, sidecar::Settings},
    sidecar::{application::Application, declaration::Monitor},
    topology::delivery::Delivery,
};
use malote::{
    EventType, HandlerLimits, Health, Runtime, Service, State,
    postgres::Postgres,
    retry::{OnDeadLetter, Policy},
    sidecar::{self, Declaration, RunSettings, Subscriptions, TypeSettings},
};
use malote_core::internal::{
    document::{Deployed, Document},
    functions::LONGEST_ATTEMPT,
    pattern,
};
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio_util::sync::CancellationToken;

const TIMEOUT: Duration = Duration::from_secs(30);
const CONCURRENCY: u16 = 16;
/// A larger batch of steps would leave no room in its request for their runs.
const MAX_STEP_BATCH: u16 = 200;
const LONGEST_TIMEOUT: Duration = Duration::from_secs(3600);
/// The time that an attempt has for the database, beyond its request.
const DEADLINE_MARGIN: Duration = Duration::from_secs(5);

/// A sidecar whose settings are checked.
pub struct Sidecar<'a> {
    file: &'a settings::Settings,
    name: &'a str,
    settings: Settings,
    pub delivery: Delivery,
    declaration: Declaration,
    subscriptions: Subscriptions,
    application: Option<Application>,
    /// Set if the application is this process's child.
    pub parent: Option<Parent>,
}

impl<'a> Sidecar<'a> {
    /// Reads the declaration files as they are now.
    pub fn new(file: &'a settings::Settings, name: &'a str, settings: Settings) -> Result<Self, CommandError> {
        let mut delivery = Delivery::resolve(file, name, &settings)?;
        let declaration = declaration(name, &settings, &mut delivery)?;
        let subscriptions = subscriptions(&settings, delivery.clone())?;
        let application = application(&settings, &subscriptions, &delivery.source)?;
        Ok(Self { file, name, settings, delivery, declaration, subscriptions, application, parent: None })
    }

    /// Runs until `stop`. `url` is that of the transport.
    pub async fn run(
        self,
        server: &Server,
        url: Option<&str>,
        health: &Health,
        stop: &CancellationToken,
    ) -> Result<(), CommandError> {
        // otherwise the process is ready between opening the transport and the database
        health.set(&retry::database(self.name), State::Starting);
        match stop.run_until_cancelled(Box::pin(transport::reach(url, health))).await {
            Some(transport) => self.run_on(server, &transport?, health, stop).await,
            None => Ok(()),
        }
    }

    /// Logs a warning, and stores it for `malote status`.
    pub fn warn(&mut self, warning: String) {
        tracing::warn!(service = self.name, "{warning}");
        self.declaration.warnings.push(warning);
    }

    /// Like [`run`](Self::run), on a transport that other sidecars may share.
    pub async fn run_on(
        self,
        server: &Server,
        transport: &OpenTransport,
        health: &Health,
        stop: &CancellationToken,
    ) -> Result<(), CommandError> {
        let Self { file, name, settings, delivery, mut declaration, mut subscriptions, application, parent } = self;
        let (declared, consumes) = (delivery.source.clone(), delivery.subscriptions().next().is_some());
        let sagas = delivery.sagas.clone();
        let transactional = declared.answers.iter().filter(|answer| answer.transactional);
        let transactional = Vec::from_iter(transactional.flat_map(|answer| answer.r#type.iter().cloned()));
        subscriptions.runs = transport.log().filter(|_| !settings.no_runs).map(|log| {
            let followers = transactional.iter().filter(|kind| !settings.limits.contains_key(*kind));
            RunSettings {
                log: log.clone(),
                is_development: settings.is_development,
                followers: followers.cloned().collect(),
                time_limit: clock::run_limit(),
            }
        });
        let monitor = application.map(|application| Monitor::new(application, delivery));
        let endpoint = monitor
            .clone()
            .filter(|_| consumes)
            .map(|monitor| HttpEndpoint::new(monitor, settings.concurrency.is_none(), parent));
        let opening = async {
            let store = open_store(name, server, &settings, transport, &sagas, health).await?;
            // not ready until the runtime has registered its tasks
            health.set(&retry::database(name), State::Starting);
            declaration.warnings.extend(rename::check(file, name, &store, &subscriptions).await?);
            declaration.warnings.extend(Box::pin(end_functions::check(name, &store, &subscriptions.deployed)).await?);
            Ok(Service::new(name, store, transport.transport.clone()))
        };
        if let Some(service) = stop.run_until_cancelled(Box::pin(opening)).await.transpose()? {
            let service = configure(service.retry(policy(&settings, subscriptions.timeout)), &settings);
            let service = match endpoint {
                Some(endpoint) => {
                    let [types, commands] = [&subscriptions.events, &subscriptions.commands]
                        .map(|all| Vec::from_iter(all.iter().map(|event| format!("{}={}", event.name, event.topic))));
                    tracing::info!(service = name, ?types, ?commands, "delivers to {}", endpoint.origin());
                    sidecar::mount(service, Arc::new(endpoint), subscriptions)
                }
                None => {
                    let why = if monitor.is_some() { "it consumes no type" } else { "--to is not set" };
                    let and = if sagas.is_empty() { "" } else { " and coordinates sagas" };
                    tracing::info!(service = name, "only publishes the outbox{and}, because {why}");
                    sidecar::mount_publisher(service)
                }
            };
            let mut service = sidecar::declare(service, declaration);
            for (name, topic) in &file.topics {
                service = service.topic_format(name, topic.record_format());
            }
            set_positions(&mut service, &declared);
            sidecar::set_waivers(&mut service, Vec::from_iter(settings::default_waivers()));
            sidecar::set_transactional(&mut service, transactional);
            for answer in &declared.answers {
                let max = answer.batch.map_or(1, |max| max.get().min(MAX_STEP_BATCH).into());
                answer.r#type.iter().for_each(|kind| sidecar::set_batch(&mut service, kind, max));
            }
            for (begins, outcome) in declared.required_outcomes() {
                let ends = outcome.types.iter().cloned().collect();
                sidecar::must_lead_to(&mut service, begins.clone(), ends, outcome.within);
            }
            if let Some(monitor) = monitor {
                monitor.start(&mut service);
            }
            let runtime = settings.grace.into_iter().fold(Runtime::new().timing(clock::timing()), Runtime::grace);
            let running = async {
                health.set(&retry::database(name), State::Working);
                stop.cancelled().await;
            };
            let ended = runtime.with_health(health.clone()).with(service).run_until(running).await;
            ended.map_err(|error| CommandError::new("sidecar", error))?;
        }
        Ok(())
    }
}

/// Reports the contradictions, and returns what the sidecar stores about its service.
fn declaration(name: &str, settings: &Settings, delivery: &mut Delivery) -> Result<Declaration, CommandError> {
    let report = |why: &str| settings::warn_or_refuse(format!("{}: services.{name}", settings::FILE), why);
    let is_listed = !(settings.types.is_empty() && settings.commands.is_empty());
    if settings.to.is_none() && !is_listed && delivery.subscriptions().next().is_some() {
        report("the declared types are not delivered; set `to` (--to), or use `malote relay run` to publish only")?;
        (delivery.events, delivery.commands) = Default::default();
    }
    delivery.contradictions.iter().try_for_each(|why| report(why))?;
    // omissions have a finding of their own
    let warnings = settings::strict::warnings();
    delivery.omissions().try_for_each(|why| report(&why))?;
    Ok(Declaration {
        topology: delivery.declared.clone(),
        undelivered: delivery.undelivered.clone(),
        warnings,
        sagas: delivery.sagas.iter().map(|document| (document.name().to_owned(), document.version())).collect(),
        has_saga_files: !delivery.source.saga_files.is_empty(),
        foreign_commands: delivery.foreign_commands.clone(),
        keys: delivery.source.keys().map(|(kind, key)| (kind.clone(), key.clone())).collect(),
    })
}

fn subscriptions(settings: &Settings, delivery: Delivery) -> Result<Subscriptions, CommandError> {
    let Delivery { mut events, mut commands, sagas, .. } = delivery;
    if settings.at_least_once && !commands.is_empty() {
        return Err(CommandError::new(
            "--command",
            "a reply needs the database, so it cannot be used with --at-least-once",
        ));
    }
    let timeout = checked_timeout("--timeout", settings.timeout.unwrap_or(TIMEOUT))?;
    if settings.concurrency == Some(0) || settings.attempts == Some(0) {
        return Err(CommandError::new("--concurrency and --attempts", "expected at least 1"));
    }
    let mut of_functions = if settings.timeout.is_none() { function_timeouts(&sagas) } else { HashMap::new() };
    of_functions.retain(|kind, _| commands.iter().any(|command| command.name == *kind));
    let mut by_type = HashMap::new();
    for (kind, timeout) in &of_functions {
        by_type.insert((*kind).to_owned(), type_settings(kind, &TypeLimits::default(), settings, *timeout, true));
    }
    for (kind, limits) in &settings.limits {
        let section = format!("sidecar.limits.{kind:?}");
        subscribe_exactly(kind, [&mut events, &mut commands]).map_err(|why| CommandError::new(&section, why))?;
        let of_function = of_functions.get(kind.as_str()).copied().filter(|_| limits.timeout.is_none());
        let timeout =
            checked_timeout(&format!("{section}.timeout"), limits.timeout.or(of_function).unwrap_or(timeout))?;
        let own = type_settings(kind, limits, settings, timeout, of_function.is_some());
        if own.policy.backoff.first.is_zero() || own.policy.backoff.first > own.policy.backoff.most {
            return Err(CommandError::new(section, "expected a `first_backoff` above 0, and at most `max_backoff`"));
        }
        let concurrency = settings.concurrency.unwrap_or(CONCURRENCY);
        if limits.concurrency.is_some_and(|own| own.get() > concurrency) {
            let why = format!("expected at most the sidecar's own `concurrency`, which is {concurrency}");
            return Err(CommandError::new(format!("{section}.concurrency"), why));
        }
        by_type.insert(kind.clone(), own);
    }
    let deployed = Deployed::new(&sagas, settings::default_waivers());
    Ok(Subscriptions {
        events,
        commands,
        at_least_once: settings.at_least_once,
        timeout,
        by_type,
        deployed,
        runs: None,
    })
}

/// Limits belong to a subscription, so a type that only a pattern matches gets one.
fn subscribe_exactly(kind: &str, lists: [&mut Vec<EventType>; 2]) -> Result<(), &'static str> {
    if pattern::is_pattern(kind) {
        return Err("limits apply to one type, not to a pattern; add a section for each type");
    }
    let subscriptions = lists.iter().enumerate().flat_map(|(list, all)| all.iter().map(move |own| (list, own)));
    let (list, closest) = subscriptions
        .filter(|(_, own)| pattern::matches(&own.name, kind))
        .max_by_key(|(_, own)| (own.name == kind, own.name.len()))
        .ok_or("this type is not listed in `consumes`, `answers`, `types` or `commands`")?;
    let added = (closest.name != kind).then(|| EventType { name: kind.into(), topic: closest.topic.clone() });
    // an exact subscription holds on every topic that the sidecar reads
    if added.is_some() && lists.iter().any(|all| all.iter().any(|own| own.topic != closest.topic)) {
        return Err(
            "only a pattern matches this type, and the sidecar reads several topics; also subscribe to the type itself",
        );
    }
    lists[list].extend(added);
    Ok(())
}

fn checked_timeout(setting: &str, timeout: Duration) -> Result<Duration, CommandError> {
    match timeout.is_zero() || timeout > LONGEST_TIMEOUT {
        true => Err(CommandError::new(setting, "expected more than 0, and at most 1h")),
        false => Ok(timeout),
    }
}

/// Without a setting, a function may take as long as its saga waits for it.
fn function_timeouts(sagas: &[Document]) -> HashMap<&str, Duration> {
    let mut timeouts = HashMap::new();
    for function in sagas.iter().flat_map(Document::functions) {
        let timeout = timeouts.entry(function.command()).or_insert(TIMEOUT);
        *timeout = function.within().clamp(*timeout, LONGEST_ATTEMPT);
    }
    timeouts
}

fn type_settings(
    kind: &str,
    own: &TypeLimits,
    settings: &Settings,
    timeout: Duration,
    is_within: bool,
) -> TypeSettings {
    let setting = format!("`sidecar.limits.{kind:?}.timeout`");
    let timeout_advice = match (is_within, own.timeout) {
        (true, _) => format!("the limit is the step's `within`, from 30s to 10m, unless you set {setting}"),
        (false, Some(_)) => format!("the limit is {setting}"),
        (false, None) => sidecar::TIMEOUT_ADVICE.into(),
    };
    let mut policy = policy(settings, timeout);
    policy.attempts = own.attempts.map_or(policy.attempts, Into::into);
    policy.within = own.within.unwrap_or(policy.within);
    policy.backoff.first = own.first_backoff.unwrap_or(policy.backoff.first);
    policy.backoff.most = own.max_backoff.unwrap_or(policy.backoff.most);
    policy.then = own.hold.map_or(policy.then, |hold| if hold { OnDeadLetter::Hold } else { OnDeadLetter::GoOn });
    let limits =
        own.rate.into_iter().fold(HandlerLimits::default(), |limits, (count, period)| limits.rate(count, period));
    let limits = own.concurrency.map_or(limits, |max| limits.concurrency(max.get().into()));
    TypeSettings { timeout, timeout_advice, policy, limits }
}

/// Gives each subscription the `start`, `projection` and `batch` of the closest entry in `consumes`.
fn set_positions(service: &mut Service<Postgres>, declared: &Declared) {
    let own = service.topology().clone();
    let is_command =
        |name: &String| declared.answers.iter().any(|answer| answer.r#type.iter().any(|kind| kind == name));
    for event in own.routes.iter().map(|route| &route.consumes).filter(|event| !is_command(&event.name)) {
        if let Some(entry) = declared.closest_entry(&event.name, &event.topic) {
            sidecar::set_position(service, &pattern::key(event), entry.start, entry.projection.clone());
            sidecar::set_batch(service, &pattern::key(event), entry.batch.map_or(1, |max| max.get().into()));
        }
    }
}

fn configure(mut service: Service<Postgres>, settings: &Settings) -> Service<Postgres> {
    service = service.effects_at_once(settings.concurrency.unwrap_or(CONCURRENCY).into());
    if let Some(mib) = settings.buffer_mib {
        service = service.buffer_bytes(usize::from(mib.get()) << 20);
    }
    if settings::is_strict_mode() {
        service = service.strict_mode();
    }
    if settings.no_circuit_breaker { service.without_circuit_breaker() } else { service }
}

/// `None` without an endpoint. A service that only publishes may have one for its declaration.
fn application(
    settings: &Settings,
    subscriptions: &Subscriptions,
    declared: &Declared,
) -> Result<Option<Application>, CommandError> {
    let consumes = !(subscriptions.events.is_empty() && subscriptions.commands.is_empty());
    match (&settings.to, consumes) {
        (None, false) => Ok(None),
        (Some(_), false) if declared.json.is_null() && declared.saga_files.is_empty() => Err(CommandError::new(
            "--to",
            "nothing to deliver; declare `consumes` or `answers` in malote.toml, or add --type or --command",
        )),
        _ => {
            let shortest =
                subscriptions.by_type.values().map(|own| own.timeout).fold(subscriptions.timeout, Duration::min);
            Application::new(settings, shortest).map(Some)
        }
    }
}

fn policy(settings: &Settings, timeout: Duration) -> Policy {
    let policy =
        settings.attempts.into_iter().fold(Policy::default(), Policy::attempts).deadline(timeout + DEADLINE_MARGIN);
    if settings.hold { policy.hold() } else { policy }
}

async fn open_store(
    name: &str,
    server: &Server,
    settings: &Settings,
    transport: &OpenTransport,
    sagas: &[Document],
    health: &Health,
) -> Result<Postgres, CommandError> {
    let (budget, keep) = (settings::get()?.service(name).connections, settings.keep.unwrap_or(KEEP));
    retry::open_with_retry(&retry::database(name), health, || async {
        let store = server.connect(|builder| transport.budget(builder, budget).keep_outbox(keep)).await?;
        store.migrate().await?;
        if !sagas.is_empty() {
            store.store_saga_documents(name, sagas).await?;
        }
        Ok(store)
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_function_gets_its_steps_deadline_within_limits() {
        for (within, seconds) in [("", 300), ("1s", 30), ("40s", 40), ("4m", 240), ("2d", 600)] {
            let document = serde_json::json!({
                "saga": "s", "version": 1, "key": "id", "state": {"id": "string"},
                "messages": {"do": {"done": "did"}, "undo": {"done": "undone"}, "other": {"done": "answered"}},
                "steps": [
                    {"send": "do", "stuck_on_failure": true, "within": (!within.is_empty()).then_some(within), "undo": [{"send": "undo"}]},
                    {"send": "other", "within": "1h", "pivot": true},
                ],
            });
            let (sagas, timeout) = ([Document::parse(&document.to_string()).unwrap()], Duration::from_secs(seconds));
            assert_eq!(function_timeouts(&sagas), HashMap::from([("do", timeout), ("undo", timeout)]), "{within}");
        }
    }
}
