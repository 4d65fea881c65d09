//! Holds a service back while another database uses its identity, or while its new name needs an operator's choice.
//!
//! `check.rs` is the task that asks store and transport, and [`malote_core::internal::identity`] decides. The other tasks run
//! behind the [`IdentityGate`]. `outage.rs` closes it for a consumer that cannot reach its store.

mod check;
mod outage;

pub(crate) use check::{IdentityCheck, Subject};

use crate::health::supervise::{Ended, Heartbeat, StartTask};
use malote_core::inspect::LeaderProcess;
use std::sync::Arc;
use tokio::sync::{RwLock, watch};

/// What a gated task does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    Relay,
    Consumer,
    /// Works on the consumer's state, without the transport.
    Local,
}

/// The result of the identity check.
#[derive(Clone, Default, PartialEq, Eq)]
enum Access {
    #[default]
    Undecided,
    /// The first check has failed before any task could be permitted, with the error.
    Unavailable(String),
    /// The first check cannot reach the transport, with the error.
    NoTransport(String),
    HeldBack,
    RelayOnly,
    /// The number changes when the consumer must rejoin its group.
    Granted(u64),
}

impl Access {
    /// A task runs while this is `Some`, and restarts when it changes.
    fn permit(&self, role: Role) -> Option<u64> {
        match (self, role) {
            (Self::Granted(generation), Role::Consumer) => Some(*generation),
            (Self::Granted(_), _) | (Self::RelayOnly, Role::Relay) | (Self::NoTransport(_), Role::Local) => Some(0),
            _ => None,
        }
    }
}

/// Starts and stops the tasks of one service.
#[derive(Clone, Default)]
pub(crate) struct IdentityGate {
    access: watch::Sender<Access>,
    /// Whether the consumer must stay out of its group, because the store is unreachable.
    cut_off: watch::Sender<bool>,
    /// Each running task holds a read lock.
    running: Arc<RwLock<()>>,
}

impl IdentityGate {
    /// The gate of a store that has no identity.
    pub(crate) fn open() -> Self {
        Self { access: watch::Sender::new(Access::Granted(0)), ..Self::default() }
    }

    /// Runs the task that `start` creates whenever its role is permitted. It is stopped as at a shutdown.
    pub(crate) async fn run(self, role: Role, heartbeat: Heartbeat, start: StartTask) -> Ended {
        let (mut changes, mut cut_off) = (self.access.subscribe(), self.cut_off.subscribe());
        while !heartbeat.stop().is_cancelled() {
            let access = changes.borrow_and_update().clone();
            let Some(permit) = access.permit(role) else {
                match access {
                    Access::Unavailable(why) | Access::NoTransport(why) => heartbeat.failing(why),
                    _ => heartbeat.starting(),
                }
                heartbeat.idle(heartbeat.stop().run_until_cancelled(changes.changed())).await;
                continue;
            };
            if role == Role::Consumer && self.is_cut_off() {
                heartbeat.failing("the database is unreachable, so the consumer has left its group");
                let is_back = async { cut_off.wait_for(|is_cut_off| !*is_cut_off).await.is_ok() };
                heartbeat.idle(heartbeat.stop().run_until_cancelled(is_back)).await;
                continue;
            }
            let (_running, stop) = (self.running.read().await, heartbeat.stop().child_token());
            let mut task = start(heartbeat.stopped_by(stop.clone()));
            tokio::select! {
                ended = &mut task => return ended,
                _ = changes.wait_for(|access| access.permit(role) != Some(permit)) => stop.cancel(),
                // dropped as at a failover, because an orderly stop waits for the store
                _ = cut_off.wait_for(|is_cut_off| *is_cut_off), if role == Role::Consumer => continue,
            }
            task.await?;
        }
        Ok(())
    }

    fn access(&self) -> Access {
        self.access.borrow().clone()
    }

    fn set(&self, access: Access) {
        self.access.send_if_modified(|current| std::mem::replace(current, access.clone()) != access);
    }

    fn is_cut_off(&self) -> bool {
        *self.cut_off.borrow()
    }

    fn set_cut_off(&self, is_cut_off: bool) {
        self.cut_off.send_if_modified(|current| std::mem::replace(current, is_cut_off) != is_cut_off);
    }

    /// Waits until no task runs.
    async fn drained(&self) {
        drop(self.running.write().await);
    }
}

/// This host and process.
pub(crate) fn this_process() -> LeaderProcess {
    LeaderProcess { host: whoami::hostname().unwrap_or_default(), pid: std::process::id(), only_relay: false }
}
