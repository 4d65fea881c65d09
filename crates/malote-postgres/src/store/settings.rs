//! Settings that processes store about themselves, for operators.

use super::Inner;
use crate::sql::record::text;
use malote_core::inspect::{LeaderProcess, TableRelay};
use sqlx::Row;

/// The prefix for relays of adopted tables: `publishes:SCHEMA.TABLE:PID@HOST`.
pub(crate) const PUBLISHES: &str = "publishes:";

impl Inner {
    pub(crate) async fn keep_settings(&self, prefix: &str, settings: &[(String, i64)]) -> Result<(), sqlx::Error> {
        let (names, values): (Vec<String>, Vec<i64>) =
            settings.iter().map(|(name, value)| (text(name), *value)).unzip();
        self.execute(self.sql.save_settings.query().bind(text(prefix)).bind(names).bind(values)).await.map(drop)
    }

    pub(crate) async fn list_settings(&self, prefix: &str) -> Result<Vec<(String, i64)>, sqlx::Error> {
        let rows = self.session().await?.finish_with(self.sql.list_settings.query().bind(text(prefix))).await?;
        rows.iter().map(|row| Ok((row.try_get("name")?, row.try_get("value")?))).collect()
    }

    pub(crate) async fn say_who_publishes(
        &self,
        table: &str,
        process: &LeaderProcess,
        leads: bool,
    ) -> Result<(), sqlx::Error> {
        let of_table = format!("{PUBLISHES}{table}:");
        let name = text(&format!("{of_table}{process:#}"));
        let query = self.sql.record_table_relay.query().bind(of_table).bind(name).bind(if leads { 1_i64 } else { -1 });
        self.execute(query).await.map(drop)
    }

    pub(crate) async fn table_relays(&self) -> Result<Vec<TableRelay>, sqlx::Error> {
        let rows = self.session().await?.finish_with(self.sql.list_table_relays.query().bind(PUBLISHES)).await?;
        let mut relays = Vec::new();
        for row in &rows {
            relays.extend(table_relay(row.try_get("name")?, row.try_get("leads")?));
        }
        Ok(relays)
    }
}

/// Parses a row of `list_table_relays`.
pub(crate) fn table_relay(name: &str, leads: bool) -> Option<TableRelay> {
    let (table, process) = name.strip_prefix(PUBLISHES)?.split_once(':')?;
    Some(TableRelay { table: table.to_owned(), process: LeaderProcess::read(process)?, leads })
}
