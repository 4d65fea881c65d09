//! Whether the services fit together, for `malote map` and `malote check`.

mod wording;

use crate::{
    input::files::Current,
    output::CommandError,
    settings,
    topology::{Documents, delivery::Delivery},
};
use malote::topology::{Map, Reaction, Route, ServiceTopology, TopologyError};

pub struct Review {
    pub errors: Vec<String>,
    pub advice: Vec<Remark>,
    pub warnings: Vec<Remark>,
}

pub struct Remark {
    pub text: String,
    /// Whether a strict setting makes it fail the check.
    pub is_refused: bool,
}

impl Review {
    /// `is_strict` refuses a flow without a failure path or a deadline.
    pub fn of(documents: &Documents, map: &Map, is_strict: bool) -> Result<Self, CommandError> {
        let remarks =
            |texts: Vec<String>, is_refused| Vec::from_iter(texts.into_iter().map(|text| Remark { text, is_refused }));
        let contradictions = if documents.settings.is_some() { contradictions(settings::get()?) } else { Vec::new() };
        let mut errors = Vec::new();
        let mut warnings = remarks(contradictions, settings::is_strict_mode());
        if documents.settings.is_some() {
            warnings.extend(remarks(unused_formats(settings::get()?, map), false));
        }
        for error in map.check() {
            match documents.settings.as_ref().and_then(|_| foreign_program(map, &error)) {
                Some(text) => warnings.push(Remark { text, is_refused: false }),
                None => errors.push(wording::error(&error)),
            }
        }
        Ok(Self {
            errors,
            advice: remarks(wording::advice(map), is_strict)
                .into_iter()
                .chain(remarks(wording::order_advice(map), false))
                .collect(),
            warnings,
        })
    }

    /// Makes a warning of each command that no declared saga sends: its handler is deployed before a version, and removed after
    /// it. A typo still leaves the saga's command without a handler.
    pub fn allow_unsent_commands(mut self, map: &Map) -> Result<Self, CommandError> {
        for service in &map.flow.services {
            let (name, unsent) = (&service.name, unsent_commands(map, service)?);
            for route in &unsent {
                let command = &route.consumes.name;
                let mut allowed = vec![TopologyError::Unemitted { service: name.clone(), event: command.clone() }];
                for reply in &route.emits {
                    if service.routes.iter().all(|other| unsent.contains(&other) || !other.emits.contains(reply)) {
                        allowed.push(TopologyError::Unconsumed { service: name.clone(), event: reply.name.clone() });
                    }
                }
                self.errors.retain(|error| allowed.iter().all(|it| wording::error(it) != *error));
                let text = format!("{name} answers {command}, which no declared saga sends");
                self.warnings.push(Remark { text, is_refused: false });
            }
        }
        Ok(self)
    }

    pub fn passes(&self) -> bool {
        self.errors.is_empty() && self.advice.iter().chain(&self.warnings).all(|remark| !remark.is_refused)
    }
}

/// A topic has a format because another program writes or reads it, so a type without a declared publisher or consumer is no error
/// there.
fn foreign_program(map: &Map, error: &TopologyError) -> Option<String> {
    let declared = |service: &str| map.flow.services.iter().find(|it| it.name == service);
    let (topic, text) = match error {
        TopologyError::Unemitted { service, event } => {
            let topic = &declared(service)?.routes.iter().find(|route| route.consumes.name == *event)?.consumes.topic;
            (topic, format!("{service} consumes {event} on {topic} from an undeclared program"))
        }
        TopologyError::Unconsumed { service, event } => {
            let topic = &declared(service)?.all_emitted().find(|emitted| emitted.name == *event)?.topic;
            (topic, format!("{service} emits {event} on {topic} for an undeclared program"))
        }
        _ => return None,
    };
    settings::get()
        .ok()?
        .topics
        .contains_key(topic)
        .then(|| format!("{text}, so its name and contract are not checked"))
}

fn unused_formats(settings: &settings::Settings, map: &Map) -> Vec<String> {
    let used = Vec::from_iter(map.flow.services.iter().flat_map(|of| [of.topics(), of.emitted_topics()].concat()));
    let unused = settings.topics.keys().filter(|topic| !used.contains(topic));
    unused
        .map(|topic| {
            format!("{}: no service declares the topic {topic}, so its format may have no effect", settings::FILE)
        })
        .collect()
}

fn unsent_commands<'m>(map: &Map, service: &'m ServiceTopology) -> Result<Vec<&'m Route>, CommandError> {
    let declared = match settings::get()?.topology().declared.into_iter().find(|it| it.name == service.name) {
        Some(declared) => declared.read(&Current)?,
        None => None,
    };
    let is_command = |route: &Route| match &declared {
        Some(declared) => declared.answers.iter().any(|it| it.r#type.iter().any(|kind| *kind == route.consumes.name)),
        // a flow document does not tell a participant from a handler that emits, so the topic decides
        None => {
            let mut steps = map.flow.sagas().flat_map(|(_, saga)| &saga.steps);
            route.by != Reaction::Saga
                && !route.emits.is_empty()
                && steps.any(|step| step.is_remote() && step.asks.command.topic == route.consumes.topic)
        }
    };
    let unsent = service.routes.iter().filter(|route| !map.has_publisher(&service.name, &route.consumes.name));
    Ok(unsent.filter(|route| is_command(route)).collect())
}

/// Compares each sidecar's section with its service's declaration.
fn contradictions(settings: &settings::Settings) -> Vec<String> {
    let sidecars = settings.services.iter().filter_map(|(name, service)| Some((name, service.sidecar.as_ref()?)));
    let found = sidecars.flat_map(|(name, sidecar)| match Delivery::resolve(settings, name, sidecar) {
        Ok(delivery) => {
            let all = delivery.omissions().chain(delivery.contradictions.clone());
            all.map(|why| format!("{}: services.{name}: {why}", settings::FILE)).collect()
        }
        Err(error) => vec![error.to_string()],
    });
    found.collect()
}
