//! Deletes expired rows in bounded batches.

use super::{
    Sqlite, WriterKind, dead_letters, failed, record,
    relay::{millis, seconds},
    saga,
};
use malote_core::{Prune, Pruned, RetentionStore, StoreError};
use std::time::Duration;

/// The statements that delete and count the rows that one file selects.
struct PruneStatements {
    go: &'static str,
    count: &'static str,
}

macro_rules! statements {
    ($file:literal, $table:literal, $row:literal) => {
        PruneStatements {
            go: concat!("DELETE FROM ", $table, " WHERE ", $row, " IN (", include_str!($file), ")"),
            count: concat!("SELECT count(*) FROM (", include_str!($file), ")"),
        }
    };
}

fn statements(what: Prune) -> Result<PruneStatements, StoreError> {
    Ok(match what {
        Prune::Inbox(_) => statements!("../../sql/prune_inbox.sql", "malote_inbox", "(consumer, event_id, day)"),
        Prune::Answers(_) => statements!("../../sql/prune_responses.sql", "malote_idempotency", "rowid"),
        Prune::Dead(_) => statements!("../../sql/prune_dead.sql", "malote_dead", "id"),
        Prune::Audit(_) => statements!("../../sql/prune_audit.sql", "malote_audit", "id"),
        Prune::Sagas(_) => statements!("../../sql/prune_sagas.sql", "malote_saga", "id"),
        Prune::Tombstones(_) => statements!("../../sql/prune_tombstones.sql", "malote_saga", "id"),
        Prune::Operations(_) => statements!("../../sql/prune_operations.sql", "malote_operation", "(consumer, id)"),
        Prune::Flows(_) => statements!("../../sql/prune_flows.sql", "malote_flow", "rowid"),
        Prune::Recovered(_) => {
            statements!("../../sql/prune_recovered.sql", "malote_recovered", "(what, consumer)")
        }
        other => return Err(unknown(other)),
    })
}

fn unknown(what: Prune) -> StoreError {
    let source = "this version of the store has no such rows".into();
    StoreError { doing: format!("removing old rows of {}", what.name()), class: malote_core::Class::Final, source }
}

impl RetentionStore for Sqlite {
    async fn prune(&self, what: Prune, most: u32, dry: bool) -> Result<Pruned, StoreError> {
        let doing = || format!("removing old rows of {}", what.name());
        let statements = statements(what)?;
        let keep = millis(what.keep());
        if dry {
            let count: i64 = sqlx::query_scalar(statements.count)
                .bind(keep)
                .bind(i64::from(most).saturating_add(1))
                .fetch_one(&self.0.readers)
                .await
                .map_err(failed(doing()))?;
            let count = count.unsigned_abs();
            return Ok(Pruned { rows: count.min(u64::from(most)), more: count > u64::from(most) });
        }
        let mut tx = self.lock(WriterKind::Task).await?;
        if matches!(what, Prune::Tombstones(_)) {
            saga::forget_origins(&mut tx, keep, most).await?;
        }
        let rows = match what {
            Prune::Dead(_) => dead_letters::prune(&mut tx, keep, most).await?,
            Prune::Sagas(_) => saga::leave_tombstones(&mut tx, keep, most).await?,
            _ => {
                let go = sqlx::query(statements.go).bind(keep).bind(i64::from(most));
                go.execute(&mut *tx).await.map_err(failed(doing()))?.rows_affected()
            }
        };
        if rows > 0 && matches!(what, Prune::Inbox(_)) {
            let save = sqlx::query(include_str!("../../sql/save_inbox_pruned.sql")).bind(keep);
            save.execute(&mut *tx).await.map_err(failed(doing()))?;
        }
        tx.commit(&doing(), || ()).await?;
        Ok(Pruned { rows, more: rows >= u64::from(most) && most > 0 })
    }

    async fn keep_backlog(&self, consumer: &str, messages: u64, oldest: Duration) -> Result<(), StoreError> {
        let doing = "recording backlogs";
        let keep = || {
            let keep = sqlx::query(include_str!("../../sql/save_backlog.sql")).bind(record::text(consumer));
            keep.bind(messages.cast_signed()).bind(millis(oldest))
        };
        self.write(WriterKind::Task, doing, keep).await.map(drop)
    }

    async fn keep_replayable(&self, young: Duration) -> Result<(), StoreError> {
        let doing = "recording the deduplication window";
        let keep = || sqlx::query(include_str!("../../sql/save_replay_limit.sql")).bind(seconds(young));
        self.write(WriterKind::Task, doing, keep).await.map(drop)
    }
}
