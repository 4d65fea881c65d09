//! [`Tx`]: a transaction that holds the write lock from its start.
//!
//! Cancelling a begin or dropping a transaction leaves nothing open. A commit completes even if its caller stops
//! waiting.

use super::{Sqlite, WriterKind, classify, failed, lock::Locked};
use malote_core::{
    Class, Envelope, Event, InvalidEvent, Message, Sealer, StoreError, Transaction, When, internal::SagaNotes,
};
use sqlx::{Executor, SqliteConnection};
use std::{
    fmt,
    ops::{Deref, DerefMut},
};
use uuid::Uuid;

/// A transaction on a service's SQLite file.
///
/// `&mut Tx` is an sqlx executor, and dereferences to `SqliteConnection`: in a handler, write `.execute(&mut *tx)`.
///
/// Dropped without a commit, it is rolled back before its connection is used again.
pub struct Tx {
    locked: Locked,
    pub(super) store: Sqlite,
    sealer: Sealer,
    /// The last row that it wrote to the outbox.
    appended: Option<i64>,
    /// The events with which flows begin here: what is handled here cannot be their end.
    pub(super) begun: Vec<Uuid>,
    pub(super) saga_notes: Box<SagaNotes>,
    /// Attempts that have begun and not ended.
    attempts: u32,
    /// How many those were at the savepoint, once there is one.
    at_savepoint: Option<u32>,
    /// Whether the last statement found all lanes free.
    pub(super) lanes_are_free: bool,
    /// See [`Transaction::commit_only_by`].
    only_by: Option<&'static str>,
}

pub(super) async fn begin(store: &Sqlite, sealer: Sealer, who: WriterKind) -> Result<Tx, StoreError> {
    let locked = store.lock(who).await?;
    Ok(Tx {
        locked,
        store: store.clone(),
        sealer,
        appended: None,
        begun: Vec::new(),
        saga_notes: Box::default(),
        attempts: 0,
        at_savepoint: None,
        lanes_are_free: false,
        only_by: None,
    })
}

impl Tx {
    /// Writes the event to the outbox, in this transaction; returns the envelope's id.
    ///
    /// # Errors
    /// When the event could never be delivered (too large, a NUL in its key), or the statement fails.
    pub async fn publish<E: Event>(&mut self, event: E) -> Result<Uuid, StoreError> {
        self.publish_with_record_headers(event, &[]).await
    }

    /// Like [`publish`](Self::publish), with [headers that keep their exact names](Envelope::with_record_headers), such as `tenant-id`.
    ///
    /// # Errors
    /// Also if a name is reserved.
    pub async fn publish_with_record_headers<E: Event>(
        &mut self,
        event: E,
        headers: &[(&str, &str)],
    ) -> Result<Uuid, StoreError> {
        let envelope = self.seal("publishing", &event)?.with_record_headers(headers);
        let envelope = envelope.map_err(|invalid| unfit::<E>("publishing", invalid))?;
        let id = envelope.id;
        self.append(vec![envelope]).await?;
        Ok(id)
    }

    /// Schedules the event in this transaction, for after a delay or at a time by the database's clock. It is never
    /// sent early. Returns the envelope's id, for [`Tx::cancel`].
    ///
    /// # Errors
    /// As [`Tx::publish`].
    pub async fn schedule<E: Event>(&mut self, event: E, when: impl Into<When>) -> Result<Uuid, StoreError> {
        let envelope = self.seal("scheduling", &event)?;
        let id = envelope.id;
        super::timer::schedule(self, when.into(), &envelope).await?;
        Ok(id)
    }

    /// Cancels a scheduled event in this transaction. Returns `false` if it was already sent or cancelled.
    ///
    /// # Errors
    /// When the statement fails.
    pub async fn cancel(&mut self, id: Uuid) -> Result<bool, StoreError> {
        Ok(super::timer::cancel(self, &[id]).await? > 0)
    }

    /// [Schedules](Tx::schedule) the event by the time of the commit, so that PostgreSQL needs no separate statement. Until then
    /// your own SQL may not see its row. To undo it, use [`Tx::attempt`], and not a `SAVEPOINT` statement.
    ///
    /// # Errors
    /// See [`Tx::publish`]. A later write or the commit may report the database's error.
    pub async fn schedule_at_commit<E: Event>(&mut self, event: E, when: impl Into<When>) -> Result<Uuid, StoreError> {
        self.schedule(event, when).await
    }

    /// [Cancels](Tx::cancel) a scheduled event in the manner of [`Tx::schedule_at_commit`]. It does not tell whether the event
    /// was already sent.
    ///
    /// # Errors
    /// When the transaction has failed.
    pub async fn cancel_at_commit(&mut self, id: Uuid) -> Result<(), StoreError> {
        self.cancel(id).await.map(drop)
    }

    /// Writes the events to the outbox in their order, in one statement; returns the envelopes' ids.
    ///
    /// # Errors
    /// See [`Tx::publish`]. If one event could never be delivered, none is written.
    pub async fn publish_all<E: Event>(
        &mut self,
        events: impl IntoIterator<Item = E>,
    ) -> Result<Vec<Uuid>, StoreError> {
        let envelopes = self.seal_all(events, "publishing")?;
        let ids = envelopes.iter().map(|envelope| envelope.id).collect();
        Transaction::append(self, envelopes).await?;
        Ok(ids)
    }

    /// [Schedules](Tx::schedule) the events for the same time; returns the envelopes' ids, in their order.
    ///
    /// # Errors
    /// See [`Tx::publish_all`].
    pub async fn schedule_all<E: Event>(
        &mut self,
        events: impl IntoIterator<Item = E>,
        when: impl Into<When>,
    ) -> Result<Vec<Uuid>, StoreError> {
        let (envelopes, when) = (self.seal_all(events, "scheduling")?, when.into());
        self.check()?;
        for envelope in &envelopes {
            super::timer::schedule(self, when, envelope).await?;
        }
        Ok(envelopes.iter().map(|envelope| envelope.id).collect())
    }

    /// [Cancels](Tx::cancel) scheduled events in one statement. Returns how many were still scheduled.
    ///
    /// # Errors
    /// When the statement fails.
    pub async fn cancel_all(&mut self, ids: &[Uuid]) -> Result<u64, StoreError> {
        self.check()?;
        super::timer::cancel(self, ids).await
    }

    fn seal_all<E: Event>(
        &self,
        events: impl IntoIterator<Item = E>,
        doing: &str,
    ) -> Result<Vec<Envelope>, StoreError> {
        events.into_iter().map(|event| self.seal(doing, &event)).collect()
    }

    fn seal<E: Event>(&self, doing: &str, event: &E) -> Result<Envelope, StoreError> {
        Message::of(event).and_then(|message| self.sealer.seal(message)).map_err(|invalid| unfit::<E>(doing, invalid))
    }

    /// Runs `work` under a savepoint. If it fails, only its own changes are rolled back. If the future is dropped
    /// before it finishes, the whole transaction is lost.
    ///
    /// ```no_run
    /// # async fn f(tx: &mut malote_sqlite::Tx) -> Result<(), Box<dyn std::error::Error>> {
    /// let (insert, name) = ("INSERT INTO nickname VALUES ($1)", "bob");
    /// let taken = tx.attempt(async |tx| sqlx::query(insert).bind(name).execute(&mut **tx).await).await?.is_err();
    /// # Ok(())
    /// # }
    /// ```
    ///
    /// # Errors
    /// The outer error is the savepoint's own, the inner one that of `work`.
    pub async fn attempt<T, E, W>(&mut self, work: W) -> Result<Result<T, E>, StoreError>
    where
        W: AsyncFnOnce(&mut Self) -> Result<T, E>,
    {
        self.begin_attempt().await?;
        let outcome = work(self).await;
        self.end_attempt(outcome.is_ok()).await?;
        Ok(outcome)
    }

    async fn savepoint(&mut self, statement: &'static str) -> Result<(), StoreError> {
        let done = Executor::execute(&mut **self, statement).await;
        done.map(drop).map_err(failed("attempting a part of a transaction"))
    }

    /// Commits, and wakes the relay if anything was published.
    ///
    /// # Errors
    /// [`Class::Unknown`] when nobody knows whether it took effect; any other class: nothing was changed.
    pub async fn commit(self) -> Result<(), StoreError> {
        self.locked.check(COMMITTING)?;
        if let Some(by) = self.only_by {
            return Err(StoreError::only_by(by));
        }
        if self.attempts > 0 {
            let source =
                "a `tx.attempt()` was dropped before it was done, so nobody knows what belongs to the transaction";
            return Err(StoreError { doing: COMMITTING.into(), class: Class::Final, source: source.into() });
        }
        let Self { locked, store, appended, .. } = self;
        locked
            .commit(COMMITTING, move || {
                if let Some(last) = appended {
                    store.mark_synced(last);
                    store.wake()
                }
            })
            .await
    }

    /// Rolls back. Unlike dropping the transaction, this reports errors.
    ///
    /// # Errors
    /// When the statement fails; the connection is then used no more.
    pub async fn rollback(self) -> Result<(), StoreError> {
        self.locked.rollback("rolling back a transaction").await
    }

    /// Returns the sealer, to change the cause of events published from now on.
    pub fn sealer(&mut self) -> &mut Sealer {
        &mut self.sealer
    }
}

fn unfit<E: Event>(doing: &str, invalid: InvalidEvent) -> StoreError {
    StoreError { doing: format!("{doing} {}", E::TYPE), class: Class::Final, source: invalid.into() }
}

const COMMITTING: &str = "committing a transaction";
const GOING_ON: &str = "going on with a transaction";

impl Transaction for Tx {
    async fn append(&mut self, envelopes: Vec<Envelope>) -> Result<(), StoreError> {
        if envelopes.is_empty() {
            return Ok(());
        }
        self.locked.check(GOING_ON)?;
        let store = self.store.clone();
        let (last, begun) = super::outbox::publish(&store, self, &envelopes).await?;
        self.appended = Some(last);
        self.begun.extend(begun);
        Ok(())
    }

    async fn schedule(&mut self, when: When, envelope: Envelope) -> Result<(), StoreError> {
        super::timer::schedule(self, when, &envelope).await
    }

    async fn cancel(&mut self, id: Uuid) -> Result<bool, StoreError> {
        Self::cancel(self, id).await
    }

    fn check(&self) -> Result<(), StoreError> {
        self.locked.check(GOING_ON)
    }

    async fn set_savepoint(&mut self) -> Result<(), StoreError> {
        self.check()?;
        let moved = self.at_savepoint.replace(self.attempts).is_some();
        self.savepoint(match moved {
            true => "RELEASE SAVEPOINT malote_member; SAVEPOINT malote_member",
            false => "SAVEPOINT malote_member",
        })
        .await
        .map_err(ended)
    }

    async fn undo_to_savepoint(&mut self) -> Result<(), StoreError> {
        // attempts that were given up half-way since then are undone with the rest
        self.attempts = self.at_savepoint.unwrap_or(0);
        self.savepoint("ROLLBACK TO SAVEPOINT malote_member").await.map_err(ended)
    }

    async fn begin_attempt(&mut self) -> Result<(), StoreError> {
        self.check()?;
        self.savepoint("SAVEPOINT malote_attempt").await?;
        self.attempts += 1;
        Ok(())
    }

    async fn end_attempt(&mut self, keep: bool) -> Result<(), StoreError> {
        self.savepoint(match keep {
            true => "RELEASE SAVEPOINT malote_attempt",
            false => "ROLLBACK TO SAVEPOINT malote_attempt; RELEASE SAVEPOINT malote_attempt",
        })
        .await
        .map_err(ended)?;
        self.attempts -= 1;
        Ok(())
    }

    fn commit_only_by(&mut self, by: Option<&'static str>) {
        self.only_by = by;
    }

    fn sealer(&mut self) -> &mut Sealer {
        Self::sealer(self)
    }

    async fn commit(self) -> Result<(), StoreError> {
        Self::commit(self).await
    }

    async fn rollback(self) -> Result<(), StoreError> {
        Self::rollback(self).await
    }
}

impl Deref for Tx {
    type Target = SqliteConnection;
    fn deref(&self) -> &SqliteConnection {
        &self.locked
    }
}

impl DerefMut for Tx {
    fn deref_mut(&mut self) -> &mut SqliteConnection {
        // the next statement may change them
        self.lanes_are_free = false;
        &mut self.locked
    }
}

impl fmt::Debug for Tx {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tx").field("appended", &self.appended).finish_non_exhaustive()
    }
}

impl Sqlite {
    /// Wakes the relay, also if it is only about to wait.
    pub(super) fn wake(&self) {
        self.0.appended.notify_one();
    }
}

/// A savepoint that is not there any more: with some errors SQLite rolls back the whole transaction by itself.
fn ended(error: StoreError) -> StoreError {
    let is_gone = error.source.downcast_ref().is_some_and(classify::is_generic_error);
    StoreError { class: if is_gone { Class::Final } else { error.class }, ..error }
}

/// What the failure of a COMMIT means.
pub(super) fn commit_failed(doing: &str, error: sqlx::Error) -> StoreError {
    // there was nothing to commit
    if classify::is_generic_error(&error) {
        return super::tx_guard::ended(doing);
    }
    StoreError { doing: doing.to_owned(), class: classify::of_commit(&error), source: error.into() }
}
