//! Settings that processes store about themselves, for operators.

use super::{Sqlite, WriterKind, failed};
use crate::sql;
use malote_core::StoreError;
use serde_json::json;
use sqlx::{query, query_as};

pub(super) async fn keep(store: &Sqlite, prefix: &str, settings: &[(String, i64)]) -> Result<(), StoreError> {
    let doing = "writing process settings";
    let settings = json!(settings).to_string();
    let mut tx = store.lock_unsynced(WriterKind::Task).await?;
    let forget = query(sql::statement("remove_settings")).bind(prefix).bind(&settings);
    forget.execute(&mut *tx).await.map_err(failed(doing))?;
    let keep = query(sql::statement("save_settings")).bind(&settings);
    keep.execute(&mut *tx).await.map_err(failed(doing))?;
    tx.commit(doing, || ()).await
}

pub(super) async fn list(store: &Sqlite, prefix: &str) -> Result<Vec<(String, i64)>, StoreError> {
    let rows = query_as(sql::statement("list_settings")).bind(prefix).fetch_all(&store.0.readers).await;
    rows.map_err(failed("reading process settings"))
}
