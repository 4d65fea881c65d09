//! The format of a topic that other programs write.

use super::values::choice;
use malote::RecordFormat;
use serde::Deserialize;
use std::collections::BTreeMap;

#[derive(Clone, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Topic {
    /// What writes its records. `debezium` is the outbox router, whose ID is in the header `id`, and `spring` is Spring Kafka, whose
    /// type is in the header `__TypeId__`. With `cloudevents`, only the settings for tombstones apply [default: plain]
    #[serde(default, deserialize_with = "choice")]
    format: Option<Format>,
    /// The type of all its records [default: the topic's name]
    r#type: Option<String>,
    /// The header that holds a record's type.
    type_header: Option<String>,
    /// The field of a record's JSON value that holds its type, such as `type` or `meta.type`.
    type_field: Option<String>,
    /// Types that replace the names in the records, as in `{ "com.shop.OrderPlaced" = "order.placed.v1" }`.
    #[serde(default)]
    types: BTreeMap<String, String>,
    /// The header that holds a record's ID. Without an ID, a producer's duplicates are not detected.
    id_header: Option<String>,
    /// The field of a record's JSON value that holds its ID. It must identify the event, and not an entity such as the order.
    id_field: Option<String>,
    /// Skip records without a value. Otherwise they become dead letters, unless `tombstone_type` is set.
    #[serde(default)]
    skip_tombstones: bool,
    /// Deliver a record without a value as a message of this type, with the payload `{"key": KEY}`.
    tombstone_type: Option<String>,
}

#[derive(Clone, Copy, PartialEq, clap::ValueEnum)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(rename_all = "lowercase"))]
pub enum Format {
    Plain,
    Debezium,
    Spring,
    Cloudevents,
}

impl Topic {
    /// Fails if its settings contradict each other.
    pub fn check(&self) -> Result<(), &'static str> {
        let given = |settings: &[&Option<String>]| settings.iter().filter(|setting| setting.is_some()).count();
        let types = [&self.r#type, &self.type_header, &self.type_field];
        let ids = [&self.id_header, &self.id_field];
        let names = types.into_iter().chain(ids).chain([&self.tombstone_type]).flatten().chain(self.types.values());
        if names.into_iter().any(|name| name.trim().is_empty()) {
            return Err("a name is blank");
        }
        let mut fields = [&self.type_field, &self.id_field].into_iter().flatten();
        if fields.any(|path| path.starts_with("$.") || path.starts_with('/')) {
            return Err("write a field with dots, as in `meta.id`, and not as a JSONPath or a JSON Pointer");
        }
        if given(&types) > 1 {
            return Err("set only one of `type`, `type_header` and `type_field`");
        }
        if given(&ids) > 1 {
            return Err("set only one of `id_header` and `id_field`");
        }
        if self.skip_tombstones && self.tombstone_type.is_some() {
            return Err("set only one of `skip_tombstones` and `tombstone_type`");
        }
        if self.format == Some(Format::Cloudevents) && (given(&types) + given(&ids) > 0 || !self.types.is_empty()) {
            return Err("a CloudEvent has its own type and ID; remove those settings, or choose another `format`");
        }
        Ok(())
    }

    pub fn record_format(&self) -> RecordFormat {
        type Setter = fn(RecordFormat, String) -> RecordFormat;
        let mut format = match self.format.unwrap_or(Format::Plain) {
            Format::Plain => RecordFormat::plain(),
            Format::Debezium => RecordFormat::debezium(),
            Format::Spring => RecordFormat::spring(),
            Format::Cloudevents => RecordFormat::cloud_events(),
        };
        let settings: [(&Option<String>, Setter); 6] = [
            (&self.r#type, RecordFormat::fixed_type),
            (&self.type_header, RecordFormat::type_header),
            (&self.type_field, RecordFormat::type_field),
            (&self.id_header, RecordFormat::id_header),
            (&self.id_field, RecordFormat::id_field),
            (&self.tombstone_type, RecordFormat::tombstone_type),
        ];
        for (value, set) in settings {
            if let Some(value) = value {
                format = set(format, value.clone());
            }
        }
        for (name, to) in &self.types {
            format = format.map_type(name, to);
        }
        if self.skip_tombstones { format.skip_tombstones() } else { format }
    }
}

#[cfg(test)]
mod tests {
    use super::{super::file::parse, *};

    fn format(settings: &str) -> Result<RecordFormat, String> {
        Ok(parse(&format!("topics.orders = {{ {settings} }}"))?.topics["orders"].record_format())
    }

    #[test]
    fn each_setting_reaches_the_format() {
        for (settings, expected) in [
            ("", RecordFormat::plain()),
            ("type = 'a', id_field = 'b'", RecordFormat::plain().fixed_type("a").id_field("b")),
            ("type_field = 'a', id_header = 'b'", RecordFormat::plain().type_field("a").id_header("b")),
            ("format = 'debezium', type_header = 'a'", RecordFormat::debezium().type_header("a")),
            ("format = 'spring', types = { 'a.B' = 'c' }", RecordFormat::spring().map_type("a.B", "c")),
            ("format = 'cloudevents', skip_tombstones = true", RecordFormat::cloud_events().skip_tombstones()),
            ("tombstone_type = 'a'", RecordFormat::plain().tombstone_type("a")),
        ] {
            assert_eq!(format(settings), Ok(expected));
        }
    }

    #[test]
    fn contradictions_and_unquoted_dots_are_explained() {
        for (settings, expected) in [
            ("type = 'a', type_header = 'b'", "only one of `type`"),
            ("id_header = 'a', id_field = 'b'", "only one of `id_header`"),
            ("skip_tombstones = true, tombstone_type = 'a'", "only one of `skip_tombstones`"),
            ("format = 'cloudevents', id_header = 'a'", "its own type and ID"),
            ("id_header = ' '", "blank"),
            ("id_field = '$.id'", "with dots"),
            ("type_field = '/meta/type'", "with dots"),
            ("v1.format = 'spring'", "needs quotes"),
            ("types = { com.shop.A = 'a' }", "needs quotes"),
        ] {
            let why = format(settings).unwrap_err();
            assert!(why.contains("topics.orders") && why.contains(expected), "{why}");
        }
    }
}
