//! Counts and reads the selected rows, a page at a time.
//!
//! A custom store has no [`Operator`]. Its dead letters, parked keys and sagas are read through [`Inspect`].

use super::{Action, Continuation, Id, Item, Request, Selection, continuation::Position};
use crate::operate::{keys::sagas_of_key, story::saga_reason};
use chrono::TimeDelta;
use malote::{
    Class, StoreError,
    inspect::{DeadRow, Filter, Inspect, OutboxRow, ParkedRow},
    saga::Stored,
};
use malote_core::internal::{
    IncidentRow,
    operator::{BATCH, LaneId, Operator, Span},
};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Small batches still read this many rows, in case few of them match.
const MIN_PAGE: u32 = 100;

/// A batch of selected rows.
pub(super) enum Rows {
    Letters(Vec<DeadRow>),
    /// The first message of each key.
    Keys(Vec<ParkedRow>),
    Outbox(Vec<OutboxRow>),
    Incidents(Vec<IncidentRow>),
    Sagas(Vec<Stored>),
}

pub(super) struct Page {
    pub rows: Rows,
    /// Where the next page starts; `None` after the last.
    pub next: Option<Position>,
}

/// A row that the store returned; `None` if it does not match the rest of the selection.
type Candidate<T> = (Position, Option<T>);

impl Page {
    /// Takes up to `size` matching rows. `fetched` is the limit of the query.
    fn of<T>(candidates: Vec<Candidate<T>>, size: u32, fetched: u32, kind: fn(Vec<T>) -> Rows) -> Self {
        let (mut rows, mut next, is_full) = (Vec::new(), None, candidates.len() >= fetched as usize);
        for (position, row) in candidates {
            if row.is_some() && rows.len() == size as usize {
                return Self { rows: kind(rows), next };
            }
            rows.extend(row);
            next = Some(position);
        }
        Self { rows: kind(rows), next: next.filter(|_| is_full) }
    }
}

impl Rows {
    pub fn items(&self) -> Vec<Item> {
        match self {
            Self::Letters(rows) => rows.iter().map(Item::from).collect(),
            Self::Keys(rows) => rows.iter().map(Item::from).collect(),
            Self::Outbox(rows) => rows.iter().map(Item::from).collect(),
            Self::Incidents(rows) => rows.iter().map(Item::from).collect(),
            Self::Sagas(rows) => rows.iter().map(Item::from).collect(),
        }
    }
}

/// Returns those of these IDs that exist in a store.
///
/// # Errors
/// When the store fails.
pub async fn existing(store: &dyn Inspect, action: Action, ids: &[Id]) -> Result<BTreeSet<Id>, StoreError> {
    let mut found = BTreeSet::new();
    if !ids.is_empty() {
        let request = Request::new("", action, Selection { ids: ids.to_vec(), ..Selection::default() });
        let source = Source { store, request: &request };
        source.scan(Continuation::start(i64::MAX), |item| found.extend(item.id)).await?;
    }
    Ok(found)
}

pub(crate) async fn selects_any(store: &dyn Inspect, request: &Request) -> Result<bool, StoreError> {
    let source = Source { store, request };
    Ok(source.count(&source.start().await?).await? > 0)
}

/// The rows that a request selects in a store.
#[derive(Clone, Copy)]
pub(super) struct Source<'a> {
    pub store: &'a dyn Inspect,
    pub request: &'a Request,
}

impl<'a> Source<'a> {
    /// A discard or a replay cannot be undone, so its key does not extend to sagas: customer 42 is not order 42.
    fn scoped(self) -> Option<Operator<'a>> {
        let is_exact = matches!(self.request.action, Action::Discard | Action::Replay);
        if is_exact { Operator::of(self.store) } else { self.with_sagas() }
    }

    pub fn with_sagas(self) -> Option<Operator<'a>> {
        Some(Operator::of(self.store)?.with_sagas(&self.request.select.saga_names))
    }

    /// Counts the rows that a list shows for the key, but that a discard or a replay does not select.
    pub async fn count_excluded(self) -> Result<u64, StoreError> {
        let filter = self.request.select.filter();
        let Some((listed, selected)) = self.with_sagas().zip(self.scoped()).filter(|_| filter.key.is_some()) else {
            return Ok(0);
        };
        let mut counts = Vec::new();
        for operator in [listed, selected] {
            counts.push(match self.request.action {
                Action::Discard => operator.count_dead(&filter, Span::ALL).await?.count,
                Action::Replay => operator.count_replayable(&filter, Span::ALL).await?.count,
                _ => 0,
            });
        }
        Ok(counts[0].saturating_sub(counts[1]))
    }

    pub fn operator(self) -> Result<Operator<'a>, StoreError> {
        self.scoped().ok_or_else(|| StoreError {
            doing: self.request.action.name().into(),
            class: Class::Final,
            source: "this store does not support the action".into(),
        })
    }

    /// Fixes the upper bound, unless the request has one.
    pub async fn start(self) -> Result<Continuation, StoreError> {
        if let Some(from) = &self.request.continuation {
            return Ok(from.clone());
        }
        let all = Filter::default();
        Ok(Continuation::start(match (self.request.action, self.scoped()) {
            (Action::Redrive | Action::Discard, _) => {
                self.store.latest_dead(&all, 1).await?.pop().map_or(0, |row| row.id)
            }
            (Action::Replay, _) => self.store.newest(&all, 1).await?.pop().map_or(0, |row| row.seq),
            (Action::Resolve, Some(operator)) => operator.count_incidents(Span::ALL).await?.last,
            (_, Some(operator)) => operator.now().await?.timestamp_micros(),
            (_, None) => i64::MAX,
        }))
    }

    /// Counts the rows in the database if it can apply the whole selection, or else by reading them.
    pub async fn count(self, from: &Continuation) -> Result<u64, StoreError> {
        let Request { action, select, .. } = self.request;
        let is_plain = select.cause.is_none() && select.ids.is_empty() && !select.untyped;
        match (action, self.scoped().filter(|_| is_plain)) {
            (Action::Redrive | Action::Discard, Some(operator)) => {
                Ok(operator.count_dead(&select.filter(), from.span()).await?.count)
            }
            (Action::Replay, Some(operator)) => {
                Ok(operator.count_replayable(&select.filter(), from.span()).await?.count)
            }
            (Action::Retry, Some(operator)) => operator.count_retryable(&self.key_filter(from), from.key()).await,
            (_, Some(operator)) if action.is_saga() && !select.is_named() => {
                operator.count_sagas(&select.saga_filter(), from.saga_span()).await
            }
            _ => {
                let mut count = 0;
                self.scan(from.clone(), |_| count += 1).await?;
                Ok(count)
            }
        }
    }

    async fn scan(self, mut from: Continuation, mut visit: impl FnMut(Item) + Send) -> Result<(), StoreError> {
        loop {
            let Page { rows, next } = self.page(&from, BATCH).await?;
            rows.items().into_iter().for_each(&mut visit);
            let Some(next) = next else { return Ok(()) };
            from.after = next;
        }
    }

    /// Reads up to `size` rows. A page may be empty without being the last.
    pub async fn page(self, from: &Continuation, size: u32) -> Result<Page, StoreError> {
        let limit = size.max(MIN_PAGE);
        Ok(match self.request.action {
            Action::Retry => Page::of(self.keys(from, limit).await?, size, limit, Rows::Keys),
            Action::Replay => Page::of(self.outbox(from, limit).await?, size, limit, Rows::Outbox),
            Action::Resolve => Page::of(self.incidents(from, limit).await?, size, limit, Rows::Incidents),
            action if action.is_saga() => Page::of(self.sagas(from, limit).await?, size, limit, Rows::Sagas),
            _ => Page::of(self.letters(from, limit).await?, size, limit, Rows::Letters),
        })
    }

    async fn letters(self, from: &Continuation, limit: u32) -> Result<Vec<Candidate<DeadRow>>, StoreError> {
        let (select, span) = (&self.request.select, from.span());
        let candidate =
            |position: i64, row: DeadRow| (Position::Number(position), matches_letter(select, &row).then_some(row));
        let Some(operator) = self.scoped() else {
            let rows = self.store.dead_above(&select.filter(), span.after, limit).await?;
            return Ok(rows.into_iter().filter(|row| row.id <= span.upto).map(|row| candidate(row.id, row)).collect());
        };
        let letters = operator.page_dead(&select.filter(), span, limit).await?;
        Ok(letters.into_iter().map(|letter| candidate(letter.position, letter.row)).collect())
    }

    /// The selected letters in `rest` that a newer parked message would overtake if only `batch` were redriven.
    pub async fn followers(self, batch: &[DeadRow], rest: &Continuation) -> Result<Vec<DeadRow>, StoreError> {
        let Some(operator) = self.scoped() else { return Ok(Vec::new()) };
        let ids: Vec<i64> = batch.iter().map(|row| row.id).collect();
        let mut rows = operator.followers(&self.request.select.filter(), rest.span(), &ids).await?;
        rows.retain(|row| matches_letter(&self.request.select, row));
        Ok(rows)
    }

    fn key_filter(self, from: &Continuation) -> Filter {
        let filter = self.request.select.parked_filter();
        // `until` is exclusive, and SQLite stores milliseconds
        let bound = from.time().and_then(|at| at.checked_add_signed(TimeDelta::milliseconds(1)));
        Filter { until: filter.until.into_iter().chain(bound).min(), ..filter }
    }

    async fn keys(self, from: &Continuation, limit: u32) -> Result<Vec<Candidate<ParkedRow>>, StoreError> {
        let (select, filter) = (&self.request.select, self.key_filter(from));
        let rows = match self.scoped() {
            Some(operator) => operator.page_retryable(&filter, from.key(), limit).await?,
            None => {
                let mut rows = self.store.parked(&filter, u32::MAX).await?;
                rows.retain(|row| row.due_at.is_some() && !row.held && Some(&LaneId::of(row)) > from.key());
                rows.sort_by_cached_key(LaneId::of);
                rows
            }
        };
        let candidate = |row: ParkedRow| {
            let matches = select.has_id(Item::from(&row).id)
                && select.has_cause(row.error.as_deref().unwrap_or_default())
                && (!select.untyped || row.kind.is_none());
            (Position::Key(LaneId::of(&row)), matches.then_some(row))
        };
        Ok(rows.into_iter().map(candidate).collect())
    }

    async fn outbox(self, from: &Continuation, limit: u32) -> Result<Vec<Candidate<OutboxRow>>, StoreError> {
        let rows = self.operator()?.page_outbox(&self.request.select.filter(), from.span(), limit).await?;
        Ok(rows.into_iter().map(|row| (Position::Number(row.seq), Some(row))).collect())
    }

    async fn incidents(self, from: &Continuation, limit: u32) -> Result<Vec<Candidate<IncidentRow>>, StoreError> {
        let select = &self.request.select;
        let rows = self.operator()?.page_incidents(from.span(), limit).await?;
        let candidate = |row: IncidentRow| {
            let matches = select.has_id(Some(Id::Number(row.id)))
                && select.kind.as_ref().is_none_or(|kind| *kind == row.incident.kind)
                && (select.topic.is_none() || select.topic == row.incident.topic)
                && select.since.is_none_or(|since| row.at >= since)
                && select.until.is_none_or(|until| row.at < until);
            (Position::Number(row.id), matches.then_some(row))
        };
        Ok(rows.into_iter().map(candidate).collect())
    }

    async fn sagas(self, from: &Continuation, limit: u32) -> Result<Vec<Candidate<Stored>>, StoreError> {
        let select = &self.request.select;
        let Some(operator) = self.scoped().filter(|_| !select.is_named()) else {
            return self.sagas_by_id(from, limit).await;
        };
        let sagas = operator.page_sagas(&select.saga_filter(), from.saga_span(), limit).await?;
        let candidates = sagas.into_iter().map(|saga| {
            let matches = select.has_cause(saga.row.reason.as_deref().unwrap_or_default());
            (Position::Saga(saga.row.id), matches.then_some(saga.instance))
        });
        Ok(candidates.collect())
    }

    async fn sagas_by_id(self, from: &Continuation, limit: u32) -> Result<Vec<Candidate<Stored>>, StoreError> {
        let select = &self.request.select;
        let mut ids: BTreeSet<Uuid> = select.ids.iter().copied().filter_map(Id::uuid).collect();
        if let Some(key) = &select.key {
            ids = sagas_of_key(self.store, key).await?.into_iter().collect();
            ids.retain(|id| select.has_id(Some(Id::Uuid(*id))));
        } else if ids.is_empty() {
            ids = self.store.sagas(&select.saga_filter(), u32::MAX).await?.into_iter().map(|row| row.id).collect();
        }
        ids.retain(|id| Some(*id) > from.saga());
        let mut candidates = Vec::new();
        for id in ids.into_iter().take(limit as usize) {
            let saga = self.store.saga(id).await?;
            candidates.push((Position::Saga(id), saga.filter(|saga| matches_saga(select, saga))));
        }
        Ok(candidates)
    }
}

fn matches_letter(select: &Selection, row: &DeadRow) -> bool {
    select.has_cause(&row.reason) && (!select.untyped || row.kind.is_none())
}

pub(crate) fn matches_saga(select: &Selection, saga: &Stored) -> bool {
    let is_at = |step: &String| saga.waiting().iter().any(|leg| leg.step == *step || leg.to_string() == *step);
    select.saga_filter().wanted().contains(&saga.status)
        && select.definition.as_ref().is_none_or(|definition| *definition == saga.definition)
        && select.version.is_none_or(|version| version == saga.version)
        && select.at_step.as_ref().is_none_or(is_at)
        && select.has_cause(&saga_reason(saga).unwrap_or_default())
}
