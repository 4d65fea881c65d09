//! Lanes, and the messages that wait in them.

use super::{
    Sqlite, Tx, WriterKind, claim, crash_tracking, dead_letters, failed, inbox, record, relay::millis, settle,
};
use crate::sql;
use malote_core::{
    Admission, Attempted, ClaimDue, DeadLetter, Due, Envelope, Lane, LaneState, Parked, ParkingStore, ProcessId,
    RecordOffset, Release, StoreError, ToPark,
    internal::{Calls, PendingCall},
};
use serde_json::{Value, json};
use sqlx::{Row, SqliteConnection};
use std::collections::{BTreeMap, HashMap};

impl ParkingStore for Sqlite {
    async fn lanes(&self, tx: &mut Tx, consumer: &str, lanes: &[Lane]) -> Result<Vec<LaneState>, StoreError> {
        match tx.lanes_are_free {
            true => Ok(vec![LaneState::Free; lanes.len()]),
            false => self::lanes(tx, consumer, lanes).await,
        }
    }
    async fn is_awaited(&self, consumer: &str, event: &Envelope, lane: &Lane) -> Result<Option<bool>, StoreError> {
        Ok(self.due_calls(consumer, &[PendingCall::new(event, lane)]).await?.pop().map(|check| check.is_due))
    }
    async fn park(&self, tx: &mut Tx, consumer: &str, letters: &[ToPark]) -> Result<(), StoreError> {
        if letters.is_empty() {
            return Ok(());
        }
        let doing = || format!("parking {} messages of {consumer:?}", letters.len());
        let (rows, bytes) = to_rows(letters);
        let rows = Value::Array(rows).to_string();
        sqlx::query(sql::statement("create_parking_lanes"))
            .bind(record::text(consumer))
            .bind(&rows)
            .execute(&mut **tx)
            .await
            .map_err(failed(doing()))?;
        sqlx::query(sql::statement("park_messages"))
            .bind(record::text(consumer))
            .bind(&rows)
            .bind(bytes)
            .execute(&mut **tx)
            .await
            .map_err(failed(doing()))?;
        let admissions: Vec<Admission> = letters.iter().filter_map(|letter| letter.admission).collect();
        inbox::mark(tx, consumer, &admissions, inbox::PARKED).await
    }
    async fn hold(&self, tx: &mut Tx, dead: &DeadLetter) -> Result<(), StoreError> {
        dead_letters::store_dead_letter(tx, dead, true).await
    }
    async fn mark_uncalled(
        &self,
        tx: &mut Tx,
        consumer: &str,
        owner: i64,
        messages: &[(RecordOffset, String)],
    ) -> Result<(), StoreError> {
        let mark = sqlx::query(sql::statement("mark_uncalled")).bind(record::text(consumer));
        let messages = messages.iter().map(|(offset, what)| json!([offset.topic, offset.partition, what]));
        let marked = mark.bind(owner).bind(Value::from_iter(messages).to_string()).execute(&mut **tx).await;
        marked.map(drop).map_err(failed("marking uncalled commands"))
    }
    async fn pass(&self, tx: &mut Tx, consumer: &str, lanes: &[Lane]) -> Result<(), StoreError> {
        self::pass(tx, consumer, lanes.iter()).await
    }
    async fn claim_due(&self, consumer: &str, ask: &ClaimDue) -> Result<Due, StoreError> {
        claim::claim_due(self, consumer, ask).await
    }
    async fn claim_unhandled(&self, consumer: &str, types: &[String], ask: &ClaimDue) -> Result<Due, StoreError> {
        claim::claim_unhandled(self, consumer, types, ask).await
    }
    async fn note_release(&self, consumer: &str, types: &[String]) -> Result<(), StoreError> {
        let doing = format!("registering the handlers of {consumer:?}");
        let note = || {
            sqlx::query(sql::statement("record_release"))
                .bind(record::text(consumer))
                .bind(Release::id(types).to_string())
                .bind(json!(types).to_string())
                .bind(millis(Release::AT_WORK))
        };
        self.write(WriterKind::Task, &doing, note).await.map(drop)
    }
    async fn releases(&self, consumer: &str) -> Result<Vec<Release>, StoreError> {
        let releases = sqlx::query(sql::statement("list_releases"));
        let releases = releases.bind(record::text(consumer)).bind(millis(Release::REMEMBERED));
        self.find(&format!("reading the handlers of other processes of {consumer:?}"), releases).await
    }
    async fn settle(
        &self,
        tx: &mut Tx,
        consumer: &str,
        lanes: &[Attempted<'_>],
    ) -> Result<Option<Vec<Vec<Parked>>>, StoreError> {
        settle::settle(tx, consumer, lanes).await
    }
    async fn take_custody(
        &self,
        consumer: &str,
        who: ProcessId,
        partitions: &[(String, i32)],
    ) -> Result<Vec<bool>, StoreError> {
        crash_tracking::take_custody(self, consumer, who, partitions).await
    }
    async fn give_back(&self, consumer: &str, who: ProcessId) -> Result<(), StoreError> {
        crash_tracking::give_back(self, consumer, who).await
    }
    async fn runs(&self, consumer: &str, what: &[String]) -> Result<Vec<u32>, StoreError> {
        crash_tracking::runs(self, consumer, what).await
    }
    async fn runs_begin(&self, consumer: &str, what: &[String]) -> Result<Vec<u32>, StoreError> {
        crash_tracking::runs_begin(self, consumer, what).await
    }
    async fn runs_ended(&self, tx: &mut Tx, consumer: &str, what: &[String]) -> Result<(), StoreError> {
        crash_tracking::runs_ended(tx, consumer, what).await
    }
}

pub(super) async fn lanes(
    tx: &mut SqliteConnection,
    consumer: &str,
    lanes: &[Lane],
) -> Result<Vec<LaneState>, StoreError> {
    let doing = || format!("reading {} lanes of {consumer:?}", lanes.len());
    let asked: Vec<(String, String)> =
        lanes.iter().map(|lane| (record::text(&lane.topic), record::text(&lane.key))).collect();
    let rows = sqlx::query(sql::statement("load_lanes"))
        .bind(record::text(consumer))
        .bind(json!(asked).to_string())
        .fetch_all(tx)
        .await
        .map_err(failed(doing()))?;
    let known = rows.iter().map(|row| {
        let state = match (row.try_get("busy")?, row.try_get("passing")?) {
            (true, _) => LaneState::Busy,
            (false, true) => LaneState::Passing,
            (false, false) => LaneState::Free,
        };
        Ok(((row.try_get("topic")?, row.try_get("key")?), state))
    });
    let known = known.collect::<Result<HashMap<_, _>, sqlx::Error>>().map_err(failed(doing()))?;
    Ok(asked.iter().map(|lane| known.get(lane).copied().unwrap_or(LaneState::Free)).collect())
}

/// Messages as JSON, with their bytes beside it.
fn to_rows(letters: &[ToPark]) -> (Vec<Value>, Vec<u8>) {
    let mut bytes = Vec::new();
    let mut put = |part: &Option<bytes::Bytes>| match part {
        Some(part) => {
            bytes.extend_from_slice(part);
            (json!(bytes.len() - part.len() + 1), json!(part.len()))
        }
        None => (Value::Null, Value::Null),
    };
    let rows = letters.iter().map(|letter| {
        let ((key_at, key_length), (at, length)) = (put(&letter.record.key), put(&letter.record.payload));
        let setback = letter.setback.as_ref();
        json!({
            "topic": record::text(&letter.lane.topic),
            "key": record::text(&letter.lane.key),
            "what": letter.what,
            "event_id": letter.admission.map(|a| a.event_id),
            "day": letter.admission.map(|a| a.day.to_string()),
            "type": letter.kind,
            "attempts": setback.map_or(0, |s| s.attempts),
            "class": setback.map(|s| s.class.as_str()),
            "error": setback.map(|s| &s.error),
            "history": setback.map_or("[]".into(), |s| s.history.to_json()),
            "wait": setback.map_or(0, |s| millis(s.wait)),
            "headers": record::headers(&letter.record),
            "key_at": key_at, "key_length": key_length, "at": at, "length": length,
        })
    });
    let rows = rows.collect();
    (rows, bytes)
}

pub(super) async fn pass(
    tx: &mut SqliteConnection,
    consumer: &str,
    lanes: impl Iterator<Item = &Lane>,
) -> Result<(), StoreError> {
    let mut counts: BTreeMap<&Lane, u32> = BTreeMap::new();
    for lane in lanes {
        *counts.entry(lane).or_default() += 1;
    }
    if counts.is_empty() {
        return Ok(());
    }
    let rows = counts.iter().map(|(lane, n)| json!([record::text(&lane.topic), record::text(&lane.key), n]));
    sqlx::query(sql::statement("record_overtaking"))
        .bind(record::text(consumer))
        .bind(Value::from_iter(rows).to_string())
        .execute(tx)
        .await
        .map_err(failed(format!("counting messages that {consumer:?} handled after a dead letter")))?;
    Ok(())
}
