//! A verification of some keys, for `malote reconcile`: whether their events are final, and whether they have other work.

use super::{
    Period, Verifier,
    run::{OpenStore, PAGE, Run, WINDOW, find_consumers, open},
};
use crate::operate::facts::Processes;
use chrono::{DateTime, Utc};
use futures::future::try_join_all;
use malote::{Envelope, chain, topology::Topology};
use malote_core::{
    internal::{
        OutboxEntry,
        operator::{Operator, Query},
        reconcile::{Activity, Hold},
        routing::deployed_topology,
        text::age,
    },
    rows::{Columns, FromRow, Unreadable},
    saga::{INSTANCE, id_for_key},
    verify::{Comparison, Verdict, is_structured},
};
use std::{
    collections::{BTreeSet, HashMap},
    time::Duration,
};
use tokio::time::{Instant, timeout};
use uuid::Uuid;

/// The indexes of the keys that each ordering key, saga ID or correlation ID stands for.
type Names = HashMap<String, Vec<usize>>;

struct Observation<'o> {
    verifier: &'o Verifier,
    stores: &'o [OpenStore<'o>],
    deadline: Instant,
    activities: Vec<Activity>,
}

impl Verifier {
    /// Returns the activity of each key in the services of `path`, and notes on what cannot be seen.
    /// Waits up to `patience` for pending events: only once a busy consumer has passed one is it known to be skipped or lost.
    pub(crate) async fn activities(
        &self,
        path: &[&str],
        keys: &[String],
        patience: Duration,
    ) -> Result<(Vec<Activity>, Vec<String>), String> {
        let services = Vec::from_iter(self.services.iter().filter(|service| path.contains(&service.name.as_str())));
        let opening = services.into_iter().map(|service| async move {
            Box::pin(open(self, service)).await.map_err(|error| format!("{}: {error}", service.name))
        });
        let stores = try_join_all(Vec::from_iter(opening)).await?;
        let deployed = deployed_topology(&self.topology, stores.iter().map(|store| &store.routing));
        let mut consumers = find_consumers(&deployed, &stores);
        consumers.retain(|consumer| consumer.store.is_some());

        let activities = vec![Activity::default(); keys.len()];
        let (mut observation, names) = (
            Observation { verifier: self, stores: &stores, deadline: Instant::now() + patience, activities },
            names(&stores, keys),
        );
        for consumer in &consumers {
            let Some(index) = consumer.store else { continue };
            observation.check_backlog(&deployed, &consumer.name, &stores[index]).await?;
        }
        let mut run = Run::new(self, &stores, Comparison::new(consumers, 0).with_unsettled());
        for store in &stores {
            Box::pin(observation.scan(&mut run, store, &names)).await?;
        }
        if let Some((consumer, error)) = run.errors.pop_first() {
            return Err(format!("{consumer}: {error}"));
        }
        observation.find_work(&names).await?;
        let adopted = stores.iter().filter(|store| store.has_adopted_tables);
        let note = "events from its adopted tables are not tracked, so a difference may still be in flight.";
        Ok((observation.activities, adopted.map(|store| format!("{}: {note}", store.service)).collect()))
    }
}

fn names(stores: &[OpenStore<'_>], keys: &[String]) -> Names {
    let sagas = BTreeSet::from_iter(stores.iter().flat_map(|store| &store.outlines).map(|outline| &outline.saga));
    let mut names = Names::new();
    for (index, key) in keys.iter().enumerate() {
        let ids = sagas.iter().map(|saga| id_for_key(saga, key)).chain(Uuid::try_parse(key)).map(|id| id.to_string());
        let stored = stores.iter().map(|store| store.internal.stored_key(key));
        for name in BTreeSet::from_iter(ids.chain(stored).chain([key.clone()])) {
            names.entry(name).or_default().push(index);
        }
    }
    names
}

fn saga_of(envelope: &Envelope) -> Option<&String> {
    envelope.headers.iter().find(|(name, _)| name == INSTANCE).map(|(_, saga)| saga)
}

fn age_of(store: &OpenStore<'_>, at: DateTime<Utc>) -> Duration {
    (store.extent.now - at).to_std().unwrap_or_default()
}

impl Observation<'_> {
    async fn scan(&mut self, run: &mut Run<'_>, store: &OpenStore<'_>, names: &Names) -> Result<(), String> {
        let (verifier, last) = (self.verifier, store.extent.last);
        let failed = |error: String| format!("{}: {error}", store.service);
        let outbox = run.comparison.add_outbox(store.service, &store.extent, Period::default());
        let (mut above, mut window_end) = (store.start(), store.start());
        while above < last {
            let started = Instant::now();
            if above == window_end {
                let end = verifier.query(store.internal.outbox_window(above, 5 * WINDOW)).await.map_err(failed)?;
                window_end = end.map_or(last, |end| end.min(last));
            }
            let query = Query::scan("verify_key_events").bind(above).bind(window_end);
            let query = query.bind(Vec::from_iter(names.keys().cloned())).bind(PAGE);
            let page = Operator::new(store.internal).fetch::<OutboxEntry>("reading the outbox", query);
            let page = verifier.query(page).await.map_err(failed)?;
            above = page.get(PAGE as usize - 1).map_or(window_end, |entry| entry.row.seq);
            for lookup in run.comparison.plan(outbox, page.clone()) {
                run.look_up(lookup).await;
            }
            run.pause(started).await;
            run.await_pending(self.deadline, &|_| ()).await;
            let other_sagas = self.add_events(&mut run.comparison, store, &page, names);
            self.find_work(&other_sagas).await?;
        }
        Ok(())
    }

    /// Returns the sagas that have another business key, but use one of the keys for a message.
    fn add_events(
        &mut self,
        comparison: &mut Comparison<'_>,
        store: &OpenStore<'_>,
        page: &[OutboxEntry],
        names: &Names,
    ) -> Names {
        let (unsettled, mut other_sagas) = (comparison.take_unsettled(), Names::new());
        for OutboxEntry { row, created_at, .. } in page {
            let Ok(envelope) = &row.envelope else { continue };
            let own = [Some(&envelope.key), saga_of(envelope), envelope.correlation_id.as_ref()];
            let keys = BTreeSet::from_iter(own.into_iter().filter_map(|name| names.get(name?)).flatten().copied());
            if let Some(saga) = saga_of(envelope).filter(|saga| !names.contains_key(*saga)) {
                other_sagas.entry(saga.clone()).or_default().extend(&keys);
            }
            for key in keys {
                let activity = &mut self.activities[key];
                activity.events = activity.events.wrapping_add(envelope.id.as_u128()).wrapping_add(row.seq as u128);
                if is_structured(envelope) {
                    let reason = format!("{} is a structured CloudEvent, which cannot be tracked", envelope.kind);
                    activity.add(Hold { reason, age: None });
                }
                for (_, consumer, verdict) in unsettled.iter().filter(|(position, ..)| *position == row.seq) {
                    let consumer = &comparison.consumers()[*consumer].name;
                    activity.add(event_hold(&envelope.kind, consumer, *verdict, age_of(store, *created_at)));
                }
            }
        }
        other_sagas
    }

    async fn find_work(&mut self, names: &Names) -> Result<(), String> {
        if names.is_empty() {
            return Ok(());
        }
        let ids = Vec::from_iter(names.keys().flat_map(|name| Uuid::try_parse(name)));
        let query = Query::scan("verify_key_work").bind(Vec::from_iter(names.keys().cloned())).bind(ids);
        for store in self.stores {
            let found = Operator::new(store.internal).fetch::<Work>("reading unfinished work", query.clone());
            for work in self.verifier.query(found).await.map_err(|error| format!("{}: {error}", store.service))? {
                let reason = format!("{} in {} for {}", work.kind, store.service, age(work.age.as_secs_f64()));
                for key in names.get(&work.name).into_iter().flatten() {
                    self.activities[*key].add(Hold { reason: reason.clone(), age: Some(work.age) });
                }
            }
        }
        Ok(())
    }

    /// Holds all keys if a consumer's backlog may have events that their outbox has pruned.
    async fn check_backlog(
        &mut self,
        deployed: &Topology,
        consumer: &str,
        store: &OpenStore<'_>,
    ) -> Result<(), String> {
        let declared = |name: &str| deployed.services.iter().find(|service| service.name == name);
        for publisher in self.stores {
            let covered = match publisher.extent.first {
                Some((2.., at)) => age_of(publisher, at),
                None if publisher.extent.sequence > 0 => Duration::ZERO,
                _ => continue,
            };
            let emitted = Vec::from_iter(declared(publisher.service).into_iter().flat_map(|of| of.emitted_topics()));
            let is_emitted = |topic: &String| emitted.is_empty() || emitted.contains(topic);
            let topics = declared(consumer).map(|of| Vec::from_iter(of.topics().into_iter().filter(is_emitted)));
            if topics.as_ref().is_some_and(Vec::is_empty) {
                continue;
            }
            let backlog = Box::pin(self.backlog_age(consumer, store, topics)).await;
            if backlog.map_err(|error| format!("{consumer}: {error}"))?.is_some_and(|age| age > covered) {
                let advice = if self.verifier.transport.is_none() { "; --transport may decide it" } else { "" };
                let reason =
                    format!("the backlog of {consumer} may have events that {} has pruned{advice}", publisher.service);
                for activity in &mut self.activities {
                    activity.add(Hold { reason: reason.clone(), age: None });
                }
            }
        }
        Ok(())
    }

    async fn backlog_age(
        &self,
        consumer: &str,
        store: &OpenStore<'_>,
        topics: Option<Vec<String>>,
    ) -> Result<Option<Duration>, String> {
        let verifier = self.verifier;
        if let Some((transport, topics)) = verifier.transport.as_ref().zip(topics) {
            let backlogs = timeout(verifier.timeout, transport.waiting(consumer, &topics)).await;
            if let Some(backlogs) = backlogs.map_err(|_| verifier.no_answer())?.map_err(|error| chain(&error))? {
                return Ok(backlogs.iter().map(|backlog| backlog.age.unwrap_or(Duration::MAX)).max());
            }
        }
        let backlogs = verifier.query(store.inspect.backlogs()).await?;
        let recorded = backlogs.iter().find(|backlog| backlog.consumer == consumer);
        let recorded = recorded.and_then(|backlog| Duration::try_from_secs_f64(backlog.oldest_seconds).ok());
        // a stopped or paused consumer records nothing
        let pauses = verifier.query(store.internal.pauses()).await?;
        let paused = pauses.iter().find(|pause| pause.consumer == consumer).map(|pause| age_of(store, pause.at));
        let relays = verifier.query(store.inspect.relays()).await?;
        let is_running = verifier.query(Processes::of(store.inspect, &relays)).await?.runs == Some(true);
        let seen_at = store.releases.iter().filter(|of| of.consumer == consumer).map(|of| of.seen_at).max();
        let stopped = (!is_running).then(|| seen_at.map_or(Duration::MAX, |at| age_of(store, at)));
        Ok(recorded.max(paused).max(stopped))
    }
}

fn event_hold(kind: &str, consumer: &str, verdict: Verdict, since: Duration) -> Hold {
    let waiting = |state: &str| (format!("{kind} {state} at {consumer} for {}", age(since.as_secs_f64())), Some(since));
    let (reason, age) = match verdict {
        Verdict::Pending => waiting("pending"),
        Verdict::Parked => waiting("parked"),
        Verdict::Missing => (format!("{kind} did not reach {consumer}; run malote verify"), None),
        _ => (format!("the state of {kind} at {consumer} is unknown; run malote verify"), None),
    };
    Hold { reason, age }
}

/// A row of `verify_key_work`.
struct Work {
    name: String,
    kind: String,
    age: Duration,
}

impl FromRow for Work {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { name: row.get("name")?, kind: row.get("work")?, age: row.get("age")? })
    }
}
