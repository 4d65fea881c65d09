//! Builds the statements for an adopted table from its layout and the catalogue.

use super::{Layout, Mark, Topic, row::Payload};
use crate::{Problem, identifier::Identifier, sql::Statement, store::Inner};
use malote_core::Read;
use sqlx::{PgConnection, Row};

/// The statements for one adopted table.
#[derive(Clone)]
pub(super) struct TableStatements {
    pub(super) claim_rows: Statement,
    pub(super) mark_rows: Statement,
    pub(super) status_adopted: Statement,
    /// Removes the skip entries of deleted rows; `None` without malote's tables.
    pub(super) prune_skipped: Option<Statement>,
}

/// The names of a layout, checked, and quoted for a statement.
pub(super) struct Table {
    schema: Identifier,
    table: Identifier,
    id: Identifier,
    kind: Identifier,
    topic: Identifier,
    key: Identifier,
    payload: Identifier,
    order: Option<Identifier>,
    mark: Option<Identifier>,
}

/// What the catalogue says of the columns in use.
pub(super) struct ColumnTypes {
    id: String,
    pub(super) payload: Payload,
    order: Option<String>,
    mark: Option<String>,
    /// A view has no `ctid`.
    view: bool,
}

impl Table {
    pub(super) fn of(layout: &Layout) -> Result<Self, Problem> {
        let column = |name: &str| Identifier::new("the column", name);
        let (Topic::Column(topic) | Topic::Prefixed(_, topic)) = &layout.topic;
        Ok(Self {
            schema: Identifier::new("the schema", &layout.schema)?,
            table: Identifier::new("the table", &layout.table)?,
            id: column(&layout.id)?,
            kind: column(&layout.kind)?,
            topic: column(topic)?,
            key: column(&layout.key)?,
            payload: column(&layout.payload)?,
            order: layout.order.as_deref().map(column).transpose()?,
            mark: if let Mark::Time(name) = &layout.mark { Some(column(name)?) } else { None },
        })
    }

    /// `SCHEMA.TABLE`, for display.
    pub(super) fn name(&self) -> String {
        format!("{}.{}", self.schema.as_str(), self.table.as_str())
    }

    /// For a statement.
    pub(super) fn quoted(&self) -> String {
        format!("{}.{}", self.schema.quoted(), self.table.quoted())
    }

    pub(super) async fn column_types(
        &self,
        connection: &mut PgConnection,
    ) -> Result<Result<ColumnTypes, Problem>, sqlx::Error> {
        let query = sqlx::query(include_str!("../../sql/list_columns.sql")).bind(self.schema.as_str());
        let rows = query.bind(self.table.as_str()).fetch_all(connection).await?;
        let columns: Vec<(String, String)> =
            rows.iter().map(|row| Ok((row.try_get(0)?, row.try_get(1)?))).collect::<Result<_, sqlx::Error>>()?;
        let view = rows.first().map_or(Ok(false), |row| row.try_get("view"))?;
        Ok(self.types(&columns, view))
    }

    fn types(&self, columns: &[(String, String)], view: bool) -> Result<ColumnTypes, Problem> {
        if columns.is_empty() {
            return Err(Problem::Table(self.name()));
        }
        let kind = |name: &Identifier| {
            columns.iter().find(|(column, _)| column == name.as_str()).map(|(_, kind)| kind.clone())
        };
        let all = [&self.id, &self.kind, &self.topic, &self.key, &self.payload].into_iter();
        let missing = all.chain(&self.order).chain(&self.mark).filter(|name| kind(name).is_none());
        let mut missing: Vec<&str> = missing.map(Identifier::as_str).collect();
        // a type may be the topic, too
        missing.dedup();
        let (Some(id), Some(payload), true) = (kind(&self.id), kind(&self.payload), missing.is_empty()) else {
            let there = columns.iter().map(|(column, _)| column.as_str()).collect::<Vec<_>>();
            return Err(Problem::Columns { table: self.name(), missing: missing.join(", "), there: there.join(", ") });
        };
        let payload = Payload::of(&payload).ok_or(Problem::Payload(payload))?;
        let mark = self.mark.as_ref().and_then(kind);
        let is_mark_type =
            |kind: &String| ["boolean", "date", "timestamp", "text", "character"].iter().any(|of| kind.starts_with(of));
        if !mark.as_ref().is_none_or(is_mark_type) {
            return Err(Problem::Refused(
                "the column that says which rows are published has to be a time or a boolean",
            ));
        }
        Ok(ColumnTypes { id, payload, order: self.order.as_ref().and_then(kind), mark, view })
    }

    /// Builds the statements. `by` owns the table's dead letters, if they can be stored.
    pub(super) fn statements(&self, inner: &Inner, types: &ColumnTypes, by: Option<&str>) -> TableStatements {
        // made of names that were checked, so there is nothing in it that ends a literal
        let by = by.map(|by| format!("'{by}'"));
        let (schema, id) = (inner.schema.quoted(), self.id.quoted());
        let ours = |table: &str| {
            let count = |by| format!("(SELECT count(*) FROM {schema}.{table} WHERE by = {by})");
            by.as_ref().map_or("0::int8".into(), count)
        };
        // OFFSET 0 keeps it a question about each row: as a join it would cost the order of the index
        let unskipped = by.as_ref().map_or(String::new(), |by| {
            format!(
                "AND NOT EXISTS (SELECT FROM {schema}.skipped s WHERE s.by = {by} AND s.id = t.{id}::text OFFSET 0)"
            )
        });
        let words = [
            ("TABLE", self.quoted()),
            ("SCHEMA", schema.clone()),
            ("ID", id),
            ("TYPE", types.id.clone()),
            ("KIND", self.kind.quoted()),
            ("TOPIC", self.topic.quoted()),
            ("KEY", self.key.quoted()),
            ("PAYLOAD", self.payload.quoted()),
            ("BYTES", types.payload.bytes_of(&format!("t.{}", self.payload.quoted()))),
            ("MOST", Read::BYTES.to_string()),
            ("TIME", self.time(types)),
            ("ORDER", self.order(types)),
            ("WAITING", self.waiting(types)),
            ("UNSKIPPED", unskipped),
            ("SKIPPED", ours("skipped")),
            ("DEAD", ours("dead")),
            ("BY", by.clone().unwrap_or_default()),
            ("MARK", self.mark.as_ref().map(Identifier::quoted).unwrap_or_default()),
            ("DONE", if types.is_flag() { "true".into() } else { "clock_timestamp()".into() }),
        ];
        let statement = |text| Statement::of(text, &words);
        TableStatements {
            claim_rows: statement(include_str!("../../sql/claim_rows.sql")),
            mark_rows: statement(match self.mark {
                Some(_) => include_str!("../../sql/mark_rows.sql"),
                None => include_str!("../../sql/delete_rows.sql"),
            }),
            status_adopted: statement(include_str!("../../sql/status_adopted.sql")),
            prune_skipped: by.is_some().then(|| statement(include_str!("../../sql/prune_skipped.sql"))),
        }
    }

    /// The condition that selects unpublished rows.
    fn waiting(&self, types: &ColumnTypes) -> String {
        let Some(mark) = &self.mark else { return String::new() };
        format!("AND t.{} IS {}", mark.quoted(), if types.is_flag() { "NOT TRUE" } else { "NULL" })
    }

    /// An expression for a row's creation time, NULL if the table has none.
    fn time(&self, types: &ColumnTypes) -> String {
        let is_time = |kind: &String| kind.starts_with("timestamp") || kind == "date";
        let column = self.order.as_ref().filter(|_| types.order.as_ref().is_some_and(is_time));
        column.map_or("NULL::timestamptz".into(), |column| {
            let time = format!("t.{}::timestamptz", column.quoted());
            // neither infinity nor a year that no event can have
            format!("CASE WHEN {time} BETWEEN '0001-01-01' AND '9999-12-31' THEN {time} END")
        })
    }

    /// Rows of one transaction have the same `now()`; their physical order usually breaks the tie.
    fn order(&self, types: &ColumnTypes) -> String {
        let place = if types.view { "" } else { ", t.ctid" };
        self.order.as_ref().map_or(String::new(), |column| format!("ORDER BY t.{}{place}", column.quoted()))
    }
}

impl ColumnTypes {
    /// Whether published rows have a flag instead of a time.
    fn is_flag(&self) -> bool {
        self.mark.as_deref() == Some("boolean")
    }
}
