//! The task that renews a service's claim, and opens or closes its gate.

use super::{
    Access, IdentityGate,
    outage::{OutageMonitor, Read},
};
use crate::{
    health::{State, supervise::Heartbeat},
    identity::this_process,
    time::timing::Timing,
};
use malote_core::{
    Transport, chain,
    internal::{
        diagnosis::Kind,
        identity::{
            Claim, ClaimRegistry, Claimant, Hold, Identities, NameCheck, Problem, Registration, StoreIdentity, renamed,
        },
    },
};
use std::{
    error::Error,
    sync::{Arc, OnceLock},
    time::{Duration, Instant},
};
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// The time limit of optional writes. On SQLite, a handler may hold the write lock.
const WRITE_TIMEOUT: Duration = Duration::from_secs(1);
/// How often an unchanged registration is refreshed.
const REFRESH: Duration = Duration::from_secs(60);

/// The service whose identity is checked.
pub(crate) struct Subject {
    pub name: Arc<str>,
    /// The types that it consumes.
    pub types: Vec<String>,
    /// Receives the consumer's first name, if it was renamed.
    pub original_name: Arc<OnceLock<String>>,
    pub store: Arc<dyn Identities>,
    pub transport: Arc<dyn Transport>,
}

pub(crate) struct IdentityCheck {
    subject: Subject,
    gate: IdentityGate,
    timing: Timing,
    host: String,
    claimant: Claimant,
    /// `None` once the name is accepted.
    name_check: Option<NameCheck>,
    /// The claim that the consumer's membership carries, and its generation.
    membership: (Claim, u64),
    registration: Registration,
    /// When the registration was stored; `None` if it is due.
    registered: Option<Instant>,
    /// Why the process is held back.
    hold: Option<Problem>,
    /// The store's holds on this transport, as of this round's check.
    stored_holds: Option<Vec<Hold>>,
    read: watch::Sender<Read>,
    /// Whether the store had a synchronous standby at the last check.
    was_synchronous: bool,
}

/// What the claims on the transport mean for this process.
enum Verdict {
    Run(Option<Problem>),
    Wait(Problem),
}

impl IdentityCheck {
    pub(crate) fn new(subject: Subject, gate: IdentityGate, timing: Timing) -> Self {
        let (name, consumes) = (subject.name.to_string(), !subject.types.is_empty());
        let claim = Claim { id: fastrand::i64(1..), service: name.clone(), consumes, ..Claim::default() };
        let is_membership = subject.transport.claims().is_some_and(ClaimRegistry::is_membership);
        Self {
            claimant: Claimant::new(claim, timing.identity_grace, !is_membership),
            host: this_process().host,
            name_check: consumes.then(NameCheck::default),
            membership: Default::default(),
            registration: Registration { name, consumes, ..Registration::default() },
            registered: None,
            hold: None,
            stored_holds: None,
            was_synchronous: false,
            read: watch::Sender::new(Read::Answered),
            subject,
            gate,
            timing,
        }
    }

    /// Runs until the shutdown, and then withdraws the claim, so that a move or a restore need not wait for it.
    pub(crate) async fn run(&mut self, heartbeat: &Heartbeat) {
        let store = self.subject.store.clone();
        let monitor = OutageMonitor {
            store: store.clone(),
            transport: self.subject.transport.clone(),
            gate: self.gate.clone(),
            claim: self.claimant.claim.clone(),
            read: self.read.clone(),
            limit: self.timing.store_timeout,
            lease: self.timing.identity_lease,
        };
        let checking = async {
            loop {
                let round = async {
                    self.round(heartbeat).await;
                    sleep(self.interval()).await;
                };
                tokio::select! { () = round => {}, () = store.failed_over() => {} }
            }
        };
        let checking = futures::future::join(checking, Box::pin(monitor.run()));
        heartbeat.idle(heartbeat.stop().run_until_cancelled(checking)).await;
        self.gate.drained().await;
        let withdraw =
            async { self.subject.transport.claims()?.announce(&self.claimant.claim, Duration::ZERO).await.ok() };
        let _ = timeout(WRITE_TIMEOUT, futures::future::join(withdraw, store.deregister(&self.registration))).await;
    }

    /// A process that may start soon checks more often. The jitter separates two databases that have yielded to each other.
    fn interval(&self) -> Duration {
        match self.gate.access() {
            Access::Granted(_) if !self.gate.is_cut_off() => self.timing.identity_poll,
            _ if self.reports(Kind::IdentityConflict) => self.timing.identity_poll,
            _ => self.timing.identity_poll.mul_f64(0.1 + fastrand::f64() / 5.0),
        }
    }

    /// A failed check neither stops a running process nor releases one that is held back.
    async fn round(&mut self, heartbeat: &Heartbeat) {
        let before = self.registration.clone();
        let access = self.check().await.unwrap_or_else(|failure| {
            self.claimant.interrupt();
            match self.gate.access() {
                Access::Undecided | Access::Unavailable(_) | Access::NoTransport(_) => failure,
                decided => decided,
            }
        });
        if !matches!(access, Access::Unavailable(_)) {
            self.register(&before).await;
            self.update_hold(&access).await;
        }
        let (name, problem) = (&self.subject.name, self.registration.problem.as_ref());
        match problem.filter(|problem| before.problem.as_ref().is_none_or(|before| before.kind != problem.kind)) {
            Some(new) if new.is(Kind::IdentityContested) => tracing::warn!(service = %name, "{}", new.message(name)),
            Some(new) if new.is(Kind::IdentityPending) || new.is(Kind::NotChecked) => {
                tracing::info!(service = %name, "{}", new.message(name));
            }
            // logged as the part's failure
            _ => {}
        }
        let state = match &self.hold {
            Some(hold) if !hold.is(Kind::IdentityPending) => State::Failing(hold.message(name)),
            _ if matches!(access, Access::Granted(_)) => State::Working,
            _ => State::Starting,
        };
        heartbeat.set_held_back(state, self.hold.as_ref().map(|hold| hold.message(name)));
        self.gate.set(access);
        // only after the verdict: another database may have taken over during the outage
        if *self.read.borrow() == Read::Answered {
            self.gate.set_cut_off(false);
        }
    }

    async fn check(&mut self) -> Result<Access, Access> {
        let (verdict, choice) = match self.read_store_while_contested().await.map_err(Access::Unavailable)? {
            None if self.hold.is_some() => return Err(Access::HeldBack),
            None => (self.unchecked("the identity tables are missing or not accessible; run `malote migrate`"), None),
            Some(store) => {
                let choice = self.check_name(&store).await.map_err(Access::Unavailable)?;
                // a copy must not even retry messages or fire timers
                let must_wait = choice.is_some() || !store.holds.is_empty();
                let failure = if must_wait { Access::Unavailable } else { Access::NoTransport };
                (self.check_transport(&store).await.map_err(failure)?, choice)
            }
        };
        let (access, hold, notice) = match verdict {
            Verdict::Wait(conflict) => (Access::HeldBack, Some(conflict), None),
            Verdict::Run(_) if choice.is_some() => (Access::RelayOnly, choice, None),
            Verdict::Run(notice) => (Access::Granted(self.membership.1), None, notice),
        };
        (self.registration.problem, self.hold) = (hold.clone().or(notice), hold);
        Ok(access)
    }

    fn reports(&self, kind: Kind) -> bool {
        self.registration.problem.as_ref().is_some_and(|problem| problem.is(kind))
    }

    /// An unavailable store lets its claim lapse, so that its replacement can start. A copy that was already waiting is none.
    async fn read_store_while_contested(&mut self) -> Result<Option<StoreIdentity>, String> {
        let (transport, claim, timing) = (self.subject.transport.clone(), self.claimant.claim.clone(), self.timing);
        let Some(registry) = transport.claims().filter(|_| self.reports(Kind::IdentityContested)) else {
            return self.read_store().await;
        };
        let mut read = std::pin::pin!(self.read_store());
        loop {
            let _ = request(registry.renew(&claim, &[], timing.identity_lease)).await;
            if let Ok(result) = timeout(timing.identity_poll, &mut read).await {
                return result;
            }
        }
    }

    async fn read_store(&mut self) -> Result<Option<StoreIdentity>, String> {
        let Subject { name, store, original_name, .. } = &self.subject;
        self.read.send_modify(|read| *read = Read::Pending.max(*read));
        let read = async {
            let result = store.identity(name).await;
            self.read.send_replace(if result.is_ok() { Read::Answered } else { Read::Failed });
            result
        };
        let Some(identity) = request(read).await? else { return Ok(None) };
        if let Some(original) = &identity.original {
            original_name.get_or_init(|| original.clone());
        }
        let is_new_instance = identity.instance != self.claimant.claim.instance;
        if is_new_instance {
            request(store.note_lineage(self.was_synchronous)).await?;
        }
        self.was_synchronous = identity.is_synchronous;
        if identity.is_probed || is_new_instance {
            self.registered = None;
        }
        self.claimant.observe(&identity);
        self.claimant.claim.database = format!("{} (client {})", store.location(), self.host);
        Ok(Some(identity))
    }

    async fn check_name(&mut self, identity: &StoreIdentity) -> Result<Option<Problem>, String> {
        let Subject { name, types, store, .. } = &self.subject;
        if let Some(successor) = identity.successor.as_ref().filter(|_| !types.is_empty()) {
            return Ok(Some(renamed(name, successor)));
        }
        if let Some(check) = self.name_check.as_mut().filter(|_| !identity.is_known) {
            let consumers = request(store.consumer_histories(name)).await?;
            if let Some(wait) = check.decide((name, types), &consumers, Instant::now(), self.timing.identity_grace) {
                return Ok(Some(wait));
            }
            // a rename may have committed between the two reads
            let is_new = self.read_store().await?.is_some_and(|identity| !identity.is_known);
            if let Some(other) = self.hold.as_ref().and_then(|hold| hold.earlier.as_ref()).filter(|_| is_new) {
                tracing::warn!(service = %self.subject.name, "{other:?} is running, so this service starts as a second \
                    consumer, and handles the same events from the beginning");
            }
        }
        self.name_check = None;
        Ok(None)
    }

    /// A transport that works, but cannot show claims, must not keep the service from starting.
    async fn check_transport(&mut self, store: &StoreIdentity) -> Result<Verdict, String> {
        let transport = self.subject.transport.clone();
        let Some(registry) = transport.claims() else { return Ok(self.unchecked("not supported by the transport")) };
        match self.claim(registry, store).await {
            Err(why) if self.reports(Kind::IdentityContested) => return Err(why),
            Err(_) if self.gate.access() != Access::HeldBack || store.takeover.is_some() => {}
            result => return result,
        }
        request(transport.ensure(&[])).await?;
        match self.claim(registry, store).await {
            Err(why) => {
                if let Some(hold) = self.hold_without_claims(registry, store).await? {
                    return Ok(Verdict::Wait(self.claimant.held_by(&hold)));
                }
                self.claimant.claim.is_active = true;
                self.update_membership(registry).await?;
                Ok(self.unchecked(&why))
            }
            verdict => verdict,
        }
    }

    /// A held database does not start unchecked.
    async fn hold_without_claims(
        &self,
        registry: &dyn ClaimRegistry,
        store: &StoreIdentity,
    ) -> Result<Option<Hold>, String> {
        if store.holds.is_empty() || store.takeover.is_some() || self.claimant.claim.is_active {
            return Ok(None);
        }
        let id = request(registry.identity()).await?.map(|transport| transport.id);
        Ok(store.holds.iter().find(|hold| id.as_ref().is_none_or(|id| hold.transport == *id)).cloned())
    }

    async fn claim(&mut self, registry: &dyn ClaimRegistry, store: &StoreIdentity) -> Result<Verdict, String> {
        let (lease, id) = (self.timing.identity_lease, self.claimant.claim.id);
        // on Kafka, each group costs a request to every broker
        let is_member = self.registration.consumes && matches!(self.gate.access(), Access::Granted(_));
        let is_due = self.registered.is_none_or(|at| at.elapsed() + self.timing.identity_poll >= REFRESH);
        // a process that has started unchecked has no term, and has not searched the other groups yet
        let groups = if is_member && self.claimant.claim.term > 0 && !is_due { &[] } else { store.groups.as_slice() };
        let mut roster = request(registry.renew(&self.claimant.claim, groups, lease)).await?;
        if self.claimant.claim.is_active && self.claimant.winner(&roster.claims).is_some() {
            // the rival may be a peer that has followed a failover since the store was read
            let _ = self.read_store().await;
        }
        self.registration.transport = roster.transport.take();
        let transport = self.registration.transport_id();
        let holds = Vec::from_iter(store.holds.iter().filter(|hold| hold.transport == transport).cloned());
        let mut wait = self.claimant.decide(&roster.claims, &holds, Instant::now());
        let stored = roster.claims.iter().find(|claim| claim.id == id).map(|claim| claim.is_active);
        if self.claimant.claim.is_active && stored != Some(true) && !registry.is_membership() {
            // of two databases that announce at once, at least one sees the other
            request(registry.announce(&self.claimant.claim, lease)).await?;
            roster = request(registry.renew(&self.claimant.claim, &store.groups, lease)).await?;
            roster.claims.retain(|claim| claim.id != id);
            wait = self.claimant.decide(&roster.claims, &holds, Instant::now());
        }
        self.stored_holds = Some(holds);
        let Some(wait) = wait else {
            self.update_membership(registry).await?;
            let contender = self.claimant.contender(&roster.claims);
            return Ok(roster.unchecked.map_or(Verdict::Run(contender), |why| self.unchecked(&why)));
        };
        self.gate.set(Access::HeldBack);
        if !self.claimant.claim.is_active && stored != Some(false) {
            // the winner starts once this claim is inactive, and reports it if it stays
            let _ = timeout(self.timing.identity_poll, self.gate.drained()).await;
            let lease = if wait.is(Kind::IdentityConflict) { lease } else { Duration::ZERO };
            let _ = request(registry.announce(&self.claimant.claim, lease)).await;
        }
        Ok(Verdict::Wait(wait))
    }

    /// Makes the consumer rejoin if its membership carries an outdated claim.
    async fn update_membership(&mut self, registry: &dyn ClaimRegistry) -> Result<(), String> {
        let claim = &self.claimant.claim;
        if registry.is_membership() {
            request(registry.announce(claim, self.timing.identity_lease)).await?;
            if self.membership.0 != *claim {
                self.membership = (claim.clone(), self.membership.1 + 1);
            }
        }
        Ok(())
    }

    fn unchecked(&self, why: &str) -> Verdict {
        let summary = format!("identity of {:?} not checked: {why}", self.subject.name);
        Verdict::Run(Some(Problem::new(Kind::NotChecked, summary)))
    }

    /// Stores a confirmed conflict, or removes the holds of a database that is active. The next round repeats a failed write.
    async fn update_hold(&mut self, access: &Access) {
        let Some(stored) = self.stored_holds.take() else { return };
        let hold = self.claimant.hold(self.registration.transport_id());
        let is_due = match &hold {
            Some(hold) => !stored.iter().any(|stored| stored.is_copy >= hold.is_copy),
            None => !stored.is_empty() && *access != Access::HeldBack,
        };
        if is_due {
            let write = timeout(WRITE_TIMEOUT, self.subject.store.set_hold(&self.registration, hold.as_ref()));
            if !matches!(write.await, Ok(Ok(()))) {
                tracing::warn!(service = %self.subject.name, "could not store the state of an identity conflict; retrying");
            }
        }
    }

    async fn register(&mut self, before: &Registration) {
        let is_urgent = self.registration.problem.as_ref().is_some_and(|problem| !problem.is(Kind::NotChecked));
        let interval = if is_urgent { self.timing.identity_poll } else { REFRESH };
        self.registered.take_if(|at| self.registration != *before || at.elapsed() >= interval);
        if self.registration.transport != before.transport {
            // removes what killed processes have left about an earlier transport
            let _ = timeout(WRITE_TIMEOUT, self.subject.store.deregister(&self.registration)).await;
        }
        if self.registered.is_none() {
            match timeout(WRITE_TIMEOUT, self.subject.store.register(&self.registration)).await {
                Ok(Ok(())) => self.registered = Some(Instant::now()),
                _ => tracing::debug!(service = %self.subject.name, "could not store the result of the identity check"),
            }
        }
    }
}

async fn request<T, E: Error + 'static>(call: impl Future<Output = Result<T, E>>) -> Result<T, String> {
    match timeout(REQUEST_TIMEOUT, call).await {
        Ok(result) => result.map_err(|error| chain(&error)),
        Err(_) => Err(format!("checking the store's identity: no response within {REQUEST_TIMEOUT:?}")),
    }
}
