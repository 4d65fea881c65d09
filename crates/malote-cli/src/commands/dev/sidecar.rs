//! Runs a service's sidecar, keeps its declaration file current, and restarts it when its routing changes.

use super::{log, rewind};
use crate::{
    connect::{database::DatabaseArgs, store::Url, transport},
    output::CommandError,
    settings::{Settings, sidecar, strict},
    shared::{application::Application, declaration, sidecar::Sidecar},
    topology::delivery::Delivery,
};
use malote::Health;
use std::time::Duration;
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout},
};
use tokio_util::sync::CancellationToken;

const POLL: Duration = Duration::from_millis(500);
const RETRY: Duration = Duration::from_secs(3);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// How long an application may be down before that is reported.
const STARTUP: Duration = Duration::from_secs(15);
/// Short, because a handler may be stopped at a breakpoint.
const GRACE: Duration = Duration::from_secs(6);

pub struct Supervisor<'a> {
    file: &'a Settings,
    name: &'a str,
    /// Signals a change of any service's declaration file, since those give the others their default topics.
    changes: &'a watch::Sender<()>,
    /// Set once the file agrees with the application.
    declared: CancellationToken,
    started: CancellationToken,
}

impl<'a> Supervisor<'a> {
    pub fn new(file: &'a Settings, name: &'a str, changes: &'a watch::Sender<()>) -> Self {
        Self { file, name, changes, declared: CancellationToken::new(), started: CancellationToken::new() }
    }

    /// Waits until the sidecar has been ready once.
    pub async fn ready(&self) {
        self.started.cancelled().await;
    }

    pub async fn run(&self, stop: &CancellationToken) {
        let follow = async {
            if let Err(error) = self.follow_declaration().await {
                log::line(self.name, &format!("the sidecar cannot run: {error}"));
            }
        };
        tokio::join!(stop.run_until_cancelled(Box::pin(follow)), self.keep_running(stop));
    }

    fn settings(&self) -> Result<sidecar::Settings, CommandError> {
        let settings = self.file.sidecar_of(self.name, &sidecar::Settings::default())?;
        Ok(sidecar::Settings { grace: settings.grace.or(Some(GRACE)), ..settings })
    }

    /// Prints a problem unless it is the same as the last.
    fn report(&self, last: &mut String, problem: String) {
        if problem != *last {
            log::line(self.name, &problem);
            *last = problem;
        }
    }

    async fn follow_declaration(&self) -> Result<(), CommandError> {
        let Some(path) = &self.file.service(self.name).declaration else {
            self.declared.cancel();
            return Ok(());
        };
        let application = Application::new(&self.settings()?, REQUEST_TIMEOUT)?;
        let modified = || self.file.folder().join(path).metadata().and_then(|file| file.modified()).ok();
        let (began, mut compared, mut problem) = (Instant::now(), None, String::new());
        loop {
            match application.declaration_hash().await {
                // the file may change too, as by `git checkout`
                Ok(hash) if compared != Some((hash.clone(), modified())) => {
                    match declaration::update(self.file, self.name, &application).await {
                        Ok(changes) => {
                            if !changes.is_empty() {
                                log::line(self.name, &format!("wrote {}: {}", path.display(), changes.join(", ")));
                            }
                            if !changes.is_empty() || compared.is_some() {
                                self.changes.send_replace(());
                            }
                            (compared, problem) = (Some((hash, modified())), String::new());
                            self.declared.cancel();
                        }
                        Err(error) => {
                            let why = error.0.strip_prefix(&format!("{}: ", self.name)).unwrap_or(&error.0);
                            self.report(&mut problem, format!("cannot update {}: {why}", path.display()));
                            sleep(RETRY).await;
                        }
                    }
                }
                // a running sidecar reports outages itself
                Err(why) if compared.is_none() && began.elapsed() > STARTUP => {
                    self.report(&mut problem, format!("waiting for the application to listen on $PORT: {why}"));
                }
                _ => {}
            }
            sleep(POLL).await;
        }
    }

    async fn keep_running(&self, stop: &CancellationToken) {
        stop.run_until_cancelled(self.declared.cancelled()).await;
        let mut problem = String::new();
        while !stop.is_cancelled() {
            let mut changes = self.changes.subscribe();
            match Box::pin(self.run_once(&mut changes, stop.child_token())).await {
                Ok(()) => problem.clear(),
                Err(error) => {
                    self.report(&mut problem, format!("the sidecar cannot run: {error}"));
                    stop.run_until_cancelled(timeout(RETRY, changes.changed())).await;
                }
            }
        }
    }

    /// Runs the sidecar until `stop`, or until it is outdated.
    async fn run_once(&self, changes: &mut watch::Receiver<()>, stop: CancellationToken) -> Result<(), CommandError> {
        let Some(Url::Postgres(server)) = DatabaseArgs::at(None, None).configured_url(self.name)? else {
            return Err(CommandError::new("store", "a sidecar needs the application's PostgreSQL database"));
        };
        strict::clear_warnings();
        let (settings, url, health) = (self.settings()?, self.file.transport(None)?, Health::default());
        let sidecar = Sidecar::new(self.file, self.name, settings.clone())?;
        let delivery = sidecar.delivery.clone();
        let rewinding = Box::pin(self.rewind(&delivery, Url::Postgres(server.clone())));
        stop.run_until_cancelled(rewinding).await.transpose()?;

        let announce = async {
            health.ready().await;
            let types = Vec::from_iter(delivery.subscriptions().map(|event| event.name.as_str())).join(", ");
            log::line(
                self.name,
                &format!("sidecar started; delivers {}", if types.is_empty() { "no type" } else { &types }),
            );
            self.started.cancel();
        };
        let stop_when_outdated = async {
            let is_same = |new: Delivery| {
                (&new.declared, &new.source.json, &new.contradictions)
                    == (&delivery.declared, &delivery.source.json, &delivery.contradictions)
            };
            while changes.changed().await.is_ok()
                && Delivery::resolve(self.file, self.name, &settings).is_ok_and(is_same)
            {}
            stop.cancel();
        };
        let running = async {
            let _stop = stop.clone().drop_guard();
            Box::pin(sidecar.run(&server, url.as_deref(), &health, &stop)).await
        };
        tokio::join!(running, stop.run_until_cancelled(announce), stop.run_until_cancelled(stop_when_outdated)).0
    }

    async fn rewind(&self, delivery: &Delivery, store: Url) -> Result<(), CommandError> {
        let (subscriptions, transport) =
            (Vec::from_iter(delivery.subscriptions().cloned()), transport::open(None).await?);
        if let Err(error) = rewind::new_types(self.name, &subscriptions, &store, transport.as_deref()).await {
            let why = malote::chain(&*error);
            log::line(
                self.name,
                &format!("warning: a new handler may miss earlier events (see `malote verify`): {why}"),
            );
        }
        Ok(())
    }
}
