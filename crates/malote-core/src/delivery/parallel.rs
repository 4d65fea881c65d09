//! Decides how many transactions handle a backlog concurrently, each with its own keys.
//!
//! Handlers mostly wait for their database, so concurrency raises throughput. But messages of different keys may update
//! the same rows, and then block or deadlock; PostgreSQL takes a second to detect that. So the number doubles while
//! there are no conflicts. A conflict resets it to one, for longer each time.

/// How many transactions one consumer may have open in one process.
#[derive(Clone, Copy, Debug)]
pub struct Parallel {
    limit: usize,
    /// Batches without a conflict since `limit` changed.
    clean_batches: u32,
    /// How many such batches it takes until `limit` grows.
    grow_after: u32,
}

impl Parallel {
    /// The fewest messages that are worth a transaction of their own.
    const MIN_MESSAGES: usize = 32;

    /// Returns how many transactions should share these messages, in a store that allows `max`.
    pub fn transactions(&self, messages: usize, max: usize) -> usize {
        self.limit.min(max).min(messages / Self::MIN_MESSAGES).max(1)
    }

    /// Returns the state after a batch of `messages`, given whether its transactions conflicted.
    pub fn after(self, messages: usize, conflicted: bool) -> Self {
        let Self { limit, clean_batches, grow_after } = self;
        match limit {
            2.. if conflicted => Self { limit: 1, clean_batches: 0, grow_after: grow_after.saturating_mul(8) },
            _ if conflicted || messages / Self::MIN_MESSAGES <= limit => self,
            _ if clean_batches + 1 >= grow_after => Self { limit: limit * 2, clean_batches: 0, grow_after },
            _ => Self { limit, clean_batches: clean_batches + 1, grow_after },
        }
    }
}

impl Default for Parallel {
    fn default() -> Self {
        Self { limit: 1, clean_batches: 0, grow_after: 1 }
    }
}
