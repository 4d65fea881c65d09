//! Compares a declaration file with the running application, and updates it.

mod monitor;
#[cfg(unix)]
pub mod pending;

pub use monitor::Monitor;

use super::application::Application;
use crate::{
    input::files::{self, Current},
    output::CommandError,
    settings::{FILE, Settings, declaration::Declared, declaration_file::changes},
};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, value::RawValue};
use std::{
    fs, io,
    path::{Path, PathBuf},
};

/// A declaration file, beside what its application declares.
pub struct Comparison {
    file: PathBuf,
    /// Short phrases; none if the file is current.
    pub changes: Vec<String>,
    text: String,
    /// Whether only the application has its sagas' nested fields or real undos, as after an upgrade of its library.
    lacks_states: bool,
}

impl Comparison {
    pub async fn fetch(settings: &Settings, name: &str, application: &Application) -> Result<Self, CommandError> {
        file_of(settings, name)?;
        let fetched = application.declaration().await.map_err(|why| CommandError::new(name, why))?;
        let (live, text) =
            parse(&settings.declared(name), application, &fetched.json).map_err(|why| CommandError::new(name, why))?;
        Self::new(settings, &live, &text)
    }

    /// `text` is the response that `live` was read from.
    pub fn new(settings: &Settings, live: &Declared, text: &str) -> Result<Self, CommandError> {
        let (own, file) = (settings.declared(&live.name), file_of(settings, &live.name)?);
        let stored = own.read_declaration(&Current);
        let lacks_states = stored.iter().flatten().any(|stored| live.describes_more_than(stored));
        let changes = match stored {
            Ok(Some(stored)) => changes(&stored.json, &live.json).iter().map(ToString::to_string).collect(),
            _ if file.exists() => vec!["the file was invalid".to_owned()],
            _ => vec!["the file was missing".to_owned()],
        };
        // the application's own layout, unless that would give unreadable diffs
        let text = if text.trim().contains('\n') { format!("{}\n", text.trim()) } else { indented(live, text) };
        Ok(Self { file, changes, text, lacks_states })
    }

    /// Writes the file, unless it is current.
    pub fn write(&self) -> Result<(), CommandError> {
        if self.changes.is_empty() && !self.lacks_states {
            return Ok(());
        }
        replace(&files::canonical(&self.file), &self.text)
            .map_err(|error| CommandError::new(self.file.display(), error))
    }
}

/// Updates a service's file from its application, and returns the changes.
pub async fn update(settings: &Settings, name: &str, application: &Application) -> Result<Vec<String>, CommandError> {
    let comparison = Comparison::fetch(settings, name, application).await?;
    comparison.write().map(|()| comparison.changes)
}

pub fn file_of(settings: &Settings, name: &str) -> Result<PathBuf, CommandError> {
    let why =
        || format!("{name} has no declaration file; add declaration = \"{name}.malote.json\" under [services.{name}]");
    settings.declared(name).file.ok_or_else(|| CommandError::new(FILE, why()))
}

/// Reads the application's response, and also returns its text.
pub fn parse(own: &Declared, application: &Application, body: &[u8]) -> Result<(Declared, String), String> {
    let text = files::decoded(body).map_err(|_| "not valid UTF-8".to_owned());
    let parsed = text.and_then(|text| Ok((own.with_json(&text)?, text)));
    parsed.map_err(|why| format!("the response of {} is not this service's declaration: {why}", application.origin()))
}

/// Saga documents keep their text, because parsing would round their numbers.
fn indented(live: &Declared, text: &str) -> String {
    #[derive(Deserialize, Serialize)]
    struct File {
        #[serde(flatten, skip_deserializing)]
        rest: Map<String, Value>,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        sagas: Vec<Box<RawValue>>,
    }
    let mut rest = live.json.as_object().cloned().unwrap_or_default();
    rest.remove("sagas");
    let indented =
        serde_json::from_str::<File>(text).and_then(|file| serde_json::to_string_pretty(&File { rest, ..file }));
    format!("{}\n", indented.as_deref().unwrap_or(text))
}

/// A starting sidecar must never read a partial file.
fn replace(file: &Path, text: &str) -> io::Result<()> {
    file.parent().map_or(Ok(()), fs::create_dir_all)?;
    let temporary = file.with_added_extension(format!("{}.tmp", std::process::id()));
    let written = fs::write(&temporary, text).and_then(|()| fs::rename(&temporary, file));
    written.inspect_err(|_| drop(fs::remove_file(&temporary)))
}
