//! Serving an outbox table that exists already: claim, publish, mark.
//!
//! Rows are locked with `FOR UPDATE SKIP LOCKED`, published and marked in one transaction, so any number of replicas
//! share the work without coordination. Use it to migrate an existing service; malote's own outbox is otherwise the
//! better choice. Its limits:
//!
//! * **Order.** With several relays at work at the same time, two batches of one key are published in any order, unless they
//!   take turns ([`Adoption::one_at_a_time`]). Even then the order is that of the layout's column: of a time column, the order
//!   in which transactions began or wrote, not that in which they committed. Without such a column there is none.
//! * **Throughput.** Each row is written again when it is marked, and its old version stays for
//!   vacuum; a long snapshot anywhere in the database makes that pile up.
//! * **Short transactions.** The rows stay locked, and the transaction open, while they are published.
//! * **Attributes.** Such a table has no place for trace or cause.
//!
//! Delivery is at least once: after a crash between publishing and marking, the row is published again with the same
//! id.
//!
//! A row that cannot be read or sent becomes a dead letter, where malote's tables are there (`malote migrate`). It stays in
//! its table as it is, and `skipped` keeps it from being claimed until the letter is redriven.

mod layout;
mod row;
mod table;

pub use layout::{Adoption, Layout, Mark, Topic};

use crate::{Postgres, store::Inner};
use malote_core::{
    ClaimExclusions, ClaimSource, ClaimedRow, ClaimedRows, DeadLetter, GivenUpBy, ReadRow, StoreError, TableStatus,
    inspect::{LeaderProcess, Status},
};
use row::RowDefaults;
use sqlx::{Postgres as Db, Row};
use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};
use table::{Table, TableStatements};

const CLAIMING: &str = "claiming rows of an adopted table";

/// An outbox table that exists already, as a source of rows to claim.
#[derive(Clone)]
pub struct Adopted {
    inner: Arc<Inner>,
    /// `SCHEMA.TABLE`.
    name: Arc<str>,
    /// The quoted name, for SQL.
    quoted: Arc<str>,
    sql: TableStatements,
    common: RowDefaults,
    one_at_a_time: bool,
    deletes: bool,
    /// Whether malote's tables can record the publishing process.
    names_process: bool,
    /// The table's insert and delete counts when it was adopted.
    before: (i64, i64),
    /// Whether it has ever found a row.
    found: Arc<AtomicBool>,
}

/// Rows that are locked until they are marked.
pub struct Claimed {
    tx: sqlx::Transaction<'static, Db>,
    ids: Vec<String>,
}

impl Adopted {
    /// Validates the table and prepares its statements. [`Adoption`] has more settings.
    ///
    /// # Errors
    /// When a name is not valid, the table or a column is not there, or the payload is of another type.
    pub async fn open(store: &Postgres, layout: Layout) -> Result<Self, StoreError> {
        Self::adopt(store, Adoption::of(layout)).await
    }

    async fn adopt(store: &Postgres, adoption: Adoption) -> Result<Self, StoreError> {
        let (inner, layout) = (store.inner.clone(), adoption.layout);
        let doing = format!("adopting the table {:.60}", layout.table);
        let failed = |error| inner.failed(doing.clone(), error);
        let table = Table::of(&layout).map_err(|error| error.while_doing(doing.clone()))?;
        let mut session = inner.session().await.map_err(failed)?;
        let types = table.column_types(&mut session).await.map_err(failed)?;
        let types = types.map_err(|error| error.while_doing(doing.clone()))?;
        let about = inner.sql.check_adoption.query().bind(inner.schema.as_str());
        let about = about.fetch_one(&mut *session).await.map_err(failed)?;
        session.done().await.map_err(failed)?;
        let keeps_dead: bool = about.try_get("keeps_dead").map_err(failed)?;
        let names_process: bool = about.try_get("names_process").map_err(failed)?;
        let database: String = about.try_get("database").map_err(failed)?;
        let by = GivenUpBy::Relay(table.name()).to_string();
        let sql = table.statements(&inner, &types, keeps_dead.then_some(&*by));
        let (prefix, topic) = match layout.topic {
            Topic::Column(column) => (String::new(), column),
            Topic::Prefixed(prefix, column) => (prefix, column),
        };
        let usual = || format!("{}/{}/{}", escaped(&database), layout.schema, layout.table);
        let common = RowDefaults {
            source: adoption.source.unwrap_or_else(usual),
            kind: layout.kind,
            topic,
            prefix,
            payload: types.payload,
            media_type: adoption.media_type,
        };
        let mut adopted = Self {
            name: table.name().into(),
            quoted: table.quoted().into(),
            sql,
            common,
            one_at_a_time: adoption.one_at_a_time,
            deletes: layout.mark == Mark::Delete,
            names_process,
            before: (0, 0),
            found: Arc::default(),
            inner: inner.clone(),
        };
        (_, adopted.before) = adopted.status().await.map_err(failed)?;
        Ok(adopted)
    }

    /// No rows when it is another relay's turn.
    async fn lock(&self, most: u32, except: &ClaimExclusions) -> Result<(Claimed, Option<Vec<ReadRow>>), sqlx::Error> {
        let mut tx = self.inner.begin().await?;
        let turn = self
            .inner
            .sql
            .lock_adopted_table
            .query()
            .bind(&*self.name)
            .bind(self.one_at_a_time)
            .fetch_one(&mut *tx)
            .await?;
        if !turn.try_get::<bool, _>("ours")? {
            return Ok((Claimed { tx, ids: Vec::new() }, None));
        }
        let topics = except.topics.iter().filter_map(|topic| topic.strip_prefix(&self.common.prefix));
        let query =
            self.sql.claim_rows.query().bind(i64::from(most)).bind(&except.ids).bind(topics.collect::<Vec<_>>());
        let rows = query.fetch_all(&mut *tx).await?;
        let rows = rows.iter().map(|row| self.common.read(row)).collect::<Result<Vec<ReadRow>, _>>()?;
        self.found.fetch_or(!rows.is_empty(), Ordering::Relaxed);
        let ids = rows.iter().map(|(id, _)| id.clone()).collect();
        Ok((Claimed { tx, ids }, Some(rows)))
    }

    async fn end(
        &self,
        mut claimed: Claimed,
        published: &[usize],
        dead: &[(usize, DeadLetter)],
    ) -> Result<(), sqlx::Error> {
        let ids: Vec<&str> = published.iter().filter_map(|at| claimed.ids.get(*at)).map(String::as_str).collect();
        if !ids.is_empty() {
            self.sql.mark_rows.query().bind(ids).execute(&mut *claimed.tx).await?;
        }
        for (at, letter) in dead.iter().filter(|_| self.keeps_dead()) {
            let Some(id) = claimed.ids.get(*at) else { continue };
            self.inner.insert_dead(&mut claimed.tx, letter, false).await?;
            let by = letter.by.to_string();
            self.inner.sql.skip_row.query().bind(by).bind(id).execute(&mut *claimed.tx).await?;
        }
        claimed.tx.commit().await
    }

    /// Returns the table's status, and its total inserts and deletes.
    async fn status(&self) -> Result<(TableStatus, (i64, i64)), sqlx::Error> {
        let mut session = self.inner.inspection_session().await?;
        let counted = i64::try_from(Status::COUNTED).unwrap_or(i64::MAX);
        let row =
            self.sql.status_adopted.query().bind(counted + 1).bind(&*self.quoted).fetch_one(&mut *session).await?;
        session.done().await?;
        let standing = TableStatus {
            pending: row.try_get::<i64, _>("pending")?.cast_unsigned(),
            oldest_seconds: row.try_get("oldest_seconds")?,
            dead: row.try_get::<i64, _>("dead")?.cast_unsigned(),
            warning: None,
        };
        Ok((standing, (row.try_get("inserted")?, row.try_get("deleted")?)))
    }

    /// Stops skipping rows that were resolved directly in the table.
    async fn prune_skipped(&self) -> Result<(), sqlx::Error> {
        let Some(statement) = &self.sql.prune_skipped else { return Ok(()) };
        self.inner.execute(statement.query()).await.map(drop)
    }

    /// Warns if rows are inserted and deleted without ever being visible.
    fn warning(&self, pending: u64, (inserted, deleted): (i64, i64)) -> Option<String> {
        let (inserted, deleted) = (inserted - self.before.0, deleted - self.before.1);
        let vanish = self.deletes && pending == 0 && inserted > 0 && deleted >= inserted;
        (vanish && !self.found.load(Ordering::Relaxed)).then(|| {
            format!(
                "{inserted} rows were written to {} and deleted again, and this relay has seen none of them. If no other relay \
                 published them, whoever writes them deletes them in the same transaction: Debezium's extension for Quarkus \
                 does unless quarkus.debezium-outbox.remove-after-insert=false",
                self.name
            )
        })
    }
}

impl ClaimSource for Adopted {
    type Claimed = Claimed;

    async fn claim(&self, most: u32, except: &[String]) -> Result<(Claimed, Vec<ClaimedRow>), StoreError> {
        let except = ClaimExclusions { ids: except.to_vec(), topics: Vec::new() };
        let locked = self.lock(most, &except).await;
        let (mut claimed, rows) = locked.map_err(|error| self.inner.failed(CLAIMING, error))?;
        // a row that cannot be read stays where it is
        let rows = rows.into_iter().flatten().filter_map(|(id, row)| Some((id, row.ok()?)));
        let rows: Vec<ClaimedRow> = rows.collect();
        claimed.ids = rows.iter().map(|(id, _)| id.clone()).collect();
        Ok((claimed, rows))
    }

    async fn mark(&self, claimed: Claimed, published: &[usize]) -> Result<(), StoreError> {
        self.settle(claimed, published, &[]).await
    }

    /// Writers of an adopted table send no notification, so the relay only polls.
    async fn woken(&self) {
        std::future::pending().await
    }

    fn name(&self) -> &str {
        &self.name
    }

    async fn claim_each(&self, most: u32, except: &ClaimExclusions) -> Result<ClaimedRows<Claimed>, StoreError> {
        let locked = self.lock(most, except).await;
        let (claimed, rows) = locked.map_err(|error| self.inner.failed(CLAIMING, error))?;
        Ok(rows.map(|rows| (claimed, rows)))
    }

    fn keeps_dead(&self) -> bool {
        self.sql.prune_skipped.is_some()
    }

    async fn settle(
        &self,
        claimed: Claimed,
        published: &[usize],
        dead: &[(usize, DeadLetter)],
    ) -> Result<(), StoreError> {
        let ended = self.end(claimed, published, dead).await;
        ended.map_err(|error| self.inner.failed("marking rows of an adopted table", error))
    }

    async fn say_who_publishes(&self, process: &LeaderProcess, leads: bool) -> Result<(), StoreError> {
        if !self.names_process {
            return Ok(());
        }
        let recorded = self.inner.say_who_publishes(&self.name, process, leads).await;
        recorded.map_err(|error| self.inner.failed("writing down who publishes an adopted table", error))
    }

    async fn standing(&self) -> Result<Option<TableStatus>, StoreError> {
        let looked = async {
            self.prune_skipped().await?;
            self.status().await
        };
        let looked = looked.await.map_err(|error| self.inner.failed("looking at an adopted table", error));
        let (standing, counts) = looked?;
        let warning = self.warning(standing.pending, counts);
        Ok(Some(TableStatus { warning, ..standing }))
    }
}

/// Percent-encodes a database name for use in a source URI.
fn escaped(name: &str) -> String {
    let plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_' | b'~');
    name.bytes().map(|byte| if plain(byte) { char::from(byte).to_string() } else { format!("%{byte:02X}") }).collect()
}
