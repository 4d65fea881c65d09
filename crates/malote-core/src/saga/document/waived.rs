//! Warns if a waiver excuses another change than the one that it may have been written for.
//!
//! A waiver names a field and the versions of the older sagas, but not the version that has caused the hazard. Suppose
//! that version 2 adds `discount`, and its default is waived. If version 3 changes that default, or reads the field in
//! place of a removed one, the same waiver excuses that too.

use super::{Deployed, Document, deployed::versions_between};
use std::collections::BTreeMap;

impl Deployed {
    /// Compares today's waived hazards with those of each stored version since `document`.
    pub fn outdated_waivers(&self, document: &Document, stored: &[Document]) -> Vec<String> {
        let Some(today) = self.versions_of(document.name()).next() else { return Vec::new() };
        let mut waived = self.hazards(document, stored);
        waived.retain(|hazard| self.waives(document, &hazard.field));
        // one for each field
        let mut warnings = BTreeMap::new();
        for earlier in versions_between(document, today, stored) {
            let former = Self::only(earlier).hazards(document, stored);
            let version = earlier.version();
            for hazard in &waived {
                let field = &hazard.field;
                let former_causes = Vec::from_iter(former.iter().filter(|it| it.field == *field).map(|it| &it.cause));
                let change = if has_other_default(document, [earlier, today], field) {
                    format!("they get a default of `{field}` that differs from that of version {version}")
                } else if !former_causes.is_empty() && !former_causes.contains(&&hazard.cause) {
                    format!("{hazard}. That is another hazard than the one of version {version}")
                } else {
                    continue;
                };
                warnings.entry(field).or_insert(format!("{change}; check that the waiver for `{field}` still holds"));
            }
        }
        warnings.into_values().collect()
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
