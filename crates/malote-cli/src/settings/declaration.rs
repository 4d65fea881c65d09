//! Services in other languages, as `malote.toml` declares them.
//!
//! ```toml
//! [services.risk]
//! consumes = [{ type = "payment.received.v1", schema = "risk/received.json", emits = ["payment.scored.v1"] }]
//! emits = [{ type = "payment.scored.v1", schema = "risk/scored.json" }]
//! answers = [{ type = "limit.reserve.v1", done = "limit.reserved.v1", refused = "limit.refused.v1" }]
//! ```

use malote_core::internal::{document::Document, pattern};
use serde::Deserialize;
use serde_json::{Map, Value};
use std::{num::NonZeroU16, path::PathBuf, time::Duration};

#[derive(Clone, Default)]
pub struct Declared {
    pub name: String,
    /// Where the paths of schemas start.
    pub folder: PathBuf,
    /// The JSON file that has its entries. They are empty until [`read`](Self::read).
    pub file: Option<PathBuf>,
    /// The JSON that the entries were read from, or null.
    pub json: Value,
    pub consumes: Vec<Consumed>,
    pub emits: Vec<Emitted>,
    pub answers: Vec<Answer>,
    /// The saga documents in its JSON.
    pub sagas: Vec<Document>,
    pub saga_files: Vec<PathBuf>,
    /// The documents in `saga_files`.
    pub file_sagas: Vec<Document>,
    /// The messages of all its documents, with the topics that they state.
    pub saga_types: Vec<(String, Option<String>)>,
}

impl Declared {
    /// The entry of `consumes` that applies to a type, or to a pattern, on a topic.
    pub fn closest_entry(&self, kind: &str, topic: &str) -> Option<&Consumed> {
        let entries = self.consumes.iter().filter(|entry| entry.topic.as_ref().is_none_or(|own| own == topic));
        let closest = entries
            .flat_map(|entry| entry.r#type.iter().map(move |own| (own, entry)))
            .filter(|(own, _)| pattern::matches(own, kind))
            .max_by_key(|(own, _)| (*own == kind, own.len()));
        closest.map(|(_, entry)| entry)
    }
}

#[derive(Clone, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table such as { type = \"order.placed.v1\", schema = \"placed.json\" }")]
pub struct Consumed {
    /// The type, such as order.placed.v1, or a list of types. A pattern with `*` needs a topic.
    ///
    /// If several entries match an event, an exact type takes precedence over patterns, and a longer pattern over a
    /// shorter one. If you consume types by a pattern, only the first 1,000 matching types get a circuit breaker, which
    /// pauses a type during an outage.
    pub r#type: Types,
    /// The topic [default: the one that other services use for the type, or else the type]
    pub topic: Option<String>,
    /// The payload's JSON Schema: FILE or FILE#/POINTER, relative to this file, or the schema itself.
    pub schema: Option<Schema>,
    /// What its key stands for, such as `order`. Types whose keys differ need no shared topic.
    pub keyed_by: Option<String>,
    /// The types that the service may emit in response.
    #[serde(default)]
    pub emits: Vec<String>,
    /// Whether the handler needs no failure event.
    #[serde(default)]
    pub cannot_fail: bool,
    /// Where a type starts that is new to the service: "earliest", "now", or a time in quotes [default: earliest]
    #[serde(default, deserialize_with = "super::values::position")]
    #[cfg_attr(test, schemars(with = "Option<String>"))]
    pub start: Option<malote::StartPosition>,
    /// The projection that its handler maintains, which `malote consumer rebuild` may rebuild.
    pub projection: Option<String>,
    /// Maximum events in one request, up to 1000; the handler must accept batches [default: 1]
    pub batch: Option<NonZeroU16>,
    /// Whether the handler takes the payload as bytes. The sidecar then sends it unchanged, in `data_base64`.
    #[serde(default)]
    pub bytes: bool,
}

#[derive(Clone, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table such as { type = \"order.placed.v1\", schema = \"placed.json\" }")]
pub struct Emitted {
    /// The type, such as order.placed.v1, or a list of types.
    pub r#type: Types,
    /// The topic [default: the one that other services use for the type, or else the type]
    pub topic: Option<String>,
    /// The payload's JSON Schema: FILE or FILE#/POINTER, relative to this file, or the schema itself.
    pub schema: Option<Schema>,
    /// What its key stands for, such as `order`. Types whose keys differ need no shared topic.
    ///
    /// malote gives no advice about the order of two types that have different values of `keyed_by`. In Python, give
    /// the type an option such as `keyed_by="payment"`. In TypeScript and Java the option is `keyedBy`, and in Go it is
    /// the method `MessageKeyedBy`.
    pub keyed_by: Option<String>,
    /// Whether it needs no consumer.
    #[serde(default)]
    pub terminal: bool,
    /// Its required outcome, as `{ types = ["order.paid.v1"], within = "1h" }`. The flow is reported as stuck unless the service
    /// handles or publishes one of these types with the same key in time.
    pub must_lead_to: Option<RequiredOutcome>,
}

#[derive(Clone, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table such as { types = [\"order.paid.v1\"], within = \"1h\" }")]
pub struct RequiredOutcome {
    pub types: Types,
    #[serde(deserialize_with = "super::values::required_age")]
    pub within: Duration,
}

#[derive(Clone, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(untagged, expecting = "expected a file name in quotes, or a JSON Schema")]
pub enum Schema {
    File(String),
    Inline(Map<String, Value>),
    Boolean(bool),
}

/// A saga's command, and the types of its replies.
#[derive(Clone, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(
    deny_unknown_fields,
    expecting = "a table such as { type = \"stock.reserve.v1\", done = \"stock.reserved.v1\" }"
)]
pub struct Answer {
    /// The command's type, or a list of types. A pattern with `*` needs a topic.
    pub r#type: Types,
    /// The topic [default: the one that other services use for the type, or else the type]
    pub topic: Option<String>,
    /// The payload's JSON Schema: FILE or FILE#/POINTER, relative to this file, or the schema itself.
    pub schema: Option<Schema>,
    /// What its key stands for, such as `order`. Types whose keys differ need no shared topic.
    pub keyed_by: Option<String>,
    /// The type of the reply on success.
    pub done: String,
    /// The type of the reply on refusal.
    pub refused: Option<String>,
    /// The topic of the replies [default: as for an emitted type]
    pub reply_topic: Option<String>,
    /// Whether the handler has no effect outside its transaction. A failing command is then skipped when its compensation arrives.
    #[serde(default)]
    pub transactional: bool,
    /// For a saga's transactional function: the most sagas whose step shares a request and a transaction, up to 200 [default: 1]
    pub batch: Option<NonZeroU16>,
}

#[derive(Clone, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(untagged, expecting = "expected a type in quotes, or a list of them")]
pub enum Types {
    One(String),
    List(Vec<String>),
}

impl Types {
    pub fn iter(&self) -> std::slice::Iter<'_, String> {
        match self {
            Self::One(name) => std::slice::from_ref(name).iter(),
            Self::List(names) => names.iter(),
        }
    }
}
