//! `malote status --drained`: the work that would be lost if another program replaced a service.

use super::{
    overtakers::{self, Successor},
    previous_offsets::PreviousOffsets,
};
use crate::{
    connect::database::DatabaseArgs,
    output::{CommandError, Exit, say},
};
use malote::{StoreError, chain, inspect::Inspect};
use malote_core::internal::{
    diagnosis::{Part, ServiceSnapshot, Snapshot},
    text::count,
};
use std::collections::BTreeSet;

/// Says on standard error what each service has left.
pub(super) async fn report(
    snapshot: &Snapshot,
    database: &DatabaseArgs,
    transport: Option<&str>,
    successor: Successor,
) -> Result<Exit, CommandError> {
    let mut has_work = false;
    let mut is_unknown = !snapshot.unreachable.is_empty();
    for service in &snapshot.services {
        let (name, mut work) = (&service.name, unfinished(service));
        // with --store, the service's name need not be its consumer's
        let consumers = BTreeSet::from_iter(service.status.consumers.iter().map(|of| &of.name).chain([name]));
        let (mut overtaken, mut previous) = (BTreeSet::new(), PreviousOffsets::default());
        for (_, url) in database.services().await?.into_iter().filter(|(other, _)| other == name) {
            let (store, _) = url.open().await.map_err(|error| CommandError::new(name, error))?;
            let topics = overtakers::topics(&consumers, store.inspect(), transport, successor).await;
            let offsets = previous.add(&consumers, store.inspect(), transport).await;
            let placements = say_placements(name, store.inspect()).await;
            store.close().await;
            overtaken.extend(topics?);
            offsets?;
            placements.map_err(|error| CommandError::new(name, chain(&error)))?;
        }
        for topic in overtaken {
            work.push(format!(
                "handled records of {topic} beyond the group's offset, which the next consumer would repeat unless the service \
                 catches up first"
            ));
        }
        if previous.lost() > 0 {
            work.push(format!(
                "{} of topics that only the previous consumer reads, whose records it would repeat or miss",
                count(previous.lost(), "expired or lowered offset")
            ));
        }
        if !work.is_empty() {
            has_work = true;
            say(&format!("malote: {name} is not drained: {}", work.join(", ")));
        } else if !service.knows_pending() || !service.knows(Part::Incidents) {
            is_unknown = true;
            say(&format!("malote: unknown whether {name} has unsent events; see its findings"));
        } else {
            say(&format!("malote: {name} is drained"));
            say(
                "malote: the next consumer must start at the consumer group's offsets, and not at any that it has stored itself",
            );
        }
        previous.advice().iter().for_each(|line| say(&format!("malote: {line}")));
    }
    Ok(match () {
        () if is_unknown => Exit::Error,
        () if has_work => Exit::Wrong,
        () => Exit::Fine,
    })
}

/// Only the operator knows how the next producer places keys.
async fn say_placements(service: &str, store: &dyn Inspect) -> Result<(), StoreError> {
    let Some(store) = store.internal() else { return Ok(()) };
    for (topic, placement) in store.stored_placements().await?.unwrap_or_default().topics {
        let Some(partitioner) = placement.partitioner else { continue };
        say(&format!(
            "malote: {service} places the keys of {topic} by {partitioner} in {}. If the next producer does not, let the topic's \
             consumers catch up first",
            count(placement.partitions.into(), "partition")
        ));
    }
    Ok(())
}

fn unfinished(service: &ServiceSnapshot) -> Vec<String> {
    let status = &service.status;
    let sagas = status.sagas.iter().filter(|of| !of.status.is_final());
    let counts = [
        (status.outbox.pending, "unsent event"),
        (status.scheduled, "scheduled message"),
        (service.sum(|consumer| consumer.parked_messages), "parked message"),
        (service.dead_letters(), "dead letter"),
        (sagas.map(|of| of.count).sum(), "unfinished saga"),
    ];
    counts.into_iter().filter(|(n, _)| *n > 0).map(|(n, what)| count(n, what)).collect()
}
