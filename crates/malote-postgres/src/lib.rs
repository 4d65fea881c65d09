//! malote on PostgreSQL 15 and newer.
//!
//! One database holds a service's own tables and malote's, so a change and the message about it are
//! one transaction. The outbox is a log that is appended to and read by position; its rows are never
//! updated. `sql/current/store/tables.sql` explains the tables, the other files in `sql/` hold the named
//! statements, by subject.
//!
//! [`Log`] is a transport: a log with consumer groups, which all services share.
//!
//! ```text
//!   Tx (tx.rs) ── publish ──▶ outbox ──▶ read, save (relay.rs) ──▶ the relay in crate `malote`
//!     │ commit ── wake.rs ──▶ wakes the relay, here or in another process
//!     └─ admit (inbox.rs), finish (idempotency.rs)
//! ```
//!
//! ```no_run
//! # async fn f(sealer: malote_core::Sealer, account: &str) -> Result<(), Box<dyn std::error::Error>> {
//! use malote_postgres::Postgres;
//!
//! let store = Postgres::connect("postgres://ledger@localhost/ledger").await?;
//! store.migrate().await?;
//! let mut tx = store.begin(sealer).await?;
//! sqlx::query("UPDATE account SET balance = balance - 1 WHERE id = $1").bind(account).execute(&mut *tx).await?;
//! tx.commit().await?;
//! # Ok(())
//! # }
//! ```

mod adopted;
mod connect;
mod control;
mod delivery;
mod error;
mod inspect;
mod internal;
mod log;
mod migrate;
mod outbox;
mod pool;
mod saga;
mod sidecar;
mod sql;
mod store;
mod tx;
mod url;

#[doc(hidden)]
pub use adopted::catalog;
pub use adopted::{Adopted, Adoption, Layout, Mark, Topic};
pub use connect::Builder;
#[doc(hidden)]
pub use connect::failure::{is_unavailable, lacks_connection};
pub use error::Problem;
#[doc(hidden)]
pub use inspect::rule_source::RuleSource;
#[doc(hidden)]
pub use log::{GroupStatus, LogStatus, TopicStatus};
pub use log::{Log, LogBuilder};
#[doc(hidden)]
pub use migrate::grants::Grants;
#[doc(hidden)]
pub use sidecar::{runs, tokens};
pub use store::Postgres;
pub use tx::Tx;
#[doc(hidden)]
pub use url::ignored_parameters;
