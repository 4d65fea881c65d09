//! Finds the records that the index has missed: expired ones, and those that its group has passed without it.

use super::{Index, read};
use chrono::{DateTime, Utc};
use malote::{Transport, chain};
use malote_core::{RecordOffset, internal::log::console_group};
use std::time::SystemTime;
use uuid::Uuid;

/// The offsets that one scan holds in memory.
const WINDOW: i64 = 2_000;

/// Records what has expired. If `group` has passed an event since `kept_since` that the index lacks, as after a restore of
/// the file, gives the index a new group and returns it.
pub(super) async fn check(
    index: &Index,
    transport: &dyn Transport,
    group: &str,
    topics: &[String],
    kept_since: DateTime<Utc>,
) -> Result<Option<String>, String> {
    let Some(admin) = transport.groups() else { return Ok(None) };
    let partitions = admin
        .bounds(group, topics, SystemTime::UNIX_EPOCH.max(kept_since.into()))
        .await
        .map_err(|error| chain(&error))?;
    let unread = index.skip_expired(group.to_owned(), partitions).await.map_err(|error| error.to_string())?;
    if unread.is_empty() {
        return Ok(None);
    }
    let Some(lags) = transport.unread(group, topics).await.map_err(|error| chain(&error))? else { return Ok(None) };
    for (topic, partition, offsets) in unread {
        let lag = lags.iter().find(|lag| lag.topic == topic && lag.partition == partition);
        let resumes_at = lag.map_or(offsets.end, |lag| lag.offset.min(offsets.end));
        // offsets alone prove no loss: Kafka leaves some unused, and earlier releases save no positions
        for start in (offsets.start..resumes_at).step_by(WINDOW as usize) {
            let mut ranges = Vec::from_iter((0..partition).map(|_| 0..0));
            ranges.push(start..resumes_at.min(start + WINDOW));
            let records = admin.scan(&topic, &ranges, |_| true).await.map_err(|error| chain(&error))?;
            for (offset, record) in records {
                let place = RecordOffset { topic: topic.clone(), partition, offset, assignment: 0 };
                let Some(event) = read::decode(&index.0.progress.formats(), &place, &record) else { continue };
                if event.time >= kept_since && !index.contains(event.id).await.map_err(|error| error.to_string())? {
                    return replace_group(index).await.map(Some);
                }
            }
        }
    }
    Ok(None)
}

async fn replace_group(index: &Index) -> Result<String, String> {
    tracing::warn!("the event index is behind its consumer group, as after a restore; reading the topics again");
    let (sql, group) = ("UPDATE reader SET consumer_group = ?1", console_group(Uuid::now_v7()));
    index.run(true, move |file| file.execute(sql, [&group]).map(|_| group)).await.map_err(|error| error.to_string())
}
