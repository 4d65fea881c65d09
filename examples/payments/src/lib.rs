//! A payment across four services, by choreography.
//!
//! Nobody holds the whole sequence: each service owns its database and knows which events it consumes
//! and which it emits. What one service did is undone, where the next cannot go on, by an event that
//! it reacts to.
//!
//! The services are written once and run on SQLite or PostgreSQL, whichever a URL names at start, in
//! one process or in one process each.

#[cfg(feature = "postgres")]
pub mod batches;
pub mod channel;
pub mod config;
pub mod contracts;
pub mod money;
#[cfg(feature = "postgres")]
mod own_transaction;
#[cfg(feature = "postgres")]
pub mod postgres;
pub mod request;
pub mod risk;
pub mod sqlite;

use config::Config;
use support::{Result, app::Part};

/// The services, on the store that the settings name.
pub fn parts(config: &Config) -> Result<Vec<Part>> {
    #[cfg(feature = "postgres")]
    if let Some(malote::store_url::StoreUrl::Postgres(_)) = config.common.store {
        let mut parts = if config.batches { batches::parts(config)? } else { postgres::parts(config)? };
        if let Some(payment) = parts.iter_mut().find(|part| config.publish_in && part.name == "payment") {
            *payment = own_transaction::part(config.limits);
        }
        return Ok(parts);
    }
    sqlite::parts(config)
}

/// What to try, for a person at a terminal.
pub fn howto(address: &str, config: &Config) -> String {
    format!(
        r#"Two payments, of which carol cannot make the second. The same key again gets the same answer:

  curl -X POST http://{address}/payment -H 'Content-Type: application/json' \
    -H 'Idempotency-Key: 11111111-1111-1111-1111-111111111111' -d '{{"amount": 1500, "from": "alice", "to": "bob"}}'
  curl -X POST http://{address}/payment \
    -H 'Idempotency-Key: 33333333-3333-3333-3333-333333333333' -d '{{"amount": 999999999, "from": "carol", "to": "bob"}}'

How they ended, with the id from the answer; fraud approves {percent} % of all payments:

  curl http://{address}/payment/ID"#,
        percent = config.rules.approve_percent
    )
}
