//! Consumer groups: membership, assignments and lag. [`Group`] decides; the result is saved unless the group has
//! changed meanwhile.

use super::{LogInner, call::array, topics::Catalog};
use crate::sql::Query;
use malote_core::{
    PartitionBacklog, PartitionLag, TransportError,
    internal::{
        PartitionOwner,
        log::{Assignment, Group, MemberId, Share},
    },
};
use serde::Deserialize;
use sqlx::{Row, postgres::PgRow};
use std::time::Duration;

/// The result of the SQL function `group_state`.
#[derive(Deserialize)]
struct GroupState {
    members: Vec<GroupMember>,
    shares: Vec<ShareRow>,
}

#[derive(Deserialize)]
struct GroupMember {
    id: i64,
    topics: Vec<i64>,
    is_alive: bool,
}

/// Partition, topic, target, owner and epoch.
type ShareRow = (i64, i64, Option<i64>, Option<i64>, i64);

impl LogInner {
    /// Adds a member to a group, in place of an earlier membership of the same subscription.
    pub(super) async fn join(
        &self,
        name: &str,
        catalog: &Catalog,
        member: i64,
        earlier: Option<i64>,
    ) -> Result<MemberId, TransportError> {
        let (database, doing) = (&self.database, format!("joining group {name:?}"));
        let topics: Vec<i64> = catalog.topics.values().map(|topic| topic.id).collect();
        let lease = self.settings.lease_millis();
        let bind = |query: Query| query.bind(&catalog.incarnation).bind(name).bind(member).bind(topics).bind(lease);
        let group = database.call(&doing, &database.sql.join_group, bind, |row| row.try_get(0)).await?;
        // if this fails, the member joins again or expires
        self.rebalance(&doing, member, earlier).await?;
        Ok(MemberId { group, member })
    }

    /// Removes the expired members of a member's group, and the member itself if it `leaves`.
    pub(super) async fn remove_members(&self, member: i64, leaves: bool) -> Result<(), TransportError> {
        self.rebalance("removing members from a group", member, leaves.then_some(member)).await
    }

    /// Transfers partitions to their target members.
    pub(super) async fn hand_over(&self, member: i64, held: &[Assignment]) -> Result<(), TransportError> {
        self.change("handing partitions over", member, |_| true, |group| group.hand_over(member, held)).await
    }

    async fn rebalance(&self, doing: &str, member: i64, leaving: Option<i64>) -> Result<(), TransportError> {
        self.change(doing, member, |other| other.is_alive && Some(other.id) != leaving, Group::rebalance).await
    }

    /// Reads the group of a member, removes those that do not stay, and stores the shares that `decide` changes.
    async fn change(
        &self,
        doing: &str,
        member: i64,
        stays: impl Fn(&GroupMember) -> bool,
        decide: impl Fn(&Group) -> Vec<Share>,
    ) -> Result<(), TransportError> {
        let (database, sql) = (&self.database, &self.database.sql);
        let read = |row: &PgRow| {
            let text: String = row.try_get(1)?;
            let state: GroupState = serde_json::from_str(&text).map_err(|error| sqlx::Error::Decode(error.into()))?;
            Ok((row.try_get::<i64, _>(0)?, text, state, row.try_get(2)?))
        };
        while let Some((id, expected, state, now)) =
            database.control_query(doing, sql.load_group.query().bind(member), read).await?.pop()
        {
            let (staying, removed): (Vec<_>, Vec<_>) = state.members.into_iter().partition(&stays);
            let share = |(partition, topic, target, owner, epoch)| Share { partition, topic, target, owner, epoch };
            let changed = decide(&Group {
                readers: staying.iter().flat_map(|one| one.topics.iter().map(|topic| (one.id, *topic))).collect(),
                shares: state.shares.into_iter().map(share).collect(),
                least_epoch: now,
            });
            if removed.is_empty() && changed.is_empty() {
                break;
            }
            let column = |of: fn(&Share) -> Option<i64>| array(changed.iter().map(of));
            let arrays = [
                array(removed.iter().map(|one| Some(one.id))),
                column(|share| Some(share.partition)),
                column(|share| share.target),
                column(|share| share.owner),
                column(|share| Some(share.epoch)),
            ];
            // the state has only numbers, booleans and fixed keys
            let save = sql.save_group.with(&[("{arguments}", &format!("{id}, '{expected}', {}", arrays.join(", ")))]);
            let saving = async {
                database.simple_query(save).await?.pop().ok_or(sqlx::Error::RowNotFound)?.try_get::<bool, _>(0)
            };
            if database.run(doing, saving).await? {
                break;
            }
        }
        Ok(())
    }

    pub(super) async fn backlog(
        &self,
        group: &str,
        topics: &[String],
    ) -> Result<Vec<PartitionBacklog>, TransportError> {
        let read = |row: &PgRow| {
            let (offset, records) = (row.try_get(2)?, row.try_get::<i64, _>(3)?.cast_unsigned());
            let age = row.try_get::<Option<f64>, _>(4)?.map(|age| Duration::try_from_secs_f64(age).unwrap_or_default());
            let unread = PartitionLag { topic: row.try_get(0)?, partition: row.try_get(1)?, offset, records };
            Ok(PartitionBacklog { unread, age })
        };
        let query = self.database.sql.list_backlog.query().bind(group).bind(topics);
        self.database.query(&format!("reading the lag of group {group:?}"), query, read).await
    }

    pub(super) async fn owners(&self, group: &str, topics: &[String]) -> Result<Vec<PartitionOwner>, TransportError> {
        let read = |row: &PgRow| {
            let member = row.try_get::<Option<i64>, _>(2)?.map(|id| format!("member {id}"));
            Ok(PartitionOwner { topic: row.try_get(0)?, partition: row.try_get(1)?, member })
        };
        let query = self.database.sql.list_owners.query().bind(group).bind(topics);
        self.database.query(&format!("listing the members of group {group:?}"), query, read).await
    }
}
