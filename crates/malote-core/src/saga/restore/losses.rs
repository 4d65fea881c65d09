//! Collects what unread messages show of the sagas that a restore has lost (docs/design/restores.md).
//!
//! Suppose that a restore loses order 17, while its replies "reserved" and "charged" are still on the transport. If the
//! order starts again, it has to know that it was paid, even before it reads those replies. So they are gathered here
//! into one row for each saga ID: the lost saga's *origin*, which tells apart the instances with that ID, and its
//! inputs.
//!
//! If the messages name several instances, the row describes the oldest whose ID has not been freed by expiry. It
//! includes the inputs of later instances that *continue* it, which are the same order started again.

use super::{LostInput, Origin, Relation};
use crate::{
    event::Envelope,
    saga::{Input, coordinator::incoming::saga_of},
};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// The instances that messages name, by saga.
#[derive(Default)]
pub struct Losses(BTreeMap<Uuid, Vec<Trace>>);

/// The messages with one origin.
struct Trace {
    origin: Origin,
    inputs: BTreeSet<String>,
}

impl Losses {
    /// Adds what a message shows. `input` must be `None` unless the message is a reply or a timer with a valid
    /// signature. A command names an operation as its reply does, but does not show that it was executed.
    pub fn add_message(&mut self, envelope: &Envelope, input: Option<&Input>) {
        let Some(saga) = saga_of(envelope) else { return };
        let Some(origin) = Origin::of(envelope) else { return };
        let input = match input {
            Some(Input::Deadline(timer)) => Some(LostInput::parse(timer)),
            Some(Input::Reply(reply)) if !reply.is_signal() => Some(LostInput::Reply(reply.operation.clone())),
            _ => None,
        };
        self.add(saga, origin, input.into_iter().chain(LostInput::version_of(envelope)));
    }

    /// Adds an instance with some of its inputs.
    pub fn add(&mut self, saga: Uuid, origin: Origin, inputs: impl IntoIterator<Item = LostInput>) {
        let traces = self.0.entry(saga).or_default();
        let index = traces.iter().position(|trace| trace.origin == origin).unwrap_or_else(|| {
            traces.push(Trace { origin, inputs: BTreeSet::new() });
            traces.len() - 1
        });
        traces[index].inputs.extend(inputs.into_iter().map(|input| input.to_string()));
    }

    /// The rows for the statement `save_lost_sagas`.
    pub fn into_rows(self) -> impl Iterator<Item = Value> {
        self.0.into_iter().filter_map(|(saga, traces)| row(saga, &traces))
    }
}

fn row(saga: Uuid, traces: &[Trace]) -> Option<Value> {
    let origin = oldest_unexpired(traces)?;
    let mut inputs = BTreeSet::new();
    for trace in traces {
        if origin.relation(&trace.origin) == Relation::Same {
            inputs.extend(&trace.inputs);
        }
    }
    Some(json!({ "saga": saga, "origin": origin.to_string(), "cause": origin.cause(), "inputs": ascii_json(&inputs) }))
}

/// Of different sagas with one ID, only the oldest counts: the later ones were stopped for an operator's decision.
fn oldest_unexpired(traces: &[Trace]) -> Option<&Origin> {
    let is_expired = |origin: &Origin| traces.iter().any(|other| other.origin.relation(origin) == Relation::Expired);
    let origins = traces.iter().map(|trace| &trace.origin);
    origins.filter(|origin| !is_expired(origin)).min_by_key(|origin| origin.born)
}

/// Writes JSON in ASCII, because a name that the database's encoding lacks would fail every scan.
fn ascii_json(inputs: &BTreeSet<&String>) -> String {
    let escape = |unit| match u8::try_from(unit) {
        Ok(byte @ ..128) => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    json!(inputs).to_string().encode_utf16().map(escape).collect()
}

#[cfg(test)]
mod tests {
    use super::{super::origins::tests::origin, *};
    use crate::saga::{Direction, LegId, OperationId};

    #[test]
    fn the_oldest_unexpired_instance_counts_with_the_replies_of_its_continuations() {
        let (saga, mut losses) = (Uuid::nil(), Losses::default());
        for (origin, step, direction) in [
            (origin(30, 5, "b"), "rival", Direction::Do),
            (origin(20, 5, "a"), "é𝄞", Direction::Undo),
            (origin(10, 5, "ac"), "first", Direction::Do),
            (origin(5, 0, "a"), "expired", Direction::Do),
        ] {
            losses.add(
                saga,
                origin,
                Some(LostInput::Reply(OperationId { saga, leg: LegId::of(step), direction, attempt: 1 })),
            );
        }
        let row = losses.into_rows().next().unwrap();
        assert_eq!(row["origin"], origin(10, 5, "ac").to_string());
        assert_eq!(row["inputs"], format!(r#"["{saga}:do:1:first","{saga}:undo:1:\u00e9\ud834\udd1e"]"#));
    }
}
