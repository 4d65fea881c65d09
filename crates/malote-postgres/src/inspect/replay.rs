//! Replays outbox rows by appending copies with the original ids and times, so that consumers deduplicate them.
//!
//! In steps, each a short transaction with its row in `audit`. A long one would hold a gap open between any two rows that
//! others write meanwhile, until the relay has as many gaps as it keeps and takes no new rows.

use crate::outbox::unanchored;
use crate::store::{Inner, seconds};
use chrono::{DateTime, Utc};
use malote_core::{
    Envelope, Read, StoreError,
    inspect::{Acted, AuditInfo, Filter, Replay, Replaying},
    internal::Anchor,
    relay::Window,
};
use sqlx::Row;
use std::sync::Arc;

const DOING: &str = "replaying outbox rows";
/// Rows of one step.
const STEP: u32 = 200;

impl Inner {
    pub(super) async fn replay(
        self: &Arc<Self>,
        act: &AuditInfo,
        filter: &Filter,
        how: Replay,
    ) -> Result<Acted, StoreError> {
        how.check(DOING)?;
        let failed = |error| self.failed(DOING, error);
        let (dry, target) = (how.dry, how.target(filter));
        let (last, since) = self.bounds_of(&how).await.map_err(failed)?;
        let mut replaying = Replaying::new(how, filter.pending, last, since);
        while let Some(above) = replaying.above() {
            let before = replaying.done();
            let step = async {
                let rows = self.list_outbox(filter, above, STEP).await.map_err(failed)?;
                let positions: Vec<i64> = rows.iter().map(|row| row.seq).collect();
                let refused = self.list_refused(&positions).await.map_err(failed)?;
                let window = replaying.look(&rows, &refused);
                let events = replaying.choose(self.rows_of(&window).await.map_err(failed)?);
                if dry || events.is_empty() { Ok(()) } else { self.copy(act, &target, &events).await }
            };
            step.await.map_err(|error| Replay::broke_off(error, before))?;
        }
        let (acted, refused) = replaying.end();
        if let Some(outcome) = refused {
            self.note_alone(act, "replay", &target, &outcome).await.map_err(failed)?;
        }
        Ok(acted)
    }

    async fn rows_of(&self, window: &Window) -> Result<Read, sqlx::Error> {
        self.read_window(|query| self.fetch_all(query), window, Anchor::default()).await.map(unanchored)
    }

    /// One step: the copies and their row in `audit`, or neither.
    async fn copy(self: &Arc<Self>, act: &AuditInfo, target: &str, events: &[Envelope]) -> Result<(), StoreError> {
        let failed = |error| self.failed(DOING, error);
        let mut tx = self.begin().await.map_err(failed)?;
        self.append(&mut tx, events).await?;
        self.note(&mut tx, act, "replay", target, &Replaying::outcome(events)).await.map_err(failed)?;
        tx.commit().await.map_err(failed)?;
        self.wake.appended(self);
        Ok(())
    }

    /// The last position; and since when consumers are sure to remember what they handled, none where that does not
    /// matter.
    async fn bounds_of(&self, how: &Replay) -> Result<(i64, Option<DateTime<Utc>>), sqlx::Error> {
        let mut session = self.session().await?;
        let last = self.sql.last_position.query().fetch_one(&mut *session).await?.try_get("last")?;
        let since = if how.although_forgotten {
            None
        } else {
            let since =
                self.sql.load_replay_limit.query().bind(seconds(Replay::YOUNG)).fetch_one(&mut *session).await?;
            since.try_get("since")?
        };
        session.done().await?;
        Ok((last, since))
    }
}
