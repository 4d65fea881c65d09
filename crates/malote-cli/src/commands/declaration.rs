//! `malote declaration`: updates or checks the services' declaration files.

use crate::{
    output::{CommandError, Exit, plain_lines, say, tell},
    settings::{self, FILE, Settings, sidecar},
    sidecar::{
        application::Application,
        declaration::{self, Comparison},
    },
};
use std::{ffi::OsString, time::Duration};

const TIMEOUT: Duration = Duration::from_secs(30);

/// Write each service's declaration file from its running application
///
/// Fetches the types and schemas that the application declares, and writes them to the file that `declaration` names in
/// malote.toml. Uses the endpoint, secrets, headers and CA of the service's sidecar. Commit the file: the sidecar and
/// `malote check` read it.
#[derive(clap::Args)]
pub struct Args {
    /// Only this service [default: all that have `declaration`]
    #[arg(long, value_name = "NAME")]
    service: Option<String>,
    /// Write nothing, and exit with 1 if a file is missing or out of date
    #[arg(long)]
    check: bool,
    /// The endpoint of one application [default: `to` of its sidecar]
    #[arg(long, value_name = "URL", env = "MALOTE_TO", hide_env_values = true)]
    to: Option<String>,
    /// Secrets that sign the request, as for the sidecar. Prefer the environment variable
    #[arg(long, value_name = "SECRETS", env = "MALOTE_WEBHOOK_SECRETS", hide_env_values = true)]
    secrets: Option<String>,
    /// Run the application with this command, as `malote sidecar` does, until it has served its declaration
    #[arg(last = true, value_name = "COMMAND")]
    application: Vec<OsString>,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let (settings, mut exit) = (settings::get()?, Exit::Fine);
        for name in self.services(settings)? {
            exit = exit.max(self.run_for(settings, &name).await.unwrap_or_else(|error| {
                say(&format!("malote: {error}"));
                Exit::Error
            }));
        }
        Ok(exit)
    }

    fn services(&self, settings: &Settings) -> Result<Vec<String>, CommandError> {
        let with_file = settings.services.iter().filter(|(_, service)| service.declaration.is_some());
        let names = Vec::from_iter(with_file.map(|(name, _)| name.clone()));
        match &self.service {
            Some(name) if settings.services.contains_key(name) => Ok(vec![name.clone()]),
            _ if names.is_empty() => Err(CommandError::new(
                FILE,
                "no service has a declaration file; add declaration = \"NAME.malote.json\" under [services.NAME]",
            )),
            Some(name) => Err(CommandError::new(
                "--service",
                format!("unknown service {name:?}; available: {}", names.join(", ")),
            )),
            None if names.len() > 1 && self.to.is_some() => {
                Err(CommandError::new("--to (or MALOTE_TO)", "applies to one service; add --service"))
            }
            None if names.len() > 1 && !self.application.is_empty() => {
                Err(CommandError::new("COMMAND", "applies to one service; add --service"))
            }
            None => Ok(names),
        }
    }

    async fn compare(&self, settings: &Settings, name: &str) -> Result<Comparison, CommandError> {
        let options = sidecar::Settings { to: self.to.clone(), secrets: self.secrets.clone(), ..Default::default() };
        #[cfg(unix)]
        if !self.application.is_empty() {
            let served = crate::sidecar::child::run_for_declaration(&self.application, Some(name), &options);
            let (served, text) = Box::pin(served).await?;
            return Comparison::new(settings, &served, &text);
        }
        let sidecar = settings.sidecar_of(name, &options)?;
        if sidecar.to.is_none() {
            let dev = if settings.service(name).run.is_some() { "start `malote dev`, " } else { "" };
            let why = format!(
                "the application's endpoint is unknown; {dev}pass --to, or set `to` under [services.{name}.sidecar]. To start it, add `-- COMMAND`"
            );
            return Err(CommandError::new(name, why));
        }
        Comparison::fetch(settings, name, &Application::new(&sidecar, TIMEOUT)?).await
    }

    async fn run_for(&self, settings: &Settings, name: &str) -> Result<Exit, CommandError> {
        let (file, comparison) = (declaration::file_of(settings, name)?, self.compare(settings, name).await?);
        if !self.check {
            comparison.write()?;
        }
        let changes = comparison.changes;
        let file = file.strip_prefix(settings.folder()).unwrap_or(&file).display();
        let (summary, exit) = match (changes.is_empty(), self.check) {
            (true, _) => (format!("{file} is up to date"), Exit::Fine),
            (false, true) => (format!("{file} is out of date; run `malote declaration`"), Exit::Wrong),
            (false, false) => (format!("wrote {file}"), Exit::Fine),
        };
        let lines = changes.iter().fold(format!("{name}: {summary}"), |lines, change| lines + "\n  " + change);
        tell(&plain_lines(&lines)).map(|()| exit)
    }
}
