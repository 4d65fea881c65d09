//! The layout of an adopted outbox table.

use super::Adopted;
use crate::Postgres;
use malote_core::StoreError;

/// The table and columns of an adopted outbox. Names must match `[A-Za-z0-9_]`, and are quoted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layout {
    /// The table's schema.
    pub schema: String,
    /// The table.
    pub table: String,
    /// Column with the event's id; unique. An id that is not a UUID is turned into one by hashing.
    pub id: String,
    /// Column with the event's type.
    pub kind: String,
    /// Where events are published.
    pub topic: Topic,
    /// Column with the ordering key. A row without one uses its id as the key.
    pub key: String,
    /// Column with the payload: `json`, `jsonb`, text or `bytea`. `jsonb` is published in PostgreSQL's normalised form.
    pub payload: String,
    /// Column by which rows are ordered: a time, or a number that grows. Without one no order is promised, not
    /// even that of one key: PostgreSQL puts new rows where it finds room.
    pub order: Option<String>,
    /// How a row is marked as published.
    pub mark: Mark,
}

/// Where the events of an adopted table are published.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Topic {
    /// The column holds the topic.
    Column(String),
    /// The topic is a prefix (first field) followed by the value of a column (second field).
    Prefixed(String, String),
}

/// How a row of an adopted table is marked as published.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mark {
    /// The column holds the time at which it was published, and NULL before; a `boolean` is true once it is published.
    Time(String),
    /// It is deleted.
    Delete,
}

impl Layout {
    /// A table with the columns `id, aggregate_type, aggregate_id, event_type, payload, created_at,
    /// published_at`; the topic is the event's type, the key the aggregate's id. Rows go in the order of `created_at`, and
    /// those of one transaction, which have the same, in none.
    pub fn published_at(table: &str) -> Self {
        Self {
            schema: "public".into(),
            table: table.into(),
            id: "id".into(),
            kind: "event_type".into(),
            topic: Topic::Column("event_type".into()),
            key: "aggregate_id".into(),
            payload: "payload".into(),
            order: Some("created_at".into()),
            mark: Mark::Time("published_at".into()),
        }
    }

    /// The columns that Debezium's outbox router reads, `id, aggregatetype, aggregateid, type,
    /// payload`; the topic is `outbox.event.<aggregatetype>`, and published rows are deleted.
    ///
    /// Writers must leave the rows in the table. Debezium's Quarkus extension deletes each row in the inserting
    /// transaction, so that only the write-ahead log shows it: set `quarkus.debezium-outbox.remove-after-insert=false`.
    /// Set [`order`](Self::order) to its `timestamp` column, or to one of yours.
    pub fn debezium(table: &str) -> Self {
        Self {
            schema: "public".into(),
            table: table.into(),
            id: "id".into(),
            kind: "type".into(),
            topic: Topic::Prefixed("outbox.event.".into(), "aggregatetype".into()),
            key: "aggregateid".into(),
            payload: "payload".into(),
            order: None,
            mark: Mark::Delete,
        }
    }
}

/// A builder for [`Adopted`], with options beyond the layout.
#[derive(Clone, Debug)]
pub struct Adoption {
    pub(super) layout: Layout,
    pub(super) source: Option<String>,
    pub(super) media_type: Option<String>,
    pub(super) one_at_a_time: bool,
}

impl Adoption {
    /// Creates a builder for a table with this layout.
    pub fn of(layout: Layout) -> Self {
        Self { layout, source: None, media_type: None, one_at_a_time: false }
    }

    /// Sets the `source` of the events. Defaults to `DATABASE/SCHEMA/TABLE`.
    ///
    /// Source and id identify an event, so tables whose ids may collide need different sources: two databases with the
    /// same name, for example.
    #[must_use]
    pub fn source(mut self, source: impl Into<String>) -> Self {
        self.source = Some(source.into());
        self
    }

    /// Sets the media type of all payloads. By default it follows from the column: `json`, `jsonb`, and a JSON object
    /// or array in text or `bytea` are `application/json`; other text is `text/plain`, other bytes are
    /// `application/octet-stream`.
    #[must_use]
    pub fn media_type(mut self, media_type: impl Into<String>) -> Self {
        self.media_type = Some(media_type.into());
        self
    }

    /// Lets one relay at a time work on the table, however many run, so that they keep the order of the rows.
    #[must_use]
    pub fn one_at_a_time(mut self) -> Self {
        self.one_at_a_time = true;
        self
    }

    /// Validates the table and prepares its statements.
    ///
    /// # Errors
    /// As for [`Adopted::open`].
    pub async fn open(self, store: &Postgres) -> Result<Adopted, StoreError> {
        Adopted::adopt(store, self).await
    }
}
