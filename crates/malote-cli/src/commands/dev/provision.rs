//! Creates the databases, and supplies the settings that `malote.toml` lacks.

use super::{
    application::{Application, database_variables},
    log,
    postgres::{self, Server},
    state::State,
};
use crate::{
    connect::transport,
    output::{CommandError, quoted},
    settings::{
        FILE, Settings,
        dev::{Overrides, ServiceOverrides},
        model::Service,
        values::expand,
    },
};
use malote::{Health, TransportUrl};
use sqlx::postgres::PgConnectOptions;
use std::{
    env,
    net::{IpAddr, Ipv4Addr, TcpStream},
    path,
};
use url::Url;

/// The smallest budget of a sidecar, so that several services fit into PostgreSQL's default of 100 connections.
const CONNECTIONS: u32 = 5;
const LOG_DATABASE: &str = "malote_log";
/// With its prefix, a database's name must fit into 63 bytes.
const MAX_NAME_BYTES: usize = 52;

/// A setting's value. One that needs an unset variable counts as absent, so that the same file serves production.
fn value(text: Option<&String>) -> Option<String> {
    expand("", text?).ok().map(|expanded| expanded.text).filter(|text| !text.is_empty())
}

fn endpoint(service: &Service) -> Option<String> {
    value(service.sidecar.as_ref()?.to.as_ref())
}

/// Returns the services to run. Refuses settings that may be those of a deployment.
pub fn check(file: &Settings, allow_remote: bool) -> Result<Vec<&str>, CommandError> {
    for name in ["MALOTE_STORE", "MALOTE_TRANSPORT", "MALOTE_DATA"] {
        if env::var_os(name).is_some_and(|value| !value.is_empty()) {
            return Err(CommandError::new(name, format!("`malote dev` uses only {FILE}; unset this variable")));
        }
    }
    let (mut names, transport) = (Vec::new(), value(file.relay.transport.as_ref()));
    let mut urls = vec![("relay.transport".to_owned(), transport.clone())];
    for (name, service) in &file.services {
        let (key, store) = (format!("services.{name}"), value(service.store.as_ref()));
        // the console also opens the stores of services that are not started
        urls.extend([(format!("{key}.store"), store.clone()), (format!("{key}.sidecar.to"), endpoint(service))]);
        if service.run.is_none() && service.sidecar.is_none() && service.sagas.is_empty() {
            continue;
        }
        let refuse = |why: &str| Err(CommandError::new(format!("{FILE}: {key}"), why));
        if name.len() > MAX_NAME_BYTES || !name.chars().all(|c| c.is_alphanumeric() || "._-".contains(c)) {
            return refuse(&format!("`malote dev` needs a name of up to {MAX_NAME_BYTES} letters, digits and . _ -"));
        }
        if store.is_some() && transport.is_none() {
            return refuse(
                "its `store` would publish to a temporary log; set `transport` under [relay], or remove `store`",
            );
        }
        names.push(name.as_str());
    }
    if let Some((key, _)) = urls.iter().find(|(_, url)| !allow_remote && url.as_deref().is_some_and(is_remote)) {
        let why = "is on another host; remove it, or add --allow-remote if it is for development";
        return Err(CommandError::new(format!("{FILE}: {key}"), why));
    }
    match names.is_empty() {
        true => Err(CommandError::new(FILE, "no service to run; add run = \"COMMAND\" under [services.NAME]")),
        false => Ok(names),
    }
}

fn is_remote(url: &str) -> bool {
    let is_local = |host: &str| {
        let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
        host == "localhost" || host.starts_with('/') || address.is_ok_and(|address| address.is_loopback())
    };
    if let Ok(url) = postgres::parse("", url) {
        let options = url.as_str().parse::<PgConnectOptions>();
        return !options.is_ok_and(|options| options.get_socket().is_some() || is_local(options.get_host()));
    }
    // Kafka's URLs list several hosts
    let authority = url.split_once("://").and_then(|(_, rest)| rest.split(['/', '?']).next());
    let mut hosts =
        authority.into_iter().flat_map(|all| all.split(',')).map(|one| Url::parse(&format!("http://{one}")));
    hosts.any(|url| !url.is_ok_and(|url| url.host_str().is_some_and(is_local)))
}

pub fn needs_server(file: &Settings, names: &[&str]) -> bool {
    names.iter().any(|name| value(file.service(name).store.as_ref()).is_none())
}

pub async fn run(
    file: &Settings,
    names: &[&str],
    server: Option<&Server>,
    state: &State,
) -> Result<(Overrides, Vec<Application>), CommandError> {
    let mut overrides = Overrides { server: server.map(|server| server.url.to_string()), ..Overrides::default() };
    if let Some(Server { url, prefix, .. }) = server {
        let address = &url[url::Position::BeforeHost..url::Position::AfterPort];
        log::note(&format!("PostgreSQL: {address}, databases {prefix}*"));
    }
    let mut url = value(file.relay.transport.as_ref());
    if url.as_deref().is_none_or(|url| matches!(TransportUrl::parse(url), Some(TransportUrl::Log(_)))) {
        url = Some(database(LOG_DATABASE, url, server, &mut overrides.transport).await?);
    }
    transport::reach(url.as_deref(), &Health::default()).await?;
    let mut applications = Vec::new();
    for (name, service) in &file.services {
        if !names.contains(&name.as_str()) {
            log::line(name, "not started, because it has neither `run` nor a `sidecar` section");
            continue;
        }
        let mut own = ServiceOverrides { connections: Some(CONNECTIONS), ..ServiceOverrides::default() };
        let store = database(name, value(service.store.as_ref()), server, &mut own.store).await?;
        Box::pin(postgres::migrate(&store, service.schema.as_deref())).await?;
        Box::pin(postgres::await_declaration(&store, service.schema.as_deref(), service.declaration.is_some())).await?;
        applications.extend(application(name, service, store, state, &mut own)?);
        overrides.services.insert(name.clone(), own);
    }
    Ok((overrides, applications))
}

/// Creates the configured database, or else one on the server, which it records in `supplied`. Returns the URL.
async fn database(
    name: &str,
    configured: Option<String>,
    server: Option<&Server>,
    supplied: &mut Option<String>,
) -> Result<String, CommandError> {
    if let (None, Some(server)) = (&configured, server) {
        return Ok(supplied.insert(server.create(name).await?).clone());
    }
    let url = postgres::parse(&format!("{FILE}: the database of {name}"), &configured.unwrap_or_default())?;
    postgres::create(&url, "postgres").await.map(|()| url.into())
}

/// Chooses endpoint and secret, and writes the variables to `NAME.env`. `None` for a service without `run`.
fn application(
    name: &str,
    service: &Service,
    store: String,
    state: &State,
    own: &mut ServiceOverrides,
) -> Result<Option<Application>, CommandError> {
    let sidecar = service.sidecar.clone().unwrap_or_default();
    let subscriptions = service.consumes.len() + service.answers.len() + sidecar.types.len() + sidecar.commands.len();
    let to = match endpoint(service) {
        Some(to) => to,
        None => format!("http://127.0.0.1:{}/events", state.port(&format!("service-{name}"))?),
    };
    let url = Url::parse(&to).map_err(|why| CommandError::new(format!("{FILE}: services.{name}.sidecar.to"), why))?;
    own.to = (subscriptions > 0 || service.declaration.is_some()).then_some(to);
    let inherited = env::var("MALOTE_WEBHOOK_SECRETS").ok().filter(|secrets| !secrets.is_empty());
    let secrets = match inherited.or(value(sidecar.secrets.as_ref())) {
        Some(secrets) => secrets,
        None => format!("whsec_{}", state.secret("webhook-secret")?),
    };
    own.secrets = Some(secrets.clone());
    let port = url.port_or_known_default().unwrap_or_default().to_string();
    let mut variables = [database_variables(store), vec![("PORT", port), ("MALOTE_WEBHOOK_SECRETS", secrets)]].concat();
    if endpoint(service).is_none() && own.to.is_some() {
        let file = format!("{name}.endpoint");
        let path = path::absolute(state.path(&file)).map_err(|error| state.error(error))?;
        variables.push(("MALOTE_DEV_ENDPOINT_FILE", path.display().to_string()));
        own.endpoint_file = Some(path);
        // an application that was started by hand may still listen where it has said
        if service.run.is_some() || !own.announced_endpoint().is_some_and(|url| is_listening(&url)) {
            state.write(&file, "")?;
        }
    }
    let lines = variables.iter().map(|(name, value)| format!("export {name}={}\n", quoted(value)));
    state.write(&format!("{name}.env"), &String::from_iter(lines))?;
    log::line(name, &format!("application: {}, variables in .malote/{name}.env", url.origin().ascii_serialization()));
    let (name, path) = (name.to_owned(), url.path().to_owned());
    Ok(service.run.clone().map(|command| Application { name, command, variables, path }))
}

fn is_listening(url: &str) -> bool {
    let port = Url::parse(url).ok().and_then(|url| url.port());
    port.is_some_and(|port| TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_remote_store_is_refused_even_if_its_service_is_not_started() {
        let text = "services.a.run = 'true'\nservices.b.store = 'postgres://db.invalid/b'";
        let file = crate::settings::parse(FILE.as_ref(), text).unwrap();
        assert!(check(&file, false).unwrap_err().0.contains("services.b.store"));
        assert_eq!(check(&file, true).unwrap(), ["a"]);
    }

    #[test]
    fn another_host_is_detected_in_each_form_of_url() {
        let hosts = [("localhost", false), ("127.0.0.2", false), ("db.invalid", true), ("localhost.invalid", true)];
        for form in [
            "postgres://localhost:p@HOST:1/a",
            "postgres://localhost/a?host=HOST",
            "host=HOST dbname=a",
            "kafka://[::1]:1,HOST:2?a=b",
            "https://user:p@HOST/events",
        ] {
            for (host, expected) in hosts {
                assert_eq!(is_remote(&form.replace("HOST", host)), expected, "{form} with {host}");
            }
        }
        assert!(!is_remote("embedded:log.db") && !is_remote("postgres:///a?host=/run/postgresql"));
    }
}
