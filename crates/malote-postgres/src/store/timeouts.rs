//! The timeouts of a transaction, and the session's defaults that they may only shorten.

use crate::sql::{self, encoding::Encoding};
use sqlx::{Executor, PgConnection, Row};
use std::{
    sync::atomic::{AtomicBool, AtomicI64, Ordering},
    time::Duration,
};

/// How long after the process's own deadline the server ends a transaction.
const SERVER_GRACE: Duration = Duration::from_secs(5);

/// The settings that sessions have by default, as reported by the newest one.
#[derive(Default)]
pub(crate) struct SessionDefaults {
    /// Timeouts in milliseconds; 0 means none.
    statement: AtomicI64,
    idle: AtomicI64,
    /// Whether the isolation level is above read committed.
    pub(super) is_stricter: AtomicBool,
    pub(crate) encoding: Encoding,
}

impl SessionDefaults {
    pub(crate) async fn ask(&self, connection: &mut PgConnection) -> Result<(), sqlx::Error> {
        // by the simple protocol, which prepares nothing
        let row = connection.fetch_one(sql::statement("own_limits")).await?;
        self.statement.store(row.try_get("statement")?, Ordering::Relaxed);
        self.idle.store(row.try_get("idle")?, Ordering::Relaxed);
        self.is_stricter.store(row.try_get("is_stricter")?, Ordering::Relaxed);
        Ok(())
    }
}

/// How long a transaction may keep others waiting. Limits of the transaction, which hold behind a pooler, too.
#[derive(Clone, Copy, Default)]
pub(crate) struct TxTimeouts {
    /// For one statement.
    pub(crate) statement: Option<Duration>,
    /// Between two statements. A process that stands still, or a machine that is gone, ends nothing by itself.
    pub(crate) idle: Option<Duration>,
    /// For one lock. Unlike the others, it replaces the session's own.
    pub(crate) lock: Option<Duration>,
}

impl TxTimeouts {
    /// For work that its own process abandons after `most`.
    pub(crate) fn of_work(most: Duration) -> Self {
        Self { statement: Some(most), idle: Some(most.saturating_add(SERVER_GRACE)), lock: None }
    }

    /// Appends a `SET LOCAL` to `begin` for each timeout that is shorter than the session's own.
    pub(super) fn set_in(self, begin: &mut String, own: &SessionDefaults) {
        let unless = |limit: Option<Duration>, own: &AtomicI64| {
            let own = Duration::from_millis(own.load(Ordering::Relaxed).unsigned_abs());
            limit.filter(|limit| own.is_zero() || *limit < own)
        };
        for (name, limit) in [
            ("statement_timeout", unless(self.statement, &own.statement)),
            ("idle_in_transaction_session_timeout", unless(self.idle, &own.idle)),
            ("lock_timeout", self.lock),
        ] {
            if let Some(limit) = limit {
                let millis = limit.as_millis().clamp(1, i32::MAX as u128);
                begin.push_str(&format!("; SET LOCAL {name} = {millis}"));
            }
        }
    }
}
