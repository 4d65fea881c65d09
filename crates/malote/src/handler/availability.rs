//! Whether the application is up. While it is down the consumer leaves its group, so another replica takes its partitions.

#![cfg_attr(not(feature = "postgres"), allow(dead_code))]

use crate::{
    handler::endpoint::{Endpoint, FailedProbe},
    health::supervise::{Ended, Heartbeat, StartTask},
};
use std::{
    collections::BTreeMap,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::{Notify, watch};

const PROBE_INTERVAL: Duration = Duration::from_millis(250);
const CONNECT_INTERVAL: Duration = Duration::from_secs(3);
/// A probe that takes longer may have waited for a worker.
const PROMPT: Duration = Duration::from_millis(200);

#[derive(Clone)]
pub(crate) struct Availability {
    endpoint: Arc<dyn Endpoint>,
    is_up: watch::Sender<bool>,
    doubt: Arc<Notify>,
    /// When the application last handled an event.
    last_success: watch::Sender<Option<Instant>>,
    /// For each type, its last overload response since its last success, and until when that counts.
    overload: watch::Sender<BTreeMap<String, (String, Instant)>>,
    request_timeout: Duration,
}

impl Availability {
    pub(crate) fn new(endpoint: Arc<dyn Endpoint>, request_timeout: Duration) -> Self {
        let (is_up, doubt, last_success, overload) = Default::default();
        Self { endpoint, is_up, doubt, last_success, overload, request_timeout }
    }

    pub(crate) fn shares_workers(&self) -> bool {
        self.endpoint.shares_workers()
    }

    pub(crate) async fn has_free_worker(&self) -> bool {
        let begun = Instant::now();
        self.endpoint.probe().await.is_ok() && begun.elapsed() < PROMPT
    }

    /// The application has handled an event.
    pub(crate) fn alive(&self, kind: &str) {
        self.last_success.send_replace(Some(Instant::now()));
        self.overload.send_if_modified(|types| types.remove(kind).is_some());
    }

    /// The application is overloaded, and has asked for this delay.
    pub(crate) fn overloaded(&self, kind: &str, delay: Duration, why: &str) {
        // long enough for the next request to be answered
        let until = Instant::now().checked_add(delay.saturating_add(self.request_timeout).saturating_mul(2));
        self.overload.send_modify(|types| {
            types.retain(|_, (_, until)| Instant::now() < *until);
            types.extend(until.map(|until| (kind.to_owned(), (why.to_owned(), until))));
        });
    }

    /// The application's response, with the types for which it is overloaded and has handled nothing since.
    pub(crate) fn overload(&self) -> Option<String> {
        let overload = self.overload.borrow();
        let current = overload.iter().filter(|(_, (_, until))| Instant::now() < *until);
        let (types, responses): (Vec<_>, Vec<_>) = current.map(|(kind, (why, _))| (kind.as_str(), why)).unzip();
        Some(format!("{} for {}", responses.first()?, types.join(", ")))
    }

    /// Returns why the application is down. One that keeps handling events is only busy if the probe times out.
    async fn probe(&self) -> Option<String> {
        let begun = Instant::now();
        let FailedProbe { why, is_timeout } = self.endpoint.probe().await.err()?;
        // a frozen application's last success is a whole timeout before its requests time out
        let is_alive = self.last_success.borrow().is_some_and(|success| success + self.request_timeout / 2 > begun);
        (!(is_timeout && is_alive)).then_some(why)
    }

    /// Asks for a probe. There is none while requests get their responses.
    pub(crate) fn doubt(&self) {
        self.doubt.notify_one();
    }

    /// Also finds an application that has ended while there is nothing to deliver.
    async fn until_doubt(&self) {
        let refused = async {
            loop {
                tokio::time::sleep(CONNECT_INTERVAL).await;
                if self.endpoint.refuses_connections().await {
                    break;
                }
            }
        };
        tokio::select! {
            () = self.doubt.notified() => {}
            () = refused => {}
        }
    }

    /// Probes the application at the start, after a doubt, and while it is down.
    pub(crate) async fn monitor(self, service: Arc<str>, heartbeat: Heartbeat) -> Ended {
        let probes = async {
            let mut was_down = false;
            loop {
                let failure = heartbeat.idle(self.probe()).await;
                self.is_up.send_replace(failure.is_none());
                match (std::mem::replace(&mut was_down, failure.is_some()), &failure) {
                    (false, Some(why)) => {
                        tracing::warn!(%service, "delivery is paused until the application is up: {why}")
                    }
                    (true, None) => tracing::info!(%service, "the application is up, and delivery resumes"),
                    _ => {}
                }
                match failure {
                    Some(why) => heartbeat.failing(why),
                    None => {
                        heartbeat.working();
                        heartbeat.idle(self.until_doubt()).await;
                        continue;
                    }
                }
                heartbeat.idle(tokio::time::sleep(PROBE_INTERVAL)).await;
            }
        };
        heartbeat.stop().run_until_cancelled(probes).await;
        Ok(())
    }

    /// Runs the task that `start` creates whenever the application is up.
    pub(crate) async fn while_up(self, heartbeat: Heartbeat, start: StartTask) -> Ended {
        let mut state = self.is_up.subscribe();
        let mut until = async |is_up: bool| drop(state.wait_for(|state| *state == is_up).await);
        loop {
            if heartbeat.stop().run_until_cancelled(heartbeat.idle(until(true))).await.is_none() {
                return Ok(());
            }
            let stop = heartbeat.stop().child_token();
            let mut task = start(heartbeat.stopped_by(stop.clone()));
            tokio::select! {
                ended = &mut task => return ended,
                () = until(false) => stop.cancel(),
            }
            task.await?;
        }
    }
}
