//! The port to the message broker. A [`Transport`] creates publishers for the relay, and subscriptions for consumers.

mod admin;
mod checkpoint;
mod group;
mod log_state;
mod placement;
mod previous_consumer;
mod receipts;

pub use admin::GroupAdmin;
pub use checkpoint::{Producer, is_behind_checkpoint, rewind};
pub use group::{MemberStatus, Membership, PartitionControl, PartitionOwner, Tracked};
pub use log_state::LogState;
pub use placement::{Placements, StoredPlacement, StoredPlacements};
pub use previous_consumer::{OtherTopic, PreviousConsumer, PreviousOffset};
pub use receipts::{LostAppend, Receipt, ReceiptIssuer, ReceiptStore};

use crate::{
    delivery::{OpenTransaction, PartitionBacklog, PartitionLag},
    event::{Envelope, RawRecord, RecordOffset},
    finding::doctor::Finding,
    port::{BoxFuture, TransportError},
};
use std::{collections::BTreeMap, sync::Arc, time::Duration};

/// Carries envelopes: at least once, in order per (topic, key).
pub trait Transport: Send + Sync + 'static {
    /// Its name in telemetry (`messaging.system`), such as `kafka`.
    fn system(&self) -> &'static str;

    /// Creates the missing topics with the configured partition count, and never changes an existing one. A topic that
    /// cannot be created is an error, and does not keep the others from being created.
    fn ensure<'a>(&'a self, topics: &'a [String]) -> BoxFuture<'a, Result<(), TransportError>>;

    /// Like [`ensure`](Self::ensure), for a consumer that has failed to create or to read its topics. Returns each topic that is
    /// certainly missing or forbidden, with the reason. A topic that was deleted under a subscription is not created.
    #[doc(hidden)]
    fn unreadable<'a>(
        &'a self,
        _topics: &'a [String],
    ) -> BoxFuture<'a, Result<BTreeMap<String, String>, TransportError>> {
        Box::pin(std::future::ready(Ok(BTreeMap::new())))
    }

    /// Returns the longest retention among the topics, which bounds how late a record can be redelivered. Topics
    /// that are kept for ever count only if all are.
    fn keeps<'a>(&'a self, _topics: &'a [String]) -> BoxFuture<'a, Result<TopicRetention, TransportError>> {
        Box::pin(std::future::ready(Ok(TopicRetention::Unknown)))
    }

    /// Returns the lag of `group` in each partition of these topics that has unacknowledged records, regardless of
    /// which process owns it. Records behind a producer's open transaction count. `None` if the transport cannot tell.
    #[doc(alias = "lag")]
    fn unread<'a>(
        &'a self,
        _group: &'a str,
        _topics: &'a [String],
    ) -> BoxFuture<'a, Result<Option<Vec<PartitionLag>>, TransportError>> {
        Box::pin(std::future::ready(Ok(None)))
    }

    /// Like [`unread`](Self::unread), with the age of each partition's oldest unacknowledged record, if known.
    fn waiting<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Option<Vec<PartitionBacklog>>, TransportError>> {
        Box::pin(async move {
            let unread = self.unread(group, topics).await?;
            Ok(unread.map(|all| all.into_iter().map(|unread| PartitionBacklog { unread, age: None }).collect()))
        })
    }

    /// Returns the open transactions of producers on these topics, with the rights of `group`.
    #[doc(hidden)]
    fn open_transactions<'a>(
        &'a self,
        _group: &'a str,
        _topics: &'a [String],
    ) -> BoxFuture<'a, Result<Vec<OpenTransaction>, TransportError>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }

    /// Returns every partition of these topics with the member of `group` that owns it; during a rebalance, none has
    /// an owner. `None` if the transport does not support this.
    #[doc(hidden)]
    fn owners<'a>(
        &'a self,
        _group: &'a str,
        _topics: &'a [String],
    ) -> BoxFuture<'a, Result<Option<Vec<PartitionOwner>>, TransportError>> {
        Box::pin(std::future::ready(Ok(None)))
    }

    /// Checks the topics that `group` consumes and publishes to, for `malote doctor`. Changes nothing. `_placements` are those
    /// of the publisher's database.
    #[doc(hidden)]
    fn doctor<'a>(
        &'a self,
        _group: &'a str,
        _consumed: &'a [String],
        _published: &'a [String],
        _placements: Option<&'a StoredPlacements>,
    ) -> BoxFuture<'a, Result<Vec<Finding>, TransportError>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }

    /// Returns the state of the PostgreSQL log; `None` for other transports.
    #[doc(hidden)]
    fn log_state(&self) -> BoxFuture<'_, Result<Option<crate::transport::LogState>, TransportError>> {
        Box::pin(std::future::ready(Ok(None)))
    }

    /// Creates a publisher. The relay replaces its publisher after any unknown delivery outcome.
    fn publisher(&self) -> BoxFuture<'_, Result<Box<dyn Publisher>, TransportError>>;

    /// Like [`publisher`](Self::publisher), for a relay whose database stores how each topic's keys are placed.
    #[doc(hidden)]
    fn placing_publisher(
        &self,
        _placements: Option<Arc<dyn Placements>>,
    ) -> BoxFuture<'_, Result<Box<dyn Publisher>, TransportError>> {
        self.publisher()
    }

    /// Whether the transport keeps the checkpoints of relays; see [`producer`](Self::producer).
    #[doc(hidden)]
    fn keeps_checkpoints(&self) -> bool {
        false
    }

    /// Begins a session for the outbox with this id. Checkpoints of its earlier sessions no longer count.
    #[doc(hidden)]
    fn producer(&self, _outbox: i64) -> BoxFuture<'_, Result<Arc<dyn Producer>, TransportError>> {
        let unsupported = TransportError::permanent("beginning a producer session", "the transport has no checkpoints");
        Box::pin(std::future::ready(Err(unsupported)))
    }

    /// The transport's receipts, if it issues any.
    #[doc(hidden)]
    fn receipts(&self) -> Option<&dyn crate::transport::ReceiptIssuer> {
        None
    }

    /// Where processes claim their stores' identities, if the transport supports that.
    #[doc(hidden)]
    fn claims(&self) -> Option<&dyn crate::identity::ClaimRegistry> {
        None
    }

    /// The administration of consumer groups, if the transport supports it.
    #[doc(hidden)]
    fn groups(&self) -> Option<&dyn crate::transport::GroupAdmin> {
        None
    }

    /// Joins `group` and starts delivering `topics`. A group without a position starts at the
    /// oldest record.
    fn subscribe<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Box<dyn Subscription>, TransportError>>;

    /// Like [`subscribe`](Self::subscribe), for a consumer that stores its offsets and decides where its partitions start.
    #[doc(hidden)]
    fn subscribe_tracked<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Tracked, TransportError>> {
        Box::pin(async move { Ok((self.subscribe(group, topics).await?, None)) })
    }
}

/// How long records are kept; see [`Transport::keeps`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TopicRetention {
    /// At least this long.
    For(Duration),
    /// Indefinitely.
    Always,
    /// The transport cannot tell.
    Unknown,
}

/// One report per envelope of a batch, in the batch's order.
pub type Reports = BoxFuture<'static, Vec<Report>>;

/// The delivery report of one envelope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Report {
    /// Stored with the transport's full durability, now or by an earlier send that the transport recognises.
    Stored,
    /// Permanently rejected, with the reason, such as being too large for the topic.
    Refused(String),
    /// The outcome is unknown, with the reason. The envelope must be resent with the same id.
    Unknown(String),
}

/// Sends batches, in the order of the calls.
pub trait Publisher: Send {
    /// Enqueues a batch behind the earlier ones, waiting for buffer space if necessary.
    ///
    /// The returned future always resolves: after the transport's timeout, missing reports are [`Report::Unknown`]. The
    /// next batch may be sent before it resolves.
    fn send(&mut self, batch: Vec<Envelope>) -> BoxFuture<'_, Result<Reports, TransportError>>;
}

/// A member of a consumer group.
pub trait Subscription: Send {
    /// Waits for up to `most` records, in order per partition. Cancel safe. The membership stays alive whether or not
    /// this is called.
    fn next(&mut self, most: usize) -> BoxFuture<'_, Result<Vec<Delivery>, TransportError>>;

    /// Pauses these partitions and resumes all others. Partitions that this member does not own are ignored. Paused
    /// partitions take no buffer space from the others.
    #[doc(alias("pause", "resume"))]
    fn hold(&mut self, partitions: &[(String, i32)]);

    /// Acknowledges all records up to and including these offsets. Offsets of partitions that were revoked in the
    /// meantime are ignored.
    fn acknowledge<'a>(&'a mut self, handled: &'a [RecordOffset]) -> BoxFuture<'a, Result<(), TransportError>>;

    /// Flushes acknowledgements and leaves the group.
    fn close(self: Box<Self>) -> BoxFuture<'static, ()>;
}

/// One record and where it came from.
#[derive(Clone, Debug)]
pub struct Delivery {
    /// Its topic, partition and offset.
    #[doc(alias = "offset")]
    pub place: RecordOffset,
    /// The raw record; [`crate::wire::decode`] decodes it.
    pub record: RawRecord,
}
