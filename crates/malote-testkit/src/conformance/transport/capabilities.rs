//! The optional parts of [`Transport`]. Their defaults mean "unsupported", so losing one is no compile error.

use crate::{conformance::transport::*, wait::wait_until};
use malote_core::{RawRecord, TopicRetention, Transport};
use std::time::SystemTime;

/// An optional part of [`Transport`].
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Capability {
    Retention,
    Owners,
    Tracking,
    Checkpoints,
    Receipts,
}

impl Capability {
    /// What each of malote's transports supports.
    pub const COMMON: &[Self] = &[Self::Retention, Self::Owners, Self::Tracking];
    /// What the PostgreSQL log supports.
    pub const ALL: &[Self] = &[Self::Retention, Self::Owners, Self::Tracking, Self::Checkpoints, Self::Receipts];

    /// Fails if the fixture has declared this capability, which its transport lacks.
    pub(super) fn assert_optional(self, fixture: &impl TransportFixture) {
        assert!(!fixture.capabilities().contains(&self), "the transport lacks the capability {self:?}");
    }
}

/// A scan begins and ends within batches, and continues over several reads.
#[doc(hidden)]
pub async fn a_scan_returns_the_selected_records_of_its_ranges(fixture: &impl TransportFixture) {
    const COUNT: usize = 3_000;
    let (transport, _, topic) = with_topic(fixture).await;
    let Some(admin) = transport.groups() else { return Capability::Tracking.assert_optional(fixture) };
    publish(&transport, (0..COUNT).map(|n| envelope(&topic, "key", format!("{n:06}"))).collect()).await;
    let (group, topics) = (fresh("group"), [topic.clone()]);
    let bounds = async || admin.bounds(&group, &topics, SystemTime::now()).await.unwrap_or_default();
    let bounds = wait_until("all partitions have a leader", bounds, |bounds| !bounds.is_empty()).await;
    let ranges = Vec::from_iter(bounds.iter().map(|at| if at.end == 0 { 0..0 } else { 3..at.end - 3 }));
    let is_even =
        |record: &RawRecord| record.payload.as_ref().and_then(|digits| digits.last()).is_some_and(|last| last % 2 == 0);
    let records = admin.scan(&topic, &ranges, is_even).await.expect("the topic is read");
    assert!(records.iter().map(|(offset, _)| *offset).eq((4..).step_by(2).take(records.len())));
    let payloads = records.iter().filter_map(|(_, record)| record.payload.as_deref()).map(String::from_utf8_lossy);
    assert_eq!(Vec::from_iter(payloads), Vec::from_iter(numbers_as_text(4..COUNT - 3).into_iter().step_by(2)));
}

/// Covers the capabilities that have no conformance test of their own.
#[doc(hidden)]
pub async fn declared_capabilities_are_supported(fixture: &impl TransportFixture) {
    let (transport, _, topic) = with_topic(fixture).await;
    if !transport.keeps_checkpoints() {
        Capability::Checkpoints.assert_optional(fixture);
    }
    if transport.receipts().is_none() {
        Capability::Receipts.assert_optional(fixture);
    }
    if fixture.capabilities().contains(&Capability::Retention) {
        // a broker may not know a new topic yet
        let topics = [topic];
        let retention = async || transport.keeps(&topics).await.unwrap_or(TopicRetention::Unknown);
        wait_until("the retention is known", retention, |retention| *retention != TopicRetention::Unknown).await;
    }
}
