//! Refuses an upgrade that would lose a value of a saga's state, or put a default in the place of a real value.
//!
//! Suppose that version 2 renames `total` to `amount`. An order with a total of 80 would get the default amount, and be
//! charged 0. Or suppose that its step "price" now also sets `lines[].tax`. An order that has been priced would go on
//! with the default tax. Both upgrades are refused.
//!
//! A field is at the top of the state. A member is nested in a field, like `lines[].tax`. `from` and `old` are the
//! saga's version, and `to` and `new` the target.

use super::{Check, Upgrade, legs_of};
use crate::saga::{
    Instance, Leg,
    document::{State, defaults::FieldDefault, json, members::field_of, model::Step},
};

impl Upgrade<'_> {
    /// A value must not be lost with its field: a lower version would ignore it, and a new field may be its new name.
    pub(super) fn check_dropped_fields(&self, state: &State) -> Check {
        let is_downgrade = self.to.version < self.from.version;
        let adds_field = self.to.state.keys().any(|field| !self.from.state.contains_key(field));
        let adds_member = self.new_members.missing_in(self.old_members).next().is_some();
        if !is_downgrade && !adds_field && !adds_member {
            // the author has only removed what is no longer needed
            return Ok(());
        }
        match self.dropped_with_value(state) {
            Some(field) => Err(format!("it has a value in `{field}`, which version {} lacks", self.to.version)),
            None => Ok(()),
        }
    }

    /// A field or a member that the target lacks, and that holds something other than its default.
    fn dropped_with_value(&self, state: &State) -> Option<&str> {
        for field in self.from.state.keys().filter(|field| !self.to.state.contains_key(*field)) {
            let default = self.from.defaults.get(field).map(|value| value.get());
            if state.get(field).is_some_and(|value| Some(value.get()) != default && json::is_set(value)) {
                return Some(field);
            }
        }
        self.old_members.missing_in(self.new_members).find(|member| self.old_members.has_value(member, state))
    }

    /// Gives each new nullable field the default that the target's library has described.
    pub(super) fn add_nullable_defaults(&self, state: &mut State) -> Check {
        for (field, default) in &self.new_fields {
            let is_nullable = self.to.state.get(*field).is_some_and(|declared| declared.is_optional);
            match default {
                _ if !is_nullable || state.get(field).is_some() => {}
                FieldDefault::Constant(value) if !json::is_set(value) => {}
                FieldDefault::Constant(value) => state.update(self.to, "", [(*field, value.clone())].into())?,
                FieldDefault::NotConstant => {
                    let version = self.to.version;
                    return Err(format!("the new field `{field}` has no constant default in version {version}"));
                }
                FieldDefault::Unreadable | FieldDefault::Undescribed => {}
            }
        }
        Ok(())
    }

    /// Refuses a new field that a function would get as null instead of its default.
    ///
    /// Suppose that the target adds `note`, which may be null and defaults to "none". The application's library fills
    /// that in when it starts a saga, so the document states no default and passes the field as `nullable`. An upgraded
    /// saga has not had such a start, so the function would get null, unless the library has described the default.
    pub(super) fn check_new_fields(&self, state: &State) -> Check {
        let version = self.to.version;
        let inputs = self.to.calls().flat_map(|call| call.inputs.0.values());
        for path in inputs.filter(|input| input.is_nullable()).flat_map(|input| input.paths()) {
            let Some(field) = path.whole_field() else { continue };
            let is_undescribed = |(added, default): &(&str, FieldDefault)| {
                *added == field && !matches!(default, FieldDefault::Constant(_))
            };
            let lacks_default = self.new_fields.iter().any(is_undescribed) && state.get(field).is_none();
            if lacks_default && !self.to.steps().any(|step| step.writes(field)) {
                return Err(format!(
                    "the new field `{field}` would be null, since version {version} states no default; make it \
                     optional or not nullable"
                ));
            }
        }
        Ok(())
    }

    /// A new member needs a default, which must not stand in for the result of a step that has run.
    pub(super) fn check_new_members(&self, instance: &Instance<State>) -> Check {
        let version = self.to.version;
        for member in self.new_members.missing_in(self.old_members) {
            if self.new_members.has_value(member, &instance.state) {
                continue;
            }
            let field = field_of(member);
            if self.new_members.is_required(member) && instance.state.get(field).is_some() {
                return Err(format!("the new field `{member}` has no constant default in version {version}"));
            }
            if let Some(step) = self.to.steps().find(|step| step.writes(field) && has_run(step, &instance.legs)) {
                let name = &step.name;
                return Err(format!("it has run the step {name:?}, which may set `{member}` in version {version}"));
            }
        }
        Ok(())
    }
}

/// Whether a step's result may come from the old version. A reply or signal that is still to come does not, because the
/// target's mapping reads it. But a function that has been called may be either version's.
fn has_run(step: &Step, legs: &[Leg]) -> bool {
    legs_of(step, legs).any(|leg| leg.doing.answer.is_some() || (step.is_function() && leg.doing.asks > 0))
}
