//! The ledger of the README is a program that compiles, and the tests that the guarantees name are there.

use crate::pages;
use malote::{
    prelude::*,
    sqlite::{Embedded, Sqlite, Tx},
};
use serde::{Deserialize, Serialize};
use std::{fs, sync::Arc};

#[derive(Serialize, Deserialize)]
pub struct PaymentApproved {
    id: String,
    amount: i64,
    from: String,
    to: String,
}
#[derive(Serialize, Deserialize)]
pub struct PaymentSettled {
    id: String,
}
#[derive(Serialize, Deserialize)]
pub struct PaymentFailed {
    id: String,
    reason: String,
}
malote::event! {
    PaymentApproved = "payment.approved.v1", PaymentSettled = "payment.settled.v1", PaymentFailed = "payment.failed.v1";
    key = |event| event.id
}

#[rustfmt::skip]
#[allow(dead_code)] // it runs until Ctrl-C: being compiled is the test
mod shown {
use super::*;
// <<< README
/// Moves the money, or says why not. The signature says what the service consumes and emits.
async fn settle(payment: PaymentApproved, tx: &mut Tx) -> Outcome<Settlement> {
    let paid = sqlx::query("UPDATE accounts SET balance = balance - $1 WHERE name = $2 AND balance >= $1")
        .bind(payment.amount).bind(&payment.from).execute(&mut **tx).await?;
    if paid.rows_affected() == 0 {
        return Ok(PaymentFailed { id: payment.id, reason: "INSUFFICIENT_FUNDS".into() }.into());
    }
    let received = sqlx::query("UPDATE accounts SET balance = balance + $1 WHERE name = $2")
        .bind(payment.amount).bind(&payment.to).execute(&mut **tx).await?;
    if received.rows_affected() == 0 {
        return Err(Failure::reject("no such account"));    // nothing of the above stays; an operator sees it
    }
    Ok(PaymentSettled { id: payment.id }.into())
}

events! { pub enum Settlement { Settled(PaymentSettled), Failed(PaymentFailed) } }

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let store = Sqlite::open("ledger.db").await?;            // or Postgres::connect(url)
    store.migrate().await?;
    let log = Arc::new(Embedded::open("log.db").await?);     // or Kafka::connect("localhost:9092")
    Runtime::new().with(Service::new("ledger", store, log).on(settle)).run_until(shutdown_signal()).await?;
    Ok(())
}
// >>>
}

#[test]
fn the_readme_shows_what_is_compiled_here() {
    pages::show("README.md", include_str!("readme.rs"), &["README"]);
}

#[test]
fn the_guarantees_name_tests_that_exist() {
    let page = pages::read("docs/guarantees.md");
    let (_, table) = page.split_once("\n## Tests\n").expect("the table");
    let files =
        ["crates", "examples", "tests"].iter().flat_map(|folder| pages::rust_files(&pages::root().join(folder)));
    let code: String = files.map(|path| fs::read_to_string(path).expect("text")).collect();
    let tests: Vec<_> = table.split('`').skip(1).step_by(2).filter(|word| !word.contains(' ')).collect();
    assert!(tests.len() > 9, "{tests:?}");
    let gone: Vec<_> = tests.iter().filter(|name| !code.contains(&format!("fn {name}"))).collect();
    assert!(gone.is_empty(), "docs/guarantees.md names tests that are not there: {gone:?}");
}
