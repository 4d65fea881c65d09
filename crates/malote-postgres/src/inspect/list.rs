//! Rows, chosen by a filter.

use super::filtered;
use crate::{record::text, sql::Statement, store::Inner};
use malote_core::{
    DeadLetter,
    inspect::{AuditFilter, AuditRow, DeadRow, Filter, Letter, OutboxRow, ParkedRow},
};
use sqlx::Row;

impl Inner {
    /// Rows above a position.
    pub(super) async fn list_outbox(
        &self,
        filter: &Filter,
        above: i64,
        most: u32,
    ) -> Result<Vec<OutboxRow>, sqlx::Error> {
        self.list_outbox_by(&self.sql.list_outbox, filter, above, most).await
    }

    /// The latest rows, the last one first.
    pub(super) async fn list_newest(&self, filter: &Filter, most: u32) -> Result<Vec<OutboxRow>, sqlx::Error> {
        let backwards = self.sql.list_outbox.with(&[("ORDER BY o.seq", "ORDER BY o.seq DESC")]);
        self.list_outbox_by(&backwards, filter, 0, most).await
    }

    async fn list_outbox_by(
        &self,
        statement: &Statement,
        filter: &Filter,
        above: i64,
        most: u32,
    ) -> Result<Vec<OutboxRow>, sqlx::Error> {
        self.find(filtered(statement.query(), filter, most).bind(filter.pending).bind(above)).await
    }

    pub(super) async fn list_refused(&self, positions: &[i64]) -> Result<Vec<i64>, sqlx::Error> {
        let mut session = self.inspection_session().await?;
        let rows = self.sql.list_refused.query().bind(positions).fetch_all(&mut *session).await?;
        session.done().await?;
        rows.iter().map(|row| row.try_get("seq")).collect()
    }

    pub(super) async fn list_parked(&self, filter: &Filter, most: u32) -> Result<Vec<ParkedRow>, sqlx::Error> {
        self.find(filtered(self.sql.list_parked.query(), filter, most)).await
    }

    /// Those with a number above this one.
    pub(super) async fn list_dead(&self, filter: &Filter, above: i64, most: u32) -> Result<Vec<DeadRow>, sqlx::Error> {
        self.find(filtered(self.sql.list_dead.query(), filter, most).bind(above)).await
    }

    /// The latest ones, the last one first.
    pub(super) async fn list_latest_dead(&self, filter: &Filter, most: u32) -> Result<Vec<DeadRow>, sqlx::Error> {
        let backwards = self.sql.list_dead.with(&[("ORDER BY d.id", "ORDER BY d.id DESC")]);
        self.find(filtered(backwards.query(), filter, most).bind(0_i64)).await
    }

    /// What begins with a text, of the names that `of` stands for in the statement.
    pub(super) async fn complete(&self, of: &str, beginning: &str, most: u32) -> Result<Vec<String>, sqlx::Error> {
        let mut session = self.inspection_session().await?;
        let query = self.sql.complete_names.query().bind(of).bind(text(beginning)).bind(i64::from(most));
        let rows = query.fetch_all(&mut *session).await?;
        session.done().await?;
        rows.iter().map(|row| row.try_get("name")).collect()
    }

    pub(super) async fn dead_letter(&self, id: i64) -> Result<Option<(DeadRow, DeadLetter)>, sqlx::Error> {
        let filter = Filter { ids: Some(vec![id]), ..Filter::default() };
        let Some(row) = self.list_dead(&filter, 0, 1).await?.pop() else { return Ok(None) };
        let letter: Option<Letter> = self.find(self.sql.load_dead_letter.query().bind(id)).await?.pop();
        Ok(letter.map(|letter| (row, letter.dead)))
    }

    pub(super) async fn list_audit(&self, filter: &AuditFilter, most: u32) -> Result<Vec<AuditRow>, sqlx::Error> {
        let words = |word: &Option<String>| word.as_deref().map(text);
        let query = self.sql.list_audit.query().bind(i64::from(most));
        let query = query.bind(words(&filter.actor)).bind(words(&filter.act)).bind(filter.since).bind(filter.until);
        self.find(query.bind(words(&filter.key)).bind(filter.key_hash())).await
    }
}
