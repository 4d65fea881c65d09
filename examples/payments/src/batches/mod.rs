//! The busiest handlers once more, as batch handlers for PostgreSQL: `MALOTE_BATCHES=true`.
//!
//! They decide as those in `services/` do, with a few statements for a whole batch. In the statements, `unnest` turns arrays
//! into rows, and `LATERAL` or `LIMIT` make the planner look each row up by its index.

pub mod fraud;
mod ledger;
mod notification;
mod payment;

use crate::{channel::Channel, config::Config, postgres};
use axum::Router;
use malote::{Service, postgres::Postgres as Db, with};
use support::{Result, app::Part};

/// The four services.
pub fn parts(config: &Config) -> Result<Vec<Part>> {
    let (rules, limits) = (config.rules.clone(), config.limits);
    let channel = Channel::open(&config.notices, &config.common.data)?;
    Ok(vec![
        Part::new("payment", 8080, include_str!("../../schema/payment.sql"), move |db: Db, kit| {
            let routes = postgres::payment::routes_to(
                payment::route(limits),
                db.clone(),
                kit.idempotency("payment", db.clone()),
            );
            let service = Service::new("payment", db, kit.transport.clone()).on_batch(payment::settled);
            (postgres::payment::complete(service, limits.deadline), routes)
        }),
        Part::new("fraud", 8081, include_str!("../../schema/fraud.sql"), move |db: Db, kit| {
            (Service::new("fraud", db, kit.transport.clone()).on_batch(with(rules, fraud::assess)), Router::new())
        }),
        Part::new("ledger", 8082, include_str!("../../schema/ledger.sql"), |db: Db, kit| {
            (Service::new("ledger", db, kit.transport.clone()).on_batch(ledger::settle), Router::new())
        }),
        Part::new("notification", 8083, include_str!("../../schema/notification.sql"), |db: Db, kit| {
            let send = with(channel.clone(), postgres::notification::settled);
            let service = Service::new("notification", db, kit.transport.clone());
            let service = service.effect_batch(send, notification::record).effects_at_once(128);
            (postgres::notification::complete(service, channel), Router::new())
        }),
    ])
}

/// One field of all rows, to bind as an array.
fn column<'r, R, T>(rows: &'r [R], field: impl Fn(&'r R) -> T) -> Vec<T> {
    rows.iter().map(field).collect()
}
