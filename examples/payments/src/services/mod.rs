//! The services, against whatever `Db` and `Tx` are in the module around this one.
//!
//! ```text
//!              POST /payment
//!                   │
//!   payment ──received──▶ fraud ──approved──▶ ledger
//!      ▲                    │                   │
//!      │◀─────rejected──────┤                   ├──settled, failed──▶ payment
//!      │                    └──▶ notification ◀─┘
//! ```

pub mod fraud;
pub mod ledger;
pub mod notification;
pub mod payment;

use super::{Db, Tx};
use crate::{channel::Channel, config::Config};
use axum::Router;
use support::{Result, app::Part};

/// The four services, each with a port and the tables that it owns.
pub fn parts(config: &Config) -> Result<Vec<Part>> {
    let channel = Channel::open(&config.notices, &config.common.data)?;
    let (rules, limits) = (config.rules.clone(), config.limits);
    Ok(vec![
        Part::new("payment", 8080, include_str!("../../schema/payment.sql"), move |db: Db, kit| {
            let routes = payment::routes(db.clone(), limits, kit.idempotency("payment", db.clone()));
            (payment::service(db, kit.transport.clone(), limits.deadline), routes)
        }),
        Part::new("fraud", 8081, include_str!("../../schema/fraud.sql"), move |db, kit| {
            (fraud::service(db, kit.transport.clone(), rules), Router::new())
        }),
        Part::new("ledger", 8082, include_str!("../../schema/ledger.sql"), |db, kit| {
            (ledger::service(db, kit.transport.clone()), Router::new())
        }),
        Part::new("notification", 8083, include_str!("../../schema/notification.sql"), move |db, kit| {
            (notification::service(db, kit.transport.clone(), channel), Router::new())
        }),
    ])
}
