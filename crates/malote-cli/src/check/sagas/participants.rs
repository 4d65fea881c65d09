//! Compares a document's commands, replies and topics with what the services declare.

use super::Report;
use crate::output::count;
use malote::topology::{Map, Route};
use malote_core::{internal::document::Document, saga::CommandType};
use std::collections::{BTreeMap, BTreeSet};

/// The topics to compare, by type.
pub type Topics = BTreeMap<String, Option<String>>;

/// Returns the commands that no service handles.
pub(super) fn check(document: &Document, topics: &Topics, map: &Map, report: &mut Report) -> Vec<String> {
    let (mut compared, mut unhandled) = (BTreeSet::new(), Vec::new());
    for types in document.commands() {
        let command = &types.command.name;
        let handlers = consumers(map, command);
        // other services may only observe the command
        let replying = Vec::from_iter(
            handlers.iter().filter(|(_, route)| route.emits.iter().any(|it| it.name == types.done.name)),
        );
        let Some((service, route)) = replying.first().copied().or(handlers.first()) else {
            super::add(&mut unhandled, command.clone());
            continue;
        };
        if let Some((other, _)) =
            replying.iter().find(|(other, its)| other != service && its.consumes == route.consumes)
        {
            report.error(
                command,
                other,
                format!("both {service} and {other} answer {command}, so it would be executed twice"),
            );
        }
        compare(&types, topics, service, route, report);
        compared.insert(command.clone());
    }
    report.checked(format!("participants of {}", count(compared.len() as u64, "command")));
    unhandled
}

pub(super) fn consumers<'m>(map: &'m Map, kind: &str) -> Vec<(&'m str, &'m Route)> {
    let routes =
        map.flow.services.iter().flat_map(|service| service.routes.iter().map(|route| (&*service.name, route)));
    routes.filter(|(_, route)| route.consumes.name == kind).collect()
}

fn compare(types: &CommandType, topics: &Topics, service: &str, route: &Route, report: &mut Report) {
    let command = &types.command.name;
    for event in route.emits.iter().chain([&route.consumes]) {
        if let Some(stated) = topics.get(&event.name).and_then(Option::as_ref).filter(|stated| **stated != event.topic)
        {
            let text = format!("{} has the topic {stated} here, but {} in {service}", event.name, event.topic);
            report.error(&event.name, service, text);
        }
    }
    let declared = Vec::from_iter(route.emits.iter().map(|event| event.name.as_str()));
    let actual = if declared.is_empty() { "nothing".to_owned() } else { declared.join(" or ") };
    let expected = Vec::from_iter(types.answers().map(|event| event.name.as_str()));
    let (is_done_declared, is_all_handled) =
        (declared.contains(&expected[0]), declared.iter().all(|kind| expected.contains(kind)));
    let mismatch = format!("{service} answers {command} with {actual}, but the saga expects {}", expected.join(" or "));
    if !is_done_declared || !is_all_handled {
        report.error(command, service, mismatch);
    } else if declared[0] != expected[0] {
        let text = format!("`done` and `refused` of {command} are swapped: {service} succeeds with {}", declared[0]);
        report.error(command, service, text);
    } else if declared.len() < expected.len() {
        report.warning(mismatch);
    }
}
