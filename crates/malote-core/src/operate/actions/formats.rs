//! The stored formats of topics, and the dead letters that lacked one.

use super::Operator;
use crate::{
    event::{
        RecordFormat,
        format::{Formats, propose},
    },
    port::{Columns, FromRow, StoreError, Unreadable},
    store::{
        Query,
        executor::RowSink,
        inspect::{Inspect, Letter, Status},
    },
};
use serde_json::json;

/// The dead letters of one topic that were no events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnreadableLetters {
    /// Their consumer.
    pub consumer: String,
    /// Their topic.
    pub topic: String,
    /// Their number among the newest [`Status::COUNTED`] dead letters.
    pub letters: u64,
    /// The ID of the newest.
    pub newest: i64,
    /// The lines of a format that would read the newest; none if the topic has a format already.
    pub proposal: Vec<String>,
}

impl FromRow for UnreadableLetters {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            topic: row.get("topic")?,
            letters: row.get("letters")?,
            newest: row.get("newest")?,
            proposal: Vec::new(),
        })
    }
}

impl RowSink for Formats {
    fn accept(&mut self, row: &dyn Columns) -> Result<(), Unreadable> {
        self.insert(row.get("topic")?, row.json("format")?);
        Ok(())
    }
}

/// Returns the formats in a database; none if it has not been migrated to a version with them, or is not one of malote's stores.
pub async fn stored_formats(store: &dyn Inspect) -> Result<Formats, StoreError> {
    let mut formats = Formats::new();
    let Some(internal) = store.internal() else { return Ok(formats) };
    match internal.run_query("reading the topics' formats", Query::new("list_topic_formats"), &mut formats).await {
        Ok(()) => Ok(formats),
        Err(error) => match store.tables().await {
            Ok((version, known)) if version < known => Ok(Formats::new()),
            _ => Err(error),
        },
    }
}

impl Operator<'_> {
    /// Stores a topic's format, if the topic still has the format `before`. Returns whether it had.
    pub async fn save_format(
        self,
        topic: &str,
        format: &RecordFormat,
        before: Option<&RecordFormat>,
    ) -> Result<bool, StoreError> {
        let text = |format: &RecordFormat| json!(format).to_string();
        let save = Query::new("save_topic_format").bind(topic).bind(text(format)).bind(before.map(text));
        Ok(self.execute_alone("storing a topic's format", save).await? > 0)
    }

    /// Counts the dead letters that were no events, by topic.
    pub async fn unreadable_letters(self, formats: &Formats) -> Result<Vec<UnreadableLetters>, StoreError> {
        let count = Query::new("count_unreadable_letters").bind(Status::COUNTED.cast_signed());
        let mut all: Vec<UnreadableLetters> = self.fetch("counting unreadable dead letters", count).await?;
        for letters in all.iter_mut().filter(|letters| !formats.contains_key(&letters.topic)) {
            if let Some(sample) = self.read_letters(&[letters.newest]).await?.pop() {
                letters.proposal = propose(&letters.topic, &sample.dead.record);
            }
        }
        Ok(all)
    }

    /// Returns up to `limit` of a consumer's dead letters on these topics that were no events, by ID and beginning after `after`.
    pub async fn page_unreadable(
        self,
        consumer: &str,
        topics: &[String],
        after: i64,
        limit: u32,
    ) -> Result<Vec<Letter>, StoreError> {
        let page = Query::new("page_unreadable_letters").bind(consumer).bind(topics).bind(after).bind(limit);
        let ids: Vec<i64> = self.column("listing unreadable dead letters", "id", page).await?;
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let mut letters = self.read_letters(&ids).await?;
        letters.sort_by_key(|letter| letter.id);
        Ok(letters)
    }

    /// Removes dead letters that were no events. Those have no inbox row, and no lane counts them.
    pub async fn remove_unreadable(self, ids: &[i64]) -> Result<(), StoreError> {
        self.execute_alone("removing dead letters", Query::new("remove_dead_letters").bind(ids)).await.map(drop)
    }

    async fn read_letters(self, ids: &[i64]) -> Result<Vec<Letter>, StoreError> {
        self.fetch("reading dead letters", Query::new("load_dead_letters").bind(ids)).await
    }

    async fn execute_alone(self, doing: &str, statement: Query) -> Result<u64, StoreError> {
        let mut tx = self.0.begin_action(doing).await?;
        let changed = tx.execute(statement).await?;
        tx.end(true).await?;
        Ok(changed)
    }
}
