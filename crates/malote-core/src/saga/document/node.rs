//! A JSON value that knows its position, for errors that point into a file.
//!
//! Suppose that an author writes `"witin": "5s"` in an order's step. The error should give the line and the column, and
//! suggest `within`. So `parse.rs` reads a document through a [`Node`], which is a slice of the original text, and
//! through an [`Object`], which refuses the keys that it does not know.

use super::{
    Type,
    json::{self, Json},
    suggestion,
};
use serde::{
    Deserializer as _,
    de::{Error, MapAccess, SeqAccess, Visitor},
};
use serde_json::value::RawValue;
use std::{collections::BTreeMap, fmt};

const MAX_DEPTH: usize = 32;
const MAX_CHILDREN: usize = 10_000;
/// For keys, names, types and paths.
const MAX_TEXT: usize = 249;

#[derive(Clone)]
pub(super) struct Node<'a> {
    source: &'a str,
    /// A slice of `source`.
    pub raw: &'a RawValue,
    /// Its place for errors, such as `.steps[0].within`.
    path: String,
    depth: usize,
}

/// An object without unknown keys.
pub(super) struct Object<'a> {
    node: Node<'a>,
    members: BTreeMap<String, Node<'a>>,
}

impl<'a> Node<'a> {
    pub fn root(text: &'a str) -> Result<Self, String> {
        // some editors write a byte-order mark
        let source = text.strip_prefix('\u{feff}').unwrap_or(text);
        let raw = serde_json::from_str(source).map_err(|error| syntax_error(source, &error))?;
        Ok(Self { source, raw, path: String::new(), depth: 0 })
    }

    /// Counts the nesting from here, so that a document has the same limit within a larger file as on its own.
    pub fn with_depth_reset(&self) -> Self {
        Self { depth: 0, ..self.clone() }
    }

    /// Prefixes `why` with this value's line, column and path.
    pub fn error(&self, why: impl fmt::Display) -> String {
        // `raw` points into `source`, so the difference of their addresses is its position
        let offset = self.raw.get().as_ptr().addr().saturating_sub(self.source.as_ptr().addr());
        let before = self.source.get(..offset).unwrap_or_default();
        let line = before.split('\n').count();
        let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
        match self.path.trim_start_matches('.') {
            "" => format!("line {line}, column {column}: {why}"),
            path => format!("line {line}, column {column}: {path}: {why}"),
        }
    }

    pub fn expected(&self, what: impl fmt::Display) -> String {
        self.error(format!("expected {what}, found {}", json::describe(self.raw)))
    }

    pub fn is(&self, kind: Type) -> bool {
        Type::of(self.raw) == Some(kind)
    }

    /// The members of an object, or the items of an array with empty keys.
    fn children(&self, kind: Type) -> Result<Vec<(String, &'a RawValue)>, String> {
        if !self.is(kind) {
            return Err(self.expected(kind));
        }
        if self.depth >= MAX_DEPTH {
            return Err(self.error(format!("nested more than {MAX_DEPTH} levels deep")));
        }
        let mut parser = serde_json::Deserializer::from_str(self.raw.get());
        // the parser's "at line …" counts from this value, not from the file's start, so it is cut off
        parser
            .deserialize_any(Children)
            .map_err(|error| self.error(error.to_string().split(" at line ").next().unwrap_or_default()))
    }

    fn child(&self, segment: &str, raw: &'a RawValue) -> Self {
        // the path is only for errors, so a long one stops growing
        let path = if self.path.len() > MAX_TEXT { self.path.clone() } else { [self.path.as_str(), segment].concat() };
        Self { source: self.source, raw, path, depth: self.depth + 1 }
    }

    pub fn items(&self) -> Result<Vec<Self>, String> {
        let items = self.children(Type::Array)?.into_iter().enumerate();
        Ok(items.map(|(index, (_, raw))| self.child(&format!("[{index}]"), raw)).collect())
    }

    pub fn members(&self) -> Result<BTreeMap<String, Self>, String> {
        let mut members = BTreeMap::new();
        for (key, raw) in self.children(Type::Object)? {
            if key.len() > MAX_TEXT {
                return Err(self.child("", raw).error(format!("a key is longer than {MAX_TEXT} bytes")));
            }
            let is_plain = !key.is_empty() && key.chars().all(|c| c.is_alphanumeric() || c == '_');
            let member = self.child(&if is_plain { format!(".{key}") } else { format!("[{key:?}]") }, raw);
            if members.contains_key(&key) {
                return Err(member.error("duplicate key"));
            }
            members.insert(key, member);
        }
        Ok(members)
    }

    /// Fails if it has a key that is not `known`. `$comment` is allowed, and dropped.
    pub fn object(&self, known: &[&str]) -> Result<Object<'a>, String> {
        let mut members = self.members()?;
        members.remove("$comment");
        if let Some((key, member)) = members.iter().find(|(key, _)| !known.contains(&key.as_str())) {
            let hint = suggestion(key, known.iter().copied());
            let hint = hint.unwrap_or_else(|| format!("; expected one of: {}", known.join(", ")));
            return Err(member.error(format!("unknown key{hint}")));
        }
        Ok(Object { node: self.clone(), members })
    }

    /// The one key of `choices` that this object has, with its value.
    pub fn variant(&self, choices: &[&'static str]) -> Result<(&'static str, Self), String> {
        let mut members = self.members()?;
        let mut found = choices.iter().filter_map(|key| Some((*key, members.remove(*key)?)));
        match (found.next(), found.next()) {
            (Some(only), None) => Ok(only),
            (Some((one, _)), Some((_, other))) => Err(other.error(format!("cannot be combined with `{one}`"))),
            (None, _) => Err(self.error(format!("expected one of the keys: {}", choices.join(", ")))),
        }
    }

    pub fn text(&self) -> Result<String, String> {
        let text = self.string()?;
        match (1..=MAX_TEXT).contains(&text.len()) && !text.contains(char::is_control) {
            true => Ok(text),
            false => Err(self.error(format!("expected 1 to {MAX_TEXT} bytes without control characters"))),
        }
    }

    fn string(&self) -> Result<String, String> {
        json::string(self.raw).ok_or_else(|| match self.is(Type::String) {
            true => self.error("the string has an unpaired surrogate"),
            false => self.expected(Type::String),
        })
    }

    /// Reads a string with `parse`, such as a path or a duration, and adds the position to its error.
    pub fn parse<T>(&self, parse: impl FnOnce(&str) -> Result<T, String>) -> Result<T, String> {
        parse(&self.text()?).map_err(|why| self.error(why))
    }

    pub fn boolean(&self) -> Result<bool, String> {
        self.raw.get().parse().map_err(|_| self.expected("true or false"))
    }

    /// An integer from 1 to the limit of PostgreSQL's `integer`.
    pub fn positive(&self) -> Result<u32, String> {
        let number = self.raw.get().parse::<i32>().ok().filter(|number| *number > 0);
        number.map(i32::unsigned_abs).ok_or_else(|| self.error(format!("expected an integer from 1 to {}", i32::MAX)))
    }

    /// Any value, without whitespace, with sorted keys and with uniform escapes.
    pub fn constant(&self) -> Result<Json, String> {
        match Type::of(self.raw) {
            Some(Type::Object) => json::encode(&self.map(Self::constant)?),
            Some(Type::Array) => json::encode(&self.list(Self::constant)?),
            Some(Type::String) => json::encode(&self.string()?),
            _ => Ok(self.raw.to_owned()),
        }
    }

    pub fn list<T>(&self, read: impl FnMut(&Self) -> Result<T, String>) -> Result<Vec<T>, String> {
        self.items()?.iter().map(read).collect()
    }

    pub fn map<T>(&self, read: impl Fn(&Self) -> Result<T, String>) -> Result<BTreeMap<String, T>, String> {
        self.members()?.into_iter().map(|(key, member)| Ok((key, read(&member)?))).collect()
    }
}

impl<'a> Object<'a> {
    pub fn required(&self, key: &str) -> Result<&Node<'a>, String> {
        self.members.get(key).ok_or_else(|| self.node.error(format!("missing key `{key}`")))
    }

    /// Null counts as absent, since many serializers write it for an unset member.
    pub fn optional<T>(
        &self,
        key: &str,
        read: impl FnOnce(&Node<'a>) -> Result<T, String>,
    ) -> Result<Option<T>, String> {
        self.members.get(key).filter(|member| json::is_set(member.raw)).map(read).transpose()
    }

    pub fn or_default<T: Default>(
        &self,
        key: &str,
        read: impl FnOnce(&Node<'a>) -> Result<T, String>,
    ) -> Result<T, String> {
        self.optional(key, read).map(Option::unwrap_or_default)
    }
}

/// Adds the fix for the common mistakes in hand-written JSON.
fn syntax_error(source: &str, error: &serde_json::Error) -> String {
    let line_start: usize = source.split_inclusive('\n').take(error.line().saturating_sub(1)).map(str::len).sum();
    // splits the text at the character that the parser has stopped at
    let (before, rest) = source.split_at_checked(line_start + error.column().saturating_sub(1)).unwrap_or_default();
    let unexpected = if error.is_syntax() { rest.chars().next() } else { None };
    let fix = match unexpected {
        Some(']' | '}') if before.trim_end().ends_with(',') => "; remove the preceding comma",
        Some('/' | '#') => "; for a comment, use the key \"$comment\"",
        Some('\'' | '“' | '”') => "; use straight double quotes",
        Some('\u{a0}') => "; replace the no-break space with a space",
        _ => "",
    };
    format!("not valid JSON: {error}{fix}")
}

/// Collects an object's members, including duplicates, or an array's items.
struct Children;

impl Children {
    fn collect<T, E: Error>(mut next: impl FnMut() -> Result<Option<T>, E>) -> Result<Vec<T>, E> {
        let mut children = Vec::new();
        while let Some(child) = next()? {
            if children.len() == MAX_CHILDREN {
                return Err(E::custom(format!("more than {MAX_CHILDREN} entries")));
            }
            children.push(child);
        }
        Ok(children)
    }
}

impl<'a> Visitor<'a> for Children {
    type Value = Vec<(String, &'a RawValue)>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object or an array")
    }

    fn visit_map<A: MapAccess<'a>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        Self::collect(|| map.next_entry())
    }

    fn visit_seq<A: SeqAccess<'a>>(self, mut items: A) -> Result<Self::Value, A::Error> {
        Self::collect(|| items.next_element().map(|item| item.map(|raw| (String::new(), raw))))
    }
}
