//! The state of a group member: its partitions (`partitions.rs`) and its read-ahead buffer (`buffer.rs`). They change
//! together, so a log keeps them under one lock.

mod buffer;
mod partitions;

pub use buffer::{Appended, Loss, READ_BATCH, ReadRange};
pub use partitions::Assigned;

use super::MemberId;
use crate::port::TransportError;
use buffer::BufferedRecord;
use partitions::Owned;
use std::collections::{BTreeMap, HashSet, VecDeque};

/// What a subscription shares with the tasks that read for it.
#[derive(Default)]
pub struct MemberState {
    /// None before it has joined and after it has left.
    pub who: Option<MemberId>,
    /// Whether the consumer stores its offsets, and decides where partitions start.
    pub tracked: bool,
    /// An error that the subscription has yet to return.
    pub failure: Option<TransportError>,
    owned: BTreeMap<i64, Owned>,
    buffer: VecDeque<BufferedRecord>,
    bytes: usize,
    /// Paused partitions.
    paused: HashSet<i64>,
    /// The partition that was read last.
    turn: i64,
}

impl MemberState {
    /// A member that has not joined.
    pub fn new(tracked: bool) -> Self {
        Self { tracked, ..Self::default() }
    }
}
