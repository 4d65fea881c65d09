//! Interprets the end of a request to the application.
//!
//! Suppose that the application is restarting, and refuses the connection. That is no fault of the event, and must not use one of its
//! attempts. A timeout or a failure response does count. Each end also tells the consumer how loaded the application is (`PushReport`),
//! and one without a response raises the *doubt* whether it is up, which makes the sidecar probe it.

use super::PostgresApplication;
use crate::handler::{
    application::PushReport,
    endpoint::{Exchange, Response, TIMEOUT_ADVICE},
};
use malote_core::{BoxFuture, Failure, Outcome, internal::delivery::Load};
use std::{sync::Arc, time::Duration};
use tokio::time::Instant;

impl PostgresApplication {
    /// Awaits the response, and asks for a probe each time the default timeout passes, so that a frozen application is noticed during a
    /// long request. That is skipped if requests share a few workers with the application's users: it may only be too busy for a probe.
    async fn await_with_probes(&self, mut exchange: BoxFuture<'_, Exchange>) -> Exchange {
        loop {
            match tokio::time::timeout(self.timeout, &mut exchange).await {
                Ok(finished) => return finished,
                Err(_) if self.endpoint.shares_workers() => {}
                Err(_) => self.availability.doubt(),
            }
        }
    }

    /// Awaits the response to an event of type `kind`, and fills in `report`. The result is:
    /// - `Ok(Ok(()))` if the application has responded with a success;
    /// - `Ok(Err(why))` if it has not got the request, which uses no attempt;
    /// - `Err(failure)` if the event has failed or is deferred.
    ///
    /// `request` is the random number that the application writes to the event's inbox row if it commits.
    pub(super) async fn outcome(
        &self,
        kind: &str,
        exchange: BoxFuture<'_, Exchange>,
        request: i64,
        timeout: Duration,
        report: &mut PushReport,
    ) -> Outcome<Result<(), String>> {
        let sent = Instant::now();
        let Exchange { response, is_queued, exception, is_commit_unknown, .. } = self.await_with_probes(exchange).await;
        report.exception = exception.map(Arc::new);
        report.load = is_queued.then_some(Load::Queued);
        let failure = match response {
            Response::Success => {
                self.availability.alive(kind);
                let was_quick = sent.elapsed() < timeout / 2;
                report.load.get_or_insert(if was_quick { Load::Light } else { Load::Heavy });
                return Ok(Ok(()));
            }
            Response::Failure(failure) => {
                // With shared workers, the concurrency limit only has to leave some free for the application's users. Unless this request
                // was queued, it has found a free worker, so even a failure shows a light load.
                if self.endpoint.shares_workers() {
                    report.load.get_or_insert(Load::Light);
                }
                failure
            }
            // The status suggests a wrong URL or a missing login.
            Response::Refused(why) => {
                report.is_refusal = true;
                Failure::retry(why)
            }
            Response::Overloaded(delay, why) => {
                report.is_throttled = true;
                self.availability.overloaded(kind, delay, &why);
                Failure::defer(delay, why)
            }
            Response::TimedOut(why) => {
                report.load = Some(Load::TimedOut);
                report.is_unanswered = true;
                self.availability.doubt();
                let advice = self.timeouts.get(kind).map_or(TIMEOUT_ADVICE, |(_, advice)| advice);
                return Err(Failure::retry(format!("{why}; {advice}")));
            }
            // The application may have got the request, and may be down now.
            Response::Lost(why) => {
                report.is_unanswered = true;
                self.availability.doubt();
                return Err(Failure::retry(why));
            }
            // The application was the sidecar's child process, and has exited during the request.
            Response::Crashed(why) => {
                report.is_unanswered = true;
                report.has_crashed = true;
                return Err(Failure::retry(why));
            }
            Response::Unreachable(why) => {
                self.availability.doubt();
                return Ok(Err(why));
            }
        };
        // The application has answered with a failure. Each request carries a signed token, which the database refuses if a restore has
        // replaced the signing key. So the cached key is dropped, and the next request loads it again.
        *self.key.lock().await = None;
        // The consumer checks whether this request has committed despite its failure response, which is an incident.
        report.failed_request = Some(request);
        report.is_commit_unknown = is_commit_unknown;
        Err(failure)
    }
}
