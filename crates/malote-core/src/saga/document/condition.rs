//! Parses and evaluates the conditions under `when`, which decide whether a step or a compensation runs.
//!
//! Suppose that an order needs approval if `state.total` is greater than 100. One library writes that total as the
//! number 100.50, and another as the string "100.5". The result must be the same, so numbers are ordered by their exact
//! values, and timestamps by their instants. A comparison tests a path against a constant or another path, and `all`
//! and `any` combine comparisons.

use super::{
    State, Type,
    decimal::Decimal,
    json::{self, Json},
    node::Node,
    path::{Path, Roots, Scope},
    time::{self, Timestamp},
};
use chrono::NaiveDate;
use serde::Serialize;
use serde_json::value::RawValue;
use std::cmp::Ordering;

const MAX_COMPARISONS: usize = 20;
const OPERATORS: [&str; 8] = ["eq", "ne", "lt", "lte", "gt", "gte", "in", "set"];

#[derive(Clone, Debug, Serialize)]
#[serde(untagged)]
pub(super) enum Condition {
    All { all: Vec<Condition> },
    Any { any: Vec<Condition> },
    One(Comparison),
}

#[derive(Clone, Debug, Serialize)]
pub(super) struct Comparison {
    pub path: Path,
    #[serde(flatten)]
    pub test: Test,
}

#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Test {
    Eq(Operand),
    Ne(Operand),
    Lt(Operand),
    Lte(Operand),
    Gt(Operand),
    Gte(Operand),
    In(Operand),
    /// Tests whether the path has a value other than null (`true`), or has none (`false`).
    Set(bool),
}

#[derive(Clone, Debug, Serialize)]
#[serde(untagged)]
pub(super) enum Operand {
    Field { path: Path },
    Constant(Json),
}

fn state_path(node: &Node<'_>) -> Result<Path, String> {
    node.parse(|text| Path::parse(text, Roots::default()))
}

impl Condition {
    pub fn parse(node: &Node<'_>) -> Result<Self, String> {
        let (key, value) = node.variant(&["path", "all", "any"])?;
        if key == "path" {
            node.object(&[&["path"][..], &OPERATORS[..]].concat())?;
            return Ok(Self::One(Comparison { path: state_path(&value)?, test: Test::parse(node)? }));
        }
        node.object(&[key])?;
        let mut inner = value.list(Self::parse)?;
        let condition = match (inner.len(), key) {
            (0, _) => return Err(value.error("expected at least one condition")),
            // a list of one is that condition, so both spellings have the same stored form
            (1, _) => inner.remove(0),
            (_, "all") => Self::All { all: inner },
            _ => Self::Any { any: inner },
        };
        match condition.comparisons().len() {
            ..=MAX_COMPARISONS => Ok(condition),
            _ => Err(node.error(format!("more than {MAX_COMPARISONS} comparisons; decide this in a step instead"))),
        }
    }

    pub fn comparisons(&self) -> Vec<&Comparison> {
        match self {
            Self::All { all: inner } | Self::Any { any: inner } => inner.iter().flat_map(Self::comparisons).collect(),
            Self::One(comparison) => vec![comparison],
        }
    }

    /// Sorts the constants of each `in`, so that two documents can be compared regardless of that order.
    pub fn sort_choices(&mut self) {
        match self {
            Self::All { all: inner } | Self::Any { any: inner } => inner.iter_mut().for_each(Self::sort_choices),
            Self::One(Comparison { test: Test::In(Operand::Constant(choices)), .. }) => {
                let mut items = json::items(choices).unwrap_or_default();
                items.sort_by_key(|item| item.get());
                if let Ok(sorted) = json::encode(&items) {
                    *choices = sorted;
                }
            }
            Self::One(_) => {}
        }
    }

    /// Stops at the first error, or the first result that decides: false for `all`, true for `any`. So a test with
    /// `set` can keep the comparisons after it from reading an unset value.
    pub fn holds(&self, state: &State) -> Result<bool, String> {
        let (inner, decisive) = match self {
            Self::All { all } => (all, false),
            Self::Any { any } => (any, true),
            Self::One(comparison) => return comparison.holds(Scope::of(state)),
        };
        for condition in inner {
            if condition.holds(state)? == decisive {
                return Ok(decisive);
            }
        }
        Ok(!decisive)
    }
}

impl Comparison {
    pub fn paths(&self) -> Vec<&Path> {
        match self.test.operand() {
            Some(Operand::Field { path }) => vec![&self.path, path],
            _ => vec![&self.path],
        }
    }

    fn holds(&self, scope: Scope<'_>) -> Result<bool, String> {
        let (left, right) = match self.test.operand() {
            Some(Operand::Field { path }) => (self.path.read(scope)?, path.read(scope)?),
            Some(Operand::Constant(value)) => (self.path.read(scope)?, Some(&**value)),
            // `set` has no operand, and an unset value is no error for it
            None => (self.path.find(scope)?, None),
        };
        self.test.apply(left, right).map_err(|why| format!("the condition on `{}` {why}", self.path))
    }
}

impl Test {
    fn parse(node: &Node<'_>) -> Result<Self, String> {
        let (operator, value) = node.variant(&OPERATORS)?;
        let scalar = |node: &Node<'_>| match Type::of(node.raw) {
            None => Err(node.error("to test for null, use \"set\": false")),
            Some(kind) if kind.is_container() => Err(node.expected("a string, a number or a boolean")),
            Some(_) => node.constant(),
        };
        let operand = match operator {
            "set" => return value.boolean().map(Self::Set),
            // `{"path": …}` compares with another field
            _ if value.is(Type::Object) => {
                Operand::Field { path: state_path(value.object(&["path"])?.required("path")?)? }
            }
            "in" => Operand::Constant(json::encode(&value.list(scalar)?)?),
            "eq" | "ne" => Operand::Constant(scalar(&value)?),
            // what remains is `lt`, `lte`, `gt` and `gte`, whose constant must have an order
            _ if Ordered::of(value.raw).is_ok() => Operand::Constant(value.constant()?),
            _ => return Err(value.expected(r#"a number, a date, a timestamp with a UTC offset, or {"path": …}"#)),
        };
        Ok(match operator {
            "eq" => Self::Eq(operand),
            "ne" => Self::Ne(operand),
            "lt" => Self::Lt(operand),
            "lte" => Self::Lte(operand),
            "gt" => Self::Gt(operand),
            "gte" => Self::Gte(operand),
            _ => Self::In(operand),
        })
    }

    pub fn operand(&self) -> Option<&Operand> {
        match self {
            Self::Eq(operand)
            | Self::Ne(operand)
            | Self::Lt(operand)
            | Self::Lte(operand)
            | Self::Gt(operand)
            | Self::Gte(operand)
            | Self::In(operand) => Some(operand),
            Self::Set(_) => None,
        }
    }

    /// `None` is an unset value. It equals nothing and has no order, so of the comparisons only `ne` holds for it.
    pub fn apply(&self, left: Option<&RawValue>, right: Option<&RawValue>) -> Result<bool, String> {
        match (self, left.zip(right)) {
            (Self::Set(expected), _) => Ok(left.is_some() == *expected),
            (test, None) => Ok(matches!(test, Self::Ne(_))),
            (Self::Eq(_), Some((left, right))) => are_equal(left, right),
            (Self::Ne(_), Some((left, right))) => are_equal(left, right).map(|is_equal| !is_equal),
            (Self::Lt(_), Some((left, right))) => order(left, right).map(Ordering::is_lt),
            (Self::Lte(_), Some((left, right))) => order(left, right).map(Ordering::is_le),
            (Self::Gt(_), Some((left, right))) => order(left, right).map(Ordering::is_gt),
            (Self::Gte(_), Some((left, right))) => order(left, right).map(Ordering::is_ge),
            (Self::In(_), Some((left, right))) => is_among(left, right),
        }
    }
}

/// Whether the array `choices` has an item that equals `value`.
fn is_among(value: &RawValue, choices: &RawValue) -> Result<bool, String> {
    let items = json::items(choices).ok_or_else(|| format!("needs an array, not {}", json::describe(choices)))?;
    for item in items {
        if are_equal(value, item)? {
            return Ok(true);
        }
    }
    Ok(false)
}

fn are_equal(left: &RawValue, right: &RawValue) -> Result<bool, String> {
    let kinds = [left, right].map(|value| Type::of(value).unwrap_or_default());
    if let Some(kind) = kinds.iter().find(|kind| kind.is_container()) {
        return Err(format!("cannot compare {kind}"));
    }
    if left.get() == right.get() {
        return Ok(true);
    }
    // two strings are equal as text or as instants, so "1.0" is not "1"
    if let Some((left, right)) = json::string(left).zip(json::string(right)) {
        return Ok(left == right || are_same_instant(&left, &right)?);
    }
    // otherwise numbers count by their value, so 1 equals 1.0 and "1.0"
    Ok(order(left, right) == Ok(Ordering::Equal))
}

/// Whether both texts are timestamps of one instant. Comparing a timestamp with a date or a local time is an error,
/// because the result would depend on the time zone.
fn are_same_instant(left: &str, right: &str) -> Result<bool, &'static str> {
    let other = match (Timestamp::parse(left), Timestamp::parse(right)) {
        (Some(left), Some(right)) => return Ok(left == right),
        (None, None) => return Ok(false),
        (Some(_), None) => right,
        (None, Some(_)) => left,
    };
    match time::date(other) {
        Some(_) => Err("cannot compare a timestamp and a date"),
        None if time::lacks_offset(other) => Err("cannot compare a timestamp with one that has no UTC offset"),
        None => Ok(false),
    }
}

fn order(left: &RawValue, right: &RawValue) -> Result<Ordering, String> {
    use Ordered::{Date, Number, Timestamp};
    match (Ordered::of(left)?, Ordered::of(right)?) {
        (Number(left), Number(right)) => Ok(left.compare(&right)),
        (Timestamp(left), Timestamp(right)) => Ok(left.cmp(&right)),
        (Date(left), Date(right)) => Ok(left.cmp(&right)),
        (Number(_), Timestamp(_)) | (Timestamp(_), Number(_)) => Err("cannot order a number and a timestamp".into()),
        (Number(_), Date(_)) | (Date(_), Number(_)) => Err("cannot order a number and a date".into()),
        (Timestamp(_), Date(_)) | (Date(_), Timestamp(_)) => Err("cannot order a timestamp and a date".into()),
    }
}

/// A value that `lt`, `lte`, `gt` and `gte` can compare. Other text is refused, because an order by characters
/// misleads: "$9" would exceed "$10".
pub(super) enum Ordered {
    Number(Decimal),
    Timestamp(Timestamp),
    Date(NaiveDate),
}

impl Ordered {
    pub fn of(value: &RawValue) -> Result<Self, &'static str> {
        if let Some(number) = json::decimal(value) {
            return Ok(Self::Number(number));
        }
        let text = json::string(value).unwrap_or_default();
        match Timestamp::parse(&text).map(Self::Timestamp).or_else(|| time::date(&text).map(Self::Date)) {
            Some(time) => Ok(time),
            None if time::lacks_offset(&text) => Err("cannot order a timestamp without a UTC offset"),
            None => Err("needs a decimal number, an RFC 3339 timestamp or a date"),
        }
    }
}
