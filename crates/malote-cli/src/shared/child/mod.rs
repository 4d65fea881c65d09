//! An application that runs as a child process, for `malote sidecar -- COMMAND` and `malote check -- COMMAND`.

mod process;

pub use process::{Child, Signals};

use super::{application::Application, declaration::parse, webhook::random_secret};
use crate::{
    output::{CommandError, say},
    settings::{Settings, declaration::Declared, sidecar},
};
use std::{
    env,
    ffi::OsString,
    net::{Ipv4Addr, TcpListener, TcpStream},
    process::Command,
    time::Duration,
};
use tokio::time::{Instant, sleep};

const DEFAULT_PORT: u16 = 8000;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(50);
const REMINDER: Duration = Duration::from_secs(15);

/// Where the child listens. Not `Debug`: it holds secrets.
pub struct Endpoint {
    to: String,
    port: u16,
    secrets: String,
}

impl Endpoint {
    /// On the port in `PORT`, unless the settings have an endpoint.
    pub fn configured(settings: &sidecar::Settings) -> Result<Self, CommandError> {
        let port = match env::var("PORT").unwrap_or_default().trim() {
            "" => settings
                .to
                .as_ref()
                .and_then(|to| url::Url::parse(to).ok()?.port_or_known_default())
                .or(Some(DEFAULT_PORT)),
            text => text.parse().ok().filter(|port| *port > 0),
        };
        Self::new(port.ok_or_else(|| CommandError::new("PORT", "expected a number from 1 to 65535"))?, settings)
    }

    /// On a free port, so that the same application may be running already.
    pub fn temporary(settings: &sidecar::Settings) -> Result<Self, CommandError> {
        if settings.to.is_some() || env::var_os("PORT").is_some() {
            return Self::configured(settings);
        }
        let address = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).and_then(|listener| listener.local_addr());
        Self::new(address.map_err(|error| CommandError::new("cannot listen on 127.0.0.1", error))?.port(), settings)
    }

    fn new(port: u16, settings: &sidecar::Settings) -> Result<Self, CommandError> {
        let secrets = match settings.secrets.clone().filter(|secrets| !secrets.is_empty()) {
            Some(secrets) => secrets,
            None => format!("whsec_{}", random_secret()?),
        };
        Ok(Self { to: settings.to.clone().unwrap_or_else(|| format!("http://127.0.0.1:{port}/events")), port, secrets })
    }

    pub fn over(&self, settings: sidecar::Settings) -> sidecar::Settings {
        sidecar::Settings { to: Some(self.to.clone()), secrets: Some(self.secrets.clone()), ..settings }
    }

    /// The child's command line and environment. Fails if another process would get its requests.
    pub fn command(&self, words: &[OsString]) -> Result<Command, CommandError> {
        if TcpStream::connect((Ipv4Addr::LOCALHOST, self.port)).is_ok() {
            return Err(CommandError::new("PORT", format!("port {} is in use; set PORT to a free one", self.port)));
        }
        let mut command = Command::new(words.first().cloned().unwrap_or_default());
        command.args(words.iter().skip(1)).env_remove("MALOTE_STORE").env_remove("MALOTE_TRANSPORT");
        command.env("PORT", self.port.to_string()).env("MALOTE_WEBHOOK_SECRETS", &self.secrets);
        Ok(command)
    }
}

/// Waits until the application listens, and reads its declaration. `name` is the expected service, if one is known.
pub async fn declaration(
    file: &Settings,
    name: Option<&str>,
    options: &sidecar::Settings,
) -> Result<Declared, CommandError> {
    let application = Application::new(options, REQUEST_TIMEOUT)?;
    let mut reminded = Instant::now();
    while let Err(why) = application.declaration_hash().await {
        if reminded.elapsed() > REMINDER {
            say(&format!("malote: waiting for the application to listen on $PORT: {why}"));
            reminded = Instant::now();
        }
        sleep(POLL).await;
    }
    let failed = |why| CommandError::new("the application's declaration", why);
    let json = application.declaration().await.map_err(failed)?.json;
    let served = serde_json::from_slice::<serde_json::Value>(&json).unwrap_or_default();
    let name = name.or(served["service"].as_str()).unwrap_or_default();
    parse(&file.declared(name), &application, &json).map(|(declared, _)| declared).map_err(failed)
}
