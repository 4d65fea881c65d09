//! Runs a service's sidecar, keeps its declaration file current, and restarts it when its routing changes.

use super::{log, prepare, rewind, sagas::History};
use crate::{
    connect::{
        database::DatabaseArgs,
        store::{Server, Url},
        transport,
    },
    input::{clock, files::Current},
    output::CommandError,
    settings::{Settings, declaration::Declared, dev::ServiceOverrides, sagas::label, sidecar, strict},
    sidecar::{Sidecar, application::Application, declaration},
    topology::delivery::Delivery,
};
use malote::Health;
use std::{path::Path, time::Duration};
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
/// How long a declaration file may be outdated before it is used as it is. Less than the wait of `start_saga`.
const PATIENCE: Duration = Duration::from_secs(8);
/// Short, because a handler may be stopped at a breakpoint.
const GRACE: Duration = Duration::from_secs(6);

pub struct Supervisor<'a> {
    file: &'a Settings,
    name: &'a str,
    overrides: Option<&'a ServiceOverrides>,
    /// Signals a change of any service's declaration file, since those give the others their default topics.
    changes: &'a watch::Sender<()>,
    /// Set once the file agrees with the application.
    declared: CancellationToken,
    started: CancellationToken,
    began: Instant,
}

impl<'a> Supervisor<'a> {
    pub fn new(
        file: &'a Settings,
        name: &'a str,
        overrides: Option<&'a ServiceOverrides>,
        changes: &'a watch::Sender<()>,
    ) -> Self {
        Self {
            file,
            name,
            overrides,
            changes,
            declared: CancellationToken::new(),
            started: CancellationToken::new(),
            began: Instant::now(),
        }
    }

    /// Waits until the sidecar has been ready once.
    pub async fn ready(&self) {
        self.declared.cancelled().await;
        self.started.cancelled().await;
    }

    pub async fn run(&self, all: &[Self], stop: &CancellationToken) {
        let follow = async {
            if let Err(error) = self.follow_declaration().await {
                log::line(self.name, &format!("the sidecar cannot run: {error}"));
            }
        };
        tokio::join!(
            stop.run_until_cancelled(Box::pin(follow)),
            stop.run_until_cancelled(self.follow_saga_files()),
            stop.run_until_cancelled(Box::pin(self.allow_new_types())),
            self.keep_running(all, stop)
        );
    }

    fn settings(&self) -> Result<sidecar::Settings, CommandError> {
        let settings = self.file.sidecar_of(self.name, &sidecar::Settings::default())?;
        Ok(sidecar::Settings {
            to: self.announced_endpoint().or(settings.to),
            grace: settings.grace.or(Some(GRACE)),
            failure_details: true,
            is_development: true,
            ..settings
        })
    }

    fn announced_endpoint(&self) -> Option<String> {
        self.overrides?.announced_endpoint()
    }

    /// Waits until the application announces another endpoint than this one.
    async fn until_moved(&self, from: Option<&str>) {
        while self.announced_endpoint().is_none_or(|announced| Some(&*announced) == from) {
            sleep(clock::poll(POLL)).await;
        }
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
        loop {
            let settings = self.settings()?;
            let application = Application::new(&settings, REQUEST_TIMEOUT)?;
            tokio::select! {
                () = self.keep_declaration_current(path, &application) => {}
                () = self.until_moved(settings.to.as_deref()) => {}
            }
        }
    }

    async fn keep_declaration_current(&self, path: &Path, application: &Application) {
        let modified = || self.file.folder().join(path).metadata().and_then(|file| file.modified()).ok();
        let (began, mut compared, mut problem) = (Instant::now(), None, String::new());
        loop {
            match application.declaration_hash().await {
                // the file may change too, as by `git checkout`
                Ok(hash) if compared != Some((hash.clone(), modified())) => {
                    match declaration::update(self.file, self.name, application).await {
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
                            sleep(clock::poll(RETRY)).await;
                        }
                    }
                }
                // a running sidecar reports outages itself
                Err(why) if compared.is_none() && began.elapsed() > STARTUP => {
                    self.report(&mut problem, format!("waiting for the application to listen on $PORT: {why}"));
                }
                _ => {}
            }
            sleep(clock::poll(POLL)).await;
        }
    }

    /// The application may reload at any time, and publish before it serves its declaration.
    async fn allow_new_types(&self) {
        if let (Some(_), Ok(server)) = (&self.file.service(self.name).declaration, self.server()) {
            declaration::pending::renew(&server).await;
        }
    }

    async fn follow_saga_files(&self) {
        let files = self.file.declared(self.name).saga_files;
        let read = || Vec::from_iter(files.iter().map(|file| std::fs::read(file).ok()));
        let mut known = read();
        loop {
            sleep(clock::poll(POLL)).await;
            if std::mem::replace(&mut known, read()) != known {
                self.changes.send_replace(());
            }
        }
    }

    /// Its declaration, as the files have it now.
    fn read(&self) -> Option<Declared> {
        self.file.declared(self.name).read(&Current).ok().flatten()
    }

    /// Waits until the application has confirmed its file, or is late while the file is `usable`.
    async fn until_declared(&self, usable: fn(Declared) -> bool) {
        while timeout(clock::poll(POLL), self.declared.cancelled()).await.is_err() {
            if self.began.elapsed() > PATIENCE && self.read().is_some_and(usable) {
                return;
            }
        }
    }

    /// Waits for its own declaration, and for those that may have the topics that it omits.
    async fn until_routable(&self, all: &[Self]) {
        // sagas continue without their application
        self.until_declared(|own| !own.documents().is_empty()).await;
        if self.read().is_some_and(|own| own.types().all(|(_, topic)| topic.is_some())) {
            return;
        }
        if self.read().is_some_and(|own| !own.documents().is_empty())
            && let (Ok(server), Ok(delivery)) = (self.server(), Delivery::of_declaration(self.file, self.name))
        {
            // so that they can be started meanwhile; `run_once` stores their final topics, and reports errors
            let _ = prepare::store_sagas(self.name, &server, &delivery).await;
        }
        for other in all {
            if timeout(STARTUP, other.until_declared(|_| true)).await.is_err() {
                log::line(
                    self.name,
                    &format!("the sidecar is waiting for the topics in the first declaration of {}", other.name),
                );
                other.until_declared(|_| true).await;
            }
        }
    }

    fn server(&self) -> Result<Server, CommandError> {
        match DatabaseArgs::at(None, None).configured_url(self.name)? {
            Some(Url::Postgres(server)) => Ok(server),
            _ => Err(CommandError::new("store", "a sidecar needs the application's PostgreSQL database")),
        }
    }

    async fn keep_running(&self, all: &[Self], stop: &CancellationToken) {
        stop.run_until_cancelled(Box::pin(self.until_routable(all))).await;
        let (mut problem, mut history) = (String::new(), History::default());
        while !stop.is_cancelled() {
            let mut changes = self.changes.subscribe();
            match Box::pin(self.run_once(&mut changes, &mut history, stop.child_token())).await {
                Ok(()) => problem.clear(),
                Err(error) => {
                    self.report(&mut problem, format!("the sidecar cannot run: {error}"));
                    stop.run_until_cancelled(timeout(clock::poll(RETRY), changes.changed())).await;
                }
            }
        }
    }

    /// Runs the sidecar until `stop`, or until it is outdated.
    async fn run_once(
        &self,
        changes: &mut watch::Receiver<()>,
        history: &mut History,
        stop: CancellationToken,
    ) -> Result<(), CommandError> {
        let server = self.server()?;
        strict::clear_warnings();
        let (settings, url, health) = (self.settings()?, self.file.transport(None)?, Health::default());
        let mut sidecar = Sidecar::new(self.file, self.name, settings.clone())?;
        let delivery = sidecar.delivery.clone();
        let mut sagas = std::mem::take(&mut sidecar.delivery.sagas);
        // stored versions keep running after their documents are removed
        let has_sagas = !sagas.is_empty() || history.has_begun();
        sagas.iter().for_each(|saga| log::omit_commands_of(saga.name()));
        let preparing = Box::pin(async {
            if has_sagas {
                history.poll(self.name, &server).await;
            }
            if let Err(error) = prepare::store_sagas(self.name, &server, &delivery).await {
                log::line(self.name, &format!("error: {error}. The stored versions keep running"));
                sagas.clear();
            }
            self.rewind(&delivery, Url::Postgres(server.clone())).await?;
            prepare::route_early_events(&server, self.file.service(self.name).schema.as_deref(), &delivery.declared)
                .await
        });
        stop.run_until_cancelled(preparing).await.transpose()?;

        let announce = async {
            health.ready().await;
            let types = Vec::from_iter(delivery.subscriptions().map(|event| event.name.as_str())).join(", ");
            log::line(
                self.name,
                &format!("sidecar started; delivers {}", if types.is_empty() { "no type" } else { &types }),
            );
            for saga in &sagas {
                log::line(self.name, &format!("coordinates saga {}", label(saga)));
            }
            self.started.cancel();
        };
        let stop_when_outdated = async {
            let documents =
                |of: &Delivery| (of.coordinator(), Vec::from_iter(of.sagas.iter().map(|it| it.canonical())));
            let is_same = |new: Delivery| {
                (&new.declared, &new.source.json, &new.contradictions)
                    == (&delivery.declared, &delivery.source.json, &delivery.contradictions)
                    && documents(&new) == documents(&delivery)
            };
            while changes.changed().await.is_ok()
                && Delivery::resolve(self.file, self.name, &settings).is_ok_and(is_same)
            {}
            stop.cancel();
        };
        let stop_when_moved = async {
            self.until_moved(settings.to.as_deref()).await;
            stop.cancel();
        };
        let print_sagas = async {
            if has_sagas {
                stop.run_until_cancelled(history.follow(self.name, &server)).await;
            }
        };
        let running = async {
            let _stop = stop.clone().drop_guard();
            Box::pin(sidecar.run(&server, url.as_deref(), &health, &stop)).await
        };
        let (result, ..) = tokio::join!(
            running,
            print_sagas,
            stop.run_until_cancelled(announce),
            stop.run_until_cancelled(stop_when_outdated),
            stop.run_until_cancelled(stop_when_moved)
        );
        if has_sagas {
            // the transitions since the last poll; a database that hangs must not prevent the stop
            let _ = timeout(RETRY, history.poll(self.name, &server)).await;
        }
        result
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
