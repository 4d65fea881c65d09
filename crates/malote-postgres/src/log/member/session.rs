//! One membership in a group, and its statements. All of them are bound to one incarnation of the log.

use super::{Member, notification};
use crate::log::{call, database::Outdated};
use malote_core::{
    TransportError,
    internal::{
        Membership,
        log::{Assigned, Assignment},
    },
};
use sqlx::{Row, postgres::PgRow};
use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::task::JoinHandle;

/// A server that recovers from a crash can reuse transaction IDs, and a pooler can hide the crash. A complete poll finds
/// what the others have missed then.
const COMPLETE_POLL_INTERVAL: Duration = Duration::from_secs(60);

pub(super) struct Session {
    pub(super) member: Arc<Member>,
    id: i64,
    pub(super) incarnation: String,
    listener: Option<JoinHandle<()>>,
    /// The snapshot of the last poll. Without it, the next one is complete.
    pub(super) snapshot: Option<String>,
    last_complete_poll: Instant,
    /// Whether the last read left partitions unread.
    pub(super) has_backlog: bool,
    /// The end offsets that polls have returned. Unlike those of notifications, they are certain.
    pub(super) polled_ends: HashMap<i64, i64>,
}

/// The result of a poll.
struct Polled {
    snapshot: Option<String>,
    /// Whether `owned` has all the member's partitions, or only those with new records.
    is_complete: bool,
    has_expired_member: bool,
    /// Each with its end offset.
    owned: Vec<(Assigned, i64)>,
}

impl Session {
    /// Joins the group as member `id`, in place of an `earlier` membership.
    pub(super) async fn join(member: &Arc<Member>, id: i64, earlier: Option<i64>) -> Result<Self, TransportError> {
        let log = &member.log;
        log.ensure(&member.topics).await?;
        let catalog = log.catalog(&member.topics).await?;
        let who = log.join(&member.group, &catalog, id, earlier).await?;
        let mut shared = member.shared();
        (shared.state.who, shared.incarnation) = (Some(who), catalog.incarnation.clone());
        let channels = catalog.topics.values().map(|topic| topic.channel.clone()).collect();
        let listens = log.database.server().listening().is_some() && !member.topics.is_empty();
        let listener = listens.then(|| tokio::spawn(notification::listen(member.clone(), id, channels)));
        Ok(Self {
            member: member.clone(),
            id,
            incarnation: catalog.incarnation,
            listener,
            snapshot: None,
            has_backlog: false,
            polled_ends: HashMap::new(),
            last_complete_poll: Instant::now(),
        })
    }

    /// Commits offsets without the cost of a poll, if notifications keep the member informed. Returns whether that sufficed.
    pub(super) async fn commit(&self) -> Result<bool, TransportError> {
        let database = &self.member.log.database;
        let (commits, query) = {
            let shared = self.member.shared();
            let suffices = shared.is_listening && !shared.needs_poll && self.snapshot.is_some();
            let Some(who) = shared.state.who.filter(|_| suffices && !database.server().behind_pooler) else {
                return Ok(false);
            };
            let commits = shared.uncommitted();
            let column = |of: fn(&(Assignment, i64)) -> i64| Vec::from_iter(commits.iter().map(of));
            let query = database.sql.commit_offsets.query().bind(&self.incarnation).bind(who.group).bind(self.id);
            let query = query.bind(column(|c| c.0.partition)).bind(column(|c| c.0.epoch)).bind(column(|c| c.1));
            (commits, query.bind(shared.state.tracked))
        };
        let is_complete = database.control_query("committing offsets", query, |_| Ok(())).await?.len() == commits.len();
        if is_complete {
            self.member.shared().mark_committed(&commits);
        }
        Ok(is_complete)
    }

    /// Commits offsets, renews the lease if `renews`, and takes in assignments and end offsets. Returns whether there
    /// are new records.
    pub(super) async fn poll(&mut self, renews: bool) -> Result<bool, TransportError> {
        let (member, log) = (&self.member, &self.member.log);
        let (commits, tracked) = {
            let mut shared = member.shared();
            shared.needs_poll = false;
            (shared.uncommitted(), shared.state.tracked)
        };
        let array = |of: fn(&(Assignment, i64)) -> i64| call::array(commits.iter().map(of).map(Some));
        let lease = if renews { log.settings.lease_millis().to_string() } else { "NULL".into() };
        let (partitions, epochs, offsets) = (array(|c| c.0.partition), array(|c| c.0.epoch), array(|c| c.1));
        let since = self.snapshot.take().filter(|_| self.last_complete_poll.elapsed() < COMPLETE_POLL_INTERVAL);
        let since = since.map_or("NULL".into(), |snapshot| format!("'{snapshot}'"));
        // a snapshot is a list of numbers; the incarnation is a number and a relative path
        let arguments = format!(
            "{since}, '{}', {}, {lease}, {partitions}, {epochs}, {offsets}, {tracked}",
            self.incarnation, self.id
        );
        let polling = async {
            let rows = log.database.simple_query(log.database.sql.poll.with(&[("{arguments}", &arguments)])).await?;
            polled(&rows)
        };
        let doing = format!("polling the log for group {:?}", member.group);
        let Some(Polled { snapshot, is_complete, has_expired_member, owned }) =
            log.database.run(&doing, polling).await?
        else {
            return Err(TransportError::transient(doing, Outdated("this member's session has expired".into())));
        };
        self.snapshot = snapshot;
        let has_news = {
            let mut shared = member.shared();
            shared.mark_committed(&commits);
            let ends: Vec<_> = owned.iter().map(|(a, end)| (a.partition, *end)).collect();
            self.polled_ends.extend(ends.iter().copied());
            if is_complete {
                self.last_complete_poll = Instant::now();
                let held: HashSet<_> = owned.iter().map(|(a, _)| (a.partition, a.epoch)).collect();
                shared.offsets.retain(|at, _| held.contains(&(at.partition, at.epoch)));
                shared.state.assign(owned.into_iter().map(|(assigned, _)| assigned).collect());
            }
            let was_joined = std::mem::replace(&mut shared.membership, Membership::Joined) == Membership::Joined;
            if is_complete || !was_joined || !shared.state.unstarted().is_empty() {
                member.changed.notify_one();
            }
            shared.learn_ends(ends)
        };
        if has_expired_member {
            log.remove_members(self.id, false).await?;
            member.shared().needs_poll = true;
        }
        Ok(has_news)
    }

    /// Gives up the partitions that are ready for it, after committing their offsets.
    pub(super) async fn hand_over(&mut self) -> Result<(), TransportError> {
        let log = self.member.log.clone();
        let free = self.member.shared().state.ready_to_transfer(log.settings.handover);
        if !free.is_empty() {
            self.poll(false).await?;
            log.hand_over(self.id, &free).await?;
            self.poll(false).await?;
        }
        Ok(())
    }

    /// Commits the last offsets, and leaves the group.
    pub(super) async fn leave(mut self) -> Result<(), TransportError> {
        if self.member.shared().has_uncommitted() {
            self.poll(false).await?;
        }
        self.member.log.remove_members(self.id, true).await
    }
}

impl Drop for Session {
    /// Forgets everything that the member knew under it.
    fn drop(&mut self) {
        self.listener.iter().for_each(JoinHandle::abort);
        let mut shared = self.member.shared();
        shared.state.assign(Vec::new());
        (shared.state.who, shared.is_listening) = (None, false);
        shared.offsets.clear();
        shared.ends.clear();
    }
}

/// Decodes the rows of `poll`. There are none if the membership has ended.
fn polled(rows: &[PgRow]) -> Result<Option<Polled>, sqlx::Error> {
    let Some(first) = rows.first() else { return Ok(None) };
    Ok(Some(Polled {
        snapshot: first.try_get("snapshot")?,
        is_complete: first.try_get("is_complete")?,
        has_expired_member: first.try_get("has_expired_member")?,
        owned: rows.iter().filter_map(|row| assigned(row).transpose()).collect::<Result<_, _>>()?,
    }))
}

/// Decodes a row of `poll`: a partition, and its end offset.
fn assigned(row: &PgRow) -> Result<Option<(Assigned, i64)>, sqlx::Error> {
    let Some(partition) = row.try_get("partition")? else { return Ok(None) };
    let (topic, number, next) = (row.try_get("topic")?, row.try_get("number")?, row.try_get("next")?);
    let (epoch, leaving) = (row.try_get("epoch")?, row.try_get("is_leaving")?);
    Ok(Some((Assigned { partition, topic, number, next, epoch, leaving }, row.try_get("until")?)))
}
