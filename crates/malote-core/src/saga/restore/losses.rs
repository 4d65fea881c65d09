//! What the messages that a restored coordinator has yet to read say about its sagas
//! (docs/design/restores.md).

use super::{LostInput, Origin, Relation};
use crate::{
    event::Envelope,
    port::{Columns, FromRow, Unreadable},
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
    /// Adds what a message shows. `input` is `None` unless it is a reply or a proven timer: a command names an operation too.
    pub fn add_message(&mut self, envelope: &Envelope, input: Option<&Input>) {
        let Some((saga, origin)) = saga_of(envelope).zip(Origin::of(envelope)) else { return };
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

    /// The rows for `save_lost_sagas`. Of rivals, only the oldest counts: the others were held.
    pub fn into_rows(self) -> impl Iterator<Item = Value> {
        self.0.into_iter().filter_map(|(saga, traces)| {
            let origins = || traces.iter().map(|trace| &trace.origin);
            let unexpired = origins().filter(|it| origins().all(|other| other.relation(it) != Relation::Expired));
            let origin = unexpired.min_by_key(|origin| origin.born)?;
            let own = traces.iter().filter(|trace| origin.relation(&trace.origin) == Relation::Same);
            let inputs = BTreeSet::from_iter(own.flat_map(|trace| &trace.inputs));
            let inputs = ascii_json(&inputs);
            Some(json!({ "saga": saga, "origin": origin.to_string(), "cause": origin.cause(), "inputs": inputs }))
        })
    }
}

/// A name that the database's encoding lacks would fail every scan.
fn ascii_json(inputs: &BTreeSet<&String>) -> String {
    let escape = |unit| match u8::try_from(unit) {
        Ok(byte @ ..128) => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    json!(inputs).to_string().encode_utf16().map(escape).collect()
}

/// What a database has of the saga that an end event names.
pub struct EndedSaga {
    /// Its ID.
    pub id: Uuid,
    /// `None` if it has neither an instance nor a tombstone.
    has_ended: Option<bool>,
    origin: Option<Origin>,
    horizon: u64,
}

/// Why an end event does not apply to the data of its own service.
#[derive(Debug, PartialEq, Eq)]
pub enum LostEnd {
    /// The saga has not been started again.
    Absent,
    /// Another instance has the ID, and an operator may still make it the continuation.
    Contested,
    /// Another instance has ended under the ID.
    Replaced,
}

impl EndedSaga {
    /// Checks the origin of an end event.
    pub fn check(&self, sent_by: &Origin) -> Option<LostEnd> {
        let is_rival = self.origin.as_ref().is_some_and(|own| own.relation(sent_by) == Relation::Rival);
        match self.has_ended {
            None => (sent_by.born > self.horizon).then_some(LostEnd::Absent),
            Some(false) => is_rival.then_some(LostEnd::Contested),
            Some(true) => is_rival.then_some(LostEnd::Replaced),
        }
    }
}

impl FromRow for EndedSaga {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let (id, has_ended) = (row.get("id")?, row.get("has_ended")?);
        Ok(Self { id, has_ended, origin: row.get("origin")?, horizon: row.get("horizon")? })
    }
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

    #[test]
    fn the_end_of_a_saga_whose_tombstone_has_expired_is_not_lost() {
        let absent = EndedSaga { id: Uuid::nil(), has_ended: None, origin: None, horizon: 10 };
        assert_eq!([10, 11].map(|born| absent.check(&origin(born, 0, "a"))), [None, Some(LostEnd::Absent)]);
    }
}
