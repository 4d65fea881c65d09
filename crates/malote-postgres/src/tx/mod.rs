//! [`Tx`]: a transaction that can publish.
//!
//! It is malote's own type so that `publish` knows the cause of an event, commit can wake the relay, and nothing is left
//! open:
//!
//! * Dropped, it rolls back before its connection is handed to anyone (see `connect/pools.rs`).
//! * A transaction in which a statement failed is dead, but PostgreSQL answers its `COMMIT` with
//!   `ROLLBACK` and no error. `commit` sends a `SAVEPOINT` before it, which fails in a dead transaction, so a
//!   swallowed error is not taken for success, and where none is open. Where nothing has run since an event was written,
//!   all is well, and a plain `COMMIT` does.
//! * Nothing follows a `COMMIT` in its message: a cancellation that came too late for it would end that, and the error would
//!   be taken for the commit's own.
//! * A `COMMIT` or `ROLLBACK` that its user sends as a statement ends it, and each further statement would be a
//!   transaction of its own. So an event is written only where the mark of this one is found.

pub(crate) mod atomic;
pub(crate) mod caller_tx;
pub(crate) mod executor;
mod lock_limit;
mod timers;

use crate::{
    Problem,
    error::class_of_commit,
    outbox::handover::Inserted,
    pool::Session,
    store::{Inner, TxTimeouts},
};
use lock_limit::LockLimit;
use malote_core::{Class, Envelope, Event, Message, Sealer, StoreError, Transaction, When, internal::SagaNotes};
use sqlx::{
    Connection, Executor, PgConnection,
    postgres::{PgQueryResult, PgRow},
};
use std::{
    fmt,
    ops::{Deref, DerefMut},
    sync::Arc,
};
use timers::LateTimers;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use uuid::Uuid;

/// A transaction on a service's PostgreSQL database.
///
/// `&mut Tx` is an sqlx executor, and dereferences to `PgConnection`: in a handler, write `.execute(&mut *tx)`.
pub struct Tx {
    session: Session,
    sealer: Sealer,
    pub(crate) inner: Arc<Inner>,
    appended: bool,
    /// Whether nothing has run on it since an event was written.
    is_alive: bool,
    /// The rows to hand over at the commit; `None` once one is unknown, or may have been changed or undone.
    inserted: Option<Inserted>,
    /// The events with which flows begin here: what is handled here cannot be their end.
    pub(crate) begun: Vec<Uuid>,
    pub(crate) saga_notes: Box<SagaNotes>,
    /// Attempts that have begun and not ended.
    attempts: u32,
    /// How many those were at the savepoint, once there is one.
    at_savepoint: Option<u32>,
    /// See [`Transaction::commit_only_by`].
    only_by: Option<&'static str>,
    /// Whether its statements have a time limit.
    bounded: bool,
    pub(crate) lock_limit: Box<LockLimit>,
    late: Box<LateTimers>,
    /// Declared last, so it is released after the connection.
    permit: OwnedSemaphorePermit,
}

impl Tx {
    /// For the application, which may not use the connections that are reserved for background tasks.
    pub(crate) async fn begin_external(
        inner: Arc<Inner>,
        sealer: Sealer,
        limits: TxTimeouts,
    ) -> Result<Self, StoreError> {
        Self::begin_with(inner.request_permits.clone(), inner, sealer, limits).await
    }

    /// For handlers and background tasks.
    pub(crate) async fn begin_internal(
        inner: Arc<Inner>,
        sealer: Sealer,
        limits: TxTimeouts,
    ) -> Result<Self, StoreError> {
        Self::begin_with(inner.handler_permits.clone(), inner, sealer, limits).await
    }

    async fn begin_with(
        permits: Arc<Semaphore>,
        inner: Arc<Inner>,
        sealer: Sealer,
        limits: TxTimeouts,
    ) -> Result<Self, StoreError> {
        let begun = Self::open(permits, inner.clone(), sealer, limits, None).await;
        Ok(begun.map_err(|error| inner.failed("beginning a transaction", error))?.0)
    }

    /// For handlers. Also runs `first`, statements without parameters, and returns their rows. It is not retried.
    pub(crate) async fn begin_and_run(
        inner: Arc<Inner>,
        sealer: Sealer,
        limits: TxTimeouts,
        first: &str,
    ) -> Result<(Self, Vec<PgRow>), sqlx::Error> {
        Self::open(inner.handler_permits.clone(), inner, sealer, limits, Some(first)).await
    }

    async fn open(
        permits: Arc<Semaphore>,
        inner: Arc<Inner>,
        sealer: Sealer,
        limits: TxTimeouts,
        first: Option<&str>,
    ) -> Result<(Self, Vec<PgRow>), sqlx::Error> {
        let permit = inner.permit(&permits).await?;
        let (session, rows) = Self::begin_session(&inner, limits, first).await?;
        let tx = Self {
            session,
            sealer,
            inner,
            appended: false,
            is_alive: false,
            inserted: Some(Inserted::default()),
            begun: Vec::new(),
            saga_notes: Box::default(),
            attempts: 0,
            at_savepoint: None,
            only_by: None,
            bounded: limits.statement.is_some(),
            lock_limit: Box::default(),
            late: Box::default(),
            permit,
        };
        Ok((tx, rows))
    }

    /// On a connection of the pool, which does not test them before use. Nothing has been done yet, so when this one turns
    /// out to be dead the next, which is a fresh one, may do it.
    async fn begin_session(
        inner: &Inner,
        limits: TxTimeouts,
        first: Option<&str>,
    ) -> Result<(Session, Vec<PgRow>), sqlx::Error> {
        match inner.begin_work(limits, first).await {
            Err(error @ (sqlx::Error::Io(_) | sqlx::Error::Database(_))) if first.is_none() => {
                inner.cutoff.learn(&error);
                inner.begin_work(limits, first).await
            }
            result => result,
        }
    }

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
        let envelope = self.seal(&event, "publishing")?.with_record_headers(headers);
        let envelope = envelope.map_err(|unfit| Problem::from(unfit).while_doing(format!("publishing {}", E::TYPE)))?;
        let id = envelope.id;
        Transaction::append(self, vec![envelope]).await?;
        Ok(id)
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

    fn seal_all<E: Event>(
        &self,
        events: impl IntoIterator<Item = E>,
        doing: &str,
    ) -> Result<Vec<Envelope>, StoreError> {
        events.into_iter().map(|event| self.seal(&event, doing)).collect()
    }

    fn seal<E: Event>(&self, event: &E, doing: &str) -> Result<Envelope, StoreError> {
        let sealed = Message::of(event).and_then(|message| self.sealer.seal(message));
        sealed.map_err(|unfit| Problem::from(unfit).while_doing(format!("{doing} {}", E::TYPE)))
    }

    /// Commits, and wakes the relay if anything was published.
    ///
    /// # Errors
    /// [`malote_core::Class::Unknown`] when the connection was lost meanwhile: it may have taken effect. Any other
    /// class: nothing was changed; so too when an earlier error of this transaction was swallowed.
    pub async fn commit(mut self) -> Result<(), StoreError> {
        if let Some(by) = self.only_by {
            return Err(StoreError::only_by(by));
        }
        if self.attempts > 0 {
            return Err(Problem::Unended.while_doing("committing a transaction"));
        }
        self.write_late_timers().await?;
        // A limit would end the wait for a synchronous copy, too, and the commit would count as done without it.
        let statement = match (self.bounded, self.is_alive) {
            (true, true) => "SET LOCAL statement_timeout = 0; COMMIT",
            (true, false) => "SET LOCAL statement_timeout = 0; SAVEPOINT malote_end; COMMIT",
            (false, true) => "COMMIT",
            (false, false) => "SAVEPOINT malote_end; COMMIT",
        };
        if let Err(error) = Executor::execute(self.own_connection(), statement).await {
            let class = class_of_commit(&error);
            return Err(StoreError { class, ..self.inner.failed("committing a transaction", error) });
        }
        if self.appended {
            self.inner.wake.committed(&self.inner, self.inserted.take());
        }
        // The next request gets the permit, and would wait for the pool to clean this connection. A small pool has no
        // other for background tasks.
        let requests = &self.inner.request_permits;
        let is_awaited = Arc::ptr_eq(self.permit.semaphore(), requests) && requests.available_permits() == 0;
        self.session.release(is_awaited && self.inner.sessions.limit() > 2);
        Ok(())
    }

    /// Rolls back. Unlike dropping the transaction, this reports errors.
    ///
    /// # Errors
    /// When the connection is lost; then the server rolls back by itself.
    pub async fn rollback(mut self) -> Result<(), StoreError> {
        // sqlx believes to be in a transaction until the drop
        let ended = Executor::execute(&mut *self, "ROLLBACK; BEGIN").await;
        ended.map(drop).map_err(|error| self.inner.failed("rolling back a transaction", error))
    }

    /// Runs `work` under a savepoint. If it fails, only its own changes are rolled back and the transaction stays
    /// usable. The outer result is the savepoint's, the inner one that of `work`.
    ///
    /// ```no_run
    /// # async fn f(tx: &mut malote_postgres::Tx) -> Result<(), Box<dyn std::error::Error>> {
    /// let name = "bob";
    /// let insert = "INSERT INTO nickname VALUES ($1)";
    /// let taken = tx.attempt(async |tx| sqlx::query(insert).bind(name).execute(&mut **tx).await).await?.is_err();
    /// # Ok(())
    /// # }
    /// ```
    ///
    /// # Errors
    /// When the connection is lost. If the future is dropped before it is done, the transaction can
    /// no longer commit.
    pub async fn attempt<T, E, W>(&mut self, work: W) -> Result<Result<T, E>, StoreError>
    where
        W: AsyncFnOnce(&mut Self) -> Result<T, E>,
    {
        self.begin_attempt().await?;
        let outcome = work(self).await;
        self.end_attempt(outcome.is_ok()).await?;
        Ok(outcome)
    }

    /// For malote's own statements on the tables that `check_handover` lists. They leave published rows unchanged.
    pub(crate) fn own_connection(&mut self) -> &mut PgConnection {
        self.before_statement();
        &mut self.session
    }

    /// For any other statement, which may change or undo the rows that were published before it.
    pub(crate) fn user_connection(&mut self) -> (&mut PgConnection, &mut LockLimit) {
        self.inserted.take_if(|inserted| !inserted.is_empty());
        self.before_statement();
        (&mut self.session, &mut self.lock_limit)
    }

    fn before_statement(&mut self) {
        self.is_alive = false;
        self.lock_limit.end_loan(&self.session);
    }

    /// After a statement that has written too few rows: fails if that is because the transaction had ended.
    pub(crate) async fn check_still_open(&mut self, doing: &str) -> Result<(), StoreError> {
        let mark = Executor::execute(&mut **self, "SELECT WHERE current_setting('transaction_deferrable')::bool").await;
        still_open(&mark.map_err(|error| self.inner.failed(doing, error))?).map_err(|ended| ended.while_doing(doing))
    }

    async fn savepoint(&mut self, statement: &'static str) -> Result<(), StoreError> {
        let done = Executor::execute(self.user_connection().0, statement).await;
        done.map_err(|error| self.inner.failed("attempting a part of a transaction", error))?;
        self.lock_limit.clear_suspicion();
        Ok(())
    }

    async fn before_undo(&mut self) {
        *self.late = LateTimers::default();
        self.detect_lock_timeout().await;
    }

    /// Returns the sealer, to change the cause of events published from now on.
    pub fn sealer(&mut self) -> &mut Sealer {
        &mut self.sealer
    }
}

impl Transaction for Tx {
    async fn append(&mut self, envelopes: Vec<Envelope>) -> Result<(), StoreError> {
        if envelopes.is_empty() {
            return Ok(());
        }
        self.check()?;
        let inner = self.inner.clone();
        // taken, because a cancelled call may still insert rows
        let earlier = self.inserted.take();
        let ticket = earlier.as_ref().and_then(|_| inner.wake.handover.ticket(&envelopes));
        self.before_statement();
        let (begun, inserted) = inner.publish(&mut self.session, envelopes, &self.late.to_schedule(), ticket).await?;
        self.late.scheduled.clear();
        self.inserted = earlier.zip(inserted).and_then(|(earlier, inserted)| earlier.merge(inserted));
        self.begun.extend(begun);
        (self.appended, self.is_alive) = (true, true);
        Ok(())
    }

    async fn schedule(&mut self, when: When, envelope: Envelope) -> Result<(), StoreError> {
        self.write_late_timers().await?;
        let inner = self.inner.clone();
        inner.schedule(self.own_connection(), &[(when, &envelope)]).await
    }

    async fn cancel(&mut self, id: Uuid) -> Result<bool, StoreError> {
        Ok(self.cancel_all(&[id]).await? == 1)
    }

    async fn set_savepoint(&mut self) -> Result<(), StoreError> {
        self.write_late_timers().await?;
        let moved = self.at_savepoint.replace(self.attempts).is_some();
        self.savepoint(match moved {
            true => "RELEASE SAVEPOINT malote_member; SAVEPOINT malote_member",
            false => "SAVEPOINT malote_member",
        })
        .await
    }

    async fn undo_to_savepoint(&mut self) -> Result<(), StoreError> {
        // attempts that were given up half-way since then are undone with the rest
        self.attempts = self.at_savepoint.unwrap_or(0);
        const UNDO: &str = "ROLLBACK TO SAVEPOINT malote_member";
        self.before_undo().await;
        match self.savepoint(UNDO).await {
            // of a statement that nobody waits for any more, and that has failed: the driver hands its error to
            // whoever comes next, and has sent nothing
            Err(error) if error.class == Class::Transient => self.savepoint(UNDO).await?,
            done => done?,
        }
        // reported once: the handler that saw the timeout is undone
        self.lock_limit.check(&self.session).inspect_err(|_| self.lock_limit.has_expired = false)
    }

    async fn begin_attempt(&mut self) -> Result<(), StoreError> {
        self.write_late_timers().await?;
        self.savepoint("SAVEPOINT malote_attempt").await?;
        self.attempts += 1;
        Ok(())
    }

    async fn end_attempt(&mut self, keep: bool) -> Result<(), StoreError> {
        if !keep {
            self.before_undo().await;
        }
        self.savepoint(match keep {
            true => "RELEASE SAVEPOINT malote_attempt",
            false => "ROLLBACK TO SAVEPOINT malote_attempt; RELEASE SAVEPOINT malote_attempt",
        })
        .await?;
        self.attempts -= 1;
        self.lock_limit.check(&self.session)
    }

    /// Otherwise each statement from here on would be a transaction of its own.
    fn check(&self) -> Result<(), StoreError> {
        match self.is_in_transaction() {
            true => self.lock_limit.check(&self.session),
            false => Err(Problem::Refused(ROLLED_BACK).while_doing("going on with a transaction")),
        }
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

const ROLLED_BACK: &str = "everything was rolled back, as sqlx does when the `begin` of a nested transaction is dropped \
                           before it is done; use `tx.attempt()`";

const ENDED: &str = "the transaction was ended by a statement, a COMMIT or ROLLBACK, so nothing is published in it; end it by \
                     `tx.commit()` or `tx.rollback()`, and use `tx.attempt()` for what may fail";

/// Fails if no row was written, which means that the transaction had ended.
pub(crate) fn still_open(written: &PgQueryResult) -> Result<(), Problem> {
    if written.rows_affected() == 0 { Err(ended_by_statement()) } else { Ok(()) }
}

pub(crate) fn ended_by_statement() -> Problem {
    Problem::Refused(ENDED)
}

impl Deref for Tx {
    type Target = PgConnection;
    fn deref(&self) -> &PgConnection {
        &self.session
    }
}

impl DerefMut for Tx {
    fn deref_mut(&mut self) -> &mut PgConnection {
        let (connection, limit) = self.user_connection();
        limit.lend(false);
        connection
    }
}

impl fmt::Debug for Tx {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tx").field("appended", &self.appended).finish_non_exhaustive()
    }
}
