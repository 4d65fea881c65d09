//! Keyset pagination over the services, one after the other.

use super::{
    Call, Problem, Reply,
    parameters::{self, Parameters},
};
use crate::{
    operate::{
        actions::Selection,
        documents::{OutboxEntry, ParkedEntry, SagaEntry},
        facts::Service,
        keys::{audit_entries, saga_rows},
    },
    pages::names::definitions,
};
use axum::http::StatusCode;
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use malote::{
    inspect::{AuditFilter, Filter, ScheduledRow},
    saga::{SagaFilter, Status},
};
use malote_core::{
    inspect::RetryLimits,
    internal::operator::{Operator, ParkedCursor, Query, SagaSpan, Span},
};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use uuid::Uuid;

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum List {
    Dead,
    Parked,
    Outbox,
    Scheduled,
    Sagas,
    Incidents,
    Audit,
}

/// The list, the service, and the sort key of the last row that was read.
#[derive(Serialize, Deserialize)]
struct Cursor(List, String, Value);

impl Cursor {
    fn encode(&self) -> String {
        URL_SAFE_NO_PAD.encode(json!(self).to_string())
    }

    fn decode(text: &str, list: List) -> Result<Self, Problem> {
        let cursor = URL_SAFE_NO_PAD.decode(text).ok().and_then(|bytes| serde_json::from_slice::<Self>(&bytes).ok());
        cursor.filter(|cursor| cursor.0 == list).ok_or_else(invalid_cursor)
    }
}

fn invalid_cursor() -> Problem {
    Problem::invalid("cursor: expected the `next` of a page of this list")
}

/// An unreadable service fails the request, because a script would take a partial list for the whole.
pub(super) async fn page(call: Call, list: List) -> Reply {
    let (mut services, mut after) = (call.services()?, Value::Null);
    if let Some(cursor) = call.query.text("cursor") {
        let Cursor(_, name, key) = Cursor::decode(&cursor, list)?;
        let first = services.iter().position(|service| service.name == name).ok_or_else(invalid_cursor)?;
        (services, after) = (services.split_off(first), key);
    }
    let select = selection(&call.query);
    let sagas = definitions(&call.console, select.key.as_deref()).await;
    let (mut items, mut room) = (Vec::new(), call.query.limit());
    for service in services {
        // one more row shows whether there is a next page
        let rows = Box::pin(read(list, service, &call.query, &sagas, &after, room + 1)).await;
        for (key, mut row) in rows.map_err(|problem| problem.in_service(&service.name))? {
            if room == 0 {
                return Ok(json!({"items": items, "next": Cursor(list, service.name.clone(), after).encode()}));
            }
            (room, after) = (room - 1, key);
            if select.has_cause(row[if list == List::Parked { "error" } else { "reason" }].as_str().unwrap_or_default())
            {
                row["service"] = json!(service.name);
                items.push(row);
            }
        }
        after = Value::Null;
    }
    Ok(json!({"items": items, "next": null}))
}

/// Filters mean the same as in an action.
fn selection(query: &Parameters) -> Selection {
    Selection {
        kind: query.text("type"),
        topic: query.text("topic"),
        key: query.text("key"),
        event: query.text("event"),
        by: query.text("by"),
        class: query.text("class"),
        cause: query.text("cause"),
        since: query.time("since"),
        until: query.time("until"),
        definition: query.text("definition"),
        version: query.get("version"),
        at_step: query.text("at_step"),
        older_than_seconds: query.get("older_than_seconds"),
        ..Selection::default()
    }
}

/// Returns the rows after a sort key, each with its own.
async fn read(
    list: List,
    service: &Service,
    query: &Parameters,
    sagas: &[String],
    after: &Value,
    limit: u32,
) -> Result<Vec<(Value, Value)>, Problem> {
    let store = service.store().await.map_err(Problem::unavailable)?;
    let operator = Operator::of(store).ok_or_else(|| Problem::unavailable("this store does not support pagination"))?;
    let operator = operator.with_sagas(sagas);
    let filter = Filter { pending: query.get("pending").unwrap_or(false), ..selection(query).filter() };
    let span = || sort_key(after).map(|after| after.map_or(Span::ALL, |after| Span { after, ..Span::ALL }));
    Ok(match list {
        List::Dead => keyed(&operator.dead_above(&filter, span()?.after, limit).await?, |row| row.id),
        List::Parked => {
            let after: Option<ParkedCursor> = sort_key(after)?;
            let page = operator.page_parked(&selection(query).parked_filter(), after.as_ref(), limit).await?;
            let (keys, rows): (Vec<_>, Vec<_>) = page.into_iter().map(|one| (json!(one.cursor), (one.row, 0))).unzip();
            let limits = RetryLimits::of(store.settings(RetryLimits::PREFIX).await?);
            let entries = ParkedEntry::read(store, rows, &limits).await?;
            keys.into_iter().zip(entries.iter().map(|entry| json!(entry))).collect()
        }
        List::Outbox => {
            let rows = operator.page_outbox(&filter, span()?, limit).await?;
            keyed(&OutboxEntry::read(store, rows).await?, |entry| entry.row.seq)
        }
        List::Scheduled => {
            let (due, id) = sort_key::<(String, Uuid)>(after)?.unzip();
            let due = due.map(|due| parameters::time(&due).ok_or_else(invalid_cursor)).transpose()?;
            let statement = Query::new("list_scheduled_after").bind(due).bind(id).bind(limit);
            let rows: Vec<ScheduledRow> = operator.fetch("listing scheduled messages", statement).await?;
            keyed(&rows, |row| (row.due_at, row.id.clone()))
        }
        List::Sagas => {
            let wanted = query.text("status");
            let statuses =
                Status::ALL.into_iter().filter(|status| wanted.as_deref() == Some(status.as_str())).collect();
            let filter = SagaFilter { statuses, ..selection(query).saga_filter() };
            let span = SagaSpan { after: sort_key(after)?, changed_by: None };
            let rows = if let Some(key) = query.text("key") {
                if filter.older_than.is_some() {
                    return Err(Problem::new(
                        StatusCode::BAD_REQUEST,
                        "older_than_seconds cannot be combined with key",
                    ));
                }
                saga_rows(store, &key, &filter).await?.into_iter().filter(|row| Some(row.id) > span.after).collect()
            } else {
                operator.page_sagas(&filter, span, limit).await?.into_iter().map(|saga| saga.row).collect()
            };
            keyed(&SagaEntry::read(store, rows).await?, |entry| entry.row.id)
        }
        List::Incidents => keyed(&operator.page_incidents(span()?, limit).await?, |row| row.id),
        List::Audit => {
            let Filter { key, since, until, .. } = filter;
            let filter = AuditFilter { key, actor: query.text("actor"), act: query.text("action"), since, until };
            keyed(&audit_entries(store, &filter, sort_key(after)?, limit).await?, |row| row.id)
        }
    })
}

fn sort_key<K: DeserializeOwned>(key: &Value) -> Result<Option<K>, Problem> {
    serde_json::from_value(key.clone()).map_err(|_| invalid_cursor())
}

fn keyed<T: Serialize, K: Serialize>(rows: &[T], key: impl Fn(&T) -> K) -> Vec<(Value, Value)> {
    rows.iter().map(|row| (json!(key(row)), json!(row))).collect()
}
