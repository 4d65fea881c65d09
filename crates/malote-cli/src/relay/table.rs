//! The relay of an outbox table that malote did not make.

use super::settings::{ColumnRole, Layout as Known, Settings};
use malote::{
    AdoptedRelay, StoreError, Transport,
    postgres::{Adopted, Adoption, Layout, Mark, Postgres, Topic},
};
use std::sync::Arc;

/// Rows that are published together.
const BATCH: u32 = 500;

/// Checks the table, and builds its relay.
pub async fn relay(
    store: &Postgres,
    table: &str,
    settings: &Settings,
    transport: Arc<dyn Transport>,
) -> Result<AdoptedRelay<Adopted>, StoreError> {
    let layout = layout(table, settings);
    if layout.order.is_none() {
        tracing::warn!(
            "{table} has no column to order by, so events may pass each other: name one with --column order=COLUMN"
        );
    }
    let adoption = Adoption::of(layout);
    let adoption = settings.source.iter().fold(adoption, Adoption::source);
    let adoption = settings.media_type.iter().fold(adoption, Adoption::media_type);
    let adoption = if settings.parallel { adoption } else { adoption.one_at_a_time() };
    Ok(AdoptedRelay::new(adoption.open(store).await?, transport).batch(settings.batch.unwrap_or(BATCH)))
}

fn layout(table: &str, settings: &Settings) -> Layout {
    let (schema, table) = table.split_once('.').unwrap_or(("public", table));
    let mut layout = match settings.layout {
        Some(Known::Debezium) => Layout::debezium(table),
        Some(Known::PublishedAt) | None => Layout::published_at(table),
    };
    layout.schema = schema.to_owned();
    let (mut prefix, mut topic) = match layout.topic {
        Topic::Column(column) => (String::new(), column),
        Topic::Prefixed(prefix, column) => (prefix, column),
    };
    let mut columns = settings.columns.clone();
    // the topic column comes last, so that it overrides the type column
    columns.sort_by_key(|(what, _)| matches!(what, ColumnRole::Topic));
    for (what, column) in columns {
        match what {
            ColumnRole::Id => layout.id = column,
            ColumnRole::Type => {
                // the topic follows the type, unless the layout has a topic column
                topic = if topic == layout.kind { column.clone() } else { topic };
                layout.kind = column;
            }
            ColumnRole::Topic => topic = column,
            ColumnRole::Key => layout.key = column,
            ColumnRole::Payload => layout.payload = column,
            ColumnRole::Order => layout.order = Some(column),
            ColumnRole::Published => layout.mark = Mark::Time(column),
        }
    }
    prefix = settings.topic_prefix.clone().unwrap_or(prefix);
    layout.topic = if prefix.is_empty() { Topic::Column(topic) } else { Topic::Prefixed(prefix, topic) };
    layout
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_may_be_called_otherwise() {
        let columns = [(ColumnRole::Type, "kind"), (ColumnRole::Key, "order_id"), (ColumnRole::Published, "sent")];
        let columns = columns.map(|(what, column)| (what, column.to_owned())).to_vec();
        let actual = layout("shop.events", &Settings { columns: columns.clone(), ..Settings::default() });
        let expected = Layout {
            schema: "shop".into(),
            kind: "kind".into(),
            topic: Topic::Column("kind".into()),
            key: "order_id".into(),
            mark: Mark::Time("sent".into()),
            ..Layout::published_at("events")
        };
        assert_eq!(actual, expected);
        let settings = Settings { layout: Some(Known::Debezium), columns, ..Settings::default() };
        let topic = Topic::Prefixed("outbox.event.".into(), "aggregatetype".into());
        assert_eq!(layout("events", &settings).topic, topic);
        let settings = Settings { topic_prefix: Some(String::new()), ..settings };
        assert_eq!(layout("events", &settings).topic, Topic::Column("aggregatetype".into()));
    }
}
