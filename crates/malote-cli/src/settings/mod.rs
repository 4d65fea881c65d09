//! `malote.toml`: a repository's defaults for the command.
//!
//! ```toml
//! flows = ["flow.json"]
//!
//! [services.ledger]
//! store = "postgres://ledger:${LEDGER_PASSWORD}@db/ledger"
//! ```

pub mod declaration;
pub mod demo;
pub mod limits;
pub mod relay;
pub mod sidecar;

use crate::{input::files, output::CommandError};
use declaration::{Answer, Consumed, Declared, Emitted};
use figment::{
    Figment,
    error::Kind,
    providers::{Format, Toml},
};
use malote::store_url::filled;
use serde::Deserialize;
use std::{
    collections::BTreeMap,
    env,
    path::{Path, PathBuf},
};

/// The file's name.
pub const FILE: &str = "malote.toml";

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct SettingsFile {
    /// Flow documents, relative to the file's folder.
    flows: Vec<PathBuf>,
    /// Whether `malote map` checks them as with `--strict`.
    strict: bool,
    pub services: BTreeMap<String, Service>,
    relay: relay::Process,
    waivers: Vec<Waiver>,
}

/// A section `[[waivers]]`: a finding of `malote contracts check` that does not fail it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Waiver {
    pub problem: String,
    pub event: String,
    #[serde(default)]
    pub consumer: String,
    #[serde(default)]
    pub field: String,
    /// Whether it is about what an earlier version wrote.
    #[serde(default)]
    pub earlier: bool,
    pub reason: String,
}

/// What a `malote.toml` says about the topology.
#[derive(Default)]
pub struct TopologySettings {
    pub flows: Vec<PathBuf>,
    pub declared: Vec<Declared>,
}

/// A section `[services.NAME]`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Service {
    /// As for `--store`; `${NAME}` stands for an environment variable.
    pub store: Option<String>,
    /// The schema of malote's tables on PostgreSQL.
    pub schema: Option<String>,
    /// The connection budget of the service's sidecar or relay.
    pub connections: Option<u32>,
    relay: Option<relay::Settings>,
    sidecar: Option<sidecar::Settings>,
    /// These three declare a service that has no flow document.
    #[serde(default)]
    consumes: Vec<Consumed>,
    #[serde(default)]
    emits: Vec<Emitted>,
    #[serde(default)]
    answers: Vec<Answer>,
}

impl Service {
    fn is_declared(&self) -> bool {
        !(self.consumes.is_empty() && self.emits.is_empty() && self.answers.is_empty())
    }
}

/// The nearest file: the one in the current folder, or in the closest folder above it that has one.
pub fn nearest() -> Result<Option<PathBuf>, CommandError> {
    let here = env::current_dir().map_err(|error| CommandError::new("current directory", error))?;
    Ok(here.ancestors().map(|folder| folder.join(FILE)).find(|file| file.is_file()))
}

pub fn load_nearest() -> Result<Option<(PathBuf, SettingsFile)>, CommandError> {
    let Some(file) = nearest()? else { return Ok(None) };
    let text = files::text(&file).map_err(|error| CommandError::new(file.display(), error))?;
    let settings = parse(&file, &text)?;
    Ok(Some((file, settings)))
}

fn parse(file: &Path, text: &str) -> Result<SettingsFile, CommandError> {
    let settings = Figment::from(Toml::string(text)).extract::<SettingsFile>();
    let settings = settings.map_err(|error| CommandError::new(file.display(), without_values(error)))?;
    let lacks_store =
        |service: &Service| service.store.is_none() && (service.relay.is_some() || !service.is_declared());
    if let Some((name, _)) = settings.services.iter().find(|(_, service)| lacks_store(service)) {
        return Err(CommandError::new(file.display(), format!("services.{name}: `store` is missing")));
    }
    match settings.waivers.iter().find(|waiver| waiver.reason.trim().is_empty()) {
        Some(Waiver { event, .. }) => {
            Err(CommandError::new(file.display(), format!("the waiver for {event} needs a reason")))
        }
        None => Ok(settings),
    }
}

/// What is wrong, without the values: they may hold passwords.
fn without_values(errors: figment::Error) -> String {
    let messages = errors.into_iter().map(|error| {
        let what = match &error.kind {
            Kind::InvalidType(_, expected) | Kind::InvalidValue(_, expected) => format!("expected {expected}"),
            Kind::MissingField(name) => format!("`{name}` is missing"),
            Kind::UnknownField(name, known) => unknown(name, known),
            Kind::DuplicateField(name) => format!("duplicate setting `{name}`"),
            Kind::Message(message) => unquoted(message),
            _ => "cannot be read".to_owned(),
        };
        if error.path.is_empty() { what } else { format!("{}: {what}", error.path.join(".")) }
    });
    messages.collect::<Vec<_>>().join("; ")
}

/// A setting that does not exist, and the one that is most like it.
fn unknown(name: &str, known: &[&str]) -> String {
    let like = |known: &&&str| (strsim::jaro_winkler(&name.to_lowercase(), known) * 1_000.0) as u32;
    match known.iter().max_by_key(like).filter(|known| like(known) > 750) {
        Some(meant) => format!("unknown setting `{name}`; did you mean `{meant}`?"),
        None => format!("unknown setting `{name}`; expected one of: {}", known.join(", ")),
    }
}

/// A syntax error: where, and why. Between the two it quotes the line, beside numbers and bars.
fn unquoted(message: &str) -> String {
    let quotes = |line: &&str| line.trim_start_matches(|c: char| c == ' ' || c.is_ascii_digit()).starts_with('|');
    let why: Vec<&str> = message.lines().skip(1).skip_while(|line| !quotes(line)).skip_while(quotes).collect();
    let place = message.lines().next().unwrap_or("cannot be read");
    if why.is_empty() { place.to_owned() } else { format!("{place}: {}", why.join(", ")) }
}

/// The flow documents that the nearest `malote.toml` names; none when there is no such file, or it names none.
pub fn flows() -> Result<Vec<PathBuf>, CommandError> {
    Ok(load_nearest()?.map(|(file, settings)| settings.topology(&file).flows).unwrap_or_default())
}

/// The flow documents and declared services in some version of a `malote.toml`.
pub fn topology(file: &Path, text: &str) -> Result<TopologySettings, CommandError> {
    Ok(parse(file, text)?.topology(file))
}

impl SettingsFile {
    fn topology(self, file: &Path) -> TopologySettings {
        let folder = file.parent().unwrap_or(Path::new(""));
        let declared = self.services.into_iter().filter(|(_, service)| service.is_declared());
        let declared = declared.map(|(name, Service { consumes, emits, answers, .. })| Declared {
            name,
            folder: folder.to_owned(),
            consumes,
            emits,
            answers,
        });
        TopologySettings {
            flows: self.flows.iter().map(|flow| folder.join(flow)).collect(),
            declared: declared.collect(),
        }
    }
}

/// The sections `[[waivers]]` of the nearest `malote.toml`.
pub fn waivers() -> Result<Vec<Waiver>, CommandError> {
    Ok(load_nearest()?.map(|(_, settings)| settings.waivers).unwrap_or_default())
}

/// Whether the nearest `malote.toml` asks for a strict check of its flow documents.
pub fn is_strict() -> Result<bool, CommandError> {
    Ok(load_nearest()?.is_some_and(|(_, settings)| settings.strict))
}

/// The connection budget of a service, which also applies if `--store` names its database.
#[cfg(not(files_only))]
pub fn connections(name: &str) -> Result<Option<u32>, CommandError> {
    Ok(load_nearest()?.and_then(|(_, settings)| settings.services.get(name)?.connections))
}

/// The section `[relay]` of the nearest `malote.toml`, with its variables not filled in.
pub fn relay() -> Result<relay::Process, CommandError> {
    Ok(load_nearest()?.map(|(_, settings)| settings.relay).unwrap_or_default())
}

/// Its sections `[services.NAME.relay]`.
pub fn relays() -> Result<BTreeMap<String, relay::Settings>, CommandError> {
    let services = load_nearest()?.map(|(_, settings)| settings.services).unwrap_or_default();
    Ok(services.into_iter().filter_map(|(name, service)| Some((name, service.relay?))).collect())
}

/// Its section `[services.NAME.sidecar]`, with the variables filled in.
pub fn sidecar(name: &str) -> Result<sidecar::Settings, CommandError> {
    let service = load_nearest()?.and_then(|(_, mut settings)| settings.services.remove(name));
    let mut sidecar = service.and_then(|service| service.sidecar).unwrap_or_default();
    for (setting, value) in [("to", &mut sidecar.to), ("secrets", &mut sidecar.secrets)] {
        if let Some(text) = value {
            let filled = filled(text, &|name| env::var(name).ok());
            *text = filled
                .map_err(|why| CommandError::new(format!("{FILE}: services.{name}.sidecar.{setting}"), why))?
                .text;
        }
    }
    Ok(sidecar)
}

/// Fills in the variables of its transport.
pub fn transport(url: &str) -> Result<String, CommandError> {
    let filled = filled(url, &|name| env::var(name).ok());
    Ok(filled.map_err(|why| CommandError::new(format!("{FILE}: relay.transport"), why))?.text)
}
