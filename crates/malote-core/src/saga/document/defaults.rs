//! Tells which value an older saga gets for a field that its state lacks.
//!
//! A document states no default for a nullable field, because that would also replace an explicit null. Suppose that
//! version 2 adds `ceiling`, which may be null and defaults to 500. An order of version 1 must get 500 in every
//! function, so a library describes such fields beside the document.

use super::{
    Deployed, Document, State,
    calls::{Call, are_same},
    json::{self, Json},
    path::{Path, Scope},
};
use serde_json::{Value, value::RawValue};

/// The keyword in the schema of a version's state. Release 0.6.0 ignores it there.
const KEYWORD: &str = "x-malote-nullable";

/// The value of a field that a saga's start has omitted.
pub(super) enum FieldDefault {
    /// It may be null.
    Constant(Json),
    /// The field is required, or each start generates its value.
    NotConstant,
    /// The application has a default that its library cannot read, as in Kotlin.
    Unreadable,
    /// The library does not describe its nullable fields: it has no defaults for them, or precedes release 0.7.0.
    Undescribed,
}

impl FieldDefault {
    pub fn constant(self) -> Option<Json> {
        match self {
            Self::Constant(value) => Some(value),
            Self::NotConstant | Self::Unreadable | Self::Undescribed => None,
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
        let Some(described) = self.state_schema[KEYWORD].get(field) else { return FieldDefault::Undescribed };
        // the default is JSON text, so that a long number keeps its digits
        match described["default"].as_str().map(|text| RawValue::from_string(text.to_owned())) {
            Some(Ok(default)) => FieldDefault::Constant(default),
            _ if described["required"] == Value::Bool(true) => FieldDefault::NotConstant,
            _ => FieldDefault::Unreadable,
        }
    }

    /// Whether the sagas that lack a field are known to get different values for it from the two versions.
    pub(super) fn has_other_default(&self, other: &Self, field: &str) -> bool {
        if !are_same(&self.model.defaults.get(field), &other.model.defaults.get(field)) {
            return true;
        }
        match (self.inferred_default(field), other.inferred_default(field)) {
            (FieldDefault::Constant(own), FieldDefault::Constant(others)) => own.get() != others.get(),
            (FieldDefault::Constant(_), FieldDefault::NotConstant) => true,
            (FieldDefault::NotConstant, FieldDefault::Constant(_)) => true,
            _ => false,
        }
    }

    /// A library sends null to a function unless the function takes an absent value for null.
    fn inferred_default(&self, field: &str) -> FieldDefault {
        match self.default_of(field) {
            FieldDefault::Undescribed if !self.sends_null_for(field) => {
                FieldDefault::Constant(RawValue::NULL.to_owned())
            }
            default => default,
        }
    }

    fn sends_null_for(&self, field: &str) -> bool {
        let nullable = self.model.calls().flat_map(|call| call.inputs.0.values()).filter(|input| input.is_nullable());
        nullable.flat_map(|input| input.paths()).any(|path| path.whole_field() == Some(field))
    }

    /// The fields that an `older` version lacks.
    pub(super) fn fields_added_since(&self, older: &Self) -> impl Iterator<Item = &str> {
        self.model.state.keys().filter(|field| !older.model.state.contains_key(*field)).map(String::as_str)
    }

    /// Whether the schema of its state says more than the document and the list of real undos.
    pub fn has_description(&self) -> bool {
        !self.members.is_empty() || self.state_schema.get(KEYWORD).is_some() || self.knows_effects()
    }
}

impl Deployed {
    /// Warns of a nullable field whose default has changed without a new version, if the sagas of `document` lack it.
    pub fn unversioned_defaults(&self, document: &Document, stored: &[Document]) -> Vec<String> {
        let Some(today) = self.versions_of(document.name()).next() else { return Vec::new() };
        let version = today.version();
        let Some(former) = stored.iter().find(|it| it.name() == today.name() && it.version() == version) else {
            return Vec::new();
        };
        let changed = today.fields_added_since(document).filter(|field| today.has_other_default(former, field));
        let warning = |field| {
            format!(
                "they get the default of `{field}`, which has changed since version {version} was stored; raise the version"
            )
        };
        changed.map(warning).collect()
    }
}

/// The value of one of `today`'s inputs that is missing in the payload of `sent`, a call of `document`.
pub(super) fn missing_input(
    (document, sent): (&Document, Call<'_>),
    (today, call): (&Document, Call<'_>),
    name: &str,
) -> Option<Json> {
    let mut defaults = today.model.defaults.clone();
    for field in today.fields_added_since(document) {
        defaults.extend(today.default_of(field).constant().map(|default| (field.to_owned(), default)));
    }
    let state = State::new(&json::encode(&defaults).ok()?);
    let input = call.inputs.select(|other, _| other == name);
    let value = input.evaluate(Scope::of(&state)).ok()?.into_values().next()?;
    // A call omits an input that is null. If it lacks the input, a default that malote does not know must not become null.
    let has_known_default = |path: &&Path| path.field().is_some_and(|field| defaults.contains_key(field));
    let is_known = sent.inputs.0.contains_key(name) || input.paths().iter().all(has_known_default);
    (json::is_set(&value) || is_known).then_some(value)
}
