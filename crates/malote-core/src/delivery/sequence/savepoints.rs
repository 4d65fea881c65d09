//! Decides which messages get a savepoint before them.

/// How many messages share a savepoint after a failure. It doubles with each savepoint.
const MIN_SPAN: usize = 8;
/// The most messages that share one: all of them run once more when the last one fails.
const MAX_SPAN: usize = 64;

pub(super) struct Savepoints {
    /// The index of the message that got the latest one.
    latest: usize,
    /// The index of the next message that gets one.
    next: usize,
    span: usize,
}

impl Savepoints {
    pub fn new() -> Self {
        Self { latest: 0, next: 0, span: MIN_SPAN }
    }

    pub fn latest(&self) -> usize {
        self.latest
    }

    /// Whether to set one before message `n`. `apart` is the number of messages from there that need their own.
    pub fn set_if_due(&mut self, n: usize, apart: Option<usize>) -> bool {
        let is_due = n >= self.next || apart.is_some();
        if is_due {
            *self = Self { latest: n, next: n + apart.unwrap_or(self.span), span: (self.span * 2).min(MAX_SPAN) };
        }
        is_due
    }

    /// Message `n` has failed. Those before it run again under the same savepoint.
    pub fn failed(&mut self, n: usize) {
        (self.next, self.span) = (n + 1, MIN_SPAN);
    }
}
