//! Warns if a waiver excuses another change than the one that it may have been written for.
//!
//! A waiver names a field and the versions of the older sagas, but not the version that has caused the hazard. Suppose
//! that version 2 adds `discount`, and its default is waived. If version 3 changes that default, or reads the field in
//! place of a removed one, the same waiver excuses that too.

use super::{Deployed, Document, deployed::versions_between};
use std::collections::BTreeSet;

impl Deployed {
    /// Compares today's waived hazards with those of each stored version since `document`.
    pub fn outdated_waivers(&self, document: &Document, stored: &[Document]) -> Vec<String> {
        let Some(today) = self.versions_of(document.name()).next() else { return Vec::new() };
        let mut waived = self.hazards(document, stored);
        waived.retain(|hazard| self.waives(document, &hazard.field));
        let mut warnings = Vec::new();
        let mut warned = BTreeSet::new();
        for earlier in versions_between(document, today, stored) {
            let former = Self::only(earlier).hazards(document, stored);
            for hazard in &waived {
                let field = &hazard.field;
                let former_causes = Vec::from_iter(former.iter().filter(|it| it.field == *field).map(|it| &it.cause));
                let change = if has_other_default(document, [earlier, today], field) {
                    format!(
                        "they get the default of `{field}` from version {}, which differs from that",
                        today.version()
                    )
                } else if !former_causes.is_empty() && !former_causes.contains(&&hazard.cause) {
                    format!("{hazard}. That is another hazard than the one")
                } else {
                    continue;
                };
                if warned.insert(field) {
                    let version = earlier.version();
                    warnings.push(format!(
                        "{change} of version {version}; check that the waiver for `{field}` still holds"
                    ));
                }
            }
        }
        warnings
    }
}

/// Whether the sagas of `document` would get different values for a field or member from these two versions.
fn has_other_default(document: &Document, [earlier, today]: [&Document; 2], field: &str) -> bool {
    if let Some(member) = earlier.members.get(field) {
        return Some(member) != today.members.get(field);
    }
    let is_added = earlier.fields_added_since(document).any(|added| added == field);
    is_added && earlier.has_other_default(today, field)
}
