//! Operator actions on sagas, and their outcomes.

use super::super::{Sqlite, Tx, failed, inspect, record};
use crate::sql;
use malote_core::{
    StoreError, cut_reason,
    saga::{ActionOutcome, RequestedAction},
};
use sqlx::query;

pub(super) async fn open(store: &Sqlite, after: i64, most: u32) -> Result<Vec<i64>, StoreError> {
    let poll = async {
        let ids = sqlx::query_scalar(sql::statement("poll_open_actions")).bind(after).bind(most);
        ids.fetch_all(&store.0.readers).await.map_err(failed("polling for saga actions"))
    };
    if after == 0 { store.cached_if_empty(&store.0.poll_cache.acts, String::new(), poll).await } else { poll.await }
}

pub(super) async fn take(tx: &mut Tx, id: i64) -> Result<Option<RequestedAction>, StoreError> {
    let doing = || format!("claiming saga action {id}");
    let row =
        query(sql::statement("claim_action")).bind(id).fetch_optional(&mut **tx).await.map_err(failed(doing()))?;
    row.map(|row| record::read(&row)).transpose().map_err(failed(doing()))
}

pub(super) async fn answer(tx: &mut Tx, asked: &RequestedAction, outcome: &ActionOutcome) -> Result<(), StoreError> {
    query(sql::statement("store_action_outcome"))
        .bind(asked.id)
        .bind(cut_reason(&outcome.says))
        .bind(outcome.denied)
        .execute(&mut **tx)
        .await
        .map_err(failed(format!("recording the outcome of saga action {}", asked.id)))?;
    let (name, target, came) = (asked.name(), asked.target(), outcome.to_string());
    inspect::note(tx, &asked.act, &name, &target, &came).await
}
