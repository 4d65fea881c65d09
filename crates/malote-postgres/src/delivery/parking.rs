//! Lanes, and the messages that wait in them.

use super::claim::{columns, count};
use crate::{
    Postgres, Tx,
    sql::record::{self, column, text, texts},
    store::{Inner, micros},
};
use malote_core::{
    Admission, Attempted, ClaimDue, DeadLetter, Due, Envelope, Lane, LaneState, Parked, ParkingStore, ProcessId,
    RecordOffset, Release, StoreError, ToPark, cut_reason, inbox::PARKED,
};
use sqlx::{Row, postgres::PgRow};
use std::collections::{BTreeMap, BTreeSet, HashMap};

impl ParkingStore for Postgres {
    async fn lanes(&self, tx: &mut Tx, consumer: &str, lanes: &[Lane]) -> Result<Vec<LaneState>, StoreError> {
        if lanes.is_empty() {
            return Ok(Vec::new());
        }
        let states = self.inner.lane_states(tx, consumer, lanes).await;
        let states =
            states.map_err(|error| self.inner.failed(format!("reading {} lanes of {consumer}", lanes.len()), error))?;
        if states.is_empty() {
            return Ok(vec![LaneState::Free; lanes.len()]);
        }
        let of = |lane: &Lane| states.get(&(text(&lane.topic), record::key(&lane.key).into_owned())).copied();
        Ok(lanes.iter().map(|lane| of(lane).unwrap_or(LaneState::Free)).collect())
    }

    async fn lock_lanes(&self, tx: &mut Tx, consumer: &str, lanes: &[Lane]) -> Result<(), StoreError> {
        let (topics, keys) = names(lanes);
        let locked = self.inner.sql.lock_lanes.query().bind(consumer).bind(topics).bind(keys).execute(&mut **tx).await;
        let doing = || format!("locking {} lanes of {consumer}", lanes.len());
        locked.map(drop).map_err(|error| self.inner.failed(doing(), error))
    }

    async fn park(&self, tx: &mut Tx, consumer: &str, letters: &[ToPark]) -> Result<(), StoreError> {
        let parked = self.inner.park(tx, consumer, letters).await;
        parked.map_err(|error| self.inner.failed(format!("parking {} messages of {consumer}", letters.len()), error))
    }

    async fn mark_uncalled(
        &self,
        tx: &mut Tx,
        consumer: &str,
        owner: i64,
        messages: &[(RecordOffset, String)],
    ) -> Result<(), StoreError> {
        let columns = messages.iter().map(|(offset, what)| (&*offset.topic, offset.partition, &**what));
        let (topics, partitions, names): (Vec<_>, Vec<_>, Vec<_>) = columns.collect();
        let mark = self.inner.sql.mark_uncalled.query().bind(consumer).bind(owner);
        let marked = mark.bind(topics).bind(partitions).bind(names).execute(&mut **tx).await;
        marked.map(drop).map_err(|error| self.inner.failed("marking uncalled commands", error))
    }

    async fn hold(&self, tx: &mut Tx, dead: &DeadLetter) -> Result<(), StoreError> {
        self.inner.store_dead_letter(tx, dead, true).await
    }

    async fn pass(&self, tx: &mut Tx, consumer: &str, lanes: &[Lane]) -> Result<(), StoreError> {
        if lanes.is_empty() {
            return Ok(());
        }
        let query =
            self.inner.sql.record_overtaking.query().bind(consumer).bind(column(lanes, |lane| text(&lane.topic)));
        let passed = query.bind(column(lanes, |lane| record::key(&lane.key))).execute(&mut **tx).await;
        let doing = || format!("counting messages that {consumer} handled after a dead letter");
        passed.map(drop).map_err(|error| self.inner.failed(doing(), error))
    }

    async fn claim_due(&self, consumer: &str, ask: &ClaimDue) -> Result<Due, StoreError> {
        let claimed = self.inner.claim_due(consumer, ask).await;
        claimed.map_err(|error| self.inner.failed(format!("claiming due lanes of {consumer}"), error))
    }

    async fn claim_unhandled(&self, consumer: &str, types: &[String], ask: &ClaimDue) -> Result<Due, StoreError> {
        let claimed = self.inner.claim_unhandled(consumer, types, ask).await;
        claimed.map_err(|error| self.inner.failed(format!("claiming unhandled messages of {consumer}"), error))
    }

    async fn note_release(&self, consumer: &str, types: &[String]) -> Result<(), StoreError> {
        let query = self.inner.sql.record_release.query().bind(consumer).bind(Release::id(types));
        let query = query.bind(texts(types)).bind(micros(Release::AT_WORK));
        let noted = self.inner.execute(query).await.map(drop);
        noted.map_err(|error| self.inner.failed(format!("registering the handlers of {consumer}"), error))
    }

    async fn releases(&self, consumer: &str) -> Result<Vec<Release>, StoreError> {
        let query = self.inner.sql.list_releases.query().bind(consumer).bind(micros(Release::REMEMBERED));
        let releases = self.inner.fetch_all(query).await.and_then(|rows| record::read_all(&rows));
        releases
            .map_err(|error| self.inner.failed(format!("reading the handlers of other processes of {consumer}"), error))
    }

    async fn settle(
        &self,
        tx: &mut Tx,
        consumer: &str,
        lanes: &[Attempted<'_>],
    ) -> Result<Option<Vec<Vec<Parked>>>, StoreError> {
        self.inner.settle(tx, consumer, lanes).await
    }

    async fn locked(&self, consumer: &str, events: &[&Envelope]) -> Result<Vec<bool>, StoreError> {
        self.inner.locked(consumer, events).await
    }

    async fn take_custody(
        &self,
        consumer: &str,
        who: ProcessId,
        partitions: &[(String, i32)],
    ) -> Result<Vec<bool>, StoreError> {
        self.inner.take_custody(consumer, who, partitions).await
    }

    async fn give_back(&self, consumer: &str, who: ProcessId) -> Result<(), StoreError> {
        self.inner.give_back(consumer, who).await
    }

    async fn runs(&self, consumer: &str, what: &[String]) -> Result<Vec<u32>, StoreError> {
        self.inner.count_runs(&self.inner.sql.list_open_runs, consumer, what).await
    }

    async fn runs_begin(&self, consumer: &str, what: &[String]) -> Result<Vec<u32>, StoreError> {
        self.inner.count_runs(&self.inner.sql.begin_runs, consumer, what).await
    }

    async fn runs_ended(&self, tx: &mut Tx, consumer: &str, what: &[String]) -> Result<(), StoreError> {
        self.inner.runs_ended(tx, consumer, what).await
    }
}

impl Inner {
    /// Returns the states of the lanes that exist, by topic and key.
    async fn lane_states(
        &self,
        tx: &mut Tx,
        consumer: &str,
        lanes: &[Lane],
    ) -> Result<HashMap<(String, String), LaneState>, sqlx::Error> {
        let (topics, keys) = names(lanes);
        let keep = self.sql.pin_lanes.query().bind(consumer).bind(topics).bind(keys);
        let (topics, keys) = columns(&keep.fetch_all(&mut **tx).await?)?;
        if topics.is_empty() {
            return Ok(HashMap::new());
        }
        let rows = self.sql.load_lanes.query().bind(consumer).bind(topics).bind(keys).fetch_all(&mut **tx).await?;
        let state = |busy| if busy { LaneState::Busy } else { LaneState::Passing };
        let of = |row: &PgRow| Ok(((row.try_get("topic")?, row.try_get("key")?), state(row.try_get("busy")?)));
        rows.iter().map(of).collect()
    }

    async fn park(&self, tx: &mut Tx, consumer: &str, letters: &[ToPark]) -> Result<(), sqlx::Error> {
        if letters.is_empty() {
            return Ok(());
        }
        self.make_lanes(tx, consumer, letters).await?;
        let encoding = &self.defaults.encoding;
        let text = |text: &str| encoding.text(text);
        let failed = || letters.iter().map(|l| l.setback.as_ref());
        let (first, last) = spans(letters);
        let query = self.sql.park_messages.query().bind(consumer).bind(column(letters, |l| text(&l.lane.topic)));
        let query = query.bind(column(letters, |l| record::key(&l.lane.key)));
        let query = query.bind(column(letters, |l| text(&l.what)));
        let query = query.bind(column(letters, |l| l.admission.map(|a| a.event_id)));
        let query = query.bind(column(letters, |l| l.admission.map(|a| a.day)));
        let query = query.bind(column(letters, |l| l.kind.as_deref().map(text)));
        let query = query.bind(failed().map(|f| f.map_or(0, |f| count(f.attempts))).collect::<Vec<_>>());
        let query = query.bind(failed().map(|f| f.map(|f| f.class.as_str())).collect::<Vec<_>>());
        let query = query.bind(failed().map(|f| f.map(|f| text(&cut_reason(&f.error)))).collect::<Vec<_>>());
        let query = query
            .bind(failed().map(|f| f.map_or_else(|| "[]".into(), |f| text(&f.history.to_json()))).collect::<Vec<_>>());
        let query = query.bind(column(letters, |l| l.record.key.as_deref()));
        let query = query.bind(column(letters, |l| l.record.payload.as_deref()));
        let query = query.bind(first).bind(last);
        let query = query.bind(letters.iter().flat_map(|l| record::names(&l.record, encoding)).collect::<Vec<_>>());
        let query = query.bind(letters.iter().flat_map(|l| record::values(&l.record)).collect::<Vec<_>>());
        query.execute(&mut **tx).await?;
        let events: Vec<Admission> = letters.iter().filter_map(|l| l.admission).collect();
        self.mark_inbox(tx, consumer, &events, PARKED).await
    }

    /// Creates missing lanes, due with their first message. A failed message also makes an idle lane due.
    async fn make_lanes(&self, tx: &mut Tx, consumer: &str, letters: &[ToPark]) -> Result<(), sqlx::Error> {
        let mut lanes = BTreeMap::new();
        for letter in letters {
            let wait = letter.setback.as_ref().map_or(0.0, |failed| micros(failed.wait));
            let lane = (text(&letter.lane.topic), record::key(&letter.lane.key).into_owned());
            lanes.entry(lane).or_insert((wait, letter.setback.is_some()));
        }
        for (statement, heads) in [(&self.sql.create_parking_lanes, false), (&self.sql.schedule_lane_heads, true)] {
            let chosen = || lanes.iter().filter(|(_, (_, head))| *head || !heads);
            let (topics, keys): (Vec<&str>, Vec<&str>) =
                chosen().map(|((topic, key), _)| (topic.as_str(), key.as_str())).unzip();
            if topics.is_empty() {
                continue;
            }
            let waits: Vec<f64> = chosen().map(|(_, (wait, _))| *wait).collect();
            statement.query().bind(consumer).bind(topics).bind(keys).bind(waits).execute(&mut **tx).await?;
        }
        Ok(())
    }
}

/// Topics and keys of the distinct lanes, sorted so that all transactions lock them in one order.
pub(crate) fn names(lanes: &[Lane]) -> (Vec<String>, Vec<String>) {
    let once: BTreeSet<(String, String)> =
        lanes.iter().map(|lane| (text(&lane.topic), record::key(&lane.key).into_owned())).collect();
    once.into_iter().unzip()
}

/// Where each letter's headers begin and end in the flat arrays, from 1, both included.
fn spans(letters: &[ToPark]) -> (Vec<i32>, Vec<i32>) {
    let mut end = 0;
    let span = |letter: &ToPark| {
        let first = end + 1;
        end += i32::try_from(letter.record.headers.len()).unwrap_or(0);
        (first, end)
    };
    letters.iter().map(span).unzip()
}
