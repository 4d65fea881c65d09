//! Measures whether consumers have caught up with what was published when the verification began.

use super::Verifier;
use crate::operate::facts::Processes;
use malote::{StoreError, Transport, chain, inspect::Inspect};
use malote_core::verify::{CatchUp, Watermark};
use std::{
    collections::{HashMap, HashSet},
    time::Duration,
};
use tokio::time::{Instant, timeout};

/// How long a measurement is reused while a consumer is behind.
pub(super) const REMEASURE_AFTER: Duration = Duration::from_millis(500);

/// The progress of all consumers.
pub(super) struct Progress<'v> {
    verifier: &'v Verifier,
    /// When the last relay cursor was read.
    started: Instant,
    /// By consumer and topic.
    measured: HashMap<(String, String), Measurement>,
    /// Set once the transport has timed out, so that no other topic waits for it again.
    is_transport_silent: bool,
    /// The consumers that were seen paused. They record no backlog meanwhile, nor at once when they are resumed.
    paused: HashSet<String>,
    /// Why the last failed measurement failed.
    pub error: Option<String>,
}

struct Measurement {
    at: Instant,
    watermark: Option<Watermark>,
    catch_up: CatchUp,
}

impl<'v> Progress<'v> {
    pub fn new(verifier: &'v Verifier) -> Self {
        Self {
            verifier,
            started: Instant::now(),
            measured: HashMap::new(),
            is_transport_silent: false,
            paused: HashSet::new(),
            error: None,
        }
    }

    /// The result of the last measurement.
    pub fn get(&self, consumer: &str, topic: &str) -> CatchUp {
        self.measured.get(&(consumer.to_owned(), topic.to_owned())).map_or(CatchUp::Unknown, |last| last.catch_up)
    }

    /// Measures a consumer's progress on a topic, unless the last result is final or recent.
    pub async fn measure(&mut self, consumer: &str, store: &dyn Inspect, topic: &str) {
        let (key, verifier) = ((consumer.to_owned(), topic.to_owned()), self.verifier);
        let last = self.measured.get(&key);
        if last.is_some_and(|last| last.catch_up != CatchUp::Behind || last.at.elapsed() < REMEASURE_AFTER) {
            return;
        }
        let mut watermark = last.and_then(|last| last.watermark.clone());
        let from_transport = match &verifier.transport {
            Some(transport) => self.ask_transport(&**transport, consumer, topic, &mut watermark).await.transpose(),
            None => None,
        };
        let result = match from_transport {
            Some(result) => result,
            None => verifier.query(self.ask_store(consumer, store)).await,
        };
        let catch_up = result.unwrap_or_else(|error| {
            self.error = Some(error);
            CatchUp::Unknown
        });
        self.measured.insert(key, Measurement { at: Instant::now(), watermark, catch_up });
    }

    /// `None` if the transport cannot measure lag.
    async fn ask_transport(
        &mut self,
        transport: &dyn Transport,
        consumer: &str,
        topic: &str,
        watermark: &mut Option<Watermark>,
    ) -> Result<Option<CatchUp>, String> {
        let topics = [topic.to_owned()];
        if !self.is_transport_silent
            && let Ok(lags) = timeout(self.verifier.timeout, transport.unread(consumer, &topics)).await
        {
            let lags = lags.map_err(|error| chain(&error))?;
            return Ok(lags.map(|lags| watermark.get_or_insert_with(|| Watermark::of(&lags)).catch_up(&lags)));
        }
        self.is_transport_silent = true;
        Err(self.verifier.no_answer())
    }

    async fn ask_store(&mut self, consumer: &str, store: &dyn Inspect) -> Result<CatchUp, StoreError> {
        if let Some(internal) = store.internal() {
            let pauses = internal.pauses().await?;
            self.paused.extend(pauses.into_iter().map(|pause| pause.consumer).filter(|name| name == consumer));
        }
        if self.paused.contains(consumer) {
            return Ok(CatchUp::Behind);
        }
        let elapsed = self.started.elapsed();
        let is_running = Processes::of(store, &store.relays().await?).await?.runs == Some(true);
        let backlog = store.backlogs().await?.into_iter().find(|backlog| backlog.consumer == consumer);
        let oldest = backlog.map(|backlog| Duration::try_from_secs_f64(backlog.oldest_seconds).unwrap_or_default());
        Ok(CatchUp::recorded(is_running, oldest, elapsed, self.verifier.recording_interval))
    }
}
