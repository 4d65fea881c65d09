//! The methods that set how a service is run.

use super::Service;
use crate::context::retention::Retention;
use malote_core::{
    Budget, Envelope, Outcome, Store,
    retry::{Backoff, Policy},
};
use std::time::Duration;

/// Settings.
impl<S: Store> Service<S> {
    /// Sets how long the relay's lease lasts without renewal, which is how long a standby waits for a killed relay.
    /// Defaults to 5 s; the minimum is 500 ms.
    pub fn lease(mut self, duration: Duration) -> Self {
        self.context.settings.lease = duration.max(Duration::from_millis(500));
        self
    }

    /// Sets the maximum number of records in one transaction. Defaults to 500.
    pub fn batch(mut self, max: usize) -> Self {
        self.context.settings.batch = max.max(1);
        self
    }

    /// Sets how many effects a process runs concurrently; further ones queue in order. Defaults to 16.
    ///
    /// Retries count against it, and use at most three quarters of it.
    pub fn effects_at_once(mut self, max: usize) -> Self {
        self.context.settings.effects = max.max(1);
        self
    }

    /// Sets how many transactions may run handlers concurrently, each with its own keys. Further ones start only when messages
    /// would otherwise wait for 50 ms, or a backlog fills them. Retries have up to five transactions of their own.
    ///
    /// On PostgreSQL it defaults to a third of the pool, at most 4, and is capped at the pool's size less two. SQLite has one.
    pub fn handlers_at_once(mut self, max: usize) -> Self {
        self.context.settings.handlers = Some(max.max(1));
        self
    }

    /// Sets how many bytes of messages the process holds for each of first attempts, retries and the relay. Defaults to 32 MiB;
    /// the minimum is 1 MiB. One read from the transport or the database may exceed it.
    pub fn buffer_bytes(mut self, max: usize) -> Self {
        self.context.settings.buffer = max.max(1 << 20);
        self
    }

    /// Switches the circuit breakers off. Every failure then uses an attempt, even if a handler fails for all keys.
    pub fn without_circuit_breaker(mut self) -> Self {
        self.context.settings.circuit_breaker = false;
        self
    }

    /// Sets the retry policy of handlers and effects that have none of their own (see [`retrying`](crate::retrying)).
    ///
    /// ```no_run
    /// # #[cfg(feature = "postgres")] mod example {
    /// # use malote::{postgres::{Postgres, Tx}, prelude::*};
    /// # use std::time::Duration;
    /// # fn set(service: Service<Postgres>) {
    /// use malote::retry::Policy;
    ///
    /// // five attempts of at most 10 s each; after that, hold the key until an operator decides
    /// let service = service.retry(Policy::default().attempts(5).deadline(Duration::from_secs(10)).hold());
    /// # }
    /// # }
    /// ```
    pub fn retry(mut self, policy: Policy) -> Self {
        self.context.settings.retry = policy;
        self
    }

    /// Limits the rate of retries across all processes of the service, so that an outage does not end in a retry storm.
    /// Defaults to 100 per second. Retries that succeed do not count.
    pub fn retry_budget(mut self, budget: Budget) -> Self {
        self.context.settings.budget = budget;
        self
    }

    /// Sets how long data is kept.
    pub fn retention(mut self, retention: Retention) -> Self {
        self.context.settings.retention = retention;
        self
    }

    /// Calls `guard` before each handler and effect, and treats its failure as theirs. Use it, for example, for a
    /// switch that pauses a service.
    pub fn guard(mut self, guard: impl Fn(&Envelope) -> Outcome + Send + Sync + 'static) -> Self {
        self.context.guard = Some(Box::new(guard));
        self
    }

    /// Sets the backoff used while the store or the transport is unavailable. Defaults to 50 ms, growing to 10 s.
    pub fn backoff(mut self, backoff: Backoff) -> Self {
        self.context.settings.backoff = backoff;
        self
    }

    /// Treats suspected mistakes in the set-up as errors. They fail `malote status --check`, and the SQL function
    /// `malote.publish()` refuses a type or topic that the service does not [declare](Self::emits).
    pub fn strict_mode(mut self) -> Self {
        self.context.settings.strict_mode = true;
        self
    }

    /// Disables the relay in this process. Another process must publish the outbox.
    pub fn without_relay(mut self) -> Self {
        self.context.settings.relay = false;
        self
    }

    /// Runs only the relay, and leaves everything else to the service's own processes. Missing topics are created on
    /// first use.
    pub fn only_relay(mut self) -> Self {
        (self.context.settings.relay, self.context.settings.only_relay) = (true, true);
        self.context.settings.declares_topics = false;
        self
    }
}
