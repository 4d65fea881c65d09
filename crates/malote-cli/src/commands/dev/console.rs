//! Serves the console. It reads the topology when it starts, so a changed declaration restarts it; address and sessions stay.

use super::{log, state::State};
use crate::{
    connect::{database::DatabaseArgs, sources::IndexArgs},
    output::CommandError,
    shared::{confirm, console},
};
use malote_console::access::Access;
use std::{path::PathBuf, time::Duration};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

const KEEP: Duration = Duration::from_secs(30 * 24 * 3600);
const VERIFY_EVERY: Duration = Duration::from_secs(600);
const RECONCILE_EVERY: Duration = Duration::from_secs(10);

pub struct Console {
    address: String,
    token: String,
    secret: String,
    started: CancellationToken,
}

impl Console {
    pub fn new(state: &State) -> Result<Self, CommandError> {
        Ok(Self {
            address: format!("127.0.0.1:{}", state.port("console")?),
            token: state.secret("console-token")?,
            secret: state.secret("console-secret")?,
            started: CancellationToken::new(),
        })
    }

    /// Waits for the first attempt to start it.
    pub async fn ready(&self) {
        self.started.cancelled().await;
    }

    pub async fn run(&self, files: &[PathBuf], mut changes: watch::Receiver<()>, stop: &CancellationToken) {
        // in a new project, the applications have yet to supply their declaration files
        stop.run_until_cancelled(changes.wait_for(|()| files.iter().all(|file| file.exists()))).await;
        while let Some(running) = stop.run_until_cancelled(Box::pin(self.start())).await {
            match &running {
                Err(error) => log::note(&format!("the console could not start: {error}")),
                Ok(_) if self.started.is_cancelled() => {}
                Ok(_) => log::raw(log::OWN, &format!("console: http://{}/login?token={}", self.address, self.token)),
            }
            self.started.cancel();
            stop.run_until_cancelled(changes.changed()).await;
            if let Ok(running) = running {
                running.stop().await;
            }
        }
    }

    async fn start(&self) -> Result<console::Running, CommandError> {
        let user = confirm::actor(None).unwrap_or_else(|_| "developer".into());
        let secret = self.secret.parse().map_err(|why| CommandError::new("console-secret", why))?;
        let options = console::Options {
            address: Some(&self.address),
            access: Access::inviting_with(&user, &self.token).with_secret(secret),
            database: DatabaseArgs::at(None, None),
            transport: None,
            index: &IndexArgs::default(),
            keep: KEEP,
            verify_every: VERIFY_EVERY,
            reconcile_every: RECONCILE_EVERY,
        };
        console::start(options, |console| console).await
    }
}
