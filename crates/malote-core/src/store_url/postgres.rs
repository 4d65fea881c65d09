//! PostgreSQL URLs whose passwords may be unescaped.

use super::{UnreadableUrl, percent};
use std::net::Ipv6Addr;

/// What follows `postgres://`, so that a parser of URLs reads what was meant.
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
    // one slash at the end is a habit, and no part of the name
    let database = database.strip_suffix('/').filter(|name| !name.is_empty()).unwrap_or(database);
    Ok(format!("{login}{hosts}{database}{query}"))
}

/// Where the `@` is that ends user and password. For a URL it is the last one before the first of `/?#`; who types a
/// password with one of these in it means a later one.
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

/// User and password; what is written as `%XX` already stays so.
fn login(text: &str) -> String {
    let written = |text: &str| {
        let pieces = text.split('%').enumerate().map(|(n, piece)| {
            let is_code = piece.as_bytes().get(..2).is_some_and(|two| two.iter().all(u8::is_ascii_hexdigit));
            let sign = if n == 0 {
                ""
            } else if is_code {
                "%"
            } else {
                "%25"
            };
            sign.to_owned() + &percent(piece, |c| !matches!(c, '/' | '?' | '#' | '@' | ':'))
        });
        pieces.collect::<String>()
    };
    match text.split_once(':') {
        Some((user, password)) => format!("{}:{}", written(user), written(password)),
        None => written(text),
    }
}
