//! A group member in this process: the handle that its threads share.

use malote_core::{
    RawRecord, TransportError,
    internal::log::{Appended, Assignment, MemberState, ReadRange},
};
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio::sync::Notify;

/// What a subscription, the writer and the reader share.
pub(super) struct Member {
    pub(super) group: String,
    pub(super) topics: Vec<String>,
    state: Mutex<MemberState>,
    /// There is something for `next()`.
    pub(super) ready: Notify,
    /// A partition may be waiting for its start.
    pub(super) changed: Notify,
}

impl Member {
    pub(super) fn new(group: &str, topics: &[String], tracked: bool) -> Self {
        let (group, topics) = (group.to_owned(), topics.to_vec());
        let state = Mutex::new(MemberState::new(tracked));
        Self { group, topics, state, ready: Notify::new(), changed: Notify::new() }
    }

    pub(super) fn state(&self) -> MutexGuard<'_, MemberState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Tells the subscription what went wrong; the log goes on trying.
    pub(super) fn fail(&self, error: &dyn std::error::Error) {
        let doing = format!("reading the log for group {:?}", self.group);
        self.state().failure = Some(TransportError::transient(doing, error.to_string()));
        self.ready.notify_one();
    }

    /// Buffers newly appended records that directly follow what was read.
    pub(super) fn offer(&self, records: &[Appended]) {
        let any = self.state().offer(records);
        if any {
            self.ready.notify_one();
        }
    }

    /// Takes what was read from the file. There may be `more`.
    pub(super) fn buffer_rows(&self, range: ReadRange, rows: Vec<(i64, RawRecord)>, more: bool) {
        let any = self.state().buffer_rows(range, rows, more);
        if any {
            self.ready.notify_one();
        }
        self.notify_of_holes();
    }

    /// Stops a partition whose next record, the first of `range`, is gone.
    pub(super) fn removed(&self, range: ReadRange) {
        self.state().removed(range);
        self.notify_of_holes();
    }

    /// Takes note of what was acknowledged.
    pub(super) fn acknowledged(&self, handled: &[(Assignment, i64)]) {
        self.state().acknowledged(handled);
        self.notify_of_holes();
    }

    fn notify_of_holes(&self) {
        if self.state().has_hole() {
            self.changed.notify_one();
        }
    }
}
