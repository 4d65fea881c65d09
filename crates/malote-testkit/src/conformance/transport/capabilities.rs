//! The optional parts of [`Transport`]. Their defaults mean "unsupported", so losing one is no compile error.

use crate::{conformance::transport::*, wait::wait_until};
use malote_core::{TopicRetention, Transport};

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
