//! What each release of a consumer handles.

use super::{Sqlite, WriterKind, record, relay::millis};
use malote_core::{Release, StoreError};
use serde_json::json;

pub(super) async fn note(store: &Sqlite, consumer: &str, types: &[String]) -> Result<(), StoreError> {
    let doing = format!("noting what {consumer:?} handles");
    let note = || {
        sqlx::query(include_str!("../../sql/record_release.sql"))
            .bind(record::text(consumer))
            .bind(Release::id(types).to_string())
            .bind(json!(types).to_string())
            .bind(millis(Release::REMEMBERED))
    };
    store.write(WriterKind::Task, &doing, note).await.map(drop)
}

pub(super) async fn all(store: &Sqlite, consumer: &str) -> Result<Vec<Release>, StoreError> {
    let releases = sqlx::query(include_str!("../../sql/list_releases.sql"));
    let releases = releases.bind(record::text(consumer)).bind(millis(Release::REMEMBERED));
    store.find(&format!("asking what other processes of {consumer:?} handle"), releases).await
}
