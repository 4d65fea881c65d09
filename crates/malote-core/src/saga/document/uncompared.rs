//! Warns of what the descriptions of two versions do not suffice to compare.
//!
//! Suppose that version 2 renames a field within a Go struct that decodes itself. No schema shows that field, so `members.rs` finds no
//! difference. The check must not pass over it silently, and so names the struct.

use super::{Deployed, Document, calls::Call, members::field_of};
use std::collections::BTreeSet;

impl Deployed {
    pub(super) fn uncompared(&self, document: &Document, today: &Document) -> Vec<String> {
        // another version describes their members, such as `lines[].price`, and `document` does not
        let mut undescribed = BTreeSet::new();
        for declared in self.versions_of(document.name()) {
            undescribed.extend(document.members.undescribed(&declared.members));
        }
        undescribed.retain(|field| document.model.state.contains_key(*field));
        let describe =
            |field| format!("the fields within `{field}` are not compared, because this version has stored none");
        let mut warnings = Vec::from_iter(undescribed.iter().map(describe));
        if today.version() > document.version() {
            warnings.extend(self.incomparable_inputs(document, today, &undescribed));
        }
        warnings
    }

    /// What today's functions read from an older saga, and the descriptions of the two versions do not suffice to compare.
    fn incomparable_inputs(&self, document: &Document, today: &Document, reported: &BTreeSet<&str>) -> Option<String> {
        let version = today.version();
        if today.lacks_description_of(document) {
            return Some(format!(
                "their nested fields and undos are not compared, because the declaration does not describe those of version \
                 {version}; write its file with `malote declaration`"
            ));
        }
        let read = BTreeSet::from_iter(today.model.calls().flat_map(Call::reads));
        let mut paths = document.incomparable_with(today);
        paths.retain(|path| read.contains(field_of(path)) && !reported.contains(field_of(path)));
        if paths.is_empty() || self.runs_own_functions(document) {
            return None;
        }
        Some(format!(
            "the fields within {} are not compared, because a version does not describe them, or a union has other types; make \
             sure that version {version} reads their stored values correctly",
            Vec::from_iter(paths.iter().map(|path| format!("`{path}`"))).join(", ")
        ))
    }
}

impl Document {
    /// Whether it has come without `saga_states`, although it has kept a field or an undo that is described for the `stored` version.
    fn lacks_description_of(&self, stored: &Self) -> bool {
        let keeps_members = stored.members.paths().any(|member| self.model.state.contains_key(field_of(member)));
        let keeps_undos =
            stored.real_undos().is_some() && self.model.steps().any(|step| step.is_function() && !step.undo.is_empty());
        self.members.is_empty() && self.real_undos().is_none() && (keeps_members || keeps_undos)
    }
}
