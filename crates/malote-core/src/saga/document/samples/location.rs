//! Says where a value is in a sample, which consists of a saga's initial state and one payload for each type of reply.
//!
//! Suppose that an order runs a step for each of `state.lines`, and reads `part.sku` there. A path such as that one
//! depends on its step. A location does not: it is `lines`, `0`, `sku` in the state, so two paths to one value meet.

use crate::saga::document::{
    parts::Each,
    path::{Path, Root},
};

/// A step with `each` has a *part* for each element of its list, and a sample's list has one element. This is that
/// element's index.
pub(super) const ONLY_INDEX: &str = "0";
/// That part's name, which is the key that `[part]` stands for in a path such as `state.bins[part]`. A part is named by
/// a value in its element, and a sample's values are 1 unless something else is required.
pub(super) const PART_NAME: &str = "1";
/// Stands for the state, where other locations begin with a reply's type. No type is empty.
const STATE: &str = "";

/// The state or a reply, followed by the keys that lead to a value in it. Each location sorts directly before those
/// below it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Location(Vec<String>);

impl Location {
    pub fn state() -> Self {
        Self(vec![STATE.to_owned()])
    }

    pub fn field(name: &str) -> Self {
        Self::state().child(name)
    }

    pub fn reply(kind: &str) -> Self {
        Self(vec![kind.to_owned()])
    }

    /// Locates a path that can read only the state, as in a condition.
    pub fn in_state(path: &Path) -> Self {
        Self::of(path, STATE, None)
    }

    /// Locates a path in a request of a step, which can also read that step's part.
    pub fn in_request(path: &Path, each: Option<&Each>) -> Self {
        Self::of(path, STATE, each)
    }

    /// Locates a path that can also read a reply of the type `reply`.
    pub fn of(path: &Path, reply: &str, each: Option<&Each>) -> Self {
        let mut location = match (&path.root, each) {
            (Root::State(field), _) => Self::field(field),
            (Root::Part, Some(each)) => Self::in_state(&each.source).child(ONLY_INDEX),
            _ => Self::reply(reply),
        };
        location.0.extend(path.segments.iter().map(|segment| segment.key(PART_NAME).to_owned()));
        location
    }

    pub fn child(&self, key: &str) -> Self {
        self.join(&[key.to_owned()])
    }

    pub fn join(&self, keys: &[String]) -> Self {
        Self([&self.0, keys].concat())
    }

    /// The keys that lead here from `parent`; none if it is `parent`. `None` if this is outside `parent`.
    pub fn keys_from(&self, parent: &Self) -> Option<&[String]> {
        self.0.strip_prefix(&parent.0[..])
    }

    /// 1 for the whole state, or a whole reply.
    pub fn depth(&self) -> usize {
        self.0.len()
    }
}
