//! The rules for `malote reconcile`, and a route that gives it something to find.

use axum::{Router, http::StatusCode, routing::post};
use malote::sqlite::{RuleSource, Sqlite};
use malote_console::reconcile::{Rule, Side};
use sqlx::{Connection as _, SqliteConnection, sqlite::SqliteConnectOptions};
use std::{
    path::{Path, PathBuf},
    sync::Arc,
};
use support::{app::Part, settings::Common};
use toml::{Table, Value};

/// The rules of both examples.
pub const RULES: &str =
    concat!(include_str!("../../payments/reconcile.toml"), "\n", include_str!("../../orders/reconcile.toml"));

const ADD_CENT: &str = "UPDATE entries SET amount = amount + 1
    WHERE rowid = (SELECT max(rowid) FROM entries WHERE side = 'CREDIT') RETURNING payment_id";

/// The rules for the console. Only the settings that the examples use are read.
pub fn rules(settings: &Common) -> Vec<Rule> {
    let side = |of: &Value| {
        let service = text(&of["service"]);
        Side::new(service, text(&of["query"]), Arc::new(RuleSource::new(Sqlite::path_of(&settings.place(service)))))
    };
    let timed_side = |of: &Value| Side { time: Some(text(&of["time"]).to_owned()), ..side(of) };
    let file: Table = toml::from_str(RULES).expect("the rules are TOML");
    let mut rules = Vec::new();
    for (name, of) in file["reconcile"].as_table().expect("a table") {
        let mut rule = Rule::new(name, timed_side(&of["left"]), timed_side(&of["right"]));
        rule.via = of["via"].as_array().expect("a list").iter().map(|service| text(service).to_owned()).collect();
        if let Some(grace) = of.get("grace") {
            rule.grace = humantime::parse_duration(text(grace)).expect("a duration");
        }
        rules.push(rule);
    }
    rules
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

/// `POST /diverge` changes the ledger's file as a bug would: without an error or an event.
pub fn part(ledger: PathBuf) -> Part {
    let route = post(move || diverge(ledger.clone()));
    Part::beside("diverge", |_| Box::pin(async {})).serving(Router::new().route("/diverge", route))
}

async fn diverge(ledger: PathBuf) -> (StatusCode, String) {
    match add_cent(&ledger).await {
        Ok(Some(id)) => (StatusCode::OK, format!("Added one cent to the ledger's credit entry for payment {id}.\n")),
        Ok(None) => (StatusCode::CONFLICT, "The ledger has no entries. Make a payment first.\n".to_owned()),
        Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, format!("Could not change the ledger: {error}\n")),
    }
}

/// Returns the payment whose entry was changed.
async fn add_cent(ledger: &Path) -> sqlx::Result<Option<String>> {
    let options = SqliteConnectOptions::new().filename(ledger);
    let mut connection = SqliteConnection::connect_with(&options).await?;
    // the statement commits only after its last row
    let mut payments: Vec<String> = sqlx::query_scalar(ADD_CENT).fetch_all(&mut connection).await?;
    connection.close().await?;
    Ok(payments.pop())
}
