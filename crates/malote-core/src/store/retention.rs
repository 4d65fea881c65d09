//! The store port for deleting old rows.

use super::Store;
use crate::port::StoreError;
use std::{future::Future, time::Duration};

/// A kind of rows that the clean-up removes, and how long they are kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Prune {
    /// Inbox rows of events that are done, by the day of the event's own time.
    Inbox(Duration),
    /// Stored responses of the HTTP edge.
    Answers(Duration),
    /// Dead letters.
    Dead(Duration),
    /// The audit log.
    Audit(Duration),
    /// Finished sagas. State, steps and history are deleted; a tombstone stays to reject a late second start.
    Sagas(Duration),
    /// Tombstones of sagas, by when the saga ended.
    Tombstones(Duration),
    /// Operations of saga participants, by when they were answered or cancelled.
    Operations(Duration),
    /// Overdue flows, by their deadline or their late end.
    Flows(Duration),
    /// Failure histories of messages that were eventually handled.
    Recovered(Duration),
}

impl Prune {
    /// Its name in metrics and logs.
    pub fn name(self) -> &'static str {
        match self {
            Self::Inbox(_) => "inbox",
            Self::Answers(_) => "idempotency",
            Self::Dead(_) => "dead",
            Self::Audit(_) => "audit",
            Self::Sagas(_) => "sagas",
            Self::Tombstones(_) => "tombstones",
            Self::Operations(_) => "operations",
            Self::Flows(_) => "flows",
            Self::Recovered(_) => "recovered",
        }
    }

    /// How long it is kept.
    pub fn keep(self) -> Duration {
        match self {
            Self::Inbox(keep)
            | Self::Answers(keep)
            | Self::Dead(keep)
            | Self::Audit(keep)
            | Self::Sagas(keep)
            | Self::Tombstones(keep)
            | Self::Operations(keep)
            | Self::Flows(keep)
            | Self::Recovered(keep) => keep,
        }
    }
}

/// The result of one pruning step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Pruned {
    /// Rows removed (rows that would be, in a dry run).
    pub rows: u64,
    /// Whether more of the kind is due. A step that removes rows may report this even if it removed the last one.
    pub more: bool,
}

/// Deletes old rows.
pub trait RetentionStore: Store {
    /// Deletes up to `most` expired rows of one kind in a short transaction that blocks no other work. Dropping a
    /// partition is one step regardless of its size. With `dry`, only counts.
    fn prune(&self, what: Prune, most: u32, dry: bool) -> impl Future<Output = Result<Pruned, StoreError>> + Send;
    /// Stores the maximum age of a replayed event under the service's settings, so that tools with only database access
    /// do not replay events that consumers no longer deduplicate.
    fn keep_replayable(&self, young: Duration) -> impl Future<Output = Result<(), StoreError>> + Send;
    /// Stores the size and age of a consumer's backlog, for tools with only database access
    /// ([`Inspect::backlogs`](crate::inspect::Inspect::backlogs)).
    fn keep_backlog(
        &self,
        consumer: &str,
        messages: u64,
        oldest: Duration,
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        let _ = (consumer, messages, oldest);
        std::future::ready(Ok(()))
    }
}
