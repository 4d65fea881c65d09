//! Transactions that are sent as one message.
//!
//! The server runs and commits such a message without waiting for the client, so a process that freezes holds no lock.
//! Prepared statements cannot do that behind a pooler or at a stricter isolation level, where they need `BEGIN` and
//! `COMMIT`. The arguments are therefore literals.

use crate::{error::sqlstate, sql::Statement, store::Inner};
use sqlx::{AssertSqlSafe, Executor, postgres::PgRow};
use std::fmt::{Display, Write};

/// For a statement that may wait for a row while it holds others. It gives up long before `deadlock_timeout`, so that the
/// application's transaction is not chosen as a deadlock's victim.
pub(crate) const SHORT_LOCK_WAIT: &str = "SET LOCAL lock_timeout = '50ms';";

impl Inner {
    /// Runs `settings`, then `statements` with SQL `arguments` for `$1` to `$9`. Returns the last row.
    pub(crate) async fn run_atomically(
        &self,
        settings: &str,
        statements: &Statement,
        arguments: &[String],
    ) -> Result<PgRow, sqlx::Error> {
        let isolation =
            if self.needs_transaction() { "SET LOCAL TRANSACTION ISOLATION LEVEL READ COMMITTED;" } else { "" };
        let message =
            format!("{isolation}{}{settings}{}", self.message_prefix(), substitute(&statements.text().0, arguments));
        let mut session = self.sessions.acquire_for_background().await?;
        let mut rows = session.fetch_all(AssertSqlSafe(message)).await?;
        session.done().await?;
        rows.pop().ok_or(sqlx::Error::RowNotFound)
    }
}

pub(crate) fn is_lock_timeout(error: &sqlx::Error) -> bool {
    sqlstate(error).as_deref() == Some("55P03")
}

/// A string literal, whatever `standard_conforming_strings` is.
pub(crate) fn literal(text: &str) -> String {
    format!("E'{}'", text.replace('\\', "\\\\").replace('\'', "''"))
}

/// An array literal, whose elements are all quoted.
pub(crate) fn array_literal(elements: impl Iterator<Item = Option<impl Display>>) -> String {
    let (mut array, mut text) = (String::from("{"), String::new());
    for element in elements {
        let Some(element) = element else {
            array.push_str("NULL,");
            continue;
        };
        text.clear();
        let _ = write!(text, "{element}");
        if text.contains(['\\', '"']) {
            text = text.replace('\\', "\\\\").replace('"', "\\\"");
        }
        array.extend(["\"", &text, "\","]);
    }
    literal(&format!("{}}}", array.trim_end_matches(',')))
}

/// One pass, so that a `$1` within an argument stays as it is.
pub(crate) fn substitute(text: &str, arguments: &[String]) -> String {
    let mut parts = text.split('$');
    let mut whole = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let argument = ('1'..='9').zip(arguments).find_map(|(n, argument)| Some([&**argument, part.strip_prefix(n)?]));
        whole.extend(argument.unwrap_or(["$", part]));
    }
    whole
}
