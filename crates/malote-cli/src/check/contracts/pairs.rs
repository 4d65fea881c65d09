//! Pairs each consumer with the producers of its events, as they are and as they were.

use super::{
    finding::{Finding, Severity, Subject},
    history::Version,
    report::Report,
    routes::{self, is_internal, stem},
};
use crate::{
    output::CommandError,
    schema::{self, Difference, History, Problem, Schema},
};
use malote::topology::{Map, Reaction, ServiceTopology};
use serde_json::Value;
use std::{
    collections::{BTreeSet, HashMap, HashSet},
    rc::Rc,
};

pub struct Checker<'m> {
    pub map: &'m Map,
    /// The version that is being replaced, then earlier ones.
    history: &'m [Version],
    pub report: Report,
    /// By their text.
    schemas: HashMap<String, Result<Rc<Schema>, String>>,
    /// The consumers, events and earlier schemas that were compared.
    compared: HashSet<(String, String, String)>,
}

pub fn consumes(service: &ServiceTopology, event: &str) -> bool {
    service.routes.iter().any(|route| route.consumes.name == event)
}

fn consumed(map: &Map) -> impl Iterator<Item = (&str, &str)> {
    let routes =
        map.flow.services.iter().flat_map(|service| service.routes.iter().map(move |route| (&*service.name, route)));
    let routes = routes.filter(move |(service, route)| route.by != Reaction::Saga || !has_documents(map, service));
    routes.map(|(service, route)| (service, &*route.consumes.name)).filter(|(_, event)| !is_internal(event))
}

/// Saga documents have no schemas. `malote saga check` compares their fields with the participants' schemas instead.
fn has_documents(map: &Map, service: &str) -> bool {
    let is_declared = crate::settings::get().is_ok_and(|settings| settings.service(service).is_declared());
    is_declared && map.flow.sagas().any(|(name, _)| name == service)
}

fn is_sent_by_document(map: &Map, service: &str, event: &str) -> bool {
    let routes = map.flow.services.iter().filter(|of| of.name == service).flat_map(|of| &of.routes);
    let mut responses = routes.filter(|route| route.by != Reaction::Saga).flat_map(|route| &route.emits);
    let is_listed =
        map.contracts.get(service).is_some_and(|contracts| contracts.get(event).is_some_and(|of| of.writes.is_some()));
    has_documents(map, service) && !is_listed && responses.all(|response| response.name != event)
}

fn producers<'m>(map: &'m Map, event: &str) -> impl Iterator<Item = &'m str> {
    let emitting =
        map.flow.services.iter().filter(move |service| service.all_emitted().any(|emitted| emitted.name == event));
    emitting.map(|service| &*service.name)
}

fn writes<'m>(map: &'m Map, service: &str, event: &str) -> Option<&'m Value> {
    let contract = map.contracts.get(service)?.get(event)?;
    contract.writes.as_ref().or(contract.schema.as_ref())
}

fn reads<'m>(map: &'m Map, service: &str, event: &str) -> Option<&'m Value> {
    let contract = map.contracts.get(service)?.get(event)?;
    contract.reads.as_ref().or(contract.schema.as_ref())
}

/// A payload without a dropped field is valid, but a known consumer relied on the field.
fn breaks(difference: &Difference) -> bool {
    !difference.is_compatible() || difference.problem == Problem::Dropped
}

fn no_schema(subject: Subject, services: &str) -> Finding {
    let advice = "Derive `JsonSchema` with malote's feature `schemars`, add `schemas!()` to a hand-written `impl Event`, and export \
                  the flow document again. For another language, name a schema file in malote.toml, or set `declaration`.";
    Finding::error("no-schema", subject, format!("{services} declares no schema for it"), advice.to_owned())
}

impl<'m> Checker<'m> {
    /// Fails if a schema is malformed.
    pub fn new(map: &'m Map, history: &'m [Version]) -> Result<Self, CommandError> {
        let mut names = BTreeSet::new();
        if let Some(twice) = map.flow.services.iter().find(|service| !names.insert(&service.name)) {
            return Err(CommandError::new(
                &twice.name,
                "two services have this name; for an earlier version, use --against",
            ));
        }
        let mut checker =
            Self { map, history, report: Report::default(), schemas: HashMap::new(), compared: HashSet::new() };
        for (service, contracts) in &map.contracts {
            for (event, contract) in contracts.iter() {
                for document in [&contract.schema, &contract.writes, &contract.reads].into_iter().flatten() {
                    checker
                        .parse(document)
                        .map_err(|why| CommandError::new(format!("{service}'s schema of {event}"), why))?;
                }
            }
        }
        Ok(checker)
    }

    fn parse(&mut self, document: &Value) -> Result<Rc<Schema>, String> {
        self.schemas.entry(document.to_string()).or_insert_with(|| Schema::new(document).map(Rc::new)).clone()
    }

    fn schema(&mut self, document: Option<&Value>) -> Option<Rc<Schema>> {
        self.parse(document?).ok()
    }

    /// The schema with which a consumer reads an event now.
    pub fn reader(&mut self, consumer: &str, event: &str) -> Option<Rc<Schema>> {
        self.schema(reads(self.map, consumer, event))
    }

    /// Compares two schemas of a subject, knowing its earlier ones.
    fn differences(&mut self, writer: &Schema, reader: &Schema, of: &Subject) -> Vec<Difference> {
        let documents = self
            .history
            .iter()
            .map(|it| (writes(&it.map, &of.producer, &of.event), reads(&it.map, &of.consumer, &of.event)));
        let mut documents: Vec<_> = documents.collect();
        documents.dedup();
        let pairs: Vec<_> =
            documents.into_iter().filter_map(|(writer, reader)| self.schema(writer).zip(self.schema(reader))).collect();
        let maps = [self.map].into_iter().chain(self.history.iter().map(|version| &version.map));
        let mut written: Vec<_> =
            maps.flat_map(|map| producers(map, &of.event).map(move |name| writes(map, name, &of.event))).collect();
        written.dedup();
        let writers: Vec<_> = written.into_iter().filter_map(|writer| self.schema(writer)).collect();
        let pairs = pairs.iter().map(|(writer, reader)| (&**writer, &**reader)).collect();
        schema::compare(writer, reader, &History { pairs, writers: writers.iter().map(Rc::as_ref).collect() })
    }

    pub fn run(&mut self) {
        for consumer in &self.map.flow.services {
            routes::check(self.map, consumer, &mut self.report.findings);
        }
        self.current();
        self.history.iter().for_each(|version| self.earlier(version));
    }

    /// Checks the services as they are.
    fn current(&mut self) {
        let (map, deployed) = (self.map, self.history.first());
        for (consumer, event) in consumed(map) {
            for producer in producers(map, event) {
                let subject = Subject::new(event, consumer, producer);
                if is_sent_by_document(map, producer, event) {
                    let advice =
                        "If a saga document sends it, run `malote check`, which compares its fields.".to_owned();
                    let finding =
                        Finding::error("no-schema", subject, format!("{producer} declares no schema for it"), advice);
                    self.report.findings.push(Finding { severity: Severity::Note, ..finding });
                    continue;
                }
                let written = writes(map, producer, event);
                let (writer, reader) = match (self.schema(written), self.reader(consumer, event)) {
                    (Some(writer), Some(reader)) => (writer, reader),
                    (writer, _) => {
                        self.report
                            .findings
                            .push(no_schema(subject, if writer.is_none() { producer } else { consumer }));
                        continue;
                    }
                };
                self.compared.extend(written.map(|schema| (consumer.to_owned(), event.to_owned(), schema.to_string())));
                self.report.checked.pairs += 1;
                let differences = self.differences(&writer, &reader, &subject);
                if let Some(deployed) = deployed.filter(|_| !differences.iter().any(breaks)) {
                    self.rollout(&writer, &subject, deployed);
                }
                for difference in differences {
                    let severity = if breaks(&difference) { Severity::Error } else { Severity::Note };
                    self.report.findings.push(Finding { severity, ..Finding::of(difference, subject.clone()) });
                }
            }
        }
    }

    /// Notes that a producer's change needs its consumer's change to be deployed first.
    fn rollout(&mut self, writer: &Schema, subject: &Subject, deployed: &Version) {
        let Subject { event, consumer, producer, .. } = subject;
        let Some(service) = deployed.map.flow.services.iter().find(|service| service.name == *consumer) else { return };
        let is_unchanged = writes(&deployed.map, producer, event) == writes(self.map, producer, event);
        let why = if is_unchanged {
            None
        } else if consumes(service, event) {
            let reader = self.schema(reads(&deployed.map, consumer, event));
            let differences = reader.map(|reader| self.differences(writer, &reader, subject));
            let first = differences.into_iter().flatten().find(breaks);
            first.map(|difference| Finding::of(difference, Subject::default()).message)
        } else {
            let has_other_version = service.routes.iter().any(|route| stem(&route.consumes.name) == stem(event));
            has_other_version.then(|| "it handles only another version".to_owned())
        };
        let Some(why) = why else { return };
        let message = format!("{consumer} at {} does not fit it: {why}", deployed.name);
        let advice = match producer == consumer {
            true => "Release the change in reading first, and the change in writing after it.".to_owned(),
            false => format!("Deploy {consumer} before {producer}."),
        };
        self.report
            .findings
            .push(Finding { severity: Severity::Note, ..Finding::error("order", subject.clone(), message, advice) });
    }

    /// Checks the consumers as they are against what the producers of an earlier version wrote.
    fn earlier(&mut self, version: &Version) {
        let (map, old) = (self.map, &version.map);
        self.report.checked.earlier_versions += 1;
        let at = |event, consumer, producer| Subject {
            revision: version.name.clone(),
            ..Subject::new(event, consumer, producer)
        };
        for (consumer, event) in consumed(old) {
            let service = map.flow.services.iter().find(|service| service.name == consumer);
            if let (Some(service), Some(producer)) = (service, producers(old, event).next())
                && !consumes(service, event)
            {
                let message = format!(
                    "{consumer} no longer handles it, so the remaining events would be skipped or become dead letters"
                );
                let advice = "Keep a handler or a conversion for it. Once none are left, limit the history with \
                              --since, or waive this.";
                self.report.add_new(Finding::error(
                    "not-handled",
                    at(event, consumer, producer),
                    message,
                    advice.to_owned(),
                ));
            }
        }
        for (consumer, event) in consumed(map) {
            for producer in producers(old, event) {
                let subject = at(event, consumer, producer);
                let written = writes(old, producer, event);
                if !self.compared.insert((
                    consumer.to_owned(),
                    event.to_owned(),
                    written.map(Value::to_string).unwrap_or_default(),
                )) {
                    continue;
                }
                match (self.schema(written), self.reader(consumer, event)) {
                    (None, _) => self.report.unchecked_earlier.extend([event.to_owned()]),
                    (_, None) if producers(map, event).next().is_some() => {}
                    (_, None) => self.report.add_new(no_schema(subject, consumer)),
                    (Some(writer), Some(reader)) => {
                        let differences = self.differences(&writer, &reader, &subject);
                        for difference in differences.into_iter().filter(|difference| !difference.is_compatible()) {
                            self.report.add_new(Finding::of(difference, subject.clone()));
                        }
                    }
                }
            }
        }
    }
}
