//! What a store knows of a saga's past, and whether the instance continues a lost saga or conflicts with one.
//!
//! Suppose that a restore loses order 17, and a saga with that ID starts again. The store has noted what the messages
//! on the transport show of the *lost saga*: its replies, timers, decisions and version, and its *origin*, which tells
//! apart the instances with one ID. That is read together with the new instance, as its [`Provenance`].
//!
//! If the origins match, the instance *continues* the lost saga, and the lost inputs count as its own past. If not, the
//! lost saga is a *rival*. A *twin* is a lost saga with another ID but the same *cause*, the event that started it. A
//! rival, a twin or another version is a conflict, about which an operator has to decide.

use super::{Decided, Hold, Origin, Relation};
use crate::{
    event::Envelope,
    port::{Columns, FromRow, Unreadable},
    saga::{
        Direction, OperationId, Status, Stored, VERSION,
        protocol::functions::{SEED, VALIDATED},
    },
};
use std::fmt;
use uuid::Uuid;

/// What a message shows of a lost saga. Its text is stored in `saga_lost.inputs`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LostInput {
    /// This operation has a reply.
    Reply(OperationId),
    /// The timer with this name has fired.
    Timer(String),
    /// The saga has recorded a decision.
    Decided(Decided),
    /// The saga had this version. Its text must sort after all other inputs: the statement `save_lost_sagas` takes a
    /// list that begins with it to have nothing else.
    Version(u32),
}

impl fmt::Display for LostInput {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Reply(operation) => operation.fmt(f),
            Self::Timer(name) => name.fmt(f),
            Self::Decided(decided) => decided.fmt(f),
            Self::Version(version) => write!(f, "version:{version}"),
        }
    }
}

impl LostInput {
    /// Reads the stored text of an input, or the name in a timer message.
    pub fn parse(text: &str) -> Self {
        if let Ok(operation) = text.parse() {
            return Self::Reply(operation);
        }
        if let Some(decided) = Decided::parse(text) {
            return Self::Decided(decided);
        }
        if let Some(Ok(version)) = text.strip_prefix("version:").map(str::parse) {
            return Self::Version(version);
        }
        Self::Timer(text.to_owned())
    }

    /// The version of a message's saga.
    pub(super) fn version_of(envelope: &Envelope) -> Option<Self> {
        let (_, version) = envelope.headers.iter().find(|(name, _)| name == VERSION)?;
        version.parse().ok().map(Self::Version)
    }
}

/// What a store reads with an instance.
#[derive(Clone, Debug, Default)]
pub struct Provenance {
    /// The instance's origin. `None` if an earlier release has started it.
    pub origin: Option<Origin>,
    /// The oldest among the lost instances with this ID.
    pub lost: Option<Origin>,
    /// What the messages show of `lost`.
    pub inputs: Vec<LostInput>,
    /// The ID of an older lost saga with the same cause. It is set only until the instance's first step.
    pub twin: Option<Uuid>,
    /// The reason of its accepted cancellation.
    pub cancellation: Option<String>,
    /// Whether a scan has found a cancellation without a valid signature.
    pub has_unproven_cancellation: bool,
    /// The *seed*, which goes into its idempotency keys so that they differ from those of another saga with its ID. It
    /// is `STORE.ORDER`: a hash of the store's ID, and one of the saga's cause or initial state. `None` unless the
    /// definition asks for `unique_keys`.
    pub seed: Option<String>,
    /// Whether a library has validated its initial state.
    pub is_validated: bool,
}

impl Provenance {
    /// What a message's origin is to this instance. Without both origins, the ID alone decides.
    pub fn relation(&self, other: Option<&Origin>) -> Relation {
        match (&self.origin, other) {
            (Some(origin), Some(other)) => origin.relation(other),
            _ => Relation::Same,
        }
    }

    /// The attributes that the instance's commands carry, besides those that name their saga and step.
    pub(in crate::saga) fn attributes(&self) -> impl Iterator<Item = (String, String)> {
        let origin = self.origin.iter().map(Origin::attribute);
        let seed = self.seed.clone().map(|seed| (SEED.to_owned(), seed));
        let validated = if self.is_validated { Some((VALIDATED.to_owned(), "true".to_owned())) } else { None };
        origin.chain(seed).chain(validated)
    }

    /// The seed of an instance that continues a lost saga under `origin`, so that it repeats that saga's idempotency
    /// keys. `None` if the instance has no seed, or has begun a step, whose command may have used its own.
    pub fn continued_seed(&self, instance: &Stored, origin: &Origin) -> Option<String> {
        let has_begun = !instance.legs.is_empty();
        if has_begun {
            return None;
        }
        let (store, _) = self.seed.as_ref()?.split_once('.')?;
        Some(format!("{store}.{}", origin.seed()))
    }

    /// The lost saga with this ID, unless this instance continues it.
    pub(super) fn rival(&self) -> Option<&Origin> {
        self.lost.as_ref().filter(|lost| self.relation(Some(lost)) == Relation::Rival)
    }

    /// The lost saga that this instance continues.
    pub fn continued(&self) -> Option<&Origin> {
        self.lost.as_ref().filter(|lost| self.relation(Some(lost)) == Relation::Same)
    }

    /// The inputs of the lost saga that this instance continues.
    pub(super) fn lost_inputs(&self) -> &[LostInput] {
        if self.continued().is_some() { &self.inputs } else { &[] }
    }

    /// The operations to which the continued saga had replies.
    pub(super) fn lost_replies(&self) -> impl Iterator<Item = &OperationId> {
        self.lost_inputs().iter().filter_map(|input| match input {
            LostInput::Reply(operation) => Some(operation),
            _ => None,
        })
    }

    /// Whether the continued saga had recorded this decision.
    pub(in crate::saga) fn had_decided(&self, decided: &Decided) -> bool {
        self.lost_inputs().iter().any(|input| matches!(input, LostInput::Decided(lost) if lost == decided))
    }

    /// Whether the continued saga had begun to compensate.
    pub(super) fn was_compensated(&self) -> bool {
        self.had_decided(&Decided::TurnBack)
            || self.lost_replies().any(|operation| operation.direction == Direction::Undo)
    }

    /// Why an operator has to choose before this instance goes forward.
    pub(in crate::saga) fn conflict(&self, instance: &Stored) -> Option<Hold> {
        if let Some(version) = self.other_version(instance) {
            return Some(Hold::Version(version));
        }
        if let Some(twin) = self.twin {
            return Some(Hold::Twin(twin));
        }
        if self.rival().is_some() { Some(Hold::Rival) } else { None }
    }

    /// The version of the continued saga, if it differs. Any difference counts, because even a changed condition can
    /// run a step that the lost saga had left out.
    fn other_version(&self, instance: &Stored) -> Option<u32> {
        // A conflict holds the instance before its first step. So one that has begun was let go on by an operator.
        let has_begun = !instance.legs.is_empty();
        if has_begun {
            return None;
        }
        self.lost_inputs().iter().find_map(|input| match *input {
            LostInput::Version(version) if version != instance.version => Some(version),
            _ => None,
        })
    }

    /// The ID of the event that announces the saga's end. It does not depend on the message that ends the saga, because
    /// that may be another one after a restore.
    pub(in crate::saga) fn end_event_id(&self, saga: Uuid, status: Status) -> Uuid {
        // Another instance may have had this ID: a rival, or one that has expired from the store. `horizon` is 0 only
        // if no saga had expired when this one started.
        let may_reuse_id = |origin: &Origin| origin.horizon > 0 || self.rival().is_some();
        let name = match &self.origin {
            // Consumers that remember the other's end would skip an event with the same ID.
            Some(origin) if may_reuse_id(origin) => format!("end:{}:{}", status.as_str(), origin.name()),
            _ => format!("end:{}", status.as_str()),
        };
        Uuid::new_v5(&saga, name.as_bytes())
    }
}

impl FromRow for Provenance {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            origin: row.get("origin")?,
            lost: row.get("lost")?,
            inputs: row.json::<Vec<String>>("inputs")?.iter().map(|input| LostInput::parse(input)).collect(),
            twin: row.get("twin")?,
            cancellation: row.get("cancellation")?,
            has_unproven_cancellation: row.get::<Option<bool>>("unproven")?.unwrap_or(false),
            seed: row.get("seed")?,
            is_validated: row.get::<Option<bool>>("is_validated")?.unwrap_or(false),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::{super::origins::tests::origin, *};
    use crate::saga::{ErasedSaga as _, Leg, LegId, Saga, StepRequest, StepState};

    #[test]
    fn a_continuation_takes_the_lost_sagas_seed_until_its_first_step() {
        let mut instance = Saga::<()>::named("s", 1).begin_stored(Uuid::nil(), "null".into()).unwrap();
        let own = origin(20, 0, "ac");
        let known = Provenance { seed: Some(format!("store.{}", own.seed())), ..Provenance::default() };
        for lost in [origin(10, 0, "a"), origin(10, 0, "ad"), origin(10, 0, "bc")] {
            let seed = known.continued_seed(&instance, &own.continuing(&lost));
            assert_eq!(seed, Some(format!("store.{}", lost.seed())));
        }
        assert_eq!(Provenance::default().continued_seed(&instance, &own), None);
        instance.legs.push(Leg {
            id: LegId::of("a"),
            state: StepState::Asked,
            doing: StepRequest::default(),
            undoing: None,
        });
        assert_eq!(known.continued_seed(&instance, &own), None);
    }
}
