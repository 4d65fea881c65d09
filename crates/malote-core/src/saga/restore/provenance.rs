//! What a store knows of the sagas that have had an instance's ID or cause.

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
    /// The saga had this version. `save_lost_sagas` relies on its text sorting last.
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
    /// Reads a stored one, or the name of a timer message.
    pub fn parse(text: &str) -> Self {
        let version = || text.strip_prefix("version:")?.parse().ok().map(Self::Version);
        let known = text.parse().ok().map(Self::Reply).or_else(|| Decided::parse(text).map(Self::Decided));
        known.or_else(version).unwrap_or_else(|| Self::Timer(text.to_owned()))
    }

    /// The version of a message's saga.
    pub(super) fn version_of(envelope: &Envelope) -> Option<Self> {
        envelope.headers.iter().find(|(name, _)| name == VERSION)?.1.parse().ok().map(Self::Version)
    }
}

/// What a store reads with an instance.
#[derive(Clone, Debug, Default)]
pub struct Provenance {
    /// `None` if an earlier release has started it.
    pub origin: Option<Origin>,
    /// The oldest among the lost instances with this ID.
    pub lost: Option<Origin>,
    /// The inputs of that one.
    pub inputs: Vec<LostInput>,
    /// Until the first step: an older lost saga with the same cause and another ID.
    pub twin: Option<Uuid>,
    /// The reason of its accepted cancellation.
    pub cancellation: Option<String>,
    /// Whether a scan has found a cancellation without a proof.
    pub has_unproven_cancellation: bool,
    /// Set if its idempotency keys are unique: `STORE.ORDER`, the hashes of the store's ID and of its cause or initial state.
    pub seed: Option<String>,
    /// Whether a library has validated its initial state.
    pub is_validated: bool,
}

impl Provenance {
    /// What a message's origin is to this instance. Without both origins, the ID alone decides.
    pub fn relation(&self, other: Option<&Origin>) -> Relation {
        self.origin.as_ref().zip(other).map_or(Relation::Same, |(own, other)| own.relation(other))
    }

    /// The attributes that its commands have besides their address.
    pub(in crate::saga) fn attributes(&self) -> impl Iterator<Item = (String, String)> {
        let others = [(SEED, self.seed.clone()), (VALIDATED, self.is_validated.then(|| "true".into()))];
        let others = others.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?)));
        self.origin.iter().map(Origin::attribute).chain(others)
    }

    /// The seed of an instance that continues a lost saga under `origin`. `None` if it keeps its own: it has none, or may have used it.
    pub fn continued_seed(&self, instance: &Stored, origin: &Origin) -> Option<String> {
        let (store, _) = self.seed.as_ref().filter(|_| instance.legs.is_empty())?.split_once('.')?;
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

    /// Its operations that have replies.
    pub(super) fn lost_replies(&self) -> impl Iterator<Item = &OperationId> {
        self.lost_inputs()
            .iter()
            .filter_map(|input| if let LostInput::Reply(operation) = input { Some(operation) } else { None })
    }

    /// Whether it has recorded this decision.
    pub(in crate::saga) fn had_decided(&self, decided: &Decided) -> bool {
        self.lost_inputs().iter().any(|input| matches!(input, LostInput::Decided(it) if it == decided))
    }

    /// Whether it had turned back.
    pub(super) fn was_compensated(&self) -> bool {
        self.had_decided(&Decided::TurnBack) || self.lost_replies().any(|it| it.direction == Direction::Undo)
    }

    /// Why an operator has to choose before this instance goes forward.
    pub(in crate::saga) fn conflict(&self, instance: &Stored) -> Option<Hold> {
        // Even a changed condition can add an effect. After the first step, an operator has chosen.
        let other_version = self.lost_inputs().iter().find_map(|input| match *input {
            LostInput::Version(it) if it != instance.version && instance.legs.is_empty() => Some(Hold::Version(it)),
            _ => None,
        });
        other_version.or(self.twin.map(Hold::Twin)).or(self.rival().map(|_| Hold::Rival))
    }

    /// The ID of the end event. It is not derived from its cause: after a restore, another message may end the saga.
    ///
    /// Consumers may remember the end of another instance with this ID, and would skip an event with the same ID.
    pub(in crate::saga) fn end_event_id(&self, saga: Uuid, status: Status) -> Uuid {
        let name = match self.origin.as_ref().filter(|origin| origin.horizon > 0 || self.rival().is_some()) {
            Some(origin) => format!("end:{}:{}", status.as_str(), origin.name()),
            None => format!("end:{}", status.as_str()),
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
