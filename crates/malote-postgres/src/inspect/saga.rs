//! Saga queries for operators. Actions are only requested here; a coordinator of the service applies them.

use crate::{
    Problem,
    error::unwritable,
    record::text,
    sql::{Query, Statement},
    store::{Inner, micros},
};
use malote_core::{
    StoreError, cut_reason,
    inspect::AuditInfo,
    saga::{ActionOutcome, Loaded, SagaAction, SagaCount, SagaFilter, Status, Stored},
};
use sqlx::Row;
use uuid::Uuid;

/// Binds a filter and a row limit to `list_sagas.sql`.
pub(super) fn filtered(statement: &Statement, filter: &SagaFilter, most: u32) -> Query {
    let statuses: Vec<&str> = filter.wanted().into_iter().map(Status::as_str).collect();
    let query = statement.query().bind(filter.definition.as_deref().map(text));
    let query = query.bind(filter.version.map(i64::from)).bind(statuses);
    let query = query.bind(micros(filter.older_than.unwrap_or_default()));
    query.bind(filter.step.as_deref().map(text)).bind(i64::from(most))
}

impl Inner {
    pub(super) async fn show_saga(&self, id: Uuid) -> Result<Option<Stored>, sqlx::Error> {
        match self.find(self.sql.show_saga.query().bind(id)).await?.pop() {
            Some(Loaded::Present(instance)) => Ok(Some(*instance)),
            _ => Ok(None),
        }
    }

    pub(super) async fn ask_deed(&self, act: &AuditInfo, saga: Uuid, deed: &SagaAction) -> Result<i64, StoreError> {
        let doing = || format!("requesting {} of saga {saga}", deed.as_str());
        let refused = |why: &'static str| Problem::Refused(why).while_doing(doing());
        act.check(&doing())?;
        let ask = async {
            let deed = serde_json::to_string(deed).map_err(unwritable)?;
            let query = self.sql.request_action.query().bind(saga).bind(deed);
            let query = query.bind(text(&act.actor)).bind(cut_reason(&act.reason));
            self.fetch_all(query).await?.first().map(|row| row.try_get("id")).transpose()
        };
        let number = ask.await.map_err(|error| self.failed(doing(), error))?;
        number.ok_or_else(|| refused("no such saga (finished sagas are eventually pruned)"))
    }

    pub(super) async fn deed_outcome(&self, id: i64) -> Result<Option<ActionOutcome>, sqlx::Error> {
        Ok(self.find(self.sql.load_action_outcome.query().bind(id)).await?.pop())
    }

    /// Definitions and versions of what has not ended.
    pub(crate) async fn sagas_under_way(&self) -> Result<Vec<(String, u32, u64)>, sqlx::Error> {
        let counts = self.sql.status_sagas.query().bind(Status::names(false)).bind(i64::MAX);
        Ok(SagaCount::by_version(self.find(counts).await?))
    }
}
