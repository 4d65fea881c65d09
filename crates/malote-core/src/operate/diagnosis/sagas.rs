//! Findings about sagas that a restore has lost.

use super::{ServiceSnapshot, at_least};
use crate::{
    finding::{Finding, Kind},
    text::age,
};

/// No healthy saga has such a message: its start commits before anything is sent.
pub(super) fn unknown_sagas(service: &ServiceSnapshot) -> Option<Finding> {
    let waits = || service.waits.iter().filter(|wait| wait.lacks_saga);
    let oldest = age(waits().map(|wait| wait.age).max()?.as_secs_f64());
    let keys = at_least(waits().map(|wait| wait.keys).sum(), "key");
    let summary = format!("messages wait for sagas that do not exist: {keys} parked, the oldest for {oldest}");
    let advice = "A restore has probably lost these sagas, but not their effects in other services. Start them again with \
                  the same state, or reconcile them and erase the messages.";
    Some(Finding::new(Kind::UnknownSagas, summary).advice(advice).command(&["parked"]))
}

/// Completes the finding of an incident.
pub(super) fn id_reused(finding: Finding) -> Finding {
    let advice = "Advance the sequence that assigns their keys. Compensate each stuck saga, or skip its step @origin if it \
                  is the lost one with the same ID. Reconcile the lost sagas, then resolve the incident.";
    finding.advice(advice).command(&["saga", "list", "--stuck"])
}
