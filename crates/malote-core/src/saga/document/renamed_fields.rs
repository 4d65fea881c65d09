//! Keeps a saga from taking a default because a signal or a function's reply has another version's name for a field.
//!
//! Suppose that version 2 renames an approval's optional `cents` to `amount`. Any release may send the approval for a saga of any
//! version. So an order of version 1 may get only `amount`, and during a rolling deployment one of version 2 may get only `cents`.
//! Either would keep its default. Such a payload is invalid, like one that lacks a required field.
//!
//! The documents cannot tell a renaming from one removed and one added field, so a waiver excuses it. A member is a field within a
//! field of the state, like `lines[].price`.

use super::{
    Document, Waiver,
    calls::Placed,
    members::{field_of, values_at},
    model::{Model, Step},
    path::{Path, Root, Scope},
    value::{Mapping, split_target},
};
use serde_json::Value;
use std::sync::Arc;

/// The names in one type of signal or reply that only one of two versions reads.
pub(super) struct Renaming {
    own: Vec<Name>,
    other: Vec<Name>,
    other_version: u32,
}

/// A value that a version reads from a payload.
struct Name {
    path: Path,
    /// The rest of a member's path, such as `[].price`. Empty for the whole value at `path`.
    within: String,
    /// The state's field or member that gets the value.
    target: String,
    default: Value,
    /// Whether a later step, an undo or the saga's end may read the target.
    is_used: bool,
}

/// How one version takes a type of signal or reply.
#[derive(Clone, Copy)]
struct Reader<'d> {
    document: &'d Document,
    step: Placed<'d>,
    kind: &'d str,
    update: &'d Mapping,
}

impl Document {
    /// Lets its [`saga`](Self::saga) recognise the payloads of its other versions among `stored`.
    pub fn with_other_versions(self, stored: &Arc<[Self]>) -> Self {
        Self { stored: Arc::clone(stored), ..self }
    }

    /// Lets its [`saga`](Self::saga) take the defaults that these waivers declare right.
    pub fn with_waivers(self, waivers: &[Waiver]) -> Self {
        let waived = waivers.iter().filter(|waiver| waiver.covers(&self)).map(|waiver| waiver.field.clone());
        Self { waived: waived.collect(), ..self }
    }

    /// The renamings that would leave a default in use after this signal or reply of a step.
    pub(super) fn renamings(&self, step: &Step, kind: &str) -> Vec<Renaming> {
        let Some(own) = self.readers().find(|it| it.step.1.name == step.name && it.kind == kind) else {
            return Vec::new();
        };
        let mut renamings = Vec::new();
        for other in self.stored.iter().filter(|it| it.name() == self.name() && it.version() != self.version()) {
            // each one's functions have already answered for the other
            if step.is_function() && self.is_unguarded && other.is_unguarded {
                continue;
            }
            let Some(mut renaming) = own.renaming(other) else { continue };
            renaming.own.iter_mut().for_each(|name| name.is_used &= !self.waived.contains(&name.target));
            // a function may add a result that nothing reads
            renaming.other.retain(|name| (name.is_used || !step.is_function()) && !self.waived.contains(&name.target));
            renamings.push(renaming);
        }
        renamings
    }

    /// A warning for each value that its waits read under a name which `today` has replaced, with the value's target in the state.
    pub fn renamed_in_signals(&self, today: &Self) -> Vec<(String, String)> {
        let mut warnings = Vec::new();
        for reader in self.readers().filter(|reader| !reader.step.1.is_function()) {
            let Some(Renaming { own, other, other_version: version }) = reader.renaming(today) else { continue };
            for former in own {
                let warning = format!(
                    "they read `{former}` from the signal {}, and version {version} reads `{}`. While sagas or replicas of both \
                     versions run, send both names, or the signal may become a dead letter",
                    reader.kind, other[0]
                );
                warnings.push((former.target, warning));
            }
        }
        warnings
    }

    /// The replies of other services are left to the contracts, which `malote check` compares.
    fn readers(&self) -> impl Iterator<Item = Reader<'_>> {
        let steps =
            self.model.placed_steps().filter(|(_, step)| step.is_function() || step.request.command().is_none());
        steps.flat_map(move |step| {
            let replies = step.1.requests().flat_map(|request| self.model.replies(request));
            replies.map(move |(kind, update)| Reader { document: self, step, kind, update })
        })
    }
}

impl<'d> Reader<'d> {
    /// `None` unless each version reads a name that the other does not.
    fn renaming(self, other: &Document) -> Option<Renaming> {
        let is_same_reply = |theirs: &Reader<'_>| {
            theirs.kind == self.kind
                || other.renamed_replies.get(self.kind).is_some_and(|present| present == theirs.kind)
                || self.document.renamed_replies.get(theirs.kind).is_some_and(|present| present == self.kind)
        };
        let theirs = other.readers().find(is_same_reply)?;
        let renaming = Renaming {
            own: self.names_missing_in(theirs),
            other: theirs.names_missing_in(self),
            other_version: other.version(),
        };
        (!renaming.own.is_empty() && !renaming.other.is_empty()).then_some(renaming)
    }

    /// Each path in the payload, with the state's field that it sets.
    fn paths(self) -> impl Iterator<Item = (&'d Path, &'d str)> {
        self.update.0.iter().flat_map(|(target, value)| {
            let paths = value.paths().into_iter().filter(|path| path.root == Root::Reply);
            paths.map(|path| (path, split_target(target).0))
        })
    }

    fn names_missing_in(self, other: Reader<'_>) -> Vec<Name> {
        let Document { model, members, .. } = self.document;
        let mut names = Vec::new();
        for (path, field) in self.paths() {
            let name = |target: &str, default| Name {
                path: Path { is_optional: false, ..path.clone() },
                within: target[field.len()..].to_owned(),
                target: target.to_owned(),
                default,
                is_used: model.is_read_after(self.step, field),
            };
            if other.paths().all(|(theirs, _)| theirs.segments != path.segments) {
                let default = model.defaults.get(field).and_then(|text| serde_json::from_str(text.get()).ok());
                names.push(name(field, default.unwrap_or_default()));
            } else if self.update.0.get(field).is_some_and(super::value::Value::is_copy) {
                let missing = members.missing_in(&other.document.members).filter(|member| field_of(member) == field);
                names.extend(missing.filter_map(|member| Some(name(member, members.get(member)?.default.clone()))));
            }
        }
        names
    }
}

impl Model {
    fn is_read_after(&self, (stage, step): Placed<'_>, field: &str) -> bool {
        self.is_read_from(stage + 1, field)
            || (step.is_loop() && step.reads(field))
            || (!self.is_final(stage) && self.steps().any(|step| step.undo_reads(field)))
    }
}

impl Renaming {
    /// Fails if the reply in `scope` lacks a value that is used, and has one under the other version's name instead.
    pub fn check(&self, scope: Scope<'_>, version: u32) -> Result<(), String> {
        let (absent, present): (Vec<_>, Vec<_>) = self.own.iter().partition(|name| name.values(scope).is_empty());
        let Some(missing) = absent.iter().find(|name| name.is_used) else { return Ok(()) };
        let given = self.other.iter().filter(|name| name.values(scope).iter().any(|value| name.is_given(value)));
        // a payload that has a value under both names may leave out another optional field
        let Some(other) = { given }.nth(present.len()) else { return Ok(()) };
        Err(format!(
            "it has `{other}`, which version {} reads, but not `{missing}`, which this saga's version {version} reads; send both names. \
             If the default is right, add a waiver for `{}` in version {version}",
            self.other_version, missing.target
        ))
    }
}

impl Name {
    /// What the payload has under this name, including nulls.
    fn values(&self, scope: Scope<'_>) -> Vec<Value> {
        if self.path.is_absent_from_reply(scope) != Ok(false) {
            return Vec::new();
        }
        let found = self.path.find(scope).ok().flatten().and_then(|text| serde_json::from_str(text.get()).ok());
        values_at(&found.unwrap_or_default(), &self.within).into_iter().cloned().collect()
    }

    /// A library may write the default `0.0` as `0`.
    fn is_given(&self, value: &Value) -> bool {
        let is_same_number = value.is_number() && value.as_f64() == self.default.as_f64();
        !value.is_null() && *value != self.default && !is_same_number
    }
}

impl std::fmt::Display for Name {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}{}", self.path, self.within)
    }
}
