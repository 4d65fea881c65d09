//! Compares the outbox with its checkpoint: publishes again what the log has lost ([`rewind`]), and reports what the outbox
//! has lost ([`is_behind_checkpoint`]).

use super::{Relay, RelayError};
use malote_core::{
    Store,
    inspect::Replay,
    internal::{IncidentKind, Producer, is_behind_checkpoint, rewind},
    relay::{Cursor, Ranges, Window},
};
use std::{sync::Arc, time::Duration};

/// The setting with the outbox's id in the log. It exists while the transport is one that keeps checkpoints.
pub(super) const OUTBOX_ID: &str = "log:outbox";
/// The setting with the age in seconds up to which consumers recognise a duplicate.
const REPLAYABLE: &str = "replayable";
/// The rows among which one is readable.
const PAGE: usize = 32;

impl<S: Store> Relay<S> {
    /// Begins a session with the log, and returns it with the cursor to continue from.
    pub(super) async fn begin_session(
        &self,
        stored: Cursor,
    ) -> Result<(Option<Arc<dyn Producer>>, Cursor), RelayError> {
        let (transport, store) = (&self.service.transport, &self.service.store);
        if !transport.keeps_checkpoints() {
            return Ok((None, stored));
        }
        let Some(id) = self.position.setting(OUTBOX_ID).await? else {
            // the checkpoint first, or a crash in between would look like a loss
            let id = fastrand::i64(1..);
            let producer = transport.producer(id).await?;
            if producer.save(&stored).await? {
                store.keep_settings(OUTBOX_ID, &[(OUTBOX_ID.to_owned(), id)]).await?;
            }
            return Ok((Some(producer), stored));
        };
        let producer = transport.producer(id).await?;
        let cursor = match rewind(&stored, producer.checkpoint().unwrap_or(&Cursor::default())) {
            Some(rewound) => self.report_loss(&stored, rewound, producer.checkpoint().is_some()).await?,
            None => stored.clone(),
        };
        self.service.traffic.set_resent_until(if cursor == stored { 0 } else { stored.high });
        if self.report_lost_commits(&*producer, &cursor).await? {
            // at once, so that the next leader does not report it again
            producer.save(&cursor).await?;
        }
        Ok((Some(producer), cursor))
    }

    /// Records an incident if the database has lost rows that were published. Returns whether it has.
    async fn report_lost_commits(&self, producer: &dyn Producer, cursor: &Cursor) -> Result<bool, RelayError> {
        let is_reported = self.position.reported().take() == Some(cursor.high);
        let ahead = producer.checkpoint().filter(|checkpoint| checkpoint.high > cursor.high);
        let (Some(checkpoint), Some(store)) = (ahead, self.position.internal()) else { return Ok(false) };
        if !is_behind_checkpoint(&store.outbox_state(producer.anchor()).await?, checkpoint) {
            return Ok(false);
        }
        if is_reported {
            return Ok(true);
        }
        let detail = format!(
            "the database has lost commits whose events were published, as after a restore or a failover: its cursor is at \
             position {}, and its checkpoint in the log at {}",
            cursor.high, checkpoint.high
        );
        let service = &self.service.name;
        tracing::error!(%service, kind = IncidentKind::OutboxRewound.as_str(), "{detail}");
        self.position.record(IncidentKind::OutboxRewound, service, detail).await?;
        Ok(true)
    }

    /// Records the incident, and returns the cursor without the rows that cannot be published again.
    async fn report_loss(&self, stored: &Cursor, mut cursor: Cursor, knows_outbox: bool) -> Result<Cursor, RelayError> {
        let (service, lost) = (&self.service.name, cursor.floor());
        let skipped = self.last_unavailable(lost, stored.floor()).await?;
        cursor.gaps.remove(0, skipped);
        cursor.high = cursor.high.max(skipped);
        let mut detail = String::from(match knows_outbox {
            true => "The log has lost acknowledged records, as after a restore or a failover.",
            false => "The log has no records of this outbox: it was replaced, or restored from an early backup.",
        });
        if cursor != *stored {
            detail += &format!(" The relay publishes positions {} to {} again.", cursor.floor() + 1, stored.high);
        }
        if skipped > lost {
            detail += &format!(
                " Positions {} to {skipped} are NOT published again: they have left the outbox, or are too old for consumers \
                 to recognise as duplicates.",
                lost + 1
            );
        }
        tracing::error!(%service, kind = IncidentKind::LogRewound.as_str(), "{detail}");
        self.position.record(IncidentKind::LogRewound, service, detail).await?;
        Ok(cursor)
    }

    /// The last position in `after..=until` that was pruned or is too old to publish again; `after` if there is none.
    async fn last_unavailable(&self, after: i64, until: i64) -> Result<i64, RelayError> {
        let read = async |high, limit| self.service.store.read(&Window { high, gaps: Ranges::default(), limit }).await;
        let oldest = read(0, 1).await?.rows.first().map_or(i64::MAX, |row| row.seq);
        let age =
            self.position.setting(REPLAYABLE).await?.map_or(Replay::YOUNG, |s| Duration::from_secs(s.unsigned_abs()));
        let now = self.outbox.sealer(Default::default()).clock.now();
        // the next readable row, if that is too old
        let old_after = async |seq| {
            let first =
                read(seq, PAGE).await?.rows.into_iter().find_map(|row| Some((row.seq, row.envelope.ok()?.time)));
            let is_old = |(_, time): &(i64, chrono::DateTime<chrono::Utc>)| {
                (now - *time).to_std().is_ok_and(|since| since > age)
            };
            Ok::<_, RelayError>(first.filter(is_old).map(|(seq, _)| seq))
        };
        // a binary search, so that it ends within the lease; its first probe usually settles it
        let (mut low, mut high) = (after.max(oldest - 1), until);
        let mut probe = low;
        while low < high {
            match old_after(probe).await? {
                Some(seq) => low = seq,
                None => high = probe,
            }
            probe = low + (high - low) / 2;
        }
        Ok(low.min(until))
    }
}
