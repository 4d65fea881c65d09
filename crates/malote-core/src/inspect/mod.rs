//! The operators' port to a service's database: everything that the command, the console and the metrics read or do.
//!
//! It is object-safe, and works on the database alone: the service may be down. Whatever is done takes
//! an [`Act`], and its row in `audit` is written in the transaction that does it.

mod acts;
mod audit;
mod audit_filter;
mod flow;
mod redrive;
mod replay;
mod rows;
mod settings;
mod status;

pub use acts::*;
pub use audit::{hidden_key, of_key, without_key};
pub use audit_filter::*;
pub use flow::*;
pub use redrive::{LaneProgress, Letter, Redriven};
pub use replay::Replaying;
pub use rows::*;
pub use settings::*;
pub use status::*;

use crate::{
    BoxFuture, Class, DeadLetter, StoreError,
    saga::{ActionOutcome, LogRow, OpenAction, Outline, SagaAction, SagaFilter, SagaRow, Stored},
};
use chrono::{DateTime, Utc};
use uuid::Uuid;

/// What comes of asking a store.
pub type InspectFuture<'a, T> = BoxFuture<'a, Result<T, StoreError>>;

/// The former name of [`InspectFuture`].
#[deprecated(note = "is called `InspectFuture`")]
pub type Asked<'a, T> = InspectFuture<'a, T>;

/// Looks at a store, and acts on it for a person.
pub trait Inspect: Send + Sync + 'static {
    /// The version of malote's tables, 0 where there are none, and the one that this library knows. The only look
    /// that works whatever version they are of.
    fn tables(&self) -> InspectFuture<'_, (i64, i64)>;
    /// How everything stands, in bounded time.
    fn status(&self) -> InspectFuture<'_, Status>;
    /// Who publishes the outbox, and how far that has come; as in [`status`](Self::status), which has more to count.
    fn relays(&self) -> InspectFuture<'_, Vec<RelayStatus>> {
        Box::pin(async move { Ok(self.status().await?.relays) })
    }
    /// The consumers for which something has come that waits to be handled.
    fn backlogs(&self) -> InspectFuture<'_, Vec<Backlog>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// How the flows stand that were to end within a time ([`Expectation`](crate::Expectation)): those that have not, and
    /// those that ended late.
    fn flows(&self) -> InspectFuture<'_, Vec<FlowStatus>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Flows that have not ended in their time, the longest overdue first, at most `most`.
    fn stuck_flows(&self, _most: u32) -> InspectFuture<'_, Vec<FlowRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Rows of the outbox that are kept, by position, at most `most`.
    fn outbox<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<OutboxRow>>;
    /// The newest rows of the outbox, the latest first, at most `most`.
    fn newest<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<OutboxRow>> {
        Box::pin(async move { Ok(latest(self.outbox(filter, u32::MAX).await?, most)) })
    }
    /// Which of the rows of the outbox at these positions will not be published, because the transport refused them or
    /// nobody could read them.
    fn refused<'a>(&'a self, _positions: &'a [i64]) -> InspectFuture<'a, Vec<i64>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// What the events at these positions of the outbox say.
    fn payloads<'a>(&'a self, _positions: &'a [i64]) -> InspectFuture<'a, Vec<PayloadRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Messages that are parked, lane by lane in their order, at most `most`.
    fn parked<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<ParkedRow>>;
    /// The types of which messages wait for a process that handles them.
    fn unhandled(&self) -> InspectFuture<'_, Vec<UnhandledType>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Dead letters, in the order in which they were given up, at most `most`.
    fn dead<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<DeadRow>>;
    /// The same of those with a number above this one: what there may be any number of is gone through in steps.
    fn dead_above<'a>(&'a self, filter: &'a Filter, above: i64, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        Box::pin(async move {
            let rows = self.dead(filter, u32::MAX).await?;
            Ok(rows.into_iter().filter(|row| row.id > above).take(most as usize).collect())
        })
    }
    /// Dead letters, the one that was given up last first, at most `most`.
    fn latest_dead<'a>(&'a self, filter: &'a Filter, most: u32) -> InspectFuture<'a, Vec<DeadRow>> {
        Box::pin(async move { Ok(latest(self.dead(filter, u32::MAX).await?, most)) })
    }
    /// The keys of rows, or the ids of their events, that begin with a text, in order, at most `most`: what somebody may
    /// mean who typed a beginning only. A store that cannot say so knows of none.
    fn complete<'a>(
        &'a self,
        _rows: Rows,
        _named: Named,
        _beginning: &'a str,
        _most: u32,
    ) -> InspectFuture<'a, Vec<String>> {
        Box::pin(async { Ok(Vec::new()) })
    }
    /// One dead letter with its record.
    fn dead_letter(&self, id: i64) -> InspectFuture<'_, Option<(DeadRow, DeadLetter)>>;
    /// Envelopes that are not due yet, the next one first.
    fn scheduled(&self, most: u32) -> InspectFuture<'_, Vec<ScheduledRow>>;
    /// Those of these envelopes that are not due yet: what a saga's timers are set to.
    fn scheduled_of<'a>(&'a self, ids: &'a [Uuid]) -> InspectFuture<'a, Vec<ScheduledRow>>;
    /// Those of these keys' envelopes that are not due yet, at most `most`: the deadlines of a flow.
    fn scheduled_for<'a>(&'a self, _keys: &'a [String], _most: u32) -> InspectFuture<'a, Vec<ScheduledRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// What the service's consumers did with these events, as long as their inboxes remember.
    fn handled<'a>(&'a self, _events: &'a [Uuid]) -> InspectFuture<'a, Vec<HandledRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Requests at the HTTP edge that were answered, by the key that the caller chose (`Idempotency-Key`).
    fn requests<'a>(&'a self, _key: &'a str) -> InspectFuture<'a, Vec<RequestRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// How the attempts at these parked messages went, each named as in [`ParkedRow::what`].
    fn failed_attempts<'a>(&'a self, _parked: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// The former name of [`failed_attempts`](Self::failed_attempts).
    #[deprecated(note = "is called `failed_attempts`")]
    fn setbacks<'a>(&'a self, parked: &'a [String]) -> Asked<'a, Vec<FailedAttemptsRow>> {
        self.failed_attempts(parked)
    }
    /// The same of those that are parked no more, because one attempt succeeded or a person discarded them.
    fn recovered<'a>(&'a self, _what: &'a [String]) -> InspectFuture<'a, Vec<FailedAttemptsRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Acts of people, the latest first.
    fn audit(&self, most: u32) -> InspectFuture<'_, Vec<AuditRow>>;
    /// Those that a filter chooses, the latest first, at most `most`.
    fn audit_of<'a>(&'a self, filter: &'a AuditFilter, most: u32) -> InspectFuture<'a, Vec<AuditRow>> {
        Box::pin(async move {
            let rows = self.audit(u32::MAX).await?;
            Ok(rows.into_iter().filter(|row| filter.has(row)).take(most as usize).collect())
        })
    }
    /// Sagas, the longest unchanged first, at most `most`.
    fn sagas<'a>(&'a self, filter: &'a SagaFilter, most: u32) -> InspectFuture<'a, Vec<SagaRow>>;
    /// Sagas, the one that changed last first, at most `most`.
    fn latest_sagas<'a>(&'a self, filter: &'a SagaFilter, most: u32) -> InspectFuture<'a, Vec<SagaRow>> {
        Box::pin(async move { Ok(latest(self.sagas(filter, u32::MAX).await?, most)) })
    }
    /// The ids of sagas from `first` to `last`, in order, at most `most`: what an id's beginning may mean.
    fn saga_ids(&self, first: Uuid, last: Uuid, most: u32) -> InspectFuture<'_, Vec<Uuid>>;
    /// One saga; none where it is not there, or only its tombstone.
    fn saga(&self, id: Uuid) -> InspectFuture<'_, Option<Stored>>;
    /// The history of a saga from its beginning.
    fn saga_log(&self, id: Uuid) -> InspectFuture<'_, Vec<LogRow>>;
    /// The definitions that processes of the service said they have code for, by name and version.
    fn saga_definitions(&self) -> InspectFuture<'_, Vec<Outline>>;
    /// Asks for an act on a saga, and returns its number: a coordinator of the service deals with it, at
    /// once when one is at work. Refuses an empty actor or reason, and an instance that is not there.
    fn ask_deed<'a>(&'a self, act: &'a Act, saga: Uuid, deed: &'a SagaAction) -> InspectFuture<'a, i64>;
    /// Acts on a saga that were asked for, and that no coordinator has dealt with, the oldest first.
    fn open_deeds(&self, saga: Uuid) -> InspectFuture<'_, Vec<OpenAction>>;
    /// What came of an act; none as long as no coordinator has dealt with it.
    fn deed_outcome(&self, id: i64) -> InspectFuture<'_, Option<ActionOutcome>>;
    /// What processes wrote down of themselves ([`Store::keep_settings`](crate::Store::keep_settings)) under names that begin
    /// so: [`RetryLimits`] and [`LeaderProcess`] make sense of it.
    fn settings<'a>(&'a self, _prefix: &'a str) -> InspectFuture<'a, Vec<(String, i64)>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// The processes that publish outbox tables that malote did not make, or did so last, by table.
    fn table_relays(&self) -> InspectFuture<'_, Vec<TableRelay>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }
    /// Looks for what is wrong with the database, its settings and malote's tables in it.
    fn doctor(&self) -> InspectFuture<'_, Vec<Finding>>;

    /// Puts dead letters back: to their consumer's lanes, or to the outbox for those of a relay, in the
    /// order in which they were given up. A key that is held is let go with its dead letter in front.
    fn redrive<'a>(&'a self, act: &'a Act, filter: &'a Filter, how: Redrive) -> InspectFuture<'a, Acted>;
    /// Gives dead letters up for good. A key that was held for one goes on.
    fn discard<'a>(&'a self, act: &'a Act, filter: &'a Filter, dry: bool) -> InspectFuture<'a, Acted>;
    /// Makes the next attempt at parked messages due now.
    fn retry_now<'a>(&'a self, act: &'a Act, filter: &'a Filter, dry: bool) -> InspectFuture<'a, Acted>;
    /// Sends rows again that the outbox still keeps, under their own ids.
    fn replay<'a>(&'a self, act: &'a Act, filter: &'a Filter, how: Replay) -> InspectFuture<'a, Acted>;
    /// Removes what is kept of a key in dead letters and parked messages: payload, headers, key, errors.
    fn erase<'a>(&'a self, act: &'a Act, key: &'a str, dry: bool) -> InspectFuture<'a, Acted>;
    /// Writes down, in a transaction of its own, what is not one act of this port: a clean-up by hand, which is many
    /// transactions. `name` is the act's, such as `prune`; `target` and `outcome` are words.
    fn note<'a>(&'a self, act: &'a Act, name: &'a str, target: &'a str, outcome: &'a str) -> InspectFuture<'a, ()>;
}

fn latest<T>(rows: Vec<T>, most: u32) -> Vec<T> {
    rows.into_iter().rev().take(most as usize).collect()
}

/// Who acts, and why. Both are written down; whether they may is not asked here, see [`Right`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Act {
    /// Such as a login name.
    pub actor: String,
    /// In their own words; not empty.
    pub reason: String,
}

impl Act {
    /// Refuses an act without a name or a reason: both are looked for in the audit one day.
    ///
    /// # Errors
    /// [`Class::Final`], with what is lacking.
    pub fn check(&self, doing: &str) -> Result<(), StoreError> {
        let lacking = match (self.actor.trim().is_empty(), self.reason.trim().is_empty()) {
            (true, _) => "who acts",
            (_, true) => "a reason",
            _ => return Ok(()),
        };
        let source = format!("{lacking} is needed: it is written down").into();
        Err(StoreError { doing: doing.to_owned(), class: Class::Final, source })
    }
}

/// What a person, or a program for one, may do where access is divided up. No right includes another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Right {
    /// See states, counts, ids, keys and errors.
    View,
    /// See payloads and headers, too.
    ViewPayload,
    /// Redrive, discard, retry, replay; every [`SagaAction`] on a saga.
    Act,
    /// Erase, prune, migrate.
    Administer,
}

impl Right {
    /// All of them.
    pub const ALL: [Self; 4] = [Self::View, Self::ViewPayload, Self::Act, Self::Administer];

    /// Its name where people write and read it.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::View => "view",
            Self::ViewPayload => "payload",
            Self::Act => "act",
            Self::Administer => "administer",
        }
    }
}

/// Rows that people choose by [`Filter`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Rows {
    /// Events that were written.
    Outbox,
    /// Messages that failed and will be retried, and those that wait behind them.
    Parked,
    /// Messages that were given up.
    Dead,
}

/// By what people name rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Named {
    /// The ordering key.
    Key,
    /// The id of the event, or of its conversation.
    Event,
}

impl Rows {
    /// How the stores' statements name the two together.
    #[doc(hidden)]
    pub fn by(self, named: Named) -> &'static str {
        match (self, named) {
            (Self::Outbox, Named::Key) => "outbox key",
            (Self::Outbox, Named::Event) => "outbox event",
            (Self::Parked, Named::Key) => "parked key",
            (Self::Parked, Named::Event) => "parked event",
            (Self::Dead, Named::Key) => "dead key",
            (Self::Dead, Named::Event) => "dead event",
        }
    }
}

/// Chooses rows; what is not given chooses all. All that is given has to hold.
#[derive(Clone, Debug, Default)]
pub struct Filter {
    /// Dead letters by their number.
    pub ids: Option<Vec<i64>>,
    /// `consumer NAME` or `relay NAME`; for parked messages the consumer's name alone.
    pub by: Option<String>,
    /// Event type.
    pub kind: Option<String>,
    /// Topic.
    pub topic: Option<String>,
    /// Ordering key.
    pub key: Option<String>,
    /// Class of the last failure, by its name.
    pub class: Option<String>,
    /// Event id, or correlation id.
    pub event: Option<String>,
    /// Written, parked or given up at or after this time.
    pub since: Option<DateTime<Utc>>,
    /// Before this time.
    pub until: Option<DateTime<Utc>>,
    /// Of outbox rows: only those that are not published yet.
    pub pending: bool,
}

/// The attribute of an envelope that is meant for one consumer only.
pub const ONLY_FOR: &str = "maloteonlyfor";
