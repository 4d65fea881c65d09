//! Serves a client's main queue until it is empty, and notes the topic ids in its log.

use super::topic_id;
use crate::log::LogLimiter;
use rdkafka::{
    config::RDKafkaLogLevel,
    consumer::{BaseConsumer, ConsumerContext},
    error::KafkaResult,
    message::BorrowedMessage,
};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// Counts a client's callbacks, because `poll` returns `None` both after a callback and for an empty queue.
pub(super) struct Events {
    served: AtomicU64,
    /// Whether the user has asked for librdkafka's debug output.
    debug: bool,
}

impl Events {
    pub(super) fn new(debug: bool) -> Self {
        Self { served: AtomicU64::new(0), debug }
    }

    pub(super) fn count(&self) {
        self.served.fetch_add(1, Relaxed);
    }

    /// For `ClientContext::log`. Returns the topic id that the line announces.
    pub(super) fn on_log<'t>(
        &self,
        limiter: &LogLimiter,
        level: RDKafkaLogLevel,
        facility: &str,
        text: &'t str,
    ) -> Option<(&'t str, String)> {
        self.count();
        if self.debug || !matches!(level, RDKafkaLogLevel::Debug) {
            limiter.on_log(level, facility, text);
        }
        topic_id::announced(text)
    }

    /// Serves all events that are queued now.
    pub(super) fn drain<C: ConsumerContext>(
        &self,
        client: &BaseConsumer<C>,
        mut receive: impl FnMut(KafkaResult<BorrowedMessage<'_>>),
    ) {
        // more than one idle poll, because statistics and token refreshes are not counted
        let mut idle = 0;
        while idle < 3 {
            let before = self.served.load(Relaxed);
            let received = client.poll(std::time::Duration::ZERO).map(&mut receive).is_some();
            idle = if received || self.served.load(Relaxed) != before { 0 } else { idle + 1 };
        }
    }
}
