//! A relay's lease and cursor.

use super::{Sqlite, WriterKind, failed, outbox, record::Query};
use crate::sql;
use malote_core::{Lease, LeaseOutcome, ProcessId, SaveOutcome, StoreError, internal::Anchor, relay::Cursor};
use sqlx::Row;
use std::time::Duration;

pub(super) fn millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_millis()).unwrap_or(i64::MAX / 4).min(i64::MAX / 4)
}

/// Whole seconds; as far from overflow as [`millis`].
pub(super) fn seconds(duration: Duration) -> i64 {
    millis(duration) / 1000
}

pub(super) async fn take_lease(
    store: &Sqlite,
    name: &str,
    who: ProcessId,
    lasts: Duration,
) -> Result<LeaseOutcome, StoreError> {
    let doing = || format!("acquiring the lease of relay {name:?}");
    let mut tx = store.lock(WriterKind::Task).await?;
    let taken = sqlx::query(sql::statement("take_lease"))
        .bind(name)
        .bind(who.0.to_string())
        .bind(millis(lasts))
        .fetch_optional(&mut *tx)
        .await
        .map_err(failed(doing()))?;
    let Some(row) = taken else {
        let left: Option<i64> = sqlx::query_scalar(sql::statement("lease_left"))
            .bind(name)
            .fetch_optional(&mut *tx)
            .await
            .map_err(failed(doing()))?;
        tx.rollback(&doing()).await?;
        return Ok(LeaseOutcome::Theirs(Duration::from_millis(left.unwrap_or(0).unsigned_abs())));
    };
    let columns = || Ok((row.try_get("epoch")?, row.try_get("high")?, row.try_get("gaps")?, row.try_get("last")?));
    let (epoch, high, gaps, last): (i64, i64, String, i64) = columns().map_err(failed(doing()))?;
    sqlx::query(sql::statement("remove_other_leases")).bind(name).execute(&mut *tx).await.map_err(failed(doing()))?;
    tx.commit(&doing(), || ()).await?;
    let lease = Lease { name: name.to_owned(), who, epoch };
    Ok(LeaseOutcome::Mine { lease, cursor: Cursor { high, gaps: outbox::ranges_from_json(&gaps)? }, last })
}

pub(super) async fn release_lease(store: &Sqlite, lease: &Lease) -> Result<(), StoreError> {
    let doing = format!("releasing the lease of relay {:?}", lease.name);
    let release = || {
        let release = sqlx::query(sql::statement("release_lease")).bind(&lease.name);
        release.bind(lease.who.0.to_string()).bind(lease.epoch)
    };
    store.write(WriterKind::Task, &doing, release).await.map(drop)
}

pub(super) async fn save(
    store: &Sqlite,
    lease: &Lease,
    cursor: &Cursor,
    lasts: Duration,
    anchor: Anchor,
) -> Result<SaveOutcome, StoreError> {
    let doing = format!("storing the cursor of relay {:?}", lease.name);
    // no sync: an older cursor only resends rows, which the inbox deduplicates
    let save = || {
        let save = sqlx::query(sql::statement("save_cursor"))
            .bind(&lease.name)
            .bind(lease.who.0.to_string())
            .bind(lease.epoch)
            .bind(cursor.high)
            .bind(outbox::ranges_to_json(&cursor.gaps))
            .bind(millis(lasts));
        bind_anchor(save, anchor)
    };
    let saved = store.write_uncounted(WriterKind::Task, &doing, save).await?;
    if store.0.poll_cache.cursor_moved(cursor) {
        store.after_commit();
    }
    // one writer: there is no transaction that could still fill a gap, so any bound will do
    Ok(if saved == 1 { SaveOutcome::Kept { bound: 0 } } else { SaveOutcome::Fenced })
}

/// Binds an anchor as the next two parameters. Its id has no hyphens, since other programs spell UUIDs in several ways.
pub(super) fn bind_anchor(query: Query<'_>, anchor: Anchor) -> Query<'_> {
    query.bind(anchor.seq).bind(anchor.id.map(|id| id.simple().to_string()))
}
