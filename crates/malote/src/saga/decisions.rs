//! Records on the timer topic that a saga has turned back or was abandoned, where its inputs do not show that: an operator's
//! action is no message, and a deadline races with its reply. Only the scan after a restore reads these records.

use super::coordinator::Coordinator;
use malote_core::{
    Envelope, Outcome, ServiceStore,
    inspect::AuditInfo,
    internal::{
        Incident,
        saga_origins::{ABANDONED, Provenance, TURNED_BACK},
    },
    saga::{Direction, Input, SagaAction, Status, Stored, timer_id},
};
use uuid::Uuid;

/// The name of the last decision that an instance has taken.
pub(super) fn last(instance: &Stored) -> Option<&'static str> {
    match instance.status {
        Status::Abandoned => Some(ABANDONED),
        _ => (instance.heading == Direction::Undo).then_some(TURNED_BACK),
    }
}

pub(super) fn is_record(input: &Input) -> bool {
    matches!(input, Input::Deadline(name) if name == TURNED_BACK || name == ABANDONED)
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

    pub(super) async fn report_abandonment(&self, tx: &mut S::Tx, saga: Uuid) -> Outcome {
        let detail = format!(
            "saga {saga} is abandoned, as before a restore. Its last local steps and manual repairs may be lost"
        );
        Ok(self.report(tx, Incident::SAGA_REWOUND, detail).await?)
    }

    pub(super) fn abandon_again(&self) -> Input {
        let reason = "it was abandoned before a restore".into();
        Input::Act(AuditInfo { actor: self.service.to_string(), reason }, SagaAction::Abandon)
    }
}
