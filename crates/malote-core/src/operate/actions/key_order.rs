//! Tracks the order of each key's dead letters across the batches of a redrive.

use std::collections::HashSet;

/// A redriven dead letter, and the one that preceded it in its lane.
pub(super) struct Link {
    pub(super) id: i64,
    pub(super) previous: Option<i64>,
}

/// The state that the batches of one redrive share.
#[derive(Debug, Default)]
pub struct KeyOrder {
    /// The number of dead letters that were redriven ahead of an older one with their key.
    pub overtaking: u64,
    pub(super) upto: Option<i64>,
    /// For each key, the last dead letter that overtook none. Only a dry run, which deletes nothing, keeps them between batches.
    in_order: HashSet<i64>,
}

impl KeyOrder {
    /// `upto` is the highest id at the start. A dead letter that has failed again since then blocks the later ones of its key.
    pub fn new(upto: i64) -> Self {
        Self { upto: Some(upto), ..Self::default() }
    }

    /// Adds the dead letters of one transaction, by position.
    pub(super) fn record(&mut self, links: &[Link], dry: bool) {
        for link in links {
            if link.previous.is_none_or(|previous| self.in_order.remove(&previous)) {
                self.in_order.insert(link.id);
            } else {
                self.overtaking += 1;
            }
        }
        if !dry {
            self.in_order.clear();
        }
    }
}
