//! Writes dead letters for outbox rows that can never be published. Each row is read once more for that.

use super::{
    Relay,
    sender::{refusal, unreadable},
    store_task::{STORE_TIMEOUT, StoreTask, with_deadline},
};
use crate::{saga, time::no_connection};
use malote_core::{Causation, DeadLetter, Sealer, Store, StoreError, Transaction, chain, relay::Window};
use std::collections::BTreeMap;

/// The most rows in one transaction.
const MAX_BATCH: usize = 100;

/// The dead letters that are queued or being written.
pub(super) struct DeadLetters {
    pub(super) writing: StoreTask<Result<Vec<i64>, StoreError>>,
    /// By their position, each with the reason.
    pub(super) waiting: Vec<(i64, String)>,
}

impl DeadLetters {
    pub(super) fn none() -> Self {
        Self { writing: StoreTask::none(), waiting: Vec::new() }
    }

    pub(super) fn are_written(&self) -> bool {
        self.waiting.is_empty() && self.writing.is_none()
    }

    /// Starts writing the next batch, unless one is in progress. The result is its positions.
    pub(super) fn write<S: Store>(&mut self, relay: &Relay<S>) {
        if self.waiting.is_empty() || !self.writing.is_none() {
            return;
        }
        let rows: BTreeMap<i64, String> = self.waiting.drain(..self.waiting.len().min(MAX_BATCH)).collect();
        let (store, service) = (relay.service.store.clone(), relay.service.name.clone());
        let sealer = relay.outbox.sealer(Causation::default());
        // a standalone relay cannot know whether its service has sagas
        let has_sagas = relay.service.sagas.is_some() || relay.service.settings.only_relay;
        self.writing.begin(async move {
            loop {
                let write = write_batch(&store, &service, sealer.clone(), has_sagas, rows.clone());
                match with_deadline("dead-lettering outbox rows", STORE_TIMEOUT, write).await {
                    // an error would end the lease
                    Err(error) if no_connection::caused(&error) => {
                        tracing::warn!(%service, "dead letters wait for a connection: {}", chain(&error));
                        tokio::time::sleep(no_connection::RETRY_AFTER).await;
                    }
                    written => return written,
                }
            }
        });
    }
}

async fn write_batch<S: Store>(
    store: &S,
    service: &str,
    sealer: Sealer,
    has_sagas: bool,
    rows: BTreeMap<i64, String>,
) -> Result<Vec<i64>, StoreError> {
    let rows = letters(store, service, rows).await?;
    let mut tx = store.begin_bounded(sealer, STORE_TIMEOUT).await?;
    for (seq, dead) in &rows {
        tracing::error!(%service, seq, "a row cannot be published and is now a dead letter: {}", dead.reason);
        store.set_aside(&mut tx, dead).await?;
        // otherwise the saga that sent it would wait for an answer
        if has_sagas
            && let Some((message, attributes)) = saga::refused(dead)
            && let Ok(notice) = saga::seal(&mut tx, message, attributes)
        {
            tx.append(vec![notice]).await?;
        }
    }
    tx.commit().await?;
    Ok(rows.into_keys().collect())
}

/// Builds the dead letters of these rows. For an unreadable or deleted row, it holds only the reason.
async fn letters<S: Store>(
    store: &S,
    relay: &str,
    mut refused: BTreeMap<i64, String>,
) -> Result<BTreeMap<i64, DeadLetter>, StoreError> {
    let mut letters = BTreeMap::new();
    while !refused.is_empty() {
        let gaps = refused.keys().map(|seq| (*seq, *seq)).collect();
        let read = store.read(&Window { high: i64::MAX, gaps, limit: refused.len() }).await?;
        let is_all = !read.cut || read.rows.is_empty();
        for row in read.rows {
            let Some(why) = refused.remove(&row.seq) else { continue };
            let letter = match &row.envelope {
                Ok(envelope) => DeadLetter { offset: Some(row.seq), ..refusal(relay, envelope, &why) },
                Err(_) => unreadable(relay, row.seq, &why),
            };
            letters.insert(row.seq, letter);
        }
        if is_all {
            let gone = std::mem::take(&mut refused).into_iter();
            letters.extend(gone.map(|(seq, why)| (seq, unreadable(relay, seq, &why))));
        }
    }
    Ok(letters)
}
