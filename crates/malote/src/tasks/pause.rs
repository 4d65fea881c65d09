//! Carries out an operator's pause: the tasks that handle messages stop as at a shutdown, and start again on resume.
//!
//! The consumer leaves its group meanwhile, so that the group's offsets can be changed. The same poll reads the pauses and
//! limits of single types, which the delivery engine carries out.

use crate::{
    consumer::{ANNOUNCE_INTERVAL, Engine},
    context::ServiceContext,
    health::supervise::{Ended, Heartbeat, StartTask},
};
use malote_core::{
    ServiceStore, StoreError, chain,
    internal::{Restrictions, operator::Operator},
};
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::Mutex,
    time::{Instant, sleep},
};

/// Whether a service's consumer is paused. Its tasks share the polls.
pub(crate) struct PauseGate<S: ServiceStore> {
    service: Arc<ServiceContext<S>>,
    engine: Option<Arc<Engine<S>>>,
    interval: Duration,
    last_poll: Mutex<Option<(Instant, Restrictions)>>,
    last_announcement: Mutex<Option<Instant>>,
}

impl<S: ServiceStore> PauseGate<S> {
    pub(crate) fn new(service: Arc<ServiceContext<S>>, engine: Option<Arc<Engine<S>>>) -> Arc<Self> {
        let (last_poll, last_announcement) = (Mutex::new(None), Mutex::new(None));
        Arc::new(Self { interval: service.settings.timing.pause_poll, service, engine, last_poll, last_announcement })
    }

    /// Runs the task that `start` creates whenever the consumer is not paused.
    pub(crate) async fn run(self: Arc<Self>, heartbeat: Heartbeat, start: StartTask) -> Ended {
        let stored = heartbeat.stop().run_until_cancelled(Box::pin(self.service.store_starts())).await;
        stored.unwrap_or(Ok(()))?;
        if self.service.routes.is_empty() {
            return start(heartbeat).await;
        }
        loop {
            match heartbeat.stop().run_until_cancelled(self.until_resumed(&heartbeat)).await {
                Some(resumed) => resumed?,
                None => return Ok(()),
            }
            let stop = heartbeat.stop().child_token();
            let mut task = start(heartbeat.stopped_by(stop.clone()));
            tokio::select! {
                ended = &mut task => return ended,
                () = self.until_paused() => stop.cancel(),
            }
            task.await?;
        }
    }

    async fn until_resumed(&self, heartbeat: &Heartbeat) -> Result<(), StoreError> {
        while self.poll().await?.is_paused {
            heartbeat.standby();
            heartbeat.idle(Box::pin(self.announce_if_due())).await;
            heartbeat.idle(sleep(self.interval)).await;
        }
        Ok(())
    }

    /// Continues the consumer's announcements, without which the service counts as down. A failure is no error: a repair
    /// may lock the database or make it read-only.
    async fn announce_if_due(&self) {
        let mut last = self.last_announcement.lock().await;
        if self.service.settings.only_relay || last.is_some_and(|at| at.elapsed() < ANNOUNCE_INTERVAL) {
            return;
        }
        *last = Some(Instant::now());
        let (service, types) = (&self.service.name, self.service.types());
        if let Some(store) = self.service.store.internal()
            && let Err(error) = Box::pin(Operator::new(store).reopen_skips(service, &types)).await
        {
            tracing::debug!(%service, "could not check for skipped commands: {}", chain(&error));
            return;
        }
        if let Err(error) = self.service.store.note_release(service, &types).await {
            tracing::debug!(%service, "could not register the paused consumer: {}", chain(&error));
        }
    }

    /// A failed poll changes nothing: the task reports a database that is down itself.
    async fn until_paused(&self) {
        loop {
            let restrictions = self.poll().await.ok();
            if restrictions.as_ref().is_some_and(|restrictions| restrictions.is_paused) {
                return;
            }
            sleep(self.interval).await;
            // the shared poll shows that there are restrictions, but not that the last one has ended
            if restrictions == Some(Restrictions::default()) {
                self.service.work.wait_for(self.interval, |work| work.pause).await;
            }
        }
    }

    async fn poll(&self) -> Result<Restrictions, StoreError> {
        let Some(store) = self.service.store.internal() else { return Ok(Restrictions::default()) };
        let mut last_poll = self.last_poll.lock().await;
        if let Some((_, restrictions)) = last_poll.as_ref().filter(|(at, _)| at.elapsed() < self.interval) {
            return Ok(restrictions.clone());
        }
        let (service, asked) = (&self.service.name, Instant::now());
        let restrictions = store.restrictions(service).await?;
        self.engine.iter().for_each(|engine| engine.restrict(&restrictions));
        let before = last_poll.replace((asked, restrictions.clone()));
        match (before.is_some_and(|(_, before)| before.is_paused), restrictions.is_paused) {
            (false, true) => tracing::warn!(%service, "the consumer is paused until `malote resume`"),
            (true, false) => tracing::info!(%service, "the consumer is resumed"),
            _ => {}
        }
        Ok(restrictions)
    }
}
