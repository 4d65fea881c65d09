//! Consumer groups: membership, assignments and committed offsets.
//!
//! [`Group`] decides. Everything here runs in the writer's transaction, so it sees and leaves whole states only.

use super::{append, writer::LogTx};
use crate::sql;
use malote_core::{
    PartitionBacklog, PartitionLag,
    internal::{
        self,
        log::{Assignment, Group, MemberId, Share},
    },
};
use rusqlite::{Connection, OptionalExtension};
use serde_json::Value;
use std::{
    collections::HashSet,
    time::{Duration, UNIX_EPOCH},
};

fn millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_millis()).unwrap_or(i64::MAX / 4).min(i64::MAX / 4)
}

/// Adds a member to a group, and assigns it unowned partitions.
pub(super) fn join(
    log: &mut LogTx<'_>,
    name: &str,
    topics: &[String],
    partitions: u32,
    lease: Duration,
) -> rusqlite::Result<MemberId> {
    let group = match find(log, name)? {
        Some(group) => group,
        None => {
            log.run(sql::embedded("create_group"), [name])?;
            log.connection.last_insert_rowid()
        }
    };
    log.run(sql::embedded("join_group"), (group, millis(lease)))?;
    let member = log.connection.last_insert_rowid();
    for name in topics {
        let topic = append::ensure_topic(log, name, partitions)?;
        log.run(sql::embedded("identify_topic"), [topic.id])?;
        log.run(sql::embedded("join_topic"), (member, topic.id))?;
        log.run(sql::embedded("assign_topic"), (group, topic.id))?;
    }
    expire_members(log, &[group].into())?;
    rebalance(log, group)?;
    Ok(MemberId { group, member })
}

fn find(log: &LogTx<'_>, name: &str) -> rusqlite::Result<Option<i64>> {
    let mut statement = log.connection.prepare_cached(sql::embedded("find_group"))?;
    statement.query_row([name], |row| row.get(0)).optional()
}

/// Renews memberships in one statement. Returns those still alive, and their groups that have expired members.
pub(super) fn renew(
    log: &Connection,
    members: &[MemberId],
    lease: Duration,
) -> rusqlite::Result<(HashSet<i64>, HashSet<i64>)> {
    let ids = Value::from_iter(members.iter().map(|who| who.member)).to_string();
    let mut statement = log.prepare_cached(sql::embedded("renew_leases"))?;
    let mut rows = statement.query((ids, millis(lease)))?;
    let (mut alive, mut groups) = (HashSet::new(), HashSet::new());
    while let Some(row) = rows.next()? {
        alive.insert(row.get(0)?);
        groups.extend(row.get::<_, Option<i64>>(1)?);
    }
    Ok((alive, groups))
}

/// Removes the expired members of these groups.
pub(super) fn expire_members(log: &mut LogTx<'_>, groups: &HashSet<i64>) -> rusqlite::Result<()> {
    let groups = Value::from_iter(groups.iter().copied()).to_string();
    let groups = numbers(log, sql::embedded("remove_expired_members"), [groups])?;
    groups.into_iter().try_for_each(|group| rebalance(log, group))
}

/// The first column of what a statement returns, each once.
fn numbers(log: &LogTx<'_>, sql: &str, values: impl rusqlite::Params) -> rusqlite::Result<HashSet<i64>> {
    log.connection.prepare_cached(sql)?.query_map(values, |row| row.get(0))?.collect()
}

/// Removes a member, and reassigns its partitions at once.
pub(super) fn leave(log: &mut LogTx<'_>, who: MemberId) -> rusqlite::Result<()> {
    log.run(sql::embedded("leave_group"), [who.member])?;
    rebalance(log, who.group)
}

fn rebalance(log: &mut LogTx<'_>, group: i64) -> rusqlite::Result<()> {
    change(log, group, Group::rebalance)
}

/// Transfers partitions to their target members. Partitions that the member has already lost are ignored.
pub(super) fn hand_over(log: &mut LogTx<'_>, who: MemberId, held: &[Assignment]) -> rusqlite::Result<()> {
    change(log, who.group, |group| group.hand_over(who.member, held))
}

/// Reads a group, stores the shares that `decide` changes, and tells the members.
fn change(log: &mut LogTx<'_>, group: i64, decide: impl Fn(&Group) -> Vec<Share>) -> rusqlite::Result<()> {
    let mut statement = log.connection.prepare_cached(sql::embedded("list_members"))?;
    let readers = statement.query_map([group], |row| Ok((row.get(0)?, row.get(1)?)))?;
    let readers = readers.collect::<rusqlite::Result<_>>()?;
    let mut statement = log.connection.prepare_cached(sql::embedded("list_shares"))?;
    let shares = statement.query_map([group], |row| {
        let (target, owner, epoch) = (row.get(2)?, row.get(3)?, row.get(4)?);
        Ok(Share { partition: row.get(0)?, topic: row.get(1)?, target, owner, epoch })
    })?;
    let shares = shares.collect::<rusqlite::Result<_>>()?;
    // a group that is deleted and created again must not repeat its epochs
    let least_epoch = UNIX_EPOCH.elapsed().map_or(0, |now| now.as_micros() as i64);
    for Share { partition, target, owner, epoch, .. } in decide(&Group { readers, shares, least_epoch }) {
        log.run(sql::embedded("save_share"), (group, partition, target, owner, epoch))?;
    }
    log.run(sql::embedded("bump_generation"), [group])?;
    log.changed.groups.insert(group);
    Ok(())
}

/// Moves the group's position to the offset given with each partition, where the member still has it.
pub(super) fn acknowledge(
    log: &LogTx<'_>,
    who: MemberId,
    handled: &[(Assignment, i64)],
    tracked: bool,
) -> rusqlite::Result<()> {
    for (Assignment { partition, epoch }, next) in handled {
        let values = (who.group, partition, who.member, epoch, next, tracked);
        log.run(sql::embedded("acknowledge"), values)?;
    }
    Ok(())
}

/// What a group has not acknowledged of these topics, a JSON array.
pub(super) fn waiting(log: &LogTx<'_>, name: &str, topics: &str) -> rusqlite::Result<Vec<PartitionBacklog>> {
    let mut statement = log.connection.prepare_cached(sql::embedded("list_unread"))?;
    let found = statement.query_map([name, topics], |row| {
        let (partition, offset, records) = (row.get(0)?, row.get(1)?, row.get::<_, i64>(2)?.cast_unsigned());
        let age = row.get::<_, Option<i64>>(3)?.map(|age| Duration::from_millis(age.max(0).cast_unsigned()));
        Ok(PartitionBacklog { unread: PartitionLag { topic: row.get(4)?, partition, offset, records }, age })
    })?;
    found.collect()
}

/// The partitions of these topics, a JSON array, with their owners in a group.
pub(super) fn owners(log: &LogTx<'_>, name: &str, topics: &str) -> rusqlite::Result<Vec<internal::PartitionOwner>> {
    let mut statement = log.connection.prepare_cached(sql::embedded("list_owners"))?;
    let found = statement.query_map([name, topics], |row| {
        let member = row.get::<_, Option<i64>>(2)?.map(|id| format!("member {id}"));
        Ok(internal::PartitionOwner { topic: row.get(0)?, partition: row.get(1)?, member })
    })?;
    found.collect()
}

/// Removes a group with its positions.
pub(super) fn forget(log: &LogTx<'_>, name: &str) -> rusqlite::Result<bool> {
    Ok(log.run(sql::embedded("forget_group"), [name])? > 0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::embedded::{Builder, members::LocalMembers, queue::JobQueue, writer};

    const LONG: Duration = Duration::from_secs(600);

    fn positions(log: &LogTx<'_>) -> Vec<(i64, i64, i64, i64)> {
        let sql = "SELECT partition, owner, epoch, next FROM assignment ORDER BY partition";
        let mut statement = log.connection.prepare(sql).unwrap();
        let rows = statement.query_map([], |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?, row.get(3)?))).unwrap();
        rows.collect::<rusqlite::Result<_>>().unwrap()
    }

    /// Does it in the writer's transaction.
    async fn within<T: Send + 'static>(
        queue: &JobQueue,
        work: impl FnMut(&mut LogTx<'_>) -> rusqlite::Result<T> + Send + 'static,
    ) -> T {
        queue.ask(false, work).await.unwrap()
    }

    #[tokio::test]
    async fn a_former_owner_moves_nothing() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("log.db");
        let queue = writer::start(&path, &Builder::default(), &LocalMembers::default()).unwrap();
        let topics = vec!["t".to_owned()];
        let join = move |log: &mut LogTx<'_>| join(log, "g", &topics, 2, LONG);
        let first = within(&queue, join.clone()).await;
        let own: Vec<_> = within(&queue, |log| Ok(positions(log)))
            .await
            .into_iter()
            .map(|(partition, owner, epoch, _)| {
                assert_eq!(owner, first.member);
                (Assignment { partition, epoch }, 5)
            })
            .collect();
        let expire = "UPDATE member SET expires_at = 0";
        Connection::open(&path).unwrap().execute(expire, []).unwrap();
        let second = within(&queue, join).await;
        let all_of = move |who: MemberId, log: &LogTx<'_>| positions(log).iter().all(|p| p.1 == who.member && p.3 == 0);
        assert!(within(&queue, move |log| Ok(all_of(second, log))).await, "the second member took over");
        let late = own.clone();
        within(&queue, move |log| acknowledge(log, first, &late, false)).await;
        assert!(within(&queue, move |log| Ok(all_of(second, log))).await, "a former owner moved a position");
        // not under the new owner's name either: the epoch is over
        within(&queue, move |log| acknowledge(log, second, &own, false)).await;
        assert!(within(&queue, move |log| Ok(all_of(second, log))).await, "a former epoch moved a position");
        let (alive, _) = within(&queue, move |log| renew(log.connection, &[first, second], LONG)).await;
        assert_eq!(alive, [second.member].into(), "the first one learns of it");
    }

    #[tokio::test]
    async fn a_position_never_goes_back() {
        let folder = tempfile::tempdir().unwrap();
        let queue =
            writer::start(&folder.path().join("log.db"), &Builder::default(), &LocalMembers::default()).unwrap();
        let who = within(&queue, |log| join(log, "g", &["t".to_owned()], 1, LONG)).await;
        for (acknowledged, stands) in [(7, 7), (3, 7), (9, 9)] {
            within(&queue, move |log| {
                let (partition, _, epoch, _) = positions(log)[0];
                acknowledge(log, who, &[(Assignment { partition, epoch }, acknowledged)], false)
            })
            .await;
            assert_eq!(within(&queue, |log| Ok(positions(log)[0].3)).await, stands);
        }
    }
}
