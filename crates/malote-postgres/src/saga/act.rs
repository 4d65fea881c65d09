//! Operators' actions on saga instances, and their outcomes.

use crate::{Tx, sql::record, store::Inner};
use malote_core::{
    cut_reason,
    saga::{ActionOutcome, RequestedAction},
};
use sqlx::Row;

impl Inner {
    pub(super) async fn open_acts(&self, after: i64, most: u32) -> Result<Vec<i64>, sqlx::Error> {
        let rows = self.fetch_all(self.sql.poll_open_actions.query().bind(after).bind(i64::from(most))).await?;
        rows.iter().map(|row| row.try_get("id")).collect()
    }

    pub(super) async fn take_act(&self, tx: &mut Tx, id: i64) -> Result<Option<RequestedAction>, sqlx::Error> {
        let row = self.sql.claim_action.query().bind(id).fetch_optional(&mut **tx).await?;
        row.map(|row| record::read(&row)).transpose()
    }

    pub(super) async fn answer_act(
        &self,
        tx: &mut Tx,
        asked: &RequestedAction,
        outcome: &ActionOutcome,
    ) -> Result<(), sqlx::Error> {
        let query =
            self.sql.store_action_outcome.query().bind(asked.id).bind(cut_reason(&outcome.says)).bind(outcome.denied);
        query.execute(&mut **tx).await?;
        let came = cut_reason(&outcome.to_string());
        self.note(tx, &asked.act, &asked.name(), &asked.target(), &came).await
    }
}
