//! Tells which value an older saga gets for a field that its state lacks.
//!
//! A document states no default for a nullable field, because that would also replace an explicit null. Suppose that
//! version 2 adds `ceiling`, which may be null and defaults to 500. An order of version 1 must get 500 in every
//! function, so a library describes such fields beside the document.

use super::{Document, json::Json};
use serde_json::{Value, value::RawValue};

/// The keyword in the schema of a version's state. Release 0.6.0 ignores it there.
const KEYWORD: &str = "x-malote-nullable";

/// The value of a field that a saga's start has omitted.
pub(super) enum FieldDefault {
    Constant(Json),
    Null,
    /// The field is required, or each start generates its value.
    NotConstant,
    /// The application has a default that its library cannot read, as in Kotlin.
    Unknown,
}

impl FieldDefault {
    pub fn constant(self) -> Option<Json> {
        match self {
            Self::Constant(value) => Some(value),
            Self::Null | Self::NotConstant | Self::Unknown => None,
        }
    }
}

impl Document {
    pub(super) fn default_of(&self, field: &str) -> FieldDefault {
        if let Some(default) = self.model.defaults.get(field) {
            return FieldDefault::Constant(default.clone());
        }
        if self.model.state.get(field).is_some_and(|declared| !declared.is_optional) {
            return FieldDefault::NotConstant;
        }
        let Some(described) = self.state_schema[KEYWORD].get(field) else { return FieldDefault::Null };
        // the default is JSON text, so that a long number keeps its digits
        match described["default"].as_str().map(|text| RawValue::from_string(text.to_owned())) {
            Some(Ok(default)) => FieldDefault::Constant(default),
            _ if described["required"] == Value::Bool(true) => FieldDefault::NotConstant,
            _ => FieldDefault::Unknown,
        }
    }

    /// The fields that an `older` version lacks.
    pub(super) fn fields_added_since(&self, older: &Self) -> impl Iterator<Item = &str> {
        self.model.state.keys().filter(|field| !older.model.state.contains_key(*field)).map(String::as_str)
    }

    /// Whether the schema of its state says more than the document and the list of real undos.
    pub fn has_description(&self) -> bool {
        !self.members.is_empty() || self.state_schema.get(KEYWORD).is_some()
    }
}
