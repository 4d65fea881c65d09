//! A definition as data, for display, for comparing versions, and for `malote map`.

pub(crate) mod allowed_acts;
pub(crate) mod draw;
pub(crate) mod routes;

use super::{
    CommandType, Instance, Saga, StepState,
    definition::{
        step::StepDef,
        wait::{OPTIONAL, duration_text},
    },
};
use crate::{
    event::{Contracts, EventType},
    failure::retry::Policy,
};
use serde::{Deserialize, Serialize};
use std::fmt::Write as _;

/// A static description of a definition. Kept in a file beside the code, it shows when a change needs a new version:
/// see [`differences`](Self::differences).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outline {
    /// The saga's name.
    pub saga: String,
    /// Its version.
    pub version: u32,
    /// Its steps, in order.
    pub steps: Vec<StepOutline>,
}

/// A static description of a step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepOutline {
    /// Its stage, from 0. Steps of one stage run concurrently.
    pub stage: usize,
    /// Its name.
    pub name: String,
    /// Its position relative to the pivot.
    pub kind: StepKind,
    /// Whether it is done for each of several parts.
    pub per_part: bool,
    /// Whether it may be left out.
    pub conditional: bool,
    /// Its command.
    pub asks: CommandType,
    /// The timeout for the answer, in milliseconds; `None` for a local step.
    pub deadline_ms: Option<u64>,
    /// The maximum number of automatic attempts.
    pub attempts: u32,
    /// Its compensations.
    pub undone_by: Vec<UndoOutline>,
    /// Whether it is declared to need no compensation.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub nothing_to_undo: bool,
}

/// A static description of a compensation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UndoOutline {
    /// Its command.
    pub asks: CommandType,
    /// Whether it applies only to some states.
    pub conditional: bool,
    /// Whether it runs only at an operator's request.
    pub on_request: bool,
    /// Whether it is done in the saga's own transaction.
    pub local: bool,
}

/// A step's position relative to the pivot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum StepKind {
    /// Before the pivot: can be undone.
    Compensatable,
    /// The point of no return.
    Pivot,
    /// After the pivot: retried until it succeeds.
    Retriable,
}

impl StepKind {
    /// Returns the name used in output for operators and scripts.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Compensatable => "compensatable",
            Self::Pivot => "pivot",
            Self::Retriable => "retriable",
        }
    }
}

impl<S> Saga<S> {
    /// The definition as data.
    pub fn outline(&self) -> Outline {
        let steps = self.steps().map(|(stage, step)| self.step_outline(stage, step)).collect();
        Outline { saga: self.name.clone(), version: self.version, steps }
    }

    fn step_outline(&self, stage: usize, step: &StepDef<S>) -> StepOutline {
        let policy: Option<Policy> = step.forward.policy(self.default_policy(stage));
        let undone_by = step.undos.iter().map(|undo| UndoOutline {
            asks: undo.exchange.types.clone(),
            conditional: undo.when.is_some(),
            on_request: undo.on_request,
            local: undo.exchange.local,
        });
        let types = &step.forward.types;
        let mut asks = if types.is_passive() { types.without_topics() } else { types.clone() };
        if step.optional && types.is_wait() {
            asks.command.topic = OPTIONAL.into();
        }
        StepOutline {
            stage,
            name: step.name.clone(),
            kind: match self.pivot() {
                _ if step.pivot => StepKind::Pivot,
                Some(pivot) if stage > pivot => StepKind::Retriable,
                _ => StepKind::Compensatable,
            },
            per_part: step.parts.is_some(),
            conditional: step.when.is_some(),
            asks,
            deadline_ms: policy.map(|policy| policy.deadline.as_millis().try_into().unwrap_or(u64::MAX)),
            attempts: policy.map_or(1, |policy| policy.attempts),
            undone_by: undone_by.collect(),
            nothing_to_undo: step.nothing_to_undo,
        }
    }

    /// Checks that this definition can continue an instance: name and version match, it has all of the instance's
    /// steps, and none was skipped.
    pub fn fits<T>(&self, instance: &Instance<T>) -> Result<(), String> {
        if (instance.definition.as_str(), instance.version) != (self.name.as_str(), self.version) {
            let (name, version) = (&instance.definition, instance.version);
            return Err(format!(
                "the instance belongs to {name} version {version}, not to {} version {}",
                self.name, self.version
            ));
        }
        for leg in instance.legs.iter().filter(|leg| leg.is_step()) {
            let Some((_, step)) = self.find(&leg.id.step) else {
                return Err(format!("there is no step {:?}", leg.id.step));
            };
            let never_began = leg.state == StepState::LeftOut || (step.forward.fallible && leg.doing.asks == 0);
            let fits = if leg.id.part.is_some() { step.parts.is_some() } else { step.parts.is_none() || never_began };
            if !fits {
                return Err(format!("the step {:?} has parts in only one of the versions", leg.id.step));
            }
            let sent = leg.undoing.as_ref().and_then(|request| request.sent.as_ref());
            if let Some(sent) = sent.filter(|sent| step.undo_by_kind(&sent.kind).is_none()) {
                return Err(format!("the step {:?} is not compensated by {}", leg.id.step, sent.kind));
            }
        }
        match self.skipped_step(instance) {
            Some(step) => Err(format!("the step {step:?} has a different position")),
            None => Ok(()),
        }
    }

    /// Finds a step that the instance has missed or reached out of order, because it started under another order of
    /// steps.
    fn skipped_step<T>(&self, instance: &Instance<T>) -> Option<&str> {
        let reached: Vec<_> = instance.legs.iter().filter_map(|leg| self.find(&leg.id.step)).collect();
        let last = reached.iter().map(|(stage, _)| *stage).max()?;
        let is_missing = |step: &StepDef<S>| !reached.iter().any(|(_, other)| other.name == step.name);
        let missing = self.steps().find(|(stage, step)| *stage <= last && is_missing(step));
        let early = || reached.windows(2).find(|pair| pair[0].0 > pair[1].0).map(|pair| pair[1]);
        missing.or_else(early).map(|(_, step)| step.name.as_str())
    }

    /// Returns the commands that starting the saga may send.
    pub fn first(&self) -> Vec<EventType> {
        self.outline().commands_from(0)
    }

    /// Returns the contracts of its non-local commands, their answers, and its end events.
    pub fn contracts(&self) -> Contracts {
        let mut contracts = Contracts::default();
        let exchanges = self.steps().flat_map(|(_, step)| step.exchanges());
        exchanges
            .filter(|exchange| !exchange.local && !exchange.types.is_passive())
            .for_each(|exchange| (exchange.contracts)(&mut contracts));
        self.ends.iter().for_each(|end| (end.contracts)(&mut contracts));
        contracts
    }
}

impl Outline {
    /// Lists the changes in `newer` that would break running instances. Empty if the version was raised. Deadlines and
    /// attempt limits may change freely.
    pub fn differences(&self, newer: &Self) -> Vec<String> {
        if (&self.saga, self.version) != (&newer.saga, newer.version) {
            return Vec::new();
        }
        let mut found = Vec::new();
        for old in &self.steps {
            let Some(new) = newer.steps.iter().find(|step| step.name == old.name) else {
                found.push(format!("the step {:?} was removed", old.name));
                continue;
            };
            let both_wait = old.is_wait() && new.is_wait();
            let changes = [
                (old.stage != new.stage, "has a different position"),
                (old.kind != new.kind, "moved across the pivot"),
                (old.per_part != new.per_part, "has parts in only one of the versions"),
                (old.deadline_ms.is_some() != new.deadline_ms.is_some(), "is local in only one of the versions"),
                (both_wait && old.asks.answers().ne(new.asks.answers()), "waits for different signals"),
                (!both_wait && old.asks != new.asks, "has different command or reply types"),
                (old.undone_by != new.undone_by, "has a different compensation"),
            ];
            let changed = changes.into_iter().filter(|(changed, _)| *changed);
            found.extend(changed.map(|(_, what)| format!("the step {:?} {what}", old.name)));
        }
        let known = |step: &&StepOutline| !self.steps.iter().any(|old| old.name == step.name);
        found.extend(newer.steps.iter().filter(known).map(|step| format!("the step {:?} is new", step.name)));
        found
    }

    /// Renders the steps as a Markdown table: each one's command, answers, compensation, and what happens on a timeout.
    pub fn table(&self) -> String {
        let mut out = format!("# {} version {}\n\n", self.saga, self.version);
        out.push_str(" step | kind | command | done | refused | compensation | on timeout |\n");
        out.push_str("|---|---|---|---|---|---|---|\n");
        for step in &self.steps {
            let (command, done) = match &step.asks {
                asks if asks.is_sleep() => ("sleep".to_owned(), "–".to_owned()),
                asks if asks.is_wait() => ("wait for a signal".to_owned(), format!("`{}`", asks.done.name)),
                asks => (format!("`{}`", asks.command.name), format!("`{}`", asks.done.name)),
            };
            let _ = writeln!(
                out,
                "| {} | {} | {command} | {done} | {} | {} | {} |",
                step.title(),
                step.kind.as_str(),
                step.asks.refused.as_ref().map_or("–".into(), |refused| format!("`{}`", refused.name)),
                step.compensations("`"),
                step.on_timeout(),
            );
        }
        out
    }
}

impl StepOutline {
    #[doc(hidden)]
    pub fn title(&self) -> String {
        let notes =
            [(self.per_part, "for each"), (self.conditional, "conditional"), (self.is_optional_wait(), "optional")];
        let notes: Vec<_> = notes.into_iter().filter(|(holds, _)| *holds).map(|(_, note)| note).collect();
        match notes.is_empty() {
            true => self.name.clone(),
            false => format!("{} ({})", self.name, notes.join(", ")),
        }
    }

    #[doc(hidden)]
    pub fn compensations(&self, quote: &str) -> String {
        let each = |undo: &UndoOutline| {
            let request = if undo.on_request { " on request" } else { "" };
            let some = if undo.conditional { " if applicable" } else { "" };
            format!("{quote}{}{quote}{request}{some}", undo.asks.command.name)
        };
        match self.undone_by.is_empty() {
            true => "–".into(),
            false => self.undone_by.iter().map(each).collect::<Vec<_>>().join(", else "),
        }
    }

    #[doc(hidden)]
    pub fn on_timeout(&self) -> String {
        let Some(deadline) = self.deadline_ms else { return "local".into() };
        let wait = std::time::Duration::from_millis(deadline);
        let asks = match self.attempts {
            1 => String::new(),
            many => format!(", up to {many} attempts"),
        };
        let then = match self.kind {
            _ if self.is_sleep() || self.is_optional_wait() => "continue",
            StepKind::Compensatable if self.is_wait() => "compensate earlier steps",
            StepKind::Compensatable => "compensate it and earlier steps",
            StepKind::Pivot | StepKind::Retriable => "stuck",
        };
        let wait = if self.asks.is_passive() { duration_text(wait) } else { format!("{wait:?}") };
        format!("{wait}{asks}: {then}")
    }
}
