//! Stores that a test can create and query.

use super::*;

/// A transaction of either store in which a handler can run SQL.
pub trait RawSql: Transaction {
    fn run(&mut self, sql: String) -> impl Future<Output = Result<(), sqlx::Error>> + Send;
}

impl RawSql for malote::sqlite::Tx {
    async fn run(&mut self, sql: String) -> Result<(), sqlx::Error> {
        sqlx::query(sqlx::AssertSqlSafe(sql)).execute(&mut **self).await.map(drop)
    }
}

impl RawSql for malote::postgres::Tx {
    async fn run(&mut self, sql: String) -> Result<(), sqlx::Error> {
        sqlx::query(sqlx::AssertSqlSafe(sql)).execute(&mut **self).await.map(drop)
    }
}

/// A store that a test can create and query.
#[allow(async_fn_in_trait)]
pub trait TestStore: ServiceStore<Tx: RawSql> {
    /// The database's clock, in SQL.
    const NOW: &str;
    /// With its URL, for other processes. None where its server cannot be had, which is then counted as skipped.
    async fn shared(name: &str) -> Option<(Self, String)>;
    async fn fresh(name: &str) -> Option<Self> {
        Some(Self::shared(name).await?.0)
    }
    async fn count(&self, query: &str) -> i64;
    async fn execute(&self, query: &str);
    /// Moves the database's clock forward; it keeps running. On SQLite this waits for the write lock.
    async fn advance_clock(&self, by: Duration);
    /// Polls a count until it is as expected.
    async fn until_count(&self, query: &str, expected: i64) {
        let what = format!("`{query}` returns {expected}");
        wait_until(&what, async || self.count(query).await, |count| *count == expected).await;
    }
}

impl TestStore for Sqlite {
    const NOW: &str = "(SELECT now FROM malote_clock)";
    async fn shared(name: &str) -> Option<(Self, String)> {
        let path = temp_path(&format!("{name}.db"));
        let store = Sqlite::open(&path).await.unwrap();
        store.migrate().await.unwrap();
        Some((store, path))
    }
    async fn count(&self, query: &str) -> i64 {
        sqlx::query_scalar(sqlx::AssertSqlSafe(query.replace("malote.", "malote_")))
            .fetch_one(self.pool())
            .await
            .unwrap()
    }
    async fn execute(&self, query: &str) {
        let outbox = malote::Outbox::new("test", self.clone());
        let mut tx = outbox.begin().await.unwrap();
        sqlx::query(sqlx::AssertSqlSafe(query.replace("malote.", "malote_"))).execute(&mut *tx).await.unwrap();
        tx.commit().await.unwrap();
    }
    async fn advance_clock(&self, by: Duration) {
        let real = "CAST(unixepoch('subsec') * 1000 AS INTEGER)";
        let ahead = self.count(&format!("SELECT now - {real} FROM malote_clock")).await;
        let now = format!("{real} + {ahead} + {}", by.as_millis());
        self.execute(&format!("DROP VIEW malote_clock; CREATE VIEW malote_clock AS SELECT {now} AS now")).await;
    }
}

impl TestStore for malote::postgres::Postgres {
    const NOW: &str = "malote.clock()";
    async fn shared(name: &str) -> Option<(Self, String)> {
        let migrate = async |url: String| {
            let store = Box::pin(Self::connect(&url)).await.unwrap();
            Box::pin(store.migrate()).await.unwrap();
            store.pool().close().await;
        };
        // boxed, because these futures are large and some tests run on small stacks
        let url = Box::pin(servers::migrated_database(name, migrate)).await?;
        let store = Box::pin(Self::connect(&url)).await.unwrap();
        Some((store, url))
    }
    async fn count(&self, query: &str) -> i64 {
        sqlx::query_scalar(sqlx::AssertSqlSafe(query.to_owned())).fetch_one(self.pool()).await.unwrap()
    }
    async fn execute(&self, query: &str) {
        sqlx::query(sqlx::AssertSqlSafe(query.to_owned())).execute(self.pool()).await.unwrap();
    }
    async fn advance_clock(&self, by: Duration) {
        let ahead = self.count("SELECT (extract(epoch FROM malote.clock() - clock_timestamp()) * 1000)::int8").await;
        // the lock waits for refills that still have the old clock in their plan, and would set the budget's time back
        let replace = format!(
            "LOCK TABLE malote.budget; \
             CREATE OR REPLACE FUNCTION malote.clock() RETURNS timestamptz LANGUAGE sql VOLATILE PARALLEL SAFE \
             AS $$SELECT clock_timestamp() + ({ahead} + {}) * interval '1 millisecond'$$",
            by.as_millis()
        );
        sqlx::raw_sql(sqlx::AssertSqlSafe(replace)).execute(self.pool()).await.unwrap();
    }
}
