//! Keeps a sidecar from calling a function on a state that the steps of its version could not have produced.

use crate::{context::ServiceContext, outbox::Outbox};
use malote_core::{
    Envelope, StoreError,
    inspect::Inspect,
    internal::{
        document::{Deployed, Document, Fit},
        functions::attribute,
        restore::FIRST,
        routing::{HANDLER_PATIENCE, Releases, StoredRelease},
    },
    saga::{Address, Status, VERSION},
};
use malote_postgres::Postgres;
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio::{sync::Mutex, time::Instant};

/// How long the releases are cached. A new one announces itself long before a message stops waiting for it.
const RELEASE_CACHE: Duration = Duration::from_secs(1);

/// An upgrade or a rollback should soon take effect, but an old backlog must not be retried all the time.
const RECHECK: [Duration; 2] = [Duration::from_secs(2), Duration::from_secs(120)];

pub(super) struct Versions {
    service: Arc<str>,
    outbox: Outbox<Postgres>,
    deployed: Deployed,
    /// The stored versions, which never change.
    documents: Mutex<Arc<[Document]>>,
    /// By the saga's version and the message's type, which implies the saga.
    fits: Mutex<HashMap<(u32, String), Fit>>,
    releases: Mutex<Option<(Instant, Vec<StoredRelease>)>>,
}

/// What becomes of a message that calls a function.
pub(super) enum Verdict {
    /// The function runs. The event replaces the message, if it differs.
    Run(Option<Box<Envelope>>),
    /// It must not run, for this reason.
    Unsafe(String),
    /// It waits for a release with this higher version, and is judged again after this time.
    Lacking(u32, Duration),
}

impl Versions {
    pub(super) fn new(service: &ServiceContext<Postgres>, deployed: Deployed) -> Self {
        let (documents, fits, releases) = Default::default();
        Self { service: service.name.clone(), outbox: service.outbox(), deployed, documents, fits, releases }
    }

    pub(super) async fn document(&self, saga: &str, version: u32) -> Result<Option<Document>, StoreError> {
        let is_wanted = |it: &&Document| it.name() == saga && it.version() == version;
        let mut documents = self.documents.lock().await;
        if !documents.iter().any(|document| is_wanted(&document)) {
            *documents = self.outbox.store().saga_documents(&self.service).await?.into();
        }
        Ok(documents.iter().find(is_wanted).cloned())
    }

    /// Judges one of the service's own messages. `address` is that of a command.
    pub(super) async fn judge(&self, event: &Envelope, address: Option<&Address>) -> Result<Verdict, StoreError> {
        let saga = address.map(|address| &*address.definition).or(self.deployed.ended_by(&event.kind));
        let sent_as = attribute(event, VERSION).and_then(|version| version.parse::<u32>().ok());
        // a resend may have the payload of an earlier version
        let is_first = attribute(event, FIRST).is_some();
        let may_differ =
            |(saga, version): &(&str, u32)| self.deployed.highest(saga).is_some_and(|own| own != *version || !is_first);
        let Some((saga, sent_as)) = saga.zip(sent_as).filter(may_differ) else { return Ok(Verdict::Run(None)) };
        // an upgrade may have overtaken the command
        let instance = match address.filter(|_| self.deployed.highest(saga) != Some(sent_as)) {
            Some(address) => self.outbox.store().saga(address.operation.saga).await?,
            None => None,
        };
        let version = instance.as_ref().map_or(sent_as, |instance| instance.version);
        let Some(document) = self.document(saga, version).await? else { return Ok(Verdict::Run(None)) };
        let stored = self.documents.lock().await.clone();
        let fit = || self.deployed.fit(&document, &event.kind, &stored);
        let fit = self.fits.lock().await.entry((version, event.kind.clone())).or_insert_with(fit).clone();
        match fit {
            Fit::Safe => {}
            Fit::Unsafe(hazard) => {
                return Ok(Verdict::Unsafe(format!("{hazard}. {}", hazard.remedies(&document, address.is_none()))));
            }
            Fit::Ahead { is_compatible } => {
                let age = (self.outbox.clock().now() - event.time).to_std().unwrap_or_default();
                let is_stuck = instance.is_some_and(|instance| instance.status == Status::Stuck);
                match self.absence(saga, version, age).await? {
                    Some(_) if is_compatible => {}
                    // its saga takes the command back, and can then move to another version
                    Some(absence) if is_stuck || absence >= HANDLER_PATIENCE => return Ok(self.missing(saga, version)),
                    _ => return Ok(Verdict::Lacking(version, (age / 4).clamp(RECHECK[0], RECHECK[1]))),
                }
            }
        }
        let mut event = event.clone();
        event
            .headers
            .iter_mut()
            .filter(|(name, _)| name == VERSION)
            .for_each(|(_, value)| *value = version.to_string());
        if let Some(payload) = self.deployed.with_defaults(&document, &event.kind, &event.payload, &stored) {
            event.payload = payload.into();
        }
        Ok(Verdict::Run(Some(Box::new(event))))
    }

    fn missing(&self, saga: &str, version: u32) -> Verdict {
        let own = self.deployed.highest(saga).unwrap_or_default();
        Verdict::Unsafe(format!(
            "the handler of version {version} is missing. Deploy that again and retry, or run \
             `malote saga upgrade --definition {saga:?} --version {version} --to {own}`"
        ))
    }

    async fn absence(&self, saga: &str, version: u32, age: Duration) -> Result<Option<Duration>, StoreError> {
        let mut cache = self.releases.lock().await;
        cache.take_if(|(read, _)| read.elapsed() > RELEASE_CACHE);
        if let (None, Some(store)) = (&*cache, self.outbox.store().internal()) {
            *cache = Some((Instant::now(), store.stored_releases(Some(&self.service)).await?));
        }
        let releases = cache.as_ref().map_or(&[][..], |(_, releases)| releases);
        Ok(Releases::of(releases, &self.service).absence_of_version(saga, version, age))
    }
}
