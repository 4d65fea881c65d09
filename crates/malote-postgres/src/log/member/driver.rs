//! The task of a member: decides when to poll, to read and to join again.

use super::{Member, session::Session};
use crate::log::database::is_outdated;
use malote_core::{TransportError, chain, internal::Membership, retry::Backoff};
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::oneshot,
    time::{Instant, sleep_until, timeout, timeout_at},
};

/// Acknowledged offsets are committed at most this often.
const COMMIT_INTERVAL: Duration = Duration::from_millis(200);
/// The bounds of the poll interval without notifications. It grows while nothing is new.
const SHORTEST_POLL: Duration = Duration::from_millis(5);
const LONGEST_POLL: Duration = Duration::from_secs(1);
const RETRY: Backoff = Backoff { first: Duration::from_millis(20), most: Duration::from_secs(1) };

/// Joins, reports that through `joined`, and serves the member until it is closed.
pub(super) async fn run(member: Arc<Member>, joined: oneshot::Sender<Result<(), TransportError>>) {
    let mut driver = Driver::new(member.clone());
    let result = driver.join().await;
    let has_joined = result.is_ok();
    let _ = joined.send(result);
    let mut failures = 0;
    while has_joined && !member.shared().is_closed {
        match driver.step().await {
            Ok(()) => failures = 0,
            Err(error) => {
                driver.failed(error);
                failures += 1;
                let _ = timeout(RETRY.wait(failures, fastrand::f64()), member.work.notified()).await;
            }
        }
    }
    if let Some(session) = driver.session.take()
        && let Err(error) = session.leave().await
    {
        tracing::debug!(group = member.group, "could not leave the group, so the lease expires: {}", chain(&error));
    }
}

struct Driver {
    member: Arc<Member>,
    session: Option<Session>,
    /// The last membership that may be in the log.
    id: Option<i64>,
    /// Stays until a join succeeds, because one that fails may have added the member.
    next_id: i64,
    /// When the last successful heartbeat was sent, and the last poll or offset commit.
    renewed: Instant,
    polled: Instant,
    poll_interval: Duration,
}

impl Driver {
    fn new(member: Arc<Member>) -> Self {
        let now = Instant::now();
        Self {
            member,
            session: None,
            id: None,
            next_id: fastrand::i64(1..),
            renewed: now,
            polled: now,
            poll_interval: SHORTEST_POLL,
        }
    }

    async fn join(&mut self) -> Result<(), TransportError> {
        let (id, asked) = (self.next_id, Instant::now());
        self.session = Some(Session::join(&self.member, id, self.id).await?);
        (self.id, self.next_id, self.renewed) = (Some(id), fastrand::i64(1..), asked);
        self.member.shared().needs_poll = true;
        Ok(())
    }

    /// Does what is due, or waits.
    async fn step(&mut self) -> Result<(), TransportError> {
        let (now, lease) = (Instant::now(), self.member.log.settings.lease);
        let (heartbeat, next_poll) = (self.renewed + lease / 3, self.next_poll());
        let Some(session) = &mut self.session else { return self.join().await };
        // a statement that hangs must not hide for long that the lease has expired
        let deadline = now + lease.max(Duration::from_secs(1));
        let work = async {
            if now >= heartbeat.min(next_poll) {
                let needs_poll = now >= heartbeat || !session.commit().await?;
                let has_news = needs_poll && session.poll(now >= heartbeat).await?;
                self.renewed = if now >= heartbeat { now } else { self.renewed };
                self.poll_interval =
                    if has_news { SHORTEST_POLL } else { self.poll_interval.mul_f64(1.3).min(LONGEST_POLL) };
                self.polled = now;
                session.hand_over().await?;
                session.read().await?;
                return Ok(true);
            }
            session.hand_over().await?;
            session.read().await
        };
        let late = |_| {
            TransportError::transient(format!("reading for group {:?}", self.member.group), "the log does not answer")
        };
        if !timeout_at(deadline, work).await.map_err(late)?? {
            tokio::select! {
                () = self.member.work.notified() => {}
                () = sleep_until(heartbeat.min(next_poll)) => {}
            }
        }
        Ok(())
    }

    fn next_poll(&self) -> Instant {
        let shared = self.member.shared();
        let waits = [
            shared.needs_poll.then_some(Duration::ZERO),
            shared.has_uncommitted().then_some(COMMIT_INTERVAL),
            (!shared.is_listening).then_some(self.poll_interval),
        ];
        self.polled + waits.into_iter().flatten().min().unwrap_or(self.member.log.settings.lease)
    }

    /// Ends the session if it is void, or if the other members may have taken its partitions.
    fn failed(&mut self, error: TransportError) {
        let member = &self.member;
        if is_outdated(&error) {
            tracing::warn!(group = member.group, "joining the group again: {}", error.source);
            self.session = None;
        } else if self.renewed.elapsed() >= member.log.settings.lease {
            self.session = None;
            let mut shared = member.shared();
            (shared.membership, shared.state.failure) = (Membership::Lost, Some(error));
            member.ready.notify_one();
            member.changed.notify_one();
        } else {
            tracing::debug!(group = member.group, "{}", chain(&error));
            member.shared().needs_poll = true;
        }
    }
}
