//! Mistakes in a definition: a service with one does not start, and `malote map` reports it.

use super::wait::MAX_WAIT;
use crate::saga::Saga;
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
};

/// A mistake in a definition.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum DefinitionError {
    /// The saga has no steps.
    #[error("it has no steps")]
    Empty,
    /// A parallel group has no steps.
    #[error("stage {0} is an empty .parallel(…); add steps or remove it")]
    EmptyStage(usize),
    /// A name is not valid in an operation id.
    #[error("invalid step or saga name {0:?}: use 1 to 60 of the characters a-z A-Z 0-9 space . _ -")]
    Name(String),
    /// Two steps have the same name.
    #[error("two steps are named {0:?}; step names must be unique")]
    TwoSteps(String),
    /// There are two pivots.
    #[error("{0:?} and {1:?} are both the pivot; a saga has at most one")]
    TwoPivots(String, String),
    /// A step before the pivot has no compensation.
    #[error(
        "{0:?} precedes the pivot and has no compensation; add .compensate(…) or .nothing_to_undo(), or .pivot() if it is the \
         point of no return"
    )]
    NoCompensation(String),
    /// A step that the saga may have to undo is only compensated on request.
    #[error("{0:?} precedes the pivot and is compensated on request only; it needs an automatic compensation")]
    OnRequestOnly(String),
    /// The pivot or a later step has an automatic compensation, which would never run.
    #[error(
        "{0:?} is the pivot or follows it, so only an operator can have it compensated; use \
         .undone_by(compensation(…).on_request())"
    )]
    CompensationAfterPivot(String),
    /// All compensations of a step are conditional, so none may apply.
    #[error("every compensation of {0:?} has a condition; add an unconditional one last")]
    NoOtherwise(String),
    /// A step has both a compensation and `nothing_to_undo`.
    #[error("{0:?} has both .nothing_to_undo() and a compensation")]
    Contradiction(String),
    /// The pivot might run several times or not at all.
    #[error("{0:?} is the pivot, but {1}; the pivot must be a single step that always runs")]
    PivotNotOne(String, &'static str),
    /// Two compensations that answers could not tell apart.
    #[error("two compensations of {0:?} send {1}, so their replies are indistinguishable")]
    TwoUndos(String, String),
    /// A command's success and refusal have the same type.
    #[error("{0:?} uses {1} for both success and refusal; give the refusal its own type")]
    OneAnswer(String, String),
    /// The deadline leaves no time.
    #[error("{0:?} has a zero timeout; .within(…) must be positive")]
    NoTime(String),
    /// A wait or a sleep has a setting that it does not support.
    #[error("{0:?} is a wait or a sleep, and cannot {1}")]
    InvalidWait(String, &'static str),
    /// Two steps wait for the same signal type.
    #[error("{0:?} and {1:?} both wait for {2}; give each step its own signal types")]
    SharedSignal(String, String, String),
    /// An end event is declared for a status that is not final.
    #[error("the status {0} is not final; an end event needs completed, compensated or abandoned")]
    EndNotFinal(&'static str),
    /// A status has two end events.
    #[error("the status {0} has two end events; remove one")]
    TwoEndEvents(&'static str),
}

/// An invalid definition, with all of its mistakes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadDefinition {
    /// The saga's name.
    pub saga: String,
    /// What is wrong.
    pub mistakes: Vec<DefinitionError>,
}

impl fmt::Display for BadDefinition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "invalid definition of saga {:?}", self.saga)?;
        self.mistakes.iter().try_for_each(|mistake| write!(f, "\n  {mistake}"))
    }
}

impl std::error::Error for BadDefinition {}

impl<S> Saga<S> {
    /// Validates the definition, and reports all mistakes at once.
    pub fn check(&self) -> Result<(), BadDefinition> {
        let mut mistakes = Vec::new();
        if self.stages.is_empty() {
            mistakes.push(DefinitionError::Empty);
        }
        let empty = self.stages.iter().zip(1..).filter(|(stage, _)| stage.is_empty());
        mistakes.extend(empty.map(|(_, number)| DefinitionError::EmptyStage(number)));
        self.check_names(&mut mistakes);
        self.check_pivot(&mut mistakes);
        self.check_compensations(&mut mistakes);
        self.check_answers(&mut mistakes);
        self.check_waits(&mut mistakes);
        self.check_passive_steps(&mut mistakes);
        self.check_end_events(&mut mistakes);
        match mistakes.is_empty() {
            true => Ok(()),
            false => Err(BadDefinition { saga: self.name.clone(), mistakes }),
        }
    }

    fn check_names(&self, mistakes: &mut Vec<DefinitionError>) {
        let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, ' ' | '.' | '_' | '-');
        let names = std::iter::once(&self.name).chain(self.steps().map(|(_, step)| &step.name));
        mistakes.extend(
            names
                .filter(|name| name.is_empty() || name.len() > 60 || !name.chars().all(plain))
                .map(|name| DefinitionError::Name(name.clone())),
        );
        let mut seen = BTreeSet::new();
        mistakes.extend(
            self.steps()
                .filter(|(_, step)| !seen.insert(&step.name))
                .map(|(_, s)| DefinitionError::TwoSteps(s.name.clone())),
        );
    }

    fn check_pivot(&self, mistakes: &mut Vec<DefinitionError>) {
        let mut pivots = self.steps().filter(|(_, step)| step.pivot);
        let Some((at, pivot)) = pivots.next() else { return };
        mistakes.extend(pivots.map(|(_, other)| DefinitionError::TwoPivots(pivot.name.clone(), other.name.clone())));
        let reasons = [
            (pivot.parts.is_some(), "has parts that succeed or fail independently"),
            (self.stages[at].len() > 1, "runs in parallel with other steps"),
            (pivot.when.is_some(), "is conditional"),
            (pivot.optional, "is optional"),
        ];
        let wrong = reasons.into_iter().filter(|(wrong, _)| *wrong);
        mistakes.extend(wrong.map(|(_, why)| DefinitionError::PivotNotOne(pivot.name.clone(), why)));
    }

    fn check_compensations(&self, mistakes: &mut Vec<DefinitionError>) {
        let pivot = self.pivot().unwrap_or(usize::MAX);
        for (at, step) in self.steps().filter(|(_, step)| !step.forward.types.is_passive()) {
            let name = || step.name.clone();
            let found = match (at < pivot, step.undos.is_empty(), step.undoes_itself()) {
                (_, false, _) if step.nothing_to_undo => Some(DefinitionError::Contradiction(name())),
                (true, true, _) if !step.nothing_to_undo => Some(DefinitionError::NoCompensation(name())),
                (true, false, false) => Some(DefinitionError::OnRequestOnly(name())),
                (false, _, true) => Some(DefinitionError::CompensationAfterPivot(name())),
                _ => None,
            };
            mistakes.extend(found);
            let same = step.undos.iter().filter(|undo| undo.on_request != (at < pivot));
            if same.clone().next().is_some() && same.clone().all(|undo| undo.when.is_some()) {
                mistakes.push(DefinitionError::NoOtherwise(name()));
            }
            let mut kinds = BTreeSet::new();
            let twice =
                step.undos.iter().map(|undo| &undo.exchange.types.command.name).find(|kind| !kinds.insert(*kind));
            mistakes.extend(twice.map(|kind| DefinitionError::TwoUndos(name(), kind.clone())));
        }
    }

    fn check_answers(&self, mistakes: &mut Vec<DefinitionError>) {
        for (_, step) in self.steps() {
            let types = step.exchanges().map(|exchange| &exchange.types);
            let alike = types.filter(|types| types.refused.as_ref().is_some_and(|no| no.name == types.done.name));
            mistakes.extend(alike.map(|types| DefinitionError::OneAnswer(step.name.clone(), types.done.name.clone())));
        }
    }

    fn check_passive_steps(&self, mistakes: &mut Vec<DefinitionError>) {
        let mut owners = BTreeMap::new();
        for (_, step) in self.steps().filter(|(_, step)| step.forward.types.is_passive()) {
            let settings = [
                (step.pivot, "be the pivot"),
                (step.forward.local, "be local"),
                (step.forward.policy.is_some(), "have a retry policy"),
                (step.parts.is_some(), "have parts"),
                (!step.undos.is_empty(), "have a compensation"),
                (step.forward.deadline.is_none_or(|time| time > MAX_WAIT), "last longer than 3650 days"),
            ];
            let wrong = settings.into_iter().filter(|(wrong, _)| *wrong);
            mistakes.extend(wrong.map(|(_, what)| DefinitionError::InvalidWait(step.name.clone(), what)));
            for signal in step.signals() {
                if let Some(other) = owners.insert(signal, &step.name).filter(|other| **other != step.name) {
                    mistakes.push(DefinitionError::SharedSignal(other.clone(), step.name.clone(), signal.into()));
                }
            }
        }
    }

    fn check_end_events(&self, mistakes: &mut Vec<DefinitionError>) {
        let mut seen = BTreeSet::new();
        for status in self.ends.iter().map(|end| end.status) {
            if !status.is_final() {
                mistakes.push(DefinitionError::EndNotFinal(status.as_str()));
            } else if !seen.insert(status) {
                mistakes.push(DefinitionError::TwoEndEvents(status.as_str()));
            }
        }
    }

    fn check_waits(&self, mistakes: &mut Vec<DefinitionError>) {
        for (_, step) in self.steps() {
            let mut waits = step.exchanges().filter_map(|exchange| exchange.deadline);
            if waits.any(|deadline| deadline.is_zero()) {
                mistakes.push(DefinitionError::NoTime(step.name.clone()));
            }
        }
    }
}
