//! The connection on which the relay reads. It is kept from one read to the next: to give it back to the pool costs a round trip.

use crate::store::{Inner, Session};
use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// After this the connection returns to the pool, which enforces its lifetime.
const MAX_HOLD: Duration = Duration::from_secs(60);

/// The connection while nothing is read, and since when it is kept.
#[derive(Default)]
pub(crate) struct Reader(Mutex<Option<(Instant, Session)>>);

impl Inner {
    pub(crate) async fn reader(&self) -> Result<(Instant, Session), sqlx::Error> {
        let kept = self.reader.lock().take();
        let is_good = |(since, _): &(Instant, _)| since.elapsed() < MAX_HOLD && self.cutoff.covers(since.elapsed());
        match kept.filter(is_good) {
            Some(kept) => Ok(kept),
            None => Ok((Instant::now(), self.relay_session().await?)),
        }
    }

    /// Keeps it for the next read.
    pub(crate) async fn keep_reader(&self, since: Instant, session: Session) -> Result<(), sqlx::Error> {
        match session {
            Session::Plain(_) => *self.reader.lock() = Some((since, session)),
            _ => session.done().await?,
        }
        Ok(())
    }
}

impl Reader {
    fn lock(&self) -> MutexGuard<'_, Option<(Instant, Session)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the connection to the pool.
    pub(crate) fn release(&self) {
        drop(self.lock().take());
    }
}

/// Detaches the connection, because returning it to the pool needs a runtime.
impl Drop for Reader {
    fn drop(&mut self) {
        if let Some((_, Session::Plain(connection))) = self.lock().take() {
            drop(connection.detach());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Postgres;
    use malote_core::{
        LeaseOutcome, ProcessId, SaveOutcome, Store,
        relay::{Cursor, Ranges, Window},
    };
    use malote_testkit::servers;
    use uuid::Uuid;

    /// The pool has it again when the lease was given back, and when it was lost.
    #[tokio::test]
    async fn it_is_kept_for_as_long_as_the_lease() {
        let Some(url) = servers::fresh_database("store") else { return };
        let store = Postgres::connect(&url).await.unwrap();
        store.migrate().await.unwrap();
        let window = Window { high: 0, gaps: Ranges::new(), limit: 10 };
        let long = Duration::from_secs(600);
        for is_lost in [false, true] {
            let taken = store.take_lease("relay", ProcessId(Uuid::now_v7()), long).await.unwrap();
            let LeaseOutcome::Mine { lease, .. } = taken else { panic!("{taken:?}") };
            store.read(&window).await.unwrap();
            assert!(store.inner.reader.lock().is_some());
            if is_lost {
                sqlx::query("UPDATE malote.relay SET epoch = epoch + 1").execute(store.pool()).await.unwrap();
                assert_eq!(store.save(&lease, &Cursor::default(), long).await.unwrap(), SaveOutcome::Fenced);
            } else {
                store.release_lease(&lease).await.unwrap();
            }
            assert!(store.inner.reader.lock().is_none(), "lost: {is_lost}");
        }
    }
}
