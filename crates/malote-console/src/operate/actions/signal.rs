//! Sends a signal to a batch of sagas. It passes through the outbox like an application's, in order with their deadlines.

use super::{Id, Item, Refusal, run::Run, saga_commands};
use malote::{
    Envelope, StoreError, SystemClock,
    inspect::ScheduledRow,
    saga::{Outline, Status, Stored},
};
use malote_core::{
    Sealer,
    internal::{
        operator::{SignalOutcome, coordinator_of},
        restore::Origin,
        saga_timers::SagaTimers,
        signals::Signal,
    },
};
use std::{fmt, sync::Arc};
use uuid::Uuid;

/// Why a signal is not sent.
enum Denial {
    TooLate(Status),
    Invalid(String),
}

impl fmt::Display for Denial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::TooLate(status) => write!(f, "too late: the saga is {}", status.as_str()),
            Self::Invalid(why) => write!(f, "invalid: {why}"),
        }
    }
}

impl Refusal {
    /// The outcome of a signal that was not sent.
    pub fn signal_outcome(&self) -> SignalOutcome {
        if self.too_late { SignalOutcome::TooLate } else { SignalOutcome::Invalid }
    }
}

impl Run<'_> {
    pub(super) async fn signal(&mut self, sagas: Vec<Stored>) -> Result<(), StoreError> {
        let (store, request, operator) = (self.source.store, self.source.request, self.source.operator()?);
        let kind = request.signal.as_deref().unwrap_or_default();
        let timers: Vec<Uuid> = sagas.iter().flat_map(SagaTimers::ids).collect();
        let timers = store.scheduled_of(&timers).await?;
        let (outlines, coordinators) = (store.saga_definitions().await?, operator.coordinators().await?);
        let origins = operator.saga_origins(&Vec::from_iter(sagas.iter().map(|saga| saga.id))).await?;
        let mut tx = if self.options.dry { None } else { Some(operator.begin(self.audit, "sending signals").await?) };
        let mut results = Vec::new();
        for saga in &sagas {
            let outline = outlines.iter().find(|of| of.saga == saga.definition && of.version == saga.version);
            let service = coordinator(saga, &timers, &coordinators, &request.service);
            let sealed = self.seal_signal(saga, origins.get(&saga.id), outline, service);
            if let Some(tx) = &mut tx {
                let outcome = match &sealed {
                    Ok(envelope) => {
                        // one by one, so that a large payload is not held once for each saga
                        tx.append(std::slice::from_ref(envelope)).await?;
                        format!("sent as event {}", envelope.id)
                    }
                    Err(why) => format!("denied: {why}"),
                };
                tx.note(request.action.name(), &format!("saga {}, signal {kind}", saga.id), &outcome);
            }
            results.push((saga, outline, sealed.map(|envelope| envelope.id)));
        }
        if let Some(tx) = tx {
            tx.commit().await?;
        }
        for (saga, outline, result) in results {
            match result {
                Ok(envelope) => {
                    let commands = outline.map(|outline| saga_commands::after_signal(outline, saga, kind));
                    self.sample.add(Item { commands: commands.unwrap_or_default(), ..Item::from(saga) });
                    if self.is_watching() && !self.options.dry {
                        self.watched.add_signal(saga.id, envelope);
                    }
                    self.report.done += 1;
                }
                Err(denial) => self.add_refusal(Refusal {
                    service: request.service.clone(),
                    id: Id::Uuid(saga.id),
                    why: denial.to_string(),
                    stale: false,
                    too_late: matches!(denial, Denial::TooLate(_)),
                }),
            }
        }
        Ok(())
    }

    fn seal_signal(
        &self,
        saga: &Stored,
        origin: Option<&Origin>,
        outline: Option<&Outline>,
        service: Option<&str>,
    ) -> Result<Envelope, Denial> {
        let request = self.source.request;
        let (kind, payload) = (request.signal.as_deref().unwrap_or_default(), request.reply.as_deref().unwrap_or("{}"));
        let invalid = |why: &str| Denial::Invalid(why.to_owned());
        let outline =
            outline.ok_or_else(|| invalid("the saga's version is not registered; start a process that has it"))?;
        let signal =
            Signal::new(outline, kind, payload.as_bytes(), Some(self.audit.actor.as_str())).map_err(Denial::Invalid)?;
        if saga.status.is_final() {
            return Err(Denial::TooLate(saga.status));
        }
        let service = service.ok_or_else(|| {
            invalid("the saga's coordinator is unknown; start it, and configure this store under its name")
        })?;
        signal
            .seal(&Sealer::new(service, Arc::new(SystemClock)), service, outline, saga.id, origin)
            .map_err(Denial::Invalid)
    }
}

/// The service that has set the saga's timer, or else the store's only coordinator, or else the configured one.
fn coordinator<'a>(
    saga: &Stored,
    timers: &'a [ScheduledRow],
    known: &'a [String],
    configured: &str,
) -> Option<&'a str> {
    let key = saga.id.to_string();
    match timers.iter().find(|timer| timer.key == key) {
        Some(timer) => coordinator_of(&timer.kind),
        None => known.iter().map(String::as_str).find(|name| known.len() == 1 || *name == configured),
    }
}
