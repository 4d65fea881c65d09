//! JSON values as text, parsed one level at a time.
//!
//! Suppose that an order's state has an ID of 20 digits, or the price 19.90. Parsing either as a float would change it
//! on its way to another service. So values stay text, their type is read from that text, and only an object or array
//! that a path enters is split into its members.

use super::decimal::Decimal;
use crate::event::MAX_ENVELOPE_BYTES;
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};
use std::{collections::BTreeMap, fmt};

pub(super) type Json = Box<RawValue>;

/// The type of a state's field.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Type {
    String,
    Integer,
    Number,
    Boolean,
    Array,
    Object,
    #[default]
    Any,
}

impl Type {
    const ALL: [Self; 7] =
        [Self::String, Self::Integer, Self::Number, Self::Boolean, Self::Array, Self::Object, Self::Any];

    /// Its name in a document. The list is in the order of the variants.
    pub fn name(self) -> &'static str {
        ["string", "integer", "number", "boolean", "array", "object", "any"][self as usize]
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }

    /// Whether a value of type `other` may be stored as this type. For `any`, that is decided at run time.
    pub fn accepts(self, other: Self) -> bool {
        self == other || matches!((self, other), (Self::Any, _) | (_, Self::Any) | (Self::Number, Self::Integer))
    }

    pub(super) fn is_container(self) -> bool {
        matches!(self, Self::Array | Self::Object)
    }

    pub(super) fn is_numeric(self) -> bool {
        matches!(self, Self::Integer | Self::Number)
    }

    /// `None` for null.
    pub(super) fn of(value: &RawValue) -> Option<Self> {
        let text = value.get();
        // the text is valid JSON, so its first byte tells the type
        Some(match text.as_bytes().first()? {
            b'n' => return None,
            b'"' => Self::String,
            b't' | b'f' => Self::Boolean,
            b'[' => Self::Array,
            b'{' => Self::Object,
            _ if !text.contains(['.', 'e', 'E']) => Self::Integer,
            // `1.0` and `1e3` are integers too
            _ if Decimal::parse(text).is_some_and(|number| number.is_integer()) => Self::Integer,
            _ => Self::Number,
        })
    }
}

/// With its article.
impl fmt::Display for Type {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Any => f.write_str("any value"),
            Self::Integer | Self::Array | Self::Object => write!(f, "an {}", self.name()),
            Self::String | Self::Number | Self::Boolean => write!(f, "a {}", self.name()),
        }
    }
}

/// Names a value's type. Errors never quote a value, which may be private.
pub(super) fn describe(value: &RawValue) -> String {
    Type::of(value).map_or_else(|| "null".to_owned(), |kind| kind.to_string())
}

pub(super) fn is_set(value: &RawValue) -> bool {
    value.get() != "null"
}

pub(super) fn string(value: &RawValue) -> Option<String> {
    if !value.get().starts_with('"') {
        return None;
    }
    serde_json::from_str(value.get()).ok()
}

/// Reads a number, or a string that holds one, since most libraries serialize decimals as strings.
pub(super) fn decimal(value: &RawValue) -> Option<Decimal> {
    Decimal::parse(string(value).as_deref().unwrap_or(value.get()))
}

/// A string or an integer as the text of a key or a part's name.
pub(super) fn identifier(value: &RawValue) -> Option<String> {
    if Type::of(value) == Some(Type::Integer) {
        return Some(value.get().to_owned());
    }
    string(value)
}

pub(super) fn members(value: &RawValue) -> Option<BTreeMap<String, &RawValue>> {
    serde_json::from_str(value.get()).ok()
}

/// The members in the order in which they were written.
pub(super) fn ordered_members(value: &RawValue) -> Option<Vec<(String, &RawValue)>> {
    let mut members = Vec::from_iter(members(value)?);
    // the values borrow from the object's text, so their addresses give that order
    members.sort_by_key(|(_, member)| member.get().as_ptr());
    Some(members)
}

pub(super) fn items(value: &RawValue) -> Option<Vec<&RawValue>> {
    serde_json::from_str(value.get()).ok()
}

pub(super) fn encode(value: &impl Serialize) -> Result<Json, String> {
    to_raw_value(value).map_err(|error| error.to_string())
}

/// Fails if a value of this size could not be sent in a message.
pub(super) fn check_size(bytes: usize) -> Result<(), String> {
    match bytes {
        ..=MAX_ENVELOPE_BYTES => Ok(()),
        _ => Err(format!("the result is larger than {MAX_ENVELOPE_BYTES} bytes")),
    }
}
