//! Services in other languages, as `malote.toml` declares them.
//!
//! ```toml
//! [services.risk]
//! consumes = [{ type = "payment.received.v1", schema = "risk/received.json", emits = ["payment.scored.v1"] }]
//! emits = [{ type = "payment.scored.v1", schema = "risk/scored.json" }]
//! answers = [{ type = "limit.reserve.v1", done = "limit.reserved.v1", refused = "limit.refused.v1" }]
//! ```

use super::schema_file;
use crate::{CommandError, files::Files, settings};
use malote::{
    EventType,
    topology::{Contract, Contracts, Map, Reaction, Route, ServiceTopology},
};
use serde::Deserialize;
use std::{collections::HashMap, path::PathBuf};

pub struct Declared {
    pub name: String,
    /// Where the paths of schemas start.
    pub folder: PathBuf,
    pub consumes: Vec<Consumed>,
    pub emits: Vec<Emitted>,
    pub answers: Vec<Answer>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table such as { type = \"order.placed.v1\", schema = \"placed.json\" }")]
pub struct Consumed {
    r#type: String,
    topic: Option<String>,
    schema: Option<String>,
    /// The types that the service may emit in response.
    #[serde(default)]
    emits: Vec<String>,
    #[serde(default)]
    cannot_fail: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table such as { type = \"order.placed.v1\", schema = \"placed.json\" }")]
pub struct Emitted {
    r#type: String,
    topic: Option<String>,
    schema: Option<String>,
    /// Whether it needs no consumer.
    #[serde(default)]
    terminal: bool,
}

/// A saga's command, and the types of its replies.
#[derive(Deserialize)]
#[serde(
    deny_unknown_fields,
    expecting = "a table such as { type = \"stock.reserve.v1\", done = \"stock.reserved.v1\" }"
)]
pub struct Answer {
    r#type: String,
    topic: Option<String>,
    schema: Option<String>,
    done: String,
    refused: Option<String>,
}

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
