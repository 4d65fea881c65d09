//! Reports the success of a command that was settled otherwise: by an operator, or by another service.

use super::{coordinator::Coordinator, notes::fetch};
use malote_core::{
    Envelope, Outcome, ServiceStore,
    inbox::Identity,
    internal::{Incident, operator::Query, saga_origins::ABANDONED},
    rows::{Columns, FromRow, Unreadable},
    saga::{ErasedSaga, OperationId, Status, Stored},
};

/// What a saga's history has of an operation.
#[derive(Default)]
struct Earlier {
    is_skipped: bool,
    other_source: Option<String>,
}

impl FromRow for Earlier {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { is_skipped: row.get("skipped")?, other_source: row.get("source")? })
    }
}

impl<S: ServiceStore> Coordinator<S> {
    /// Checks a successful reply. It costs a statement, so it is for those that are repeated or follow a restore.
    pub(super) async fn check_success(
        &self,
        tx: &mut S::Tx,
        (machine, instance): (&dyn ErasedSaga, &Stored),
        (operation, reply): (&OperationId, &Envelope),
        is_answered: bool,
    ) -> Outcome {
        let Some(store) = self.store().internal() else { return Ok(()) };
        let (source, step) = (store.stored_key(&Identity::of(reply).source), &operation.leg.step);
        let query = Query::new("find_earlier_success").bind(&*self.consumer).bind(instance.id);
        let query = query.bind(store.stored_key(&operation.leg.to_string())).bind(operation.direction.as_str());
        let prefix = answers_one_command(machine, &reply.kind).then(|| format!("{}: ", reply.kind));
        let found = fetch(self.store(), tx, "reading a step's history", query.bind(&source).bind(prefix)).await?.pop();
        let Earlier { is_skipped, other_source } = found.unwrap_or_default();
        // a repeated abandonment has its own incident
        let is_abandoned =
            instance.status == Status::Abandoned && !self.provenance(tx, instance.id).had_decided(ABANDONED);
        let after = match other_source {
            Some(other) => format!("{other} had executed it too, unless that is its former name"),
            None if is_skipped => "an operator had skipped it".into(),
            None if is_abandoned && !is_answered => "an operator had abandoned its saga".into(),
            None => return Ok(()),
        };
        let detail = format!(
            "{source} has answered the step {step:?} of {} with {}, after {after}",
            instance.definition, reply.kind
        );
        tracing::warn!(service = %self.service, saga = %instance.id, "{detail}");
        Ok(self.report(tx, Incident::LATE_SUCCESS, detail).await?)
    }
}

fn answers_one_command(machine: &dyn ErasedSaga, kind: &str) -> bool {
    let steps = machine.outline().steps;
    let commands = steps.iter().flat_map(|step| step.undone_by.iter().map(|undo| &undo.asks).chain([&step.asks]));
    commands.filter(|command| command.answers().any(|answer| answer.name == kind)).count() == 1
}
