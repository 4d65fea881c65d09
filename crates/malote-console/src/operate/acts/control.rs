//! Actions on a whole service, shared by the command and the pages: pause and resume.

use malote::{
    Class, StoreError,
    inspect::{AuditInfo, Inspect},
};
use malote_core::internal::InternalStore;
use std::collections::BTreeSet;

/// Pauses or resumes a consumer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Switch {
    /// Stops it in all its processes.
    Pause,
    /// Lets it continue.
    Resume,
}

impl Switch {
    /// The name of the action.
    pub fn verb(self) -> &'static str {
        match self {
            Self::Pause => "pause",
            Self::Resume => "resume",
        }
    }

    /// The consumer's state afterwards.
    pub fn done(self) -> &'static str {
        match self {
            Self::Pause => "paused",
            Self::Resume => "resumed",
        }
    }

    /// Why it changes nothing.
    pub fn unchanged(self) -> &'static str {
        match self {
            Self::Pause => "is already paused",
            Self::Resume => "is not paused",
        }
    }

    /// What it does, for the confirmation.
    pub fn effect(self) -> &'static str {
        match self {
            Self::Pause => {
                "Within a few seconds, all its processes stop fetching and retrying messages, and its deadlines are postponed. \
                 The transport keeps the backlog only as long as its retention allows."
            }
            Self::Resume => "Within a few seconds, its processes continue where they stopped.",
        }
    }

    /// Applies it, and returns whether that changes anything.
    ///
    /// # Errors
    /// When the store fails, or does not support pauses.
    pub async fn apply(
        self,
        store: &dyn Inspect,
        audit: &AuditInfo,
        consumer: &str,
        dry: bool,
    ) -> Result<bool, StoreError> {
        match self {
            Self::Pause => internal(store)?.pause(audit, consumer, dry).await,
            Self::Resume => internal(store)?.resume(audit, consumer, dry).await,
        }
    }
}

/// The consumers that have run on a store or are paused there. Before the first has run, it is named after the service.
///
/// # Errors
/// When the store fails, or does not support pauses.
pub async fn consumers(service: &str, store: &dyn Inspect) -> Result<BTreeSet<String>, StoreError> {
    const REPORTED: &str = "silent:";
    let reported = store.settings(REPORTED).await?;
    let reported = reported.iter().filter_map(|(name, _)| name.strip_prefix(REPORTED));
    let mut consumers: BTreeSet<String> = reported.map(str::to_owned).collect();
    if consumers.is_empty() {
        consumers.insert(service.to_owned());
    }
    consumers.extend(internal(store)?.pauses().await?.into_iter().map(|pause| pause.consumer));
    Ok(consumers)
}

/// The store's incidents and pauses.
///
/// # Errors
/// When it does not support them.
pub fn internal(store: &dyn Inspect) -> Result<&dyn InternalStore, StoreError> {
    store.internal().ok_or_else(|| StoreError {
        doing: "reading incidents and pauses".into(),
        class: Class::Final,
        source: "this store does not support them".into(),
    })
}
