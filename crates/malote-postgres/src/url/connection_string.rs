//! Rewrites the connection strings that libpq accepts as URLs that the driver accepts.

use super::invalid;
use crate::Problem;
use malote_core::store_url::StoreUrl;
use std::net::Ipv6Addr;

/// Converts a URL, or keywords and values. The result converts to itself.
pub(crate) fn to_url(text: &str) -> Result<String, Problem> {
    if let Some(rest) = text.strip_prefix("postgres://").or(text.strip_prefix("postgresql://")) {
        return Ok(with_driver_hosts(rest).unwrap_or_else(|| text.to_owned()));
    }
    match text.parse() {
        Ok(StoreUrl::Postgres(url)) => to_url(&url),
        Err(why) if StoreUrl::is_connection_string(text) => Err(invalid(why.to_string())),
        _ => Err(Problem::Url),
    }
}

/// Gives a URL without a host the list in `PGHOST`, which the driver would take for one name.
pub(crate) fn with_inherited_hosts(url: String, variable: &dyn Fn(&str) -> Option<String>) -> Result<String, Problem> {
    let (place, query) = url.split_once('?').unwrap_or((&url, ""));
    let names = Vec::from_iter(query.split('&').filter_map(|pair| pair.split('=').next()));
    let lacks_host = place.split('/').nth(2) == Some("") && !names.contains(&"host") && !names.contains(&"hostaddr");
    if !(lacks_host && variable("PGHOST").is_some_and(|hosts| hosts.contains(','))) {
        return Ok(url);
    }
    let inherited = [("host", "PGHOST"), ("port", "PGPORT"), ("target_session_attrs", "PGTARGETSESSIONATTRS")];
    let inherited = inherited.into_iter().filter(|(name, _)| !names.contains(name));
    let inherited = Vec::from_iter(inherited.filter_map(|(name, key)| Some((name, variable(key)?))));
    to_url(&format!("{place}?{query}&{}", serde_urlencoded::to_string(inherited).map_err(|_| Problem::Url)?))
}

/// Rewrites a list of hosts among the parameters, and a user or port without a host. `None` if there is neither.
fn with_driver_hosts(rest: &str) -> Option<String> {
    let (place, query) = rest.split_once('?').unwrap_or((rest, ""));
    let (authority, database) = place.split_once('/').unwrap_or((place, ""));
    let (login, address) = authority.rsplit_once('@').unwrap_or(("", authority));
    let port = address.rsplit_once(':').map_or("", |(_, port)| port);
    let port = if port.ends_with(']') { "" } else { port };
    let parameters: Vec<(String, String)> = serde_urlencoded::from_str(query).ok()?;
    let last = |name: &str| parameters.iter().rfind(|(key, _)| key == name).map(|(_, value)| value.as_str());
    let pairs = query.split('&').filter(|pair| !pair.is_empty());

    if let Some(hosts) = last("host").filter(|hosts| hosts.contains(',')) {
        let ports = last("port").unwrap_or(port).split(',').cycle();
        let hosts: Vec<_> = hosts.split(',').zip(ports).map(|(host, port)| host_and_port(host, port)).collect();
        let others: Vec<_> = pairs.filter(|pair| !pair.starts_with("host=") && !pair.starts_with("port=")).collect();
        return Some(format!("postgres://{login}@{}/{database}?{}", hosts.join(","), others.join("&")));
    }
    if authority.is_empty() || !(address.is_empty() || address.strip_prefix(':') == Some(port)) {
        return None;
    }
    let (user, password) = login.split_once(':').unwrap_or((login, ""));
    let moved =
        [("user", user), ("password", password), ("port", port)].into_iter().filter(|(_, value)| !value.is_empty());
    let moved = moved.map(|(name, value)| format!("{name}={}", value.replace('&', "%26").replace('+', "%2B")));
    Some(format!("postgres:///{database}?{}", moved.chain(pairs.map(str::to_owned)).collect::<Vec<_>>().join("&")))
}

fn host_and_port(host: &str, port: &str) -> String {
    match host {
        "" => format!("localhost:{port}"),
        _ if host.starts_with('/') => {
            host.bytes().map(|byte| format!("%{byte:02X}")).chain([format!(":{port}")]).collect()
        }
        _ if host.parse::<Ipv6Addr>().is_ok() => format!("[{host}]:{port}"),
        _ => format!("{host}:{port}"),
    }
}
