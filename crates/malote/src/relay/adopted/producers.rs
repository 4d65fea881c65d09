//! The producers of a claim relay. They live as long as it does.
//!
//! ```text
//!   rows of a batch ──▶ by topic ─┬─▶ producer ──▶ reports ─┬─▶ what became of each row
//!                                 └─▶ producer ──▶ reports ─┘
//!                                        ▲
//!              a new one after a pause ──┘  when one leaves a doubt; its topics are not claimed meanwhile
//! ```
//!
//! Up to a limit, each topic has its own producer, so that a failing topic blocks no other.

use super::{AdoptedRelay, Counters};
use crate::{relay::sender::ensure_topics, telemetry::metrics::messaging};
use futures::future::join_all;
use malote_core::{ClaimSource, Envelope, Failure, Publisher, Report, Transport, retry::Backoff};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::time::Instant;

/// Further topics share producers.
const MAX_PRODUCERS: usize = 8;

pub(super) struct Producers {
    context: ProducerContext,
    /// Which producer a topic has.
    topics: BTreeMap<String, usize>,
    all: Vec<Producer>,
}

/// What all of them share.
struct ProducerContext {
    transport: Arc<dyn Transport>,
    backoff: Backoff,
    /// The timeout for the transport's reports.
    deadline: Duration,
    counters: Counters,
}

#[derive(Default)]
struct Producer {
    publisher: Option<Box<dyn Publisher>>,
    /// Topics that are known to exist.
    known_topics: BTreeSet<String>,
    /// Unconfirmed sends since the last success.
    failures: u32,
    /// Until when its topics are not claimed, and why.
    paused: Option<(Instant, String)>,
}

impl Producers {
    pub(super) fn new<C: ClaimSource>(relay: &AdoptedRelay<C>, counters: Counters) -> Self {
        let (transport, backoff, deadline) = (relay.transport.clone(), relay.backoff, relay.deadline);
        Self {
            context: ProducerContext { transport, backoff, deadline, counters },
            topics: BTreeMap::new(),
            all: Vec::new(),
        }
    }

    /// The topics whose producer is backing off.
    pub(super) fn paused_topics(&self, now: Instant) -> Vec<String> {
        let paused = |at: usize| self.all[at].paused.as_ref().is_some_and(|(until, _)| *until > now);
        self.topics.iter().filter(|(_, at)| paused(**at)).map(|(topic, _)| topic.clone()).collect()
    }

    /// The time until the next backoff ends.
    pub(super) fn next_opening(&self) -> Option<Duration> {
        let now = Instant::now();
        let paused = self.all.iter().filter_map(|producer| producer.paused.as_ref()).map(|(until, _)| *until);
        paused.filter(|until| *until > now).min().map(|until| until - now)
    }

    /// Clears the failures whose backoff had ended by `then`: their rows are published, perhaps by another relay.
    pub(super) fn on_idle(&mut self, then: Instant) {
        for producer in &mut self.all {
            producer.paused.take_if(|(until, _)| *until <= then);
        }
    }

    /// The reason of a failure, until a send succeeds or the table is empty.
    pub(super) fn failure(&self) -> Option<&str> {
        self.all.iter().filter_map(|producer| producer.paused.as_ref()).map(|(_, why)| &**why).next()
    }

    /// Sends a batch, and returns a report for each envelope.
    pub(super) async fn send(&mut self, batch: Vec<Envelope>) -> Vec<Report> {
        let count = batch.len();
        let mut shares = partition_by(batch, |envelope| self.producer_for(&envelope.topic));
        let context = &self.context;
        let sending = self.all.iter_mut().enumerate().filter_map(|(at, producer)| {
            let (places, share) = shares.remove(&at)?;
            Some(async move { (places, producer.send(context, share).await) })
        });
        merge_reports(count, join_all(sending).await)
    }

    fn producer_for(&mut self, topic: &str) -> usize {
        if let Some(at) = self.topics.get(topic) {
            return *at;
        }
        let at = self.topics.len() % MAX_PRODUCERS;
        if at == self.all.len() {
            self.all.push(Producer::default());
        }
        self.topics.insert(topic.to_owned(), at);
        at
    }
}

impl Producer {
    async fn send(&mut self, context: &ProducerContext, batch: Vec<Envelope>) -> Vec<Report> {
        let count = batch.len();
        let sent = tokio::time::timeout(context.deadline, self.send_by_topic(context, batch)).await;
        let sent = sent.unwrap_or_else(|_| Err(format!("no answer from the transport for {:?}", context.deadline)));
        let reports = sent.unwrap_or_else(|why| vec![Report::Unknown(why); count]);
        if reports.iter().any(|report| *report != Report::Stored) {
            // a publisher that has failed is not used again
            self.publisher = None;
        }
        let unconfirmed =
            reports.iter().find_map(|report| if let Report::Unknown(why) = report { Some(why) } else { None });
        self.record_outcome(unconfirmed, reports.contains(&Report::Stored), context.backoff);
        reports
    }

    async fn send_by_topic(&mut self, context: &ProducerContext, batch: Vec<Envelope>) -> Result<Vec<Report>, String> {
        let (count, missing_topics) = (batch.len(), self.missing_topics(context, &batch).await);
        let mut reported = Vec::new();
        for (why, (places, share)) in partition_by(batch, |envelope| missing_topics.get(&envelope.topic).cloned()) {
            let reports = match why {
                Some(why) => vec![Report::Unknown(why); share.len()],
                None => self.publish(context, share).await?,
            };
            reported.push((places, reports));
        }
        Ok(merge_reports(count, reported))
    }

    /// Creates missing topics one by one, and returns those that failed, each with the reason.
    async fn missing_topics(&mut self, context: &ProducerContext, batch: &[Envelope]) -> BTreeMap<String, String> {
        let mut missing_topics = BTreeMap::new();
        for envelope in batch {
            if !missing_topics.contains_key(&envelope.topic)
                && let Err(error) = ensure_topics(&*context.transport, [envelope], &mut self.known_topics).await
            {
                missing_topics.insert(envelope.topic.clone(), Failure::from(error).to_string());
            }
        }
        missing_topics
    }

    async fn publish(&mut self, context: &ProducerContext, batch: Vec<Envelope>) -> Result<Vec<Report>, String> {
        let transport = &context.transport;
        let describe = |error| Failure::from(error).to_string();
        let publisher = match &mut self.publisher {
            Some(publisher) => publisher,
            none => none.insert(transport.publisher().await.map_err(describe)?),
        };
        let sent = batch.clone(); // a clone shares the payloads' bytes
        let reports = publisher.send(batch).await.map_err(describe)?;
        let reports = messaging::sending(transport.system(), &sent, reports).await;
        context.counters.published(&sent, &reports);
        Ok(reports)
    }

    fn record_outcome(&mut self, unconfirmed: Option<&String>, stored: bool, backoff: Backoff) {
        self.failures = if stored { 0 } else { self.failures };
        self.paused = unconfirmed.map(|why| {
            self.failures += 1;
            // a topic may have been deleted, so all are checked again
            self.known_topics.clear();
            let wait = backoff.wait(self.failures, fastrand::f64());
            tracing::warn!("sending failed; what is not confirmed is sent again in {wait:.1?}: {why}");
            (Instant::now() + wait, why.clone())
        });
    }
}

/// Splits a batch by `share`, keeping each envelope's index.
fn partition_by<K: Ord>(
    batch: Vec<Envelope>,
    mut share: impl FnMut(&Envelope) -> K,
) -> BTreeMap<K, (Vec<usize>, Vec<Envelope>)> {
    let mut shares: BTreeMap<K, (Vec<usize>, Vec<Envelope>)> = BTreeMap::new();
    for (place, envelope) in batch.into_iter().enumerate() {
        let (places, envelopes) = shares.entry(share(&envelope)).or_default();
        places.push(place);
        envelopes.push(envelope);
    }
    shares
}

/// Puts the reports of the shares back into the order of the batch.
fn merge_reports(count: usize, shares: Vec<(Vec<usize>, Vec<Report>)>) -> Vec<Report> {
    let mut all = vec![Report::Unknown("the transport has not reported on it".into()); count];
    for (places, reports) in shares {
        places.into_iter().zip(reports).for_each(|(place, report)| all[place] = report);
    }
    all
}
