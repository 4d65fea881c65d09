//! One reason why a function must not run for a saga of another version, with its message and its remedies.
//!
//! `hazards.rs` finds them, and explains the terms.

use super::{
    Document,
    calls::{Call, Role},
};
use std::fmt;

/// A field whose value a function would get, or leave, unlike in any instance of its own version.
#[derive(Clone, Debug)]
pub struct Hazard {
    pub field: String,
    /// The version whose function would run.
    pub version: u32,
    /// Whether it is only reported, and stops nothing. That is so if both versions were stored before release 0.6.0,
    /// which had no such check, so that they have run together already.
    pub is_tolerated: bool,
    /// Names that function.
    pub(super) function: String,
    pub(super) cause: Cause,
    /// The type of the message that calls the function. `None` if only `stopped_stages` are stopped.
    pub(super) stopped_type: Option<String>,
    /// The functions in this many stages from the start are stopped too. Each of them that runs could make it
    /// impossible to upgrade the instance, which is the usual remedy.
    pub(super) stopped_stages: usize,
}

/// Why the function is unsafe for an instance of the old version.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Cause {
    /// The function reads the result of this step, which the instance lacks or runs later.
    ReadsAddedResult(String),
    /// The function sets a field that this step, which the instance lacks, sets too.
    SharesAddedResult(String),
    /// The instance runs this step, but its version does not store the field from the step's result.
    ReadsDiscardedResult(String),
    /// The instance's version does not store the function's result, which this later step or end event needs.
    ReturnsDiscardedResult(String),
    /// The instance's version has a real undo, and the later one an empty undo.
    RemovedUndo,
    /// The later version has a real undo for the step, and the instance's version sends none.
    UnreachableUndo,
    /// The instance may leave out this step, which always runs in the later version.
    ReadsUncertainResult(String),
    /// The function would be called for the elements of another list, or only one version has a list. The field is
    /// that list.
    OtherParts,
    /// The function may rely on its step's condition, which tests something that the instance's condition does not:
    /// this path, or, if `None`, the result of another function.
    UntestedCondition(Option<String>),
    /// The function reads a new member of a field that this step sets. The step's old result lacks that member.
    ReadsNewMember(String),
    /// The instance has the field, but its command does not carry it.
    NotPassed,
    /// The field is new and required, and has no default that is the same for every call.
    NoConstantDefault,
    /// The field is new, and has another default in this version, which lies between the old and the new one.
    ChangedDefault(u32),
    /// The field is new, and may be this removed one under another name. Its default would replace the stored value.
    Replaces(String),
}

impl Hazard {
    /// Whether it forbids a call of the earlier version.
    pub(super) fn forbids(&self, call: Call<'_>) -> bool {
        let is_in_stopped_stage = matches!(call.role, Role::Step((stage, _)) if stage < self.stopped_stages);
        is_in_stopped_stage || self.stopped_type.as_deref() == Some(call.kind)
    }

    /// What to do about it. An upgrade helps neither an instance that `has_ended`, nor one that lacks a value. A waiver
    /// is the author's statement that the hazard is harmless.
    pub fn remedies(&self, document: &Document, has_ended: bool) -> String {
        let saga = document.name();
        let from = document.version();
        let to = self.version;
        // the version has kept its own functions, but shares a type that has changed since
        if from == to {
            return format!(
                "Give version {from} its own copy of the earlier types. If the default is right for it, \
                 add a waiver for `{}`",
                self.field
            );
        }
        let command = format!(
            "`malote saga upgrade --definition {saga:?} --version {from} --to {to}` for the sagas that it accepts"
        );
        let upgrade = match &self.cause {
            _ if has_ended => String::new(),
            Cause::NoConstantDefault | Cause::Replaces(_) | Cause::RemovedUndo => String::new(),
            Cause::SharesAddedResult(step) => {
                format!(
                    ". Unless {step:?} has taken over work that they may have done already, you can also run {command}"
                )
            }
            _ => format!(", or run {command}"),
        };
        let waived = match self.cause {
            Cause::UntestedCondition(_) => "the function is right without that test",
            Cause::RemovedUndo | Cause::UnreachableUndo => "its sagas need no undo",
            _ => "the default is right for it",
        };
        format!("Keep version {from} with its own functions{upgrade}. If {waived}, add a waiver for `{}`", self.field)
    }
}

impl fmt::Display for Hazard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { field, version, function, .. } = self;
        write!(f, "in version {version}, {function} ")?;
        match &self.cause {
            Cause::ReadsAddedResult(step) => {
                write!(f, "reads `{field}` from the step {step:?}, which this version does not run before it")
            }
            Cause::SharesAddedResult(step) => {
                write!(f, "changes `{field}` together with the step {step:?}, which this version lacks")
            }
            Cause::ReadsDiscardedResult(step) => {
                write!(f, "reads `{field}` from the step {step:?}, whose result this version discards")
            }
            Cause::UnreachableUndo => write!(f, "has an undo, which this version would not call"),
            Cause::RemovedUndo => write!(f, "is removed, but this version needs it"),
            Cause::ReturnsDiscardedResult(reader) => {
                write!(f, "returns `{field}` for {reader}, but this version discards it")
            }
            Cause::ReadsUncertainResult(step) => {
                write!(f, "reads `{field}` from the step {step:?}, which this version may leave out")
            }
            Cause::OtherParts => {
                write!(f, "has another `each` than in this version, so it would get other parts of `{field}`")
            }
            Cause::UntestedCondition(None) => {
                write!(f, "runs only if a function as its condition holds, which this version does not call")
            }
            Cause::UntestedCondition(Some(path)) => {
                write!(f, "runs only if a condition on `{path}` holds, which this version does not test")
            }
            Cause::ReadsNewMember(step) => {
                write!(f, "reads the new field `{field}`, which the step {step:?} may set, but has not for older sagas")
            }
            Cause::NotPassed => {
                write!(f, "reads `{field}`, but would get its default, since this version does not pass it")
            }
            Cause::NoConstantDefault => write!(f, "reads the new field `{field}`, which has no constant default"),
            Cause::ChangedDefault(other) => {
                write!(f, "reads the new field `{field}`, which has another default in version {other}")
            }
            Cause::Replaces(former) => write!(f, "reads `{field}` instead of `{former}`, and would get its default"),
        }
    }
}
