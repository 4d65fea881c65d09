//! Renews this process's claims on lanes, so that they can be short: a killed process must not block a saga's command past its deadline.

use crate::consumer::{Consumer, Engine};
use malote_core::{
    ServiceStore, chain,
    internal::delivery::{RENEWALS, Takeover},
};
use std::{sync::Arc, time::Duration};
use tokio::{
    task::JoinSet,
    time::{sleep, timeout},
};

/// A claim may outlast an attempt by this.
const CLAIM_MARGIN: Duration = Duration::from_secs(30);

impl<S: ServiceStore> Consumer<S> {
    /// How long a new claim lasts.
    pub(super) fn claim_duration(&self) -> Duration {
        self.claim_lease().unwrap_or_else(|| self.claim_limit())
    }

    /// Renews claims until the result is dropped. It has its own task, because a handler may block the retry task.
    pub(super) fn renew_claims(&self) -> JoinSet<()> {
        let renewal = self.claim_lease().map(|lease| renew(self.engine.clone(), lease, self.claim_limit()));
        JoinSet::from_iter(renewal)
    }

    pub(super) fn takeover(&self) -> Takeover {
        Takeover::new(self.claim_lease(), self.claim_limit())
    }

    /// An older claim belongs to a task that hangs. An attempt may end with a statement that takes as long again.
    fn claim_limit(&self) -> Duration {
        self.service.longest() * 2 + CLAIM_MARGIN
    }

    /// `None` if claims are not renewed.
    fn claim_lease(&self) -> Option<Duration> {
        let can_renew = self.service.store.internal().is_some();
        Some(self.timing().claim_lease).filter(|lease| can_renew && *lease < self.claim_limit())
    }
}

async fn renew<S: ServiceStore>(engine: Arc<Engine<S>>, lease: Duration, limit: Duration) {
    let (service, interval) = (&engine.service.name, lease / RENEWALS);
    let Some(store) = engine.service.store.internal() else { return };
    loop {
        sleep(interval).await;
        // quick attempts cost no statement
        let claims = engine.claims.aged(interval..limit);
        if !claims.is_empty()
            && let Ok(Err(error)) = timeout(lease, store.renew_claims(service, &claims, lease)).await
        {
            // the retry task reports an unavailable store
            tracing::debug!(%service, "{}", chain(&error));
        }
    }
}
