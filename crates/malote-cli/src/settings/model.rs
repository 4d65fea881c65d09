//! The top level of `malote.toml`, and the effective settings of a relay or sidecar.

use super::{
    FILE,
    declaration::{Answer, Consumed, Declared, Emitted},
    mistakes,
    process::Process,
    reconcile, relay, sidecar,
    topic::Topic,
    values::expand,
};
use crate::{input::files::canonical, output::CommandError};
use serde::Deserialize;
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::LazyLock,
};

/// Settings of the malote command.
#[derive(Default, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The file, if there is one.
    #[serde(skip)]
    pub path: Option<PathBuf>,
    /// The directory of a running `malote dev`.
    #[serde(skip)]
    pub dev_directory: Option<PathBuf>,
    /// Each string of the file that contains `$`, with the path of its key.
    #[serde(skip)]
    pub(super) templates: Vec<(Vec<String>, String)>,
    /// Refuse likely mistakes in the setup instead of warning about them.
    pub(super) strict_mode: bool,
    /// Flow documents of the Rust services, relative to this file.
    ///
    /// An enum with `#[serde(tag = "by", content = "value")]` and only unit variants has a schema that does not mention
    /// the content's field. `malote check` normally recognises such an enum anyway. It may fail to do so if the enum is
    /// inside a tuple, or inside a value with serde's `flatten` or `untagged`. In that case, state the tag's name on
    /// the enum with `#[schemars(extend("x-adjacent-tag" = "by"))]`.
    pub(super) flows: Vec<PathBuf>,
    /// Make `malote check` and `malote map` fail on a flow without a failure path or a deadline, like `--strict`.
    pub strict: bool,
    /// A service. Its name is also its consumer group.
    pub services: BTreeMap<String, Service>,
    /// Settings for all relays and sidecars. Other commands use the transport too.
    pub relay: Process,
    /// A topic whose records are not CloudEvents. A sidecar that consumes it stores the format in its database.
    pub topics: BTreeMap<String, Topic>,
    /// A rule of `malote reconcile`: two queries that must agree.
    pub reconcile: BTreeMap<String, reconcile::Rule>,
    /// A finding of `malote check`, or the advice `unordered`, that is accepted, for all producers.
    pub waivers: Vec<Waiver>,
}

#[derive(Default, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Service {
    /// The database URL. Required unless the section only declares event types, or `malote dev` or the environment provides it.
    ///
    /// PostgreSQL URLs and connection strings are read as libpq reads them, with the following differences, wherever
    /// you pass them to malote. Unsupported parameters, such as `connect_timeout`, `passfile` and `keepalives`, are
    /// ignored, and so is the environment variable `PGSERVICE`. malote warns about what it ignores, except for
    /// parameters of a URL that it reads from `DATABASE_URL`. Use `PGPASSFILE` instead of `passfile`.
    /// `PGTARGETSESSIONATTRS` applies only if `PGHOST` lists several hosts. In a URL's parameters, `+` means a space.
    /// If `options` is repeated, all its values apply. In a list of hosts, an empty entry means `localhost`. If the
    /// parameter `host`, `port`, `user`, `password` or `dbname` is empty, the matching environment variable, such as
    /// `PGHOST`, still applies.
    ///
    /// Other drivers' TLS options are translated. `ssl=true` means `sslmode=require`, except in a JDBC URL, where it
    /// means `sslmode=verify-full`. asyncpg's `ssl=MODE` means `sslmode=MODE`. Prisma's `sslaccept=strict` means
    /// `verify-full`. If a URL has both `sslmode` and one of these options, the stronger of the two modes normally
    /// applies. The exceptions are `ssl=true` and `ssl=require`: beside them, `sslmode` always applies, and malote
    /// warns if it is the weaker mode.
    pub store: Option<String>,
    /// PostgreSQL schema of malote's tables in `store` [default: malote]
    pub schema: Option<String>,
    /// Connection budget of the service's sidecar or relay, unless the URL has `connections` [default: 8]
    pub connections: Option<u32>,
    /// Settings of `malote relay run`. All but `keep` and `buffer_mib` are for an existing outbox table.
    pub relay: Option<relay::Settings>,
    /// Settings of `malote sidecar`.
    pub sidecar: Option<sidecar::Settings>,
    /// The shell command with which `malote dev` starts the application.
    ///
    /// `malote dev` runs the command in the folder of malote.toml, with `.venv/bin` and `node_modules/.bin` on the
    /// PATH. It restarts the application whenever the application exits.
    pub run: Option<String>,
    /// A JSON file with `consumes`, `emits`, `answers` and `sagas`, relative to this file. `malote declaration` and `malote dev` write it.
    ///
    /// If the file differs from the declaration that the running application reports, the sidecar delivers the types
    /// that the file lists. If the application has no handler for a listed type, events of that type fail with
    /// `NoHandler` and are retried. If the application has a handler that the file lacks, `malote status` reports
    /// `undelivered_type`. That can happen briefly during a rolling deploy, and strict mode treats it as critical even
    /// then.
    pub declaration: Option<PathBuf>,
    /// The declaration that a child process has served, in place of a file.
    #[serde(skip)]
    pub served: Option<Box<Declared>>,
    /// Saga documents that the service's sidecar coordinates, relative to this file; in addition to those of `declaration`.
    #[serde(default)]
    pub sagas: Vec<PathBuf>,
    /// Fields of the service's events and saga states by which the console finds flows, such as `customer_id` or `customer.email`.
    /// The first matches at any depth, in arrays, and as `customerId`; the second only inside `customer`. A search for `4711` finds both
    /// the number and the string. `malote check` warns of a name that none of the service's schemas has.
    #[serde(default)]
    pub searchable: Vec<String>,
    /// An event type that the service consumes.
    #[serde(default)]
    pub consumes: Vec<Consumed>,
    /// An event type that the service emits.
    #[serde(default)]
    pub emits: Vec<Emitted>,
    /// A saga command that the service answers.
    #[serde(default)]
    pub answers: Vec<Answer>,
}

impl Service {
    pub fn is_declared(&self) -> bool {
        self.declaration.is_some() || self.served.is_some() || self.lists_types() || !self.sagas.is_empty()
    }

    pub fn lists_types(&self) -> bool {
        !(self.consumes.is_empty() && self.emits.is_empty() && self.answers.is_empty())
    }
}

#[derive(Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Waiver {
    /// The finding's problem, such as `undecided`.
    pub problem: String,
    /// The event type. For `unordered`, it may be a pattern with `*`. For `default`, it is the saga's name.
    pub event: String,
    /// The consuming service, if the finding has one.
    #[serde(default)]
    pub consumer: String,
    /// The field, if the finding has one.
    #[serde(default)]
    pub field: String,
    /// Whether the finding is about what an earlier version wrote.
    ///
    /// Set it to true if the problem concerns events from an earlier commit, which `malote check --against` examines.
    #[serde(default)]
    pub earlier: bool,
    /// Why the finding is acceptable.
    pub reason: String,
    /// The versions of the sagas that it excuses, for the problems `default` and `unfinished`.
    ///
    /// Without it, the waiver excuses every version, and the check warns whenever it does.
    #[serde(default)]
    pub versions: Vec<u32>,
}

/// What a `malote.toml` says about the topology.
#[derive(Default)]
pub struct TopologySettings {
    pub flows: Vec<PathBuf>,
    pub declared: Vec<Declared>,
}

impl TopologySettings {
    pub fn is_empty(&self) -> bool {
        self.flows.is_empty() && self.declared.is_empty()
    }
}

impl Settings {
    /// The directory that the file's paths are relative to.
    pub fn folder(&self) -> &Path {
        self.path.as_deref().and_then(Path::parent).unwrap_or(Path::new(""))
    }

    /// The section of a service; an empty one if the file has none.
    pub fn service(&self, name: &str) -> &Service {
        static EMPTY: LazyLock<Service> = LazyLock::new(Service::default);
        self.services.get(name).unwrap_or(&EMPTY)
    }

    /// The declaration of a service, without reading its file.
    pub fn declared(&self, name: &str) -> Declared {
        let service = self.service(name);
        if let Some(served) = &service.served {
            return (**served).clone();
        }
        let file = service.declaration.as_ref().map(|file| self.folder().join(file));
        Declared {
            name: name.to_owned(),
            folder: file.as_deref().and_then(Path::parent).unwrap_or(self.folder()).to_owned(),
            file,
            consumes: service.consumes.clone(),
            emits: service.emits.clone(),
            answers: service.answers.clone(),
            saga_files: service.sagas.iter().map(|file| self.folder().join(file)).collect(),
            ..Declared::default()
        }
    }

    /// Whether the service's declaration can be read without its application.
    pub fn has_declaration(&self, name: &str) -> bool {
        self.service(name).lists_types() || self.declared(name).file.is_some_and(|file| file.exists())
    }

    /// Adds a declaration that an application has served.
    pub fn with_served(mut self, served: Declared) -> Self {
        self.path.get_or_insert_with(|| canonical(FILE.as_ref()));
        let service = self.services.entry(served.name.clone()).or_default();
        (service.declaration, service.served) = (None, Some(Box::new(Declared { file: None, ..served })));
        self
    }

    pub fn topology(&self) -> TopologySettings {
        let declared = self.services.iter().filter(|(_, service)| service.is_declared());
        TopologySettings {
            flows: self.flows.iter().map(|flow| self.folder().join(flow)).collect(),
            declared: declared.map(|(name, _)| self.declared(name)).collect(),
        }
    }

    /// The effective settings of a service's relay.
    pub fn relay_of(&self, name: &str, options: &relay::Settings) -> Result<relay::Settings, CommandError> {
        let relay = options.clone().over(self.service(name).relay.clone().unwrap_or_default());
        mistakes::check_relay(self, name, &relay)?;
        Ok(relay)
    }

    /// The effective settings of a service's sidecar.
    pub fn sidecar_of(&self, name: &str, options: &sidecar::Settings) -> Result<sidecar::Settings, CommandError> {
        let sidecar = self.unchecked_sidecar_of(name, options)?;
        mistakes::check_sidecar(self, name, &sidecar)?;
        Ok(sidecar)
    }

    /// The same, for a caller that supplies a missing endpoint.
    pub fn unchecked_sidecar_of(
        &self,
        name: &str,
        options: &sidecar::Settings,
    ) -> Result<sidecar::Settings, CommandError> {
        let mut file = self.service(name).sidecar.clone().unwrap_or_default();
        for (key, value, option) in
            [("to", &mut file.to, &options.to), ("secrets", &mut file.secrets, &options.secrets)]
        {
            if let (Some(text), None) = (value, option) {
                *text = expand(&format!("services.{name}.sidecar.{key}"), text)?.text;
            }
        }
        file.ca_file = file.ca_file.map(|path| self.folder().join(path));
        Ok(options.clone().over(file))
    }
}
