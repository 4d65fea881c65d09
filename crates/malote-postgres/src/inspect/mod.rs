//! Operator queries and actions. They need only the database.
//!
//! Queries use indexes and finish in bounded time. An action uses one transaction, including its audit entry, per dead
//! letter or per lane: a later dead letter of a lane must not look stale because the first was handled meanwhile.

mod acts;
mod doctor;
mod doctor_tables;
mod flow;
mod list;
mod redrive;
mod replay;
mod saga;
mod status;

use crate::{
    Postgres, migrate,
    record::{self, text},
    store::{Inner, Session},
};
use malote_core::{
    DeadLetter, StoreError,
    inspect::{
        Act, Acted, AuditFilter, AuditRow, Backlog, DeadRow, FailedAttemptsRow, Filter, Finding, FlowRow, FlowStatus,
        HandledRow, Inspect, InspectFuture, Named, OutboxRow, ParkedRow, PayloadRow, Redrive, RelayStatus, Replay,
        RequestRow, Rows, ScheduledRow, Status, TableRelay, UnhandledType,
    },
    rows::FromRow,
    saga::{ActionOutcome, LogRow, OpenAction, Outline, SagaAction, SagaFilter, SagaRow, Stored},
};
use sqlx::{Executor, Postgres as Db, Row, postgres::PgArguments, query::Query};
use uuid::Uuid;

impl Inspect for Postgres {
    fn tables(&self) -> InspectFuture<'_, (i64, i64)> {
        Box::pin(async move {
            let version = self.with_context("looking for malote's tables", self.inner.version().await)?;
            Ok((version, migrate::KNOWN))
        })
    }
    fn status(&self) -> InspectFuture<'_, Status> {
        Box::pin(async move { self.with_context("asking how everything stands", self.inner.status().await) })
    }
    fn relays(&self) -> InspectFuture<'_, Vec<RelayStatus>> {
        Box::pin(async move { self.with_context("asking who publishes", self.inner.relays().await) })
    }
    fn backlogs(&self) -> InspectFuture<'_, Vec<Backlog>> {
        Box::pin(async move { self.with_context("asking what waits to be handled", self.inner.backlogs().await) })
    }
    fn flows(&self) -> InspectFuture<'_, Vec<FlowStatus>> {
        Box::pin(async move { self.with_context("asking how flows stand", self.inner.flows().await) })
    }
    fn stuck_flows(&self, most: u32) -> InspectFuture<'_, Vec<FlowRow>> {
        Box::pin(async move { self.with_context("listing flows that stand still", self.inner.stuck_flows(most).await) })
    }
    fn outbox<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<OutboxRow>> {
        Box::pin(async move { self.with_context("listing the outbox", self.inner.list_outbox(filter, 0, most).await) })
    }
    fn newest<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<OutboxRow>> {
        Box::pin(async move { self.with_context("listing the outbox", self.inner.list_newest(filter, most).await) })
    }
    fn refused<'a>(&'a self, positions: &'a [i64]) -> InspectFuture<'a, Vec<i64>> {
        Box::pin(async move {
            self.with_context("looking for rows that were refused", self.inner.list_refused(positions).await)
        })
    }
    fn payloads<'a>(&'a self, positions: &'a [i64]) -> InspectFuture<'a, Vec<PayloadRow>> {
        Box::pin(async move { self.with_context("reading what events say", self.inner.payloads(positions).await) })
    }
    fn parked<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<ParkedRow>> {
        Box::pin(
            async move { self.with_context("listing parked messages", self.inner.list_parked(filter, most).await) },
        )
    }
    fn unhandled(&self) -> InspectFuture<'_, Vec<UnhandledType>> {
        let most = Status::COUNTED.cast_signed() + 1;
        Box::pin(
            async move { self.with_context("looking for what waits for a handler", self.inner.unhandled(most).await) },
        )
    }
    fn dead<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        self.dead_above(filter, 0, most)
    }
    fn dead_above<'a>(&'a self, filter: &'a Filter, above: i64, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        Box::pin(
            async move { self.with_context("listing dead letters", self.inner.list_dead(filter, above, most).await) },
        )
    }
    fn latest_dead<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        Box::pin(
            async move { self.with_context("listing dead letters", self.inner.list_latest_dead(filter, most).await) },
        )
    }
    fn complete<'a>(
        &'a self,
        rows: Rows,
        named: Named,
        beginning: &'a str,
        most: u32,
    ) -> InspectFuture<'a, Vec<String>> {
        let names = self.inner.complete(rows.by(named), beginning, most);
        Box::pin(async move { self.with_context("looking for what begins so", names.await) })
    }
    fn dead_letter(&self, id: i64) -> InspectFuture<'_, Option<(DeadRow, DeadLetter)>> {
        Box::pin(async move { self.with_context("looking at a dead letter", self.inner.dead_letter(id).await) })
    }
    fn scheduled(&self, most: u32) -> InspectFuture<'_, Vec<ScheduledRow>> {
        Box::pin(async move { self.with_context("listing what is scheduled", self.inner.scheduled(most).await) })
    }
    fn scheduled_of<'a>(&'a self, ids: &'a [Uuid]) -> InspectFuture<'a, Vec<ScheduledRow>> {
        Box::pin(async move { self.with_context("looking for timers", self.inner.scheduled_of(ids).await) })
    }
    fn scheduled_for<'a>(&'a self, keys: &'a [String], most: u32) -> InspectFuture<'a, Vec<ScheduledRow>> {
        Box::pin(async move { self.with_context("looking for deadlines", self.inner.scheduled_for(keys, most).await) })
    }
    fn handled<'a>(&'a self, events: &'a [Uuid]) -> InspectFuture<'a, Vec<HandledRow>> {
        Box::pin(async move { self.with_context("asking what was handled", self.inner.handled(events).await) })
    }
    fn requests<'a>(&'a self, key: &'a str) -> InspectFuture<'a, Vec<RequestRow>> {
        Box::pin(async move { self.with_context("looking for a request", self.inner.requests(key).await) })
    }
    fn failed_attempts<'a>(&'a self, parked: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        Box::pin(async move { self.with_context("asking how attempts went", self.inner.failed_attempts(parked).await) })
    }
    fn recovered<'a>(&'a self, what: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        Box::pin(async move { self.with_context("asking how attempts went", self.inner.recovered(what).await) })
    }
    fn audit(&self, most: u32) -> InspectFuture<'_, Vec<AuditRow>> {
        Box::pin(async move { self.audit_of(&AuditFilter::default(), most).await })
    }
    fn audit_of<'a>(&'a self, filter: &'a AuditFilter, most: u32) -> InspectFuture<'a, Vec<AuditRow>> {
        Box::pin(async move { self.with_context("listing acts", self.inner.list_audit(filter, most).await) })
    }
    fn sagas<'a>(&'a self, filter: &'a SagaFilter, most: u32) -> InspectFuture<'a, Vec<SagaRow>> {
        Box::pin(async move { self.with_context("listing sagas", self.inner.list_sagas(filter, most).await) })
    }
    fn latest_sagas<'a>(&'a self, filter: &'a SagaFilter, most: u32) -> InspectFuture<'a, Vec<SagaRow>> {
        Box::pin(async move { self.with_context("listing sagas", self.inner.list_latest_sagas(filter, most).await) })
    }
    fn saga_ids(&self, first: Uuid, last: Uuid, most: u32) -> InspectFuture<'_, Vec<Uuid>> {
        Box::pin(async move { self.with_context("finding sagas", self.inner.find_sagas(first, last, most).await) })
    }
    fn saga(&self, id: Uuid) -> InspectFuture<'_, Option<Stored>> {
        Box::pin(async move { self.with_context("reading a saga", self.inner.show_saga(id).await) })
    }
    fn saga_log(&self, id: Uuid) -> InspectFuture<'_, Vec<LogRow>> {
        Box::pin(async move { self.with_context("reading the history of a saga", self.inner.list_saga_log(id).await) })
    }
    fn saga_definitions(&self) -> InspectFuture<'_, Vec<Outline>> {
        Box::pin(
            async move { self.with_context("listing definitions of sagas", self.inner.list_saga_definitions().await) },
        )
    }
    fn ask_deed<'a>(&'a self, act: &'a Act, saga: Uuid, deed: &'a SagaAction) -> InspectFuture<'a, i64> {
        Box::pin(async move { self.inner.ask_deed(act, saga, deed).await })
    }
    fn open_deeds(&self, saga: Uuid) -> InspectFuture<'_, Vec<OpenAction>> {
        Box::pin(async move { self.with_context("listing acts on a saga", self.inner.list_open_acts(saga).await) })
    }
    fn deed_outcome(&self, id: i64) -> InspectFuture<'_, Option<ActionOutcome>> {
        Box::pin(async move { self.with_context("asking what came of an act", self.inner.deed_outcome(id).await) })
    }
    fn settings<'a>(&'a self, prefix: &'a str) -> InspectFuture<'a, Vec<(String, i64)>> {
        let settings = self.inner.list_settings(prefix);
        Box::pin(async move { self.with_context("reading what processes say of themselves", settings.await) })
    }
    fn table_relays(&self) -> InspectFuture<'_, Vec<TableRelay>> {
        Box::pin(async move { self.with_context("asking who publishes other tables", self.inner.table_relays().await) })
    }
    fn doctor(&self) -> InspectFuture<'_, Vec<Finding>> {
        Box::pin(async move { Ok(self.inner.doctor().await) })
    }
    fn redrive<'a>(&'a self, act: &'a Act, filter: &'a Filter, how: Redrive) -> InspectFuture<'a, Acted> {
        Box::pin(async move {
            act.check("redriving dead letters")?;
            self.inner.redrive(act, filter, how).await
        })
    }
    fn discard<'a>(&'a self, act: &'a Act, filter: &'a Filter, dry: bool) -> InspectFuture<'a, Acted> {
        Box::pin(async move {
            let doing = "discarding dead letters";
            act.check(doing)?;
            self.with_context(doing, self.inner.discard(act, filter, dry).await)
        })
    }
    fn retry_now<'a>(&'a self, act: &'a Act, filter: &'a Filter, dry: bool) -> InspectFuture<'a, Acted> {
        Box::pin(async move {
            let doing = "making parked messages due";
            act.check(doing)?;
            self.with_context(doing, self.inner.retry_now(act, filter, dry).await)
        })
    }
    fn replay<'a>(&'a self, act: &'a Act, filter: &'a Filter, how: Replay) -> InspectFuture<'a, Acted> {
        Box::pin(async move {
            act.check("sending rows of the outbox again")?;
            self.inner.replay(act, filter, how).await
        })
    }
    fn erase<'a>(&'a self, act: &'a Act, key: &'a str, dry: bool) -> InspectFuture<'a, Acted> {
        Box::pin(async move {
            let doing = "erasing a key";
            act.check(doing)?;
            self.with_context(doing, self.inner.erase(act, key, dry).await)
        })
    }
    fn note<'a>(&'a self, act: &'a Act, name: &'a str, target: &'a str, outcome: &'a str) -> InspectFuture<'a, ()> {
        Box::pin(async move {
            let doing = "writing an act down";
            act.check(doing)?;
            self.with_context(doing, self.inner.note_alone(act, name, target, outcome).await)
        })
    }
}

impl Postgres {
    fn with_context<T>(&self, doing: &str, asked: Result<T, sqlx::Error>) -> Result<T, StoreError> {
        asked.map_err(|error| self.inner.failed(doing, error))
    }
}

impl Inner {
    /// The version of the tables; 0 where there are none.
    async fn version(&self) -> Result<i64, sqlx::Error> {
        let mut session = self.session().await?;
        let asked = self.sql.doctor_version.query().fetch_one(&mut *session).await;
        let code = |error: &sqlx::Error| error.as_database_error().and_then(|e| e.code()).map(Into::<String>::into);
        match asked {
            Err(error) if matches!(code(&error).as_deref(), Some("42P01" | "3F000")) => Ok(0),
            Err(error) => Err(error),
            Ok(row) => {
                session.done().await?;
                row.try_get("version")
            }
        }
    }

    /// Begins a transaction for operator queries.
    pub(crate) async fn inspection_session(&self) -> Result<Session, sqlx::Error> {
        let mut tx = self.begin().await?;
        tx.execute(self.sql.set_inspect_limits.text()).await?;
        Ok(Session::Within(tx))
    }

    /// Runs a read-only query and decodes its rows.
    pub(crate) async fn find<T: FromRow>(&self, query: PgQuery<'_>) -> Result<Vec<T>, sqlx::Error> {
        let mut session = self.inspection_session().await?;
        let rows = query.fetch_all(&mut *session).await?;
        session.done().await?;
        rows.iter().map(record::read).collect()
    }
}

type PgQuery<'q> = Query<'q, Db, PgArguments>;

/// Binds a filter as $1 to $9, and the most rows as $10.
fn filtered<'q>(query: PgQuery<'q>, filter: &'q Filter, most: u32) -> PgQuery<'q> {
    let words = |word: &'q Option<String>| word.as_deref().map(text);
    query
        .bind(filter.ids.as_deref())
        .bind(words(&filter.by))
        .bind(words(&filter.kind))
        .bind(words(&filter.topic))
        .bind(filter.key.as_deref().map(|key| record::key(key).into_owned()))
        .bind(words(&filter.class))
        .bind(words(&filter.event))
        .bind(filter.since)
        .bind(filter.until)
        .bind(i64::from(most))
}
