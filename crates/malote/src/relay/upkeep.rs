//! What a leader does for its outbox now and then: published rows go, and people hear who holds gaps open.

use super::{
    Relay,
    reads::is_full,
    store_task::{StoreTask, in_time},
};
use malote_core::{
    Failure, Store, StoreError,
    relay::{Cursor, SendScheduler},
};
use std::time::Duration;
use tokio::time::Instant;

const ENDS: Duration = Duration::from_secs(600);
/// Gaps that are open for longer than this are told to people, with who holds them.
const TELL_GAP: Duration = Duration::from_secs(10);

/// The maintenance of an outbox, by a clock of its own: under load nothing is ever idle.
pub(super) struct Upkeep {
    pub(super) running: StoreTask<Result<String, StoreError>>,
    pub(super) next: Instant,
    gaps_since: Option<Instant>,
}

impl Upkeep {
    pub(super) fn new() -> Self {
        Self { running: StoreTask::none(), next: Instant::now(), gaps_since: None }
    }

    /// Behind the cursor that is stored.
    pub(super) fn begin<S: Store>(&mut self, relay: &Relay<S>, stored: &Cursor, scheduler: &SendScheduler) {
        self.next = Instant::now() + relay.service.settings.sending.upkeep;
        self.log_gaps(relay, scheduler);
        let (store, cursor) = (relay.service.store.clone(), stored.clone());
        self.running.begin(async move { in_time("upkeep", ENDS, store.upkeep(&cursor)).await });
    }

    /// Says who holds gaps open, when some stay or when there are too many.
    fn log_gaps<S: Store>(&mut self, relay: &Relay<S>, scheduler: &SendScheduler) {
        let (parts, full) = (scheduler.gap_parts(), is_full(scheduler));
        if parts == 0 {
            self.gaps_since = None;
            return;
        }
        let since = *self.gaps_since.get_or_insert_with(Instant::now);
        if !full && since.elapsed() <= TELL_GAP {
            return;
        }
        self.gaps_since = None;
        let (store, service, heartbeat) =
            (relay.service.store.clone(), relay.service.name.clone(), relay.heartbeat.clone());
        tokio::spawn(async move {
            let asking = in_time("looking for who holds gaps", TELL_GAP, store.gap_holders());
            let holders = asking.await.unwrap_or_else(|error| vec![error.to_string()]).join(", ");
            let why = format!("{parts} gaps in the outbox stay open until these transactions have ended: {holders}");
            match full {
                _ if holders.is_empty() => {}
                false => tracing::warn!(%service, "{why}"),
                true => {
                    tracing::error!(%service, "nothing new is published: {why}");
                    heartbeat.failing(format!("nothing new is published: {why}"));
                }
            }
        });
    }
}

/// Logs how it went.
pub(super) fn report(service: &str, done: Result<String, StoreError>) {
    match done {
        Ok(done) if !done.is_empty() => tracing::debug!(%service, "outbox maintenance: {done}"),
        Ok(_) => {}
        Err(error) => {
            tracing::warn!(%service, "outbox maintenance failed and is tried again soon: {}", Failure::from(error))
        }
    }
}
