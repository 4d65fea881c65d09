//! The builders of a definition's steps and their compensations.

use super::exchange::{Exchange, TypedExchange};
use crate::{
    failure::retry::Policy,
    saga::{Command, LegId, Sent},
};
use std::{collections::BTreeSet, marker::PhantomData, time::Duration};

/// A function of the state. In a Rust definition, conditions and parts never fail.
pub(in crate::saga) type StateFn<S, T> = Box<dyn Fn(&S) -> Result<T, String> + Send + Sync>;
type Condition<S> = StateFn<S, bool>;
type PartsFn<S> = StateFn<S, Vec<String>>;

/// Marks a step that is done as a whole.
#[derive(Clone, Copy, Debug)]
pub struct Whole;
/// Marks a step that is done for each of several parts.
#[derive(Clone, Copy, Debug)]
pub struct PerPart;

/// A step of a saga over `S`: one command, and what follows from its answers.
#[must_use = "a step does nothing until it is added to a saga"]
pub struct Step<S, C: Command, K = Whole> {
    name: String,
    typed: TypedExchange<S, C>,
    parts: Option<PartsFn<S>>,
    when: Option<Condition<S>>,
    undos: Vec<Undo<S>>,
    nothing_to_undo: bool,
    pivot: bool,
    optional: bool,
    kind: PhantomData<K>,
}

/// Undoes a step. It is a command in its own right, with its own answers and timeout, and it can fail.
#[must_use = "a compensation does nothing until it is passed to `undone_by`"]
pub struct Compensation<S, C: Command, K = Whole> {
    typed: TypedExchange<S, C>,
    when: Option<Condition<S>>,
    on_request: bool,
    kind: PhantomData<K>,
}

pub(crate) type ElementFn<S> = Box<dyn Fn(&S, &str) -> Option<String> + Send + Sync>;
/// Given a state with a step's result and the name of a part, returns the payload of a compensation that was sent without that result.
pub(crate) type AddResultFn<S> = Box<dyn Fn(&S, &str, &Sent) -> Option<String> + Send + Sync>;

/// A step whose compensation uses the result of another.
pub(crate) struct ResultReader {
    pub step: String,
    /// False if it only takes the whole state, and so may not need that result.
    pub is_certain: bool,
}

/// A step with its types erased.
pub(crate) struct StepDef<S> {
    pub name: String,
    pub forward: Exchange<S>,
    pub parts: Option<PartsFn<S>>,
    /// Reads a part's element. It is set only if a later step may change the list.
    pub element: Option<ElementFn<S>>,
    /// Set for a function, whose compensation gets its result even if that comes late.
    pub add_result: Option<AddResultFn<S>>,
    /// Whether a compensation of a function changes the state, so that the next one of its loop must wait for it.
    pub has_undo_result: bool,
    /// The earlier steps whose compensations share state with its own. A loop may list itself.
    pub dependent_undos: Vec<String>,
    /// The earlier and parallel steps whose compensations use its result. A loop may list itself.
    pub result_readers: Vec<ResultReader>,
    /// Whether the event or the function at the end of a compensation uses its result.
    pub is_result_read_at_end: bool,
    pub when: Option<Condition<S>>,
    pub undos: Vec<Undo<S>>,
    pub nothing_to_undo: bool,
    pub pivot: bool,
    pub optional: bool,
}

/// A compensation with its types erased.
pub(crate) struct Undo<S> {
    pub exchange: Exchange<S>,
    pub when: Option<Condition<S>>,
    pub on_request: bool,
}

/// Creates a step that sends the command built from the saga's state.
pub fn step<S: 'static, C: Command>(name: &str, command: impl Fn(&S) -> C + Send + Sync + 'static) -> Step<S, C> {
    Step::new(name, None, TypedExchange::new(Box::new(move |state, _| command(state))))
}

/// Creates a step that sends one command per part, concurrently, and is done when all are.
///
/// The parts are read from the state once, when the step is reached, and deduplicated. Without parts, the step is left
/// out.
pub fn each<S: 'static, C: Command>(
    name: &str,
    parts: impl Fn(&S) -> Vec<String> + Send + Sync + 'static,
    command: impl Fn(&S, &str) -> C + Send + Sync + 'static,
) -> Step<S, C, PerPart> {
    Step::new(name, Some(Box::new(move |state: &S| Ok(parts(state)))), TypedExchange::new(Box::new(command)))
}

/// Creates a compensation that sends the command built from the saga's state.
pub fn compensation<S: 'static, C: Command>(command: impl Fn(&S) -> C + Send + Sync + 'static) -> Compensation<S, C> {
    Compensation::new(TypedExchange::new(Box::new(move |state, _| command(state))))
}

/// Creates a compensation for each part of a step made with [`each`].
pub fn compensation_each<S: 'static, C: Command>(
    command: impl Fn(&S, &str) -> C + Send + Sync + 'static,
) -> Compensation<S, C, PerPart> {
    Compensation::new(TypedExchange::new(Box::new(command)))
}

impl<S: 'static, C: Command, K> Step<S, C, K> {
    fn new(name: &str, parts: Option<PartsFn<S>>, typed: TypedExchange<S, C>) -> Self {
        let kind = PhantomData;
        Self {
            name: name.into(),
            typed,
            parts,
            when: None,
            undos: vec![],
            nothing_to_undo: false,
            pivot: false,
            optional: false,
            kind,
        }
    }

    /// Sets the timeout for the answer. Defaults to 30 s.
    ///
    /// Before the pivot, a timeout compensates the saga, including this step. From the pivot on, the command is
    /// retried, and the saga is stuck after the last attempt.
    pub fn within(mut self, deadline: Duration) -> Self {
        self.typed.deadline = Some(deadline);
        self
    }

    /// Sets the retry policy for timeouts. Defaults to one attempt before the pivot, and to [`Policy::default`] from
    /// the pivot on.
    pub fn retry(mut self, policy: Policy) -> Self {
        self.typed.policy = Some(policy);
        self
    }

    /// Runs the step in the coordinator's own service, within the transaction that advances the saga.
    pub fn local(mut self) -> Self {
        self.typed.local = true;
        self
    }

    /// Runs the step only if `condition` holds when it is reached.
    pub fn when(mut self, condition: impl Fn(&S) -> bool + Send + Sync + 'static) -> Self {
        self.when = Some(Box::new(move |state: &S| Ok(condition(state))));
        self
    }

    /// Continues the saga if the step is refused, so that a later step's [`when`](Self::when) can choose a fallback.
    ///
    /// A command's timeout is not a refusal, because the command may have been executed.
    pub fn optional(mut self) -> Self {
        self.optional = true;
        self
    }

    /// Marks the point of no return: once this step is done, the saga only goes forward.
    pub fn pivot(mut self) -> Self {
        self.pivot = true;
        self
    }

    /// Declares that this step needs no compensation.
    pub fn nothing_to_undo(mut self) -> Self {
        self.nothing_to_undo = true;
        self
    }

    /// Adds a compensation. If there are several, each attempt uses the first whose condition holds.
    ///
    /// It must go to the service that executes the step, because no other could stop a command that arrives late.
    pub fn undone_by<U: Command>(mut self, compensation: Compensation<S, U, K>) -> Self {
        let Compensation { typed, when, on_request, .. } = compensation;
        self.undos.push(Undo { exchange: typed.erase(), when, on_request });
        self
    }

    pub(in crate::saga) fn erase(self) -> StepDef<S> {
        let Self { name, typed, parts, when, undos, nothing_to_undo, pivot, optional, .. } = self;
        StepDef {
            name,
            forward: typed.erase(),
            parts,
            element: None,
            add_result: None,
            has_undo_result: false,
            dependent_undos: Vec::new(),
            result_readers: Vec::new(),
            is_result_read_at_end: false,
            when,
            undos,
            nothing_to_undo,
            pivot,
            optional,
        }
    }

    pub(in crate::saga) fn map_exchange<D: Command>(
        self,
        map: impl FnOnce(TypedExchange<S, C>) -> TypedExchange<S, D>,
    ) -> Step<S, D, K> {
        let Self { name, typed, parts, when, undos, nothing_to_undo, pivot, optional, kind } = self;
        Step { name, typed: map(typed), parts, when, undos, nothing_to_undo, pivot, optional, kind }
    }
}

impl<S: 'static, C: Command> Step<S, C, Whole> {
    /// The command that undoes it; short for [`undone_by`](Self::undone_by)`(compensation(command))`.
    pub fn compensate<U: Command>(self, command: impl Fn(&S) -> U + Send + Sync + 'static) -> Self {
        self.undone_by(compensation(command))
    }
}

impl<S: 'static, C: Command> Step<S, C, PerPart> {
    /// The command that undoes a part; short for
    /// [`undone_by`](Self::undone_by)`(compensation_each(command))`.
    pub fn compensate<U: Command>(self, command: impl Fn(&S, &str) -> U + Send + Sync + 'static) -> Self {
        self.undone_by(compensation_each(command))
    }
}

impl<S: 'static, C: Command, K> Compensation<S, C, K> {
    fn new(typed: TypedExchange<S, C>) -> Self {
        Self { typed, when: None, on_request: false, kind: PhantomData }
    }

    /// Sets the timeout after which the command is resent. Defaults to 30 s.
    pub fn within(mut self, deadline: Duration) -> Self {
        self.typed.deadline = Some(deadline);
        self
    }

    /// Sets the retry policy for refusals and timeouts. Defaults to [`Policy::default`]. After the last attempt, the
    /// saga is stuck.
    pub fn retry(mut self, policy: Policy) -> Self {
        self.typed.policy = Some(policy);
        self
    }

    /// Runs the compensation in the coordinator's own service, within the transaction that advances the saga.
    pub fn local(mut self) -> Self {
        self.typed.local = true;
        self
    }

    /// Uses this compensation only if `condition` holds, checked before each attempt.
    pub fn when(mut self, condition: impl Fn(&S) -> bool + Send + Sync + 'static) -> Self {
        self.when = Some(Box::new(move |state: &S| Ok(condition(state))));
        self
    }

    /// Runs this compensation only at an operator's request. For the pivot and later steps.
    pub fn on_request(mut self) -> Self {
        self.on_request = true;
        self
    }
}

/// Implements `done` and `refused` for steps and compensations.
macro_rules! answers {
    ($($type:ident)+) => { $(
        impl<S: 'static, C: Command> $type<S, C, Whole> {
            /// Updates the saga's state from a successful answer.
            pub fn done(mut self, keep: impl Fn(&mut S, C::Done) + Send + Sync + 'static) -> Self {
                self.typed.done = Box::new(move |state, _, answer| keep(state, answer));
                self
            }

            /// Updates the saga's state from a refusal.
            pub fn refused(mut self, keep: impl Fn(&mut S, C::Refused) + Send + Sync + 'static) -> Self {
                self.typed.refused = Box::new(move |state, _, answer| keep(state, answer));
                self
            }
        }

        impl<S: 'static, C: Command> $type<S, C, PerPart> {
            /// Updates the saga's state from a part's successful answer.
            pub fn done(mut self, keep: impl Fn(&mut S, &str, C::Done) + Send + Sync + 'static) -> Self {
                self.typed.done = Box::new(keep);
                self
            }

            /// Updates the saga's state from a part's refusal.
            pub fn refused(mut self, keep: impl Fn(&mut S, &str, C::Refused) + Send + Sync + 'static) -> Self {
                self.typed.refused = Box::new(keep);
                self
            }
        }
    )+ };
}
answers!(Step Compensation);

impl<S> StepDef<S> {
    /// The legs that the step has in this state: itself, its parts, or none.
    pub fn called_for(&self, state: &S) -> Result<Vec<LegId>, String> {
        let leg = |part| LegId { step: self.name.clone(), part };
        Ok(match (&self.when, &self.parts) {
            (Some(holds), _) if !holds(state)? => vec![],
            (_, None) => vec![leg(None)],
            (_, Some(parts)) => {
                let mut seen = BTreeSet::new();
                let once = parts(state)?.into_iter().filter(|part| seen.insert(part.clone()));
                once.map(|part| leg(Some(part))).collect()
            }
        })
    }

    /// The signal types that it waits for.
    pub fn signals(&self) -> impl Iterator<Item = &str> {
        let types = &self.forward.types;
        types.answers().filter(move |_| types.is_wait()).map(|signal| signal.name.as_str())
    }

    /// Its command, and those of its compensations.
    pub fn exchanges(&self) -> impl Iterator<Item = &Exchange<S>> {
        std::iter::once(&self.forward).chain(self.undos.iter().map(|undo| &undo.exchange))
    }

    /// Whether it can be compensated automatically.
    pub fn undoes_itself(&self) -> bool {
        self.undos.iter().any(|undo| !undo.on_request)
    }

    /// The first compensation that applies in this state.
    pub fn undo(&self, state: &S, on_request: bool) -> Result<Option<&Undo<S>>, String> {
        for undo in self.undos.iter().filter(|undo| on_request || !undo.on_request) {
            if undo.when.as_ref().map_or(Ok(true), |holds| holds(state))? {
                return Ok(Some(undo));
            }
        }
        Ok(None)
    }

    /// Whether a compensation may apply. A condition that fails counts, so that its failure is reported.
    pub fn has_undo(&self, state: &S, on_request: bool) -> bool {
        !matches!(self.undo(state, on_request), Ok(None))
    }

    /// The compensation that sends commands of this type.
    pub fn undo_by_kind(&self, kind: &str) -> Option<&Undo<S>> {
        self.undos.iter().find(|undo| undo.exchange.types.command.name == kind)
    }
}
