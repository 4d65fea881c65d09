//! The inbox: which events a consumer has handled.

use crate::{Tx, error::class_of, store::Inner};
use chrono::NaiveDate;
use malote_core::{
    Admission, Admitted, Class, Envelope, StoreError,
    inbox::{self, Arrival, Arrivals, Sources},
};
use sqlx::{Executor, PgConnection, Row, postgres::PgRow};
use std::collections::HashSet;
use uuid::Uuid;

impl Inner {
    pub(crate) async fn admit_events(
        &self,
        tx: &mut Tx,
        consumer: &str,
        events: &[&Envelope],
    ) -> Result<Vec<Admitted>, StoreError> {
        let admitted = self.admit_arrivals(tx, consumer, &Arrivals::of(events)).await;
        admitted.map_err(|error| self.failed(format!("admitting {} events for {consumer}", events.len()), error))
    }

    async fn admit_arrivals(
        &self,
        tx: &mut PgConnection,
        consumer: &str,
        arrivals: &Arrivals,
    ) -> Result<Vec<Admitted>, sqlx::Error> {
        let new = self.write(tx, consumer, &arrivals.rows()).await?;
        self.finish_admission(tx, consumer, arrivals, &new).await
    }

    /// Classifies the events, given which of their rows were new. Runs no statement if all were.
    pub(crate) async fn finish_admission(
        &self,
        tx: &mut PgConnection,
        consumer: &str,
        arrivals: &Arrivals,
        new: &[bool],
    ) -> Result<Vec<Admitted>, sqlx::Error> {
        let sources = self.sources(tx, consumer, &arrivals.existing_rows(new)).await?;
        let mut admitted = arrivals.classify(new, &sources);
        let others = arrivals.others(&admitted);
        if !others.is_empty() {
            let own: Vec<inbox::InboxRow<'_>> = others.iter().map(|other| other.own).collect();
            let new = self.write(tx, consumer, &own).await?;
            others.iter().zip(new).for_each(|(other, new)| admitted[other.at].new = new);
            let (ids, days) = columns(others.iter().map(|other| other.first));
            self.sql.renew_inbox.query().bind(consumer).bind(ids).bind(days).execute(tx).await?;
        }
        Ok(admitted)
    }

    pub(crate) async fn knows(&self, tx: &mut Tx, consumer: &str, event: &Envelope) -> Result<bool, StoreError> {
        let arrival = Arrival::of(event);
        let sources = self.sources(tx, consumer, &arrival.places()).await;
        let sources =
            sources.map_err(|error| self.failed(format!("checking the inbox of {consumer} for an event"), error));
        Ok(arrival.is_known(&sources?))
    }

    /// Rows without a source.
    pub(crate) async fn admit(
        &self,
        tx: &mut Tx,
        consumer: &str,
        events: &[Admission],
    ) -> Result<Vec<bool>, StoreError> {
        let rows: Vec<inbox::InboxRow<'_>> = events.iter().map(|row| (*row, None)).collect();
        let new = self.write(tx, consumer, &rows).await;
        new.map_err(|error| self.failed(format!("admitting {} events for {consumer}", events.len()), error))
    }

    pub(crate) async fn seen(&self, consumer: &str, events: &[Admission]) -> Result<Vec<bool>, StoreError> {
        let ask = async {
            let mut session = self.session().await?;
            let sources = self.sources(&mut session, consumer, events).await?;
            session.done().await.map(|()| sources)
        };
        let seen = ask.await.map_err(|error| {
            self.failed(format!("checking {} events against the inbox of {consumer}", events.len()), error)
        })?;
        Ok(events.iter().map(|event| seen.contains_key(event)).collect())
    }

    /// Records the state of events in the inbox.
    pub(crate) async fn mark_inbox(
        &self,
        connection: &mut PgConnection,
        consumer: &str,
        events: &[Admission],
        state: &str,
    ) -> Result<(), sqlx::Error> {
        if events.is_empty() {
            return Ok(());
        }
        let (ids, days) = columns(events.iter().copied());
        let query = self.sql.mark_inbox.query().bind(consumer).bind(ids).bind(days).bind(state);
        query.execute(connection).await.map(drop)
    }

    /// Inserts rows, and returns for each whether it is new.
    async fn write(
        &self,
        connection: &mut PgConnection,
        consumer: &str,
        rows: &[inbox::InboxRow<'_>],
    ) -> Result<Vec<bool>, sqlx::Error> {
        if rows.is_empty() {
            return Ok(Vec::new());
        }
        let once = in_lock_order(rows);
        let (ids, days) = columns(once.iter().map(|(row, _)| *row));
        let sources: Vec<Option<&str>> = once.iter().map(|(_, source)| *source).collect();
        let query = self.sql.admit_events.query().bind(consumer).bind(ids).bind(days).bind(sources);
        let written = query.fetch_all(connection).await?;
        which_are_new(rows, &written, admission)
    }

    /// Returns the sources of those rows that exist.
    async fn sources(
        &self,
        connection: &mut PgConnection,
        consumer: &str,
        rows: &[Admission],
    ) -> Result<Sources, sqlx::Error> {
        if rows.is_empty() {
            return Ok(Sources::new());
        }
        let (ids, days) = columns(rows.iter().copied());
        let there = self.sql.find_in_inbox.query().bind(consumer).bind(ids).bind(days).fetch_all(connection).await?;
        there.iter().map(|row| Ok((admission(row)?, row.try_get("source")?))).collect()
    }

    /// Finds the events that an open transaction has admitted. Only a lock wait reveals that, so they are admitted with
    /// a short lock timeout and rolled back, bisecting on each timeout.
    pub(crate) async fn locked(&self, consumer: &str, events: &[&Envelope]) -> Result<Vec<bool>, StoreError> {
        let mut locked = vec![false; events.len()];
        let look = async {
            let mut tx = self.begin().await?;
            tx.execute("SET LOCAL lock_timeout = '5ms'; SAVEPOINT malote_look").await?;
            let mut parts: Vec<_> = Some(0..events.len()).into_iter().filter(|all| !all.is_empty()).collect();
            while let Some(part) = parts.pop() {
                match self.admit_arrivals(&mut tx, consumer, &Arrivals::of(&events[part.clone()])).await {
                    Ok(_) => continue,
                    Err(error) if class_of(&error) == Class::Conflict => {}
                    Err(error) => return Err(error),
                }
                tx.execute("ROLLBACK TO SAVEPOINT malote_look").await?;
                match part.len() {
                    1 => locked[part.start] = true,
                    many => {
                        let middle = part.start + many / 2;
                        parts.extend([middle..part.end, part.start..middle]);
                    }
                }
            }
            tx.rollback().await
        };
        look.await
            .map_err(|error| self.failed(format!("checking {} events of {consumer} for locks", events.len()), error))?;
        Ok(locked)
    }
}

pub(crate) fn in_lock_order<'a>(rows: &[inbox::InboxRow<'a>]) -> Vec<inbox::InboxRow<'a>> {
    let mut once = rows.to_vec();
    // in one order for all: two transactions that admit the same events wait for each other in one direction only
    once.sort_by_key(|(row, _)| *row);
    once.dedup_by_key(|(row, _)| *row);
    once
}

/// Returns for each row whether an insert has returned it.
pub(crate) fn which_are_new(
    rows: &[inbox::InboxRow<'_>],
    written: &[PgRow],
    decode: fn(&PgRow) -> Result<Admission, sqlx::Error>,
) -> Result<Vec<bool>, sqlx::Error> {
    if written.len() == rows.len() {
        return Ok(vec![true; rows.len()]);
    }
    let mut written = written.iter().map(decode).collect::<Result<HashSet<_>, _>>()?;
    // of one that comes twice in a batch, the first is new
    Ok(rows.iter().map(|(row, _)| written.remove(row)).collect())
}

pub(crate) fn columns(rows: impl Iterator<Item = Admission>) -> (Vec<Uuid>, Vec<NaiveDate>) {
    rows.map(|row| (row.event_id, row.day)).unzip()
}

pub(crate) fn admission(row: &PgRow) -> Result<Admission, sqlx::Error> {
    Ok(Admission { event_id: row.try_get("event_id")?, day: row.try_get("day")? })
}
