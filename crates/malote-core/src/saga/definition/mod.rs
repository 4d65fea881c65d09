//! A saga's definition: its steps, in order.

pub(crate) mod check;
pub(crate) mod command;
pub(crate) mod erased;
pub(crate) mod exchange;
pub(crate) mod fields;
pub(crate) mod step;
pub(crate) mod wait;

use super::{
    Command, Direction, Instance, LegId, Status, Step,
    definition::step::StepDef,
    machine::ending::{EndCall, EndEvent},
};
use crate::failure::retry::Policy;
use std::fmt;
use uuid::Uuid;

/// The definition of a saga with state `S`: its steps, their order and their compensations.
///
/// ```
/// # use malote_core::saga::{Saga, step};
/// # use serde::{Deserialize, Serialize};
/// # use std::time::Duration;
/// # macro_rules! message { ($($name:ident = $type:literal),+) => { $(
/// #     #[derive(Serialize, Deserialize)] struct $name { order: String }
/// #     malote_core::event!($name = $type; key = |message| message.order);
/// #     impl std::fmt::Display for $name { fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result { f.write_str($type) } }
/// # )+ } }
/// # message!(Reserve = "stock.reserve.v1", Reserved = "stock.reserved.v1", NoStock = "stock.refused.v1",
/// #     Release = "stock.release.v1", Released = "stock.released.v1", NotReleased = "stock.not-released.v1",
/// #     Charge = "card.charge.v1", Charged = "card.charged.v1", Declined = "card.declined.v1");
/// # malote_core::command!(Reserve => Reserved | NoStock, Release => Released | NotReleased, Charge => Charged | Declined);
/// # #[derive(Serialize, Deserialize)] struct Order { id: String, paid: bool }
/// fn place_order() -> Saga<Order> {
///     Saga::named("place-order", 1)
///         .step(
///             step("reserve stock", |o: &Order| Reserve { order: o.id.clone() })
///                 .compensate(|o| Release { order: o.id.clone() })
///                 .within(Duration::from_secs(30)),
///         )
///         .step(
///             step("charge card", |o: &Order| Charge { order: o.id.clone() })
///                 .done(|o, _| o.paid = true)
///                 .pivot(),
///         )
/// }
/// place_order().check().unwrap();
/// ```
pub struct Saga<S> {
    pub(super) name: String,
    pub(super) version: u32,
    pub(super) stages: Vec<Vec<StepDef<S>>>,
    pub(super) ends: Vec<EndEvent<S>>,
    pub(super) end_call: Option<EndCall<S>>,
    pub(super) validator: Option<Validator<S>>,
    /// Otherwise it sends all parts of a function step at once. It still continues a loop that has begun.
    pub(super) begins_loops: bool,
}

type Validator<S> = Box<dyn Fn(&mut S) -> Result<(), String> + Send + Sync>;

/// Steps that are done at the same time; see [`Saga::parallel`].
pub struct Group<S>(Vec<StepDef<S>>);

impl<S: 'static> Group<S> {
    /// Adds a step to the group.
    pub fn step<C: Command, K>(mut self, step: Step<S, C, K>) -> Self {
        self.0.push(step.erase());
        self
    }
}

impl<S: 'static> Saga<S> {
    /// Creates an empty definition with this name and version.
    ///
    /// An instance finishes under the version it started with. Give a changed definition a new version, and keep the
    /// old one until its last instance has ended. See [`Outline::differences`](super::Outline::differences).
    pub fn named(name: &str, version: u32) -> Self {
        Self {
            name: name.into(),
            version,
            stages: Vec::new(),
            ends: Vec::new(),
            end_call: None,
            validator: None,
            begins_loops: true,
        }
    }

    /// Appends a step.
    pub fn step<C: Command, K>(mut self, step: Step<S, C, K>) -> Self {
        self.stages.push(vec![step.erase()]);
        self
    }

    /// Appends steps that run concurrently; the saga continues when all are done. If one is refused, the others are
    /// compensated, including those that have not answered yet.
    pub fn parallel(mut self, group: impl FnOnce(Group<S>) -> Group<S>) -> Self {
        self.stages.push(group(Group(Vec::new())).0);
        self
    }

    /// Appends concurrent steps that were built at run time.
    pub(crate) fn stage(mut self, mut steps: Vec<StepDef<S>>) -> Self {
        for step in &mut steps {
            step.nothing_to_undo |= step.forward.types.is_passive();
        }
        self.stages.push(steps);
        self
    }

    /// Completes and checks the initial state. An instance that fails is stuck on its first stage, and has sent nothing.
    pub(crate) fn validated_by(mut self, check: impl Fn(&mut S) -> Result<(), String> + Send + Sync + 'static) -> Self {
        self.validator = Some(Box::new(check));
        self
    }

    /// Creates an instance. Call [`advance`](Self::advance) with [`Input::Started`](super::Input::Started) to send its
    /// first commands.
    pub fn begin(&self, id: Uuid, state: S) -> Instance<S> {
        Instance {
            id,
            definition: self.name.clone(),
            version: self.version,
            state,
            status: Status::Running,
            heading: Direction::Do,
            on_request: false,
            reason: None,
            legs: Vec::new(),
            entries: 0,
            revision: 0,
        }
    }
}

impl<S> Saga<S> {
    /// Its name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Its version.
    pub fn version(&self) -> u32 {
        self.version
    }

    /// Returns the legs a step would have in this state: the step or its parts. Empty if it would be left out or does
    /// not exist.
    pub fn called_for(&self, step: &str, state: &S) -> Vec<LegId> {
        self.find(step).and_then(|(_, step)| step.called_for(state).ok()).unwrap_or_default()
    }

    /// Whether a step is [optional](Step::optional).
    pub fn is_optional(&self, step: &str) -> bool {
        self.find(step).is_some_and(|(_, step)| step.optional)
    }

    /// Every step, with its stage.
    pub(super) fn steps(&self) -> impl DoubleEndedIterator<Item = (usize, &StepDef<S>)> {
        self.stages.iter().enumerate().flat_map(|(at, stage)| stage.iter().map(move |step| (at, step)))
    }

    /// A step by name, with its stage.
    pub(super) fn find(&self, name: &str) -> Option<(usize, &StepDef<S>)> {
        self.steps().find(|(_, step)| step.name == name)
    }

    /// The pivot's stage.
    pub(super) fn pivot(&self) -> Option<usize> {
        self.steps().find(|(_, step)| step.pivot).map(|(at, _)| at)
    }

    /// The default policy on timeout: one attempt before the pivot, where the saga can compensate; retries from the
    /// pivot on.
    pub(super) fn default_policy(&self, stage: usize) -> Policy {
        match self.pivot() {
            Some(pivot) if stage >= pivot => Policy::default(),
            _ => Policy::default().attempts(1),
        }
    }
}

impl<S> fmt::Debug for Saga<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let steps: Vec<_> = self.steps().map(|(_, step)| &step.name).collect();
        f.debug_struct("Saga").field("name", &self.name).field("version", &self.version).field("steps", &steps).finish()
    }
}
