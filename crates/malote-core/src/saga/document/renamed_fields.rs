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
    /// Whether the other version is the higher one.
    is_later: bool,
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
        let others = self.stored.iter().filter(|it| it.name() == self.name() && it.version() != self.version());
        let previous = others.clone().map(Self::version).filter(|version| *version < self.version()).max();
        for other in others {
            // each one's functions have already answered for the other
            if step.is_function() && self.is_unguarded && other.is_unguarded {
                continue;
            }
            let Some(mut renaming) = own.renaming(other) else { continue };
            renaming.own.iter_mut().for_each(|name| name.is_used &= !self.waived.contains(&name.target));
            // a function may add a result that nothing reads
            renaming.other.retain(|name| (name.is_used || !step.is_function()) && !self.waived.contains(&name.target));
            // No replica of a still earlier version is expected, so its unrelated fields must not stop healthy sagas.
            if Some(other.version()) < previous {
                renaming.other.retain(|name| renaming.own.iter().any(|own| own.target == name.target));
            }
            renamings.push(renaming);
        }
        renamings
    }

    /// A warning for each value that its waits read under a name which `today` has replaced, with the value's target in the state.
    pub fn renamed_in_signals(&self, today: &Self) -> Vec<(String, String)> {
        let mut warnings = Vec::new();
        for reader in self.readers().filter(|reader| !reader.step.1.is_function()) {
            let Some(Renaming { own, other, other_version: version, .. }) = reader.renaming(today) else { continue };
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

    /// A warning for each value that the higher of two versions takes from a signal or a function's reply, and uses, and
    /// that the lower one lacks. Its release may build that message for the other's saga. A payload does not show that,
    /// because a sender may also leave out an optional value on purpose.
    pub fn added_in_replies(&self, other: &Self) -> Vec<String> {
        let (lower, higher) = if self.version() < other.version() { (self, other) } else { (other, self) };
        let mut warnings = Vec::new();
        for reader in higher.readers().filter(|reader| reader.step.1.decides().is_none()) {
            let Some(former) = reader.counterpart(lower) else { continue };
            // a renaming is detected in the payload
            if reader.renaming(lower).is_some() {
                continue;
            }
            let message = if reader.step.1.is_function() {
                format!("if {:?} returns `Pending`, its reply", reader.step.1.name)
            } else {
                format!("the signal {}", reader.kind)
            };
            for name in reader.names_missing_in(former).iter().filter(|name| name.is_used) {
                warnings.push(format!(
                    "{message} may come from a replica of version {} without `{name}`, and a saga of version {} would then \
                     keep its default, unless that field is required; first deploy a release that sends it",
                    lower.version(),
                    higher.version()
                ));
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
    /// How another version takes the same message.
    fn counterpart(self, other: &Document) -> Option<Reader<'_>> {
        let is_same_reply = |theirs: &Reader<'_>| {
            theirs.kind == self.kind
                || other.renamed_replies.get(self.kind).is_some_and(|present| present == theirs.kind)
                || self.document.renamed_replies.get(theirs.kind).is_some_and(|present| present == self.kind)
        };
        other.readers().find(is_same_reply)
    }

    /// `None` unless each version reads a name that the other does not.
    fn renaming(self, other: &Document) -> Option<Renaming> {
        let theirs = self.counterpart(other)?;
        let renaming = Renaming {
            own: self.names_missing_in(theirs),
            other: theirs.names_missing_in(self),
            other_version: other.version(),
            is_later: other.version() > self.document.version(),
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
    pub(super) fn is_read_after(&self, (stage, step): Placed<'_>, field: &str) -> bool {
        self.is_read_from(stage + 1, field)
            || (step.is_loop() && step.reads(field))
            || (!self.is_final(stage) && self.steps().any(|step| step.undo_reads(field)))
    }
}

impl Renaming {
    /// Fails if the reply in `scope` lacks a value that is used, and has one under the other version's name instead.
    pub fn check(&self, scope: Scope<'_>, version: u32, is_signal: bool) -> Result<(), String> {
        let mut pairs = self.own.iter().flat_map(|own| self.other.iter().map(move |other| (own, other)));
        let Some((own, other)) =
            pairs.find(|(own, other)| self.may_pair(own, other) && self.is_lost(own, other, scope))
        else {
            return Ok(());
        };
        let repair = if is_signal { "send the value under both names" } else { "skip this step with the right result" };
        Err(format!(
            "it has `{other}`, which version {} reads, but not that value in `{own}`, which this saga's version {version} reads; \
             {repair}. If the two are unrelated, add a waiver for `{}` in version {version}",
            self.other_version, own.target
        ))
    }

    /// Two names with one target belong together. Any two of the rest may.
    fn may_pair(&self, own: &Name, other: &Name) -> bool {
        let has_partner =
            self.own.iter().any(|it| it.target == other.target) || self.other.iter().any(|it| it.target == own.target);
        own.is_used && (own.target == other.target || !has_partner)
    }

    fn is_lost(&self, own: &Name, other: &Name, scope: Scope<'_>) -> bool {
        let sent = own.values(scope);
        let has_one_target = own.target == other.target;
        // A class that has both names writes the default for the one that its caller has not set, so that is no value. But an
        // earlier release does not know this version's name at all.
        let is_from_own_release = !sent.is_empty() && !self.is_later && !has_one_target;
        if is_from_own_release || sent.iter().any(|value| own.is_given(value)) {
            return false;
        }
        let mut kept = Vec::from_iter(self.own.iter().flat_map(|name| name.values(scope)));
        if sent.iter().all(Value::is_null) {
            kept.push(own.present_value(scope));
        }
        // the default is a value too, if it would replace another
        let is_value = |value: &Value| other.is_given(value) || (!value.is_null() && are_equal(value, &own.default));
        other.values(scope).iter().any(|value| is_value(value) && !kept.iter().any(|kept| are_equal(kept, value)))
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

    /// What the target keeps if the payload has no value for it.
    fn present_value(&self, scope: Scope<'_>) -> Value {
        let stored = scope.state.get(&self.target).and_then(|text| serde_json::from_str(text.get()).ok());
        stored.unwrap_or_else(|| self.default.clone())
    }

    fn is_given(&self, value: &Value) -> bool {
        !value.is_null() && !are_equal(value, &self.default)
    }
}

/// A library may write `0.0` as `0`.
fn are_equal(one: &Value, other: &Value) -> bool {
    one == other || (one.is_number() && one.is_f64() != other.is_f64() && one.as_f64() == other.as_f64())
}

impl std::fmt::Display for Name {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}{}", self.path, self.within)
    }
}
