//! Consumer groups: membership, assignments and lag. [`Group`] decides, under the lock of the group's row.

use super::{LogInner, topics::Catalog};
use malote_core::{
    PartitionBacklog, PartitionLag, TransportError,
    internal::{
        PartitionOwner,
        log::{Assignment, Group, MemberId, Share},
    },
};
use sqlx::{PgConnection, Row, postgres::PgRow};
use std::time::Duration;

impl LogInner {
    /// Adds a member to a group, in place of an earlier membership of the same subscription.
    pub(super) async fn join(
        &self,
        name: &str,
        catalog: &Catalog,
        member: i64,
        earlier: Option<i64>,
    ) -> Result<MemberId, TransportError> {
        let sql = &self.database.sql;
        let topics: Vec<i64> = catalog.topics.values().map(|topic| topic.id).collect();
        let joining = async {
            let mut tx = self.database.begin().await?;
            sql.lock_group.query().bind(name).execute(&mut *tx).await?;
            let join = sql.join_group.query().bind(name).bind(member).bind(topics).bind(self.settings.lease_millis());
            let group = join.bind(&catalog.incarnation).fetch_one(&mut *tx).await?.try_get(0)?;
            sql.remove_members.query().bind(group).bind(earlier).execute(&mut *tx).await?;
            self.change(&mut tx, group, Group::rebalance).await?;
            tx.commit().await.map(|()| MemberId { group, member })
        };
        self.database.run(&format!("joining group {name:?}"), joining).await
    }

    /// Removes the expired members of a member's group, and the member itself if it `leaves`.
    pub(super) async fn remove_members(&self, member: i64, leaves: bool) -> Result<(), TransportError> {
        let removing = async {
            let Some((mut tx, group)) = self.lock_group_of(member).await? else { return Ok(()) };
            let remove = self.database.sql.remove_members.query().bind(group).bind(leaves.then_some(member));
            remove.execute(&mut *tx).await?;
            self.change(&mut tx, group, Group::rebalance).await?;
            tx.commit().await
        };
        self.database.run("removing members from a group", removing).await
    }

    /// Transfers partitions to their target members.
    pub(super) async fn hand_over(&self, member: i64, held: &[Assignment]) -> Result<(), TransportError> {
        let transferring = async {
            let Some((mut tx, group)) = self.lock_group_of(member).await? else { return Ok(()) };
            self.change(&mut tx, group, |group| group.hand_over(member, held)).await?;
            tx.commit().await
        };
        self.database.run("handing partitions over", transferring).await
    }

    async fn lock_group_of(&self, member: i64) -> Result<Option<(crate::pool::Session, i64)>, sqlx::Error> {
        let mut tx = self.database.begin().await?;
        let found = self.database.sql.find_group.query().bind(member).fetch_optional(&mut *tx).await?;
        found.map(|row| Ok((tx, row.try_get(0)?))).transpose()
    }

    /// Reads a group, and stores the shares that `decide` changes.
    async fn change(
        &self,
        tx: &mut PgConnection,
        id: i64,
        decide: impl FnOnce(&Group) -> Vec<Share>,
    ) -> Result<(), sqlx::Error> {
        let (sql, mut group) = (&self.database.sql, Group::default());
        for row in sql.list_members.query().bind(id).fetch_all(&mut *tx).await? {
            group.readers.push((row.try_get(0)?, row.try_get(1)?));
        }
        for row in sql.list_shares.query().bind(id).fetch_all(&mut *tx).await? {
            let (target, owner, epoch) = (row.try_get("target")?, row.try_get("owner")?, row.try_get("epoch")?);
            group.shares.push(Share {
                partition: row.try_get("partition")?,
                topic: row.try_get("topic")?,
                target,
                owner,
                epoch,
            });
            group.least_epoch = row.try_get("now")?;
        }
        let changed = decide(&group);
        let column = |of: fn(&Share) -> Option<i64>| changed.iter().map(of).collect::<Vec<_>>();
        let save = (sql.save_shares.query().bind(id))
            .bind(column(|share| Some(share.partition)))
            .bind(column(|share| share.target))
            .bind(column(|share| share.owner))
            .bind(column(|share| Some(share.epoch)));
        save.execute(tx).await.map(drop)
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
