//! Lists the messages that a document exchanges with other services: their types, topics and fields.
//!
//! Suppose that an order's step sends "reserve" with `sku`, and reads `reply.hold`. If the stock service requires a
//! `quantity` too, or calls its result `hold_id`, the first order would fail. `written` and `read` list those fields,
//! so that `malote saga check` can compare them with the schemas that the services declare.
//!
//! A type's topic is the one stated under `messages`, else a default that the caller has set, else the type's name.

use super::{
    Document, Type,
    model::{End, Step},
    path::{Root, Segment},
    value::{Mapping, Value},
};
use crate::{event::EventType, saga::CommandType};
use std::collections::BTreeMap;

/// The fields of a message that one place in a document writes or reads.
#[derive(Clone, Debug)]
pub struct Payload {
    /// Such as `step "reserve"`.
    pub place: String,
    pub kind: String,
    pub fields: Vec<Field>,
}

#[derive(Clone, Debug, Default)]
pub struct Field {
    /// Empty for the whole payload.
    pub path: Vec<String>,
    pub kind: Type,
    /// Whether the document's path ends in `?`.
    pub is_optional: bool,
    /// Whether it is sent as null if its source is unset.
    pub is_nullable: bool,
    /// The JSON text of a constant.
    pub constant: Option<String>,
    /// All keys of an object that the document builds.
    pub members: Option<Vec<String>>,
}

impl Document {
    /// Every command, reply and end event, with its topic if `messages` states one.
    pub fn stated_topics(&self) -> BTreeMap<String, Option<String>> {
        let commands = self.commands();
        let exchanged =
            commands.iter().flat_map(|types| types.answers().chain([&types.command])).map(|event| &event.name);
        let kinds = exchanged.chain(self.model.on_end.values().map(|end| &end.publish));
        kinds.map(|kind| (kind.clone(), self.stated_topic(kind).cloned())).collect()
    }

    /// Sets the topics of the types for which `messages` states none. They are not part of the canonical form.
    pub fn with_default_topics(self, default_topics: BTreeMap<String, String>) -> Self {
        Self { default_topics, ..self }
    }

    pub fn default_topics(&self) -> &BTreeMap<String, String> {
        &self.default_topics
    }

    fn stated_topic(&self, kind: &str) -> Option<&String> {
        self.model.messages.get(kind)?.topic.as_ref()
    }

    pub(super) fn event_type(&self, kind: &str) -> EventType {
        let topic = self.stated_topic(kind).or(self.default_topics.get(kind)).map_or(kind, String::as_str);
        EventType { name: kind.to_owned(), topic: topic.to_owned() }
    }

    /// The parser has made sure that a command has `done`.
    pub(super) fn command_type(&self, kind: &str) -> CommandType {
        let [done, refused] = self.model.replies_to(kind);
        CommandType {
            command: self.event_type(kind),
            done: self.event_type(done.unwrap_or_default()),
            refused: refused.map(|refused| self.event_type(refused)),
        }
    }

    /// The command of each step and compensation.
    pub fn commands(&self) -> Vec<CommandType> {
        let kinds = self.model.steps().flat_map(Step::requests).filter_map(|request| request.command());
        kinds.map(|kind| self.command_type(kind)).collect()
    }

    /// The commands of function steps and of their compensations.
    pub fn function_commands(&self) -> Vec<CommandType> {
        self.functions().map(|function| self.command_type(function.command())).collect()
    }

    pub fn state_fields(&self) -> impl Iterator<Item = (&str, Type)> {
        self.model.state.iter().map(|(name, declared)| (name.as_str(), declared.kind))
    }

    /// Its commands and end events.
    pub fn written(&self) -> Vec<Payload> {
        let payload = |place: String, kind: &str, mapping: &Mapping| Payload {
            place,
            kind: kind.to_owned(),
            fields: self.written_fields(&[], mapping),
        };
        let mut payloads = Vec::new();
        for step in self.model.steps() {
            for request in step.requests() {
                payloads
                    .extend(request.command().map(|kind| payload(step.place(&step.request), kind, &request.fields)));
            }
        }
        for (at, end) in &self.model.on_end {
            let mut event = payload(at.place(), &end.publish, &end.fields);
            // the coordinator adds the status and the reason to this event; `fields[0]` describes the whole payload
            if let (End::Function, Some(members)) = (at, &mut event.fields[0].members) {
                members.extend(End::FIELDS.map(String::from));
            }
            payloads.push(event);
        }
        payloads.retain(|payload| !self.is_kept(&payload.kind));
        payloads
    }

    fn written_fields(&self, parent: &[String], mapping: &Mapping) -> Vec<Field> {
        let members = Some(mapping.0.keys().cloned().collect());
        let mut found = vec![Field { path: parent.to_vec(), kind: Type::Object, members, ..Field::default() }];
        for (name, value) in &mapping.0 {
            let path = Vec::from_iter(parent.iter().chain([name]).cloned());
            let kind = self.model.type_of(value).unwrap_or_default();
            let field = Field { path, kind, is_optional: value.is_optional(), ..Field::default() };
            match value {
                Value::Path(_) => found.push(field),
                Value::Nullable { .. } => found.push(Field { is_nullable: true, ..field }),
                Value::Constant { value } => found.push(Field { constant: Some(value.get().to_owned()), ..field }),
                Value::Object { fields } => found.extend(self.written_fields(&field.path, fields)),
            }
        }
        found
    }

    /// The replies and signals from which it reads fields.
    pub fn read(&self) -> Vec<Payload> {
        let mut payloads = Vec::new();
        for step in self.model.steps() {
            for (kind, update) in step.requests().flat_map(|request| self.model.replies(request)) {
                let fields = update.0.iter().flat_map(|(target, value)| self.read_fields(target, value)).collect();
                payloads.push(Payload { place: step.place(&step.request), kind: kind.to_owned(), fields });
            }
        }
        payloads.retain(|payload| !payload.fields.is_empty() && !self.is_kept(&payload.kind));
        payloads
    }

    /// Whether a type is a command or reply of a function that the service keeps for this older version. The schema
    /// that the service declares for that type describes another version, so it must not be compared with this one.
    fn is_kept(&self, kind: &str) -> bool {
        if !self.has_own_functions() {
            return false;
        }
        self.model.calls().any(|call| call.kind == kind || self.model.replies_to(call.kind).contains(&Some(kind)))
    }

    fn read_fields(&self, target: &str, value: &Value) -> Vec<Field> {
        let paths = value.paths().into_iter().filter(|path| path.root == Root::Reply);
        let fields = paths.map(|path| {
            // what follows `[part]` is known only at run time
            let known = path.segments.iter().take_while(|segment| **segment != Segment::Part);
            let names = Vec::from_iter(known.map(|segment| segment.key("").to_owned()));
            // only a value that is copied whole must have the type of its target
            let is_copied = value.is_copy() && names.len() == path.segments.len();
            let kind = if is_copied { self.model.type_of_field(target) } else { Type::Any };
            Field { path: names, kind, is_optional: path.is_optional, ..Field::default() }
        });
        fields.collect()
    }
}
