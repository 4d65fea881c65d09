//! The runtime's polling intervals and internal time limits. Only malote's own tests change them.

use malote_core::internal::delivery::BreakerTiming;
use std::{
    sync::LazyLock,
    time::{Duration, Instant},
};

const HOUR: Duration = Duration::from_secs(3600);

/// How often background tasks poll, and how long the runtime's own work may take.
///
/// For malote's own tests only: not covered by the compatibility promise.
#[doc(hidden)]
#[derive(Clone, Copy)]
pub struct Timing {
    /// The interval between reads of the store's status.
    pub observer_poll: Duration,
    /// The longest interval between checks of consumer lag.
    pub backlog_poll: Duration,
    /// The longest interval between polls for scheduled messages. Timers set elsewhere send no wake-up.
    pub timer_poll: Duration,
    /// The interval between polls for operators' actions on sagas.
    pub saga_poll: Duration,
    /// The interval between polls for an operator's pause.
    pub pause_poll: Duration,
    /// The longest interval between claims of parked messages. Parking in this process wakes the retry task sooner.
    pub retry_poll: Duration,
    /// How long a claim on parked messages lasts without renewal.
    pub claim_lease: Duration,
    /// The interval between checks of a record that another transaction has locked.
    pub lock_poll: Duration,
    /// The longest interval between polls of an idle outbox.
    pub outbox_poll: Duration,
    /// The same while writers are expected to notify the relay, if it is longer.
    pub fallback_poll: Duration,
    /// The interval between costly reads of the outbox: while no sender has room, or while there are too many gaps.
    pub outbox_probe: Duration,
    /// The longest interval between a standby relay's attempts to take the lease. At most half of the lease.
    pub standby_poll: Duration,
    /// How often the relay saves its cursor while rows flow. What is sent in between is resent after a crash.
    pub cursor_save: Duration,
    /// Acknowledgements are gathered for this long, because each costs the transport a commit.
    pub ack_interval: Duration,
    /// The longest that a busy consumer or relay waits for more work before it begins a batch.
    pub max_gathering: Duration,
    /// How long a message waits for a running transaction before another one starts.
    pub handler_wait: Duration,
    /// How long a message that holds up its partition waits in memory before it is parked.
    pub spill_after: Duration,
    /// The interval between the probes of an open circuit breaker, and between the stages of its recovery.
    pub probe_interval: Duration,
    /// How long many keys fail without a success before a circuit breaker opens.
    pub breaker_grace: Duration,
    /// The same for a few keys.
    pub breaker_grace_of_few: Duration,
    /// A failure that takes longer is treated like a timeout.
    pub slow_failure: Duration,
    /// How long the checks or the results of effects wait for the group before them.
    pub effect_group_wait: Duration,
    /// How long a consumer begins transactions without checking that its database has not gone back. No failover is
    /// quicker.
    pub offset_check: Duration,
    /// The retry interval for a database that is unreachable at startup.
    pub startup_retry: Duration,
    /// The shortest interval between the janitor's rounds.
    pub janitor_interval: Duration,
    /// How long deadlines wait after an outage.
    pub outage_grace: Duration,
    /// How long a producer's open transaction may block a partition before that is a finding.
    pub blocked_grace: Duration,
    /// How long the list of a service's releases is cached. A new release waits twice as long before it consumes.
    pub release_cache: Duration,
    /// The interval between renewals of a process's claim on its store's identity.
    pub identity_poll: Duration,
    /// How long a claim lasts.
    pub identity_lease: Duration,
    /// How long a rival must keep running to confirm a conflict.
    pub identity_grace: Duration,
    /// How long the store may be unreachable before the consumer leaves its group. Longer than `identity_poll`.
    pub store_timeout: Duration,
    /// The default of [`Service::lease`](crate::Service::lease).
    pub lease: Duration,
    /// How long tasks have to stop once running handlers and calls have ended, unless [`Runtime::grace`](crate::Runtime::grace)
    /// is set.
    pub grace: Duration,
    /// How long handlers, effects and unconfirmed sends may go on after a shutdown begins, within the grace period.
    pub handler_grace: Duration,
    /// The timeout of a transaction that several messages share. It holds its locks until it ends, on SQLite the whole
    /// store.
    pub shared_tx_timeout: Duration,
    /// The timeout of a transaction that several retried lanes share, so that one slow handler does not hold up the
    /// others.
    pub retry_tx_timeout: Duration,
    /// The shortest statement timeout. A statement for a whole batch may take longer than any handler's deadline.
    pub min_statement_timeout: Duration,
    /// The clock that measures how long transactions take, which decides how many messages share one.
    pub tx_clock: &'static (dyn Fn() -> Instant + Sync),
}

impl Timing {
    /// Short intervals and long limits: a test waits little, and nothing times out on a slow machine.
    pub const QUICK: Self = Self {
        observer_poll: Duration::from_millis(400),
        backlog_poll: Duration::from_millis(750),
        timer_poll: Duration::from_millis(100),
        saga_poll: Duration::from_millis(100),
        pause_poll: Duration::from_millis(500),
        retry_poll: Duration::from_millis(200),
        claim_lease: Duration::MAX,
        lock_poll: Duration::from_millis(50),
        outbox_poll: Duration::from_millis(200),
        fallback_poll: Duration::from_millis(200),
        outbox_probe: Duration::from_millis(200),
        standby_poll: Duration::from_millis(100),
        cursor_save: Duration::from_millis(250),
        ack_interval: Duration::from_millis(100),
        max_gathering: Duration::from_millis(2),
        handler_wait: HOUR,
        spill_after: HOUR,
        probe_interval: Duration::from_millis(50),
        breaker_grace: Duration::ZERO,
        breaker_grace_of_few: HOUR,
        slow_failure: HOUR,
        effect_group_wait: Duration::from_millis(50),
        offset_check: Duration::from_secs(1),
        startup_retry: Duration::from_millis(50),
        janitor_interval: HOUR,
        outage_grace: Duration::from_millis(200),
        blocked_grace: Duration::from_secs(1),
        release_cache: Duration::from_millis(100),
        identity_poll: Duration::from_secs(1),
        identity_lease: Duration::from_secs(3),
        identity_grace: Duration::from_secs(4),
        store_timeout: HOUR,
        lease: HOUR,
        grace: Duration::from_secs(60),
        handler_grace: Duration::MAX,
        shared_tx_timeout: HOUR,
        retry_tx_timeout: HOUR,
        min_statement_timeout: HOUR,
        tx_clock: &stopped_clock,
    };
}

fn stopped_clock() -> Instant {
    static NOW: LazyLock<Instant> = LazyLock::new(Instant::now);
    *NOW
}

impl Default for Timing {
    fn default() -> Self {
        Self {
            observer_poll: Duration::from_secs(5),
            backlog_poll: Duration::from_secs(15),
            timer_poll: Duration::from_secs(1),
            saga_poll: Duration::from_secs(1),
            pause_poll: Duration::from_secs(3),
            retry_poll: Duration::from_secs(3),
            claim_lease: Duration::from_secs(10),
            lock_poll: Duration::from_millis(500),
            outbox_poll: Duration::from_millis(50),
            fallback_poll: Duration::from_millis(950),
            outbox_probe: Duration::from_millis(500),
            standby_poll: Duration::MAX,
            cursor_save: Duration::from_millis(250),
            ack_interval: Duration::from_millis(100),
            max_gathering: Duration::from_millis(50),
            handler_wait: Duration::from_millis(50),
            spill_after: Duration::from_secs(1),
            probe_interval: BreakerTiming::DEFAULT.interval,
            breaker_grace: BreakerTiming::DEFAULT.grace,
            breaker_grace_of_few: BreakerTiming::DEFAULT.grace_of_few,
            slow_failure: Duration::from_secs(1),
            effect_group_wait: Duration::from_millis(50),
            offset_check: Duration::from_secs(1),
            startup_retry: Duration::from_secs(1),
            janitor_interval: Duration::from_secs(60),
            outage_grace: malote_core::deadlines::SETTLED,
            blocked_grace: Duration::from_secs(60),
            release_cache: Duration::from_millis(500),
            identity_poll: Duration::from_secs(5),
            identity_lease: Duration::from_secs(12),
            identity_grace: Duration::from_secs(15),
            store_timeout: Duration::from_secs(6),
            lease: Duration::from_secs(5),
            grace: Duration::from_secs(5),
            handler_grace: Duration::MAX,
            shared_tx_timeout: Duration::from_secs(10),
            retry_tx_timeout: Duration::from_secs(1),
            min_statement_timeout: Duration::from_secs(5),
            tx_clock: &Instant::now,
        }
    }
}
