//! Operator queries and actions. Queries block no writer; actions take the write lock in short steps.

mod acts;
pub(super) mod doctor;
mod letters;
mod list;
mod redrive;
mod replay;
mod saga;
mod status;

pub(super) use acts::{end, note};
pub(super) use saga::sagas_under_way;

use super::{Sqlite, dead_letters, failed, migrate, saga::load, settings};
use malote_core::{
    DeadLetter,
    inspect::{
        Acted, AuditFilter, AuditInfo, AuditRow, Backlog, DeadRow, FailedAttemptsRow, Filter, Finding, FlowRow,
        FlowStatus, HandledRow, Inspect, InspectFuture, LookupField, OutboxRow, ParkedRow, PayloadRow, Redrive,
        RelayStatus, Replay, RequestRow, RowKind, ScheduledRow, Status, UnhandledType,
    },
    internal::InternalStore,
    saga::{ActionOutcome, Loaded, LogRow, OpenAction, Outline, SagaAction, SagaFilter, SagaRow, Stored},
};
use serde_json::json;
use sqlx::query;
use status::COUNTED;
use uuid::Uuid;

impl Inspect for Sqlite {
    fn internal(&self) -> Option<&dyn InternalStore> {
        Some(self)
    }
    fn tables(&self) -> InspectFuture<'_, (i64, i64)> {
        Box::pin(async move {
            let doing = "checking for malote's tables";
            let mut reader = self.reader(doing).await?;
            Ok((status::version(&mut reader).await.map_err(failed(doing))?, migrate::KNOWN))
        })
    }
    fn status(&self) -> InspectFuture<'_, Status> {
        Box::pin(status::status(self))
    }
    fn relays(&self) -> InspectFuture<'_, Vec<RelayStatus>> {
        Box::pin(status::relays(self))
    }
    fn backlogs(&self) -> InspectFuture<'_, Vec<Backlog>> {
        let rows = query(include_str!("../../../sql/status_backlogs.sql"));
        Box::pin(self.find("reading backlogs", rows))
    }
    fn flows(&self) -> InspectFuture<'_, Vec<FlowStatus>> {
        let rows = query(include_str!("../../../sql/status_flows.sql")).bind(COUNTED + 1);
        Box::pin(self.find("reading the status of flows", rows))
    }
    fn stuck_flows(&self, most: u32) -> InspectFuture<'_, Vec<FlowRow>> {
        let rows = query(include_str!("../../../sql/list_stuck_flows.sql")).bind(most);
        Box::pin(self.find("listing stuck flows", rows))
    }
    fn outbox<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<OutboxRow>> {
        Box::pin(list::outbox(self, filter, 0, most))
    }
    fn newest<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<OutboxRow>> {
        Box::pin(list::newest(self, filter, most))
    }
    fn refused<'a>(&'a self, positions: &'a [i64]) -> InspectFuture<'a, Vec<i64>> {
        Box::pin(list::refused(self, positions))
    }
    fn payloads<'a>(&'a self, positions: &'a [i64]) -> InspectFuture<'a, Vec<PayloadRow>> {
        let rows = query(include_str!("../../../sql/list_payloads.sql")).bind(json!(positions).to_string());
        Box::pin(self.find("reading payloads", rows))
    }
    fn parked<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<ParkedRow>> {
        Box::pin(list::parked(self, filter, most))
    }
    fn unhandled(&self) -> InspectFuture<'_, Vec<UnhandledType>> {
        let rows = query(include_str!("../../../sql/list_unhandled.sql")).bind(COUNTED + 1);
        let rows = self.find("listing unhandled messages", rows);
        Box::pin(self.cached_if_empty(&self.0.poll_cache.types, String::new(), rows))
    }
    fn dead<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        Box::pin(list::dead(self, filter, 0, most))
    }
    fn dead_above<'a>(&'a self, filter: &'a Filter, above: i64, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        Box::pin(list::dead(self, filter, above, most))
    }
    fn latest_dead<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        Box::pin(list::latest_dead(self, filter, most))
    }
    fn complete<'a>(
        &'a self,
        rows: RowKind,
        named: LookupField,
        beginning: &'a str,
        most: u32,
    ) -> InspectFuture<'a, Vec<String>> {
        Box::pin(list::complete(self, rows.by(named), beginning, most))
    }
    fn dead_letter(&self, id: i64) -> InspectFuture<'_, Option<(DeadRow, DeadLetter)>> {
        Box::pin(async move {
            let only = Filter { ids: Some(vec![id]), ..Filter::default() };
            let Some(row) = list::dead(self, &only, 0, 1).await?.pop() else { return Ok(None) };
            let mut reader = self.reader("reading a dead letter").await?;
            Ok(dead_letters::letter(&mut reader, id).await?.map(|letter| (row, letter.dead)))
        })
    }
    fn scheduled(&self, most: u32) -> InspectFuture<'_, Vec<ScheduledRow>> {
        let rows = query(include_str!("../../../sql/list_scheduled.sql")).bind(most);
        Box::pin(self.find("listing scheduled messages", rows))
    }
    fn scheduled_of<'a>(&'a self, ids: &'a [Uuid]) -> InspectFuture<'a, Vec<ScheduledRow>> {
        let rows = query(include_str!("../../../sql/list_scheduled_by_id.sql")).bind(json!(ids).to_string());
        Box::pin(self.find("listing timers", rows))
    }
    fn scheduled_for<'a>(&'a self, keys: &'a [String], most: u32) -> InspectFuture<'a, Vec<ScheduledRow>> {
        let rows = query(include_str!("../../../sql/list_scheduled_by_key.sql")).bind(json!(keys).to_string());
        Box::pin(self.find("listing deadlines", rows.bind(most)))
    }
    fn handled<'a>(&'a self, events: &'a [Uuid]) -> InspectFuture<'a, Vec<HandledRow>> {
        let rows = query(include_str!("../../../sql/list_handled.sql")).bind(json!(events).to_string());
        Box::pin(self.find("reading the inbox", rows))
    }
    fn requests<'a>(&'a self, key: &'a str) -> InspectFuture<'a, Vec<RequestRow>> {
        let rows = query(include_str!("../../../sql/list_requests.sql")).bind(key);
        Box::pin(self.find("looking up a request", rows))
    }
    fn failed_attempts<'a>(&'a self, parked: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        let rows = query(include_str!("../../../sql/list_failed_attempts.sql")).bind(json!(parked).to_string());
        Box::pin(self.find("reading failed attempts", rows))
    }
    fn recovered<'a>(&'a self, what: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        let rows = query(include_str!("../../../sql/list_recovered.sql")).bind(json!(what).to_string());
        Box::pin(self.find("reading failed attempts", rows))
    }
    fn audit(&self, most: u32) -> InspectFuture<'_, Vec<AuditRow>> {
        Box::pin(async move { list::audit(self, &AuditFilter::default(), most).await })
    }
    fn audit_of<'a>(&'a self, filter: &'a AuditFilter, most: u32) -> InspectFuture<'a, Vec<AuditRow>> {
        Box::pin(list::audit(self, filter, most))
    }
    fn sagas<'a>(&'a self, filter: &'a SagaFilter, most: u32) -> InspectFuture<'a, Vec<SagaRow>> {
        Box::pin(saga::sagas(self, filter, most))
    }
    fn latest_sagas<'a>(&'a self, filter: &'a SagaFilter, most: u32) -> InspectFuture<'a, Vec<SagaRow>> {
        Box::pin(saga::latest_sagas(self, filter, most))
    }
    fn saga_ids(&self, first: Uuid, last: Uuid, most: u32) -> InspectFuture<'_, Vec<Uuid>> {
        Box::pin(saga::ids(self, first, last, most))
    }
    fn saga(&self, id: Uuid) -> InspectFuture<'_, Option<Stored>> {
        Box::pin(async move {
            match load(&mut *self.reader("reading a saga").await?, id).await? {
                Loaded::Present(instance) => Ok(Some(*instance)),
                Loaded::Absent | Loaded::Tombstone(_) => Ok(None),
            }
        })
    }
    fn saga_log(&self, id: Uuid) -> InspectFuture<'_, Vec<LogRow>> {
        let rows = query(include_str!("../../../sql/list_saga_log.sql")).bind(id.to_string());
        Box::pin(self.find("reading the history of a saga", rows))
    }
    fn saga_definitions(&self) -> InspectFuture<'_, Vec<Outline>> {
        let rows = query(include_str!("../../../sql/list_saga_definitions.sql"));
        Box::pin(self.find("listing saga definitions", rows))
    }
    fn ask_deed<'a>(&'a self, act: &'a AuditInfo, saga: Uuid, deed: &'a SagaAction) -> InspectFuture<'a, i64> {
        Box::pin(saga::ask(self, act, saga, deed))
    }
    fn open_deeds(&self, saga: Uuid) -> InspectFuture<'_, Vec<OpenAction>> {
        let rows = query(include_str!("../../../sql/list_open_acts.sql")).bind(saga.to_string());
        Box::pin(self.find("listing saga actions", rows))
    }
    fn deed_outcome(&self, id: i64) -> InspectFuture<'_, Option<ActionOutcome>> {
        let rows = query(include_str!("../../../sql/load_action_outcome.sql")).bind(id);
        Box::pin(async move { Ok(self.find("reading the outcome of an action", rows).await?.pop()) })
    }
    fn settings<'a>(&'a self, prefix: &'a str) -> InspectFuture<'a, Vec<(String, i64)>> {
        Box::pin(settings::list(self, prefix))
    }
    fn doctor(&self) -> InspectFuture<'_, Vec<Finding>> {
        Box::pin(doctor::doctor(self))
    }
    fn redrive<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, how: Redrive) -> InspectFuture<'a, Acted> {
        Box::pin(redrive::redrive(self, act, filter, how))
    }
    fn discard<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, dry: bool) -> InspectFuture<'a, Acted> {
        Box::pin(acts::discard(self, act, filter, dry))
    }
    fn retry_now<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, dry: bool) -> InspectFuture<'a, Acted> {
        Box::pin(acts::retry_now(self, act, filter, dry))
    }
    fn replay<'a>(&'a self, act: &'a AuditInfo, filter: &'a Filter, how: Replay) -> InspectFuture<'a, Acted> {
        Box::pin(replay::replay(self, act, filter, how))
    }
    fn erase<'a>(&'a self, act: &'a AuditInfo, key: &'a str, dry: bool) -> InspectFuture<'a, Acted> {
        Box::pin(acts::erase(self, act, key, dry))
    }
    fn note<'a>(
        &'a self,
        act: &'a AuditInfo,
        name: &'a str,
        target: &'a str,
        outcome: &'a str,
    ) -> InspectFuture<'a, ()> {
        Box::pin(acts::note_alone(self, act, name, target, outcome))
    }
}
