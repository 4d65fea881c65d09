//! Queries the present state of all services.

use super::Console;
use crate::facts::{Processes, Service};
use futures::future::{join_all, try_join, try_join3, try_join4};
use malote::{
    StoreError, chain,
    inspect::{Backlog, ConsumerProcess, DeadRow, Filter, FlowRow, Inspect, ParkedRow, Status},
    saga::{SagaFilter, SagaRow, Status as SagaStatus},
};
use malote_core::BoxFuture;
use std::time::Duration;

/// Rows of one kind that a service is asked for: pages are to come fast however bad things are.
pub(super) const MAX_ROWS: u32 = 200;
/// The longest that a page waits for a service.
const TIMEOUT: Duration = Duration::from_secs(5);

/// One service, as far as it was asked.
#[derive(Default)]
pub(super) struct Snapshot {
    pub name: String,
    pub status: Status,
    pub processes: Processes,
    pub consumers: Vec<ConsumerProcess>,
    pub backlogs: Vec<Backlog>,
    pub parked: Vec<ParkedRow>,
    pub dead: Vec<DeadRow>,
    pub stuck: Vec<SagaRow>,
    /// Flows that have not ended in their time, the longest overdue first.
    pub late: Vec<FlowRow>,
}

/// Those that could not be asked, and why.
pub(super) type Unreachable = Vec<(String, String)>;

/// What a service answers.
pub(super) type Answer<'a, T> = BoxFuture<'a, Result<T, StoreError>>;

/// Asks all services at once for everything.
pub(super) async fn ask(console: &Console) -> (Vec<Snapshot>, Unreachable) {
    each(console, |name, store| Box::pin(everything(name, store))).await
}

/// Asks them for numbers only.
pub(super) async fn numbers(console: &Console) -> (Vec<Snapshot>, Unreachable) {
    each(console, |name, store| Box::pin(count(name, store))).await
}

/// Asks them only for what stands still, `limit` of each kind.
pub(super) async fn rows(console: &Console, limit: u32) -> (Vec<Snapshot>, Unreachable) {
    each(console, move |name, store| Box::pin(list(name, store, limit))).await
}

async fn everything(name: &str, store: &dyn Inspect) -> Result<Snapshot, StoreError> {
    let (counted, Snapshot { parked, dead, stuck, late, .. }) =
        try_join(count(name, store), list(name, store, MAX_ROWS)).await?;
    Ok(Snapshot { parked, dead, stuck, late, ..counted })
}

async fn count(name: &str, store: &dyn Inspect) -> Result<Snapshot, StoreError> {
    let ((status, processes), backlogs, consumers) =
        try_join3(status_and_processes(store), store.backlogs(), store.settings(ConsumerProcess::PREFIX)).await?;
    let consumers = consumers.iter().filter_map(ConsumerProcess::of).collect();
    Ok(Snapshot { name: name.to_owned(), status, processes, consumers, backlogs, ..Snapshot::default() })
}

async fn status_and_processes(store: &dyn Inspect) -> Result<(Status, Processes), StoreError> {
    let status = store.status().await?;
    let processes = Processes::with_consumers(store, &status.relays).await?;
    Ok((status, processes))
}

/// Of dead letters and sagas the latest: a new trouble is not to be hidden by an old one.
async fn list(name: &str, store: &dyn Inspect, limit: u32) -> Result<Snapshot, StoreError> {
    let (all, stuck) = (Filter::default(), SagaFilter { statuses: vec![SagaStatus::Stuck], ..SagaFilter::default() });
    let answered = try_join4(
        store.parked(&all, limit),
        store.latest_dead(&all, limit),
        store.latest_sagas(&stuck, limit),
        store.stuck_flows(limit),
    );
    let (parked, dead, stuck, late) = answered.await?;
    Ok(Snapshot { name: name.to_owned(), parked, dead, stuck, late, ..Snapshot::default() })
}

impl Snapshot {
    pub fn is_down(&self) -> bool {
        self.processes.runs == Some(false)
    }

    /// Its dead letters, whoever gave them up; counted up to [`Status::COUNTED`], as all is.
    pub fn dead_letters(&self) -> u64 {
        self.status.relay_dead + self.status.consumers.iter().map(|consumer| consumer.dead).sum::<u64>()
    }

    /// What waits for a person.
    pub fn undecided(&self) -> u64 {
        let stuck = self.status.sagas.iter().filter(|count| count.status == SagaStatus::Stuck);
        self.dead_letters() + stuck.map(|count| count.count).sum::<u64>()
    }
}

/// Asks all services the same. The question gets a service's name, too.
pub(super) async fn each<T>(
    console: &Console,
    question: impl for<'a> Fn(&'a str, &'a dyn Inspect) -> Answer<'a, T>,
) -> (Vec<T>, Unreachable) {
    let timeout = console.timeout.unwrap_or(TIMEOUT);
    let answers = join_all(console.services.iter().map(|service| answer(service, timeout, &question))).await;
    let (mut answered, mut silent) = (Vec::new(), Unreachable::new());
    for (service, answer) in console.services.iter().zip(answers) {
        match answer {
            Ok(one) => answered.push(one),
            Err(why) => silent.push((service.name.clone(), why)),
        }
    }
    (answered, silent)
}

async fn answer<T>(
    service: &Service,
    timeout: Duration,
    question: &impl for<'a> Fn(&'a str, &'a dyn Inspect) -> Answer<'a, T>,
) -> Result<T, String> {
    let answer = async { question(&service.name, service.store().await?).await.map_err(|error| chain(&error)) };
    let answer = tokio::time::timeout(timeout, answer).await;
    answer.unwrap_or_else(|_| Err(format!("no answer within {timeout:?}")))
}
