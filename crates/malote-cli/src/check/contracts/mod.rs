//! Whether consumers can read what producers write, wrote earlier, or left in a database.
//!
//! ```text
//!   flow documents ─▶ routes.rs ────────────┐
//!   history.rs (Git) ─▶ pairs.rs ───────────┼─▶ finding.rs ─▶ report.rs: waivers, text or JSON
//!   databases ─▶ stored.rs, unfinished.rs ──┘
//! ```
//!
//! `crate::schema` compares two schemas, and knows nothing of services.

pub mod finding;
mod history;
mod pairs;
pub mod report;
mod routes;
pub mod stored;
mod unfinished;
mod versions;

pub use pairs::Checker;

use crate::{input::when::Moment, output::CommandError, topology::Documents};
use history::{Tracked, Version};
use malote::topology::Map;

/// The services as they are, and as they were in Git.
pub struct Project {
    map: Map,
    pub versions: Vec<Version>,
    /// What has no usable history.
    notes: Vec<String>,
}

impl Project {
    pub fn load(documents: &Documents, against: &[String], since: Option<Moment>) -> Result<Self, CommandError> {
        let (files, since) = (Tracked::default(), since.map(|since| since.at));
        let (map, mut versions, mut notes) = (documents.load(&files)?, Vec::new(), Vec::new());
        for reference in against {
            versions.extend(history::versions(documents, &files, reference, since, &mut notes)?);
        }
        Ok(Self { map, versions, notes })
    }

    /// Checks all that needs no database.
    pub fn check(&self) -> Result<Checker<'_>, CommandError> {
        let mut checker = Checker::new(&self.map, &self.versions)?;
        checker.report.notes.clone_from(&self.notes);
        checker.run();
        Ok(checker)
    }
}
