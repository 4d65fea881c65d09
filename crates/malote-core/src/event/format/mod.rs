//! Topics whose records are not CloudEvents. A [`RecordFormat`] says where their type and ID are.
//!
//! A record is mapped once, when it is received, to a record in malote's own [wire format](super::wire). That one is parked or becomes
//! a dead letter, so its identity never has to be computed again.

mod comparison;
mod copies;
mod headers;
mod mapping;
mod proposal;
mod recent;
#[cfg(test)]
mod tests;
mod values;

pub use comparison::{
    Timestamps, differences, is_incidental, misreadings, missing_ids, missing_order, reply_partitions, total_order,
};
pub use copies::{OTHER_TOPIC, label, map_as_on, with_identity_of_original};
pub use mapping::{
    ADDED_HEADER, COPIED_HEADERS, FORWARDED, Mapped, MappedRecord, cloud_event_type, forwarded_from,
    has_copied_headers, is_foreign, is_saga_message, may_be_plain, topic_source,
};
pub use proposal::propose;
pub use recent::{Contradiction, RecentRecords};
pub use values::is_encoded_key;

use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt};

/// Where the records of a topic have their type and ID, if other programs write or read them.
///
/// ```
/// # use malote_core::RecordFormat;
/// let outbox = RecordFormat::debezium().type_header("eventType");
/// let spring = RecordFormat::spring().map_type("com.shop.OrderPlaced", "order.placed.v1");
/// let own = RecordFormat::plain().type_field("type").id_field("meta.event_id").skip_tombstones();
/// ```
///
/// Without an ID, a record is identified by its position, time and content. It then takes effect once, but a producer's duplicates
/// are not detected.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecordFormat {
    values: Values,
    #[serde(rename = "type")]
    kind: TypeSource,
    types: BTreeMap<String, String>,
    id: Option<Location>,
    tombstones: Tombstones,
}

/// The formats of topics, by name.
pub type Formats = BTreeMap<String, RecordFormat>;

/// What a record's value is, unless the record is a CloudEvent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Values {
    /// An error.
    Unreadable,
    /// The payload.
    Plain,
    /// The payload as a converter of Kafka Connect writes it. So are the key and the headers.
    Connect,
}

/// A part of a record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Location {
    Header(String),
    /// Of the record's whole value; dots lead into nested objects.
    Field(String),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum TypeSource {
    Topic,
    Fixed(String),
    At(Location),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Tombstones {
    Unreadable,
    Skip,
    /// As a message of this type.
    Deliver(String),
}

impl RecordFormat {
    /// A record's value is the payload. Its type is the topic's name, and it has no ID.
    pub fn plain() -> Self {
        Self {
            values: Values::Plain,
            kind: TypeSource::Topic,
            types: BTreeMap::new(),
            id: None,
            tombstones: Tombstones::Unreadable,
        }
    }

    /// Debezium's outbox router: the ID is in the header `id`. Keys and values may be in the envelope of Kafka Connect's JSON
    /// converter, or be JSON strings. The type is the topic's name, because the router sends none by default.
    pub fn debezium() -> Self {
        Self { values: Values::Connect, ..Self::plain() }.id_header("id")
    }

    /// Spring Kafka's JSON serializer: the type is in the header `__TypeId__`.
    pub fn spring() -> Self {
        Self::plain().type_header("__TypeId__")
    }

    /// CloudEvents, as on a topic without a format. Start from it to say only what becomes of tombstones.
    pub fn cloud_events() -> Self {
        Self { values: Values::Unreadable, ..Self::plain() }
    }

    /// Gives every record this type.
    #[must_use]
    pub fn fixed_type(self, name: impl Into<String>) -> Self {
        Self { kind: TypeSource::Fixed(name.into()), ..self }
    }

    /// Takes the type from this header, whose name may have any case.
    #[must_use]
    pub fn type_header(self, name: impl Into<String>) -> Self {
        Self { kind: TypeSource::At(Location::Header(name.into())), ..self }
    }

    /// Takes the type from this field of the record's JSON value, such as `type` or `meta.type`. The value of a structured
    /// CloudEvent is the whole event, so the fields of its payload begin with `data.`.
    #[must_use]
    pub fn type_field(self, path: impl Into<String>) -> Self {
        Self { kind: TypeSource::At(Location::Field(path.into())), ..self }
    }

    /// Gives the records of type `name`, such as a Java class, the type `to` instead.
    #[must_use]
    pub fn map_type(mut self, name: impl Into<String>, to: impl Into<String>) -> Self {
        self.types.insert(name.into(), to.into());
        self
    }

    /// Takes the event's ID from this header, whose name may have any case.
    #[must_use]
    pub fn id_header(self, name: impl Into<String>) -> Self {
        Self { id: Some(Location::Header(name.into())), ..self }
    }

    /// Takes the event's ID from this field of the record's JSON value. It must identify the event, and not an entity such as the order: of
    /// all records with one ID, only the first is handled. The field `id` of a CloudEvent is the event's own ID, also in binary mode.
    #[must_use]
    pub fn id_field(self, path: impl Into<String>) -> Self {
        Self { id: Some(Location::Field(path.into())), ..self }
    }

    /// Skips records without a value. By default, they become dead letters.
    #[must_use]
    pub fn skip_tombstones(self) -> Self {
        Self { tombstones: Tombstones::Skip, ..self }
    }

    /// Delivers a record without a value as a message of this type, with the payload `{"key": KEY}`.
    #[must_use]
    pub fn tombstone_type(self, name: impl Into<String>) -> Self {
        Self { tombstones: Tombstones::Deliver(name.into()), ..self }
    }

    /// Why it cannot replace the `stored` format, if it cannot. With another identity, a record that is delivered again would take
    /// effect a second time.
    #[doc(hidden)]
    pub fn conflict_with(&self, stored: &Self) -> Option<String> {
        if stored.reads_plain_records() && !self.reads_plain_records() {
            return Some("records with copied headers would now be identified by those".to_owned());
        }
        let is_same = match (&self.id, &stored.id) {
            (Some(Location::Header(new)), Some(Location::Header(old))) => new.eq_ignore_ascii_case(old),
            // only the envelope decides what such a field is
            (Some(new), Some(old)) => new == old && self.values == stored.values,
            (None, None) => true,
            _ => false,
        };
        let describe = |id: &Option<Location>| id.as_ref().map_or("their position".to_owned(), Location::to_string);
        (!is_same).then(|| {
            format!(
                "its records were identified by {}, and would now be by {}",
                describe(&stored.id),
                describe(&self.id)
            )
        })
    }

    /// Adds the names that only the `stored` format maps. Otherwise a restart of an earlier deployment would remove them, and the
    /// later one's processes would skip their records.
    #[doc(hidden)]
    #[must_use]
    pub fn with_types_of(&self, stored: &Self) -> Self {
        Self { types: stored.types.clone().into_iter().chain(self.types.clone()).collect(), ..self.clone() }
    }

    /// The type of all records of a topic that have a value and are no CloudEvents, if it does not depend on the record.
    #[doc(hidden)]
    pub fn constant_type<'f>(&'f self, topic: &'f str) -> Option<&'f str> {
        let name = match &self.kind {
            TypeSource::Topic => topic,
            TypeSource::Fixed(name) => name,
            TypeSource::At(_) => return None,
        };
        Some(self.types.get(name).map_or(name, String::as_str))
    }

    /// Whether `types` or `tombstone_type` gives some records this type, so that it is no surprise.
    #[doc(hidden)]
    pub fn names_type(&self, kind: &str) -> bool {
        self.types.values().any(|name| name == kind) || self.type_of_tombstones() == Some(kind)
    }

    #[doc(hidden)]
    pub fn maps_types(&self) -> bool {
        !self.types.is_empty()
    }

    /// That is how a format says that a CloudEvent of this type is to be skipped.
    #[doc(hidden)]
    pub fn maps_to_itself(&self, kind: &str) -> bool {
        self.types.get(kind).is_some_and(|mapped| mapped == kind)
    }

    #[doc(hidden)]
    pub fn type_of_tombstones(&self) -> Option<&str> {
        if let Tombstones::Deliver(name) = &self.tombstones { Some(name) } else { None }
    }

    #[doc(hidden)]
    pub fn reads_plain_records(&self) -> bool {
        self.values != Values::Unreadable
    }

    /// Whether an event's identity cannot be told without its payload.
    #[doc(hidden)]
    pub fn has_id_in_payload(&self) -> bool {
        matches!(self.id, Some(Location::Field(_)))
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Header(name) => write!(f, "the header {name}"),
            Self::Field(path) => write!(f, "the field {path}"),
        }
    }
}
