//! A relay's settings, from options, the environment and `malote.toml`.
//!
//! ```toml
//! [relay]
//! transport = "kafka://kafka:9092"
//!
//! [services.shop]
//! store = "postgres://shop:${SHOP_PASSWORD}@db/shop"
//!
//! [services.shop.relay]
//! table = "outbox"
//! columns = { key = "order_id" }
//! ```

use crate::when;
use clap::ValueEnum;
use serde::{Deserialize, Deserializer, de::Error};
use std::{collections::BTreeMap, time::Duration};

/// The settings of a relay's process, in `[relay]`. Not `Debug`: the transport may hold a password.
#[derive(Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Process {
    /// Where events go; `${NAME}` stands for an environment variable.
    pub transport: Option<String>,
    /// Where it serves HTTP.
    pub http: Option<String>,
}

/// What the relay of one service is told, in `[services.NAME.relay]`.
#[derive(Clone, Debug, Default, Deserialize, clap::Args)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// An outbox table of your own, instead of malote's (PostgreSQL)
    #[arg(long, value_name = "[SCHEMA.]TABLE", help_heading = "A table of your own")]
    pub table: Option<String>,
    /// Which columns it has
    #[arg(long, value_enum, help_heading = "A table of your own")]
    pub layout: Option<Layout>,
    /// A column that is called otherwise: id, type, topic, key, payload, order or published, such as key=order_id
    ///
    /// `order` is what rows are published by: a time, or a number that grows. `published` is the time at which a row was
    /// published, or a flag.
    #[arg(long = "column", value_name = "WHAT=COLUMN", value_parser = column, help_heading = "A table of your own")]
    #[serde(deserialize_with = "columns")]
    pub columns: Vec<(ColumnRole, String)>,
    /// Text before what the topic's column holds
    #[arg(long, value_name = "TEXT", help_heading = "A table of your own")]
    pub topic_prefix: Option<String>,
    /// The events' `source` [default: DATABASE/SCHEMA/TABLE]
    #[arg(long, value_name = "TEXT", help_heading = "A table of your own")]
    pub source: Option<String>,
    /// The payloads' media type [default: what the column holds]
    #[arg(long, value_name = "TYPE", help_heading = "A table of your own")]
    pub media_type: Option<String>,
    /// Share the rows with other relays at the same time: faster, but events of one key may pass each other
    #[arg(long, help_heading = "A table of your own")]
    pub parallel: bool,
    /// Most rows that are published together [default: 500]
    #[arg(long, value_name = "ROWS", value_parser = clap::value_parser!(u32).range(1..=100_000), help_heading = "A table of your own")]
    pub batch: Option<u32>,
    /// How long published rows stay in malote's outbox, such as 7d [default: 1d]
    #[arg(long, value_name = "AGE", value_parser = when::age)]
    #[serde(deserialize_with = "age")]
    pub keep: Option<Duration>,
}

/// Tables that are known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum Layout {
    /// id, event_type, aggregate_id, payload, created_at, published_at (the default)
    PublishedAt,
    /// Debezium's: id, type, aggregatetype, aggregateid, payload; published rows are deleted. Whoever writes them must not
    /// delete them: set quarkus.debezium-outbox.remove-after-insert=false
    Debezium,
}

/// What a column is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum ColumnRole {
    /// The event's id.
    Id,
    /// Its type.
    Type,
    /// Where it is published.
    Topic,
    /// Its ordering key.
    Key,
    /// Its payload.
    Payload,
    /// What rows are published by.
    Order,
    /// When it was published.
    Published,
}

fn column(text: &str) -> Result<(ColumnRole, String), String> {
    let expected =
        "WHAT=COLUMN is expected, such as key=order_id; WHAT is id, type, topic, key, payload, order or published";
    let (what, column) = text.split_once('=').filter(|(_, column)| !column.is_empty()).ok_or(expected)?;
    Ok((ColumnRole::from_str(what, false).map_err(|_| expected)?, column.to_owned()))
}

fn columns<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<(ColumnRole, String)>, D::Error> {
    Ok(BTreeMap::deserialize(deserializer)?.into_iter().collect())
}

fn age<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Duration>, D::Error> {
    when::age(&String::deserialize(deserializer)?).map(Some).map_err(D::Error::custom)
}

impl Settings {
    /// Merges options with the settings file; options win.
    pub fn over(self, file: Self) -> Self {
        // the last one of a kind counts
        let columns = file.columns.into_iter().chain(self.columns).collect();
        Self {
            table: self.table.or(file.table),
            layout: self.layout.or(file.layout),
            columns,
            topic_prefix: self.topic_prefix.or(file.topic_prefix),
            source: self.source.or(file.source),
            media_type: self.media_type.or(file.media_type),
            parallel: self.parallel || file.parallel,
            batch: self.batch.or(file.batch),
            keep: self.keep.or(file.keep),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_read() {
        assert_eq!(column("key=order_id"), Ok((ColumnRole::Key, "order_id".into())));
        for text in ["key", "key=", "=x", "colour=x"] {
            assert!(column(text).is_err_and(|why| why.contains("key=order_id")), "{text}");
        }
    }
}
