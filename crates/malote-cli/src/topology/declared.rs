//! Resolves the topics and patterns of the services that `malote.toml` declares, and adds them to a map.

use super::{sagas, schema_file};
use crate::{
    input::files::Files,
    output::CommandError,
    settings::{
        self,
        declaration::{Answer, Declared, RequiredOutcome, Schema},
    },
};
use malote::{
    EventType,
    topology::{Contract, Contracts, Map, Reaction, Route, ServiceTopology, Topology},
};
use malote_core::internal::{document::Document, pattern};
use std::collections::{BTreeMap, HashMap, HashSet};

/// Returns the services' topologies, without their sagas.
pub fn resolve(flows: &Topology, services: &[Declared]) -> Vec<ServiceTopology> {
    let topics = default_topics(flows, services);
    services.iter().map(|service| service.topology(&topics)).collect()
}

/// Returns the saga documents of each service, with all topics.
pub fn documents(flows: &Topology, services: &[Declared]) -> Vec<Vec<Document>> {
    let topics = default_topics(flows, services);
    services.iter().map(|service| service.routed_documents(&topics)).collect()
}

/// A type without a topic has the one that other services use for it, or else its name.
fn default_topics<'a>(flows: &'a Topology, services: &'a [Declared]) -> HashMap<&'a String, &'a String> {
    let used =
        flows.services.iter().flat_map(|of| of.all_emitted().chain(of.routes.iter().map(|route| &route.consumes)));
    let mut topics: HashMap<_, _> = used.map(|event| (&event.name, &event.topic)).collect();
    for (kind, topic) in services.iter().flat_map(Declared::topics) {
        topics.entry(kind).or_insert(topic);
    }
    topics
}

/// Adds the services to a map, with each pattern replaced by the emitted types that it matches.
pub fn add(map: &mut Map, services: &[Declared], files: &dyn Files) -> Result<(), CommandError> {
    let mut topologies = resolve(&map.flow, services);
    for (topology, documents) in topologies.iter_mut().zip(documents(&map.flow, services)) {
        sagas::add(topology, &documents);
    }
    let emitted = Vec::from_iter(map.flow.services.iter().chain(&topologies).flat_map(|of| of.all_emitted()).cloned());
    let clashes = topologies.iter().map(|own| sagas::name_clashes(own, map.flow.services.iter().chain(&topologies)));
    let clashes = Vec::from_iter(clashes);
    for ((service, mut topology), clashes) in services.iter().zip(topologies).zip(clashes) {
        topology.mistakes.extend(service.saga_mistakes().into_iter().chain(clashes));
        // they belong to another consumer, so they take no type from a pattern
        let saga_routes = Vec::from_iter(topology.routes.extract_if(.., |route| route.by == Reaction::Saga));
        let matched = matched_types(&topology.routes, &emitted);
        let in_file = |why| CommandError::new(format!("{}: services.{}", settings::FILE, service.name), why);
        let contracts = service.contracts(&matched, files).map_err(in_file)?;
        let routes = topology.routes.iter().zip(matched);
        topology.routes = routes
            .flat_map(|(route, types)| types.into_iter().map(|consumes| Route { consumes, ..route.clone() }))
            .chain(saga_routes)
            .collect();
        map.add(topology, contracts);
    }
    Ok(())
}

/// The types that each route receives. As in a sidecar, an exact route takes precedence, and then the longest pattern. A pattern
/// that matches nothing stays, so that the map reports it.
fn matched_types(routes: &[Route], emitted: &[EventType]) -> Vec<Vec<EventType>> {
    let consumed = || routes.iter().map(|route| &route.consumes);
    let winner = |event: &EventType| {
        consumed().filter(|own| covers(own, event)).max_by_key(|own| (own.name == event.name, own.name.len()))
    };
    let types = |own: &EventType| {
        let matching = BTreeMap::from_iter(emitted.iter().filter(|it| covers(own, it)).map(|it| (&it.name, it)));
        match pattern::is_pattern(&own.name) && !matching.is_empty() {
            true => matching.into_values().filter(|event| winner(event) == Some(own)).cloned().collect(),
            false => vec![own.clone()],
        }
    };
    consumed().map(types).collect()
}

/// Whether a subscription includes this type on its topic.
pub fn covers(subscription: &EventType, event: &EventType) -> bool {
    subscription.topic == event.topic && pattern::matches(&subscription.name, &event.name)
}

impl Answer {
    fn replies(&self) -> impl Iterator<Item = &String> {
        [&self.done].into_iter().chain(&self.refused)
    }
}

impl Declared {
    /// Each type that it lists, with the topic that it gives there.
    pub fn types(&self) -> impl Iterator<Item = (&String, Option<&String>)> {
        let consumed = self.consumes.iter().map(|event| (&event.r#type, &event.topic));
        let emitted = self.emits.iter().map(|event| (&event.r#type, &event.topic));
        let commands = self.answers.iter().map(|command| (&command.r#type, &command.topic));
        let entries = consumed.chain(commands).chain(emitted);
        let replies = self.answers.iter().flat_map(|it| it.replies().map(|kind| (kind, it.reply_topic.as_ref())));
        let responses = self.consumes.iter().flat_map(|it| &it.emits).map(|kind| (kind, None));
        entries
            .flat_map(|(types, topic)| types.iter().map(|kind| (kind, topic.as_ref())))
            .chain(replies)
            .chain(responses)
            .chain(self.saga_types.iter().map(|(kind, topic)| (kind, topic.as_ref())))
    }

    /// The types for which it says what their key stands for.
    pub fn keys(&self) -> impl Iterator<Item = (&String, &String)> {
        let consumed = self.consumes.iter().map(|it| (&it.r#type, &it.keyed_by));
        let emitted = self.emits.iter().map(|it| (&it.r#type, &it.keyed_by));
        let entries = emitted.chain(consumed).chain(self.answers.iter().map(|it| (&it.r#type, &it.keyed_by)));
        entries.flat_map(|(types, key)| types.iter().zip(key.iter().cycle()))
    }

    /// The topics that it names, with their types.
    pub(super) fn topics(&self) -> impl Iterator<Item = (&String, &String)> {
        self.types().filter(|(kind, _)| !pattern::is_pattern(kind)).filter_map(|(kind, topic)| Some((kind, topic?)))
    }

    /// The routes are those of `consumes`, then those of `answers`, one for each type.
    fn topology(&self, used: &HashMap<&String, &String>) -> ServiceTopology {
        let own: HashMap<_, _> = self.topics().collect();
        let event = |kind: &String, topic: &Option<String>| {
            let topic = topic.as_ref().or(own.get(kind).or(used.get(kind)).copied()).unwrap_or(kind);
            EventType { name: kind.clone(), topic: topic.clone() }
        };
        let route = |consumes, emits: &Vec<EventType>| Route { consumes, by: Reaction::Handler, emits: emits.clone() };
        let mut topology = ServiceTopology { name: self.name.clone(), ..ServiceTopology::default() };
        for entry in &self.consumes {
            let emits = entry.emits.iter().map(|kind| event(kind, &None)).collect();
            topology.routes.extend(entry.r#type.iter().map(|kind| route(event(kind, &entry.topic), &emits)));
        }
        for entry in &self.answers {
            let replies = entry.replies().map(|kind| event(kind, &entry.reply_topic)).collect();
            topology.routes.extend(entry.r#type.iter().map(|kind| route(event(kind, &entry.topic), &replies)));
        }
        for entry in &self.emits {
            for emitted in entry.r#type.iter().map(|kind| event(kind, &entry.topic)) {
                topology.terminal.extend(entry.terminal.then(|| emitted.clone()));
                if !topology.routes.iter().any(|route| route.emits.contains(&emitted)) {
                    topology.emits.push(emitted);
                }
            }
        }
        topology.mistakes = self.outcome_mistakes();
        topology
    }

    /// The emitted types that have `must_lead_to`.
    pub fn required_outcomes(&self) -> impl Iterator<Item = (&String, &RequiredOutcome)> {
        self.emits.iter().flat_map(|entry| entry.r#type.iter().zip(entry.must_lead_to.iter().cycle()))
    }

    fn outcome_mistakes(&self) -> Vec<String> {
        let (mut mistakes, mut seen) = (Vec::new(), HashSet::new());
        for (begins, outcome) in self.required_outcomes() {
            let mut report = |why: &str| mistakes.push(format!("`must_lead_to` of {begins} {why}"));
            if !seen.insert(begins) {
                report("is set twice; list all outcomes in one");
            }
            if outcome.types.iter().next().is_none() {
                report("has no types; list at least one");
            }
            for end in outcome.types.iter() {
                if pattern::is_pattern(end) {
                    report(&format!("has the pattern {end}; list each type"));
                } else if !self.types().any(|(own, _)| pattern::matches(own, end)) {
                    report(&format!("has {end}, which the service neither consumes nor emits; add a handler for it"));
                }
            }
        }
        mistakes
    }

    /// `matched` has the types of each route.
    fn contracts(&self, matched: &[Vec<EventType>], files: &dyn Files) -> Result<Contracts, CommandError> {
        let file = self.file.clone().unwrap_or_else(|| self.folder.join(settings::FILE));
        let load = |schema: &Option<Schema>| match schema {
            Some(Schema::File(path)) => schema_file::load(&self.folder, path, files),
            Some(Schema::Inline(schema)) => schema_file::inline(&file, schema.clone().into(), files).map(Some),
            Some(Schema::Boolean(accepts)) => Ok(Some((*accepts).into())),
            None => Ok(None),
        };
        let consumed = self.consumes.iter().map(|it| (&it.r#type, &it.schema, it.cannot_fail));
        let commands = self.answers.iter().map(|it| (&it.r#type, &it.schema, it.refused.is_none()));
        let (mut contracts, mut matched) = (Contracts::default(), matched.iter());
        for (types, schema, cannot_fail) in consumed.chain(commands) {
            let mut contract = Contract::default();
            (contract.reads, contract.cannot_fail) = (load(schema)?, cannot_fail);
            for event in matched.by_ref().take(types.iter().len()).flatten() {
                contracts.declare(&event.name, contract.clone());
            }
        }
        for entry in &self.emits {
            let mut contract = Contract::default();
            contract.writes = load(&entry.schema)?;
            entry.r#type.iter().for_each(|kind| contracts.declare(kind, contract.clone()));
        }
        for (kind, key) in self.keys() {
            let mut contract = Contract::default();
            contract.key = Some(key.clone());
            contracts.declare(kind, contract);
        }
        Ok(contracts)
    }
}
