//! The port to an outbox table that malote did not make: its rows are claimed, sent and marked.

use super::{DeadLetter, StoreError};
use crate::{Envelope, inspect::LeaderProcess};
use std::future::Future;

/// A row's id, in text, as its table has it; and what the row is.
pub type ClaimedRow = (String, Envelope);

/// A row's id, in text, as its table has it; and what the row is, or why it cannot be published.
pub type ReadRow = (String, Result<Envelope, String>);

/// A claim with its rows; none when it is another relay's turn.
pub type ClaimedRows<C> = Option<(C, Vec<ReadRow>)>;

/// What a claim leaves where it is.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClaimExclusions {
    /// Rows, by their table's own ids.
    pub ids: Vec<String>,
    /// Rows that are meant for these topics.
    pub topics: Vec<String>,
}

/// The state of such a table.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TableStatus {
    /// Rows that are not published, those left out that are dead letters.
    pub pending: u64,
    /// Age of the oldest of them, where the table says when rows were written.
    pub oldest_seconds: Option<f64>,
    /// Dead letters of this table.
    pub dead: u64,
    /// What people should know of how the table is used.
    pub warning: Option<String>,
}

/// An outbox table that malote did not make, whose rows are claimed and marked one batch at a time.
///
/// `claim`, `mark` and `woken` are enough. With the others a row that cannot be read holds up no other, and what is
/// given up can be kept where people see it.
pub trait ClaimSource: Send + Sync + 'static {
    /// Rows that are locked for this batch.
    type Claimed: Send;
    /// Locks up to `most` unpublished rows that nobody else has locked, oldest first, without those
    /// whose ids are in `except`.
    fn claim(
        &self,
        most: u32,
        except: &[String],
    ) -> impl Future<Output = Result<(Self::Claimed, Vec<ClaimedRow>), StoreError>> + Send;
    /// Marks those of the claimed rows as published whose place in the batch is given, and lets all go.
    fn mark(&self, claimed: Self::Claimed, published: &[usize]) -> impl Future<Output = Result<(), StoreError>> + Send;
    /// Waits for a sign that there may be new rows; the relay polls beside it.
    fn woken(&self) -> impl Future<Output = ()> + Send;

    /// What the table is called among those who give up messages.
    fn name(&self) -> &str {
        "adopted"
    }
    /// As [`claim`](Self::claim), row by row: one that cannot be read comes with the reason. None when it is another
    /// relay's turn.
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
    /// Whether there is a place for dead letters.
    fn keeps_dead(&self) -> bool {
        false
    }
    /// As [`mark`](Self::mark); and gives up others, by their place in the batch, in the same transaction: where there is a
    /// place for dead letters each becomes one, and is not claimed again before it is redriven.
    fn settle(
        &self,
        claimed: Self::Claimed,
        published: &[usize],
        dead: &[(usize, DeadLetter)],
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        let _ = dead;
        self.mark(claimed, published)
    }
    /// Writes down that a process publishes the table, or does so no more: for people who look, nothing depends on it.
    fn say_who_publishes(
        &self,
        process: &LeaderProcess,
        leads: bool,
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        let _ = (process, leads);
        async { Ok(()) }
    }
    /// How the table stands, where that can be said.
    fn standing(&self) -> impl Future<Output = Result<Option<TableStatus>, StoreError>> + Send {
        async { Ok(None) }
    }
}
