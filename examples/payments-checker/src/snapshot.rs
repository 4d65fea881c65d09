//! The contents of the four databases.

use sqlx::{
    AssertSqlSafe, Connection, FromRow, PgConnection, Result, SqliteConnection,
    postgres::PgRow,
    sqlite::{SqliteConnectOptions, SqliteRow},
};
use std::collections::{BTreeMap, BTreeSet};

/// The contents of the four databases.
#[derive(Debug, Default)]
pub struct Snapshot {
    /// Status by payment.
    pub payments: BTreeMap<String, String>,
    /// Whether fraud approved, by payment.
    pub decisions: BTreeMap<String, bool>,
    /// Signed amounts, by payment: credits above zero.
    pub entries: BTreeMap<String, Vec<i64>>,
    /// Opening, balance, and the sum of the entries, behind each account's name.
    pub accounts: Vec<(String, i64, i64, i64)>,
    /// Notifications by payment.
    pub notices: BTreeMap<String, i64>,
    /// Payments that got a second outcome.
    pub refused: Vec<(String,)>,
    /// Ids in the outboxes.
    pub outbox: BTreeSet<String>,
    /// Dead letters: who gave up, and why.
    pub dead: Vec<(String, String)>,
}

impl Snapshot {
    /// Reads them. `databases` is a path or a URL in which `{service}` stands for the service.
    pub async fn read(databases: &str) -> Result<Self> {
        let signed = "CASE side WHEN 'CREDIT' THEN amount ELSE -amount END";
        let accounts = format!(
            "SELECT name, opening, balance, CAST(coalesce(sum({signed}), 0) AS BIGINT) FROM accounts
               LEFT JOIN entries ON account = name GROUP BY name, opening, balance"
        );
        let notices = "SELECT payment_id, count(*) FROM notifications GROUP BY payment_id";
        let mut all = Self {
            payments: rows(databases, "payment", "SELECT id, status FROM payments").await?,
            refused: rows(databases, "payment", "SELECT payment_id FROM refused_changes").await?,
            decisions: rows(databases, "fraud", "SELECT payment_id, approved FROM decisions").await?,
            accounts: rows(databases, "ledger", &accounts).await?,
            notices: rows(databases, "notification", notices).await?,
            ..Self::default()
        };
        let entries: Vec<_> = rows(databases, "ledger", &format!("SELECT payment_id, {signed} FROM entries")).await?;
        for (payment, amount) in entries {
            all.entries.entry(payment).or_default().push(amount);
        }
        for service in ["payment", "fraud", "ledger", "notification"] {
            let ids: Vec<(String,)> = rows(databases, service, "SELECT CAST(id AS TEXT) FROM malote.outbox").await?;
            all.outbox.extend(ids.into_iter().map(|(id,)| id));
            all.dead.append(&mut rows(databases, service, "SELECT \"by\", reason FROM malote.dead").await?);
        }
        Ok(all)
    }
}

/// How many payments have not ended, or have not been notified.
pub async fn unfinished(databases: &str) -> Result<i64> {
    let payments = "SELECT count(*), count(*) FILTER (WHERE status IN ('CREATED', 'UNDER_REVIEW')) FROM payments";
    let payments: Vec<(i64, i64)> = rows(databases, "payment", payments).await?;
    let notified = "SELECT count(DISTINCT payment_id) FROM notifications";
    let notified: Vec<(i64,)> = rows(databases, "notification", notified).await?;
    let ((all, open), (notified,)) = (payments[0], notified[0]);
    Ok(open.max(all - notified))
}

/// Runs a query in a service's database. Malote's own tables are written `malote.x`; SQLite has no schemas.
async fn rows<T, C: FromIterator<T>>(databases: &str, service: &str, query: &str) -> Result<C>
where
    T: Send + Unpin + for<'r> FromRow<'r, PgRow> + for<'r> FromRow<'r, SqliteRow>,
{
    let location = databases.replace("{service}", service);
    let rows: Vec<T> = if location.starts_with("postgres") {
        let mut db = PgConnection::connect(&location).await?;
        sqlx::query_as(AssertSqlSafe(query.to_owned())).fetch_all(&mut db).await?
    } else {
        let options = SqliteConnectOptions::new().filename(location).read_only(true);
        let mut db = SqliteConnection::connect_with(&options).await?;
        sqlx::query_as(AssertSqlSafe(query.replace("malote.", "malote_"))).fetch_all(&mut db).await?
    };
    Ok(rows.into_iter().collect())
}
