//! Services in other languages, as `malote.toml` declares them.
//!
//! ```toml
//! [services.risk]
//! consumes = [{ type = "payment.received.v1", schema = "risk/received.json", emits = ["payment.scored.v1"] }]
//! emits = [{ type = "payment.scored.v1", schema = "risk/scored.json" }]
//! answers = [{ type = "limit.reserve.v1", done = "limit.reserved.v1", refused = "limit.refused.v1" }]
//! ```

use serde::Deserialize;
use std::path::PathBuf;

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
    pub r#type: String,
    pub topic: Option<String>,
    pub schema: Option<String>,
    /// The types that the service may emit in response.
    #[serde(default)]
    pub emits: Vec<String>,
    #[serde(default)]
    pub cannot_fail: bool,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table such as { type = \"order.placed.v1\", schema = \"placed.json\" }")]
pub struct Emitted {
    pub r#type: String,
    pub topic: Option<String>,
    pub schema: Option<String>,
    /// Whether it needs no consumer.
    #[serde(default)]
    pub terminal: bool,
}

/// A saga's command, and the types of its replies.
#[derive(Deserialize)]
#[serde(
    deny_unknown_fields,
    expecting = "a table such as { type = \"stock.reserve.v1\", done = \"stock.reserved.v1\" }"
)]
pub struct Answer {
    pub r#type: String,
    pub topic: Option<String>,
    pub schema: Option<String>,
    pub done: String,
    pub refused: Option<String>,
}
