//! The leader's calls to its store. Each has a deadline, and the leader's loop goes on meanwhile.

use malote_core::{BoxFuture, Class, StoreError};
use std::{future::pending, time::Duration};

/// After this, a call fails and the relay restarts.
pub(super) const STORE_TIMEOUT: Duration = Duration::from_secs(90);

/// At most one pending call of the store. It is not spawned: it runs while `result` is polled, and a drop cancels it.
pub(super) struct StoreTask<T>(Option<BoxFuture<'static, T>>);

impl<T> StoreTask<T> {
    pub(super) fn none() -> Self {
        Self(None)
    }

    pub(super) fn is_none(&self) -> bool {
        self.0.is_none()
    }

    pub(super) fn begin(&mut self, work: impl Future<Output = T> + Send + 'static) {
        self.0 = Some(Box::pin(work));
    }

    /// Waits for the call's result; forever if there is no call.
    pub(super) async fn result(&mut self) -> T {
        let Some(work) = &mut self.0 else { return pending().await };
        let result = work.await;
        self.0 = None;
        result
    }
}

/// Fails a store call with a transient error after `limit`.
pub(super) async fn with_deadline<T>(
    doing: &str,
    limit: Duration,
    work: impl Future<Output = Result<T, StoreError>>,
) -> Result<T, StoreError> {
    let timed_out = |_| StoreError {
        doing: doing.to_owned(),
        class: Class::Transient,
        source: format!("no answer from the database for {limit:?}").into(),
    };
    tokio::time::timeout(limit, work).await.unwrap_or_else(|e| Err(timed_out(e)))
}
