//! Operator queries and actions. They need only the database.
//!
//! Queries use indexes and finish in bounded time. An action uses one transaction, including its audit entry, per dead
//! letter or per lane: a later dead letter of a lane must not look stale because the first was handled meanwhile.

mod acts;
mod combined;
mod doctor;
mod doctor_tables;
mod headroom;
mod list;
mod redrive;
mod replay;
mod saga;
mod status;

pub(crate) use acts::end;

use crate::{
    Postgres,
    error::sqlstate,
    migrate,
    record::{self, text, texts},
    sql::{Query, Statement},
    store::{Inner, Session},
};
use futures::TryFutureExt;
use malote_core::{
    DeadLetter,
    inspect::{
        Acted, AuditFilter, AuditInfo, AuditRow, Backlog, DeadRow, FailedAttemptsRow, Filter, Finding, FlowRow,
        FlowStatus, HandledRow, Inspect, InspectFuture, LookupField, OutboxRow, ParkedRow, PayloadRow, Redrive,
        RelayStatus, Replay, RequestRow, RowKind, ScheduledRow, Status, TableRelay, UnhandledType,
    },
    internal::InternalStore,
    rows::FromRow,
    saga::{ActionOutcome, LogRow, OpenAction, Outline, SagaAction, SagaFilter, SagaRow, Stored},
};
use sqlx::{Decode, Executor, Postgres as Db, Row, Type, postgres::PgRow};
use status::COUNTED;
use uuid::Uuid;

impl Inspect for Postgres {
    fn internal(&self) -> Option<&dyn InternalStore> {
        Some(self)
    }
    fn tables(&self) -> InspectFuture<'_, (i64, i64)> {
        let versions = self.inner.version().map_ok(|version| (version, migrate::KNOWN));
        self.with_context("checking for malote's tables", versions)
    }
    fn status(&self) -> InspectFuture<'_, Status> {
        self.with_context("reading the status", self.inner.status())
    }
    fn relays(&self) -> InspectFuture<'_, Vec<RelayStatus>> {
        self.with_context("listing relays", self.inner.relays())
    }
    fn backlogs(&self) -> InspectFuture<'_, Vec<Backlog>> {
        self.list("reading backlogs", self.inner.sql.status_backlogs.query())
    }
    fn flows(&self) -> InspectFuture<'_, Vec<FlowStatus>> {
        self.list("reading the status of flows", self.inner.sql.status_flows.query().bind(COUNTED + 1))
    }
    fn stuck_flows(&self, most: u32) -> InspectFuture<'_, Vec<FlowRow>> {
        let query = self.inner.sql.list_stuck_flows.query().bind(i64::from(most));
        self.list("listing stuck flows", query)
    }
    fn outbox<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<OutboxRow>> {
        self.with_context("listing the outbox", self.inner.list_outbox(filter, 0, most))
    }
    fn newest<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<OutboxRow>> {
        let backwards = self.inner.sql.list_outbox.with(&[("ORDER BY o.seq", "ORDER BY o.seq DESC")]);
        self.list("listing the outbox", self.inner.filtered(&backwards, filter, most).bind(filter.pending).bind(0_i64))
    }
    fn refused<'a>(&'a self, positions: &'a [i64]) -> InspectFuture<'a, Vec<i64>> {
        self.with_context("listing rejected rows", self.inner.list_refused(positions))
    }
    fn payloads<'a>(&'a self, positions: &'a [i64]) -> InspectFuture<'a, Vec<PayloadRow>> {
        self.list("reading payloads", self.inner.sql.list_payloads.query().bind(positions))
    }
    fn parked<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<ParkedRow>> {
        self.list("listing parked messages", self.inner.filtered(&self.inner.sql.list_parked, filter, most))
    }
    fn unhandled(&self) -> InspectFuture<'_, Vec<UnhandledType>> {
        let rows = self.inner.fetch_all(self.inner.sql.list_unhandled.query().bind(COUNTED + 1));
        self.with_context("listing unhandled messages", async { record::read_all(&rows.await?) })
    }
    fn dead<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        self.dead_above(filter, 0, most)
    }
    fn dead_above<'a>(&'a self, filter: &'a Filter, above: i64, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        self.with_context("listing dead letters", self.inner.list_dead(filter, above, most))
    }
    fn latest_dead<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        let backwards = self.inner.sql.list_dead.with(&[("ORDER BY d.id", "ORDER BY d.id DESC")]);
        self.list("listing dead letters", self.inner.filtered(&backwards, filter, most).bind(0_i64))
    }
    fn complete<'a>(
        &'a self,
        rows: RowKind,
        named: LookupField,
        beginning: &'a str,
        most: u32,
    ) -> InspectFuture<'a, Vec<String>> {
        let query = self
            .inner
            .sql
            .complete_names
            .query()
            .bind(rows.by(named))
            .bind(self.inner.defaults.encoding.text(beginning));
        self.with_context("looking up a prefix", self.inner.find_column("name", query.bind(i64::from(most))))
    }
    fn dead_letter(&self, id: i64) -> InspectFuture<'_, Option<(DeadRow, DeadLetter)>> {
        self.with_context("reading a dead letter", self.inner.dead_letter(id))
    }
    fn scheduled(&self, most: u32) -> InspectFuture<'_, Vec<ScheduledRow>> {
        self.list("listing scheduled messages", self.inner.sql.list_scheduled.query().bind(i64::from(most)))
    }
    fn scheduled_of<'a>(&'a self, ids: &'a [Uuid]) -> InspectFuture<'a, Vec<ScheduledRow>> {
        self.list("listing timers", self.inner.sql.list_scheduled_by_id.query().bind(ids))
    }
    fn scheduled_for<'a>(&'a self, keys: &'a [String], most: u32) -> InspectFuture<'a, Vec<ScheduledRow>> {
        let query = self
            .inner
            .sql
            .list_scheduled_by_key
            .query()
            .bind(self.inner.defaults.encoding.texts(keys))
            .bind(i64::from(most));
        self.list("listing deadlines", query)
    }
    fn handled<'a>(&'a self, events: &'a [Uuid]) -> InspectFuture<'a, Vec<HandledRow>> {
        self.list("reading the inbox", self.inner.sql.list_handled.query().bind(events))
    }
    fn requests<'a>(&'a self, key: &'a str) -> InspectFuture<'a, Vec<RequestRow>> {
        self.list(
            "looking up a request",
            self.inner.sql.list_requests.query().bind(self.inner.defaults.encoding.text(key)),
        )
    }
    fn failed_attempts<'a>(&'a self, parked: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        self.list("reading failed attempts", self.inner.sql.list_failed_attempts.query().bind(texts(parked)))
    }
    fn recovered<'a>(&'a self, what: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        self.list("reading failed attempts", self.inner.sql.list_recovered.query().bind(texts(what)))
    }
    fn audit(&self, most: u32) -> InspectFuture<'_, Vec<AuditRow>> {
        Box::pin(async move { self.audit_of(&AuditFilter::default(), most).await })
    }
    fn audit_of<'a>(&'a self, filter: &'a AuditFilter, most: u32) -> InspectFuture<'a, Vec<AuditRow>> {
        let words = |word: &Option<String>| word.as_deref().map(text);
        let query = self.inner.sql.list_audit.query().bind(i64::from(most));
        let query = query.bind(words(&filter.actor)).bind(words(&filter.act)).bind(filter.since).bind(filter.until);
        self.list("listing acts", query.bind(words(&filter.key)).bind(filter.key_hash()))
    }
    fn sagas<'a>(&'a self, filter: &'a SagaFilter, most: u32) -> InspectFuture<'a, Vec<SagaRow>> {
        self.list("listing sagas", saga::filtered(&self.inner.sql.list_sagas, filter, most))
    }
    fn latest_sagas<'a>(&'a self, filter: &'a SagaFilter, most: u32) -> InspectFuture<'a, Vec<SagaRow>> {
        let backwards = [("BY f.changed_at", "BY f.changed_at DESC"), ("BY s.changed_at", "BY s.changed_at DESC")];
        self.list("listing sagas", saga::filtered(&self.inner.sql.list_sagas.with(&backwards), filter, most))
    }
    fn saga_ids(&self, first: Uuid, last: Uuid, most: u32) -> InspectFuture<'_, Vec<Uuid>> {
        let query = self.inner.sql.find_sagas.query().bind(first).bind(last).bind(i64::from(most));
        self.with_context("finding sagas", self.inner.find_column("id", query))
    }
    fn saga(&self, id: Uuid) -> InspectFuture<'_, Option<Stored>> {
        self.with_context("reading a saga", self.inner.show_saga(id))
    }
    fn saga_log(&self, id: Uuid) -> InspectFuture<'_, Vec<LogRow>> {
        self.list("reading the history of a saga", self.inner.sql.list_saga_log.query().bind(id))
    }
    fn saga_definitions(&self) -> InspectFuture<'_, Vec<Outline>> {
        self.list("listing saga definitions", self.inner.sql.list_saga_definitions.query())
    }
    fn ask_deed<'a>(&'a self, act: &'a AuditInfo, saga: Uuid, deed: &'a SagaAction) -> InspectFuture<'a, i64> {
        Box::pin(self.inner.ask_deed(act, saga, deed))
    }
    fn open_deeds(&self, saga: Uuid) -> InspectFuture<'_, Vec<OpenAction>> {
        self.list("listing saga actions", self.inner.sql.list_open_acts.query().bind(saga))
    }
    fn deed_outcome(&self, id: i64) -> InspectFuture<'_, Option<ActionOutcome>> {
        self.with_context("reading the outcome of an action", self.inner.deed_outcome(id))
    }
    fn settings<'a>(&'a self, prefix: &'a str) -> InspectFuture<'a, Vec<(String, i64)>> {
        self.with_context("reading process settings", self.inner.list_settings(prefix))
    }
    fn table_relays(&self) -> InspectFuture<'_, Vec<TableRelay>> {
        self.with_context("listing relays of adopted tables", self.inner.table_relays())
    }
    fn doctor(&self) -> InspectFuture<'_, Vec<Finding>> {
        Box::pin(async move { Ok(self.inner.doctor().await) })
    }
    fn redrive<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, how: Redrive) -> InspectFuture<'a, Acted> {
        Box::pin(async move {
            act.check("redriving dead letters")?;
            self.inner.redrive(act, filter, how).await
        })
    }
    fn discard<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, dry: bool) -> InspectFuture<'a, Acted> {
        self.action(act, "discarding dead letters", self.inner.discard(act, filter, dry))
    }
    fn retry_now<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, dry: bool) -> InspectFuture<'a, Acted> {
        self.action(act, "retrying parked messages", self.inner.retry_now(act, filter, dry))
    }
    fn replay<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, how: Replay) -> InspectFuture<'a, Acted> {
        Box::pin(async move {
            act.check("replaying outbox rows")?;
            self.inner.replay(act, filter, how).await
        })
    }
    fn erase<'a>(&'a self, act: &'a AuditInfo, key: &'a str, dry: bool) -> InspectFuture<'a, Acted> {
        self.action(act, "erasing a key", self.inner.erase(act, key, dry))
    }
    fn note<'a>(
        &'a self,
        act: &'a AuditInfo,
        name: &'a str,
        target: &'a str,
        outcome: &'a str,
    ) -> InspectFuture<'a, ()> {
        self.action(act, "writing the audit log", self.inner.note_alone(act, name, target, outcome))
    }
}

impl Postgres {
    /// Adds `doing` to the error of `work`.
    pub(crate) fn with_context<'a, T>(
        &'a self,
        doing: &'a str,
        work: impl Future<Output = Result<T, sqlx::Error>> + Send + 'a,
    ) -> InspectFuture<'a, T> {
        Box::pin(work.map_err(move |error| self.inner.failed(doing, error)))
    }

    pub(crate) fn list<'a, T: FromRow + 'a>(&'a self, doing: &'a str, query: Query) -> InspectFuture<'a, Vec<T>> {
        self.with_context(doing, self.inner.find(query))
    }

    /// Runs `work` only if the act can be audited.
    pub(crate) fn action<'a, T: 'a>(
        &'a self,
        act: &'a AuditInfo,
        doing: &'a str,
        work: impl Future<Output = Result<T, sqlx::Error>> + Send + 'a,
    ) -> InspectFuture<'a, T> {
        let work = self.with_context(doing, work);
        Box::pin(async move {
            act.check(doing)?;
            work.await
        })
    }
}

impl Inner {
    /// The version of the tables; 0 where there are none.
    async fn version(&self) -> Result<i64, sqlx::Error> {
        match self.fetch_one(self.sql.doctor_version.query()).await {
            Err(error) if matches!(sqlstate(&error).as_deref(), Some("42P01" | "3F000")) => Ok(0),
            row => row?.try_get("version"),
        }
    }

    /// Begins a transaction for operator queries.
    pub(crate) async fn inspection_session(&self) -> Result<Session, sqlx::Error> {
        let mut tx = self.begin().await?;
        tx.execute(self.sql.set_inspect_limits.text()).await?;
        Ok(tx)
    }

    async fn inspection_rows(&self, query: Query) -> Result<Vec<PgRow>, sqlx::Error> {
        self.inspection_session().await?.finish_with(query).await
    }

    /// Runs an operator query and decodes its rows.
    pub(crate) async fn find<T: FromRow>(&self, query: Query) -> Result<Vec<T>, sqlx::Error> {
        record::read_all(&self.inspection_rows(query).await?)
    }

    /// Runs an operator query and returns one of its columns.
    async fn find_column<T>(&self, column: &str, query: Query) -> Result<Vec<T>, sqlx::Error>
    where
        T: for<'r> Decode<'r, Db> + Type<Db>,
    {
        self.inspection_rows(query).await?.iter().map(|row| row.try_get(column)).collect()
    }

    /// Binds a filter as $1 to $9, and the most rows as $10.
    fn filtered(&self, statement: &Statement, filter: &Filter, most: u32) -> Query {
        let words = |word: &Option<String>| word.as_deref().map(text);
        statement
            .query()
            .bind(filter.ids.as_deref())
            .bind(words(&filter.by))
            .bind(words(&filter.kind))
            .bind(words(&filter.topic))
            .bind(filter.key.as_deref().map(|key| self.defaults.encoding.key(key)))
            .bind(words(&filter.class))
            .bind(words(&filter.event))
            .bind(filter.since)
            .bind(filter.until)
            .bind(i64::from(most))
    }
}
