//! Which release of a service handles which types.
//!
//! During a rolling deployment, processes of two releases read the same topics. A type unknown to one of them may be
//! meant for another service or for the other release. To tell which, each process records the types it handles.

use super::ReleaseEntry;
use crate::event::pattern;
use std::time::Duration;
use uuid::Uuid;

/// The processes of a service that handle the same types.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Release {
    /// The types of events that it handles.
    pub types: Vec<String>,
    /// How long ago the first of its processes began.
    pub age: Duration,
    /// The time since the last heartbeat of any of its processes.
    pub silent: Duration,
}

impl Release {
    /// A release without a heartbeat for this long is not running.
    pub const AT_WORK: Duration = Duration::from_secs(5 * 60);
    /// A release without a heartbeat for this long is forgotten.
    pub const REMEMBERED: Duration = Duration::from_secs(7 * 24 * 3600);

    /// Returns the id of a set of types, independent of their order.
    pub fn id(types: &[String]) -> Uuid {
        let mut types: Vec<&str> = types.iter().map(String::as_str).collect();
        types.sort_unstable();
        Uuid::new_v5(&Uuid::NAMESPACE_OID, types.join("\n").as_bytes())
    }

    /// Its types without the marks of its flows and saga versions.
    #[doc(hidden)]
    pub fn event_types(&self) -> impl Iterator<Item = &str> {
        self.types
            .iter()
            .map(String::as_str)
            .filter(|entry| matches!(ReleaseEntry::parse(entry), ReleaseEntry::Subscription(_)))
    }

    /// Whether a running release handles this type, or the newest one, which may be restarting or temporarily rolled
    /// back. Types handled only by older releases are retired.
    pub fn handle(releases: &[Self], kind: &str) -> bool {
        Self::handle_on(releases, None, kind)
    }

    /// The same, where a pattern counts only on this topic.
    #[doc(hidden)]
    pub fn handle_on(releases: &[Self], topic: Option<&str>, kind: &str) -> bool {
        let newest = releases.iter().map(|release| release.age).min();
        let counts = |release: &&Self| release.silent < Self::AT_WORK || Some(release.age) == newest;
        releases.iter().filter(counts).any(|release| release.types.iter().any(|key| pattern::covers(key, topic, kind)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn release(types: &[&str], age: u64, silent: u64) -> Release {
        let types = types.iter().map(|&kind| kind.to_owned()).collect();
        Release { types, age: Duration::from_secs(age), silent: Duration::from_secs(silent) }
    }

    #[test]
    fn a_type_is_for_a_release_that_is_at_work_or_the_newest() {
        let day = 24 * 3600;
        assert!(!Release::handle(&[], "paid"));
        let (old, new) = (release(&["placed"], 30 * day, 10), release(&["placed", "paid"], day, 20));
        assert!(Release::handle(&[old.clone(), new.clone()], "paid"));
        assert!(!Release::handle(&[old.clone(), new.clone()], "sent"), "another service's affair");
        // the new one was rolled back
        let gone = Release { silent: Duration::from_secs(day), ..new.clone() };
        assert!(Release::handle(&[gone.clone(), old.clone()], "paid"));
        // the next one does without
        let next = release(&["placed", "sent"], 60, 0);
        assert!(Release::handle(&[old.clone(), new, next.clone()], "paid"), "it is still at work");
        assert!(!Release::handle(&[old, gone, next], "paid"));
    }

    #[test]
    fn a_set_of_types_has_one_name() {
        let types = |types: [&str; 2]| types.map(str::to_owned);
        assert_eq!(Release::id(&types(["a", "b"])), Release::id(&types(["b", "a"])));
        assert_ne!(Release::id(&types(["a", "b"])), Release::id(&types(["a", "c"])));
    }
}
