//! The parameters of a PostgreSQL URL that have no effect, and `DATABASE_URL`, which belongs to the application's driver.

use crate::{output::CommandError, settings::warn_or_refuse};
#[cfg(not(files_only))]
use malote::postgres::ignored_parameters;
use malote::store_url::{StoreUrl, bare};

/// A store's URL may have these too, because one URL often serves both.
const OF_THE_LOG: [&str; 2] = ["log_schema", "partitions"];
/// A parameter with one of these in its name may ask for transport security, so it is never dropped silently.
const SECURITY: [&str; 6] = ["ssl", "tls", "cert", "encrypt", "verif", "unauthorized"];

/// The value of `DATABASE_URL`, unless it is empty.
pub fn application_url() -> Option<String> {
    std::env::var("DATABASE_URL").ok().filter(|url| !bare(url).is_empty())
}

/// Removes the parameters of other drivers if `url` is the application's, also in another setting.
pub fn for_malote(url: &str) -> String {
    match url.parse() {
        Ok(StoreUrl::Postgres(parsed)) if application_url().is_some_and(|own| bare(&own) == bare(url)) => {
            without_foreign(&parsed)
        }
        _ => url.to_owned(),
    }
}

fn without_foreign(url: &str) -> String {
    let Some((place, query)) = url.split_once('?') else { return url.to_owned() };
    let mut foreign = unsupported(url);
    foreign.retain(|name| !SECURITY.iter().any(|word| name.to_ascii_lowercase().contains(word)));
    let kept = query.split('&').filter(|pair| !foreign.iter().any(|name| pair.split('=').next() == Some(name)));
    format!("{place}?{}", Vec::from_iter(kept).join("&"))
}

pub fn check(place: &str, url: &str) -> Result<(), CommandError> {
    let names = unsupported(url).join(", ");
    if names.is_empty() {
        return Ok(());
    }
    let is_shared = application_url().is_some_and(|own| for_malote(&own) == url);
    let or = if is_shared { "; or give malote its own URL in MALOTE_STORE" } else { "" };
    warn_or_refuse(place, format!("correct or remove the unsupported URL parameters: {names}{or}"))
}

fn unsupported(url: &str) -> Vec<String> {
    ignored_parameters(url).into_iter().filter(|name| !OF_THE_LOG.contains(&name.as_str())).collect()
}

#[cfg(files_only)]
fn ignored_parameters(_: &str) -> Vec<String> {
    Vec::new()
}

#[cfg(all(test, not(files_only)))]
mod tests {
    #[test]
    fn a_drivers_parameters_are_dropped_unless_they_may_ask_for_tls() {
        let url = "postgres://h/d?pool_max_conns=9&sslmode=require&useSSL=true&connection_limit=1&partitions=2&tls";
        assert_eq!(super::without_foreign(url), "postgres://h/d?sslmode=require&useSSL=true&partitions=2&tls");
    }
}
