//! The port to an adopted outbox table, one that malote did not create. Its rows are claimed, sent and marked.

use crate::{
    delivery::DeadLetter,
    event::Envelope,
    port::{LeaderProcess, StoreError},
};
use std::future::Future;

/// A row's id as text, and its envelope.
pub type ClaimedRow = (String, Envelope);

/// A row's id as text, and its envelope or the reason why it cannot be published.
pub type ReadRow = (String, Result<Envelope, String>);

/// A claim and its rows, or `None` while another relay is working on the table.
pub type ClaimedRows<C> = Option<(C, Vec<ReadRow>)>;

/// Rows that a claim skips.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClaimExclusions {
    /// Rows, by their table's own ids.
    pub ids: Vec<String>,
    /// Rows that are meant for these topics.
    pub topics: Vec<String>,
}

/// The status of an adopted table.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TableStatus {
    /// The number of unpublished rows, excluding dead letters.
    pub pending: u64,
    /// The age of the oldest of them, if the table records creation times.
    pub oldest_seconds: Option<f64>,
    /// Dead letters of this table.
    pub dead: u64,
    /// A warning for operators about how the table is used.
    pub warning: Option<String>,
}

/// An outbox table that malote did not make, whose rows are claimed and marked one batch at a time.
///
/// Only `claim`, `mark` and `woken` are required. The other methods keep an unreadable row from blocking the rest, and
/// store dead letters for operators.
pub trait ClaimSource: Send + Sync + 'static {
    /// Rows that are locked for this batch.
    type Claimed: Send;
    /// Locks up to `most` unpublished rows, oldest first. Skips locked rows and those whose ids are in `except`.
    fn claim(
        &self,
        most: u32,
        except: &[String],
    ) -> impl Future<Output = Result<(Self::Claimed, Vec<ClaimedRow>), StoreError>> + Send;
    /// Marks the rows at the given batch indexes as published, and unlocks all rows.
    fn mark(&self, claimed: Self::Claimed, published: &[usize]) -> impl Future<Output = Result<(), StoreError>> + Send;
    /// Waits for a hint that there may be new rows. The relay also polls.
    fn woken(&self) -> impl Future<Output = ()> + Send;

    /// The name under which the table's dead letters are stored.
    fn name(&self) -> &str {
        "adopted"
    }
    /// Like [`claim`](Self::claim), but returns an error per unreadable row. `None` while another relay is working on
    /// the table.
    fn claim_each(
        &self,
        most: u32,
        except: &ClaimExclusions,
    ) -> impl Future<Output = Result<ClaimedRows<Self::Claimed>, StoreError>> + Send {
        async move {
            let (claimed, rows) = self.claim(most, &except.ids).await?;
            Ok(Some((claimed, rows.into_iter().map(|(id, envelope)| (id, Ok(envelope))).collect())))
        }
    }
    /// Whether the source can store dead letters.
    fn keeps_dead(&self) -> bool {
        false
    }
    /// Like [`mark`](Self::mark), and gives up other rows, by batch index, in the same transaction. If the source
    /// stores dead letters, each becomes one and is not claimed again until it is redriven.
    fn settle(
        &self,
        claimed: Self::Claimed,
        published: &[usize],
        dead: &[(usize, DeadLetter)],
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        let _ = dead;
        self.mark(claimed, published)
    }
    /// Records that a process has started or stopped publishing the table. Informational only.
    fn say_who_publishes(
        &self,
        process: &LeaderProcess,
        leads: bool,
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        let _ = (process, leads);
        async { Ok(()) }
    }
    /// Returns the table's status, if the source supports it.
    fn standing(&self) -> impl Future<Output = Result<Option<TableStatus>, StoreError>> + Send {
        async { Ok(None) }
    }
    /// The identity tables of the table's database, if it has them.
    #[doc(hidden)]
    fn identities(&self) -> Option<std::sync::Arc<dyn crate::identity::Identities>> {
        None
    }
    /// Where the partitioners of topics are stored, if they can be.
    #[doc(hidden)]
    fn placements(&self) -> Option<std::sync::Arc<dyn crate::transport::Placements>> {
        None
    }
    /// Where the log's receipts are stored, if they can be.
    #[doc(hidden)]
    fn receipt_store(&self) -> Option<&dyn crate::transport::ReceiptStore> {
        None
    }
}

/// The source of the error of [`settle`](crate::ClaimSource::settle) if it has committed, but some published rows are
/// still unmarked.
#[derive(Debug, thiserror::Error)]
#[error("{reason}")]
pub struct UnmarkedRows {
    /// The rows' ids.
    pub ids: Vec<String>,
    /// The cause and its fix.
    pub reason: String,
}
