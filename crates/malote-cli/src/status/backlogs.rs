//! Backlogs from the transport itself: services record their own, but not while they are down.

use super::ServiceStatus;
use crate::{
    CommandError, clock,
    out::{ServiceRow, say},
    relay, sources,
};
use futures::future::try_join_all;
use malote::{chain, inspect::Backlog};
use malote_core::PartitionBacklog;
use std::time::Duration;

/// The timeout for a transport that was named, and for one from `malote.toml`: an unavailable broker must not hold up
/// what the stores know.
const NAMED_TIMEOUT: Duration = Duration::from_secs(5);
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(1);

/// Replaces the recorded backlogs with the transport's. A failure leaves them, and is reported if a transport was named.
pub async fn refresh(named: Option<&str>, answers: &mut [ServiceRow<ServiceStatus>]) {
    if let (Err(why), Some(_)) = (try_refresh(named, answers).await, named) {
        say(&format!("malote: the backlogs are as services saw them last: {why}"));
    }
}

/// The flow documents say which topics each service reads.
async fn try_refresh(named: Option<&str>, answers: &mut [ServiceRow<ServiceStatus>]) -> Result<(), String> {
    let unusable = |error: CommandError| error.to_string();
    let Some(transport) = relay::existing_transport(named).await.map_err(unusable)? else { return Ok(()) };
    let topology = sources::topology().map_err(unusable)?;
    let queries = answers.iter_mut().map(async |of| {
        let Some(service) = topology.services.iter().find(|service| service.name == of.service) else { return Ok(()) };
        let waiting = transport.waiting(&of.service, &service.topics()).await.map_err(|error| chain(&error))?;
        if let Some(waiting) = waiting {
            let recorded = of.row.backlogs.extract_if(.., |backlog| backlog.consumer == of.service).next();
            of.row.backlogs.extend(backlog(&of.service, &waiting, recorded));
        }
        Ok::<_, String>(())
    });
    let limit = clock::timeout(if named.is_some() { NAMED_TIMEOUT } else { DEFAULT_TIMEOUT });
    let done = tokio::time::timeout(limit, try_join_all(queries)).await;
    done.map_err(|_| format!("{} does not answer", transport.system()))?.map(drop)
}

/// The sum over all partitions; none if nothing waits. Without an age from the transport, the recorded one is kept.
fn backlog(consumer: &str, waiting: &[PartitionBacklog], recorded: Option<Backlog>) -> Option<Backlog> {
    let oldest = waiting.iter().filter_map(|first| first.age).max().map(|age| age.as_secs_f64());
    (!waiting.is_empty()).then(|| Backlog {
        consumer: consumer.to_owned(),
        messages: waiting.iter().map(|first| first.unread.records).sum(),
        oldest_seconds: oldest.or(recorded.map(|backlog| backlog.oldest_seconds)).unwrap_or_default(),
    })
}
