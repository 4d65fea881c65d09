//! The databases in `malote.toml`.

use super::DatabaseArgs;
use crate::{
    connect::{parameters, store::Url},
    output::CommandError,
    settings::{self, FILE, values::expand, warn_or_refuse},
};
use malote::store_url::{ExpandedUrl, bare};

impl Url {
    /// Reads the value of a key in the file.
    pub fn configured(key: &str, value: &str, schema: Option<&str>) -> Result<Self, CommandError> {
        let ExpandedUrl { text, coded } = expand(key, value)?;
        let parse =
            |store: &str| Self::new(store, schema).map_err(|why| CommandError::new(format!("{FILE}: {key}"), why));
        Ok(parse(&text)?.within(settings::get()?.folder()).or(coded.as_deref().map(parse).transpose()?))
    }
}

impl DatabaseArgs {
    /// The file's services that have a database.
    pub(super) fn configured(&self) -> Result<Vec<(String, Url)>, CommandError> {
        let mut found = Vec::new();
        for name in settings::get()?.services.keys() {
            found.extend(self.configured_url(name)?.map(|url| (name.clone(), url)));
        }
        Ok(found)
    }

    pub fn configured_url(&self, name: &str) -> Result<Option<Url>, CommandError> {
        let (settings, key) = (settings::get()?, format!("services.{name}.store"));
        let service = settings.service(name);
        let Some(store) = &service.store else { return Ok(None) };
        let schema = self.schema.as_deref().or(service.schema.as_deref());
        Ok(Some(Url::configured(&key, store, schema)?.with_budget(service.connections)))
    }

    /// Reports database settings that a relay or sidecar would ignore.
    pub fn check(&self, name: &str, url: &Url) -> Result<(), CommandError> {
        let Url::Postgres(server) = url else { return Ok(()) };
        parameters::check(&format!("the database of {name}"), &server.url)?;
        let has_own = settings::get()?.service(name).schema.as_deref().is_some_and(|schema| schema != "malote");
        if has_own && self.schema.is_none() && self.store.as_deref().is_some_and(|store| !bare(store).is_empty()) {
            let why = "does not apply to the database in --store (or MALOTE_STORE); add --schema";
            warn_or_refuse(format!("{FILE}: services.{name}.schema"), why)?;
        }
        Ok(())
    }
}
