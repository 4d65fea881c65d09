//! Lists sagas, and requests actions on them. A coordinator of the service applies and audits each request.

use super::{Extent, Operator};
use crate::{
    failure::{Class, cut_reason},
    port::{AuditInfo, Columns, FromRow, StoreError, Unreadable},
    saga::{ActionOutcome, Loaded, SagaAction, SagaFilter, SagaRow, Stored},
    store::Query,
};
use chrono::{DateTime, Utc};
use serde_json::{Value, json};
use std::collections::HashSet;
use uuid::Uuid;

/// A range of sagas. The default has all.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SagaSpan {
    /// The id after which it begins.
    pub after: Option<Uuid>,
    /// Excludes sagas that changed later, by the database's clock. [`SagaFilter::older_than`] counts back from it.
    pub changed_by: Option<DateTime<Utc>>,
}

/// A saga in a page.
#[derive(Clone, Debug)]
pub struct PagedSaga {
    /// Its row in a list.
    pub row: SagaRow,
    /// The instance.
    pub instance: Stored,
    /// Whether an action on it is pending.
    pub pending: bool,
}

impl FromRow for PagedSaga {
    fn from_row(columns: &dyn Columns) -> Result<Self, Unreadable> {
        let Loaded::Present(instance) = Loaded::from_row(columns)? else { return Err("the saga was removed".into()) };
        let mut row = SagaRow::from_row(columns)?;
        row.reason = columns.get::<Option<String>>("undo_failure")?.or(row.reason);
        Ok(Self { row, instance: *instance, pending: columns.get("pending")? })
    }
}

/// A request for an action on a saga.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SagaRequest {
    /// The saga.
    pub saga: Uuid,
    /// The request's id.
    pub id: i64,
}

impl FromRow for SagaRequest {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { saga: row.get("saga")?, id: row.get("id")? })
    }
}

/// A request that a coordinator has applied or denied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FinishedRequest {
    /// The request's id.
    pub id: i64,
    /// Its outcome.
    pub outcome: ActionOutcome,
}

impl FromRow for FinishedRequest {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { id: row.get("id")?, outcome: ActionOutcome::from_row(row)? })
    }
}

impl Query {
    /// Binds a saga filter as `$1` to `$5`, and the limit as `$6`.
    pub fn of_sagas(name: &'static str, filter: &SagaFilter, limit: u32) -> Self {
        let statuses: Vec<String> = filter.wanted().into_iter().map(|status| status.as_str().to_owned()).collect();
        let query = Self::new(name).bind(filter.definition.as_ref()).bind(filter.version).bind(statuses);
        query.bind(filter.older_than.unwrap_or_default()).bind(filter.step.as_ref()).bind(limit)
    }
}

fn page(filter: &SagaFilter, span: SagaSpan, limit: u32) -> Query {
    // an inclusive bound needs no NULL, which would keep the statement off the index
    match span.after.map_or(Some(0), |after| after.as_u128().checked_add(1)) {
        Some(first) => Query::of_sagas("page_sagas", filter, limit).bind(Uuid::from_u128(first)),
        None => Query::of_sagas("page_sagas", filter, 0).bind(Uuid::max()),
    }
    .bind(span.changed_by)
}

fn encode(action: &SagaAction, doing: &str) -> Result<String, StoreError> {
    serde_json::to_string(action).map_err(|error| StoreError {
        doing: doing.to_owned(),
        class: Class::Final,
        source: error.into(),
    })
}

impl Operator<'_> {
    /// Counts sagas.
    pub async fn count_sagas(self, filter: &SagaFilter, span: SagaSpan) -> Result<u64, StoreError> {
        Ok(self.extent("counting sagas", page(filter, span, u32::MAX).aggregate(Extent::COUNT)).await?.count)
    }

    /// Returns sagas by id.
    pub async fn page_sagas(
        self,
        filter: &SagaFilter,
        span: SagaSpan,
        limit: u32,
    ) -> Result<Vec<PagedSaga>, StoreError> {
        self.fetch("listing sagas", page(filter, span, limit)).await
    }

    /// Returns a saga, unless only its tombstone is left.
    pub async fn saga(self, id: Uuid) -> Result<Option<Stored>, StoreError> {
        match self.fetch::<Loaded>("reading a saga", Query::new("show_saga").bind(id)).await?.pop() {
            Some(Loaded::Present(instance)) => Ok(Some(*instance)),
            _ => Ok(None),
        }
    }

    /// Requests an action even if an equal one is pending, and returns the request's id.
    pub async fn request_action(self, audit: &AuditInfo, saga: Uuid, action: &SagaAction) -> Result<i64, StoreError> {
        let doing = format!("requesting {} of saga {saga}", action.as_str());
        let insert = Query::new("request_action").bind(saga).bind(encode(action, &doing)?);
        let mut tx = self.begin(audit, &doing).await?;
        let id = tx.column::<i64>("id", insert.bind(&audit.actor).bind(cut_reason(&audit.reason))).await?.pop();
        tx.commit().await?;
        let source = "no such saga (finished sagas are eventually pruned)".into();
        id.ok_or(StoreError { doing, class: Class::Final, source })
    }

    /// Requests actions. An equal pending request is returned instead of repeated, and unknown sagas are omitted.
    pub async fn request_batch(
        self,
        audit: &AuditInfo,
        actions: &[(Uuid, SagaAction)],
    ) -> Result<Vec<SagaRequest>, StoreError> {
        let doing = "requesting saga actions";
        let (mut rows, mut distinct) = (Vec::new(), HashSet::new());
        for (saga, action) in actions {
            let deed = encode(action, doing)?;
            if distinct.insert((*saga, deed.clone())) {
                rows.push(json!({ "saga": saga.to_string(), "deed": deed }));
            }
        }
        let rows = Value::from(rows).to_string();
        let mut tx = self.begin(audit, doing).await?;
        tx.execute(Query::new("lock_action_requests")).await?;
        tx.execute(Query::new("request_actions").bind(&rows).bind(&audit.actor).bind(cut_reason(&audit.reason)))
            .await?;
        let requests = tx.fetch(Query::new("find_action_requests").bind(rows)).await?;
        tx.commit().await?;
        Ok(requests)
    }

    /// Returns those of these requests that are finished.
    pub async fn action_outcomes(self, ids: &[i64]) -> Result<Vec<FinishedRequest>, StoreError> {
        self.fetch("reading the outcomes of actions", Query::new("list_action_outcomes").bind(ids)).await
    }
}
