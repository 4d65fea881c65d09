//! Records on the timer topic that a saga has turned back, skipped a step or was abandoned, where its inputs do not show that: an
//! operator's action is no message, and a deadline races with its reply.

use super::{coordinator::Coordinator, divergence::answer, incoming::Recipient};
use malote_core::{
    Envelope, Outcome, ServiceStore,
    inspect::AuditInfo,
    internal::{
        Incident,
        saga_origins::{ABANDONED, Origin, Provenance, Relation, TURNED_BACK},
    },
    saga::{
        Answered, Direction, EntryKind, Input, Loaded, OperationId, SagaAction, SagaChange, Status, Stored, timer_id,
    },
};
use uuid::Uuid;

/// Begins the name of a skip's record.
const SKIPPED: &str = "decided:skip:";

/// The name of the last decision that an instance has taken.
pub(super) fn last(instance: &Stored) -> Option<&'static str> {
    match instance.status {
        Status::Abandoned => Some(ABANDONED),
        _ => (instance.heading == Direction::Undo).then_some(TURNED_BACK),
    }
}

/// The name of the decision to skip an operation's leg.
pub(super) fn skip(OperationId { leg, direction, .. }: &OperationId) -> String {
    format!("{SKIPPED}{}:{leg}", direction.as_str())
}

/// The inverse of [`skip`]. A skip settles all attempts.
pub(super) fn skipped(saga: Uuid, name: &str) -> Option<OperationId> {
    let (direction, leg) = name.strip_prefix(SKIPPED)?.split_once(':')?;
    let direction = [Direction::Do, Direction::Undo].into_iter().find(|it| it.as_str() == direction)?;
    Some(OperationId { saga, leg: leg.to_owned().into(), direction, attempt: u32::MAX })
}

/// The decisions of a turn. `before` is the instance's last one before it.
pub(super) fn of_turn(SagaChange { instance, log, .. }: &SagaChange, before: Option<&str>) -> Vec<String> {
    let skipped =
        log.iter().filter(|entry| entry.what == EntryKind::Skipped).filter_map(|entry| entry.operation(instance.id));
    let skips =
        skipped.filter(|it| instance.legs.iter().any(|leg| leg.id == it.leg && leg.is_step())).map(|it| skip(&it));
    skips.chain(last(instance).filter(|name| before != Some(name)).map(str::to_owned)).collect()
}

/// The name of the decision that a message records.
pub(super) fn record(input: &Input) -> Option<&str> {
    let Input::Deadline(name) = input else { return None };
    (name == TURNED_BACK || name == ABANDONED || name.starts_with(SKIPPED)).then_some(name)
}

/// Describes a recorded decision, if the instance does not show it.
fn missing(instance: &Stored, name: &str) -> Option<String> {
    if let Some(OperationId { leg, direction, .. }) = skipped(instance.id, name) {
        return (answer(instance, &leg, direction) != Some(Answered::Done)).then(|| format!("skipped \"{leg}\""));
    }
    let what = if name == ABANDONED { "been abandoned" } else { "begun to compensate" };
    (![Some(name), Some(ABANDONED)].contains(&last(instance))).then(|| what.into())
}

/// Whether a restored coordinator would read this input again, and decide the same.
pub(super) fn is_repeatable(input: &Input, known: &Provenance) -> bool {
    match input {
        Input::Started | Input::Reply(_) => true,
        Input::Act(_, SagaAction::TurnBack) => known.cancellation.is_some(),
        _ => false,
    }
}

impl<S: ServiceStore> Coordinator<S> {
    pub(super) fn seal_decision(&self, tx: &mut S::Tx, instance: &Stored, name: &str) -> Outcome<Envelope> {
        Ok(Envelope { id: timer_id(instance.id, name), ..self.seal_timer(tx, instance, name)? })
    }

    /// Reports and stores a lost decision. A coordinator that had consumed nothing since its backup sees no rewind, and has not scanned.
    pub(super) async fn check_decision(
        &self,
        tx: &mut S::Tx,
        loaded: Loaded,
        (to, envelope, name): (&Recipient, &Envelope, &str),
    ) -> Outcome {
        let Some(origin) = Origin::of(envelope).filter(|_| self.newest(&to.definition).is_some()) else {
            return Ok(());
        };
        let known = self.provenance(tx, to.saga);
        // only an operator can repeat a skip
        let is_news =
            known.relation(Some(&origin)) == Relation::Same && (!known.had_decided(name) || name.starts_with(SKIPPED));
        match loaded {
            Loaded::Absent => {}
            Loaded::Present(instance) if is_news => {
                let Some(what) = missing(&instance, name) else { return Ok(()) };
                let detail = format!(
                    "saga {} had {what} before a restore, which has lost that. Check it, and repeat the action",
                    to.saga
                );
                self.report(tx, Incident::SAGA_REWOUND, detail).await?;
            }
            _ => return Ok(()),
        }
        self.note_lost(tx, to.saga, &origin, vec![name.to_owned()]).await?;
        // renews the provenance for the later messages of this transaction
        Ok(self.store().load_saga(tx, to.saga).await.map(drop)?)
    }

    pub(super) async fn report_abandonment(&self, tx: &mut S::Tx, saga: Uuid) -> Outcome {
        let detail = format!(
            "saga {saga} is abandoned, as before a restore. Its last local steps and manual repairs may be lost"
        );
        Ok(self.report(tx, Incident::SAGA_REWOUND, detail).await?)
    }

    pub(super) async fn report_withheld(&self, tx: &mut S::Tx, OperationId { saga, leg, .. }: &OperationId) -> Outcome {
        let detail = format!(
            "saga {saga} withholds a command of \"{leg}\", which was skipped before a restore. Skip that step again, or retry it by name"
        );
        Ok(self.report(tx, Incident::SAGA_REWOUND, detail).await?)
    }

    pub(super) fn abandon_again(&self) -> Input {
        let reason = "it was abandoned before a restore".into();
        Input::Act(AuditInfo { actor: self.service.to_string(), reason }, SagaAction::Abandon)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skip_is_read_from_its_name() {
        let mut random = fastrand::Rng::with_seed(78);
        for _ in 0..200 {
            let leg: String =
                (0..random.usize(1..12)).filter_map(|_| random.choice(['a', ':', ' ', 'é', '#'])).collect();
            let direction = if random.bool() { Direction::Do } else { Direction::Undo };
            let operation = OperationId { saga: Uuid::nil(), leg: leg.into(), direction, attempt: u32::MAX };
            assert_eq!(skipped(Uuid::nil(), &skip(&operation)), Some(operation));
        }
    }
}
