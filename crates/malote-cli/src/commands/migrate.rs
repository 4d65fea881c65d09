//! `malote migrate`: creates or updates malote's tables, for services that may not change their schema.
//!
//! It is safe to run repeatedly or concurrently. The audit row is written afterwards, because the first migration creates
//! its table.

use crate::{
    connect::database::DatabaseArgs,
    output::{CommandError, Exit, count, json, plain, print},
    shared::confirm::{actor, not_blank},
};
use malote::{StoreError, chain, inspect::AuditInfo, store_url::bare};
use serde_json::json;

/// Create or update malote's tables in a service's database
#[derive(clap::Args)]
pub struct Args {
    /// Print JSON
    #[arg(long)]
    json: bool,
    /// Print the migrations for PostgreSQL as a script, without connecting
    ///
    /// Apply it with psql, sqlx migrate, Flyway or a similar tool. It skips migrations that were applied already.
    #[arg(long, conflicts_with_all = ["json", "reason", "actor"])]
    sql: bool,
    /// With --sql: only the migrations after this version
    #[arg(long, value_name = "VERSION", requires = "sql")]
    from: Option<u32>,
    /// Reason to record in the audit log
    #[arg(long, value_name = "TEXT", value_parser = not_blank, default_value = "malote upgrade")]
    reason: String,
    /// Name to record in the audit log [default: your login name]
    #[arg(long, value_name = "NAME", value_parser = not_blank)]
    actor: Option<String>,
    #[command(flatten)]
    database: DatabaseArgs,
}

fn applied(migrations: u32) -> String {
    format!("{} applied", count(migrations.into(), "migration"))
}

pub async fn run(args: &Args) -> Result<Exit, CommandError> {
    if args.sql {
        let schema = args.database.schema.as_deref().map_or("malote", bare);
        let script = script(schema, args.from.unwrap_or(0));
        print(&script.map_err(|error| CommandError::new("--sql", chain(&error)))?)?;
        return Ok(Exit::Fine);
    }
    let act = AuditInfo { actor: actor(args.actor.as_deref())?, reason: args.reason.clone() };
    let services = args.database.services().await?;
    let mut done = Vec::new();
    for (name, url) in services {
        let failed = |error: StoreError| CommandError::new(&name, chain(&error));
        let store = url.open_or_make().await.map_err(|error| CommandError::new(&name, url.explained(&error)))?;
        let migrated = async {
            let steps = store.migrate().await?;
            if steps > 0 {
                let outcome = applied(steps);
                store.inspect().note(&act, "migrate", "malote's tables", &outcome).await?;
            }
            Ok(steps)
        };
        let migrated = migrated.await;
        store.close().await;
        let steps = migrated.map_err(failed)?;
        if !args.json {
            let detail = if steps == 0 { String::new() } else { format!(", {}", applied(steps)) };
            print(&format!("{}: malote's tables are up to date{detail}\n", plain(&name)))?;
        }
        done.push(json!({"service": name, "migrated": true, "steps": steps}));
    }
    if args.json {
        json(&done)?;
    }
    Ok(Exit::Fine)
}

#[cfg(not(files_only))]
fn script(schema: &str, from: u32) -> Result<String, StoreError> {
    malote::postgres::Postgres::migration_sql(schema, from)
}

#[cfg(files_only)]
fn script(_: &str, _: u32) -> Result<String, StoreError> {
    Err(crate::connect::store::without_postgres())
}
