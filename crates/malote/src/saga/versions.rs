//! Which versions there is code for, and what is left alone for want of it.
//!
//! An instance ends under the definition under which it began. Whatever comes for one that this process has no code
//! for waits for a process that has it; nothing is lost, and people are told.

use super::coordinator::Coordinator;
use malote_core::{
    ServiceStore, Store, StoreError,
    saga::{Machine, Stored},
};
use std::{
    collections::BTreeMap,
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};

/// How often it is told that an instance was met which the code does not fit. It is met again sooner, here or in
/// another process, as what comes for it is only put off.
const TOLD: Duration = Duration::from_secs(60);

/// Definitions that were changed without a new version, by name and version: when an instance was met last that the
/// code cannot go on with, and why not.
#[derive(Default)]
pub(super) struct UnknownVersions(Mutex<BTreeMap<(String, u32), (Instant, String)>>);

impl UnknownVersions {
    fn met(&self, instance: &Stored, why: String) {
        let mut unknown_versions = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        unknown_versions.insert((instance.definition.clone(), instance.version), (Instant::now(), why));
    }

    fn descriptions(&self) -> Vec<String> {
        let mut unknown_versions = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        unknown_versions.retain(|_, (met, _)| met.elapsed() < TOLD);
        let says = |((definition, version), (_, why)): (&(String, u32), &(Instant, String))| {
            format!("{definition} version {version} as it was (it was changed without a new version: {why})")
        };
        unknown_versions.iter().map(says).collect()
    }
}

impl<S: Store> Coordinator<S> {
    /// The versions of a definition that there is code for.
    pub(super) fn versions(&self, definition: &str) -> Vec<u32> {
        self.machines.keys().filter(|(name, _)| name == definition).map(|(_, version)| *version).collect()
    }

    pub(crate) fn machine(&self, definition: &str, version: u32) -> Option<&dyn Machine> {
        self.machines.get(&(definition.to_owned(), version)).map(|machine| &**machine)
    }

    /// The newest version of a definition.
    pub(super) fn newest(&self, definition: &str) -> Option<u32> {
        self.versions(definition).into_iter().max()
    }

    /// The code that can go on with an instance; none either where other code began it under the same version.
    pub(super) fn code_for(&self, instance: &Stored) -> Option<&dyn Machine> {
        let machine = self.machine(&instance.definition, instance.version)?;
        match machine.can_take(instance) {
            Err(why) => {
                // nothing happens any more to one that has ended: nobody needs the code for that
                if !instance.status.is_final() {
                    self.unknown_versions.met(instance, why);
                }
                None
            }
            Ok(()) => Some(machine),
        }
    }
}

impl<S: ServiceStore> Coordinator<S> {
    /// Which versions are under way without code for them here: one that is behind what this process has
    /// was taken away too early, or changed; one that is ahead is the next release's.
    pub(super) async fn lacking(&self) -> Result<(Vec<String>, Vec<String>), StoreError> {
        let (mut behind, mut ahead) = (self.unknown_versions.descriptions(), Vec::new());
        for (definition, version, count) in self.outbox.store().sagas_under_way().await? {
            let Some(newest) = self.newest(&definition) else { continue };
            if self.machine(&definition, version).is_some() {
                continue;
            }
            let missing = if version < newest { &mut behind } else { &mut ahead };
            missing.push(format!("{count} of {definition} version {version}"));
        }
        Ok((behind, ahead))
    }
}
