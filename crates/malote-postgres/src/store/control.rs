//! Statements and listeners on the control connection.

use super::{Inner, TxTimeouts};
use crate::{
    connect::SET_LOCAL_OWN_PATH,
    control::Control,
    sql::{Query, Statement},
};
use sqlx::postgres::PgRow;
use std::{sync::Arc, time::Duration};

/// Behind a pooler, a frozen process keeps the row of its lease locked for this long at most.
const IDLE_TIMEOUT: Duration = Duration::from_secs(3);

impl Inner {
    /// Runs a short query without waiting for the pool.
    pub(crate) async fn control_query(&self, query: Query) -> Result<Vec<PgRow>, sqlx::Error> {
        let begin = self.behind_pooler.then(|| {
            let mut begin = self.begin_statement(TxTimeouts { idle: Some(IDLE_TIMEOUT), ..TxTimeouts::default() });
            begin.extend(["; ", SET_LOCAL_OWN_PATH]);
            begin.extend(self.set_local_role.iter().flat_map(|statement| ["; ", statement]));
            begin
        });
        self.control.query(query, begin).await
    }

    /// The same for statements without parameters, which take one round trip behind a pooler too.
    pub(crate) async fn control_text(&self, mut statement: Statement) -> Result<Vec<PgRow>, sqlx::Error> {
        if self.behind_pooler {
            statement = Statement::of(&(self.message_prefix() + "{}"), &[]).nest("{}", &statement);
        }
        if self.behind_pooler && self.has_stricter_isolation() {
            statement = Statement::of("SET TRANSACTION ISOLATION LEVEL READ COMMITTED; {}", &[]).nest("{}", &statement);
        }
        self.control.text(statement).await
    }

    /// Begins a message of malote's own statements. Behind a pooler, the session has no search path of ours.
    pub(crate) fn message_prefix(&self) -> String {
        if self.behind_pooler { format!("{SET_LOCAL_OWN_PATH}; ") } else { String::new() }
    }

    /// The connection that listens; `None` behind a pooler without `listen_url`.
    pub(crate) fn listening(&self) -> Option<&Arc<Control>> {
        self.direct.as_ref().or((!self.behind_pooler).then_some(&self.control))
    }

    /// The size of the pool, and the connections beside it.
    pub(crate) fn connection_limit(&self) -> u32 {
        self.sessions.limit() + 1 + u32::from(self.direct.is_some())
    }
}
