//! Stores dead letters.

use super::claim::count;
use crate::{
    Tx,
    sql::record::{self, text},
    store::Inner,
};
use malote_core::{DeadLetter, StoreError, inbox::DEAD};
use sqlx::{PgConnection, Row};

impl Inner {
    /// Stores a dead letter. With `hold`, it blocks its lane until an operator acts.
    pub(crate) async fn store_dead_letter(&self, tx: &mut Tx, dead: &DeadLetter, hold: bool) -> Result<(), StoreError> {
        let written = self.write_letter(tx, dead, hold).await;
        written.map_err(|error| self.failed(format!("writing a dead letter for {}", dead.by), error))
    }

    async fn write_letter(&self, tx: &mut Tx, dead: &DeadLetter, hold: bool) -> Result<(), sqlx::Error> {
        let fresh = self.insert_dead(tx, dead, hold).await?;
        let Some(consumer) = dead.by.consumer().map(text) else { return self.refuse(tx, dead).await };
        self.mark_inbox(tx, &consumer, dead.admission.as_slice(), DEAD).await?;
        let (topic, key) = (text(&dead.topic), dead.key.as_deref().map(|key| self.defaults.encoding.key(key)));
        let Some(key) = key.as_deref() else { return Ok(()) };
        for (wanted, change) in [(fresh, &self.sql.increment_lane_dead), (hold, &self.sql.hold_lane)] {
            if wanted {
                change.query().bind(&consumer).bind(&topic).bind(key).execute(&mut **tx).await?;
            }
        }
        Ok(())
    }

    /// Marks the row as rejected, if it is in malote's own outbox.
    async fn refuse(&self, tx: &mut Tx, dead: &DeadLetter) -> Result<(), sqlx::Error> {
        let Some(seq) = dead.offset else { return Ok(()) };
        let query = self.sql.mark_refused.query().bind(seq).bind(text(&dead.by.to_string())).bind(text(&dead.what));
        query.execute(&mut **tx).await.map(drop)
    }

    /// Returns `false` if the dead letter already existed. The record's content must not make this fail, or it would be
    /// redelivered forever: text is sanitised and everything else is stored as bytes.
    pub(crate) async fn insert_dead(
        &self,
        connection: &mut PgConnection,
        dead: &DeadLetter,
        hold: bool,
    ) -> Result<bool, sqlx::Error> {
        let encoding = &self.defaults.encoding;
        let text = |text: &str| encoding.text(text);
        let key = dead.key.as_deref().map(|key| encoding.key(key));
        let query = self.sql.insert_dead_letter.query();
        let query = query
            .bind(text(&dead.by.to_string()))
            .bind(text(&dead.what))
            .bind(dead.admission.map(|event| event.event_id))
            .bind(dead.kind.as_deref().map(text))
            .bind(text(&dead.topic))
            .bind(dead.partition)
            .bind(dead.offset)
            .bind(text(&DeadLetter::reason(&dead.reason)))
            .bind(count(dead.attempts))
            .bind(dead.record.key.as_deref())
            .bind(record::names(&dead.record, encoding).collect::<Vec<_>>())
            .bind(record::values(&dead.record).collect::<Vec<_>>())
            .bind(dead.record.payload.as_deref())
            .bind(dead.by.consumer().map(text))
            .bind(key.as_deref())
            .bind(dead.admission.map(|event| event.day))
            .bind(dead.class.as_str())
            .bind(text(&dead.history.to_json()))
            .bind(dead.correlation_id.as_deref().map(text))
            .bind(dead.trace.as_deref().map(text))
            .bind(hold)
            .bind(dead.history.entries().first().map(|entry| entry.at));
        query.fetch_one(connection).await?.try_get("fresh")
    }

    /// Keeps the place of a letter that had been redriven; see [`malote_core::Parked::redriven`].
    pub(crate) async fn keep_place(&self, tx: &mut Tx, dead: &DeadLetter, place: i64) -> Result<(), sqlx::Error> {
        let keep =
            self.sql.save_letter_place.query().bind(text(&dead.by.to_string())).bind(text(&dead.what)).bind(place);
        keep.execute(&mut **tx).await.map(drop)
    }
}
