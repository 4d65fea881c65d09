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
    Some(Finding::new(Kind::UnknownSagas, summary).command(&["parked"]))
}
