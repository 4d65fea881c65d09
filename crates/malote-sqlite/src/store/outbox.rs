//! The outbox: appended to by transactions, read by position, emptied behind the relay.

use super::{Sqlite, WriterKind, failed, flow, record, relay::millis};
use crate::sql;
use malote_core::{
    Class, Envelope, Read, StoreError,
    relay::{Cursor, Ranges, Window},
    rows::Attributes,
};
use serde_json::{Value, json};
use sqlx::{AssertSqlSafe, Row as _, SqliteConnection, query};
use uuid::Uuid;

/// Rows removed in one transaction, so that nobody waits long behind it.
const REMOVE_BATCH: i64 = 1_000;
/// Transactions of one round of upkeep.
const ROUNDS: u32 = 20;

/// Writes envelopes to the outbox, and records the flows that they begin and end. Returns the last row's position,
/// and the events that begin a flow.
pub(super) async fn publish(
    store: &Sqlite,
    tx: &mut SqliteConnection,
    envelopes: &[Envelope],
) -> Result<(i64, Vec<Uuid>), StoreError> {
    let published = envelopes.iter().map(|envelope| (envelope.id, &*envelope.kind, &*envelope.key));
    let changes = store.0.expectations.changes(published);
    flow::end(tx, &changes.ended, &[]).await?;
    let last = append(tx, envelopes, flow::begun_rows(&changes)).await?;
    Ok((last, changes.begun.into_values().map(|(event, _)| event).collect()))
}

/// Writes envelopes, and with them the rows of flows that begin. Returns the last envelope's position.
pub(super) async fn append(
    tx: &mut SqliteConnection,
    envelopes: &[Envelope],
    flows: Option<String>,
) -> Result<i64, StoreError> {
    // one call: each awaited statement costs two thread switches
    let behind_flows = |append: &'static str| match flows {
        Some(flows) => query(AssertSqlSafe([sql::statement("begin_flows"), append].join(";"))).bind(flows),
        None => query(append),
    };
    let append = match envelopes {
        [envelope] => behind_flows(sql::statement("append_outbox_one"))
            .bind(envelope.id.to_string())
            .bind(&envelope.kind)
            .bind(&envelope.topic)
            .bind(&envelope.key)
            .bind(json!(Attributes::of(envelope)).to_string())
            .bind(envelope.payload.as_ref()),
        _ => {
            let (payloads, rows) = to_rows(envelopes);
            behind_flows(sql::statement("append_outbox")).bind(payloads).bind(rows)
        }
    };
    let appended = append.execute(tx).await;
    let appended = appended.map_err(failed(format!("writing {} envelopes to the outbox", envelopes.len())))?;
    debug_assert!(appended.rows_affected() as usize >= envelopes.len());
    Ok(appended.last_insert_rowid())
}

/// All payloads one after the other, and what is beside them in JSON.
fn to_rows(envelopes: &[Envelope]) -> (Vec<u8>, String) {
    let mut payloads = Vec::with_capacity(envelopes.iter().map(|e| e.payload.len()).sum());
    let rows = envelopes.iter().map(|envelope| {
        let at = payloads.len() + 1;
        payloads.extend_from_slice(&envelope.payload);
        json!({
            "id": envelope.id,
            "type": envelope.kind,
            "topic": envelope.topic,
            "key": envelope.key,
            "headers": Attributes::of(envelope),
            "at": at,
            "length": envelope.payload.len(),
        })
    });
    let rows = Value::from_iter(rows).to_string();
    (payloads, rows)
}

pub(super) async fn read(store: &Sqlite, window: &Window) -> Result<Read, StoreError> {
    let doing = "reading the outbox";
    let fetch = async {
        let query = query(sql::statement("read_outbox")).bind(ranges_to_json(&window.gaps));
        let query = query.bind(window.high).bind(i64::try_from(window.limit).unwrap_or(i64::MAX)).bind(Read::BYTES);
        query.fetch_all(&store.0.readers).await.map_err(failed(doing))
    };
    let rows = match window.gaps.is_empty() {
        true => store.cached_if_empty(&store.0.poll_cache.outbox, window.high.to_string(), fetch).await?,
        false => fetch.await?,
    };
    let decode = || {
        let cut = rows.last().map_or(Ok(false), |row| row.try_get("cut"))?;
        // one writer: whatever has a position and is not visible will never be
        Ok(Read { ended_below: u64::MAX, rows: rows.iter().map(record::read).collect::<Result<_, _>>()?, cut })
    };
    decode().map_err(|error| failed(doing)(error))
}

/// Removes rows behind the relay, a bounded number, and folds the log into the file.
pub(super) async fn upkeep(store: &Sqlite, cursor: &Cursor) -> Result<String, StoreError> {
    let mut removed = 0;
    for _ in 0..ROUNDS {
        let doing = "removing published rows from the outbox";
        let remove = || {
            let remove = query(sql::statement("remove_published")).bind(cursor.floor());
            remove.bind(REMOVE_BATCH).bind(millis(store.0.keep_outbox))
        };
        let gone = store.write_uncounted(WriterKind::Task, doing, remove).await?;
        removed += gone;
        if gone < REMOVE_BATCH as u64 {
            break;
        }
    }
    if removed > 0 {
        store.after_commit();
    }
    store.checkpoint().await?;
    Ok(format!("{removed} published rows removed"))
}

/// Ranges as `[[from, to], …]`.
pub(super) fn ranges_to_json(ranges: &Ranges) -> String {
    Value::from_iter(ranges.iter().map(|(from, to)| json!([from, to]))).to_string()
}

/// Reads `[[from, to], …]`.
pub(super) fn ranges_from_json(text: &str) -> Result<Ranges, StoreError> {
    serde_json::from_str::<Vec<(i64, i64)>>(text).map(Ranges::from_iter).map_err(|e| StoreError {
        doing: "reading the gaps of a relay".into(),
        class: Class::Final,
        source: e.into(),
    })
}
