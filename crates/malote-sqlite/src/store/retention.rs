//! Deletes expired rows in bounded batches.

use super::{
    Sqlite, WriterKind, dead_letters, failed, record,
    relay::{millis, seconds},
    saga,
};
use crate::sql;
use malote_core::{Prune, Pruned, RetentionStore, StoreError};
use sqlx::AssertSqlSafe;
use std::time::Duration;

/// The statements that delete and count the rows that one query selects.
struct PruneStatements {
    go: AssertSqlSafe<String>,
    count: AssertSqlSafe<String>,
}

fn statements(what: Prune) -> Result<PruneStatements, StoreError> {
    let (rows, table, row) = match what {
        Prune::Inbox(_) => (sql::statement("prune_inbox"), "malote_inbox", "(consumer, event_id, day)"),
        Prune::Answers(_) => (sql::statement("prune_responses"), "malote_idempotency", "rowid"),
        Prune::Dead(_) => (sql::statement("prune_dead"), "malote_dead", "id"),
        Prune::Audit(_) => (sql::statement("prune_audit"), "malote_audit", "id"),
        Prune::Sagas(_) => (sql::statement("prune_sagas"), "malote_saga", "id"),
        Prune::Tombstones(_) => (sql::statement("prune_tombstones"), "malote_saga", "id"),
        Prune::Operations(_) => (sql::statement("prune_operations"), "malote_operation", "(consumer, id)"),
        Prune::Flows(_) => (sql::statement("prune_flows"), "malote_flow", "rowid"),
        Prune::Recovered(_) => (sql::statement("prune_recovered"), "malote_recovered", "(what, consumer)"),
        other => return Err(unknown(other)),
    };
    Ok(PruneStatements {
        go: AssertSqlSafe(format!("DELETE FROM {table} WHERE {row} IN ({rows})")),
        count: AssertSqlSafe(format!("SELECT count(*) FROM ({rows})")),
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
            let save = sqlx::query(sql::statement("save_inbox_pruned")).bind(keep);
            save.execute(&mut *tx).await.map_err(failed(doing()))?;
        }
        tx.commit(&doing(), || ()).await?;
        Ok(Pruned { rows, more: rows >= u64::from(most) && most > 0 })
    }

    async fn keep_backlog(&self, consumer: &str, messages: u64, oldest: Duration) -> Result<(), StoreError> {
        let doing = "recording backlogs";
        let keep = || {
            let keep = sqlx::query(sql::statement("save_backlog")).bind(record::text(consumer));
            keep.bind(messages.cast_signed()).bind(millis(oldest))
        };
        self.write(WriterKind::Task, doing, keep).await.map(drop)
    }

    async fn keep_replayable(&self, young: Duration) -> Result<(), StoreError> {
        let doing = "recording the deduplication window";
        let keep = || sqlx::query(sql::statement("save_replay_limit")).bind(seconds(young));
        self.write(WriterKind::Task, doing, keep).await.map(drop)
    }
}
