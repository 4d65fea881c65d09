//! The sidecar's side of a run: which steps it sends in one request, and the reply of a run that has ended early.
//!
//! ```text
//!   command ─▶ plan ─▶ one request: step · step · step ─▶ the last one replies for all
//!                           └─ it fails, defers or takes a second ─▶ the sidecar replies for the first
//! ```
//!
//! Either reply makes the coordinator take the steps that have committed. `sql/current/store/internal/runs.sql` admits them.

use super::{RunSettings, functions::mark_validated, run_failures::RunFailures};
use crate::{
    context::ServiceContext,
    handler::{
        application::{Follower, MayFollow, Plan},
        erased::set_cause,
    },
    lock::lock,
    outbox::Outbox,
    saga::seal,
};
use malote_core::{
    Envelope, Outcome, StoreError, Transaction, chain,
    internal::{
        document::{Deployed, Document, State},
        functions::{RUN, attribute},
        reply_attributes,
        restore::{FIRST, Origin},
        routing::coordinator_name,
    },
    saga::{Address, Direction, OPERATION, OperationId, Saga, Send, StepState, Stored},
};
use malote_postgres::{Postgres, Tx, runs};
use std::{
    collections::{BTreeSet, HashMap},
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// How long it is cached which sagas may have runs.
const PERMISSION_CACHE: Duration = Duration::from_secs(5);
/// The size up to which later steps are added to a single command. A proxy may refuse a larger request than its command's alone.
const MAX_RUN_BYTES: usize = 256 << 10;
/// What the later steps may add to a batch.
const MAX_BATCH_FOLLOWER_BYTES: usize = 2 << 20;
/// About the size of a step's attributes and token.
const STEP_BYTES: usize = 2500;

pub(super) struct Runs {
    service: Arc<str>,
    outbox: Outbox<Postgres>,
    settings: Option<RunSettings>,
    /// The highest version of each saga. An instance of another one needs a verdict for each step, so its steps go singly.
    sagas: HashMap<String, (Document, Saga<State>)>,
    /// The names of those that may have runs, and when that was read.
    permitted: tokio::sync::Mutex<Option<(Instant, Arc<BTreeSet<String>>)>>,
    requests: Requests,
    pub(super) failures: RunFailures,
}

/// For each later step of a run, a token that is cancelled when its request has ended.
type Requests = Mutex<HashMap<OperationId, CancellationToken>>;

/// The first sending of a function step, by the version whose function runs.
struct Step<'r> {
    address: Address,
    document: &'r Document,
    saga: &'r Saga<State>,
}

impl Runs {
    pub(super) fn new(service: &ServiceContext<Postgres>, deployed: &Deployed, settings: Option<RunSettings>) -> Self {
        let sagas = deployed.highest_versions().map(|it| (it.name().to_owned(), (it.clone(), it.saga()))).collect();
        let (permitted, requests, failures) = Default::default();
        Self { service: service.name.clone(), outbox: service.outbox(), settings, sagas, permitted, requests, failures }
    }

    /// After this, no further step of a run begins.
    pub(super) fn time_limit(&self) -> Duration {
        self.settings.as_ref().map_or(Duration::ZERO, |settings| settings.time_limit)
    }

    fn step(&self, command: &Envelope) -> Option<Step<'_>> {
        let address = self.first_sending(command)?;
        let (document, saga) = self.sagas.get(&address.definition)?;
        document.function(&address.operation.leg, &command.kind).filter(|_| document.version() == address.version)?;
        Some(Step { address, document, saga })
    }

    fn first_sending(&self, command: &Envelope) -> Option<Address> {
        let is_first = command.source == *self.service && attribute(command, FIRST).is_some();
        Address::of(command).ok()?.filter(|_| is_first)
    }

    /// See [`Application::plan`](crate::handler::application::Application::plan). Without `may_follow`, the plans have no followers.
    pub(super) async fn plan(
        &self,
        commands: &[&Envelope],
        may_follow: Option<MayFollow<'_>>,
    ) -> Result<Vec<Option<Plan>>, StoreError> {
        let mut steps = Vec::from_iter(commands.iter().map(|command| self.step(command)));
        let begins_runs = |step: &Step<'_>| step.document.begins_runs(&step.address.operation.leg.step);
        let permitted = match may_follow.is_some() && steps.iter().flatten().any(begins_runs) {
            true => self.permitted().await,
            false => Arc::default(),
        };
        let may_run = |step: &Step<'_>| permitted.contains(&step.address.definition) && begins_runs(step);
        if let [single] = &mut steps[..] {
            single.take_if(|step| !may_run(step));
        }
        let ids = Vec::from_iter(steps.iter().flatten().map(|step| step.address.operation.saga));
        let sagas = if ids.is_empty() { HashMap::new() } else { runs::snapshots(self.outbox.store(), &ids).await? };
        let plans = commands.iter().zip(steps).map(|(command, step)| {
            let step = step?;
            let snapshot = sagas.get(&step.address.operation.saga).filter(|it| awaits(&it.instance, &step.address))?;
            let followers = match may_follow.filter(|_| snapshot.admits_followers && may_run(&step)) {
                Some(may_follow) => self.followers(command, &step, &snapshot.instance, may_follow, commands.len()),
                None => Vec::new(),
            };
            let first = completed((*command).clone(), &step, &step.address);
            Some(Plan { first, revision: snapshot.instance.revision, followers })
        });
        Ok(plans.collect())
    }

    /// `commands` is the number of those that share the request.
    fn followers(
        &self,
        first: &Envelope,
        step: &Step<'_>,
        instance: &Stored,
        may_follow: MayFollow<'_>,
        commands: usize,
    ) -> Vec<Follower> {
        let Some(run) = step.document.run(step.saga, instance) else { return Vec::new() };
        let mut bytes = match commands {
            1 => MAX_RUN_BYTES.saturating_sub(first.payload.len()),
            _ => MAX_BATCH_FOLLOWER_BYTES / commands,
        };
        let steps = run.followers.iter().zip(run.held());
        let followers = steps.map_while(|(send, (_, after))| {
            self.settings.as_ref().filter(|settings| settings.followers.contains(&send.message.kind))?;
            bytes = bytes.checked_sub(send.message.payload.len() + STEP_BYTES)?;
            let command = completed(command_of(first, send), step, &send.address);
            Some(Follower { lane: may_follow(&command)?, command, address: send.address.clone(), after: after.into() })
        });
        followers.collect()
    }

    async fn permitted(&self) -> Arc<BTreeSet<String>> {
        let Some(settings) = &self.settings else { return Arc::default() };
        let mut cache = self.permitted.lock().await;
        if let Some((_, known)) = cache.as_ref().filter(|(read, _)| read.elapsed() < PERMISSION_CACHE) {
            return known.clone();
        }
        let read = Box::pin(self.read_permitted(settings)).await.unwrap_or_else(|why| {
            tracing::debug!(service = %self.service, "steps are sent singly for now: {why}");
            BTreeSet::new()
        });
        cache.insert((Instant::now(), Arc::new(read))).1.clone()
    }

    /// A run leaves commands and replies out of the log. So no other consumer may read them, and no restore may need them.
    async fn read_permitted(
        &self,
        RunSettings { log, is_development, .. }: &RunSettings,
    ) -> Result<BTreeSet<String>, String> {
        let (store, coordinator) = (self.outbox.store(), coordinator_name(&self.service));
        if !(*is_development || log.shares_database_with(store).await.map_err(|error| chain(&error))?)
            || runs::has_earlier_sidecars(store, &self.service).await.map_err(|error| chain(&error))?
        {
            return Ok(BTreeSet::new());
        }
        let own_readers = |document: &Document| {
            let topics = document.functions().map(|function| function.topics());
            BTreeSet::from_iter(topics.flat_map(|[command, reply]| [(command, &*self.service), (reply, &*coordinator)]))
        };
        let expected = Vec::from_iter(self.sagas.iter().map(|(name, (document, _))| (name, own_readers(document))));
        let topics = Vec::from_iter(expected.iter().flat_map(|(_, own)| own).map(|(topic, _)| topic.clone()));
        let readers = log.readers(&topics).await.map_err(|error| chain(&error))?;
        let is_private = |own: &BTreeSet<(String, &str)>| {
            let mut of_saga = readers.iter().filter(|(topic, _)| own.iter().any(|(other, _)| other == topic));
            of_saga.all(|(topic, group)| own.contains(&(topic.clone(), group.as_str())))
        };
        Ok(expected.iter().filter(|(_, own)| is_private(own)).map(|(name, _)| (*name).clone()).collect())
    }

    /// The end of the request that has this operation as a later step of a run, if this process has one.
    pub(super) fn request_of(&self, operation: &OperationId) -> Option<CancellationToken> {
        lock(&self.requests).get(operation).cloned()
    }

    /// Awaits the response to the runs of these commands. After their time limit, it replies for them, so that a slow step has
    /// its own deadline, and its saga shows it.
    pub(super) async fn during<T>(
        &self,
        commands: &[&Envelope],
        plans: &[Plan],
        response: impl Future<Output = T>,
    ) -> T {
        let steps = plans.iter().flat_map(|plan| &plan.followers).map(|step| &step.address.operation);
        let _request = Request::begin(&self.requests, steps.collect());
        let reply_early = async {
            let mut delay = self.time_limit();
            // the request may have waited for a worker, so its first step can commit at any time
            loop {
                tokio::time::sleep(delay).await;
                match Box::pin(self.send_held_replies(commands)).await {
                    Ok(true) => return std::future::pending().await,
                    Ok(false) => {}
                    Err(failure) => tracing::debug!(service = %self.service, "could not reply for a run: {failure}"),
                }
                delay += delay / 2;
            }
        };
        tokio::select! {
            response = response => response,
            never = reply_early => never,
        }
    }

    async fn send_held_replies(&self, commands: &[&Envelope]) -> Outcome<bool> {
        let mut tx = self.outbox.begin().await?;
        let replies = self.unsent_replies(&mut tx, commands).await?;
        if replies.is_empty() {
            return Ok(tx.rollback().await.map(|()| false)?);
        }
        tx.append(replies).await?;
        Ok(tx.commit().await.map(|()| true)?)
    }

    /// See [`Application::unsent_replies`](crate::handler::application::Application::unsent_replies). Another release may have sent the runs.
    pub(super) async fn unsent_replies(&self, tx: &mut Tx, commands: &[&Envelope]) -> Outcome<Vec<Envelope>> {
        let steps = Vec::from_iter(commands.iter().filter_map(|it| Some((*it, self.first_sending(it)?))));
        if steps.is_empty() {
            return Ok(Vec::new());
        }
        let operations = Vec::from_iter(steps.iter().map(|(command, address)| (*command, address.operation.clone())));
        let mut replies = Vec::new();
        for (index, reply) in runs::unsent_replies(self.outbox.store(), tx, &self.service, &operations).await? {
            let (command, address) = &steps[index];
            let mut attributes = reply_attributes(address, Origin::of(command).as_ref());
            attributes.push((RUN.into(), "[]".into()));
            // its ID follows from the command, so the coordinator skips a second one
            set_cause(tx, command);
            replies.push(seal(tx, reply, attributes)?);
        }
        Ok(replies)
    }
}

/// Lists a request in [`Runs::requests`] until it is dropped.
struct Request<'r> {
    requests: &'r Requests,
    steps: Vec<&'r OperationId>,
    end: CancellationToken,
}

impl<'r> Request<'r> {
    fn begin(requests: &'r Requests, steps: Vec<&'r OperationId>) -> Self {
        let end = CancellationToken::new();
        lock(requests).extend(steps.iter().map(|step| ((*step).clone(), end.clone())));
        Self { requests, steps, end }
    }
}

impl Drop for Request<'_> {
    fn drop(&mut self) {
        let mut requests = lock(self.requests);
        self.steps.iter().for_each(|step| drop(requests.remove(*step)));
        self.end.cancel();
    }
}

/// Whether nothing has happened to a saga that a single command's checks would have to judge.
fn awaits(instance: &Stored, Address { operation, version, .. }: &Address) -> bool {
    let leg = instance.leg(&operation.leg).filter(|leg| leg.state == StepState::Asked);
    leg.is_some_and(|leg| instance.operation(leg, Direction::Do) == *operation)
        && (instance.heading, instance.version) == (Direction::Do, *version)
        && !instance.status.is_final()
}

fn completed(mut command: Envelope, step: &Step<'_>, address: &Address) -> Envelope {
    if let Some(function) = step.document.function(&address.operation.leg, &command.kind) {
        mark_validated(function, &mut command);
    }
    command
}

/// The command of a later step. It is never published. Its ID follows from the first one's, and so do those of its events.
fn command_of(first: &Envelope, Send { address, message, .. }: &Send) -> Envelope {
    let operation = address.operation.to_string();
    let [.., a, b, c, d, e, f, g, h, i, j] = Uuid::new_v5(&first.id, operation.as_bytes()).into_bytes();
    let millis = first.id.as_u64_pair().0 >> 16;
    let mut command = Envelope {
        id: uuid::Builder::from_unix_timestamp_millis(millis, &[a, b, c, d, e, f, g, h, i, j]).into_uuid(),
        kind: message.kind.clone(),
        topic: message.topic.clone(),
        key: message.key.clone(),
        payload: message.payload.clone(),
        ..first.clone()
    };
    command.headers.iter_mut().filter(|(name, _)| name == OPERATION).for_each(|(_, it)| it.clone_from(&operation));
    command
}
