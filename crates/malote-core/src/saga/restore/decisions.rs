//! Records the decisions that a saga's messages do not show, and notices when a restore has lost one.
//!
//! Suppose that an operator abandons an order, and the database is then restored to a time before that. The coordinator
//! reads the order's replies again, but the operator's action was no message, so the order would go on and charge the
//! card. The same holds for a skip, an upgrade, and a deadline that had won the race with its reply.
//!
//! So the coordinator sends itself a *record* of each such decision, on the topic of its timers. Normally the saga
//! already shows the decision when the record arrives, and nothing happens. If it does not, a restore has lost the
//! decision: it is reported, and stored for the checks that make the saga end as it did before.
//!
//! A *leg* is a step, or one part of a step. An *origin* tells apart the instances that have had one saga ID.

use super::{
    Effect, Fact, LostInput, Origin, Relation, Stage,
    recover::{Case, Check, Stop, settled},
};
use crate::{
    delivery::inbox::Identity,
    finding::IncidentKind,
    saga::{
        Answered, Direction, EntryKind, Input, LegId, Loaded, OperationId, SagaChange, Status, Stored,
        coordinator::incoming::Incoming,
    },
};
use std::fmt;

/// A recorded decision. Its text is the name of a timer that is never set, which earlier releases ignore.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decided {
    /// The saga has begun to compensate.
    TurnBack,
    /// An operator has abandoned it.
    Abandon,
    /// An operator has skipped this leg's command or compensation.
    Skip(Direction, LegId),
    /// An operator has moved it to another version.
    Upgrade {
        /// The version that it had.
        from: u32,
        /// The one that it got.
        to: u32,
    },
}

impl fmt::Display for Decided {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TurnBack => f.write_str("decided:turn-back"),
            Self::Abandon => f.write_str("decided:abandon"),
            Self::Skip(direction, leg) => write!(f, "decided:skip:{}:{leg}", direction.as_str()),
            Self::Upgrade { from, to } => write!(f, "decided:upgrade:{from}:{to}"),
        }
    }
}

impl Decided {
    /// `None` for the name of another timer.
    pub fn parse(name: &str) -> Option<Self> {
        let decision = name.strip_prefix("decided:")?;
        match decision.split_once(':') {
            None if decision == "turn-back" => Some(Self::TurnBack),
            None if decision == "abandon" => Some(Self::Abandon),
            Some(("upgrade", versions)) => {
                let (from, to) = versions.split_once(':')?;
                Some(Self::Upgrade { from: from.parse().ok()?, to: to.parse().ok()? })
            }
            Some(("skip", skipped)) => {
                let (direction, leg) = skipped.split_once(':')?;
                Some(Self::Skip(Direction::parse(direction)?, leg.to_owned().into()))
            }
            _ => None,
        }
    }

    /// The decision in a record; `None` if the input is no record.
    pub(super) fn recorded_by(input: &Input) -> Option<Self> {
        let Input::Deadline(name) = input else { return None };
        Self::parse(name)
    }

    /// The last decision about a whole saga, as opposed to one leg. Abandoning may follow turning back, and so wins.
    pub(in crate::saga) fn last(instance: &Stored) -> Option<Self> {
        if instance.status == Status::Abandoned {
            Some(Self::Abandon)
        } else if instance.heading == Direction::Undo {
            Some(Self::TurnBack)
        } else {
            None
        }
    }

    /// The decisions to record for a change of a saga. `before` is the [last](Self::last) decision before that change.
    pub(in crate::saga) fn of_turn(SagaChange { instance, log, .. }: &SagaChange, before: Option<&Self>) -> Vec<Self> {
        let mut decisions = Vec::new();
        for entry in log.iter().filter(|entry| entry.what == EntryKind::Skipped) {
            let Some(skipped) = entry.operation(instance.id) else { continue };
            let is_step = instance.legs.iter().any(|leg| leg.id == skipped.leg && leg.is_step());
            if is_step {
                decisions.push(Self::Skip(skipped.direction, skipped.leg));
            }
        }
        if let Some(last) = Self::last(instance)
            && before != Some(&last)
        {
            decisions.push(last);
        }
        decisions
    }
}

impl Case<'_> {
    /// Handles a record: if a restore has lost its decision, reports and stores that. It never advances the saga.
    ///
    /// `settled()` drops the record. `Stop::Needs` has the caller load a fact and check again.
    ///
    /// A coordinator that notices a restore scans its unread messages, and stores their records at once. This check is
    /// still needed: one that had consumed nothing since its backup does not notice the restore, and does not scan.
    pub(super) fn check_record(&mut self, loaded: &Loaded, message: &Incoming<'_>, decided: Decided) -> Check {
        let is_checked = self.facts.stage != Stage::New;
        // `versions` are those of the saga's definition that this process has.
        let lacks_definition = self.facts.versions.is_empty();
        if is_checked || lacks_definition {
            return settled();
        }
        let Some(origin) = Origin::of(message.envelope) else { return settled() };
        match loaded {
            // The saga has ended and was removed.
            Loaded::Tombstone(_) => return settled(),
            // The whole saga is lost. If it starts again, it will need the decision.
            Loaded::Absent => {}
            Loaded::Present(instance) => {
                if !self.needs_comparing(&origin, &decided) {
                    return settled();
                }
                let Some(loss) = self.describe_loss(instance, message, &decided)? else { return settled() };
                self.report(IncidentKind::SagaRewound, format!("saga {} had {loss}", instance.id));
            }
        }
        self.effects.push(Effect::SaveLoss(origin, vec![LostInput::Decided(decided)]));
        // Reloads what is known of the saga, because later messages of this transaction must see the decision.
        Err(Stop::Needs(Fact::Provenance))
    }

    /// Whether a record belongs to this instance, and its decision would need a report if the instance lacked it.
    fn needs_comparing(&self, origin: &Origin, decided: &Decided) -> bool {
        if self.known.relation(Some(origin)) != Relation::Same {
            return false;
        }
        match decided {
            // Only an operator can repeat these, so they are reported even if they are already stored as lost.
            Decided::Skip(..) | Decided::Upgrade { .. } => true,
            // The coordinator repeats these itself once they are stored.
            Decided::TurnBack | Decided::Abandon => !self.known.had_decided(decided),
        }
    }

    /// Describes a lost decision and its remedy. `None` if the instance shows the decision.
    fn describe_loss(&self, instance: &Stored, record: &Incoming<'_>, decided: &Decided) -> Check<Option<String>> {
        let last = Decided::last(instance);
        Ok(match decided {
            Decided::Skip(direction, leg) => self.describe_lost_skip(instance, record, *direction, leg)?,
            Decided::Upgrade { from, to } if instance.version == *from => {
                Some(ask_to_repeat(&format!("been upgraded to version {to}")))
            }
            Decided::TurnBack if last.is_none() => Some(ask_to_repeat("begun to compensate")),
            Decided::Abandon if last != Some(Decided::Abandon) => Some(ask_to_repeat("been abandoned")),
            Decided::Upgrade { .. } | Decided::TurnBack | Decided::Abandon => None,
        })
    }

    fn describe_lost_skip(
        &self,
        instance: &Stored,
        record: &Incoming<'_>,
        direction: Direction,
        leg: &LegId,
    ) -> Check<Option<String>> {
        if instance.answer(leg, direction) != Some(Answered::Done) {
            return Ok(Some(ask_to_repeat(&format!("skipped \"{leg}\""))));
        }
        // The leg is done, either by the skip or by a reply that has overtaken this record. Only the history tells
        // which.
        let Some(history) = &self.facts.earlier_success else {
            return Err(Stop::Needs(Fact::EarlierSuccess {
                operation: Box::new(OperationId { saga: instance.id, leg: leg.clone(), direction, attempt: 1 }),
                reply: Identity::of(record.envelope),
                early_prefix: None,
            }));
        };
        if history.is_skipped {
            return Ok(None);
        }
        Ok(Some(format!(
            "skipped \"{leg}\" before a restore, but the step has succeeded. Check whether it has taken effect twice"
        )))
    }
}

fn ask_to_repeat(decision: &str) -> String {
    format!("{decision} before a restore, which has lost that. Check it, and repeat the action")
}
