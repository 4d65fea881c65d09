//! Refuses an upgrade unless the messages that a saga has exchanged are right for the target version too.
//!
//! Suppose that an order has reserved stock, and version 2 also takes `warehouse` from the reply. The order's reply is
//! gone, so it would never get that field. Or suppose that its charge is in flight, and version 2 adds `currency` to
//! that command. A command is resent unchanged, so the charge would lack it. Both upgrades are refused.
//!
//! A leg is the saga's record of one step, or of one part of a step that repeats for each element of a list. A kept
//! signal has arrived before the step that waits for it. `old` is from the saga's version, and `new` from the target.

use super::{Check, Upgrade};
use crate::saga::{
    Answered, Direction, Instance, Leg,
    document::{
        State,
        calls::are_same,
        defaults::FieldDefault,
        json,
        members::field_of,
        model::{Request, Step},
        value::{Mapping, Value, split_target},
    },
};

impl Upgrade<'_> {
    /// Whether two requests send or await the same types. The target may know a further refusal.
    pub(super) fn has_same_messages(&self, old: &Request, new: &Request) -> bool {
        let old_replies = self.from.replies(old);
        let new_replies = self.to.replies(new);
        // both lists have the success first, and then the refusal if there is one
        let knows_replies = old_replies.len() <= new_replies.len()
            && old_replies.iter().zip(&new_replies).all(|((old_kind, _), (new_kind, _))| old_kind == new_kind);
        old.subject() == new.subject() && old.command() == new.command() && knows_replies
    }

    pub(super) fn check_leg(&self, old: &Step, new: &Step, leg: &Leg) -> Check {
        let name = &old.name;
        let version = self.to.version;
        if leg.is_refused_optional() && !new.optional {
            return Err(format!("its step {name:?} was refused, and is not optional in version {version}"));
        }
        // `asks` counts the sendings: a command that was sent and not refused may have taken effect
        let may_be_done = leg.doing.asks > 0 && leg.doing.answer != Some(Answered::Refused);
        let loses_compensation = !old.undo.is_empty() && new.undo.is_empty();
        if may_be_done && loses_compensation {
            return Err(format!("it has run the step {name:?}, which has no compensation in version {version}"));
        }
        self.check_request(new, &old.request, &new.request, leg, Direction::Do)?;

        let Some(old_undo) = sent_compensation(old, leg) else { return Ok(()) };
        let Some(new_undo) = sent_compensation(new, leg) else { return Ok(()) };
        if !self.has_same_messages(old_undo, new_undo) {
            return Err(format!("the compensation of {name:?} has other replies in version {version}"));
        }
        self.check_request(new, old_undo, new_undo, leg, Direction::Undo)
    }

    /// Checks a step's request or its compensation, by how far that has got. `step` is the target's.
    fn check_request(&self, step: &Step, old: &Request, new: &Request, leg: &Leg, direction: Direction) -> Check {
        let Some(progress) = leg.asking(direction) else { return Ok(()) };
        match progress.answer {
            Some(Answered::Done) => {
                if step.is_function() {
                    self.check_inputs(step, old, new)?;
                }
                self.check_update(step, &old.done, &new.done)
            }
            Some(Answered::Refused) => self.check_update(step, &old.refused, &new.refused),
            None if progress.sent.is_some() => self.check_in_flight(step, old, new),
            None => Ok(()),
        }
    }

    /// A past reply must have set everything that the target takes from it.
    fn check_update(&self, step: &Step, old: &Mapping, new: &Mapping) -> Check {
        let name = &step.name;
        let version = self.to.version;
        for (target, value) in &new.0 {
            if !are_same(&old.0.get(target), &Some(value)) {
                let (field, _) = split_target(target);
                return Err(format!("it has passed the step {name:?}, from which version {version} takes `{field}`"));
            }
        }
        Ok(())
    }

    /// Checks a command that awaits its reply. It is only ever resent unchanged. If it calls a function of the saga's
    /// own service, either version's function may answer, so both must set the same fields.
    fn check_in_flight(&self, step: &Step, old: &Request, new: &Request) -> Check {
        let name = &step.name;
        let version = self.to.version;
        if step.is_function() && !are_same(&old.done, &new.done) {
            return Err(format!("it awaits the function of {name:?}, which has other results in version {version}"));
        }
        // once it has moved, a nullable field that is missing in its command can no longer be told from a null
        for input in new.fields.0.values() {
            let mut fields = input.paths().into_iter().filter_map(|path| step.source(path));
            if let Some(field) = fields.find(|field| self.needs_nullable_default(field, input)) {
                return Err(format!(
                    "it awaits the reply to {name:?}, which has `{field}` in version {version}; upgrade it after that reply"
                ));
            }
        }
        self.check_inputs(step, old, new)
    }

    /// Whether a field is new and nullable, and this input would get a wrong value if it were omitted.
    fn needs_nullable_default(&self, field: &str, input: &Value) -> bool {
        let Some((_, default)) = self.new_fields.iter().find(|(added, _)| *added == field) else { return false };
        match default {
            FieldDefault::Constant(value) if !self.to.defaults.contains_key(field) => {
                json::is_set(value) || input.is_nullable()
            }
            _ => false,
        }
    }

    /// The target's step must not depend on a value that the instance had, and did not send.
    fn check_inputs(&self, step: &Step, old: &Request, new: &Request) -> Check {
        let name = &step.name;
        let version = self.to.version;
        let unsent_inputs = new.fields.0.iter().filter(|(input, _)| !old.fields.0.contains_key(*input));
        for path in unsent_inputs.flat_map(|(_, value)| value.paths()) {
            // a field that is new in the target is no obstacle, because the instance had no value to send
            if let Some(field) = step.source(path)
                && self.from.state.contains_key(field)
            {
                return Err(format!("it has sent the step {name:?} without `{field}`, which version {version} sends"));
            }
        }
        Ok(())
    }

    pub(super) fn check_kept_signals(&self, instance: &Instance<State>) -> Check {
        let version = self.to.version;
        for (step, signal) in instance.kept() {
            let kind = &signal.kind;
            if !self.accepts_signal(step, kind, signal.payload.as_bytes()) || self.reads_other_fields(step) {
                return Err(format!(
                    "it keeps the signal {kind} for the step {step:?}, and version {version} cannot use it"
                ));
            }
        }
        Ok(())
    }

    fn accepts_signal(&self, step: &str, kind: &str, payload: &[u8]) -> bool {
        let Some((_, wait)) = self.saga.find(step) else { return false };
        wait.signals().any(|awaited| awaited == kind) && wait.forward.validate(kind, payload).is_ok()
    }

    /// Whether a kept signal, which was sent for the old version of this wait, may not fit the target's version.
    fn reads_other_fields(&self, step: &str) -> bool {
        let Some((_, old)) = self.from.find(step) else { return false };
        let Some((_, new)) = self.to.find(step) else { return false };
        // the target reads a path of the signal that the old version did not ask for
        if !new.request.reply_paths().is_subset(&old.request.reply_paths()) {
            return true;
        }
        // The wait may copy a whole object into the state. Its nested fields (members, such as `address.zip`) must then
        // fit too: the signal may carry one that the target has removed, or lack one that the target requires.
        let removed = self.old_members.missing_in(self.new_members);
        let added = self.new_members.missing_in(self.old_members);
        let added_without_default = added.filter(|member| self.new_members.is_required(member));
        removed.chain(added_without_default).any(|member| new.writes(field_of(member)))
    }
}

/// The step's compensation whose command the leg has sent.
fn sent_compensation<'d>(step: &'d Step, leg: &Leg) -> Option<&'d Request> {
    let sent = leg.undoing.as_ref()?.sent.as_ref()?;
    step.undo.iter().find(|undo| undo.command() == Some(&*sent.kind))
}
