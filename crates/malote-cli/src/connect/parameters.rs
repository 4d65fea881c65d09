//! Reports parameters of a PostgreSQL URL that have no effect.

use crate::{output::CommandError, settings::warn_or_refuse};
#[cfg(not(files_only))]
use malote::postgres::ignored_parameters;

/// A store's URL may have these too, because one URL often serves both.
const OF_THE_LOG: [&str; 2] = ["log_schema", "partitions"];

pub fn check(place: &str, url: &str) -> Result<(), CommandError> {
    let mut ignored = ignored_parameters(url);
    ignored.retain(|name| !OF_THE_LOG.contains(&name.as_str()));
    if ignored.is_empty() {
        return Ok(());
    }
    warn_or_refuse(place, format!("correct or remove the unsupported URL parameters: {}", ignored.join(", ")))
}

#[cfg(files_only)]
fn ignored_parameters(_: &str) -> Vec<String> {
    Vec::new()
}
