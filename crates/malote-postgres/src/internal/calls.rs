//! The check before effects' calls, in one statement.

use crate::{
    Postgres,
    delivery::inbox::{admission, columns},
    sql::record::{self, column, text},
};
use malote_core::{
    inbox::Sources,
    inspect::InspectFuture,
    internal::{CallCheck, Calls, PendingCall},
};
use sqlx::Row;
use std::collections::HashSet;

/// Connections of the pool that handlers leave to the relay and the other tasks.
const RESERVED_CONNECTIONS: usize = 2;

impl Calls for Postgres {
    fn max_transactions(&self) -> usize {
        (self.inner.sessions.limit() as usize).saturating_sub(RESERVED_CONNECTIONS).max(1)
    }

    fn due_calls<'a>(&'a self, consumer: &'a str, calls: &'a [PendingCall]) -> InspectFuture<'a, Vec<CallCheck>> {
        let (ids, days) = columns(calls.iter().flat_map(|call| call.event.places()));
        let query = self.inner.sql.check_calls.query().bind(consumer).bind(ids).bind(days);
        let query = query.bind(column(calls, |call| text(&call.lane.topic)));
        let query = query.bind(column(calls, |call| record::key(&call.lane.key)));
        let encoding = &self.inner.defaults.encoding;
        let query = query
            .bind(column(calls, |call| call.operation.as_ref().map(|id| encoding.key(&id.to_string()))))
            .bind(column(calls, |call| call.saga.as_ref().map(|(id, _)| *id)))
            .bind(column(calls, |call| call.saga.as_ref().map(|(_, origin)| origin.to_string())));
        self.with_context("checking whether calls are due", async move {
            let (mut inbox, mut busy, mut prechecked) = (Sources::new(), HashSet::<i64>::new(), HashSet::<i64>::new());
            for row in self.inner.fetch_all(query).await? {
                match row.try_get::<Option<i64>, _>("number")? {
                    Some(number) if row.try_get::<bool, _>("is_busy")? => busy.extend([number]),
                    Some(number) => prechecked.extend([number]),
                    None => inbox.extend([(admission(&row)?, row.try_get("source")?)]),
                }
            }
            let checks = calls.iter().zip(1_i64..).map(|(call, number)| CallCheck {
                is_due: !busy.contains(&number) && !call.is_known(&inbox),
                is_prechecked: prechecked.contains(&number),
            });
            Ok(checks.collect())
        })
    }
}
