//! The settings: `malote.toml`, the environment and options, as one model.
//!
//! An option overrides an environment variable, which overrides the file. One type is both a section of the file and
//! the options that override it: clap merges options with the environment, and the type's `over` adds the file. Doc
//! comments on fields are user documentation: they become the help, the JSON Schema and `docs/reference/`.

pub mod declaration;
pub mod declaration_file;
pub mod demo;
pub mod dev;
pub mod environment;
mod file;
pub mod limits;
mod mistakes;
pub mod model;
pub mod process;
pub mod reconcile;
pub mod relay;
pub mod sagas;
pub mod sidecar;
pub mod strict;
pub mod subscription;
pub mod topic;
pub mod values;

pub use model::{Settings, TopologySettings};
pub use strict::{GlobalOptions, is_strict_mode, warn_or_refuse};

use crate::{input::files, output::CommandError};
use malote_core::internal::{document, routing::OrderWaiver};
use std::{
    env,
    path::Path,
    sync::{LazyLock, Mutex, PoisonError},
};

/// The file's name.
pub const FILE: &str = "malote.toml";

static REPLACEMENT: Mutex<Option<&'static Settings>> = Mutex::new(None);

/// The nearest `malote.toml`, read once; empty if there is none. An invalid file stops only the commands that need it.
pub fn get() -> Result<&'static Settings, CommandError> {
    static SETTINGS: LazyLock<Result<Settings, CommandError>> = LazyLock::new(load);
    let replacement = *REPLACEMENT.lock().unwrap_or_else(PoisonError::into_inner);
    replacement.map_or_else(|| SETTINGS.as_ref().map_err(Clone::clone), Ok)
}

/// Replaces what [`get`] returns. Earlier settings are not freed, so this is for a command's start.
pub fn replace(settings: Settings) -> &'static Settings {
    REPLACEMENT.lock().unwrap_or_else(PoisonError::into_inner).insert(Box::leak(Box::new(settings)))
}

/// Reads the file, with the overrides of a running `malote dev`.
pub fn load() -> Result<Settings, CommandError> {
    let mut settings = load_file()?;
    if let Some(overrides) = settings.path.as_ref().and_then(|_| dev::Overrides::read(settings.folder())) {
        overrides.apply(&mut settings);
    }
    Ok(settings)
}

pub fn load_file() -> Result<Settings, CommandError> {
    let here = env::current_dir().map_err(|error| CommandError::new("current directory", error))?;
    let Some(path) = here.ancestors().map(|folder| folder.join(FILE)).find(|path| path.is_file()) else {
        return Ok(Settings::default());
    };
    parse(&path, &files::text(&path).map_err(|error| CommandError::new(path.display(), error))?)
}

/// Reads any version of a `malote.toml`.
pub fn parse(path: &Path, text: &str) -> Result<Settings, CommandError> {
    let settings = file::parse(text).map_err(|why| CommandError::new(path.display(), why))?;
    Ok(Settings { path: Some(path.to_owned()), ..settings })
}

/// Applies the global options, and checks the environment and the file before `subcommand` runs.
pub fn init(options: &GlobalOptions, subcommand: &clap::Command) -> Result<(), CommandError> {
    options.apply(get().is_ok_and(|settings| settings.strict_mode));
    let Ok(settings) = get() else {
        // the checks need the file, which may give a variable its meaning
        return if is_strict_mode() { get().map(drop) } else { Ok(()) };
    };
    environment::check(settings, subcommand)?;
    mistakes::check_file(settings)
}

/// The problem of a waiver which states that a field's default is right for a saga's older instances.
pub const DEFAULT_WAIVER: &str = "default";

/// The waivers with that problem.
pub fn default_waivers() -> Vec<document::Waiver> {
    let waivers = get().into_iter().flat_map(|settings| &settings.waivers).filter(|of| of.problem == DEFAULT_WAIVER);
    waivers
        .map(|of| document::Waiver { saga: of.event.clone(), field: of.field.clone(), versions: of.versions.clone() })
        .collect()
}

/// The waivers of the advice about order; none if the settings are unreadable, which the caller reports.
pub fn order_waivers() -> Vec<OrderWaiver> {
    let waivers =
        get().into_iter().flat_map(|settings| &settings.waivers).filter(|of| of.problem == OrderWaiver::PROBLEM);
    waivers.map(|of| OrderWaiver { consumer: of.consumer.clone(), event: of.event.clone() }).collect()
}
