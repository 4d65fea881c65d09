//! The methods of [`Inspect`](crate::inspect::Inspect) that are the same for every [`Executor`](super::Executor).

/// The names that `operator_methods!` expects in scope. With `Outline` among them, cargo-semver-checks takes `ErasedSaga` for sealed.
pub mod prelude {
    pub use super::super::{Operator, Span};
    pub use crate::{
        delivery::DeadLetter,
        saga::{ActionOutcome, LogRow, OpenAction, SagaAction, SagaFilter, SagaRow, Stored},
        store::Query,
        store::inspect::{
            Acted, AuditFilter, AuditInfo, AuditRow, Backlog, DeadRow, FailedAttemptsRow, Filter, FlowRow, FlowStatus,
            HandledRow, InspectFuture, LookupField, OutboxRow, ParkedRow, PayloadRow, Redrive, Replay, RequestRow,
            RowKind, ScheduledRow, Status,
        },
    };
}

/// Expands to those methods, inside `impl Inspect`. They cannot be the trait's defaults, which other stores rely on.
#[doc(hidden)]
#[macro_export]
macro_rules! operator_methods {
    () => {
        $crate::operator_methods! { operator;
            backlogs() -> Vec<Backlog> = operator.fetch("reading backlogs", Query::new("status_backlogs"));
            flows() -> Vec<FlowStatus> = operator.fetch(
                "reading the status of flows", Query::new("status_flows").bind(Status::COUNTED.cast_signed() + 1));
            stuck_flows(most: u32) -> Vec<FlowRow> =
                operator.fetch("listing stuck flows", Query::new("list_stuck_flows").bind(most));

            outbox(filter: &'a Filter, most: u32) -> Vec<OutboxRow> = operator.page_outbox(filter, Span::ALL, most);
            newest(filter: &'a Filter, most: u32) -> Vec<OutboxRow> = operator.newest(filter, most);
            refused(positions: &'a [i64]) -> Vec<i64> = operator.refused(positions);
            payloads(positions: &'a [i64]) -> Vec<PayloadRow> =
                operator.fetch("reading payloads", Query::new("list_payloads").bind(positions));

            parked(filter: &'a Filter, most: u32) -> Vec<ParkedRow> = operator.parked(filter, most);
            dead(filter: &'a Filter, most: u32) -> Vec<DeadRow> = operator.dead_above(filter, 0, most);
            dead_above(filter: &'a Filter, above: i64, most: u32) -> Vec<DeadRow> = operator.dead_above(filter, above, most);
            latest_dead(filter: &'a Filter, most: u32) -> Vec<DeadRow> = operator.latest_dead(filter, most);
            dead_letter(id: i64) -> Option<(DeadRow, DeadLetter)> = operator.dead_letter(id);
            complete(rows: RowKind, named: LookupField, beginning: &'a str, most: u32) -> Vec<String> =
                operator.complete(rows, named, beginning, most);

            scheduled(most: u32) -> Vec<ScheduledRow> =
                operator.fetch("listing scheduled messages", Query::new("list_scheduled").bind(most));
            scheduled_of(ids: &'a [uuid::Uuid]) -> Vec<ScheduledRow> =
                operator.fetch("listing timers", Query::new("list_scheduled_by_id").bind(ids));
            scheduled_for(keys: &'a [String], most: u32) -> Vec<ScheduledRow> =
                operator.fetch("listing deadlines", Query::new("list_scheduled_by_key").bind(keys).bind(most));

            handled(events: &'a [uuid::Uuid]) -> Vec<HandledRow> =
                operator.fetch("reading the inbox", Query::new("list_handled").bind(events));
            requests(key: &'a str) -> Vec<RequestRow> =
                operator.fetch("looking up a request", Query::new("list_requests").bind(key));
            failed_attempts(parked: &'a [String]) -> Vec<FailedAttemptsRow> =
                operator.fetch("reading failed attempts", Query::new("list_failed_attempts").bind(parked));
            recovered(what: &'a [String]) -> Vec<FailedAttemptsRow> =
                operator.fetch("reading failed attempts", Query::new("list_recovered").bind(what));
            audit(most: u32) -> Vec<AuditRow> =
                async move { operator.page_audit(&AuditFilter::default(), None, most).await };
            audit_of(filter: &'a AuditFilter, most: u32) -> Vec<AuditRow> = operator.page_audit(filter, None, most);

            sagas(filter: &'a SagaFilter, most: u32) -> Vec<SagaRow> =
                operator.fetch("listing sagas", Query::of_sagas("list_sagas", filter, most));
            latest_sagas(filter: &'a SagaFilter, most: u32) -> Vec<SagaRow> =
                operator.fetch("listing sagas", Query::of_sagas("list_sagas", filter, most).descending());
            saga_ids(first: uuid::Uuid, last: uuid::Uuid, most: u32) -> Vec<uuid::Uuid> =
                operator.column("finding sagas", "id", Query::new("find_sagas").bind(first).bind(last).bind(most));
            saga(id: uuid::Uuid) -> Option<Stored> = operator.saga(id);
            saga_log(id: uuid::Uuid) -> Vec<LogRow> =
                operator.fetch("reading the history of a saga", Query::new("list_saga_log").bind(id));
            saga_definitions() -> Vec<$crate::saga::Outline> =
                operator.fetch("listing saga definitions", Query::new("list_saga_definitions"));
            ask_deed(act: &'a AuditInfo, saga: uuid::Uuid, deed: &'a SagaAction) -> i64 =
                operator.request_action(act, saga, deed);
            open_deeds(saga: uuid::Uuid) -> Vec<OpenAction> =
                operator.fetch("listing saga actions", Query::new("list_open_acts").bind(saga));
            deed_outcome(id: i64) -> Option<ActionOutcome> =
                async move { Ok(operator.action_outcomes(&[id]).await?.pop().map(|request| request.outcome)) };

            redrive(act: &'a AuditInfo, filter: &'a Filter, how: Redrive) -> Acted = operator.redrive(act, filter, how);
            discard(act: &'a AuditInfo, filter: &'a Filter, dry: bool) -> Acted = operator.discard(act, filter, dry);
            retry_now(act: &'a AuditInfo, filter: &'a Filter, dry: bool) -> Acted = operator.retry_now(act, filter, dry);
            replay(act: &'a AuditInfo, filter: &'a Filter, how: Replay) -> Acted = operator.replay(act, filter, how);
            erase(act: &'a AuditInfo, key: &'a str, dry: bool) -> Acted = operator.erase(act, key, dry);
            note(act: &'a AuditInfo, name: &'a str, target: &'a str, outcome: &'a str) -> () =
                operator.note(act, name, target, outcome);
        }
    };
    ($operator:ident; $($name:ident($($argument:ident: $type:ty),*) -> $result:ty = $future:expr;)+) => {
        $(fn $name<'a>(&'a self, $($argument: $type),*) -> InspectFuture<'a, $result> {
            let $operator = Operator::new(self);
            Box::pin($future)
        })+
    };
}
