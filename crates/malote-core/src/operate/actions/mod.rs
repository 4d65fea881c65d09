//! Operator queries and actions, written once for all stores. A store supplies an [`Executor`] and the SQL.
//!
//! An action counts its rows, reads them in keyset pages, and applies each page with a fixed number of statements. It
//! locks dead letters, then inbox rows, then lanes. A dry run only reads.

mod action;
mod batch;
mod differences;
mod discard;
mod erase;
mod formats;
mod give_up;
mod incidents;
mod inspect;
mod key_order;
mod letter_lanes;
mod letters;
mod lists;
mod missed_types;
mod outbox_search;
mod parked;
mod pauses;
mod positions;
mod redrive;
mod replay;
mod saga_details;
mod sagas;
mod search;
mod signals;

pub use action::Action;
pub use batch::{BATCH, Extent, Span};
pub use formats::UnreadableLetters;
pub use give_up::{SKIP_OUTCOME, SkipEnd, UnhandledLetters};
pub use inspect::prelude;
pub use key_order::KeyOrder;
pub use letters::PagedLetter;
pub use missed_types::MissedType;
pub use outbox_search::OutboxSearch;
pub use parked::{LaneId, PagedMessage, ParkedCursor};
pub use positions::{PendingSeek, Unfinished};
pub use saga_details::{KeptSignal, SagaDetails, SagaName, SagaWait, WaitKind};
pub use sagas::{FinishedRequest, PagedSaga, SagaRequest, SagaSpan};
pub use search::SearchableSaga;
pub use signals::{SignalOutcome, without_timers};

use crate::{
    port::{Field, FromRow, StoreError},
    store::{
        Query,
        executor::{ColumnSink, Executor},
        inspect::Inspect,
    },
};

/// An operator's handle on a store.
#[derive(Clone, Copy)]
pub struct Operator<'s>(pub(super) &'s dyn Executor, Option<&'s [String]>);

impl<'s> Operator<'s> {
    /// Wraps a store.
    pub fn new(store: &'s dyn Executor) -> Self {
        Self(store, None)
    }

    /// Makes a filter's key, which is otherwise one lane, select the lanes of its ordering key and of the sagas that have it
    /// as their business key or ID. `names` are saga definitions that other services have.
    #[must_use]
    pub fn with_sagas(self, names: &'s [String]) -> Self {
        Self(self.0, Some(names))
    }

    /// Returns `None` for a store that is not part of malote.
    pub fn of(store: &'s dyn Inspect) -> Option<Self> {
        let store = store.internal()?;
        Some(Self(store, None))
    }

    /// Runs a read-only query, and decodes its rows.
    pub async fn fetch<T: FromRow + Send>(self, doing: &str, query: Query) -> Result<Vec<T>, StoreError> {
        let mut rows: Vec<T> = Vec::new();
        self.0.run_query(doing, query, &mut rows).await?;
        Ok(rows)
    }

    /// Runs a read-only query, and returns one of its columns.
    pub async fn column<T: Field + Send>(
        self,
        doing: &str,
        name: &'static str,
        query: Query,
    ) -> Result<Vec<T>, StoreError> {
        let mut column = ColumnSink::<T> { name, values: Vec::new() };
        self.0.run_query(doing, query, &mut column).await?;
        Ok(column.values)
    }
}
