//! Classifies PostgreSQL errors for retries.
//!
//! Decided by SQLSTATE, never by wording, which is translated and changes. The table:
//!
//! | SQLSTATE | class | why |
//! |---|---|---|
//! | 40001, 40P01, 55P03 | conflict | two transactions met; the same again works |
//! | 08, 53, 57, 58, 25006, 25P03, 25P04, 55006 | transient | unavailable, full, stopping, or demoted to read-only; the connection is replaced |
//! | 0A000 of a plan that was cached | transient | a table has other columns than when the statement was prepared; all connections are replaced |
//! | 23503, 23505, 23P01 | transient | depends on rows of others, which change: a parent that is still to come, a race for a key |
//! | 42 | transient | a missing table, column or right: a person deploys or grants, then it works |
//! | 26000, 42P05 | transient | a pooler mixes up prepared statements; explained |
//! | 25P02 | final | an error before it was swallowed; explained |
//! | 22, 23 else, anything else | final | the same tomorrow |
//! | 40003, or the connection is lost during COMMIT | unknown | it may have taken effect |
//!
//! Transient errors are retried a limited number of times, so a permanent one among them still ends as a dead letter.
//! That lets a unique violation be transient: the loser of a race for a key may succeed once it sees the winner's row.
//! It is never a conflict, whose retries are not counted, and never a duplicate, which only the inbox's key detects,
//! without an error.

use malote_core::{Class, InvalidEvent, StoreError};
use sqlx::{
    error::DatabaseError,
    postgres::{PgDatabaseError, PgSeverity},
};
use std::{error::Error, fmt, iter::successors};

const POOLER_ADVICE: &str = "a prepared statement was lost or duplicated, probably by a pooler in transaction mode. Add \
                             pooler=transaction to the URL, or call Builder::behind_pooler";

/// Errors of the PostgreSQL store, with more context than the driver gives.
#[derive(thiserror::Error)]
#[non_exhaustive]
pub enum Problem {
    /// The URL cannot be read. It is not quoted here: it may hold a password.
    #[error(
        "the URL is not of the form postgres://user:password@host:port/database; characters of user and password other than a-z A-Z 0-9 . _ - are written as %XX there"
    )]
    Url,
    /// A name from a setting that is not an identifier.
    #[error("{what} {name:?} is not a valid name: use at most 63 of the characters a-z A-Z 0-9 _, no digit first")]
    Name {
        /// What it names.
        what: &'static str,
        /// The name, cut.
        name: String,
    },
    /// A server that is too old.
    #[error("the server is PostgreSQL {0}; 15 or newer is needed")]
    Old(u32),
    /// A pooler in transaction mode, and the settings do not say so.
    #[error(
        "the connection goes through a pooler in transaction mode, where prepared statements get lost: add pooler=transaction to the URL, or call Builder::behind_pooler"
    )]
    Pooler,
    /// The server is a read-only standby.
    #[error(
        "the server is a standby, which takes no writes: connect to the primary, or name several hosts and add target_session_attrs=read-write to the URL"
    )]
    Standby,
    /// Prepared statements were mixed up (26000, 42P05).
    #[error("{POOLER_ADVICE}: {0}")]
    Statements(#[source] sqlx::Error),
    /// The transaction was already aborted (25P02).
    #[error(
        "an earlier statement of this transaction failed and its error was not passed on. After an error PostgreSQL accepts nothing but a rollback; do what may fail inside `tx.attempt()`: {0}"
    )]
    Aborted(#[source] sqlx::Error),
    /// An attempt within the transaction was dropped half-way.
    #[error("a `tx.attempt()` was dropped before it was done, so nobody knows what belongs to the transaction")]
    Unended,
    /// The event could never be delivered.
    #[error(transparent)]
    Unfit(#[from] InvalidEvent),
    /// An adopted table does not exist.
    #[error("there is no table {0} in this database: check --table and the database's name")]
    Table(String),
    /// An adopted table does not match its layout.
    #[error(
        "the table {table} has no column {missing}; it has {there}. Set --column ROLE=COLUMN, or let `malote relay init \
         --table {table}` propose the settings"
    )]
    Columns {
        /// The table.
        table: String,
        /// The columns that the settings name, and that are not there.
        missing: String,
        /// The columns that exist.
        there: String,
    },
    /// A payload column of a type that is not known.
    #[error(
        "the payload is of type {0}, not JSON, text, XML or bytes: name another column with --column payload=COLUMN"
    )]
    Payload(String),
    /// The request cannot be carried out, for the reason given.
    #[error("{0}")]
    Refused(&'static str),
    /// The pool's timeout has passed, for the reason given.
    #[error("no connection to the database: {0}")]
    NoConnection(String),
    /// The database's own error.
    #[error(transparent)]
    Database(sqlx::Error),
}

/// The message and the SQLSTATE. Not the driver's own details: they quote the row, and so the payload.
impl fmt::Debug for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Statements(error) | Self::Aborted(error) | Self::Database(error)) = self else {
            return write!(f, "{self}");
        };
        write!(f, "{self} (SQLSTATE {})", sqlstate(error).as_deref().unwrap_or("none"))
    }
}

impl From<sqlx::Error> for Problem {
    fn from(error: sqlx::Error) -> Self {
        match sqlstate(&error).as_deref() {
            Some("25P02") => Self::Aborted(error),
            Some("26000" | "42P05") => Self::Statements(error),
            _ => Self::Database(error),
        }
    }
}

impl Problem {
    fn class(&self) -> Class {
        match self {
            // PgBouncer's code for it is that of a connection error
            Self::Database(_) if self.refuses_login() => Class::Final,
            Self::Statements(error) | Self::Aborted(error) | Self::Database(error) => class_of(error),
            Self::NoConnection(_) => Class::Transient,
            Self::Url
            | Self::Name { .. }
            | Self::Old(_)
            | Self::Pooler
            | Self::Standby
            | Self::Unended
            | Self::Table(_)
            | Self::Columns { .. }
            | Self::Payload(_)
            | Self::Refused(_)
            | Self::Unfit(_) => Class::Final,
        }
    }

    /// Whether authentication failed: a wrong user or password, or a host that is not allowed.
    pub fn refuses_login(&self) -> bool {
        matches!(self, Self::Database(error) if crate::connect::is_refused_login(error))
    }

    pub(crate) fn while_doing(self, doing: impl Into<String>) -> StoreError {
        StoreError { doing: doing.into(), class: self.class(), source: self.into() }
    }
}

/// The error for an argument that cannot be serialised.
pub(crate) fn unwritable(error: serde_json::Error) -> sqlx::Error {
    sqlx::Error::Encode(error.into())
}

pub(crate) fn sqlstate(error: &sqlx::Error) -> Option<String> {
    error.as_database_error().and_then(|e| e.code()).map(Into::into)
}

pub(crate) fn class_of(error: &sqlx::Error) -> Class {
    use sqlx::Error as E;
    match error {
        E::Database(refusal) => class_of_refusal(&**refusal),
        E::Io(_)
        | E::Tls(_)
        | E::Protocol(_)
        | E::PoolTimedOut
        | E::PoolClosed
        | E::WorkerCrashed
        | E::BeginFailed
        | E::RowNotFound => Class::Transient,
        _ => Class::Final,
    }
}

fn class_of_refusal(refusal: &dyn DatabaseError) -> Class {
    match refusal.code() {
        _ if is_stale_plan(refusal) => Class::Transient,
        state => class_of_state(&state.unwrap_or_default()),
    }
}

/// Whether a prepared statement's result columns have changed, as after adding one under `SELECT *`. The error persists
/// until it is prepared again, and has a generic code; only the reporting routine identifies it.
fn is_stale_plan(refusal: &dyn DatabaseError) -> bool {
    let refusal = refusal.try_downcast_ref::<PgDatabaseError>();
    let is_stale =
        |refusal: &PgDatabaseError| refusal.code() == "0A000" && refusal.routine() == Some("RevalidateCachedQuery");
    refusal.is_some_and(is_stale)
}

fn class_of_state(state: &str) -> Class {
    match state {
        "40001" | "40P01" | "55P03" => Class::Conflict,
        "40003" => Class::Unknown,
        "25006" | "25P03" | "25P04" | "55006" | "26000" | "23503" | "23505" | "23P01" => Class::Transient,
        _ => match state.get(..2) {
            Some("08" | "53" | "57" | "58" | "42") => Class::Transient,
            _ => Class::Final,
        },
    }
}

/// Classifies an error that a handler propagated with `?`. Errors from outside the database are retried.
pub(crate) fn classify(error: &(dyn Error + Send + Sync + 'static)) -> Class {
    let known = |error: &(dyn Error + 'static)| {
        let of_store = error.downcast_ref().map(|error: &StoreError| error.class);
        let of_driver = || error.downcast_ref().map(class_of);
        let of_server = || error.downcast_ref().map(|refusal: &Refusal| class_of_refusal(&**refusal));
        of_store.or_else(of_driver).or_else(of_server).or_else(|| error.is::<InvalidEvent>().then_some(Class::Final))
    };
    explain_pooler(error);
    causes(error).find_map(known).unwrap_or(Class::Transient)
}

/// Logs the likely cause of 26000 and 42P05. The error of a handler's own query is reported as the driver worded it.
fn explain_pooler(error: &(dyn Error + 'static)) {
    let state = causes(error).find_map(|error| error.downcast_ref::<Refusal>()?.code());
    if matches!(state.as_deref(), Some("26000" | "42P05")) && !causes(error).any(<dyn Error>::is::<Problem>) {
        tracing::warn!("{POOLER_ADVICE}");
    }
}

/// How the driver's error appears in the source chain of a `#[error(transparent)]` wrapper.
type Refusal = Box<dyn DatabaseError>;

fn causes<'e>(error: &'e (dyn Error + 'static)) -> impl Iterator<Item = &'e (dyn Error + 'static)> {
    successors(Some(error), |&error| error.source())
}

/// Whether a COMMIT was refused by a constraint or a trigger that is checked late.
pub(crate) fn blames_rows(error: &StoreError) -> bool {
    let Some(Problem::Database(error)) = error.source.downcast_ref() else { return false };
    class_of_commit(error) == Class::Transient
        && sqlstate(error).is_some_and(|state| state.starts_with("23") || state.starts_with("42"))
}

/// Whether this error invalidates its connection and all older ones: the server is gone, stopping or demoted, or a
/// table has changed under prepared statements.
pub(crate) fn invalidates_connection(error: &(dyn Error + 'static)) -> bool {
    use sqlx::Error as E;
    let is_lost = |state: &str| state == "25006" || state.starts_with("57P") || state.starts_with("08");
    // sqlx forgets a stale plan only where it has failed, which costs an attempt per statement and connection
    let refused =
        |refusal: &dyn DatabaseError| is_stale_plan(refusal) || refusal.code().is_some_and(|state| is_lost(&state));
    causes(error).any(|error| match error.downcast_ref::<E>() {
        Some(E::Io(_) | E::Tls(_) | E::Protocol(_) | E::WorkerCrashed) => true,
        Some(error) => error.as_database_error().is_some_and(refused),
        None => error.downcast_ref().is_some_and(|refusal: &Refusal| refused(&**refusal)),
    })
}

/// Classifies an error of COMMIT. After a lost connection the outcome is unknown.
pub(crate) fn class_of_commit(error: &sqlx::Error) -> Class {
    let database = error.as_database_error().and_then(|e| e.try_downcast_ref::<PgDatabaseError>());
    match database {
        Some(refusal) if refusal.severity() == PgSeverity::Error => class_of(error),
        _ => Class::Unknown,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn classes_by_sqlstate() {
        let cases = [
            ("40001", Class::Conflict),
            ("40P01", Class::Conflict),
            ("55P03", Class::Conflict),
            ("40003", Class::Unknown),
            ("57P01", Class::Transient),
            ("53300", Class::Transient),
            ("25006", Class::Transient),
            ("25P03", Class::Transient),
            ("25P04", Class::Transient),
            ("23505", Class::Transient),
            ("42P01", Class::Transient),
            ("23514", Class::Final),
            ("22003", Class::Final),
            ("25P02", Class::Final),
            ("", Class::Final),
        ];
        for (state, class) in cases {
            assert_eq!(class_of_state(state), class, "{state}");
        }
    }

    #[test]
    fn the_cause_of_a_cause_counts() {
        #[derive(Debug, thiserror::Error)]
        #[error("the ledger could not be written")]
        struct Ours(#[source] sqlx::Error);
        assert_eq!(classify(&Ours(sqlx::Error::PoolTimedOut)), Class::Transient);
        assert_eq!(classify(&Ours(sqlx::Error::ColumnNotFound("x".into()))), Class::Final);
        assert_eq!(classify(&std::fmt::Error), Class::Transient);
        assert_eq!(classify(&InvalidEvent::Decode("a", "b".into())), Class::Final);
    }
}
