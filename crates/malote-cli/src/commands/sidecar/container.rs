//! `malote sidecar -- COMMAND`: the application runs as the sidecar's child, and the two end together.
//!
//! ```text
//!   migrate ─▶ store a file's declaration ─▶ start and find the child ─▶ compare or store its declaration ─▶ deliver
//!   SIGTERM ─▶ stop delivery ─▶ signal the child ─▶ exit with its code
//! ```

use super::{Args, other_services, postgres};
use crate::{
    connect::{
        own_log,
        retry::{self, OpenError, open_with_retry},
        store::{Server, Url},
    },
    output::CommandError,
    settings::{self, FILE, Settings, declaration_file::changes, sidecar},
    shared::process,
    sidecar::{
        Parent, Sidecar,
        application::Application,
        child::{self, Child, Endpoint, Signals},
        declaration::pending,
        interim_relay,
    },
    topology::delivery::Delivery,
};
use malote::{Health, State, postgres::Postgres, telemetry};
use std::{env, time::Duration};
use tokio_util::sync::CancellationToken;

/// Keeps the process from being ready before the sidecar has reported its own parts.
const DECLARATION: &str = "declaration";
/// Leaves the application a part of the 30 s that most platforms allow for a shutdown.
pub const GRACE: Duration = Duration::from_secs(20);
/// Docker kills after 10 s. The application drains the remaining deliveries together with its other requests.
const LEAD: Duration = Duration::from_secs(4);

/// A sidecar that is deployed and started together with its application.
pub struct Container<'a> {
    /// `None` if only the application knows it.
    name: Option<&'a str>,
    /// The options, with the application's endpoint and secret.
    options: sidecar::Settings,
    server: Server,
    transport: Option<String>,
    replaces_sagas: bool,
    pub health: Health,
    pub stop: CancellationToken,
}

/// Returns the exit code.
pub async fn run(args: &Args) -> Result<i32, CommandError> {
    // the databases of a running `malote dev` are not this application's
    let file = settings::replace(settings::load_file()?);
    let name = name(args, file)?;
    let store = store(args, name)?;
    let _telemetry = telemetry::init(&name.map_or_else(|| store.name(), str::to_owned));
    let configured = file.unchecked_sidecar_of(name.unwrap_or_default(), &args.settings)?;
    let endpoint = Endpoint::new(&configured)?;
    let options = endpoint.over(sidecar::Settings { grace: configured.grace.or(Some(GRACE)), ..args.settings.clone() });
    let container = Container::new(args, name, store, options)?;
    let mut signals = Signals::listen()?;
    // /health must answer until the child has ended
    let http = file.http(args.process.http.as_deref(), configured.http.as_deref());
    process::serve(http, container.health.clone(), &CancellationToken::new()).await?;

    let lists_types = !(configured.types.is_empty() && configured.commands.is_empty());
    if lists_types && name.is_none() {
        return Err(CommandError::new("--service", "with --type or --command, the service's name is required"));
    }
    let declared = name.filter(|name| lists_types || file.has_declaration(name));
    let delivery = declared.map(|name| sidecar(file, name, &container.options)).transpose()?.map(|it| it.delivery);
    tokio::select! {
        prepared = Box::pin(container.prepare(delivery.as_ref())) => prepared?,
        () = signals.stop() => return Ok(0),
    }
    let child = Child::spawn(endpoint.command(&args.application)?)?;
    let parent = Parent { crash: child.crash(), health: container.health.clone() };
    let lead = configured.grace.is_none().then_some(LEAD);
    let deliver = Box::pin(container.deliver_to_child(&endpoint, declared, parent));
    child.supervise(&mut signals, &container.stop, lead, configured.grace, deliver).await
}

pub fn name<'a>(args: &'a Args, file: &'a Settings) -> Result<Option<&'a str>, CommandError> {
    let names = Vec::from_iter(file.services.keys().map(String::as_str));
    match args.database.service() {
        None if names.len() > 1 => {
            Err(CommandError::new("--service", format!("choose one of the services in {FILE}: {}", names.join(", "))))
        }
        given => Ok(given.or(names.first().copied())),
    }
}

pub fn store(args: &Args, name: Option<&str>) -> Result<Url, CommandError> {
    let url = match args.database.url_of(name.unwrap_or_default())? {
        Some(_) if name.is_none() && !args.database.is_one_database() => {
            return Err(CommandError::new("--service", "with {service} in the URL, the service's name is required"));
        }
        Some(url) => url,
        None => args.database.application_database(name)?.ok_or_else(|| {
            CommandError::new(
                "DATABASE_URL",
                "set it to the application's database, as postgres://user:password@host/database",
            )
        })?,
    };
    args.database.check(name.unwrap_or("the application"), &url)?;
    Ok(url)
}

fn sidecar<'a>(file: &'a Settings, name: &'a str, options: &sidecar::Settings) -> Result<Sidecar<'a>, CommandError> {
    let (mut settings, service) = (file.sidecar_of(name, options)?, file.service(name));
    // the endpoint is not the user's choice here, so it is no mistake that a publisher has nothing to deliver
    let lists_consumed = !(service.consumes.is_empty() && service.answers.is_empty() && settings.types.is_empty());
    if service.lists_types() && !lists_consumed && settings.commands.is_empty() && service.declaration.is_none() {
        settings.to = None;
    }
    Sidecar::new(file, name, settings)
}

impl<'a> Container<'a> {
    pub fn new(
        args: &Args,
        name: Option<&'a str>,
        store: Url,
        options: sidecar::Settings,
    ) -> Result<Self, CommandError> {
        let (server, health) = (postgres(store)?, Health::default());
        let transport = settings::get()?.transport(args.process.transport.as_deref())?;
        health.set(DECLARATION, State::Starting);
        let (replaces_sagas, stop) = (args.replace_sagas, CancellationToken::new());
        Ok(Self { name, options, server, transport, replaces_sagas, health, stop })
    }

    fn transport(&self) -> &str {
        self.transport.as_deref().unwrap_or(self.server.log_url())
    }

    pub async fn prepare(&self, delivery: Option<&Delivery>) -> Result<(), CommandError> {
        self.with_store(async |store| {
            store.migrate().await?;
            check_application_role(store).await?;
            if self.transport.is_none() {
                own_log::check(store).await?;
            }
            match delivery {
                Some(delivery) => declare(store, delivery).await,
                None => Ok(pending::announce(store).await?),
            }
        })
        .await
    }

    /// Runs until `stop`. `declared` is the service, if its settings have its declaration.
    async fn deliver_to_child(
        &self,
        endpoint: &Endpoint,
        declared: Option<&str>,
        parent: Parent,
    ) -> Result<(), CommandError> {
        let starting = async {
            let Some((options, application)) = Box::pin(self.reach(endpoint)).await? else { return Ok(None) };
            let sidecar = async {
                match declared {
                    Some(name) => Box::pin(self.sidecar_of_file(name, &options, &application)).await,
                    None => {
                        tracing::info!("there is no declaration file, so the application's declaration applies");
                        Box::pin(self.sidecar_of_application(&options, &application)).await
                    }
                }
            };
            self.stop.run_until_cancelled(sidecar).await.transpose()
        };
        let started = tokio::select! {
            sidecar = starting => sidecar?,
            never = pending::renew(&self.server), if declared.is_none() => match never {},
        };
        let Some(sidecar) = started else { return Ok(()) };
        Box::pin(self.deliver(sidecar, parent)).await
    }

    /// Runs until `stop`.
    pub async fn deliver(&self, mut sidecar: Sidecar<'_>, parent: Parent) -> Result<(), CommandError> {
        sidecar.parent = Some(parent);
        if self.transport.is_none() {
            tracing::info!("no transport is set, so the log is in this service's database, in the schema malote_log");
            if let Some(warning) = other_services::warning(&sidecar.delivery) {
                sidecar.warn(warning);
            }
        }
        self.health.set(&retry::database(&sidecar.delivery.source.name), State::Starting);
        self.health.set(DECLARATION, State::Working);
        Box::pin(sidecar.run(&self.server, Some(self.transport()), &self.health, &self.stop)).await
    }

    /// Waits until the child listens, and returns the options with its endpoint. `None` after `stop`.
    async fn reach(&self, endpoint: &Endpoint) -> Result<Option<(sidecar::Settings, Application)>, CommandError> {
        let options = settings::get()?.unchecked_sidecar_of(self.name.unwrap_or_default(), &self.options)?;
        let (reached, keep) = (self.stop.child_token(), options.keep);
        let reaching = async {
            let _ends_relay = reached.drop_guard_ref();
            self.stop.run_until_cancelled(endpoint.reach(options)).await.transpose()
        };
        let relaying = async {
            // a relay needs its service's name
            if let Some(name) = self.name {
                Box::pin(interim_relay::run(name, &self.server, self.transport(), keep, &reached)).await;
            }
        };
        let (found, ()) = tokio::join!(reaching, relaying);
        Ok(found?.map(|(found, application)| (sidecar::Settings { to: found.to, ..self.options.clone() }, application)))
    }

    /// File and application are deployed together, so a difference is no phase of a rollout: its new sagas could never start.
    async fn sidecar_of_file(
        &self,
        name: &'a str,
        options: &sidecar::Settings,
        application: &Application,
    ) -> Result<Sidecar<'a>, CommandError> {
        let file = settings::get()?;
        let sidecar = sidecar(file, name, options)?;
        let serves_declaration = application.declaration_changes().borrow().is_some();
        if let Some(path) = sidecar.delivery.source.file.as_ref().filter(|_| serves_declaration) {
            let (served, _) = child::declaration(file, Some(name), application).await?;
            if let Some(change) =
                changes(&sidecar.delivery.source.json, &served.json).iter().find(|it| it.affects_sidecar())
            {
                let why = format!(
                    "out of date: the application {change}; run `malote declaration -- COMMAND`, and deploy the file"
                );
                return Err(CommandError::new(path.display(), why));
            }
            // a file that an earlier release has written lacks the nested fields and undos, which the next version is compared with
            if served.describes_more_than(&sidecar.delivery.source) {
                self.with_store(async |store| Ok(store.store_saga_documents(name, &served.sagas).await?)).await?;
            }
        }
        Ok(sidecar)
    }

    /// Stores the declaration that the application serves.
    pub async fn sidecar_of_application(
        &self,
        options: &sidecar::Settings,
        application: &Application,
    ) -> Result<Sidecar<'static>, CommandError> {
        let file = settings::load_file()?;
        let (served, _) = child::declaration(&file, self.name, application).await?;
        let name = &*served.name.clone().leak();
        let mut sidecar = sidecar(settings::replace(file.with_served(served)), name, options)?;
        let sagas = &sidecar.delivery.sagas;
        if self.replaces_sagas
            && !sagas.is_empty()
            && let Err(error) =
                self.with_store(async |store| Ok(store.replace_saga_documents(name, sagas).await?)).await
        {
            // as under `malote dev`: the unfinished instances need a coordinator to end
            tracing::error!("{error}. The stored versions keep running");
            sidecar.delivery.sagas.clear();
        }
        self.with_store(async |store| declare(store, &sidecar.delivery).await).await?;
        Ok(sidecar)
    }

    /// Waits for the database, and keeps no connection.
    pub async fn with_store<T>(
        &self,
        work: impl AsyncFn(&Postgres) -> Result<T, OpenError>,
    ) -> Result<T, CommandError> {
        open_with_retry("the database", &self.health, || async {
            let store = Box::pin(self.server.connect(|builder| builder.connections(2))).await?;
            let done = work(&store).await;
            store.pool().close().await;
            done
        })
        .await
    }
}

/// Stores what the application needs to publish and to start sagas.
async fn declare(store: &Postgres, delivery: &Delivery) -> Result<(), OpenError> {
    if !delivery.sagas.is_empty() {
        store.store_saga_documents(&delivery.source.name, &delivery.sagas).await?;
    }
    Ok(pending::declare_types(store, &delivery.declared).await?)
}

/// Without its grants, the application would be ready, and fail every request. It may have them through `SET ROLE`.
async fn check_application_role(store: &Postgres) -> Result<(), OpenError> {
    const LACKS_GRANTS: &str = "
        SELECT rolname::text FROM pg_roles own WHERE rolname = $1 AND NOT EXISTS (
            SELECT FROM pg_roles r WHERE pg_has_role(own.oid, r.oid, 'MEMBER') AND has_schema_privilege(r.oid, $2, 'USAGE'))";
    let Ok(url) = url::Url::parse(&env::var("DATABASE_URL").unwrap_or_default()) else { return Ok(()) };
    // a pooler keeps a statement's connection only within a transaction
    let mut tx = store.pool().begin().await?;
    let query = sqlx::query_scalar(LACKS_GRANTS).bind(url.username()).bind(store.schema()).persistent(false);
    let lacking: Option<String> = query.fetch_optional(&mut *tx).await?;
    tx.rollback().await?;
    let Some(role) = lacking else { return Ok(()) };
    let why = format!("its role cannot use malote's schema; apply the output of `malote grants application {role}`");
    settings::warn_or_refuse("DATABASE_URL", why).map_err(|error| OpenError::Permanent(error.0))
}
