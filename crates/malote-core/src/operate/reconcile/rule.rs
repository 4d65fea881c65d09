//! A rule, and the port through which its queries run.

use super::DifferenceKind;
use crate::{port::BoxFuture, store::Period};
use std::{sync::Arc, time::Duration};

/// Two queries that must agree.
#[derive(Clone)]
pub struct Rule {
    /// Its name in the settings.
    pub name: String,
    /// The left and the right side.
    pub sides: [Side; 2],
    /// Which keys need a counterpart.
    pub keys: Keys,
    /// The compared columns; by default, all but the keys and times.
    pub equal: Option<Vec<String>>,
    /// The other services on a key's path.
    pub via: Vec<String>,
    /// How long a key may be in flight without being undecided.
    pub grace: Duration,
    /// The age of the latest complete run at which the rule is overdue.
    pub max_age: Option<Duration>,
    /// Keys that have a younger row are left out.
    pub min_age: Option<Duration>,
    /// Whether a run that compares no pair of rows is undecided.
    pub requires_pairs: bool,
    /// The time limit of each query.
    pub timeout: Duration,
}

impl Rule {
    /// Creates a rule with the defaults.
    pub fn new(name: &str, left: Side, right: Side) -> Self {
        let (name, sides) = (name.to_owned(), [left, right]);
        Self {
            name,
            sides,
            keys: Keys::Both,
            equal: None,
            via: Vec::new(),
            grace: Duration::ZERO,
            max_age: None,
            min_age: None,
            requires_pairs: false,
            timeout: Duration::from_secs(60),
        }
    }

    /// The services on a key's path.
    pub fn path(&self) -> Vec<&str> {
        self.sides.iter().map(|side| &side.service).chain(&self.via).map(String::as_str).collect()
    }
}

/// A query whose first column is the key.
#[derive(Clone)]
pub struct Side {
    /// The service that owns the data.
    pub service: String,
    /// The SQL.
    pub query: String,
    /// The column to which a period applies.
    pub time: Option<String>,
    /// Its database.
    pub primary: Arc<dyn Source>,
    /// Takes the first read.
    pub replica: Option<Arc<dyn Source>>,
}

impl Side {
    /// Creates a side without a time column or a replica.
    pub fn new(service: &str, query: &str, primary: Arc<dyn Source>) -> Self {
        // it becomes a subquery
        let query = query.trim_end_matches(|c: char| c == ';' || c.is_whitespace()).to_owned();
        Self { service: service.to_owned(), query, time: None, primary, replica: None }
    }
}

/// The side whose keys must also be on the other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keys {
    /// Each side.
    Both,
    /// The left side.
    Left,
    /// The right side.
    Right,
    /// Neither.
    Any,
}

impl Keys {
    /// Judges a key by the number of its rows on each side.
    pub(super) fn judge(self, rows: [u64; 2], are_equal: bool) -> Option<DifferenceKind> {
        match rows {
            [0, 0] => None,
            [_, 0] => matches!(self, Self::Both | Self::Left).then_some(DifferenceKind::OnlyLeft),
            [0, _] => matches!(self, Self::Both | Self::Right).then_some(DifferenceKind::OnlyRight),
            [1, 1] => (!are_equal).then_some(DifferenceKind::Unequal),
            _ => Some(DifferenceKind::Duplicate),
        }
    }
}

/// Receives a row's key and values as text. Numbers have no exponent.
pub type OnRow<'a> = dyn FnMut(Option<&str>, &[Option<&str>]) -> Result<(), String> + Send + 'a;

/// A database that runs users' queries read-only. Its errors quote no values.
pub trait Source: Send + Sync {
    /// Returns the columns of a query. Fails on a standby.
    fn describe<'a>(&'a self, query: &'a str, timeout: Duration) -> BoxFuture<'a, Result<Vec<Column>, String>>;
    /// Streams rows, in any order.
    fn read<'a>(&'a self, selection: Selection<'a>, on_row: &'a mut OnRow<'a>) -> BoxFuture<'a, Result<(), String>>;
    /// Returns how much of its log a primary has written, or a standby has replayed; `None` if that is unknown.
    fn log_position(
        &self,
        _is_standby: bool,
        _timeout: Duration,
    ) -> BoxFuture<'_, Result<Option<LogPosition>, String>> {
        Box::pin(async { Ok(None) })
    }
}

/// A position in a server's write-ahead log.
pub struct LogPosition {
    /// The database through which it was read.
    pub database: String,
    /// The offset in bytes.
    pub offset: i64,
}

/// A column of a query.
#[derive(Clone, Debug)]
pub struct Column {
    /// Its name.
    pub name: String,
    /// The database's name for its type; empty if the type varies by row.
    pub kind: String,
    /// Whether it is known to hold no numbers.
    pub is_text: bool,
}

/// A part of a query's result. Columns are given by their indexes.
pub struct Selection<'a> {
    /// The SQL.
    pub query: &'a str,
    /// All its columns.
    pub columns: &'a [Column],
    /// The compared ones.
    pub values: &'a [usize],
    /// Only rows whose time is in this period, or NULL.
    pub period: Option<(usize, Period)>,
    /// Only rows with these keys. Such a read needs the primary.
    pub keys: Option<&'a [String]>,
    /// The time limit.
    pub timeout: Duration,
}

impl Selection<'_> {
    /// The names `c0`, `c1` and so on, which need no quoting.
    pub fn aliases(&self) -> String {
        Vec::from_iter((0..self.columns.len()).map(|index| format!("c{index}"))).join(", ")
    }
}

/// Where each query has the columns of its rule.
pub struct Layout {
    /// The names of the compared columns.
    pub names: Vec<String>,
    /// By side, all columns.
    pub columns: [Vec<Column>; 2],
    /// By side, the indexes of the compared columns.
    pub values: [Vec<usize>; 2],
    /// By side, the index of the time column.
    pub times: [Option<usize>; 2],
}

impl Layout {
    /// Fails if a column is missing or ambiguous.
    pub fn new(rule: &Rule, columns: [Vec<Column>; 2]) -> Result<Self, String> {
        let find = |side: usize, name: &str| {
            // the key is no value, whatever its name
            let named = columns[side].iter().enumerate().skip(1).filter(|(_, of)| of.name.eq_ignore_ascii_case(name));
            let side = ["left", "right"][side];
            match Vec::from_iter(named)[..] {
                [(index, _)] => Ok(index),
                [] => Err(format!(
                    "the {side} query has no column {name:?} after its key; name it with AS, or list the compared \
                     columns in `equal`"
                )),
                _ => Err(format!("the {side} query has several columns {name:?}; rename them with AS")),
            }
        };
        if columns.iter().any(Vec::is_empty) {
            return Err("a query returns no columns; its first column must be the key".into());
        }
        let time = |side: usize| rule.sides[side].time.as_deref().map(|name| find(side, name)).transpose();
        let times = [time(0)?, time(1)?];
        let names = rule.equal.clone().unwrap_or_else(|| {
            // a column of one side alone is an error: `total` beside `amount` would otherwise go unchecked
            let all = (0..2).flat_map(|side| {
                columns[side].iter().enumerate().skip(1).filter(move |(index, _)| Some(*index) != times[side])
            });
            all.fold(Vec::new(), |mut names: Vec<String>, (_, Column { name, .. })| {
                if !names.iter().any(|known| known.eq_ignore_ascii_case(name)) {
                    names.push(name.clone());
                }
                names
            })
        });
        let values = |side| names.iter().map(|name| find(side, name)).collect::<Result<Vec<_>, _>>();
        let values = [values(0)?, values(1)?];
        Ok(Self { names, columns, values, times })
    }

    /// Whether a time column is known to lack a time zone.
    pub fn has_zoneless_time(&self) -> bool {
        (0..2).any(|side| {
            self.times[side].is_some_and(|at| matches!(&*self.columns[side][at].kind, "TIMESTAMP" | "DATE"))
        })
    }

    /// The form in which a value of this compared column is equal to all its spellings.
    pub(super) fn canonical<'v>(&self, column: usize, value: &'v str) -> &'v str {
        let is_text = (0..2).all(|side| self.columns[side][self.values[side][column]].is_text);
        match value {
            _ if is_text => value,
            // as SQLite stores them
            "true" => "1",
            "false" => "0",
            _ => without_trailing_zeros(value),
        }
    }
}

fn without_trailing_zeros(text: &str) -> &str {
    let is_digits = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    let number = match text.strip_prefix('-').unwrap_or(text).split_once('.') {
        Some((whole, fraction)) if is_digits(whole) && is_digits(fraction) => {
            text.trim_end_matches('0').trim_end_matches('.')
        }
        _ => text,
    };
    if number == "-0" { "0" } else { number }
}
