//! Sets and cancels the timers of a turn.
//!
//! The inbox may have a timer's ID from a lost saga, whose message was erased or given up. An instance with that saga's ID
//! therefore sets each timer twice, the second time as a *spare* with another ID.

use super::{coordinator::Coordinator, notice, seal};
use malote_core::{
    Envelope, Outcome, ServiceStore,
    saga::{SagaChange, Stored, Timer, timer_id},
};
use std::time::Duration;
use uuid::Uuid;

/// Lets a timer that has fired cancel its spare.
const SPARE_DELAY: Duration = Duration::from_secs(5);

pub(super) fn spare_id(saga: Uuid, name: &str) -> Uuid {
    timer_id(saga, &format!("spare:{name}"))
}

impl<S: ServiceStore> Coordinator<S> {
    pub(super) fn change_timer(
        &self,
        tx: &mut S::Tx,
        change: &mut SagaChange,
        timer: Timer,
        has_spare: bool,
    ) -> Outcome {
        let saga = change.instance.id;
        match timer {
            Timer::Cancel { name } => {
                change.cancel(timer_id(saga, &name));
                if has_spare {
                    change.cancel(spare_id(saga, &name));
                }
            }
            Timer::Set { name, after } => {
                let sealed = self.seal_timer(tx, &change.instance, &name)?;
                if has_spare {
                    let spare = Envelope { id: spare_id(saga, &name), ..sealed.clone() };
                    change.scheduled.push((after.saturating_add(SPARE_DELAY), spare));
                }
                change.scheduled.push((after, Envelope { id: timer_id(saga, &name), ..sealed }));
            }
        }
        Ok(())
    }

    pub(super) fn seal_timer(&self, tx: &mut S::Tx, instance: &Stored, name: &str) -> Outcome<Envelope> {
        let origin = self.provenance(tx, instance.id).origin;
        let (message, attributes) = notice::timer(&self.timers, instance, origin.as_ref(), name);
        seal(tx, message, attributes)
    }
}
