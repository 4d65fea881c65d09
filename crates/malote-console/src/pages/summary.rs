//! Counts the failures of all services, by cause. Each figure is exact, or knows that it is a lower bound.

use super::{
    Console,
    live::{self, Rows, Unreachable},
};
use crate::operate::{
    failures::{self, Failure, FailureCount, FailureKind, Group},
    keys::{SagaNames, saga_of_lane},
    text::count,
};
use futures::future::join;
use malote::{
    StoreError,
    inspect::{Filter, Inspect, Status},
};
use malote_core::internal::operator::Operator;
use std::{collections::HashMap, fmt, iter::Sum};

/// The distinct error texts that are read from one service.
const MAX_REASONS: u32 = 5_000;
const KINDS: [FailureKind; 3] = [FailureKind::GivenUp, FailureKind::Stuck, FailureKind::Retried];

/// A count, which displays as `12+` if it is a lower bound.
#[derive(Clone, Copy, Debug)]
pub struct Figure {
    pub count: u64,
    pub is_exact: bool,
}

impl Figure {
    /// A count of [`Status`], which stops at a limit.
    pub fn capped(count: u64) -> Self {
        Self { count, is_exact: count < Status::COUNTED }
    }

    /// `1 saga`, `at least 200 sagas`.
    pub fn of(self, noun: &str) -> String {
        format!("{}{}", if self.is_exact { "" } else { "at least " }, count(self.count, noun))
    }
}

impl fmt::Display for Figure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.is_exact, self.count) {
            (true, count) => write!(f, "{count}"),
            (false, 0) => f.write_str("?"),
            (false, count) => write!(f, "{count}+"),
        }
    }
}

impl Sum for Figure {
    fn sum<I: Iterator<Item = Self>>(figures: I) -> Self {
        figures.fold(Self::capped(0), |a, b| Self { count: a.count + b.count, is_exact: a.is_exact && b.is_exact })
    }
}

/// A service, kind, consumer, type and class: the database counts these exactly, however many error texts they have.
type Bucket = (String, FailureKind, Option<String>, String, bool, Option<String>);

fn bucket(group: &Group) -> Bucket {
    (group.service.clone(), group.stands, group.by.clone(), group.what.clone(), group.has_type, group.class.clone())
}

#[derive(Debug, Default)]
pub struct Summary {
    pub groups: Vec<Group>,
    /// The sagas of the groups' samples.
    pub(super) names: SagaNames,
    /// The failures in each bucket whose error text was not read.
    ungrouped: HashMap<Bucket, u64>,
    /// Where the counting stopped at a limit.
    capped: Vec<(String, FailureKind)>,
}

/// Reads the summary, and a sample of rows. The sample stands in where a service cannot be summarised.
pub(super) async fn read(console: &Console) -> (Summary, Vec<Rows>, Unreachable) {
    let counted = live::each(console, |name, store| Box::pin(count_failures(name, store)));
    let ((counted, _), (rows, unreachable)) = join(counted, live::rows(console, live::MAX_ROWS)).await;
    let counted: HashMap<_, _> = counted.into_iter().flatten().collect();
    let mut summary = Summary::new(&counted, &rows);
    let sagas = summary.groups.iter().flat_map(|group| &group.lanes).filter_map(|lane| saga_of_lane(lane)).collect();
    summary.names = super::names::read(console, sagas, &unreachable).await;
    (summary, rows, unreachable)
}

async fn count_failures(name: &str, store: &dyn Inspect) -> Result<Option<(String, Vec<FailureCount>)>, StoreError> {
    let Some(operator) = Operator::of(store) else { return Ok(None) };
    Ok(Some((name.to_owned(), count_matching(operator, None, &Filter::default(), MAX_REASONS).await?)))
}

/// Counts failures by error text; optionally only those of one kind.
///
/// # Errors
/// When the store fails.
pub async fn count_matching(
    operator: Operator<'_>,
    kind: Option<FailureKind>,
    filter: &Filter,
    max_reasons: u32,
) -> Result<Vec<FailureCount>, StoreError> {
    let kind = kind.map(|kind| match kind {
        FailureKind::GivenUp => "dead",
        FailureKind::Stuck => "stuck",
        FailureKind::Retried => "parked",
    });
    let query = operator.filtered("summarize_failures", filter, Status::COUNTED as u32 + 1).await?;
    operator.fetch("counting failures", query.bind(max_reasons).bind(kind)).await
}

impl Summary {
    /// Groups the counts of each service.
    pub fn of(counted: &HashMap<String, Vec<FailureCount>>) -> Self {
        Self::new(counted, &[])
    }

    fn new(counted: &HashMap<String, Vec<FailureCount>>, samples: &[Rows]) -> Self {
        let (mut summary, mut all) = (Self::default(), Vec::<Failure<'_>>::new());
        for (service, rows) in counted {
            all.extend(rows.iter().flat_map(|row| row.failures(service)));
            for row in rows {
                let bucket =
                    (service.clone(), row.kind, row.by.clone(), row.what.clone(), row.has_type, row.class.clone());
                let rest = summary.ungrouped.entry(bucket).or_insert(row.total);
                *rest = rest.saturating_sub(row.count);
            }
            let buckets = || rows.iter().filter(|row| row.is_first);
            let is_capped = |kind: &FailureKind| {
                buckets().count() >= MAX_REASONS as usize
                    || buckets().filter(|row| row.kind == *kind).map(|row| row.total).sum::<u64>() > Status::COUNTED
            };
            summary.capped.extend(KINDS.into_iter().filter(is_capped).map(|kind| (service.clone(), kind)));
        }
        for Rows { name, dead, stuck, parked, .. } in samples.iter().filter(|of| !counted.contains_key(&of.name)) {
            all.extend(
                failures::dead(name, dead).chain(failures::stuck(name, stuck)).chain(failures::parked(name, parked)),
            );
            let read = KINDS.into_iter().zip([dead.len(), stuck.len(), parked.len()]);
            summary.capped.extend(
                read.filter(|(_, rows)| *rows >= live::MAX_ROWS as usize).map(|(kind, _)| (name.clone(), kind)),
            );
        }
        summary.ungrouped.retain(|_, rest| *rest > 0);
        Self { groups: failures::groups(all), ..summary }
    }

    /// Whether some failures are in no group.
    pub fn is_partial(&self) -> bool {
        !self.ungrouped.is_empty() || !self.capped.is_empty()
    }

    pub fn size(&self, group: &Group) -> Figure {
        let is_capped = self.capped.contains(&(group.service.clone(), group.stands));
        Figure { count: group.count, is_exact: !is_capped && !self.ungrouped.contains_key(&bucket(group)) }
    }

    /// The failures of one kind; optionally only in one service, or of some types.
    pub fn total(&self, kind: FailureKind, service: Option<&str>, types: Option<&[&str]>) -> Figure {
        let is_in = |name: &str, of: FailureKind| of == kind && service.is_none_or(|service| service == name);
        let grouped = self.groups.iter().map(|group| (&group.service, group.stands, &group.what, group.count));
        let ungrouped = self.ungrouped.iter().map(|((name, of, _, what, ..), rest)| (name, *of, what, *rest));
        let matching = grouped
            .chain(ungrouped)
            .filter(|(name, of, what, _)| is_in(name, *of) && types.is_none_or(|types| types.contains(&what.as_str())));
        let is_exact = !self.capped.iter().any(|(name, of)| is_in(name, *of));
        Figure { count: matching.map(|(.., count)| count).sum(), is_exact }
    }
}
