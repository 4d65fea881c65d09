//! How a service's relay sends.

use crate::service::Service;
use malote_core::Store;
use std::time::Duration;

/// How a relay sends.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RelaySettings {
    /// Most destinations that are kept apart.
    pub senders: usize,
    /// How long to wait for the transport's answer.
    pub deadline: Duration,
    /// Most rows a second that are sent a second time.
    pub again: u32,
    /// Between two looks at what may go, and what will be needed.
    pub upkeep: Duration,
}

impl Default for RelaySettings {
    fn default() -> Self {
        Self { senders: 8, deadline: Duration::from_secs(60), again: 2_000, upkeep: Duration::from_secs(10) }
    }
}

/// Relay settings.
impl<S: Store> Service<S> {
    /// Sets how many topics get their own sender, with its own publisher and in-flight limit, so that a stalled topic
    /// blocks no other. Further topics share senders. Defaults to 8.
    pub fn senders(mut self, most: usize) -> Self {
        self.settings.sending.senders = most.max(1);
        self
    }

    /// The former name of [`senders`](Self::senders).
    #[deprecated(note = "is called `senders`")]
    pub fn lanes(self, most: usize) -> Self {
        self.senders(most)
    }

    /// Sets how long the relay waits for a delivery report before it resends through a new publisher. Should exceed the
    /// transport's own timeout. Defaults to 60 s.
    pub fn answered_within(mut self, deadline: Duration) -> Self {
        self.settings.sending.deadline = deadline;
        self
    }

    /// Limits how many rows per second are resent after an outage. Only one replica leads, so the limit holds for the
    /// whole service. Defaults to 2,000.
    pub fn resent_per_second(mut self, rows: u32) -> Self {
        self.settings.sending.again = rows.max(1);
        self
    }

    /// Sets how often the relay deletes published rows and creates upcoming partitions, regardless of load. Defaults to
    /// 10 s; the minimum is 100 ms.
    pub fn upkeep_every(mut self, time: Duration) -> Self {
        self.settings.sending.upkeep = time.max(Duration::from_millis(100));
        self
    }
}
