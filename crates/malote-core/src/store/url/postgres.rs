//! PostgreSQL URLs whose passwords may be unescaped.

use super::{UnreadableUrl, percent_encode, starts_with_hex_pair};
use std::net::Ipv6Addr;

/// Normalises what follows `postgres://`, so that a URL parser reads it as intended.
pub(super) fn readable(rest: &str) -> Result<String, UnreadableUrl> {
    let (login, place) = match login_end(rest) {
        Some(at) => (format!("{}@", login(&rest[..at])), &rest[at + 1..]),
        None => (String::new(), rest),
    };
    let (place, query) = place.split_at(place.find('?').unwrap_or(place.len()));
    let (hosts, database) = place.split_at(place.find('/').unwrap_or(place.len()));
    if hosts.parse::<Ipv6Addr>().is_ok() {
        return Err(UnreadableUrl("an IPv6 address stands in brackets in a URL: [::1]:5432".into()));
    }
    // a trailing slash is not part of the name
    let database = database.strip_suffix('/').filter(|name| !name.is_empty()).unwrap_or(database);
    Ok(format!("{login}{hosts}{database}{query}"))
}

/// Finds the `@` that ends user and password. In a valid URL it is the last one before any of `/?#`, but an unescaped
/// password may contain those.
pub(super) fn login_end(rest: &str) -> Option<usize> {
    let (authority, behind) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    let usual = authority.rfind('@');
    let hosts = usual.map_or(authority, |at| &authority[at + 1..]);
    let is_host = |host: &str| match host.rsplit_once(':') {
        Some((_, port)) => port.ends_with(']') || port.bytes().all(|b| b.is_ascii_digit()),
        None => true,
    };
    // an @ in the value of a parameter ends nothing
    let is_name = |name: &str| name.bytes().all(|b| b.is_ascii_alphanumeric() || b"_-[]".contains(&b));
    let values = behind.find('?').filter(|at| behind[at + 1..].split_once('=').is_some_and(|(name, _)| is_name(name)));
    let behind = &behind[..values.unwrap_or(behind.len())];
    let meant = behind.rfind('@').filter(|at| behind[*at..].contains('/') || !hosts.split(',').all(is_host));
    meant.map(|at| authority.len() + at).or(usual)
}

/// Escapes user and password, leaving existing `%XX` escapes as they are.
fn login(text: &str) -> String {
    let written = |text: &str| {
        let pieces = text.split('%').enumerate().map(|(n, piece)| {
            let sign = match n {
                0 => "",
                _ if starts_with_hex_pair(piece) => "%",
                _ => "%25",
            };
            sign.to_owned() + &percent_encode(piece, |c| !matches!(c, '/' | '?' | '#' | '@' | ':'))
        });
        pieces.collect::<String>()
    };
    match text.split_once(':') {
        Some((user, password)) => format!("{}:{}", written(user), written(password)),
        None => written(text),
    }
}
