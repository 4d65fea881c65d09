//! Steps that send nothing: one waits for a signal, the other for a duration.
//!
//! To the state machine, each is a command that is never sent, and a signal is its reply.

use super::{exchange::TypedExchange, step::step};
use crate::{
    event::{Event, EventType},
    saga::{Command, CommandType, Never, Step, StepOutline},
};
use serde::{Deserialize, Serialize};
use std::{fmt::Display, marker::PhantomData, time::Duration};

const WAIT: &str = "malote.saga.wait.v1";
const SLEEP: &str = "malote.saga.sleep.v1";
/// Replaces the unused topic in the outline of an optional wait, because [`StepOutline`] cannot gain a field.
pub(in crate::saga) const OPTIONAL: &str = "optional";
/// The longest wait or sleep. Every store can represent its due time.
pub(in crate::saga) const MAX_WAIT: Duration = Duration::from_secs(3650 * 86_400);

/// Stands for the command of a step made with [`wait_for`]. The signal `D` completes the step, and `R` refuses it.
#[derive(Debug, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Wait<D, R = Never>(PhantomData<(D, R)>);

impl<D: Event, R: Event> Event for Wait<D, R> {
    const TYPE: &'static str = WAIT;
    fn key(&self) -> String {
        String::new()
    }
}

impl<D: Event, R: Event + Display> Command for Wait<D, R> {
    type Done = D;
    type Refused = R;
}

/// Stands for the command of a step made with [`sleep`].
#[derive(Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Sleep;

impl Event for Sleep {
    const TYPE: &'static str = SLEEP;
    fn key(&self) -> String {
        String::new()
    }
}

impl Command for Sleep {
    type Done = Never;
    type Refused = Never;
}

/// Creates a step that waits for the signal `D`, such as an approval. It needs no compensation.
///
/// The first signal decides the step; one that arrives before the step is reached is kept. A missed deadline counts as
/// a refusal, but does not call [`refused`](Step::refused).
pub fn wait_for<S: 'static, D: Event>(name: &str, deadline: Duration) -> Step<S, Wait<D>> {
    step(name, |_: &S| Wait::<D, Never>(PhantomData)).within(deadline).nothing_to_undo()
}

/// Creates a step that is done after `duration`. It needs no compensation.
pub fn sleep<S: 'static>(name: &str, duration: Duration) -> Step<S, Sleep> {
    step(name, |_: &S| Sleep).within(duration).nothing_to_undo()
}

impl<S: 'static, D: Event> Step<S, Wait<D>> {
    /// Sets the signal that refuses the step. Its `Display` gives the reason to operators.
    pub fn refused_by<R: Event + Display>(self) -> Step<S, Wait<D, R>> {
        self.map_exchange(|old| {
            let mut new = TypedExchange::<S, Wait<D, R>>::new(Box::new(|_, _| Wait(PhantomData)));
            (new.done, new.deadline, new.policy, new.local) = (old.done, old.deadline, old.policy, old.local);
            new
        })
    }
}

impl CommandType {
    pub(in crate::saga) fn wait(done: &str, refused: Option<&str>) -> Self {
        Self { command: unrouted(WAIT), done: unrouted(done), refused: refused.map(unrouted) }
    }

    pub(in crate::saga) fn is_wait(&self) -> bool {
        self.command.name == WAIT
    }

    pub(in crate::saga) fn is_sleep(&self) -> bool {
        self.command.name == SLEEP
    }

    /// Whether it stands for a wait or a sleep.
    pub(in crate::saga) fn is_passive(&self) -> bool {
        self.is_wait() || self.is_sleep()
    }

    pub(in crate::saga) fn without_topics(&self) -> Self {
        let refused = self.refused.as_ref().map(|refused| unrouted(&refused.name));
        Self { command: unrouted(&self.command.name), done: unrouted(&self.done.name), refused }
    }

    /// What a wait or a sleep does, for operators.
    pub(in crate::saga) fn describe_wait(&self, time: Duration) -> String {
        let signals: Vec<&str> = self.answers().map(|signal| signal.name.as_str()).collect();
        match self.is_sleep() {
            true => format!("sleeps for {}", duration_text(time)),
            false => format!("waits up to {} for {}", duration_text(time), signals.join(" or ")),
        }
    }
}

fn unrouted(name: &str) -> EventType {
    EventType { name: name.into(), topic: String::new() }
}

impl StepOutline {
    /// Whether the step waits for a signal. The answers in [`asks`](Self::asks) are then the signal types.
    pub fn is_wait(&self) -> bool {
        self.asks.is_wait()
    }

    /// Whether the step only sleeps, for [`deadline_ms`](Self::deadline_ms).
    pub fn is_sleep(&self) -> bool {
        self.asks.is_sleep()
    }

    /// Whether the step waits for a signal, and the saga continues after a refusal or a missed deadline.
    pub fn is_optional_wait(&self) -> bool {
        self.is_wait() && self.asks.command.topic == OPTIONAL
    }

    /// Whether the step publishes a command: it is not local, a wait or a sleep.
    pub fn is_remote(&self) -> bool {
        self.deadline_ms.is_some() && !self.asks.is_passive()
    }
}

/// Formats a duration in the largest unit that divides it.
pub(in crate::saga) fn duration_text(duration: Duration) -> String {
    let millis = duration.as_millis();
    let units = [(86_400_000, "d"), (3_600_000, "h"), (60_000, "m"), (1000, "s")];
    let (size, unit) = units.into_iter().find(|(size, _)| millis.is_multiple_of(*size)).unwrap_or((1, "ms"));
    format!("{}{unit}", millis / size)
}
