//! Finds the databases that a command applies to, and queries them.
//!
//! ```text
//!   --store, MALOTE_STORE ─▶ one database, or one for each service by {service}
//!   MALOTE_DATA ───────────▶ a demonstration: the SQLite files in it
//!   malote.toml ───────────▶ [services.NAME] store = "…"
//!   none of these ─────────▶ a demonstration in ./data, or else DATABASE_URL
//! ```

mod advice;
mod configured;
mod name;
mod unfiltered;

use crate::{
    connect::{
        demo, parameters,
        store::{Store, Url},
    },
    input::files::Current,
    output::{CommandError, Exit, ServiceRow, say},
    settings,
    topology::Documents,
};
use clap_complete::{ArgValueCandidates, CompletionCandidate};
use futures::future::join_all;
use malote::{StoreError, chain, store_url::bare};
use std::{env, time::Duration};

/// The time limit of a query; actions may take longer.
const QUERY_TIMEOUT: Duration = Duration::from_secs(30);
/// The placeholder for the service's name in the URL of a store.
const NAME: &str = "{service}";

/// Selects the databases.
#[derive(clap::Args)]
#[command(next_help_heading = "Database options")]
pub struct DatabaseArgs {
    /// Database URL: a path, sqlite:PATH, or postgres://user:password@host:port/database
    ///
    /// Also accepts 'host=db user=app dbname=ledger', 'Host=db;Username=app;Database=ledger' and jdbc:… URLs. If it contains a
    /// password, prefer MALOTE_STORE: command lines are visible to every user of the machine.
    ///
    /// {service} is replaced by the value of --service, or by each service name in the flow documents listed in malote.toml.
    /// Without a URL, the first of these is used: the demo in MALOTE_DATA, the services in the nearest malote.toml, the demo in
    /// ./data, DATABASE_URL. The command applies to all services found.
    #[arg(long, value_name = "URL", env = "MALOTE_STORE", hide_env_values = true)]
    store: Option<String>,
    /// Only this service
    #[arg(long, value_name = "NAME", add = ArgValueCandidates::new(service_candidates))]
    service: Option<String>,
    /// PostgreSQL schema of malote's tables [default: malote]
    #[arg(long, value_name = "NAME")]
    pub schema: Option<String>,
}

/// A service whose database is open.
pub struct Service {
    pub name: String,
    pub store: Store,
}

impl Service {
    pub fn failure(&self, error: &StoreError) -> CommandError {
        CommandError::new(&self.name, chain(error))
    }
}

/// The results of one query on all selected services.
pub struct ServiceResults<T> {
    pub answers: Vec<ServiceRow<T>>,
    /// Whether more than one service was asked.
    pub several: bool,
    /// The services that gave no answer, and why.
    pub failed: Vec<ServiceRow<String>>,
}

impl<T> ServiceResults<T> {
    /// The exit code of a command that only prints them.
    pub fn end(&self) -> Exit {
        if self.failed.is_empty() { Exit::Fine } else { Exit::Error }
    }
}

impl<T> ServiceResults<Vec<T>> {
    /// Takes the rows of all services.
    pub fn take_rows(&mut self) -> Vec<ServiceRow<T>> {
        self.answers.drain(..).flat_map(|ServiceRow { service, row }| ServiceRow::all(service, row)).collect()
    }
}

impl DatabaseArgs {
    /// Selects the database at a URL, or without one those that other commands would find.
    pub fn at(store: Option<String>, schema: Option<String>) -> Self {
        Self { store: store.or_else(|| env::var("MALOTE_STORE").ok()), service: None, schema }
    }

    /// Queries all selected services concurrently, and reports those that fail.
    pub async fn query<T>(
        &self,
        fetch: impl AsyncFn(&Store) -> Result<T, StoreError>,
    ) -> Result<ServiceResults<T>, CommandError> {
        let results = self.query_each(async |_: &str, url: &Url| open_and_query(url, &fetch).await).await?;
        for ServiceRow { service, row } in &results.failed {
            say(&format!("malote: {service}: {row}"));
        }
        Ok(results)
    }

    /// As [`DatabaseArgs::query`], but accepts any schema version and leaves reporting failures to the caller.
    /// `fetch` also gets the service's name and URL.
    pub async fn query_any_version<T>(
        &self,
        fetch: impl AsyncFn(&str, &Url, &Store) -> Result<T, StoreError>,
    ) -> Result<ServiceResults<T>, CommandError> {
        self.query_each(async |name: &str, url: &Url| {
            query_and_close(url.open_any().await?, &async |store: &Store| fetch(name, url, store).await).await
        })
        .await
    }

    async fn query_each<T>(
        &self,
        run: impl AsyncFn(&str, &Url) -> Result<T, String>,
    ) -> Result<ServiceResults<T>, CommandError> {
        let services = self.services().await?;
        let several = services.len() > 1;
        let answers = join_all(services.into_iter().map(async |(name, url)| {
            let answer = tokio::time::timeout(QUERY_TIMEOUT, run(&name, &url)).await;
            let answer = answer.unwrap_or_else(|_| Err(format!("no response within {} s", QUERY_TIMEOUT.as_secs())));
            (name, answer)
        }));
        let mut results = ServiceResults { answers: Vec::new(), several, failed: Vec::new() };
        for (service, answer) in answers.await {
            match answer {
                Ok(row) => results.answers.push(ServiceRow { service, row }),
                Err(why) => {
                    let row = self.complete_commands(&why, several.then_some(service.as_str()));
                    results.failed.push(ServiceRow { service, row });
                }
            }
        }
        Ok(results)
    }

    /// Opens all selected services, or fails if one cannot be opened, so that no action is applied to only some.
    pub async fn open(&self) -> Result<Vec<Service>, CommandError> {
        self.open_these(self.services().await?).await
    }

    /// Like [`DatabaseArgs::open`], for some of the selected services.
    pub async fn open_these(&self, services: Vec<(String, Url)>) -> Result<Vec<Service>, CommandError> {
        let several = services.len() > 1;
        let services = services.into_iter().map(async |(name, url)| match url.open().await {
            Ok((store, newer)) => {
                if let Some(newer) = newer {
                    say(&format!("malote: {name}: {newer}"));
                }
                Ok(Service { name, store })
            }
            Err(why) => Err(CommandError::new(&name, self.complete_commands(&why, several.then_some(name.as_str())))),
        });
        join_all(services).await.into_iter().collect()
    }

    /// The selected services, by name.
    pub async fn services(&self) -> Result<Vec<(String, Url)>, CommandError> {
        let mut found = self.all_services().await?;
        let Some(name) = self.service.as_deref().map(bare) else { return Ok(found) };
        let names = found.iter().map(|(name, _)| name.as_str()).collect::<Vec<_>>().join(", ");
        // the name of a single database has taken the option into account
        found.retain(|(found, url)| found == name || (names == *found && url.name() == name));
        if found.is_empty() {
            return Err(CommandError::new("--service", format!("unknown service {name:?}; available: {names}")));
        }
        Ok(found)
    }

    /// The value of `--service`.
    pub fn service(&self) -> Option<&str> {
        self.service.as_deref().map(bare).filter(|name| !name.is_empty())
    }

    /// Whether `--store` gives all services the same database.
    pub fn is_one_database(&self) -> bool {
        self.store.as_deref().is_some_and(|store| !bare(store).is_empty() && !store.contains(NAME))
    }

    /// A service's database in `--store`, or else in `malote.toml`.
    pub fn url_of(&self, name: &str) -> Result<Option<Url>, CommandError> {
        let Some(store) = self.store.as_deref().filter(|store| !bare(store).is_empty()) else {
            return self.configured_url(name);
        };
        self.parse(store, name).map(Some)
    }

    /// The database in `DATABASE_URL`, with the schema that `malote.toml` gives the service or its only one.
    pub fn application_database(&self, name: Option<&str>) -> Result<Option<Url>, CommandError> {
        let Some(text) = parameters::application_url() else { return Ok(None) };
        let file = settings::get()?;
        let only = file.services.keys().next().filter(|_| file.services.len() == 1);
        let service = file.service(name.or(only.map(String::as_str)).unwrap_or_default());
        let url = Url::new(&text, self.schema.as_deref().or(service.schema.as_deref()));
        let url = url.map_err(|why| CommandError::new("DATABASE_URL", why))?.with_budget(service.connections);
        // a driver's path is relative to its own folder
        Ok(Some(url).filter(|url| matches!(url, Url::Postgres(_))))
    }

    /// The one service that `--service` or `malote.toml` names. With `--store`, the name need not be that of the database.
    pub async fn named_service(&self) -> Result<(String, Url), CommandError> {
        let names = Vec::from_iter(settings::get()?.services.keys().map(String::as_str));
        let name = self.service().or(names.first().copied().filter(|_| names.len() == 1));
        let name = name.ok_or_else(|| CommandError::new("--service", "the service's name is missing"))?;
        let fallback = if self.url_of(name)?.is_none() { self.application_database(Some(name))? } else { None };
        let url = fallback.map_or_else(|| self.checked_url(name), |url| self.check(name, &url).map(|()| url))?;
        Ok((name.to_owned(), url))
    }

    /// Like [`url_of`](Self::url_of), for a process that needs it.
    pub fn checked_url(&self, name: &str) -> Result<Url, CommandError> {
        let url = self.url_of(name)?;
        let known = Vec::from_iter(settings::get()?.services.keys().map(String::as_str)).join(", ");
        let known = if known.is_empty() { known } else { format!(", whose services are: {known}") };
        let missing =
            format!("the database is missing; name it here, or in [services.{name}] of {}{known}", settings::FILE);
        let url = url.ok_or_else(|| CommandError::new("--store (or MALOTE_STORE)", missing))?;
        self.check(name, &url)?;
        Ok(url)
    }

    pub async fn all_services(&self) -> Result<Vec<(String, Url)>, CommandError> {
        if let Some(store) = self.store.as_deref().filter(|store| !bare(store).is_empty()) {
            return Box::pin(self.named(store)).await;
        }
        if let Some(folder) = settings::demo::told() {
            return demo::services(&folder).await;
        }
        let services = self.configured()?;
        if !services.is_empty() {
            return Ok(services);
        }
        let missing = match settings::get()?.services.values().any(|service| service.run.is_some()) {
            true => CommandError::new(settings::FILE, "no service has a `store`; start `malote dev`, or pass --store"),
            false => match demo::fallback().await {
                Ok(services) => return Ok(services),
                Err(error) => error,
            },
        };
        Box::pin(self.only(self.application_database(self.service())?.ok_or(missing)?)).await
    }

    async fn only(&self, url: Url) -> Result<Vec<(String, Url)>, CommandError> {
        let name = name::Candidates::of(&url).await.choose(self.service(), matches!(url, Url::Postgres(_)))?;
        Ok(vec![(name, url)])
    }

    /// A service's database in the value of `--store`.
    fn parse(&self, store: &str, name: &str) -> Result<Url, CommandError> {
        Url::new(&store.replace(NAME, name), self.schema.as_deref())
            .map_err(|why| CommandError::new(origin(store), why))
    }

    /// The services of `--store`.
    async fn named(&self, store: &str) -> Result<Vec<(String, Url)>, CommandError> {
        if !store.contains(NAME) {
            return self.only(self.parse(store, "")?).await;
        }
        let names = match &self.service {
            Some(name) => vec![bare(name).to_owned()],
            None => {
                let map = Documents::of(&settings::get()?.topology().flows).load(&Current)?;
                map.flow.services.into_iter().map(|service| service.name).collect()
            }
        };
        if names.is_empty() {
            let why = format!("{NAME} needs a service name from --service or a flow document");
            return Err(CommandError::new(origin(store), why));
        }
        names.into_iter().map(|name| Ok((name.clone(), self.parse(store, &name)?))).collect()
    }
}

/// The setting that a store's URL has come from.
fn origin(store: &str) -> &'static str {
    if env::var("MALOTE_STORE").is_ok_and(|value| value == store) { "MALOTE_STORE" } else { "--store" }
}

async fn open_and_query<T>(url: &Url, fetch: &impl AsyncFn(&Store) -> Result<T, StoreError>) -> Result<T, String> {
    let (store, newer) = url.open().await?;
    let answer = query_and_close(store, fetch).await;
    answer.map_err(|why| newer.map_or(why.clone(), |newer| format!("{why}; {newer}")))
}

async fn query_and_close<T>(store: Store, fetch: &impl AsyncFn(&Store) -> Result<T, StoreError>) -> Result<T, String> {
    let answer = fetch(&store).await;
    store.close().await;
    answer.map_err(|error| chain(&error))
}

/// The services of the nearest `malote.toml`. A database is not looked for while somebody types.
fn service_candidates() -> Vec<CompletionCandidate> {
    let services = settings::get().into_iter().flat_map(|settings| &settings.services);
    services.filter(|(_, service)| service.store.is_some()).map(|(name, _)| CompletionCandidate::new(name)).collect()
}
