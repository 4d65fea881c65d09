//! Applies what a service declares about its topics to the relay of its outbox table.

use crate::{
    connect::sources,
    output::CommandError,
    settings::{self, relay::Settings},
};
use malote::EventType;
use malote_core::internal::pattern;

/// Changes nothing unless the service emits to a topic with a format. Other programs read such a topic, and expect the rows as their
/// previous relay has sent them.
pub fn apply(service: &str, settings: &mut Settings) -> Result<(), CommandError> {
    let declared = declared_routes(service)?;
    if declared.is_empty() {
        return Ok(());
    }
    let routed = declared.iter().chain(&settings.routes).map(|(_, topic)| topic);
    settings.known_topics = routed.chain(&settings.topic).cloned().collect();
    if settings.names_topics() {
        return Ok(());
    }
    settings.requires_route = true;
    let given_routes = settings.routes.clone();
    for (kind, topic) in &declared {
        let is_given = given_routes.iter().any(|(given, _)| pattern::matches(given, kind));
        let is_ambiguous = declared.iter().any(|(other, its_topic)| other == kind && its_topic != topic);
        if !is_given && !is_ambiguous {
            settings.routes.push((kind.clone(), topic.clone()));
        }
    }
    Ok(())
}

/// The topic that a service declares for each of its types and their names in a format; none unless one of these topics has a format.
/// A table's rows would otherwise go to a topic of their type's name, which the format's other programs do not read.
fn declared_routes(service: &str) -> Result<Vec<(String, String)>, CommandError> {
    let formats = &settings::get()?.topics;
    if formats.is_empty() {
        return Ok(Vec::new());
    }
    let services = sources::topology()?.services.into_iter().filter(|declared| declared.name == service);
    let emitted = Vec::from_iter(services.flat_map(|of| Vec::from_iter(of.all_emitted().cloned())));
    if !emitted.iter().any(|event| formats.contains_key(&event.topic)) {
        return Ok(Vec::new());
    }
    let mut routes = Vec::new();
    for EventType { name, topic } in emitted {
        if let Some(section) = formats.get(&topic) {
            routes.extend(section.record_format().foreign_names(&name).map(|other| (other.to_owned(), topic.clone())));
        }
        routes.push((name, topic));
    }
    Ok(routes)
}
