//! The check before effects' calls, in one statement.

use crate::{
    Postgres,
    inbox::{admission, columns},
    record::{self, column, text},
};
use malote_core::{
    inbox::Sources,
    inspect::InspectFuture,
    internal::{Calls, PendingCall},
};
use sqlx::Row;
use std::collections::HashSet;

/// Connections of the pool that handlers leave to the relay and the other tasks.
const RESERVED_CONNECTIONS: usize = 2;

impl Calls for Postgres {
    fn max_transactions(&self) -> usize {
        (self.inner.sessions.limit() as usize).saturating_sub(RESERVED_CONNECTIONS).max(1)
    }

    fn due_calls<'a>(&'a self, consumer: &'a str, calls: &'a [PendingCall]) -> InspectFuture<'a, Vec<bool>> {
        let (ids, days) = columns(calls.iter().flat_map(|call| call.event.places()));
        let query = self.inner.sql.check_calls.query().bind(consumer).bind(ids).bind(days);
        let query = query.bind(column(calls, |call| text(&call.lane.topic)));
        let query = query.bind(column(calls, |call| record::key(&call.lane.key)));
        self.with_context("checking whether calls are due", async move {
            let (mut inbox, mut busy) = (Sources::new(), HashSet::<i64>::new());
            for row in self.inner.fetch_all(query).await? {
                match row.try_get::<Option<i64>, _>("busy")? {
                    Some(number) => busy.extend([number]),
                    None => inbox.extend([(admission(&row)?, row.try_get("source")?)]),
                }
            }
            Ok(calls.iter().zip(1..).map(|(call, number)| !busy.contains(&number) && !call.is_known(&inbox)).collect())
        })
    }
}
