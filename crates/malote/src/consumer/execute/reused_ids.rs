//! Notices events of an adopted table that are skipped as duplicates only because the table's running ids have started
//! again, as after a restore. Such an event's row was written after the inbox row with its id.

use super::{Consumer, transaction::Member};
use malote_core::{
    Envelope, Failure, Identity, ServiceStore, Store, StoreError,
    internal::{Incident, IncidentKind, ROW_TIME, delivery::Inbox},
};
use std::collections::{BTreeMap, HashMap};
use uuid::Uuid;

/// The duplicates whose id may have been reused.
pub(super) fn suspects<S: Store>(members: &[Member<'_, '_, S>]) -> Vec<Envelope> {
    let duplicates = members.iter().filter(|member| member.inbox == Inbox::Duplicate);
    let events = duplicates.filter_map(|member| member.message.envelope());
    events.filter(|event| attribute(event, ROW_TIME).is_some()).cloned().collect()
}

fn attribute<'e>(event: &'e Envelope, name: &str) -> Option<&'e str> {
    event.headers.iter().find(|(other, _)| other == name).map(|(_, value)| value.as_str())
}

impl<S: ServiceStore> Consumer<S> {
    /// Records an incident for those of these committed duplicates that are new events.
    pub(super) async fn report_reused_ids(&self, duplicates: &[Envelope]) {
        if !duplicates.is_empty()
            && let Err(error) = self.try_report_reused_ids(duplicates).await
        {
            tracing::warn!("could not check duplicates for reused ids: {}", Failure::from(error));
        }
    }

    async fn try_report_reused_ids(&self, duplicates: &[Envelope]) -> Result<(), StoreError> {
        let (store, service) = (&self.service.store, &*self.service.name);
        let ids: Vec<Uuid> = duplicates.iter().map(|event| event.id).collect();
        let rows = store.handled(&ids).await?.into_iter().filter(|row| row.consumer == service);
        // of several rows for one event, the latest counts
        let handled: HashMap<_, _> = rows.map(|row| ((row.event, row.source), row.at)).collect();
        // a time in the future comes from a column in local time
        let now = self.now();
        let mut reused: BTreeMap<(&str, &str), Vec<&str>> = BTreeMap::new();
        for event in duplicates {
            if handled
                .get(&(event.id, Some(Identity::of(event).source)))
                .is_some_and(|at| (*at..=now).contains(&event.time))
            {
                reused.entry((&event.source, &event.topic)).or_default().extend(attribute(event, "id"));
            }
        }
        for ((source, topic), rows) in reused {
            let detail = format!(
                "rows of {source} were skipped as duplicates, although they are newer than the events already handled under \
                 their IDs. If the table was restored, advance its sequence past every ID it ever assigned, and insert those \
                 rows again. Otherwise, check its time column and clock"
            );
            tracing::error!(service, topic, ?rows, "{detail}");
            if let Some(store) = store.internal() {
                store.record_incident(&Incident::new(IncidentKind::IdsReused, service, detail).on(topic)).await?;
            }
        }
        Ok(())
    }
}
