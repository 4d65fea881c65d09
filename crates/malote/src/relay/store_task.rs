//! A leader's calls of its store. Each has a deadline, and the leader goes on meanwhile.

use malote_core::{BoxFuture, Class, StoreError};
use std::{future::pending, time::Duration};

/// How long a store may take to answer before it is given up, and the relay starts again.
pub(super) const STORE_ANSWERS: Duration = Duration::from_secs(90);

/// At most one pending call of the store. It is not spawned: it runs while `answer` is polled, and a drop cancels it.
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

    /// Its answer; never, if there is no question.
    pub(super) async fn answer(&mut self) -> T {
        let Some(work) = &mut self.0 else { return pending().await };
        let answer = work.await;
        self.0 = None;
        answer
    }
}

/// What a store says, if it says it in time.
pub(super) async fn in_time<T>(
    doing: &str,
    limit: Duration,
    work: impl Future<Output = Result<T, StoreError>>,
) -> Result<T, StoreError> {
    let silent = |_| StoreError {
        doing: doing.to_owned(),
        class: Class::Transient,
        source: format!("no answer from the database for {limit:?}").into(),
    };
    tokio::time::timeout(limit, work).await.unwrap_or_else(|e| Err(silent(e)))
}
