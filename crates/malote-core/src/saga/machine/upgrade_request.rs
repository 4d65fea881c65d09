//! An operator's request to move a saga to another version, and its stored form.
//!
//! Programs match on the variants of [`SagaAction`], so there can be no further one. An upgrade is therefore stored as the retry of a
//! step that cannot exist, such as `@version 2`, which an earlier release denies.

use super::input::SagaAction;

/// Begins that step. Each further line names a step, and a step's name has no control characters.
const PREFIX: &str = "@version ";

/// Moves an instance of a saga document to another version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UpgradeRequest {
    /// The version to which it moves.
    pub version: u32,
    /// The steps whose conditions keep their results.
    pub kept_conditions: Vec<String>,
}

impl UpgradeRequest {
    /// Reads an action. `None` if it is no upgrade.
    pub fn of(action: &SagaAction) -> Option<Self> {
        let SagaAction::Retry { step: Some(step) } = action else { return None };
        let mut lines = step.strip_prefix(PREFIX)?.lines();
        let version = lines.next()?.parse().ok()?;
        Some(Self { version, kept_conditions: lines.map(str::to_owned).collect() })
    }

    /// The action as which it is stored.
    pub fn into_action(self) -> SagaAction {
        let mut lines = vec![format!("{PREFIX}{}", self.version)];
        lines.extend(self.kept_conditions);
        SagaAction::Retry { step: Some(lines.join("\n")) }
    }

    /// Continues a sentence about the upgrade, for the audit log. It is empty if no condition is kept.
    pub fn describe_kept_conditions(&self) -> String {
        self.kept_conditions.iter().map(|step| format!(", keeping the condition of {step}")).collect()
    }
}
