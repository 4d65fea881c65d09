//! Filters, the audit log, and other queries that belong to no action.

use super::Operator;
use crate::{
    port::{Columns, FromRow, StoreError, Unreadable},
    store::{
        Query,
        inspect::{AuditFilter, AuditRow, Filter, LookupField, RowKind},
    },
};
use bytes::Bytes;
use chrono::{DateTime, Utc};

struct Name(String);

impl FromRow for Name {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        // on SQLite, a header's value need not be UTF-8
        let lossy = |_| row.get::<Bytes>("name").map(|name| String::from_utf8_lossy(&name).into_owned());
        row.get::<String>("name").or_else(lossy).map(Self)
    }
}

impl Operator<'_> {
    /// Binds a filter: `$1` ids, `$2` by, `$3` type, `$4` topic, `$5` keys, `$6` class, `$7` event, `$8` since and `$9`
    /// until. `$10` is the limit.
    ///
    /// A single key in `$5` matches exactly. Several also match either part of `KEY (saga ID)`, whose suffix has 44 characters.
    pub async fn filtered(self, name: &'static str, filter: &Filter, limit: u32) -> Result<Query, StoreError> {
        let mut keys = None;
        if let Some(key) = &filter.key {
            let mut all = vec![self.0.stored_key(key)];
            // lanes shorten a long key, but the outbox does not
            let whole = if all[0].chars().count() < key.chars().count() { key.clone() } else { all[0].clone() };
            if self.1.is_some() {
                all.push(whole);
                all.extend(self.derived_ids(key).await?);
            } else if name == "list_outbox" {
                all.push(whole);
            }
            keys = Some(all);
        }
        Ok(Query::new(name)
            .bind(filter.ids.as_deref())
            .bind(filter.by.as_ref())
            .bind(filter.kind.as_ref())
            .bind(filter.topic.as_ref())
            .bind(keys)
            .bind(filter.class.as_ref())
            .bind(filter.event.as_ref())
            .bind(filter.since)
            .bind(filter.until)
            .bind(limit))
    }

    /// Returns audit entries with ids below `before`, newest first.
    pub async fn page_audit(
        self,
        filter: &AuditFilter,
        before: Option<i64>,
        limit: u32,
    ) -> Result<Vec<AuditRow>, StoreError> {
        let query = Query::new("list_audit").bind(limit).bind(filter.actor.as_ref()).bind(filter.act.as_ref());
        let query = query.bind(filter.since).bind(filter.until).bind(filter.key.as_ref()).bind(filter.key_hash());
        self.fetch("reading the audit log", query.bind(before.unwrap_or(i64::MAX))).await
    }

    /// Completes a prefix to keys or event ids.
    pub async fn complete(
        self,
        rows: RowKind,
        field: LookupField,
        prefix: &str,
        limit: u32,
    ) -> Result<Vec<String>, StoreError> {
        let query = Query::new("complete_names").bind(rows.by(field)).bind(prefix).bind(limit);
        let names: Vec<Name> = self.fetch("looking up a prefix", query).await?;
        Ok(names.into_iter().map(|name| name.0).collect())
    }

    /// Returns the time by the database's clock.
    pub async fn now(self) -> Result<DateTime<Utc>, StoreError> {
        Ok(self
            .column::<DateTime<Utc>>("reading the clock", "now", Query::new("read_clock"))
            .await?
            .pop()
            .unwrap_or_default())
    }
}
