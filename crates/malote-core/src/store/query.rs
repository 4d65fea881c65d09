//! A named statement with its parameters.

use chrono::{DateTime, Utc};
use std::time::Duration;
use uuid::Uuid;

/// The statement with this name in each store's `sql` folder. Both take the same parameters and return the same columns.
#[derive(Clone)]
pub struct Query {
    /// The file's name, without the extension.
    pub name: &'static str,
    /// `$1`, `$2` and so on.
    pub params: Vec<Param>,
    /// Whether it has to read a whole table.
    pub is_scan: bool,
    /// Whether an empty result stays valid until the next commit.
    pub is_poll: bool,
    descending: bool,
    aggregate: Option<&'static str>,
}

impl Query {
    /// Names a statement.
    pub fn new(name: &'static str) -> Self {
        Self { name, params: Vec::new(), is_scan: false, is_poll: false, descending: false, aggregate: None }
    }

    /// Names a statement that has to read a whole table.
    pub fn scan(name: &'static str) -> Self {
        Self { is_scan: true, ..Self::new(name) }
    }

    /// Marks a statement that background tasks repeat, and whose rows do not depend on the time. A store that notices all commits
    /// need not repeat it while it finds nothing.
    pub fn polled(self) -> Self {
        Self { is_poll: true, ..self }
    }

    /// Adds the next parameter.
    pub fn bind(mut self, param: impl Into<Param>) -> Self {
        self.params.push(param.into());
        self
    }

    /// Replaces the statement's `ASC` by `DESC`.
    pub fn descending(self) -> Self {
        Self { descending: true, ..self }
    }

    /// Selects these aggregates of the statement's rows. The SQL must be valid in every store.
    pub fn aggregate(self, columns: &'static str) -> Self {
        Self { aggregate: Some(columns), ..self }
    }

    /// Returns the SQL to run, given the store's statement.
    pub fn sql(&self, statement: &str) -> String {
        let sql = if self.descending { statement.replace(" ASC", " DESC") } else { statement.to_owned() };
        match self.aggregate {
            Some(columns) => format!("SELECT {columns} FROM ({sql}) AS selected"),
            None => sql,
        }
    }
}

/// A parameter; `None` is NULL. SQLite receives arrays as JSON.
#[derive(Clone, serde::Serialize)]
pub enum Param {
    /// Text. The store replaces characters that its database cannot store.
    Text(Option<String>),
    /// An `int8`.
    Int(Option<i64>),
    /// A `float8`.
    Float(Option<f64>),
    /// A boolean.
    Bool(Option<bool>),
    /// Bytes.
    Bytes(Option<Vec<u8>>),
    /// A UUID; text on SQLite.
    Uuid(Option<Uuid>),
    /// A `timestamptz`; milliseconds on SQLite.
    Time(Option<DateTime<Utc>>),
    /// Microseconds as `float8`; milliseconds on SQLite.
    Duration(Option<Duration>),
    /// An `int8[]`.
    Ints(Option<Vec<i64>>),
    /// A `text[]`.
    Texts(Option<Vec<String>>),
    /// A `uuid[]`.
    Uuids(Option<Vec<Uuid>>),
}

/// JSON text, for `json_to_recordset($1::json)` or `json_each($1)`. Its strings must not contain NUL.
impl From<serde_json::Value> for Param {
    fn from(json: serde_json::Value) -> Self {
        Self::Text(Some(json.to_string()))
    }
}

macro_rules! params {
    ($($variant:ident: $($type:ty),+;)+) => {$($(
        impl From<$type> for Param {
            fn from(value: $type) -> Self {
                Self::from(Some(value))
            }
        }
        impl From<Option<$type>> for Param {
            fn from(value: Option<$type>) -> Self {
                Self::$variant(value.map(Into::into))
            }
        }
    )+)+};
}

params! {
    Text: String, &String, &str;
    Int: i64, i32, u32;
    Float: f64;
    Bool: bool;
    Bytes: &[u8];
    Uuid: Uuid;
    Time: DateTime<Utc>;
    Duration: Duration;
    Ints: Vec<i64>, &[i64];
    Texts: Vec<String>, &[String];
    Uuids: Vec<Uuid>, &[Uuid];
}
