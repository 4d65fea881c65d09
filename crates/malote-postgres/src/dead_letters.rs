//! Stores, reads and discards dead letters.

use crate::{
    Tx,
    claim::count,
    record::{self, text},
    store::Inner,
};
use malote_core::{
    DeadLetter, StoreError,
    inbox::{DEAD, DISCARDED},
    inspect::Letter,
};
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

    /// Reads and locks a dead letter, if it exists.
    pub(crate) async fn letter(&self, connection: &mut PgConnection, id: i64) -> Result<Option<Letter>, sqlx::Error> {
        let locking = self.sql.load_dead_letter.with(&[("WHERE id = $1", "WHERE id = $1 FOR UPDATE")]);
        let row = locking.query().bind(id).fetch_optional(connection).await?;
        row.map(|row| record::read(&row)).transpose()
    }

    pub(crate) async fn remove_dead(&self, connection: &mut PgConnection, id: i64) -> Result<(), sqlx::Error> {
        self.sql.remove_dead.query().bind(id).execute(connection).await.map(drop)
    }

    /// Discards a dead letter, and unblocks its lane.
    pub(crate) async fn discard_dead(&self, connection: &mut PgConnection, letter: &Letter) -> Result<(), sqlx::Error> {
        if let Some(consumer) = letter.dead.by.consumer() {
            self.mark_inbox(connection, consumer, letter.admission().as_slice(), DISCARDED).await?;
            if let Some(key) = &letter.dead.key {
                let topic = &letter.dead.topic;
                self.sql.lock_lane.query().bind(consumer).bind(topic).bind(key).execute(&mut *connection).await?;
                let lane = self.sql.discard_lane.query().bind(consumer).bind(topic).bind(key).bind(letter.holds_key);
                lane.execute(&mut *connection).await?;
                self.sql.end_lane.query().bind(consumer).bind(topic).bind(key).execute(&mut *connection).await?;
            }
        }
        self.remove_dead(connection, letter.id).await
    }
}
