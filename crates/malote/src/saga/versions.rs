//! Finds the code for a saga's version, and reports unfinished sagas for which this process has none.
//!
//! Suppose that orders of version 1 are still waiting when a release drops that definition, or changes its steps without a new version. Their
//! messages are deferred until a process has the right code, so nothing is lost, and this process reports itself as failing. Sagas of a newer
//! version are no failure: during a rolling deployment, the next release runs them.

use super::coordinator::Coordinator;
use crate::health::State;
use malote_core::{
    Class, ServiceStore, Store, StoreError,
    saga::{ErasedSaga, SagaCount, Stored},
};
use std::{
    collections::BTreeMap,
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};

/// How long a mismatch is reported after it was last seen. Its deferred message comes back sooner than that, here or in
/// another process.
const REPORT_FOR: Duration = Duration::from_secs(60);

/// Definitions that were changed without a new version: when an instance last failed to fit each, and why.
#[derive(Default)]
pub(super) struct UnknownVersions(Mutex<BTreeMap<(String, u32), (Instant, String)>>);

impl UnknownVersions {
    fn record(&self, instance: &Stored, why: String) {
        let mut unknown_versions = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        unknown_versions.insert((instance.definition.clone(), instance.version), (Instant::now(), why));
    }

    fn descriptions(&self) -> Vec<String> {
        let mut unknown_versions = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        unknown_versions.retain(|_, (seen, _)| seen.elapsed() < REPORT_FOR);
        let describe = |((definition, version), (_, why)): (&(String, u32), &(Instant, String))| {
            format!("the original {definition} version {version} (it was changed without a new version: {why})")
        };
        unknown_versions.iter().map(describe).collect()
    }
}

impl<S: ServiceStore> Coordinator<S> {
    /// Fails if a Rust definition has the name and version of a stored *document*, which is a definition in JSON.
    pub(super) async fn check_documents(&self) -> Result<(), StoreError> {
        let Some(store) = self.outbox.store().internal() else { return Ok(()) };
        let mut stored = store.document_versions().await?.into_iter();
        match stored.find(|version| self.machines.contains_key(version) && !self.documents.contains_key(version)) {
            None => Ok(()),
            Some((name, version)) => Err(StoreError {
                doing: format!("registering version {version} of saga {name:?}"),
                class: Class::Final,
                source: "a stored document has this name and version; give the Rust definition a new version".into(),
            }),
        }
    }
}

impl<S: Store> Coordinator<S> {
    /// The versions of a definition that there is code for.
    pub(super) fn versions(&self, definition: &str) -> Vec<u32> {
        self.machines.keys().filter(|(name, _)| name == definition).map(|(_, version)| *version).collect()
    }

    pub(crate) fn machine(&self, definition: &str, version: u32) -> Option<&dyn ErasedSaga> {
        self.machines.get(&(definition.to_owned(), version)).map(|machine| &**machine)
    }

    /// The newest version of a definition.
    pub(super) fn newest(&self, definition: &str) -> Option<u32> {
        self.versions(definition).into_iter().max()
    }

    /// The definition that can continue an instance. `None` also if it was changed without a new version.
    pub(super) fn code_for(&self, instance: &Stored) -> Option<&dyn ErasedSaga> {
        let machine = self.machine(&instance.definition, instance.version)?;
        match machine.can_take(instance) {
            Err(why) => {
                // a finished saga needs no code
                if !instance.status.is_final() {
                    self.unknown_versions.record(instance, why);
                }
                None
            }
            Ok(()) => Some(machine),
        }
    }

    /// Failing if unfinished sagas need a version that this process no longer has.
    pub(crate) fn check_versions(&self, sagas: &[SagaCount]) -> State {
        let (behind, ahead) = self.missing_versions(sagas);
        if !ahead.is_empty() {
            tracing::info!(service = %self.service, "left to processes that run these saga versions: {}", ahead.join(", "));
        }
        match behind.is_empty() {
            true => State::Working,
            false => State::Failing(format!(
                "missing definitions for active sagas: {}; keep an old definition until its last instance has ended",
                behind.join(", ")
            )),
        }
    }

    /// Describes the unfinished versions without code here: older ones, which were removed too early or changed, and
    /// newer ones, which belong to the next release.
    fn missing_versions(&self, sagas: &[SagaCount]) -> (Vec<String>, Vec<String>) {
        let unfinished = sagas.iter().filter(|count| !count.status.is_final()).cloned().collect();
        let mut behind = self.unknown_versions.descriptions();
        let mut ahead = Vec::new();
        for (definition, version, count) in SagaCount::by_version(unfinished) {
            // This process has no version of that definition, so its sagas are left to others.
            let Some(newest) = self.newest(&definition) else { continue };
            if self.machine(&definition, version).is_some() {
                continue;
            }
            let missing = if version < newest { &mut behind } else { &mut ahead };
            missing.push(format!("{count} of {definition} version {version}"));
        }
        (behind, ahead)
    }
}
