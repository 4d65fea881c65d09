//! Decisions that a saga's inputs do not show: an operator's action is no message, and a deadline races with its reply. Each is
//! recorded on the timer topic, so that a restored coordinator finds it.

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
        match name.strip_prefix("decided:")? {
            "turn-back" => Some(Self::TurnBack),
            "abandon" => Some(Self::Abandon),
            other => {
                if let Some((from, to)) = other.strip_prefix("upgrade:").and_then(|versions| versions.split_once(':')) {
                    return Some(Self::Upgrade { from: from.parse().ok()?, to: to.parse().ok()? });
                }
                let (direction, leg) = other.strip_prefix("skip:")?.split_once(':')?;
                Some(Self::Skip(Direction::parse(direction)?, leg.to_owned().into()))
            }
        }
    }

    pub(super) fn recorded_by(input: &Input) -> Option<Self> {
        let Input::Deadline(name) = input else { return None };
        Self::parse(name)
    }

    /// The last decision about a whole saga.
    pub(in crate::saga) fn last(instance: &Stored) -> Option<Self> {
        match instance.status {
            Status::Abandoned => Some(Self::Abandon),
            _ => (instance.heading == Direction::Undo).then_some(Self::TurnBack),
        }
    }

    /// The decisions of a turn. `before` is the instance's last one before it.
    pub(in crate::saga) fn of_turn(SagaChange { instance, log, .. }: &SagaChange, before: Option<&Self>) -> Vec<Self> {
        let skipped = log.iter().filter(|entry| entry.what == EntryKind::Skipped);
        let skipped = skipped.filter_map(|entry| entry.operation(instance.id));
        let steps = skipped.filter(|it| instance.legs.iter().any(|leg| leg.id == it.leg && leg.is_step()));
        let last = Self::last(instance).filter(|last| before != Some(last));
        steps.map(|it| Self::Skip(it.direction, it.leg)).chain(last).collect()
    }
}

impl Case<'_> {
    /// Reports and stores a lost decision. A coordinator that had consumed nothing since its backup sees no rewind, and has not scanned.
    pub(super) fn check_record(&mut self, loaded: &Loaded, message: &Incoming<'_>, decided: Decided) -> Check {
        let is_due = self.facts.stage == Stage::New && !self.facts.versions.is_empty();
        let Some(origin) = Origin::of(message.envelope).filter(|_| is_due) else { return settled() };
        // only an operator can repeat a skip or an upgrade
        let is_news = self.known.relation(Some(&origin)) == Relation::Same
            && (!self.known.had_decided(&decided) || matches!(decided, Decided::Skip(..) | Decided::Upgrade { .. }));
        match loaded {
            Loaded::Absent => {}
            Loaded::Present(instance) if is_news => {
                let Some(loss) = self.missing(instance, message, &decided)? else { return settled() };
                self.report(IncidentKind::SagaRewound, format!("saga {} had {loss}", instance.id));
            }
            _ => return settled(),
        }
        self.effects.push(Effect::SaveLoss(origin, vec![LostInput::Decided(decided)]));
        // the later messages of this transaction need it
        Err(Stop::Needs(Fact::Provenance))
    }

    /// Describes a lost decision and its remedy, unless the instance shows it.
    fn missing(&self, instance: &Stored, record: &Incoming<'_>, decided: &Decided) -> Check<Option<String>> {
        let lost =
            |what: &str| Some(format!("{what} before a restore, which has lost that. Check it, and repeat the action"));
        Ok(match (decided, Decided::last(instance)) {
            (Decided::Skip(direction, leg), _) if instance.answer(leg, *direction) != Some(Answered::Done) => {
                lost(&format!("skipped \"{leg}\""))
            }
            // only the history tells a skip from a success whose reply has overtaken this record
            (Decided::Skip(direction, leg), _) => {
                let operation =
                    Box::new(OperationId { saga: instance.id, leg: leg.clone(), direction: *direction, attempt: 1 });
                let fact = Fact::EarlierSuccess { operation, reply: Identity::of(record.envelope), early_prefix: None };
                let earlier = self.facts.earlier_success.as_ref().ok_or(Stop::Needs(fact))?;
                (!earlier.is_skipped).then(|| format!("skipped \"{leg}\" before a restore, but the step has succeeded. Check whether it has taken effect twice"))
            }
            (Decided::Upgrade { from, to }, _) => {
                lost(&format!("been upgraded to version {to}")).filter(|_| instance.version == *from)
            }
            (_, Some(Decided::Abandon)) | (Decided::TurnBack, Some(_)) => None,
            (Decided::TurnBack, _) => lost("begun to compensate"),
            (Decided::Abandon, _) => lost("been abandoned"),
        })
    }
}
