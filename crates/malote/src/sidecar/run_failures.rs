//! The failure of a run's later step, from the response until its command arrives.
//!
//! That command's first attempt then ends with it, and sends no request. So attempts, delays and rejections count as for a
//! single step. If the failure is not here, as in another process, the function is called once more.

use crate::{
    handler::{
        application::{EarlyEnd, Plan},
        endpoint::{Exchange, Response},
    },
    lock::lock,
};
use malote_core::saga::OperationId;
use std::{collections::VecDeque, sync::Mutex, time::Duration};
use tokio::time::Instant;

/// An older failure may have been fixed by a deployment.
const MAX_AGE: Duration = Duration::from_secs(60);
const MAX_FAILURES: usize = 1000;

#[derive(Default)]
pub(super) struct RunFailures(Mutex<VecDeque<(Instant, OperationId, Exchange)>>);

impl RunFailures {
    /// Returns the response for the commands themselves, and where their runs have ended. A batch uses no attempt, so only a single
    /// run's failure is kept.
    pub(super) fn separate(&self, plans: &[Plan], exchange: Exchange) -> (Exchange, Option<EarlyEnd>) {
        let step = exchange.follower.and_then(|index| Some((index, plans.first()?.followers.get(index)?)));
        let Some((follower, step)) = step else { return (exchange, None) };
        let first = Exchange { is_queued: exchange.is_queued, ..Response::Success.into() };
        let failure = match &exchange.response {
            Response::Failure(failure) => Some(failure.to_string()),
            Response::Refused(why) | Response::Overloaded(_, why) => Some(why.clone()),
            _ => None,
        };
        if failure.is_some() && plans.len() == 1 {
            let mut failures = lock(&self.0);
            if failures.len() == MAX_FAILURES {
                failures.pop_front();
            }
            let kept = Exchange { is_queued: false, ..exchange };
            failures.push_back((Instant::now(), step.address.operation.clone(), kept));
        }
        (first, Some(EarlyEnd { follower, failure }))
    }

    pub(super) fn take(&self, operation: &OperationId) -> Option<Exchange> {
        let mut failures = lock(&self.0);
        let expired = failures.partition_point(|(kept, ..)| kept.elapsed() > MAX_AGE);
        failures.drain(..expired);
        let index = failures.iter().position(|(_, failed, _)| failed == operation)?;
        failures.remove(index).map(|(.., failure)| failure)
    }
}
