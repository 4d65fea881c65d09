//! Runs malote's internal statements in a saga's transaction.
//!
//! Sagas are checked for forged messages, and for messages from before the database was restored from a backup. Those checks need
//! statements that the public store traits lack, and `SagaNotes`, in which a transaction remembers what it has read for them. Only malote's
//! own stores have both. With a store that a user has written, these functions find nothing, so sagas run without those checks.

use malote_core::{
    ServiceStore, StoreError,
    internal::{
        SagaNotes,
        operator::{Query, RowSink},
    },
    rows::{Columns, FromRow, Unreadable},
};

pub(super) fn notes<'t, S: ServiceStore>(store: &S, tx: &'t mut S::Tx) -> Option<&'t mut SagaNotes> {
    store.internal()?.saga_notes(tx)
}

/// Runs a named statement, and decodes its rows.
pub(super) async fn fetch<S: ServiceStore, T: FromRow + Send>(
    store: &S,
    tx: &mut S::Tx,
    doing: &str,
    query: Query,
) -> Result<Vec<T>, StoreError> {
    let mut rows = Vec::new();
    if let Some(internal) = store.internal()
        && notes(store, tx).is_some()
    {
        internal.query_in(tx, doing, query, &mut rows as &mut dyn RowSink).await?;
    }
    Ok(rows)
}

/// Runs a named statement. Returns whether it has a row.
pub(super) async fn execute<S: ServiceStore>(
    store: &S,
    tx: &mut S::Tx,
    doing: &str,
    query: Query,
) -> Result<bool, StoreError> {
    Ok(!fetch::<S, AnyRow>(store, tx, doing, query).await?.is_empty())
}

struct AnyRow;

impl FromRow for AnyRow {
    fn from_row(_: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self)
    }
}
