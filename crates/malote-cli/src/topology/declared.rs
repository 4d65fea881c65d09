//! Adds the services that `malote.toml` declares to a map.

use super::schema_file;
use crate::{
    input::files::Files,
    output::CommandError,
    settings::{self, declaration::Declared},
};
use malote::{
    EventType,
    topology::{Contract, Contracts, Map, Reaction, Route, ServiceTopology},
};
use std::collections::HashMap;

/// Adds the services to a map. A type without a topic has the one that other services use for it, or else its name.
pub fn add(map: &mut Map, services: &[Declared], files: &dyn Files) -> Result<(), CommandError> {
    let used =
        map.flow.services.iter().flat_map(|of| of.all_emitted().chain(of.routes.iter().map(|route| &route.consumes)));
    let mut topics: HashMap<_, _> = used.map(|event| (event.name.clone(), event.topic.clone())).collect();
    for (kind, topic) in services.iter().flat_map(Declared::topics) {
        topics.entry(kind.clone()).or_insert_with(|| topic.clone());
    }
    for service in services {
        let in_file = |why| CommandError::new(format!("{}: services.{}", settings::FILE, service.name), why);
        map.add(service.topology(&topics), service.contracts(files).map_err(in_file)?);
    }
    Ok(())
}

impl Declared {
    /// The topics that it names, with their types.
    fn topics(&self) -> impl Iterator<Item = (&String, &String)> {
        let consumed = self.consumes.iter().map(|event| (&event.r#type, &event.topic));
        let emitted = self.emits.iter().map(|event| (&event.r#type, &event.topic));
        let commands = self.answers.iter().map(|command| (&command.r#type, &command.topic));
        consumed.chain(emitted).chain(commands).filter_map(|(kind, topic)| Some((kind, topic.as_ref()?)))
    }

    fn topology(&self, used: &HashMap<String, String>) -> ServiceTopology {
        let own: HashMap<_, _> = self.topics().collect();
        let event = |kind: &String| {
            let topic = own.get(kind).copied().or(used.get(kind)).unwrap_or(kind);
            EventType { name: kind.clone(), topic: topic.clone() }
        };
        let route = |kind, emits: Vec<&String>| Route {
            consumes: event(kind),
            by: Reaction::Handler,
            emits: emits.into_iter().map(event).collect(),
        };
        let consumed = self.consumes.iter().map(|it| route(&it.r#type, it.emits.iter().collect()));
        let commands =
            self.answers.iter().map(|it| route(&it.r#type, [&it.done].into_iter().chain(&it.refused).collect()));
        let routes: Vec<_> = consumed.chain(commands).collect();
        let emitted = self.emits.iter().map(|it| event(&it.r#type));
        ServiceTopology {
            name: self.name.clone(),
            emits: emitted.filter(|event| !routes.iter().any(|route| route.emits.contains(event))).collect(),
            terminal: self.emits.iter().filter(|it| it.terminal).map(|it| event(&it.r#type)).collect(),
            routes,
            ..ServiceTopology::default()
        }
    }

    fn contracts(&self, files: &dyn Files) -> Result<Contracts, CommandError> {
        let load = |schema: &Option<String>| match schema {
            Some(path) => schema_file::load(&self.folder, path, files),
            None => Ok(None),
        };
        let consumed = self.consumes.iter().map(|it| (&it.r#type, &it.schema, it.cannot_fail));
        let commands = self.answers.iter().map(|it| (&it.r#type, &it.schema, it.refused.is_none()));
        let mut contracts = Contracts::default();
        for (kind, schema, cannot_fail) in consumed.chain(commands) {
            let mut contract = Contract::default();
            (contract.reads, contract.cannot_fail) = (load(schema)?, cannot_fail);
            contracts.declare(kind, contract);
        }
        for event in &self.emits {
            let mut contract = Contract::default();
            contract.writes = load(&event.schema)?;
            contracts.declare(&event.r#type, contract);
        }
        Ok(contracts)
    }
}
