//! Keeps comparing a sidecar's declaration with its application's. A difference never stops delivery: every rolling deploy has one.

use super::{Application, parse};
use crate::{
    input::clock,
    settings::{declaration::Declared, declaration_file::changes},
    topology::delivery::Delivery,
};
use malote::{EventType, Service, postgres::Postgres, sidecar};
use malote_core::internal::routing::Drift;
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::{Mutex, OnceCell, watch},
    time::{sleep, timeout},
};

/// Skipped events cause no request, so no response would show a new hash.
const POLL_INTERVAL: Duration = Duration::from_secs(30);
/// Behind a load balancer, the hash may change with each response.
const MIN_INTERVAL: Duration = Duration::from_secs(3);
const FETCH_TIMEOUT: Duration = Duration::from_secs(5);
const NAMED_CHANGES: usize = 5;

pub struct Monitor {
    pub application: Application,
    delivery: Delivery,
    drift: watch::Sender<Drift>,
    state: Mutex<State>,
    first_comparison: OnceCell<()>,
}

#[derive(Default)]
struct State {
    /// The hash of the declaration that was compared last.
    hash: Option<String>,
    /// Consecutive failures to fetch it.
    failures: u64,
}

impl Monitor {
    pub fn new(application: Application, delivery: Delivery) -> Arc<Self> {
        let (drift, state, first_comparison) = Default::default();
        Arc::new(Self { application, delivery, drift, state, first_comparison })
    }

    /// The sidecar's own declaration.
    pub fn declared(&self) -> &Declared {
        &self.delivery.source
    }

    /// Reports to `service` until that is dropped.
    pub fn start(self: Arc<Self>, service: &mut Service<Postgres>) {
        sidecar::report_drift(service, self.drift.subscribe());
        tokio::spawn(async move {
            tokio::select! {
                () = self.drift.closed() => {}
                () = self.poll() => {}
            }
        });
    }

    /// The first successful probe awaits this, and the consumer awaits that probe.
    pub async fn compare_once(&self) {
        self.first_comparison.get_or_init(|| self.compare()).await;
    }

    async fn poll(&self) {
        let mut hashes = self.application.declaration_changes();
        loop {
            let has_declaration = self.delivery.source.file.is_some() || hashes.borrow().is_some();
            // an outage is reported elsewhere
            if has_declaration && self.application.declaration_hash().await.is_ok() {
                self.compare().await;
                sleep(clock::poll(MIN_INTERVAL)).await;
            }
            let retries = self.state.lock().await.failures == 1;
            let interval = if retries { MIN_INTERVAL } else { POLL_INTERVAL - MIN_INTERVAL };
            match retries || self.application.has_idle_probes {
                true => _ = timeout(clock::poll(interval), hashes.changed()).await,
                false => _ = hashes.changed().await,
            }
        }
    }

    async fn compare(&self) {
        let mut state = self.state.lock().await;
        let hash = self.application.declaration_changes().borrow().clone();
        if hash == state.hash && state.failures == 0 {
            return;
        }
        let fetched = timeout(FETCH_TIMEOUT, self.application.declaration()).await;
        let live = match fetched.unwrap_or_else(|_| Err(format!("no response within {FETCH_TIMEOUT:?}"))) {
            Ok(fetched) => {
                *state = State { hash: fetched.hash.or(hash), failures: 0 };
                parse(&self.delivery.source, &self.application, &fetched.json)
            }
            Err(why) => {
                state.failures += 1;
                // the application may be restarting
                if state.failures == 1 {
                    return;
                }
                Err(why)
            }
        };
        self.report(match live {
            Ok((live, _)) => drift(&self.delivery, &live),
            Err(why) => Drift {
                undelivered: self.drift.borrow().undelivered.clone(),
                warning: Some(format!("the sidecar cannot check the application for undelivered types: {why}")),
            },
        });
    }

    fn report(&self, drift: Drift) {
        if self.drift.send_replace(drift.clone()) == drift {
            return;
        }
        let service = self.delivery.source.name.as_str();
        for EventType { name, topic } in &drift.undelivered {
            tracing::warn!(
                service,
                r#type = name.as_str(),
                topic = topic.as_str(),
                "the application handles a type that the sidecar does not deliver; run `malote declaration`, restart the sidecar, \
                 and run `malote verify` to find skipped events"
            );
        }
        if let Some(warning) = &drift.warning {
            tracing::warn!(service, "{warning}");
        } else if drift.is_empty() {
            tracing::info!(service, "the declarations of the application and the sidecar agree again");
        }
    }
}

fn drift(delivery: &Delivery, live: &Declared) -> Drift {
    let undelivered = delivery.lacking(live);
    // the finding about undelivered types has the same fix; lists in malote.toml may differ on purpose
    if !undelivered.is_empty() || live.file.is_none() {
        return Drift { undelivered, warning: None };
    }
    let mut all = changes(&delivery.source.json, &live.json).into_iter().filter(|change| change.affects_sidecar());
    let named = Vec::from_iter(all.by_ref().take(NAMED_CHANGES).map(|change| change.to_string())).join(", ");
    let more = if all.next().is_some() { ", and more" } else { "" };
    let warning = format!(
        "the application differs from the sidecar's declaration file: it {named}{more}; run `malote declaration`, and restart the sidecar"
    );
    Drift { undelivered, warning: (!named.is_empty()).then_some(warning) }
}
