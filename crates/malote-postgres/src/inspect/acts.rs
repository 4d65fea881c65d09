//! Operator actions. Each writes its audit entry in the same transaction.

use crate::{pool::Session, record::text, store::Inner};
use malote_core::inspect::{Acted, AuditInfo, Filter, hidden_key};
use sqlx::{PgConnection, Row};
use std::iter;

/// The maximum number of dead letters or messages of one action.
pub(super) const MAX_ROWS: u32 = 1_000_000;

impl Inner {
    /// Writes an audit entry in the action's transaction.
    pub(crate) async fn note(
        &self,
        connection: &mut PgConnection,
        act: &AuditInfo,
        name: &str,
        target: &str,
        outcome: &str,
    ) -> Result<(), sqlx::Error> {
        let query = self.sql.insert_audit.query().bind(text(&act.actor)).bind(name).bind(text(target));
        query.bind(text(&act.reason)).bind(text(outcome)).execute(connection).await.map(drop)
    }

    /// Writes the audit entry of an action that spanned several transactions.
    pub(super) async fn note_alone(
        &self,
        act: &AuditInfo,
        name: &str,
        target: &str,
        outcome: &str,
    ) -> Result<(), sqlx::Error> {
        let mut tx = self.begin().await?;
        self.note(&mut tx, act, name, target, outcome).await?;
        tx.commit().await
    }

    pub(super) async fn discard(&self, act: &AuditInfo, filter: &Filter, dry: bool) -> Result<Acted, sqlx::Error> {
        let mut done = 0;
        for row in self.list_dead(filter, 0, MAX_ROWS).await? {
            let mut tx = self.begin().await?;
            if let Some(letter) = self.letter(&mut tx, row.id).await? {
                self.discard_dead(&mut tx, &letter).await?;
                if let Some(consumer) = letter.dead.by.consumer() {
                    self.keep_failed_attempts(&mut tx, consumer, iter::once(letter.dead.failed_attempts())).await?;
                }
                self.note(&mut tx, act, "discard", &letter.target(), "discarded").await?;
                done += 1;
            }
            end(tx, dry).await?;
        }
        Ok(Acted { done, refused: Vec::new() })
    }

    pub(super) async fn retry_now(&self, act: &AuditInfo, filter: &Filter, dry: bool) -> Result<Acted, sqlx::Error> {
        let mut tx = self.begin().await?;
        let rows = self.filtered(&self.sql.list_parked, filter, MAX_ROWS).fetch_all(&mut *tx).await?;
        let numbers = rows.iter().map(|row| row.try_get("n")).collect::<Result<Vec<i64>, _>>()?;
        let done = self.sql.retry_now.query().bind(numbers).execute(&mut *tx).await?.rows_affected();
        self.note(&mut tx, act, "retry", &filter.target("parked messages"), &Acted::due_now(done)).await?;
        end(tx, dry).await?;
        Ok(Acted { done, refused: Vec::new() })
    }

    pub(super) async fn erase(&self, act: &AuditInfo, key: &str, dry: bool) -> Result<Acted, sqlx::Error> {
        let lane = self.defaults.encoding.key(key);
        let mut tx = self.begin().await?;
        self.sql.lock_key_lanes.query().bind(&*lane).execute(&mut *tx).await?;
        let parked: i64 = self.sql.erase_parked.query().bind(&*lane).fetch_one(&mut *tx).await?.try_get("rows")?;
        let parked = parked.max(0).cast_unsigned();
        let dead = self
            .sql
            .erase_dead
            .query()
            .bind(&*lane)
            .bind(text(key).into_bytes())
            .execute(&mut *tx)
            .await?
            .rows_affected();
        self.sql.erase_recovered.query().bind(&*lane).execute(&mut *tx).await?;
        self.sql.erase_flows.query().bind(&*lane).execute(&mut *tx).await?;
        self.sql.erase_lanes.query().bind(&*lane).execute(&mut *tx).await?;
        self.note(&mut tx, act, "erase", &hidden_key(key), &Acted::erased(dead, parked)).await?;
        end(tx, dry).await?;
        Ok(Acted { done: dead + parked, refused: Vec::new() })
    }
}

/// Commits an action, or rolls back a dry run.
pub(crate) async fn end(tx: Session, dry: bool) -> Result<(), sqlx::Error> {
    if dry { tx.rollback().await } else { tx.commit().await }
}
