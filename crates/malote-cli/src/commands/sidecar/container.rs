//! `malote sidecar -- COMMAND`: the application runs as the sidecar's child, and the two end together.
//!
//! ```text
//!   migrate ─▶ store a file's declaration ─▶ start the child ─▶ compare or store the child's ─▶ deliver
//!   SIGTERM ─▶ stop delivery ─▶ signal the child ─▶ exit with its code
//! ```

use super::{Args, own_log, postgres};
use crate::{
    connect::{
        retry::{self, OpenError, open_with_retry},
        store::{Server, Url},
    },
    output::CommandError,
    settings::{self, FILE, Settings, declaration_file::changes, sidecar},
    shared::process,
    sidecar::{
        Parent, Sidecar,
        child::{self, Child, Endpoint, Signals},
        declaration::pending,
    },
    topology::delivery::Delivery,
};
use malote::{Health, State, postgres::Postgres, telemetry};
use std::{env, time::Duration};
use tokio_util::sync::CancellationToken;

/// Keeps the process from being ready before the sidecar has reported its own parts.
const DECLARATION: &str = "declaration";
/// Leaves the application a part of the 30 s that most platforms allow for a shutdown.
const GRACE: Duration = Duration::from_secs(20);

struct Container<'a> {
    /// `None` if only the application knows it.
    name: Option<&'a str>,
    /// The options, with the child's endpoint and secret.
    options: sidecar::Settings,
    server: Server,
    transport: Option<String>,
    health: Health,
    stop: CancellationToken,
}

/// Returns the exit code.
pub async fn run(args: &Args) -> Result<i32, CommandError> {
    // the databases of a running `malote dev` are not this application's
    let file = settings::replace(settings::load_file()?);
    let name = name(args, file)?;
    let store = store(args, file, name)?;
    let _telemetry = telemetry::init(&name.map_or_else(|| store.name(), str::to_owned));
    let configured = file.unchecked_sidecar_of(name.unwrap_or_default(), &args.settings)?;
    let endpoint = Endpoint::new(&configured)?;
    let container = Container {
        name,
        options: endpoint.over(sidecar::Settings { grace: configured.grace.or(Some(GRACE)), ..args.settings.clone() }),
        server: postgres(store)?,
        transport: file.transport(args.process.transport.as_deref())?,
        health: Health::default(),
        stop: CancellationToken::new(),
    };
    let mut signals = Signals::listen()?;
    container.health.set(DECLARATION, State::Starting);
    // /health must answer until the child has ended
    let http = file.http(args.process.http.as_deref(), configured.http.as_deref());
    process::serve(http, container.health.clone(), &CancellationToken::new()).await?;

    let lists_types = !(configured.types.is_empty() && configured.commands.is_empty());
    if lists_types && name.is_none() {
        return Err(CommandError::new("--service", "with --type or --command, the service's name is required"));
    }
    let declared = name.filter(|name| lists_types || file.has_declaration(name));
    let sidecar = declared.map(|name| container.sidecar(file, name)).transpose()?;
    let delivery = sidecar.map(|sidecar| sidecar.delivery);
    tokio::select! {
        prepared = Box::pin(container.prepare(delivery.as_ref())) => prepared?,
        () = signals.stop() => return Ok(0),
    }
    let child = Child::spawn(endpoint.command(&args.application)?)?;
    let parent = Parent { crash: child.crash(), health: container.health.clone() };
    child.supervise(&mut signals, &container.stop, Box::pin(container.deliver(declared, parent))).await
}

fn name<'a>(args: &'a Args, file: &'a Settings) -> Result<Option<&'a str>, CommandError> {
    let names = Vec::from_iter(file.services.keys().map(String::as_str));
    match args.database.service() {
        None if names.len() > 1 => {
            Err(CommandError::new("--service", format!("choose one of the services in {FILE}: {}", names.join(", "))))
        }
        given => Ok(given.or(names.first().copied())),
    }
}

fn store(args: &Args, file: &Settings, name: Option<&str>) -> Result<Url, CommandError> {
    let service = file.service(name.unwrap_or_default());
    let url = match args.database.url_of(name.unwrap_or_default())? {
        Some(_) if name.is_none() && !args.database.is_one_database() => {
            return Err(CommandError::new("--service", "with {service} in the URL, the service's name is required"));
        }
        Some(url) => url,
        None => {
            let text = env::var("DATABASE_URL").unwrap_or_default();
            match Url::new(&text, args.database.schema.as_deref().or(service.schema.as_deref())) {
                Ok(url @ Url::Postgres(_)) => url,
                Err(why) if !text.is_empty() => return Err(CommandError::new("DATABASE_URL", why)),
                _ => {
                    return Err(CommandError::new(
                        "DATABASE_URL",
                        "set it to the application's database, as postgres://user:password@host/database",
                    ));
                }
            }
        }
    };
    args.database.check(name.unwrap_or("the application"), &url)?;
    Ok(url)
}

impl Container<'_> {
    fn sidecar<'a>(&self, file: &'a Settings, name: &'a str) -> Result<Sidecar<'a>, CommandError> {
        Sidecar::new(file, name, file.sidecar_of(name, &self.options)?)
    }

    async fn prepare(&self, delivery: Option<&Delivery>) -> Result<(), CommandError> {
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
    async fn deliver(&self, declared: Option<&str>, parent: Parent) -> Result<(), CommandError> {
        let starting = async {
            match declared {
                Some(name) => Box::pin(self.sidecar_of_file(name)).await,
                None => Box::pin(self.sidecar_of_child()).await,
            }
        };
        let mut sidecar = tokio::select! {
            sidecar = starting => sidecar?,
            never = pending::renew(&self.server), if declared.is_none() => match never {},
            () = self.stop.cancelled() => return Ok(()),
        };
        sidecar.parent = Some(parent);
        if self.transport.is_none() {
            tracing::info!("no transport is set, so the log is in this service's database, in the schema malote_log");
            if let Some(warning) = own_log::warning(&sidecar.delivery) {
                sidecar.warn(warning);
            }
        }
        self.health.set(&retry::database(&sidecar.delivery.source.name), State::Starting);
        self.health.set(DECLARATION, State::Working);
        let url = self.transport.as_deref().unwrap_or(self.server.log_url());
        Box::pin(sidecar.run(&self.server, Some(url), &self.health, &self.stop)).await
    }

    /// File and application are deployed together, so a difference is no phase of a rollout: its new sagas could never start.
    async fn sidecar_of_file<'a>(&self, name: &'a str) -> Result<Sidecar<'a>, CommandError> {
        let file = settings::get()?;
        let (sidecar, application) =
            (self.sidecar(file, name)?, child::reach(&file.sidecar_of(name, &self.options)?).await?);
        let serves_declaration = application.declaration_changes().borrow().is_some();
        if let Some(path) = sidecar.delivery.source.file.as_ref().filter(|_| serves_declaration) {
            let (served, _) = child::declaration(file, Some(name), &application).await?;
            if let Some(change) =
                changes(&sidecar.delivery.source.json, &served.json).iter().find(|it| it.affects_sidecar())
            {
                let why = format!(
                    "out of date: the application {change}; run `malote declaration -- COMMAND`, and deploy the file"
                );
                return Err(CommandError::new(path.display(), why));
            }
        }
        Ok(sidecar)
    }

    async fn sidecar_of_child(&self) -> Result<Sidecar<'static>, CommandError> {
        let file = settings::load_file()?;
        let options = file.unchecked_sidecar_of(self.name.unwrap_or_default(), &self.options)?;
        let (served, _) = child::declaration(&file, self.name, &child::reach(&options).await?).await?;
        let name = &*served.name.clone().leak();
        tracing::info!(service = name, "there is no declaration file, so the application's declaration applies");
        let sidecar = self.sidecar(settings::replace(file.with_served(served)), name)?;
        self.with_store(async |store| declare(store, &sidecar.delivery).await).await?;
        Ok(sidecar)
    }

    /// Waits for the database, and keeps no connection.
    async fn with_store(&self, work: impl AsyncFn(&Postgres) -> Result<(), OpenError>) -> Result<(), CommandError> {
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
