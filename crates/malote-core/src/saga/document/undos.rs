//! Tells which undos of a version run a function of the application.
//!
//! A library gives an *empty* undo to a transactional step that has none, so that the step cannot run after a cancellation. The
//! document is the same with an empty undo as with a *real* one. Suppose that version 2 removes the undo of "reserve". An order of
//! version 1 would then be compensated, and keep its reservation. So a library also lists the real undos of each version.

use super::{
    Deployed, Document,
    calls::{Call, Role},
    model::{Request, Step},
};
use serde_json::Value;
use std::{collections::BTreeSet, sync::Arc};

/// The keyword in the schema of a version's state. Release 0.6.0 ignores it there, but would refuse another key of a declaration.
const KEYWORD: &str = "x-malote-undos";

/// The prefix of the name under which a waiver excuses a step's removed undo.
pub(super) const UNDO_FIELD: &str = "undo:";

pub(super) fn listed_in(state_schema: &Value) -> Option<BTreeSet<String>> {
    serde_json::from_value(state_schema.get(KEYWORD)?.clone()).ok()
}

impl Document {
    /// The types of its real undos. `None` if they are unknown, as with a library before release 0.7.0.
    pub fn real_undos(&self) -> Option<&BTreeSet<String>> {
        self.real_undos.as_deref()
    }

    pub fn with_real_undos(self, types: Option<BTreeSet<String>>) -> Self {
        Self { real_undos: types.map(Arc::new), ..self }
    }

    /// `None` if the call is no undo, or the real ones are unknown.
    pub(super) fn is_real_undo(&self, call: Call<'_>) -> Option<bool> {
        let Role::Undo(_) = call.role else { return None };
        Some(self.real_undos()?.contains(call.kind))
    }

    /// Notes the undos that a higher version among `stored` may answer with a real one.
    pub fn with_later_undos<'d>(self, stored: impl Iterator<Item = &'d Self>) -> Self {
        let higher = stored.filter(|other| other.name() == self.name() && other.version() > self.version());
        let own_undos = Vec::from_iter(self.model.calls().filter(|call| matches!(call.role, Role::Undo(_))));
        let mut later_undos = BTreeSet::new();
        for other in higher {
            let Some(real) = other.real_undos() else { continue };
            // a stored version does not say which step it has renamed, so any new undo may be that of a step which it lacks
            let has_new_undo = real.iter().any(|kind| self.model.call(kind).is_none());
            let is_answered = |kind: &&str| real.contains(*kind) || (has_new_undo && other.model.call(kind).is_none());
            later_undos.extend(own_undos.iter().map(|call| call.kind).filter(is_answered).map(str::to_owned));
        }
        Self { later_undos: Arc::new(later_undos), ..self }
    }

    /// Whether a step's undo may run a function, of this version or of a higher one.
    pub(super) fn may_run_undo(&self, step: &Step) -> bool {
        let mut types = step.undo.iter().filter_map(Request::command);
        self.undoes(step) != Some(false) || types.any(|kind| self.later_undos.contains(kind))
    }

    /// Whether a step has a real undo. `None` if that is unknown.
    pub(super) fn undoes(&self, step: &Step) -> Option<bool> {
        if step.undo.is_empty() {
            return Some(false);
        }
        let real = self.real_undos()?;
        Some(step.undo.iter().filter_map(Request::command).any(|kind| real.contains(kind)))
    }
}

/// The steps that have a real undo in `document`, and an empty one in `other`.
pub(super) fn lacking_in<'d>(document: &'d Document, other: &Document) -> Vec<&'d str> {
    let is_empty_in_other =
        |call: Call<'_>| other.model.call(call.kind).is_some_and(|call| other.is_real_undo(call) == Some(false));
    let lacking =
        document.model.calls().filter(|call| document.is_real_undo(*call) == Some(true) && is_empty_in_other(*call));
    lacking.filter_map(|call| Some(call.step()?.name.as_str())).collect()
}

impl Deployed {
    /// Warns of each empty undo of `document`'s sagas for which a higher stored version has a real one, and so may have run its step.
    pub fn withheld_undos(&self, document: &Document, stored: &[Document]) -> Vec<String> {
        let is_higher = |other: &&Document| other.name() == document.name() && other.version() > document.version();
        let warning = |call: Call<'_>| {
            let is_real = |other: &&Document| {
                other.model.call(call.kind).is_some_and(|call| other.is_real_undo(call) == Some(true))
            };
            let (version, name) = (stored.iter().filter(is_higher).find(is_real)?.version(), call.name());
            Some(format!(
                "they will not run {name} of version {version}. If that version has run the step for one of them, it becomes stuck \
                 there, unless a waiver excuses it"
            ))
        };
        let has_none =
            |call: &Call<'_>| document.is_real_undo(*call) != Some(true) && self.has_empty_undo(document, call.kind);
        document.model.calls().filter(has_none).filter_map(warning).collect()
    }
}
