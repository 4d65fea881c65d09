//! Keeps a sidecar from calling a function on a state that the steps of its version could not have produced.

use crate::{Outbox, Service};
use malote_core::{
    Envelope, StoreError,
    inspect::Inspect,
    internal::{
        document::{Deployed, Document, Fit},
        functions::attribute,
        routing::{Fate, Releases, StoredRelease},
    },
    saga::{Address, VERSION},
};
use malote_postgres::Postgres;
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio::{sync::Mutex, time::Instant};

/// How long the releases are cached. A new one announces itself long before a message stops waiting for it.
const RELEASE_CACHE: Duration = Duration::from_secs(1);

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
    /// It belongs to this version, which is higher than any of this release.
    Lacking(u32, Fate),
}

impl Versions {
    pub(super) fn new(service: &Service<Postgres>, deployed: Deployed) -> Self {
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
        let is_other = |(saga, version): &(&str, u32)| self.deployed.highest(saga).is_some_and(|own| own != *version);
        let Some((saga, sent_as)) = saga.zip(sent_as).filter(is_other) else { return Ok(Verdict::Run(None)) };
        // an upgrade may have overtaken the command
        let version = match address {
            Some(address) => self.outbox.store().saga(address.operation.saga).await?.map_or(sent_as, |it| it.version),
            None => sent_as,
        };
        let (sender, document) = (self.document(saga, sent_as).await?, self.document(saga, version).await?);
        let Some((sender, document)) = sender.zip(document) else { return Ok(Verdict::Run(None)) };
        let stored = self.documents.lock().await.clone();
        let fit = || self.deployed.fit(&document, &event.kind, &stored);
        let fit = self.fits.lock().await.entry((version, event.kind.clone())).or_insert_with(fit).clone();
        match fit {
            Fit::Safe => {}
            Fit::Unsafe(hazard) => return Ok(Verdict::Unsafe(format!("{hazard}. {}", document.remedies(&hazard)))),
            Fit::Ahead { is_compatible } => {
                if let Some(fate) = self.fate(event, (saga, version), is_compatible).await? {
                    return Ok(Verdict::Lacking(version, fate));
                }
            }
        }
        let mut event = event.clone();
        event
            .headers
            .iter_mut()
            .filter(|(name, _)| name == VERSION)
            .for_each(|(_, value)| *value = version.to_string());
        if let Some(payload) = self.deployed.with_defaults(&sender, &event.kind, &event.payload, &stored) {
            event.payload = payload.into();
        }
        Ok(Verdict::Run(Some(Box::new(event))))
    }

    async fn fate(
        &self,
        event: &Envelope,
        version: (&str, u32),
        is_compatible: bool,
    ) -> Result<Option<Fate>, StoreError> {
        let mut cache = self.releases.lock().await;
        cache.take_if(|(read, _)| read.elapsed() > RELEASE_CACHE);
        if let (None, Some(store)) = (&*cache, self.outbox.store().internal()) {
            *cache = Some((Instant::now(), store.stored_releases(Some(&self.service)).await?));
        }
        let age = (self.outbox.clock().now() - event.time).to_std().unwrap_or_default();
        let releases = cache.as_ref().map_or(&[][..], |(_, releases)| releases);
        Ok(Releases::of(releases, &self.service).fate_of_version(version, age, is_compatible))
    }
}
