//! Keeps a sidecar from calling a function on a state that the steps of its saga's version could not have produced.
//!
//! A sidecar calls the functions of an application in another process. A *version* is one definition of a saga, stored as a JSON
//! *document*. A *release* is one deployed build of the service, and has the functions of some versions.
//!
//! Suppose that an order began in version 1, and that the application now has only version 2. Its function `ship` may read a field that
//! an added step sets, which this order never ran. So before each such call, the core compares the two versions' documents (`Fit`):
//!
//! | the order's version is | its function |
//! |---|---|
//! | the same, or older and safe | runs, with defaults for the fields that its state lacks |
//! | older and unsafe | is left to a running release of the order's version. If there is none, it is not called, and the saga becomes stuck |
//! | newer, as in a rolling deployment | is left to the newer release. If that is gone, as after a rollback, a compatible function runs here |

use super::added_undos::AddedUndos;
use crate::{context::ServiceContext, outbox::Outbox};
use malote_core::{
    Envelope, StoreError,
    inspect::Inspect,
    internal::{
        document::{Deployed, Document, Fit},
        functions::attribute,
        restore::FIRST,
        routing::{HANDLER_PATIENCE, Presence, Releases, StoredRelease},
    },
    saga::{Address, Status, Stored, VERSION},
};
use malote_postgres::Postgres;
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio::{sync::Mutex, time::Instant};

/// How long the list of the service's releases is cached. A message waits far longer than this for a new release to appear in it.
const RELEASE_CACHE: Duration = Duration::from_secs(1);

/// The bounds of the delay for a message that waits for another release. It grows with the message's age: an upgrade or a rollback should
/// soon take effect, but an old backlog must not be retried all the time.
const MIN_RECHECK: Duration = Duration::from_secs(2);
const MAX_RECHECK: Duration = Duration::from_secs(120);

pub(super) struct Versions {
    service: Arc<str>,
    outbox: Outbox<Postgres>,
    /// The saga versions whose functions the application has.
    deployed: Deployed,
    added_undos: AddedUndos,
    /// The JSON definition of each stored version. They never change.
    documents: Mutex<Arc<[Document]>>,
    /// Cached comparisons, by version and message type. A type belongs to one saga definition, so the key needs no name.
    fits: Mutex<HashMap<(u32, String), Fit>>,
    releases: Mutex<Option<(Instant, Arc<[StoredRelease]>)>>,
}

/// What becomes of a message that calls a function.
pub(super) enum Verdict {
    /// The function runs. The event replaces the message, if it differs.
    Run(Option<Box<Envelope>>),
    /// It must not run, for this reason.
    Unsafe(String),
    /// The application lacks the functions of this version. The message waits for a release that has it, and is judged again after this time.
    Lacking(u32, Duration),
}

impl Versions {
    pub(super) fn new(service: &ServiceContext<Postgres>, deployed: Deployed) -> Self {
        Self {
            service: service.name.clone(),
            outbox: service.outbox(),
            added_undos: AddedUndos::new(service.outbox(), deployed.clone()),
            deployed,
            documents: Mutex::default(),
            fits: Mutex::default(),
            releases: Mutex::default(),
        }
    }

    /// Loads the stored documents again if this version is not among the cached ones.
    pub(super) async fn document(&self, saga: &str, version: u32) -> Result<Option<Document>, StoreError> {
        let is_wanted = |document: &&Document| document.name() == saga && document.version() == version;
        let mut documents = self.documents.lock().await;
        if !documents.iter().any(|document| is_wanted(&document)) {
            *documents = self.outbox.store().saga_documents(&self.service).await?.into();
        }
        Ok(documents.iter().find(is_wanted).cloned())
    }

    /// Judges one of the service's own messages. That is a command, which has an `address`, or the event that ends a saga.
    /// The address names the command's saga.
    pub(super) async fn judge(&self, event: &Envelope, address: Option<&Address>) -> Result<Verdict, StoreError> {
        let verdict = self.compare_versions(event, address).await?;
        let (Verdict::Run(adapted), Some(Address { definition: saga, version, operation, .. })) = (&verdict, address)
        else {
            return Ok(verdict);
        };
        // the saga may have been upgraded since it has sent the message
        let present = adapted.as_deref().and_then(|event| attribute(event, VERSION)?.parse().ok());
        let Some(document) = self.document(saga, present.unwrap_or(*version)).await? else { return Ok(verdict) };
        self.added_undos.record(&document, &event.kind, operation).await?;
        let Some(needed) = self.added_undos.needed(&document, &event.kind, operation).await? else {
            return Ok(verdict);
        };
        if self.deployed.highest(saga) != Some(needed)
            && Releases::of(&self.releases().await?, &self.service).runs_version(saga, needed)
        {
            return Ok(Verdict::Lacking(needed, self.recheck_delay(event)));
        }
        Ok(Verdict::Unsafe(format!(
            "version {needed} may have run this step, and has an undo for it that this release would not call. Let that version's \
             functions run for this saga, and retry. If the step has left nothing to undo, skip it, or add a waiver for `undo:{}`",
            operation.leg.step
        )))
    }

    fn age(&self, event: &Envelope) -> Duration {
        (self.outbox.clock().now() - event.time).to_std().unwrap_or_default()
    }

    fn recheck_delay(&self, event: &Envelope) -> Duration {
        (self.age(event) / 4).clamp(MIN_RECHECK, MAX_RECHECK)
    }

    async fn compare_versions(&self, event: &Envelope, address: Option<&Address>) -> Result<Verdict, StoreError> {
        let Some((saga, sent_as)) = self.version_to_check(event, address) else { return Ok(Verdict::Run(None)) };
        let instance = self.load_if_other_version(saga, sent_as, address).await?;
        let version = instance.as_ref().map_or(sent_as, |instance| instance.version);
        // without a stored document, there is nothing to compare
        let Some(document) = self.document(saga, version).await? else { return Ok(Verdict::Run(None)) };
        let stored = self.documents.lock().await.clone();
        let age = self.age(event);
        let left_to_other_release = Verdict::Lacking(version, self.recheck_delay(event));
        match self.fit(&document, &event.kind, &stored).await {
            Fit::Safe => {}
            // a rolling deployment is not over
            Fit::Unsafe(_) if Releases::of(&self.releases().await?, &self.service).runs_version(saga, version) => {
                return Ok(left_to_other_release);
            }
            Fit::Unsafe(hazard) => {
                let is_end_event = address.is_none();
                return Ok(Verdict::Unsafe(format!("{hazard}. {}", hazard.remedies(&document, is_end_event))));
            }
            // the saga's version is newer than any that this release has
            Fit::Ahead { is_compatible } => {
                let is_stuck = instance.is_some_and(|instance| instance.status == Status::Stuck);
                match Releases::of(&self.releases().await?, &self.service).absence_of_version(saga, version, age) {
                    // The newer release is gone, and this release's function can stand in.
                    Some(_) if is_compatible => {}
                    // The newer release is gone, and the saga is stuck or has waited long enough. The saga is told that the function is not
                    // called, so that an operator can move it to another version.
                    Some(absence) if is_stuck || absence >= HANDLER_PATIENCE => return Ok(self.missing(saga, version)),
                    // the newer release runs, or may return
                    _ => return Ok(left_to_other_release),
                }
            }
        }
        Ok(Verdict::Run(Some(Box::new(self.adapted(event, &document, &stored)))))
    }

    /// The saga and the version for which a message was sent. `None` if the message needs no check.
    fn version_to_check<'a>(&'a self, event: &Envelope, address: Option<&'a Address>) -> Option<(&'a str, u32)> {
        let saga = match address {
            Some(address) => &*address.definition,
            None => self.deployed.ended_by(&event.kind)?,
        };
        let sent_as = attribute(event, VERSION)?.parse().ok()?;
        let deployed = self.deployed.highest(saga)?;
        // A message for the deployed version is safe, unless it is a resend: after an operator has upgraded a saga, a resend names the
        // new version, but may still have the payload that the old one built.
        let is_first_sending = attribute(event, FIRST).is_some();
        if sent_as == deployed && is_first_sending { None } else { Some((saga, sent_as)) }
    }

    /// Loads the saga of a command that was sent for another version than the deployed one. An operator may have upgraded the saga since,
    /// and then its present version counts.
    async fn load_if_other_version(
        &self,
        saga: &str,
        sent_as: u32,
        address: Option<&Address>,
    ) -> Result<Option<Stored>, StoreError> {
        match address {
            Some(address) if self.deployed.highest(saga) != Some(sent_as) => {
                self.outbox.store().saga(address.operation.saga).await
            }
            _ => Ok(None),
        }
    }

    async fn fit(&self, document: &Document, kind: &str, stored: &[Document]) -> Fit {
        let mut fits = self.fits.lock().await;
        let version = document.version();
        let fit = fits.entry((version, kind.to_owned())).or_insert_with(|| {
            if let Some(field) = self.deployed.waived_for_any_version(document, kind, stored) {
                tracing::warn!(
                    service = %self.service,
                    "a waiver without `versions` excuses `{field}` for {kind} in version {version} of {}",
                    document.name()
                );
            }
            self.deployed.fit(document, kind, stored)
        });
        fit.clone()
    }

    /// The message with its saga's present version, and with defaults for the fields that this version's state lacks.
    fn adapted(&self, event: &Envelope, document: &Document, stored: &[Document]) -> Envelope {
        let mut event = event.clone();
        for (name, value) in &mut event.headers {
            if name == VERSION {
                *value = document.version().to_string();
            }
        }
        if let Some(payload) = self.deployed.with_defaults(document, &event.kind, &event.payload, stored) {
            event.payload = payload.into();
        }
        event
    }

    /// Gives up waiting for the release that has this version, and tells the operator how to go on.
    fn missing(&self, saga: &str, version: u32) -> Verdict {
        let deployed = self.deployed.highest(saga).unwrap_or_default();
        Verdict::Unsafe(format!(
            "the handler of version {version} is missing. Deploy that again and retry, or run \
             `malote saga upgrade --definition {saga:?} --version {version} --to {deployed}`"
        ))
    }

    /// The service's releases. One that has stopped cleanly counts as not running, however recent its last heartbeat is.
    async fn releases(&self) -> Result<Arc<[StoredRelease]>, StoreError> {
        let mut cache = self.releases.lock().await;
        cache.take_if(|(read, _)| read.elapsed() > RELEASE_CACHE);
        if cache.is_none()
            && let Some(store) = self.outbox.store().internal()
        {
            let mut releases = store.stored_releases(Some(&self.service)).await?;
            let settings = self.outbox.store().settings(Presence::PREFIX).await?;
            Presence::apply(&mut releases, &settings, self.outbox.clock().now());
            *cache = Some((Instant::now(), releases.into()));
        }
        Ok(cache.as_ref().map(|(_, releases)| releases.clone()).unwrap_or_default())
    }
}
