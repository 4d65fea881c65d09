//! Leases, reads and cursor saves: the types exchanged between a relay and its store.

use super::Cursor;
use crate::event::Envelope;
use std::time::Duration;
use uuid::Uuid;

/// Identifies one run of a process. A restart on the same host gets a new id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ProcessId(pub Uuid);

/// A held lease: every change its holder makes carries the epoch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lease {
    /// The relay's name.
    pub name: String,
    /// The holder.
    pub who: ProcessId,
    /// Grows each time the lease changes hands.
    pub epoch: i64,
}

/// The outcome of trying to take a lease.
#[derive(Clone, Debug)]
pub enum LeaseOutcome {
    /// The lease was acquired.
    Mine {
        /// The lease.
        lease: Lease,
        /// The cursor saved by the previous holder.
        cursor: Cursor,
        /// The last position the database has assigned. If it is below the cursor, positions have gone backwards, as
        /// after a restore or a sequence reset.
        last: i64,
    },
    /// Another process holds the lease, for at least this long.
    Theirs(Duration),
}

/// The result of reading the outbox.
#[derive(Clone, Debug)]
pub struct Read {
    /// Every transaction of this database with a smaller id had ended in the snapshot.
    pub ended_below: u64,
    /// The rows by position, ascending.
    pub rows: Vec<Row>,
    /// Whether the payloads reached [`Read::BYTES`], so that more rows may follow.
    pub cut: bool,
}

impl Read {
    /// A read stops at the row where the total payload reaches this size, to bound memory; if no row is large, the
    /// total may be a few times as much. A single larger row, which only a foreign writer can create, is not read.
    pub const BYTES: i64 = 4 << 20;

    /// The error text for a row larger than [`Read::BYTES`].
    pub fn too_large() -> String {
        format!("its payload exceeds {} bytes", Self::BYTES)
    }
}

/// An outbox row.
#[derive(Clone, Debug)]
pub struct Row {
    /// Its position.
    pub seq: i64,
    /// The envelope, or why the row cannot be read as one.
    pub envelope: Result<Envelope, String>,
}

/// The outcome of saving a cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SaveOutcome {
    /// Stored.
    Kept {
        /// The id of the transaction that stored it.
        bound: u64,
    },
    /// Another process holds the lease; nothing was changed.
    Fenced,
}
