//! Finds and reads what describes the services: flow documents, and declarations in `malote.toml`.

use super::declared;
use crate::{
    input::files::{Current, Files, canonical},
    output::{CommandError, say},
    settings::{self, TopologySettings, declaration::Declared, demo},
};
use malote::topology::Map;
use malote_core::internal::document::Document;
use std::path::{Path, PathBuf};

/// The sources of a map.
pub struct Documents {
    /// The `malote.toml` that lists them, if they come from one.
    pub settings: Option<PathBuf>,
    pub flows: Vec<PathBuf>,
}

impl Documents {
    /// Only these flow documents.
    pub fn of(flows: &[PathBuf]) -> Self {
        Self { settings: None, flows: flows.to_vec() }
    }

    /// The named documents, or else those that [`find`](Self::find) returns.
    pub fn select(named: &[PathBuf]) -> Result<Self, CommandError> {
        if !named.is_empty() {
            return Ok(Self::of(named));
        }
        if let Some(found) = Self::find()? {
            return Ok(found);
        }
        let why = match &settings::get()?.path {
            Some(file) => format!("{} lists no flow documents", file.display()),
            None => format!("not found in {} or its parents", canonical(Path::new(".")).display()),
        };
        let advice = "Pass the documents as arguments, or add `flows = [\"flow.json\"]` to it. A program exports its document with \
                      Runtime::map().json()";
        Err(CommandError::new(settings::FILE, format!("{why}, and there is no demo. {advice}")))
    }

    /// As for databases: the demo that the environment names, the nearest `malote.toml`, the demo in `./data`.
    pub fn find() -> Result<Option<Self>, CommandError> {
        let in_demo = |folder: PathBuf| {
            Some(folder.join("flow.json")).filter(|file| file.is_file()).map(|file| Self::of(&[file]))
        };
        if let Some(documents) = demo::told().and_then(in_demo) {
            return Ok(Some(documents));
        }
        let listed = settings::get()?.topology();
        if !listed.is_empty() {
            return Ok(Some(Self { settings: settings::get()?.path.clone(), flows: listed.flows }));
        }
        Ok(in_demo(demo::usual()))
    }

    /// Reads one version of them.
    pub fn load(&self, files: &dyn Files) -> Result<Map, CommandError> {
        self.load_with(files, Err)
    }

    /// Warns about unreadable declaration files, and omits their services.
    pub fn load_available(&self) -> Result<Map, CommandError> {
        self.load_with(&Current, |error| {
            say(&format!("malote: warning: {error}"));
            Ok(())
        })
    }

    /// Reads one version of the declared services' saga documents.
    pub fn sagas(&self, files: &dyn Files) -> Result<Vec<Document>, CommandError> {
        let mut sagas = Vec::new();
        for service in &self.listed(files)?.declared {
            sagas.extend(service.read(files)?.iter().flat_map(Declared::documents).cloned());
        }
        Ok(sagas)
    }

    fn listed(&self, files: &dyn Files) -> Result<TopologySettings, CommandError> {
        if self.settings.is_some()
            && files.is_current()
            && settings::get()?.services.values().any(|service| service.served.is_some())
        {
            return Ok(settings::get()?.topology());
        }
        if let Some(file) = &self.settings
            && let Some(text) = text(files, file)?
        {
            return Ok(settings::parse(file, &text)?.topology());
        }
        Ok(TopologySettings { flows: self.flows.clone(), declared: Vec::new() })
    }

    fn load_with(
        &self,
        files: &dyn Files,
        on_unreadable: fn(CommandError) -> Result<(), CommandError>,
    ) -> Result<Map, CommandError> {
        let (listed, mut map) = (self.listed(files)?, Map::default());
        for file in &listed.flows {
            map.extend(text(files, file)?.map(|text| parse(file, &text)).transpose()?.unwrap_or_default());
        }
        let mut services = Vec::new();
        for service in &listed.declared {
            match service.read(files) {
                Ok(read) => services.extend(read),
                Err(error) => on_unreadable(error)?,
            }
        }
        declared::add(&mut map, &services, files)?;
        Ok(map)
    }
}

fn text(files: &dyn Files, file: &Path) -> Result<Option<String>, CommandError> {
    files.text(file).map_err(|error| CommandError::new(file.display(), error))
}

fn parse(file: &Path, text: &str) -> Result<Map, CommandError> {
    let map: Map = serde_json::from_str(text)
        .map_err(|error| CommandError::new(file.display(), format!("not a flow document: {error}")))?;
    match map.flow.services.is_empty() {
        true => Err(CommandError::new(file.display(), "the flow document has no services")),
        false => Ok(map),
    }
}
