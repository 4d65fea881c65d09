//! The default transport of a container: a log in the service's own database. A forgotten setting must not select it unnoticed.

use crate::{
    connect::{retry::OpenError, sql::qualify},
    topology::{declared::covers, delivery::Delivery},
};
use malote::postgres::Postgres;
use sqlx::AssertSqlSafe;
use std::collections::BTreeSet;

const NAMED_TYPES: usize = 10;
const HISTORY: &str = "
    SELECT latest.transport_id, latest.transport,
           EXISTS (SELECT FROM malote.relay WHERE high > 0) OR EXISTS (SELECT FROM malote.consumer_offset),
           to_regclass('malote_log.log_identity') IS NOT NULL
      FROM (SELECT) AS one
      LEFT JOIN (SELECT * FROM malote.registration WHERE transport_id <> '' ORDER BY seen_at DESC LIMIT 1) AS latest ON true";
const LOG: &str = "SELECT min(id::text), EXISTS (SELECT FROM malote_log.topic) FROM malote_log.log_identity";

/// Fails if the store has last used another transport.
pub async fn check(store: &Postgres) -> Result<(), OpenError> {
    let history = sqlx::query_as(AssertSqlSafe(qualify(HISTORY, Some(store.schema())))).persistent(false);
    let mut tx = store.pool().begin().await?;
    let (used_id, used, was_active, has_log): (Option<String>, Option<String>, bool, bool) =
        history.fetch_one(&mut *tx).await?;
    let (own_id, has_topics): (Option<String>, bool) = match has_log {
        true => sqlx::query_as(LOG).persistent(false).fetch_one(&mut *tx).await?,
        false => (None, false),
    };
    tx.rollback().await?;
    let is_own = match used_id {
        // the rest is the database's name, which a restore may change
        Some(id) => id.split(' ').next() == own_id.as_deref(),
        None => has_topics || !was_active,
    };
    if is_own {
        return Ok(());
    }
    Err(OpenError::Permanent(format!(
        "no transport is set, but this database has used {}; set MALOTE_TRANSPORT to its URL. To move to a log in this \
         database, set it to this database's URL",
        used.as_deref().unwrap_or("another transport")
    )))
}

/// Names the types that only another service can publish or consume.
pub fn warning(delivery: &Delivery) -> Option<String> {
    let (own, coordinator) = (&delivery.declared, delivery.coordinator());
    let consumed = || delivery.subscriptions().chain(coordinator.routes.iter().map(|route| &route.consumes));
    let emitted = || own.all_emitted().chain(coordinator.all_emitted());
    let unpublished = consumed().filter(|subscription| !emitted().any(|event| covers(subscription, event)));
    let unconsumed = emitted()
        .filter(|event| !own.terminal.contains(event) && !coordinator.terminal.contains(event))
        .filter(|event| !consumed().any(|subscription| covers(subscription, event)));
    let types = BTreeSet::from_iter(unpublished.chain(unconsumed).map(|event| event.name.as_str()));
    let named = Vec::from_iter(types.iter().copied().take(NAMED_TYPES)).join(", ");
    let more = if types.len() > NAMED_TYPES { ", and more" } else { "" };
    (!types.is_empty()).then(|| {
        format!("no transport is set, but these types need another service: {named}{more}; give all services the same MALOTE_TRANSPORT")
    })
}
