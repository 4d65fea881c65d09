//! The outcome of an act: whether its messages and sagas went through, or failed again.
//!
//! ```text
//!   Watched: the state before ─▶ the act ─▶ settle: poll until nothing changes any more ─▶ outcomes
//! ```

use crate::operate::facts::flow_of_lane;
use chrono::{DateTime, TimeDelta, Utc};
use malote::{
    StoreError,
    inspect::{DeadRow, FailedAttemptsRow, Filter, Inspect, ParkedRow, Status},
    saga::{self, ActionOutcome},
};
use malote_core::{
    FailureRecord, History,
    internal::operator::{BATCH, Operator, SignalOutcome},
};
use serde::Serialize;
use std::{
    collections::{HashMap, HashSet},
    time::Duration,
};
use tokio::time::{Instant, sleep};
use uuid::Uuid;

const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Each saga costs a query, so every poll but the last ends after this many unfinished ones.
const MAX_UNFINISHED: usize = 10;
/// Rows among which messages are looked for.
const MAX_ROWS: u32 = Status::COUNTED as u32;
/// The longest time between the writing of a dead letter and its commit.
const MAX_COMMIT_DELAY: TimeDelta = TimeDelta::minutes(5);
const SIGNAL_PENDING: &str = "pending: the signal is stored, but no coordinator has handled it yet; do not repeat it";

/// The messages and sagas of an act, each with its outcome so far.
#[derive(Clone, Debug, Default)]
pub struct Watched {
    messages: Vec<Message>,
    sagas: Vec<Saga>,
    /// Dead letters from before this time are older than the act.
    since: Option<DateTime<Utc>>,
}

/// A message that is tried again.
#[derive(Clone, Debug)]
struct Message {
    /// Who had given it up, or parked it.
    by: String,
    topic: String,
    /// The number that it had as a dead letter.
    letter: Option<i64>,
    /// Its last failure before the act.
    failed: Option<FailureRecord>,
    /// Whether the messages behind it have to wait.
    blocks_key: bool,
    outcome: Outcome,
}

/// A saga, and the number of the act on it.
#[derive(Clone, Debug)]
struct Saga {
    id: Uuid,
    number: i64,
    /// A signal has an envelope instead of a number.
    signal: Option<(Uuid, SignalOutcome)>,
    /// The coordinator's result.
    executed: Option<ActionOutcome>,
    outcome: Outcome,
}

/// The outcome for one message or saga.
#[derive(Clone, Debug, Serialize)]
pub struct Outcome {
    /// The message, by its event or its place; or the saga.
    #[serde(rename = "event")]
    pub what: String,
    /// The message's type.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// Its ordering key.
    pub key: Option<String>,
    /// How it went.
    #[serde(rename = "outcome")]
    pub state: State,
    /// Why, or how the saga stands.
    pub reason: Option<String>,
}

/// How it went.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// It was given up again, or is stuck again.
    GivenUp,
    /// The service has refused the act.
    Denied,
    /// It failed again, and is tried again later.
    Failed,
    /// No process has tried it yet.
    Waiting,
    /// The message was handled, or the saga has ended.
    #[serde(rename = "handled")]
    Done,
}

impl Watched {
    /// Dead letters, as they stand before they are redriven.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn letters(store: &dyn Inspect, mut rows: Vec<DeadRow>) -> Result<Self, StoreError> {
        // nothing tells whether a row of somebody else's table was published
        rows.retain(|row| !row.by.starts_with("relay ") || row.what.parse::<Uuid>().is_ok());
        let messages = rows.into_iter().map(|row| Message {
            failed: last_attempt(&row.history).cloned(),
            by: row.by,
            topic: row.topic,
            letter: Some(row.id),
            blocks_key: false,
            outcome: Outcome::awaited(row.what, row.kind, row.key),
        });
        Self::of(store, messages.collect()).await
    }

    /// Parked messages, as they stand before they are tried. Those behind them are not tried now, but when these are done.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn parked(store: &dyn Inspect, mut rows: Vec<ParkedRow>) -> Result<Self, StoreError> {
        rows.retain(|row| row.due_at.is_some() && !row.held);
        let names: Vec<_> = rows.iter().map(|row| row.what.clone()).collect();
        let failed_attempts = store.failed_attempts(&names).await?;
        let histories = histories(&failed_attempts);
        let messages = rows.into_iter().map(|row| Message {
            failed: histories.get(&(&*row.consumer, &*row.what)).and_then(|history| last_attempt(history)).cloned(),
            by: format!("consumer {}", row.consumer),
            topic: row.lane.topic,
            letter: None,
            blocks_key: false,
            outcome: Outcome::awaited(row.what, row.kind, Some(row.lane.key)),
        });
        Self::of(store, messages.collect()).await
    }

    async fn of(store: &dyn Inspect, messages: Vec<Message>) -> Result<Self, StoreError> {
        let latest = store.latest_dead(&Filter::default(), 1).await?;
        let since = latest.first().map(|letter| letter.last_at - MAX_COMMIT_DELAY);
        Ok(Self { messages, since, ..Self::default() })
    }

    /// Adds a saga, with the number of the act on it.
    pub(crate) fn add_saga(&mut self, id: Uuid, number: i64) {
        self.sagas.push(Saga::new(id, number));
    }

    /// Adds a saga, with the envelope of the signal to it.
    pub(crate) fn add_signal(&mut self, id: Uuid, envelope: Uuid) {
        self.sagas.push(Saga { signal: Some((envelope, SignalOutcome::Pending)), ..Saga::new(id, 0) });
    }

    /// Each signalled saga, with the signal's outcome and its explanation.
    #[doc(hidden)]
    pub fn signals(&self) -> impl Iterator<Item = (Uuid, SignalOutcome, &str)> {
        self.sagas.iter().filter_map(|saga| {
            Some((
                saga.id,
                saga.signal?.1,
                saga.executed.as_ref().map_or(SIGNAL_PENDING, |result| result.says.as_str()),
            ))
        })
    }

    /// Adds the messages of a later batch, up to `max` in total.
    pub(crate) fn append(&mut self, batch: Self, max: usize) {
        if self.messages.is_empty() {
            self.since = batch.since;
        }
        self.messages.extend(batch.messages);
        self.messages.truncate(max);
    }

    /// Each saga with the number of its action, and the result if a coordinator has executed it.
    #[doc(hidden)]
    pub fn saga_actions(&self) -> impl Iterator<Item = (Uuid, i64, Option<&ActionOutcome>)> {
        self.sagas.iter().map(|saga| (saga.id, saga.number, saga.executed.as_ref()))
    }

    /// Whether a coordinator has executed each saga's action.
    #[doc(hidden)]
    pub fn executions(&self) -> Vec<Outcome> {
        let outcomes = self.sagas.iter().map(|saga| {
            let (state, reason) = match &saga.executed {
                Some(result) => (if result.denied { State::Denied } else { State::Done }, Some(result.says.clone())),
                None => (State::Waiting, saga.signal.map(|_| SIGNAL_PENDING.to_owned())),
            };
            Outcome { state, reason, ..saga.outcome.clone() }
        });
        outcomes.collect()
    }

    /// Polls until all saga actions are executed, or none has been for `patience`. `progress` gets the number executed.
    ///
    /// # Errors
    /// When the store fails.
    #[doc(hidden)]
    pub async fn await_saga_actions(
        &mut self,
        store: &dyn Inspect,
        patience: Duration,
        progress: impl Fn(usize),
    ) -> Result<(), StoreError> {
        let (mut before, mut advanced) = (0, Instant::now());
        loop {
            self.poll_saga_actions(store).await?;
            let executed = self.sagas.iter().filter(|saga| saga.executed.is_some()).count();
            progress(executed);
            if executed > before {
                (before, advanced) = (executed, Instant::now());
            }
            if executed == self.sagas.len() || advanced.elapsed() >= patience {
                return Ok(());
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn poll_saga_actions(&mut self, store: &dyn Inspect) -> Result<(), StoreError> {
        let mut open: Vec<&mut Saga> = self.sagas.iter_mut().filter(|saga| saga.executed.is_none()).collect();
        let Some(operator) = Operator::of(store) else {
            for saga in open {
                saga.executed = store.deed_outcome(saga.number).await?;
            }
            return Ok(());
        };
        let signals: Vec<(Uuid, Uuid)> = open.iter().filter_map(|saga| Some((saga.id, saga.signal?.0))).collect();
        let mut handled = operator.signal_outcomes(&signals).await?;
        for saga in &mut open {
            if let Some((envelope, (outcome, says))) = saga.signal.and_then(|(id, _)| handled.remove_entry(&id)) {
                saga.signal = Some((envelope, outcome));
                saga.executed = Some(ActionOutcome { denied: outcome.is_denied(), says });
            }
        }
        open.retain(|saga| saga.signal.is_none());
        for batch in open.chunks_mut(BATCH as usize) {
            let numbers: Vec<i64> = batch.iter().map(|saga| saga.number).collect();
            let finished = operator.action_outcomes(&numbers).await?;
            let mut finished: HashMap<_, _> = finished.into_iter().map(|action| (action.id, action.outcome)).collect();
            batch.iter_mut().for_each(|saga| saga.executed = finished.remove(&saga.number));
        }
        Ok(())
    }

    /// Leaves out dead letters that were not redriven.
    pub fn leave_out(&mut self, letters: impl IntoIterator<Item = i64>) {
        let letters: HashSet<_> = letters.into_iter().collect();
        self.messages.retain(|message| !message.letter.is_some_and(|letter| letters.contains(&letter)));
    }

    /// The outcomes as of the last poll.
    pub fn outcomes(&self) -> Vec<&Outcome> {
        self.messages.iter().map(|one| &one.outcome).chain(self.sagas.iter().map(|one| &one.outcome)).collect()
    }

    /// The same, the worst first.
    pub fn into_outcomes(self) -> Vec<Outcome> {
        let sagas = self.sagas.into_iter().map(|one| one.outcome);
        let mut outcomes: Vec<_> = self.messages.into_iter().map(|one| one.outcome).chain(sagas).collect();
        outcomes.sort_by_key(|outcome| outcome.state);
        outcomes
    }

    /// Polls until each has an outcome or waits behind a failure, or until `end`.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn settle(&mut self, store: &dyn Inspect, end: Instant) -> Result<(), StoreError> {
        loop {
            let (is_last, mut unfinished) = (Instant::now() >= end, 0);
            self.poll_messages(store).await?;
            self.poll_saga_actions(store).await?;
            for saga in self.sagas.iter_mut().filter(|saga| saga.outcome.is_awaited()) {
                (saga.outcome.state, saga.outcome.reason) = of_saga(store, saga.id, saga.executed.clone()).await?;
                unfinished += usize::from(saga.executed.is_some() && saga.outcome.is_awaited());
                if unfinished == MAX_UNFINISHED && !is_last {
                    break;
                }
            }
            if !self.is_open() || is_last {
                return Ok(());
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn poll_messages(&mut self, store: &dyn Inspect) -> Result<(), StoreError> {
        let awaited: Vec<_> = self.messages.iter_mut().filter(|message| message.outcome.is_awaited()).collect();
        if awaited.is_empty() {
            return Ok(());
        }
        let names: Vec<_> = awaited.iter().map(|message| message.outcome.what.clone()).collect();
        // in this order: what leaves one table meanwhile is found in the next
        let unsent = match awaited.iter().any(|message| message.by.starts_with("relay ")) {
            true => store.newest(&Filter { pending: true, ..Filter::default() }, MAX_ROWS).await?,
            false => Vec::new(),
        };
        let parked = store.failed_attempts(&names).await?;
        let dead = dead_letters(store, self.since, &names).await?;
        let has_more = unsent.len() >= MAX_ROWS as usize;
        let unsent: HashSet<_> = unsent.iter().map(|row| &*row.id).collect();
        let (parked, dead) = (histories(&parked), dead.iter().map(|row| ((&*row.by, &*row.what), row)));
        let dead: HashMap<_, _> = dead.collect();
        for message in awaited {
            let (what, consumer) = (&*message.outcome.what, message.by.strip_prefix("consumer ").unwrap_or_default());
            if let Some(letter) = dead.get(&(&*message.by, what)) {
                message.is(State::GivenUp, Some(&letter.reason), letter.holds_key);
            } else if let Some(history) = parked.get(&(consumer, what)) {
                if let Some(last) = last_attempt(history).filter(|last| message.failed.as_ref() != Some(last)) {
                    message.is(State::Failed, Some(&last.why), true);
                }
            } else if !consumer.is_empty() || !(has_more || unsent.contains(what)) {
                message.is(State::Done, None, false);
            }
        }
        Ok(())
    }

    /// Whether something may still come of one of them: not of what is behind a message that has failed again.
    fn is_open(&self) -> bool {
        let stopped: HashSet<_> = self.messages.iter().filter(|one| one.blocks_key).map(Message::lane).collect();
        let mut awaited = self.messages.iter().filter(|one| one.outcome.is_awaited());
        awaited.any(|one| !stopped.contains(&one.lane())) || self.sagas.iter().any(|one| one.outcome.is_awaited())
    }
}

impl Saga {
    fn new(id: Uuid, number: i64) -> Self {
        Self { id, number, signal: None, executed: None, outcome: Outcome::awaited(id.to_string(), None, None) }
    }
}

impl Message {
    fn is(&mut self, state: State, reason: Option<&str>, blocks_key: bool) {
        (self.outcome.state, self.outcome.reason) = (state, reason.map(str::to_owned));
        self.blocks_key = blocks_key;
    }

    /// Whose messages are tried one after the other. What has no key has a lane to itself.
    fn lane(&self) -> (&str, &str, &str) {
        (&self.by, &self.topic, self.outcome.key.as_deref().unwrap_or(&self.outcome.what))
    }
}

impl Outcome {
    fn awaited(what: String, kind: Option<String>, key: Option<String>) -> Self {
        Self { what, kind, key, state: State::Waiting, reason: None }
    }

    fn is_awaited(&self) -> bool {
        self.state == State::Waiting
    }

    /// The id or key of its flow.
    pub fn flow(&self) -> &str {
        flow_of_lane(self.key.as_deref().unwrap_or(&self.what))
    }
}

impl State {
    /// All of them, the worst first.
    pub const ALL: [Self; 5] = [Self::GivenUp, Self::Denied, Self::Failed, Self::Waiting, Self::Done];

    /// In a few words.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::GivenUp => "failed again, needs an operator",
            Self::Denied => "denied",
            Self::Failed => "failed again, will be retried",
            Self::Waiting => "not done yet",
            Self::Done => "done",
        }
    }
}

/// The outcome of an act on a saga, from the saga's status.
impl From<saga::Status> for State {
    fn from(status: saga::Status) -> Self {
        match status {
            saga::Status::Stuck => Self::GivenUp,
            status if status.is_final() => Self::Done,
            _ => Self::Waiting,
        }
    }
}

/// The recent dead letters of these messages.
async fn dead_letters(
    store: &dyn Inspect,
    since: Option<DateTime<Utc>>,
    names: &[String],
) -> Result<Vec<DeadRow>, StoreError> {
    let names: HashSet<&String> = names.iter().collect();
    let (filter, mut found, mut above) = (Filter { since, ..Filter::default() }, Vec::new(), 0);
    loop {
        let rows = store.dead_above(&filter, above, BATCH).await?;
        let next = rows.get(BATCH as usize - 1).map(|row| row.id);
        found.extend(rows.into_iter().filter(|row| names.contains(&row.what)));
        let Some(next) = next else { return Ok(found) };
        above = next;
    }
}

/// How the attempts at parked messages went, by consumer and message.
fn histories(rows: &[FailedAttemptsRow]) -> HashMap<(&str, &str), &History> {
    rows.iter().map(|row| ((&*row.consumer, &*row.what), &row.history)).collect()
}

fn last_attempt(history: &History) -> Option<&FailureRecord> {
    history.entries().iter().rev().find(|entry| entry.attempt.is_some())
}

async fn of_saga(
    store: &dyn Inspect,
    id: Uuid,
    executed: Option<ActionOutcome>,
) -> Result<(State, Option<String>), StoreError> {
    let Some(done) = executed else {
        return Ok((State::Waiting, Some("waiting for a process that runs this saga".into())));
    };
    if done.denied {
        return Ok((State::Denied, Some(done.says)));
    }
    // that the service has taken the act does not say that it has helped
    let Some(saga) = store.saga(id).await? else { return Ok((State::Done, Some(done.says))) };
    let why = crate::operate::story::saga_reason(&saga).map(|why| format!(": {why}")).unwrap_or_default();
    Ok((saga.status.into(), Some(format!("it is {} now{why}", saga.status.as_str()))))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(topic: &str, key: Option<&str>, state: State, blocks_key: bool) -> Message {
        let what = Uuid::now_v7().to_string();
        let outcome = Outcome { state, ..Outcome::awaited(what, None, key.map(str::to_owned)) };
        let (by, topic) = ("consumer ledger".into(), topic.into());
        Message { by, topic, letter: None, failed: None, blocks_key, outcome }
    }

    #[test]
    fn only_what_is_behind_a_failure_is_not_waited_for() {
        let is_open =
            |failed: Message, waits: Message| Watched { messages: vec![failed, waits], ..Watched::default() }.is_open();
        let failed = || message("paid", Some("a"), State::Failed, true);
        assert!(!is_open(failed(), message("paid", Some("a"), State::Waiting, false)));
        for (topic, key) in [("paid", Some("b")), ("sent", Some("a")), ("paid", None)] {
            assert!(is_open(failed(), message(topic, key, State::Waiting, false)), "{topic} {key:?}");
        }
        let without_key = || message("paid", None, State::Waiting, false);
        assert!(is_open(Message { blocks_key: true, ..without_key() }, without_key()));
        let given_up = |holds_key| message("paid", Some("a"), State::GivenUp, holds_key);
        let behind = || message("paid", Some("a"), State::Waiting, false);
        assert_eq!([true, false].map(|holds_key| is_open(given_up(holds_key), behind())), [false, true]);
    }

    #[test]
    fn a_message_leads_to_the_flow_of_its_saga() {
        let flow = |key: Option<&str>| Outcome::awaited("event".into(), None, key.map(str::to_owned)).flow().to_owned();
        let saga = uuid::Uuid::max().to_string();
        let lane = format!("k (saga {saga})");
        assert_eq!([Some(lane.as_str()), Some("k"), None].map(flow), [saga.as_str(), "k", "event"]);
    }
}
