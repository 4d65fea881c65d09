//! Tells which functions of a version are effects, which run outside the service's transaction.
//!
//! A document is the same for both kinds. Suppose that version 2 turns the step "hold", which writes to a table, into an
//! effect that calls a provider. The undo of either version would then look for the other's hold in the wrong place. A
//! declaration says which of its handlers run in a transaction, so the effects are stored with its highest version.

use super::{Deployed, Document, calls::Call, node::Node};
use serde::Deserialize;
use serde_json::Value;

/// The keyword in the stored schema of a version's state. Release 0.6.0 ignores it there.
const KEYWORD: &str = "x-malote-effects";

/// An entry of a declaration's `answers`.
#[derive(Deserialize)]
struct Answer {
    #[serde(rename = "type")]
    kind: String,
    #[serde(default)]
    transactional: bool,
}

/// Adds the effects to the highest version of each saga. Lower versions may share a type with it, and have other functions.
pub(super) fn describe(documents: &mut [Document], answers: &Node<'_>) {
    let Ok(answers) = serde_json::from_str::<Vec<Answer>>(answers.raw.get()) else { return };
    let highest = Deployed::new(documents, []);
    for document in documents.iter_mut().filter(|it| highest.highest(it.name()) == Some(it.version())) {
        let effects =
            answers.iter().filter(|answer| !answer.transactional && document.model.call(&answer.kind).is_some());
        let effects = Value::from_iter(effects.map(|answer| answer.kind.as_str()));
        let mut schema = document.state_schema.as_object().cloned().unwrap_or_default();
        schema.insert(KEYWORD.into(), effects);
        document.state_schema = Value::Object(schema).into();
    }
}

impl Document {
    pub fn knows_effects(&self) -> bool {
        self.state_schema.get(KEYWORD).is_some()
    }

    /// `None` if that is unknown.
    fn is_effect(&self, call: Call<'_>) -> Option<bool> {
        Some(self.state_schema[KEYWORD].as_array()?.iter().any(|kind| kind == call.kind))
    }

    /// Whether its call is known to be an effect while that of `other` runs in a transaction, or the reverse.
    pub(super) fn has_other_kind(&self, call: Call<'_>, other: &Self, other_call: Call<'_>) -> bool {
        matches!((self.is_effect(call), other.is_effect(other_call)), (Some(own), Some(others)) if own != others)
    }
}

impl Deployed {
    /// Warns of each function that has become an effect, or has ceased to be one.
    pub(super) fn changed_effects(&self, document: &Document) -> Vec<String> {
        let warning = |call: Call<'_>| {
            let (today, today_call) = self.answering(document, call)?;
            if !document.has_other_kind(call, today, today_call) {
                return None;
            }
            let change = if today.is_effect(today_call)? { "is an effect" } else { "is no longer an effect" };
            Some(format!(
                "{} {change} in version {}; unless its functions can undo what they have done so far, keep their own functions",
                call.name(),
                today.version()
            ))
        };
        document.model.calls().filter_map(warning).collect()
    }
}
