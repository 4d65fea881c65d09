//! Warns of what the descriptions of two versions do not suffice to compare.
//!
//! Suppose that version 2 renames a field within a Go struct that decodes itself. No schema shows that field, so `members.rs` finds no
//! difference. The check must not pass over it silently, and so names the struct.

use super::{Deployed, Document, calls::Call, members::field_of};
use std::collections::BTreeSet;

impl Deployed {
    /// What today's functions read from an older saga, and the descriptions of the two versions do not suffice to compare.
    pub(super) fn uncompared_values(&self, document: &Document, today: &Document) -> Option<String> {
        let version = today.version();
        if today.lacks_description_of(document) {
            return Some(format!(
                "their nested fields and undos are not compared, because the declaration does not describe those of version \
                 {version}; write its file with `malote declaration`"
            ));
        }
        let read = BTreeSet::from_iter(today.model.calls().flat_map(Call::reads));
        // those have their own warning
        let undescribed = BTreeSet::from_iter(document.members.undescribed(&today.members));
        let mut paths = document.incomparable_with(today);
        paths.retain(|path| read.contains(field_of(path)) && !undescribed.contains(field_of(path)));
        if paths.is_empty() || self.runs_own_functions(document) {
            return None;
        }
        Some(format!(
            "the fields within {} are not compared, because a version does not describe them, or a union has other types; make \
             sure that version {version} reads their stored values correctly",
            Vec::from_iter(paths.iter().map(|path| format!("`{path}`"))).join(", ")
        ))
    }

    /// The fields whose members, such as `lines[].price`, another version describes, and `document` does not.
    pub(super) fn uncompared_fields(&self, document: &Document) -> Vec<String> {
        let mut fields = BTreeSet::new();
        for declared in self.versions_of(document.name()) {
            fields.extend(document.members.undescribed(&declared.members));
        }
        fields.retain(|field| document.model.state.contains_key(*field));
        let describe =
            |field| format!("the fields within `{field}` are not compared, because this version has stored none");
        fields.into_iter().map(describe).collect()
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
