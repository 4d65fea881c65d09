//! The rows that a replay has sent.

use crate::{delivery::inbox::Identity, event::Envelope};
use std::collections::HashSet;
use uuid::Uuid;

/// The events that a replay has sent, so that it skips their copies from earlier replays.
#[derive(Clone, Debug, Default)]
pub struct Replayed(HashSet<Uuid>);

impl Replayed {
    /// About 9 MB. Copies of further events are sent, and consumers skip them.
    const CAPACITY: usize = 450_000;

    /// Returns whether the event is new.
    pub(crate) fn insert(&mut self, event: &Envelope) -> bool {
        let hash = Uuid::new_v5(&event.id, Identity::of(event).source.as_bytes());
        if self.0.len() < Self::CAPACITY { self.0.insert(hash) } else { !self.0.contains(&hash) }
    }
}
