//! Rows, chosen by a filter.

use crate::store::Inner;
use malote_core::{
    DeadLetter,
    inspect::{DeadRow, Filter, Letter, OutboxRow},
};

impl Inner {
    /// Outbox rows above a position.
    pub(super) async fn list_outbox(
        &self,
        filter: &Filter,
        above: i64,
        most: u32,
    ) -> Result<Vec<OutboxRow>, sqlx::Error> {
        self.find(self.filtered(&self.sql.list_outbox, filter, most).bind(filter.pending).bind(above)).await
    }

    pub(super) async fn list_refused(&self, positions: &[i64]) -> Result<Vec<i64>, sqlx::Error> {
        self.find_column("seq", self.sql.list_refused.query().bind(positions)).await
    }

    /// Dead letters with an id above this one.
    pub(super) async fn list_dead(&self, filter: &Filter, above: i64, most: u32) -> Result<Vec<DeadRow>, sqlx::Error> {
        self.find(self.filtered(&self.sql.list_dead, filter, most).bind(above)).await
    }

    pub(super) async fn dead_letter(&self, id: i64) -> Result<Option<(DeadRow, DeadLetter)>, sqlx::Error> {
        let filter = Filter { ids: Some(vec![id]), ..Filter::default() };
        let Some(row) = self.list_dead(&filter, 0, 1).await?.pop() else { return Ok(None) };
        let letter: Option<Letter> = self.find(self.sql.load_dead_letter.query().bind(id)).await?.pop();
        Ok(letter.map(|letter| (row, letter.dead)))
    }
}
