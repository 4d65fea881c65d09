//! Reads both sides of a rule at the same time.

use super::{Difference, Rule};
use crate::operate::verify::Period;
use futures::future::try_join;
use malote_core::{
    BoxFuture,
    internal::reconcile::{Join, Layout, Rows, Selection},
};
use std::{
    collections::{HashMap, HashSet},
    sync::{Mutex, PoisonError},
    time::Duration,
};
use tokio::time::{Instant, sleep};

const REPLICA_POLL: Duration = Duration::from_millis(500);
/// A quiet primary may flush half a record, and the rest only with its next periodic write.
const MIN_REPLICA_WAIT: Duration = Duration::from_secs(60);

pub(super) struct Queries<'q> {
    rule: &'q Rule,
    pub layout: Layout,
    pub uses_replicas: bool,
}

impl<'q> Queries<'q> {
    pub async fn describe(rule: &'q Rule) -> Result<Self, String> {
        let describe = |index: usize| {
            let side = &rule.sides[index];
            within(rule, index, Server::Primary, side.primary.describe(&side.query, rule.timeout))
        };
        Ok(Self {
            rule,
            uses_replicas: true,
            layout: Layout::new(rule, try_join(describe(0), describe(1)).await?.into())?,
        })
    }

    fn selection(&self, side: usize) -> Selection<'_> {
        let (columns, values) = (&self.layout.columns[side], &self.layout.values[side]);
        Selection {
            query: &self.rule.sides[side].query,
            columns,
            values,
            period: None,
            keys: None,
            timeout: self.rule.timeout,
        }
    }

    /// Waits until the replicas have the primaries' commits so far. Returns a note for each whose lag is unknown.
    pub async fn await_replicas(&self) -> Result<Vec<String>, String> {
        let (rule, timeout, mut notes) = (self.rule, self.rule.timeout, Vec::new());
        for (index, side) in rule.sides.iter().enumerate() {
            let Some(replica) = &side.replica else { continue };
            let written = || within(rule, index, Server::Primary, side.primary.log_position(false, timeout));
            let (before, started, service) = (written().await?, Instant::now(), &side.service);
            loop {
                let replayed = within(rule, index, Server::Replica, replica.log_position(true, timeout)).await?;
                let Some((replayed, before)) = replayed.zip(before.as_ref()) else {
                    notes.push(format!("{service}: the replica's lag is unknown; later changes are not checked."));
                    break;
                };
                if replayed.offset >= before.offset {
                    // a standby is never ahead of its own primary
                    match written().await? {
                        Some(now) if replayed.offset <= now.offset && replayed.database == now.database => break,
                        _ => return Err(format!("the replica of {service} follows another server or database")),
                    }
                }
                let limit = timeout.max(MIN_REPLICA_WAIT);
                if started.elapsed() >= limit {
                    return Err(format!("the replica of {service} has not caught up within {limit:?}"));
                }
                sleep(REPLICA_POLL).await;
            }
        }
        Ok(notes)
    }

    /// The first read, on the replicas if there are any. `on_key` gets the key of each row.
    pub async fn join(&self, period: Period, mut on_key: impl FnMut(&str) + Send) -> Result<Join, String> {
        let mut join = Join::new(Box::new(tempfile::spooled_tempfile(0)));
        let add = Mutex::new(|side, key: Option<&str>, values: &[Option<&str>]| {
            let key = key.ok_or("a key is NULL; exclude such rows with WHERE")?;
            on_key(key);
            join.add(&self.layout, side, key, values)
        });
        try_join(self.scan(0, period, &add), self.scan(1, period, &add)).await?;
        Ok(join)
    }

    async fn scan(
        &self,
        index: usize,
        period: Period,
        add: &Mutex<impl FnMut(usize, Option<&str>, &[Option<&str>]) -> Result<(), String> + Send>,
    ) -> Result<(), String> {
        let mut add = |key: Option<&str>, values: &[Option<&str>]| {
            add.lock().unwrap_or_else(PoisonError::into_inner)(index, key, values)
        };
        let period = self.layout.times[index].filter(|_| period != Period::default()).map(|column| (column, period));
        let (side, selection) = (&self.rule.sides[index], Selection { period, ..self.selection(index) });
        let (server, source) = match &side.replica {
            Some(replica) if self.uses_replicas => (Server::Replica, replica),
            _ => (Server::Primary, &side.primary),
        };
        within(self.rule, index, server, source.read(selection, &mut add)).await
    }

    /// Reads keys on the primaries, and returns those that agree or differ. No period applies: a counterpart may lie outside it.
    pub async fn compare(&self, keys: &[String]) -> Result<HashMap<String, Option<Difference>>, String> {
        let (mut left, mut right) = try_join(self.rows(0, keys, None), self.rows(1, keys, None)).await?;
        let found = keys.iter().filter_map(|key| {
            let rows = [left.remove(key), right.remove(key)];
            let has_both = rows.iter().all(Option::is_some);
            let difference = Rows::compare(self.rule, &self.layout, key, rows.map(Option::unwrap_or_default));
            (has_both || difference.is_some()).then(|| (key.clone(), difference))
        });
        Ok(found.collect())
    }

    /// The keys that have a row outside the period, on either side.
    pub async fn outside(&self, keys: &[String], period: Period) -> Result<HashSet<String>, String> {
        let side = async |index| {
            // in this order, a row that changes in between counts as outside
            let (all, inside) = (self.rows(index, keys, None).await?, self.rows(index, keys, Some(period)).await?);
            let outside =
                all.into_iter().filter(|(key, rows)| inside.get(key).is_none_or(|it| it.count() < rows.count()));
            Ok::<_, String>(Vec::from_iter(outside.map(|(key, _)| key)))
        };
        let (left, right) = try_join(side(0), side(1)).await?;
        Ok(left.into_iter().chain(right).collect())
    }

    async fn rows(
        &self,
        index: usize,
        keys: &[String],
        period: Option<Period>,
    ) -> Result<HashMap<String, Rows>, String> {
        let mut found = HashMap::<String, Rows>::new();
        let mut add = |key: Option<&str>, values: &[Option<&str>]| {
            found.entry(key.unwrap_or_default().to_owned()).or_default().add(&self.layout, values);
            Ok(())
        };
        let read = self.rule.sides[index].primary.read(
            Selection { keys: Some(keys), period: self.layout.times[index].zip(period), ..self.selection(index) },
            &mut add,
        );
        within(self.rule, index, Server::Primary, read).await?;
        Ok(found)
    }
}

enum Server {
    Primary,
    Replica,
}

async fn within<T>(
    rule: &Rule,
    side: usize,
    server: Server,
    read: BoxFuture<'_, Result<T, String>>,
) -> Result<T, String> {
    let (started, timeout) = (Instant::now(), rule.timeout);
    let why = match tokio::time::timeout(timeout, read).await {
        Ok(Ok(value)) => return Ok(value),
        Ok(Err(error)) if started.elapsed() < timeout => error,
        _ => format!("it exceeded the rule's timeout of {timeout:?}"),
    };
    let replica = if matches!(server, Server::Replica) { "the replica of " } else { "" };
    Err(format!("the {} query, on {replica}{}: {why}", ["left", "right"][side], rule.sides[side].service))
}
