//! The producers of a claim relay. They live as long as it does.
//!
//! ```text
//!   rows of a batch ──▶ by topic ─┬─▶ producer ──▶ reports ─┬─▶ what became of each row
//!                                 └─▶ producer ──▶ reports ─┘
//!                                        ▲
//!              a new one after a pause ──┘  when one leaves a doubt; its topics are not claimed meanwhile
//! ```
//!
//! While there are few topics each has a producer to itself, so one that cannot be written to holds up no other.

use super::{ClaimRelay, Counters};
use crate::{relay::sender::ensure, telemetry::metrics::messaging};
use futures::future::join_all;
use malote_core::{ClaimSource, Envelope, Failure, Publisher, Report, Transport, retry::Backoff};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::time::Instant;

/// Most producers. More topics than that share.
const MOST: usize = 8;

pub(super) struct Producers {
    way: ProducerContext,
    /// Which producer a topic has.
    topics: BTreeMap<String, usize>,
    all: Vec<Producer>,
}

/// What all of them share.
struct ProducerContext {
    transport: Arc<dyn Transport>,
    backoff: Backoff,
    /// How long the transport may give no answer.
    deadline: Duration,
    counts: Counters,
}

#[derive(Default)]
struct Producer {
    publisher: Option<Box<dyn Publisher>>,
    /// Topics that were there when it was last looked.
    there: BTreeSet<String>,
    /// Doubts since anything was stored.
    doubts: u32,
    /// Until when its topics are not claimed, and why.
    shut: Option<(Instant, String)>,
}

impl Producers {
    pub(super) fn new<C: ClaimSource>(relay: &ClaimRelay<C>, counts: Counters) -> Self {
        let (transport, backoff, deadline) = (relay.transport.clone(), relay.backoff, relay.deadline);
        Self { way: ProducerContext { transport, backoff, deadline, counts }, topics: BTreeMap::new(), all: Vec::new() }
    }

    /// Topics whose rows are to be left where they are for now.
    pub(super) fn shut(&self, now: Instant) -> Vec<String> {
        let shut = |at: usize| self.all[at].shut.as_ref().is_some_and(|(until, _)| *until > now);
        self.topics.iter().filter(|(_, at)| shut(**at)).map(|(topic, _)| topic.clone()).collect()
    }

    /// How long until the next one may be tried again.
    pub(super) fn next_opening(&self) -> Option<Duration> {
        let now = Instant::now();
        let shut = self.all.iter().filter_map(|producer| producer.shut.as_ref()).map(|(until, _)| *until);
        shut.filter(|until| *until > now).min().map(|until| until - now)
    }

    /// Forgets the doubts of those that were open by then: what they left is published, by another relay maybe.
    pub(super) fn nothing_waits(&mut self, then: Instant) {
        for producer in &mut self.all {
            producer.shut.take_if(|(until, _)| *until <= then);
        }
    }

    /// What is wrong, until something is stored again, or nothing waits any more.
    pub(super) fn trouble(&self) -> Option<&str> {
        self.all.iter().filter_map(|producer| producer.shut.as_ref()).map(|(_, why)| &**why).next()
    }

    /// Sends a batch, and says what became of each envelope.
    pub(super) async fn send(&mut self, batch: Vec<Envelope>) -> Vec<Report> {
        let count = batch.len();
        let mut shares = divided(batch, |envelope| self.of(&envelope.topic));
        let way = &self.way;
        let sending = self.all.iter_mut().enumerate().filter_map(|(at, producer)| {
            let (places, share) = shares.remove(&at)?;
            Some(async move { (places, producer.send(way, share).await) })
        });
        together(count, join_all(sending).await)
    }

    fn of(&mut self, topic: &str) -> usize {
        if let Some(at) = self.topics.get(topic) {
            return *at;
        }
        let at = self.topics.len() % MOST;
        if at == self.all.len() {
            self.all.push(Producer::default());
        }
        self.topics.insert(topic.to_owned(), at);
        at
    }
}

impl Producer {
    async fn send(&mut self, way: &ProducerContext, batch: Vec<Envelope>) -> Vec<Report> {
        let count = batch.len();
        let sent = tokio::time::timeout(way.deadline, self.hand_over(way, batch)).await;
        let sent = sent.unwrap_or_else(|_| Err(format!("no answer from the transport for {:?}", way.deadline)));
        let reports = sent.unwrap_or_else(|why| vec![Report::Unknown(why); count]);
        if reports.iter().any(|report| *report != Report::Stored) {
            // one that has failed takes nothing more
            self.publisher = None;
        }
        let doubt = reports.iter().find_map(|report| if let Report::Unknown(why) = report { Some(why) } else { None });
        self.note(doubt, reports.contains(&Report::Stored), way.backoff);
        reports
    }

    async fn hand_over(&mut self, way: &ProducerContext, batch: Vec<Envelope>) -> Result<Vec<Report>, String> {
        let (count, lacking) = (batch.len(), self.lacking(way, &batch).await);
        let mut told = Vec::new();
        for (why, (places, share)) in divided(batch, |envelope| lacking.get(&envelope.topic).cloned()) {
            let reports = match why {
                Some(why) => vec![Report::Unknown(why); share.len()],
                None => self.publish(way, share).await?,
            };
            told.push((places, reports));
        }
        Ok(together(count, told))
    }

    /// Topics that are not there and cannot be made, each with the reason. One that cannot be made holds up no other.
    async fn lacking(&mut self, way: &ProducerContext, batch: &[Envelope]) -> BTreeMap<String, String> {
        let mut lacking = BTreeMap::new();
        for envelope in batch {
            if !lacking.contains_key(&envelope.topic)
                && let Err(error) = ensure(&*way.transport, [envelope], &mut self.there).await
            {
                lacking.insert(envelope.topic.clone(), Failure::from(error).to_string());
            }
        }
        lacking
    }

    async fn publish(&mut self, way: &ProducerContext, batch: Vec<Envelope>) -> Result<Vec<Report>, String> {
        let transport = &way.transport;
        let told = |error| Failure::from(error).to_string();
        let publisher = match &mut self.publisher {
            Some(publisher) => publisher,
            none => none.insert(transport.publisher().await.map_err(told)?),
        };
        let sent = batch.clone(); // a clone shares the payloads' bytes
        let reports = publisher.send(batch).await.map_err(told)?;
        let reports = messaging::sending(transport.system(), &sent, reports).await;
        way.counts.published(&sent, &reports);
        Ok(reports)
    }

    fn note(&mut self, doubt: Option<&String>, stored: bool, backoff: Backoff) {
        self.doubts = if stored { 0 } else { self.doubts };
        self.shut = doubt.map(|why| {
            self.doubts += 1;
            // a topic that is gone is made sure of again
            self.there.clear();
            let wait = backoff.wait(self.doubts, fastrand::f64());
            tracing::warn!("sending failed; what is not confirmed is sent again in {wait:.1?}: {why}");
            (Instant::now() + wait, why.clone())
        });
    }
}

/// The envelopes of each share, with their places in the batch.
fn divided<K: Ord>(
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

/// What was reported of the shares of a batch, each report in the place of its envelope.
fn together(count: usize, shares: Vec<(Vec<usize>, Vec<Report>)>) -> Vec<Report> {
    let mut all = vec![Report::Unknown("the transport has not reported on it".into()); count];
    for (places, reports) in shares {
        places.into_iter().zip(reports).for_each(|(place, report)| all[place] = report);
    }
    all
}
