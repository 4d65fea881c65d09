//! The types that a sidecar delivers: those of its service's declaration, unless `types` or `commands` list them.

use super::{
    Documents,
    declared::{self, covers},
    sagas,
};
use crate::{
    input::files::Current,
    output::{CommandError, say},
    settings::{FILE, Settings, declaration::Declared, sidecar, subscription},
};
use malote::{
    EventType,
    topology::{ServiceTopology, Topology},
};
use malote_core::internal::{document::Document, pattern};
use std::collections::{BTreeSet, HashSet};

#[derive(Clone, Default)]
pub struct Delivery {
    /// The service's declaration, as it was read.
    pub source: Declared,
    /// The service's declaration, with all topics.
    pub declared: ServiceTopology,
    pub events: Vec<EventType>,
    pub commands: Vec<EventType>,
    /// The saga documents to store, with all topics.
    pub sagas: Vec<Document>,
    /// Declared subscriptions that `types` and `commands` omit.
    pub undelivered: Vec<EventType>,
    /// Other contradictions, each with its fix.
    pub contradictions: Vec<String>,
    /// The other services, which give types their default topics.
    others: Topology,
    /// The types that the other services answer, as far as their declarations are readable.
    pub foreign_commands: Vec<EventType>,
}

impl Delivery {
    pub fn resolve(settings: &Settings, name: &str, sidecar: &sidecar::Settings) -> Result<Self, CommandError> {
        let mut delivery = Self::of_declaration(settings, name)?;
        let (events, commands) = (parse("--type", &sidecar.types)?, parse("--command", &sidecar.commands)?);
        let mut place = format!("{FILE}: services.{name}");
        if !(events.is_empty() && commands.is_empty()) {
            place = "--type".into();
            delivery.replace(events, commands);
        }
        let literal = |it: &EventType| {
            Some(format!("{:?} is taken literally; {}", it.name, subscription::foreign_syntax(&it.name)?))
        };
        delivery.contradictions.splice(..0, Vec::from_iter(delivery.subscriptions().filter_map(literal)));
        if sidecar.to.is_some() {
            delivery.check_subscriptions().map_err(|why| CommandError::new(place, why))?;
        }
        Ok(delivery)
    }

    pub fn subscriptions(&self) -> impl Iterator<Item = &EventType> {
        self.events.iter().chain(&self.commands)
    }

    /// What its sagas consume and emit.
    pub fn coordinator(&self) -> ServiceTopology {
        let mut topology = ServiceTopology { name: self.source.name.clone(), ..ServiceTopology::default() };
        sagas::add(&mut topology, &self.sagas);
        topology
    }

    /// The subscriptions of an application's own declaration that the sidecar's settings lack.
    pub fn lacking(&self, live: &Declared) -> Vec<EventType> {
        let is_known = |event: &EventType| {
            let has_topic = live.types().any(|(kind, topic)| *kind == event.name && topic.is_some());
            let mut known = self.subscriptions().chain(&self.undelivered);
            known.any(|own| if has_topic { covers(own, event) } else { pattern::matches(&own.name, &event.name) })
        };
        let routes = declared::resolve(&self.others, std::slice::from_ref(live)).into_iter().flat_map(|own| own.routes);
        routes.map(|route| route.consumes).filter(|event| !is_known(event)).collect()
    }

    /// A message for each undelivered type.
    pub fn omissions(&self) -> impl Iterator<Item = String> {
        self.undelivered.iter().map(|EventType { name, topic }| {
            format!(
                "{name} on topic {topic} is declared, but not delivered; remove `types` and `commands` (--type, --command) \
                 from the sidecar, so that the declaration applies"
            )
        })
    }

    pub fn of_declaration(settings: &Settings, name: &str) -> Result<Self, CommandError> {
        let source = settings.declared(name).read(&Current)?.unwrap_or_default();
        let (mut listed, mut delivery) = (settings.topology(), Self { source, ..Self::default() });
        let Some(index) = listed.declared.iter().position(|service| service.name == name) else { return Ok(delivery) };
        listed.declared[index] = delivery.source.clone();
        let is_complete = read_others(&mut listed.declared, &delivery.source, settings.dev_directory.is_some());
        let own = &listed.declared[index];
        // a sidecar's image may lack the flow documents, which matters only for default topics
        let flows = Documents::of(&listed.flows).load(&Current).map(|map| map.flow).unwrap_or_else(|error| {
            let has_topic = |kind| listed.declared.iter().flat_map(|of| of.topics()).any(|(other, _)| other == kind);
            let unknown = own.types().find(|(kind, topic)| topic.is_none() && !has_topic(*kind));
            delivery.contradictions.extend(unknown.map(|(kind, _)| {
                format!("the topic of {kind} may be in a flow document that is unreadable ({error}); give it a `topic`")
            }));
            Topology::default()
        });
        let mut services = declared::resolve(&flows, &listed.declared);
        delivery.declared = services[index].clone();
        delivery.declared.mistakes.extend(own.saga_mistakes());
        if !delivery.declared.mistakes.is_empty() {
            return Err(CommandError::new(format!("{FILE}: services.{name}"), delivery.declared.mistakes.join(". ")));
        }
        delivery.events = delivery.declared.routes.iter().map(|route| route.consumes.clone()).collect();
        delivery.commands = delivery.events.split_off(own.consumes.iter().map(|it| it.r#type.iter().len()).sum());
        delivery.drop_invalid_emits();
        let mut documents = declared::documents(&flows, &listed.declared);
        services.iter_mut().zip(&documents).for_each(|(service, documents)| sagas::add(service, documents));
        let clashes = sagas::name_clashes(&services[index], services.iter().chain(&flows.services));
        if !clashes.is_empty() {
            return Err(CommandError::new(format!("{FILE}: services.{name}"), clashes.join(". ")));
        }
        services.swap_remove(index);
        delivery.sagas = documents.swap_remove(index);
        services.extend(flows.services);
        delivery.check_default_topics(own, &services);
        if is_complete {
            delivery.check_topics(&services);
        }
        for service in &services {
            // a flow document does not tell a participant from a handler that emits
            let declared = listed.declared.iter().find(|declared| declared.name == service.name);
            let routes = service.routes.iter().filter(|route| match declared {
                Some(declared) => declared
                    .answers
                    .iter()
                    .any(|command| command.r#type.iter().any(|kind| *kind == route.consumes.name)),
                None => !route.emits.is_empty(),
            });
            delivery.foreign_commands.extend(routes.map(|route| route.consumes.clone()));
        }
        delivery.others = Topology { services };
        Ok(delivery)
    }

    /// They are not refused, since the application may well publish.
    fn drop_invalid_emits(&mut self) {
        let responses = self.declared.routes.iter_mut().map(|route| &mut route.emits);
        for emits in responses.chain([&mut self.declared.emits]) {
            emits.retain(|event| {
                let mistake = match pattern::is_pattern(&event.name) {
                    true => Some(format!("`emits` has the pattern {}; list each type", event.name)),
                    false => subscription::check(event).err().map(|why| format!("in `emits`, {why}; set `topic`")),
                };
                self.contradictions.extend(mistake.clone());
                mistake.is_none()
            });
        }
    }

    /// Reports omitted topics for which the default would be a guess.
    fn check_default_topics(&mut self, own: &Declared, others: &[ServiceTopology]) {
        let used =
            || others.iter().flat_map(|of| of.all_emitted().chain(of.routes.iter().map(|route| &route.consumes)));
        for (kind, _) in own.types().filter(|(kind, _)| own.topics().all(|(named, _)| named != *kind)) {
            let topics = BTreeSet::from_iter(used().filter(|event| event.name == *kind).map(|event| &*event.topic));
            if topics.len() > 1 {
                self.contradictions
                    .push(format!("{kind} is on the topics {}; give it a `topic`", Vec::from_iter(topics).join(", ")));
            }
        }
        // a service that forwards a type would publish it into its own input
        let has_topic = |kind: &String| {
            own.saga_types.iter().any(|(other, _)| other == kind)
                || own.emits.iter().any(|it| it.topic.is_some() && it.r#type.iter().any(|name| name == kind))
        };
        let responses = self.declared.routes.iter_mut().flat_map(|route| &mut route.emits);
        for event in responses.chain(&mut self.declared.emits) {
            if event.topic != event.name && self.events.contains(event) && !has_topic(&event.name) {
                self.contradictions
                    .push(format!("{} is both consumed and emitted; give it a `topic` under `emits`", event.name));
                event.topic.clone_from(&event.name);
            }
        }
    }

    fn check_topics(&mut self, others: &[ServiceTopology]) {
        let coordinator = self.coordinator();
        let emitted = || {
            others
                .iter()
                .chain([&coordinator])
                .flat_map(|service| service.all_emitted().map(|event| (&service.name, event)))
        };
        for sent in &coordinator.emits {
            let services = others.iter().chain([&self.declared]);
            let routes = services.flat_map(|of| of.routes.iter().map(move |route| (&of.name, &route.consumes)));
            let readers = Vec::from_iter(routes.filter(|(_, read)| read.name == sent.name));
            if let Some((service, read)) = readers.first().filter(|_| readers.iter().all(|(_, read)| *read != sent)) {
                self.contradictions.push(format!(
                    "a saga sends {} on topic {}, but {service} reads it from {}; use one topic",
                    sent.name, sent.topic, read.topic
                ));
            }
        }
        let services = Vec::from_iter(others.iter().chain([&coordinator, &self.declared]));
        let lacks_handler = |event: &EventType| {
            let mut routes = services.iter().flat_map(|of| &of.routes);
            !routes.any(|route| route.consumes == *event) && !services.iter().any(|of| of.terminal.contains(event))
        };
        let replies = coordinator.routes.iter().map(|route| &route.consumes);
        for own in self.events.iter().chain(&self.commands).chain(replies).filter(|own| own.name != "*") {
            if emitted().map(|(_, event)| event).chain(self.declared.all_emitted()).any(|event| covers(own, event)) {
                continue;
            }
            let on_topic = emitted().map(|(_, event)| event).filter(|event| event.topic == own.topic);
            // a command is answered before and after a saga sends it, whereas a typo leaves another type without a handler
            let is_command = self.commands.contains(own);
            let on_topic = on_topic.filter(|event| !is_command || lacks_handler(event));
            if let Some((service, event)) = emitted().find(|(_, event)| pattern::matches(&own.name, &event.name)) {
                self.contradictions.push(format!(
                    "{} is consumed from topic {}, but {service} emits {} on {}; use one topic",
                    own.name, own.topic, event.name, event.topic
                ));
            } else if let Some(nearest) = on_topic.min_by_key(|event| strsim::osa_distance(&event.name, &own.name)) {
                self.contradictions.push(format!(
                    "no service emits {} on topic {}; did you mean {}? If not, add it to its publisher's `emits`",
                    own.name, own.topic, nearest.name
                ));
            }
        }
    }

    /// The lists take precedence, as in releases whose sidecar did not read the declaration.
    fn replace(&mut self, events: Vec<EventType>, commands: Vec<EventType>) {
        let is_listed =
            |own: &&EventType| events.iter().chain(&commands).any(|it| it.name == own.name || covers(it, own));
        self.undelivered = self.subscriptions().filter(|own| !is_listed(own)).cloned().collect();
        for (listed, declared, key) in [(&events, &self.events, "consumes"), (&commands, &self.commands, "answers")] {
            // a name with a comma may be the second reading of a list
            let is_declared =
                |it: &EventType| it.name.contains(',') || declared.iter().any(|own| covers(own, it) || covers(it, own));
            for EventType { name, topic } in
                listed.iter().filter(|it| !self.declared.routes.is_empty() && !is_declared(it))
            {
                let difference = match declared.iter().find(|own| own.name == *name) {
                    Some(own) => format!("but `{key}` has it on {}; give both the publisher's topic", own.topic),
                    None => format!("which is not under `{key}`; declare it there, or remove it"),
                };
                self.contradictions.push(format!("the sidecar delivers {name} on topic {topic}, {difference}"));
            }
        }
        (self.events, self.commands) = (events, commands);
    }

    fn check_subscriptions(&self) -> Result<(), String> {
        let mut keys = HashSet::new();
        self.subscriptions().try_for_each(|event| match keys.insert(pattern::key(event)) {
            true => subscription::check(event),
            false => Err(format!("{} is listed twice", event.name)),
        })
    }
}

/// Reads the other services' files, and returns whether all are readable. A sidecar's image may have only its own.
fn read_others(services: &mut [Declared], own: &Declared, is_dev: bool) -> bool {
    let mut unreadable = Vec::new();
    for service in services.iter_mut().filter(|service| service.name != own.name) {
        match service.read(&Current) {
            Ok(Some(read)) => *service = read,
            _ => unreadable.push(service.name.clone()),
        }
    }
    let has_topic = |kind: &String| services.iter().flat_map(Declared::topics).any(|(other, _)| other == kind);
    // `malote dev` waits for such a file
    if let Some(other) = unreadable.first().filter(|_| !is_dev)
        && let Some((kind, _)) = own.types().find(|(kind, topic)| topic.is_none() && !has_topic(kind))
    {
        say(&format!(
            "malote: warning: {} declares no topic for {kind}, and the declaration file of {other}, which may have one, is unreadable",
            own.name
        ));
    }
    unreadable.is_empty()
}

fn parse(option: &str, values: &[String]) -> Result<Vec<EventType>, CommandError> {
    let mut types = Vec::new();
    for value in values {
        let list = subscription::parse(value).map_err(|why| CommandError::new(option, why))?;
        // .NET names may share an assembly, which is then read as a type twice
        let may_repeat = value.contains(',') && value.contains(char::is_uppercase);
        let is_new =
            |event: &EventType| !(may_repeat && types.iter().any(|it| pattern::key(it) == pattern::key(event)));
        types.extend(Vec::from_iter(list.into_iter().filter(is_new)));
    }
    Ok(types)
}
