//! Records the outcomes of retries, and advances their lanes.
//!
//! ```text
//!   lock the lanes + take out what was handled ──▶ is there another? ──yes──▶ claimed, or due
//!        │ again: put off                               │ no
//!        ▼                                              ▼
//!      nothing                            lock the lane, look again ──none──▶ the lane goes
//! ```
//!
//! A lane is locked against appends only when it appears empty, and is then rechecked in a newer snapshot. A concurrent
//! appender is not waited for, because it may be waiting for this attempt's locks. The lane then stays until a later
//! claim removes it.

use super::claim::{BUSY_LANE_DELAY, columns, count, parked};
use crate::{
    Tx,
    sql::record::{self, column},
    store::{Inner, micros},
};
use malote_core::{
    Attempted, Attempts, History, Lane, Parked, RetryState, StoreError, cut_reason,
    inbox::{DEAD, DONE},
};
use sqlx::{PgConnection, Row};
use std::{collections::HashMap, slice};

impl Inner {
    pub(crate) async fn settle(
        &self,
        tx: &mut Tx,
        consumer: &str,
        lanes: &[Attempted<'_>],
    ) -> Result<Option<Vec<Vec<Parked>>>, StoreError> {
        let failed = |error| self.failed(format!("settling messages of {consumer}"), error);
        let Attempts { done, again, dead, not_begun, go_on } = Attempts::of(lanes);
        if !self.remove_settled(tx, consumer, lanes, &done, DONE).await.map_err(failed)?
            || !self.postpone(tx, consumer, &again).await.map_err(failed)?
        {
            return Ok(None);
        }
        self.keep_failed_attempts(tx, consumer, done.iter().map(|message| message.failed_attempts()))
            .await
            .map_err(failed)?;
        self.release_unattempted(tx, consumer, &not_begun).await.map_err(failed)?;
        for (lane, message, letter, hold) in dead {
            if !self.remove_settled(tx, consumer, slice::from_ref(lane), &[message], DEAD).await.map_err(failed)? {
                return Ok(None);
            }
            let letter = message.letter(letter);
            self.store_dead_letter(tx, &letter, hold).await?;
            if let Some(place) = message.redriven() {
                self.keep_place(tx, &letter, place).await.map_err(failed)?;
            }
        }
        let mut next = self.advance_lanes(tx, consumer, &go_on).await.map_err(failed)?;
        let follows = |lane: &Attempted<'_>| next.remove(&lane.claimed[0].lane).unwrap_or_default();
        Ok(Some(lanes.iter().map(follows).collect()))
    }

    /// Locks the lanes. Returns `false` if a claim was lost or a message no longer exists.
    async fn remove_settled(
        &self,
        tx: &mut Tx,
        consumer: &str,
        lanes: &[Attempted<'_>],
        messages: &[&Parked],
        state: &str,
    ) -> Result<bool, sqlx::Error> {
        let heads = || lanes.iter().map(|lane| &lane.claimed[0]);
        let (topics, keys) = names(heads());
        let query = self.sql.remove_parked.query().bind(consumer).bind(topics).bind(keys);
        let query = query.bind(heads().map(|head| head.epoch).collect::<Vec<_>>());
        let gone = query.bind(places(messages)).bind(state).fetch_one(&mut **tx).await?;
        let (lanes_there, messages_there): (i64, i64) = (gone.try_get("lanes")?, gone.try_get("messages")?);
        Ok(lanes_there == lanes.len() as i64 && messages_there == messages.len() as i64)
    }

    /// Stores the failure histories of messages that are no longer parked, by reference and key.
    pub(crate) async fn keep_failed_attempts<'m>(
        &self,
        connection: &mut PgConnection,
        consumer: &str,
        messages: impl Iterator<Item = (&'m str, &'m str, &'m History)>,
    ) -> Result<(), sqlx::Error> {
        let (mut what, mut keys, mut histories) = (Vec::new(), Vec::new(), Vec::new());
        for (name, key, history) in messages.filter(|(.., history)| !history.is_empty()) {
            what.push(name);
            keys.push(key);
            histories.push(history.to_json());
        }
        if what.is_empty() {
            return Ok(());
        }
        let keep = self.sql.save_failed_attempts.query().bind(consumer).bind(what).bind(keys).bind(histories);
        keep.execute(connection).await.map(drop)
    }

    /// Releases messages that were not attempted.
    async fn release_unattempted(&self, tx: &mut Tx, consumer: &str, messages: &[&Parked]) -> Result<(), sqlx::Error> {
        if messages.is_empty() {
            return Ok(());
        }
        let back = self.sql.uncount_runs.query().bind(consumer).bind(places(messages));
        back.execute(&mut **tx).await.map(drop)
    }

    /// Schedules the next attempts. Returns `false` if a message no longer exists.
    async fn postpone(
        &self,
        tx: &mut Tx,
        consumer: &str,
        heads: &[(&Parked, &RetryState)],
    ) -> Result<bool, sqlx::Error> {
        if heads.is_empty() {
            return Ok(true);
        }
        let query = self.sql.postpone_retries.query().bind(consumer);
        let query = query.bind(column(heads, |(head, _)| head.n));
        let query = query.bind(column(heads, |(_, retry)| micros(retry.wait)));
        let query = query.bind(column(heads, |(_, retry)| count(retry.attempts)));
        let query = query.bind(column(heads, |(_, retry)| retry.class.as_str()));
        let query = query.bind(column(heads, |(_, retry)| self.defaults.encoding.text(&cut_reason(&retry.error))));
        let query = query.bind(column(heads, |(_, retry)| self.defaults.encoding.text(&retry.history.to_json())));
        Ok(query.execute(&mut **tx).await?.rows_affected() == heads.len() as u64)
    }

    /// Claims the next messages of each lane, and removes lanes that are empty.
    async fn advance_lanes(
        &self,
        tx: &mut Tx,
        consumer: &str,
        lanes: &[&Attempted<'_>],
    ) -> Result<HashMap<Lane, Vec<Parked>>, sqlx::Error> {
        let heads = || lanes.iter().map(|lane| &lane.claimed[0]);
        let Some(holds) = heads().map(|head| head.holds).min() else { return Ok(HashMap::new()) };
        let (topics, keys) = names(heads());
        let query = self.sql.claim_next_messages.query().bind(consumer).bind(topics).bind(keys).bind(micros(holds));
        let query = query.bind(lanes.iter().map(|lane| i64::from(lane.most)).collect::<Vec<_>>());
        let query = query.bind(heads().map(Parked::is_suspect).collect::<Vec<_>>());
        let rows = query.bind(Parked::BYTES / lanes.len() as i64).fetch_all(&mut **tx).await?;
        let mut next: HashMap<Lane, Vec<Parked>> = HashMap::new();
        for row in &rows {
            let lane: Lane = record::read(row)?;
            let follows = next.entry(lane).or_default();
            if row.try_get::<Option<i64>, _>("n")?.is_some() {
                follows.push(parked(row, consumer, holds)?);
            }
        }
        let empty = heads().map(|head| &head.lane).filter(|lane| !next.contains_key(lane));
        let empty: Vec<_> = empty.map(|lane| (lane.topic.clone(), lane.key.clone())).collect();
        if !empty.is_empty() {
            self.end_empty(tx, consumer, empty).await?;
        }
        Ok(next)
    }

    /// Removes empty lanes that are not in use, and postpones the others briefly.
    pub(crate) async fn end_empty(
        &self,
        connection: &mut PgConnection,
        consumer: &str,
        lanes: Vec<(String, String)>,
    ) -> Result<(), sqlx::Error> {
        let (topics, keys): (Vec<String>, Vec<String>) = lanes.into_iter().unzip();
        let lock = self.sql.lock_empty_lanes.query().bind(consumer).bind(&topics).bind(&keys);
        let locked = columns(&lock.fetch_all(&mut *connection).await?)?;
        if locked.0.len() < topics.len() {
            let postpone = self.sql.postpone_empty_lanes.query().bind(consumer).bind(topics).bind(keys);
            postpone.bind(micros(BUSY_LANE_DELAY)).execute(&mut *connection).await?;
        }
        if !locked.0.is_empty() {
            let end = self.sql.end_empty_lanes.query().bind(consumer).bind(locked.0).bind(locked.1);
            end.execute(&mut *connection).await?;
        }
        Ok(())
    }
}

/// The lanes of heads, as two columns.
fn names<'h>(heads: impl Iterator<Item = &'h Parked>) -> (Vec<&'h str>, Vec<&'h str>) {
    heads.map(|head| (head.lane.topic.as_str(), head.lane.key.as_str())).unzip()
}

fn places(messages: &[&Parked]) -> Vec<i64> {
    messages.iter().map(|message| message.n).collect()
}
