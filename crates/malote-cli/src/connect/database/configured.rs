//! The databases in `malote.toml`.

use crate::{connect::store::Url, output::CommandError, settings::load_nearest};
use malote::store_url::{ExpandedUrl, filled};
use std::{env, path::Path};

/// The services that the nearest `malote.toml` names, with their databases; none when there is no such file, or it names
/// none. A `schema` that is given here counts for all.
pub fn services(schema: Option<&str>) -> Result<Vec<(String, Url)>, CommandError> {
    let Some((file, settings)) = load_nearest()? else { return Ok(Vec::new()) };
    let folder = file.parent().unwrap_or(Path::new(""));
    let services = settings.services.into_iter().filter_map(|(name, service)| {
        let what = format!("{}: services.{name}.store", file.display());
        let url = url(folder, &service.store?, schema.or(service.schema.as_deref()));
        Some(url.map(|url| (name, url.with_budget(service.connections))).map_err(|why| CommandError::new(what, why)))
    });
    services.collect()
}

/// A path starts from the settings' own folder.
fn url(folder: &Path, store: &str, schema: Option<&str>) -> Result<Url, String> {
    let ExpandedUrl { text, coded } = filled(store, &|name| env::var(name).ok())?;
    let read = |store: &str| Url::new(store, schema).map_err(|why| why.to_string());
    Ok(read(&text)?.within(folder).or(coded.as_deref().map(read).transpose()?))
}
