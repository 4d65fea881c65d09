//! The rules of `malote reconcile`.

use super::values::{age, choice};
use serde::Deserialize;
use std::time::Duration;

#[derive(Clone, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Rule {
    /// The first query. Its service's database stores the rule's findings and accepted differences.
    pub left: Side,
    /// The second query.
    pub right: Side,
    /// The side whose keys must also be on the other. With `any`, a key on one side is no difference [default: both]
    #[serde(default, deserialize_with = "choice")]
    pub keys: Option<Keys>,
    /// The columns that must be equal [default: all but the key and the time]
    pub equal: Option<Vec<String>>,
    /// The other services through which a key's messages pass.
    #[serde(default)]
    pub via: Vec<String>,
    /// How long a key may be in flight without being undecided [default: 0s]
    #[serde(default, deserialize_with = "age")]
    pub grace: Option<Duration>,
    /// `malote status --check` fails if the latest complete run is older than this [default: no limit]
    #[serde(default, deserialize_with = "age")]
    pub max_age: Option<Duration>,
    /// Leave out the keys that have a younger row, by `left.time` and `right.time` [default: none]
    #[serde(default, deserialize_with = "age")]
    pub min_age: Option<Duration>,
    /// Fail as undecided if no key is on both sides, instead of only warning.
    #[serde(default)]
    pub requires_pairs: bool,
    /// Time limit of each query [default: 60s]
    #[serde(default, deserialize_with = "age")]
    pub timeout: Option<Duration>,
}

#[derive(Clone, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Side {
    /// The service in whose database the query runs.
    pub service: String,
    /// A SELECT with one row for each key. Its first column is the ordering key, or a saga's business key.
    pub query: String,
    /// The column to which `min_age`, `--since` and `--until` apply.
    pub time: Option<String>,
    /// The URL for the query, if it needs another role or search path than the service's `store`.
    pub store: Option<String>,
    /// The URL of a replica for the first read.
    pub replica: Option<String>,
}

#[derive(Clone, Copy, clap::ValueEnum)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename_all = "lowercase"))]
pub enum Keys {
    Both,
    Left,
    Right,
    Any,
}
