//! Checks the messages that wait in a database against the schemas that are going to read them.

use super::{
    finding::{Finding, Severity, Subject, named},
    pairs::{Checker, consumes},
    report::Report,
    routes::is_internal,
    unfinished::Sagas,
};
use crate::{
    check::findings,
    connect::store::{Store, Url},
    output::{CommandError, count},
    settings::model::Waiver,
};
use malote::StoreError;
use malote_core::{
    GivenUpBy, from_json,
    internal::{InternalStore, StoredRecord, diagnosis::Kind, document::Document},
    wire,
};
use serde_json::Value;
use std::collections::BTreeMap;

/// Messages per query; each may have a megabyte.
const PAGE: u32 = 200;
/// How many messages a finding names.
const NAMED: usize = 3;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Table {
    Scheduled,
    Parked,
    Dead,
}

/// Messages that fail for one reason.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Group {
    event: String,
    consumer: String,
    table: Table,
    field: String,
    why: String,
}

struct Scan<'c, 'm> {
    checker: &'c mut Checker<'m>,
    /// How many messages each group has, and the names of the first.
    groups: BTreeMap<Group, (u64, Vec<String>)>,
    /// Records that no release can read.
    not_events: u64,
}

/// What a database has, and what is wrong with it.
#[derive(Default)]
pub struct Scanned {
    pub findings: Vec<Finding>,
    /// What was not checked, and why.
    pub notes: Vec<String>,
    /// Why its sagas could not be read.
    pub unreadable: Option<String>,
    pub sagas: Sagas,
}

/// `declared` has the saga documents that are about to be deployed. The tables may be those of the earlier release.
pub async fn scan(
    checker: &mut Checker<'_>,
    declared: &[Document],
    name: &str,
    url: &Url,
    store: &Store,
) -> Result<Scanned, CommandError> {
    let mut scan = Scan { checker, groups: BTreeMap::new(), not_events: 0 };
    let scanned = match store.inspect().internal() {
        Some(internal) => scan.all(internal).await.map_err(|error| url.explained(&error)),
        None => Err("its messages cannot be read".to_owned()),
    };
    scanned.map_err(|why| CommandError::new(name, why))?;
    let Scan { groups, not_events, .. } = scan;
    let findings = groups.into_iter().map(|(group, (count, names))| group.finding(name, count, &names)).collect();
    let mut scanned = Scanned { findings, ..Scanned::default() };
    if not_events > 0 {
        let records = count(not_events, "stored record");
        scanned.notes.push(format!("not checked in {name}, because erased or not an event: {records}"));
    }
    match Box::pin(Sagas::read(store)).await {
        Ok(sagas) => {
            sagas.check(checker.map, declared, name, &mut scanned);
            scanned.sagas = sagas;
        }
        Err(why) => scanned.unreadable = Some(format!("the sagas in {name} cannot be read: {why}")),
    }
    checker.report.checked.databases += 1;
    checker.report.checked.saga_versions += scanned.sagas.unfinished.len() as u64;
    Ok(scanned)
}

impl Scanned {
    /// Stores the result for `malote status`, if the role may write.
    pub async fn remember(&self, name: &str, url: &Url, waivers: &[Waiver]) {
        let (found, is_complete) = (summaries(&self.findings, waivers), self.unreadable.is_none());
        Box::pin(findings::store(name, url, Kind::ContractViolation, &found, &|_| is_complete)).await;
    }
}

/// For `malote status`: the first error that is not waived, and the number of all.
fn summaries(found: &[Finding], waivers: &[Waiver]) -> BTreeMap<String, String> {
    let mut report = Report { findings: found.to_vec(), ..Report::default() };
    report.waive(waivers);
    report.findings.retain(|finding| finding.severity == Severity::Error);
    let errors = count(report.findings.len() as u64, "error");
    BTreeMap::from_iter(report.findings.first().map(|Finding { subject, message, .. }| {
        (
            "stored".to_owned(),
            format!("the last contract check had {errors}, the first for {}: {message}", subject.event),
        )
    }))
}

impl Scan<'_, '_> {
    async fn all(&mut self, store: &dyn InternalStore) -> Result<(), StoreError> {
        let mut after = None;
        loop {
            let page = store.scheduled_payloads(after, PAGE).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.id);
            page.iter()
                .for_each(|row| self.message(Table::Scheduled, None, &row.kind, &row.payload, &row.id.to_string()));
        }
        for table in [Table::Parked, Table::Dead] {
            let mut after = i64::MIN;
            loop {
                let page = if table == Table::Dead {
                    store.dead_records(after, PAGE)
                } else {
                    store.parked_records(after, PAGE)
                };
                let page = page.await?;
                let Some(last) = page.last() else { break };
                after = last.n;
                page.iter().for_each(|row| self.record(table, row));
            }
        }
        Ok(())
    }

    fn record(&mut self, table: Table, row: &StoredRecord) {
        let Ok(envelope) = wire::decode(&row.topic, &row.record) else { return self.not_events += 1 };
        let consumer = match row.by.parse() {
            Ok(GivenUpBy::Consumer(consumer)) => Some(consumer),
            _ => None,
        };
        let name = if table == Table::Dead { format!("#{}", row.n) } else { row.what.clone() };
        self.message(table, consumer.as_deref(), &envelope.kind, &envelope.payload, &name);
    }

    /// Checks a message for its consumer; one that is not published yet, for all consumers of its type.
    fn message(&mut self, table: Table, consumer: Option<&str>, event: &str, payload: &[u8], name: &str) {
        if is_internal(event) {
            return;
        }
        self.checker.report.checked.stored_messages += 1;
        let services = &self.checker.map.flow.services;
        // a sidecar's coordinator is a consumer of its own
        let is_known = |name: &str| services.iter().any(|service| service.name == name);
        let consumer = consumer.map(|name| name.strip_suffix(".sagas").filter(|_| !is_known(name)).unwrap_or(name));
        let readers = services
            .iter()
            .filter(|service| consumer.is_none_or(|name| service.name == name) && consumes(service, event));
        let mut failures: Vec<_> =
            readers.map(|service| (&*service.name, self.rejection(&service.name, event, payload))).collect();
        let is_terminal =
            || services.iter().flat_map(|service| &service.terminal).any(|terminal| terminal.name == event);
        let unhandled = match consumer {
            _ if !failures.is_empty() => None,
            None => (!is_terminal()).then_some("no service handles this type"),
            Some(name) if is_known(name) => Some("the consumer no longer handles this type"),
            Some(_) => Some("no flow document describes this consumer"),
        };
        failures.push((consumer.unwrap_or_default(), unhandled.map(|why| (String::new(), why.to_owned()))));
        for (consumer, (field, why)) in
            failures.into_iter().filter_map(|(consumer, failure)| Some((consumer, failure?)))
        {
            let group = Group { event: event.to_owned(), consumer: consumer.to_owned(), table, field, why };
            let (count, names) = self.groups.entry(group).or_default();
            *count += 1;
            names.extend((names.len() < NAMED).then(|| name.to_owned()));
        }
    }

    fn rejection(&mut self, consumer: &str, event: &str, payload: &[u8]) -> Option<(String, String)> {
        let Some(reader) = self.checker.reader(consumer, event) else {
            return Some((String::new(), "the consumer declares no schema, so this cannot be decided".to_owned()));
        };
        let rejection = match from_json::<Value>(payload) {
            // as for handlers, no data is null or an empty object
            Ok(null) if payload.is_empty() => {
                reader.rejection(&null).and(reader.rejection(&Value::Object(Default::default())))
            }
            Ok(payload) => reader.rejection(&payload),
            Err(_) => Some((String::new(), "is not JSON".to_owned())),
        };
        rejection.map(|(field, why)| (field.clone(), format!("{} {why}", named(&field))))
    }
}

impl Group {
    fn finding(self, database: &str, number: u64, names: &[String]) -> Finding {
        let (noun, advice) = match self.table {
            Table::Scheduled => ("scheduled message", "keep the current release until they are handled"),
            Table::Parked => ("parked message", "keep the current release until they are handled"),
            Table::Dead => ("dead letter", "redrive or discard them first"),
        };
        let more = if number > names.len() as u64 { ", …" } else { "" };
        let message = format!("{} in {database} ({}{more}): {}", count(number, noun), names.join(", "), self.why);
        let advice =
            format!("Let the new release read them, with a default or a handler for their version, or {advice}.");
        let subject = Subject { event: self.event, consumer: self.consumer, ..Subject::default() };
        Finding { field: self.field, ..Finding::error("stored", subject, message, advice) }
    }
}
