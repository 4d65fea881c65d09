//! Whether two normalized schemas are the same, whatever the names and places of their definitions.

use super::{
    bundle::MAPS,
    keywords::APPLICATORS,
    refs,
    shape::{Side, TooComplex},
};
use serde_json::Value;
use std::{
    cell::RefCell,
    collections::{BTreeSet, HashMap, HashSet},
    ptr,
};

type Pair<'a> = (&'a Value, &'a Value);

/// Remembers its answers for one pair of documents.
#[derive(Default)]
pub struct Equality(RefCell<HashMap<(*const Value, *const Value), bool>>);

impl Equality {
    pub fn schemas<'a>(&self, sides: [&Side<'a>; 2], pair: Pair<'a>) -> Result<bool, TooComplex> {
        let unwrap = |(one, other)| (refs::unwrapped(sides[0].root, one), refs::unwrapped(sides[1].root, other));
        let key = |(one, other): Pair<'a>| (ptr::from_ref(one), ptr::from_ref(other));
        // recursive schemas are equal unless a difference is reachable
        let (mut known, mut assumed, mut pending) = (self.0.borrow_mut(), HashSet::new(), vec![pair]);
        while let Some(next) = pending.pop().map(unwrap) {
            let queued = pending.len();
            let is_equal = known.get(&key(next)).copied();
            let is_equal =
                is_equal.unwrap_or_else(|| !assumed.insert(key(next)) || keywords(sides, next, &mut pending));
            sides[0].spend(1 + pending.len() - queued)?;
            if !is_equal {
                known.extend([(key(next), false), (key(unwrap(pair)), false)]);
                return Ok(false);
            }
        }
        known.extend(assumed.into_iter().map(|key| (key, true)));
        Ok(true)
    }

    /// Whether two values of a keyword are equal.
    pub fn values<'a>(&self, sides: [&Side<'a>; 2], keyword: &str, pair: Pair<'a>) -> Result<bool, TooComplex> {
        let mut pending = Vec::new();
        let is_equal = values(sides, keyword, pair, &mut pending);
        pending.into_iter().try_fold(is_equal, |is_equal, pair| Ok(is_equal && self.schemas(sides, pair)?))
    }
}

/// Whether two schemas are equal if the pairs that it adds to `pending` are.
fn keywords<'a>(sides: [&Side<'a>; 2], pair: Pair<'a>, pending: &mut Vec<Pair<'a>>) -> bool {
    let (Value::Object(one), Value::Object(other)) = pair else { return pair.0 == pair.1 };
    one.len() == other.len()
        && one.iter().all(|(keyword, value)| {
            other.get(keyword).is_some_and(|same| values(sides, keyword, (value, same), pending))
        })
}

fn values<'a>(sides: [&Side<'a>; 2], keyword: &str, pair: Pair<'a>, pending: &mut Vec<Pair<'a>>) -> bool {
    match pair {
        (Value::String(one), Value::String(other)) if keyword == "$ref" => {
            let targets = refs::target(sides[0].root, one).zip(refs::target(sides[1].root, other));
            pending.extend(targets);
            targets.is_some()
        }
        (Value::Array(one), Value::Array(other)) if APPLICATORS.contains(&keyword) => {
            pending.extend(one.iter().zip(other));
            one.len() == other.len()
        }
        (Value::Object(one), Value::Object(other)) if MAPS.contains(&keyword) => {
            pending.extend(one.values().zip(other.values()));
            one.keys().eq(other.keys())
        }
        (Value::Array(one), Value::Array(other)) if ["type", "enum", "required"].contains(&keyword) => {
            let set = |members: &[Value]| members.iter().map(Value::to_string).collect::<BTreeSet<_>>();
            one == other || (one.len() == other.len() && set(one) == set(other))
        }
        _ if APPLICATORS.contains(&keyword) => {
            pending.push(pair);
            true
        }
        (one, other) => one == other,
    }
}
