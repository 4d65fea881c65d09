//! Reads the stored formats of topics.

use super::{Query, executor::RowSink, inspect::Inspect};
use crate::{
    event::format::Formats,
    port::{Columns, StoreError, Unreadable},
};

/// The name under which the formats of a database's relay are stored. No consumer has it.
pub const RELAY: &str = "";

impl RowSink for Formats {
    fn accept(&mut self, row: &dyn Columns) -> Result<(), Unreadable> {
        self.insert(row.get("topic")?, row.json("format")?);
        Ok(())
    }
}

/// Returns a consumer's formats, or one for each topic that any consumer in the database has a format for. There are none if the
/// database has not been migrated to a version with them, or is not one of malote's stores.
pub async fn stored_formats(store: &dyn Inspect, consumer: Option<&str>) -> Result<Formats, StoreError> {
    let (mut formats, list) = (Formats::new(), Query::new("list_topic_formats").bind(consumer.map(str::to_owned)));
    let Some(internal) = store.internal() else { return Ok(formats) };
    match internal.run_query("reading the topics' formats", list, &mut formats).await {
        Ok(()) => Ok(formats),
        Err(error) => match store.tables().await {
            Ok((version, known)) if version < known => Ok(Formats::new()),
            _ => Err(error),
        },
    }
}
