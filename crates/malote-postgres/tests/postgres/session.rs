//! An application's connection, for tests of the SQL functions.

use malote_postgres::Postgres;
use sqlx::{AssertSqlSafe, Executor, PgConnection, Row};
use uuid::Uuid;

pub const BEGIN_REQUEST: &str = "SELECT malote.begin_request('shop', 'k', 'POST', '/orders', 'one')";
pub const FINISH_REQUEST: &str = "SELECT malote.finish_request(201, '[]', 'done')";
pub const FINISH_HANDLER: &str = "SELECT malote.finish_handler()";

pub struct Session(pub PgConnection);

impl Session {
    pub async fn of(store: &Postgres) -> Self {
        Self(store.pool().acquire().await.unwrap().detach())
    }

    /// Returns the first value of the last row, as psql prints it.
    pub async fn run(&mut self, sql: &str) -> String {
        let rows = self.0.fetch_all(AssertSqlSafe(sql.to_owned())).await.expect(sql);
        rows.last().and_then(|row| row.get_unchecked::<Option<String>, _>(0)).unwrap_or_default()
    }

    /// Expects an error with this text, and rolls back.
    pub async fn fails(&mut self, sql: &str, text: &str) {
        let error = self.0.execute(AssertSqlSafe(sql.to_owned())).await.expect_err(sql);
        assert!(error.to_string().contains(text), "{sql}: {error}");
        self.run("ROLLBACK").await;
    }
}

/// An expression for the token of event `n`, whose key is `kN`.
pub fn token(n: u128, is_command: bool) -> String {
    format!("malote.test_token('shop', '{}', 'a.v1', 'k{n}', {is_command})", Uuid::from_u128(n))
}

pub fn begin_handler(n: u128, is_command: bool) -> String {
    format!("SELECT malote.begin_handler({})", token(n, is_command))
}

pub fn begin_batch(events: impl IntoIterator<Item = u128>) -> String {
    begin_batch_of(&Vec::from_iter(events.into_iter().map(|n| token(n, false))))
}

pub fn begin_batch_of(tokens: &[String]) -> String {
    format!("SELECT malote.begin_batch(to_json(ARRAY[{}]::text[]))", tokens.join(", "))
}
