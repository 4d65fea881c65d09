//! Background work for the members of this process: heartbeats, delivery of committed records and assignments, and
//! polling for other processes' changes.
//!
//! On the write connection, the file's change counter counts only other connections' commits. It is polled a few times
//! per second while this process is alone, and otherwise every few milliseconds under load.

use super::{
    Builder, groups,
    member::Member,
    members::LocalMembers,
    writer::{LogTx, LogWriter},
};
use crate::{fsync::LastWrite, sql};
use malote_core::internal::log::{Assigned, MemberId};
use rusqlite::Connection;
use std::{
    collections::{HashMap, HashSet},
    error::Error,
    sync::Arc,
    time::{Duration, Instant},
};

/// The shortest poll interval.
const SHORTEST_POLL: Duration = Duration::from_millis(2);
const LONGEST_POLL: Duration = Duration::from_millis(100);
/// The same while no other process has been seen.
const POLL_WHEN_ALONE: Duration = Duration::from_millis(250);
/// The poll interval without members.
const IDLE_POLL: Duration = Duration::from_secs(60);

type Result<T> = std::result::Result<T, Box<dyn Error>>;

pub(super) struct Heartbeats {
    members: LocalMembers,
    partitions: u32,
    lease: Duration,
    handover: Duration,
    /// When the next heartbeat and poll are due.
    next_heartbeat: Instant,
    next_poll: Instant,
    poll_interval: Duration,
    /// The file's change counter and the groups' generations, as they were last seen.
    version: Option<(u32, i64)>,
    /// Before that counter was asked for.
    written: Option<LastWrite>,
    generations: HashMap<i64, i64>,
    /// When another process last changed something.
    others: Option<Instant>,
}

impl Heartbeats {
    pub(super) fn new(settings: &Builder, members: &LocalMembers) -> Self {
        let now = Instant::now();
        Self {
            members: members.clone(),
            partitions: settings.partitions,
            lease: settings.lease,
            handover: settings.handover,
            next_heartbeat: now,
            next_poll: now,
            poll_interval: LONGEST_POLL,
            version: None,
            written: None,
            generations: HashMap::new(),
            others: None,
        }
    }

    /// How long nothing is to be done, if nothing comes.
    pub(super) fn pause(&self) -> Duration {
        if self.members.list().is_empty() {
            return IDLE_POLL;
        }
        self.next_poll.min(self.next_heartbeat).saturating_duration_since(Instant::now())
    }

    /// After a commit, or a pause.
    pub(super) fn tick(&mut self, writer: &mut LogWriter) {
        let members = self.members.list();
        if members.is_empty() {
            writer.changed = Default::default();
            return;
        }
        let done = self.tick_members(&members, writer);
        if let Err(error) = done {
            members.iter().for_each(|member| member.fail(&*error));
            (self.version, self.written, self.next_poll) = (None, None, Instant::now() + LONGEST_POLL);
        }
        self.members.wake_reader(&members);
    }

    fn tick_members(&mut self, members: &[Arc<Member>], writer: &mut LogWriter) -> Result<()> {
        if writer.reader.has_ended() {
            return Err("the log's reader has stopped".into());
        }
        self.notify_members(members, writer)?;
        if Instant::now() >= self.next_heartbeat {
            self.next_heartbeat = Instant::now() + self.lease / 3;
            self.renew(members, writer)?;
        }
        if Instant::now() >= self.next_poll {
            self.poll(members, writer)?;
        }
        self.hand_over(members, writer)?;
        self.notify_members(members, writer)
    }

    /// Whether members of another process are sending heartbeats.
    fn has_other_processes(&self) -> bool {
        self.others.is_some_and(|others| others.elapsed() < self.lease)
    }

    /// Delivers appended records and changed assignments to the members.
    fn notify_members(&mut self, members: &[Arc<Member>], writer: &mut LogWriter) -> Result<()> {
        let changed = std::mem::take(&mut writer.changed);
        if !changed.appended.is_empty() {
            members.iter().for_each(|member| member.offer(&changed.appended));
            // an answer may come from elsewhere
            if self.has_other_processes() {
                self.poll_interval = SHORTEST_POLL;
                self.next_poll = self.next_poll.min(Instant::now() + self.poll_interval);
            }
        }
        if changed.groups.is_empty() { Ok(()) } else { assign(members, &changed.groups, writer.connection()?) }
    }

    /// Sends heartbeats. A member that has expired rejoins.
    fn renew(&self, members: &[Arc<Member>], writer: &mut LogWriter) -> Result<()> {
        let joined = |member: &Arc<Member>| Some((member.clone(), member.state().who?));
        let joined: Vec<(Arc<Member>, MemberId)> = members.iter().filter_map(joined).collect();
        let (who, lease) = (joined.iter().map(|(_, who)| *who).collect::<Vec<_>>(), self.lease);
        let (alive, groups) = groups::renew(writer.connection()?, &who, lease)?;
        if !groups.is_empty() {
            writer.now(move |log| groups::expire_members(log, &groups))?;
        }
        for (member, _) in joined.into_iter().filter(|(_, who)| !alive.contains(&who.member)) {
            tracing::warn!(group = member.group, "this member's session expired; rejoining the group");
            let (again, partitions) = (member.clone(), self.partitions);
            let join = move |log: &mut LogTx<'_>| groups::join(log, &again.group, &again.topics, partitions, lease);
            let joined = writer.now(join)?;
            let mut state = member.state();
            // under an earlier release, a new group may begin with the epochs of the old one
            state.assign(Vec::new());
            if state.who.is_some() {
                state.who = Some(joined);
                continue;
            }
            drop(state);
            // it has left meanwhile
            writer.now(move |log| groups::leave(log, joined))?;
        }
        Ok(())
    }

    /// Polls for other processes' commits.
    fn poll(&mut self, members: &[Arc<Member>], writer: &mut LogWriter) -> Result<()> {
        let written = writer.wal.last_write();
        let version = if written.is_some_and(|write| write.is_still(self.written)) {
            self.version
        } else {
            self.written = written;
            Some(writer.version()?)
        };
        let connection = writer.connection()?;
        let mut has_news = false;
        if std::mem::replace(&mut self.version, version) != version {
            self.others = Some(Instant::now());
            let generations = pairs(connection, sql::embedded("list_generations"))?;
            let is_other = |(group, generation): &(&i64, &i64)| self.generations.get(*group) != Some(generation);
            let groups: HashSet<i64> = generations.iter().filter(is_other).map(|(group, _)| *group).collect();
            assign(members, &groups, connection)?;
            self.generations = generations;
            let ends = pairs(connection, sql::embedded("list_end_offsets"))?;
            for member in members {
                has_news |= member.state().update_end_offsets(&ends);
            }
        }
        let longest = if self.has_other_processes() { LONGEST_POLL } else { POLL_WHEN_ALONE };
        self.poll_interval = if has_news { SHORTEST_POLL } else { self.poll_interval.mul_f64(1.5).min(longest) };
        self.next_poll = Instant::now() + self.poll_interval;
        Ok(())
    }

    /// Transfers partitions that are assigned to another member, once none of their records is being handled.
    fn hand_over(&self, members: &[Arc<Member>], writer: &mut LogWriter) -> Result<()> {
        for member in members {
            let (who, free) = {
                let state = member.state();
                (state.who, state.ready_to_transfer(self.handover))
            };
            if let Some(who) = who.filter(|_| !free.is_empty()) {
                writer.now(move |log| groups::hand_over(log, who, &free))?;
            }
        }
        Ok(())
    }
}

/// Takes in the assignments of members of these groups.
fn assign(members: &[Arc<Member>], groups: &HashSet<i64>, connection: &Connection) -> Result<()> {
    for member in members {
        let Some(who) = member.state().who.filter(|who| groups.contains(&who.group)) else { continue };
        let mut statement = connection.prepare_cached(sql::embedded("list_owned_partitions"))?;
        let rows = statement.query_map([who.group, who.member], |row| {
            Ok(Assigned {
                partition: row.get(0)?,
                topic: row.get(1)?,
                number: row.get(2)?,
                next: row.get(3)?,
                epoch: row.get(4)?,
                leaving: row.get(5)?,
            })
        })?;
        let assigned = rows.collect::<rusqlite::Result<Vec<_>>>()?;
        member.state().assign(assigned);
        member.changed.notify_one();
    }
    Ok(())
}

fn pairs(connection: &Connection, sql: &str) -> rusqlite::Result<HashMap<i64, i64>> {
    connection.prepare_cached(sql)?.query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?.collect()
}
