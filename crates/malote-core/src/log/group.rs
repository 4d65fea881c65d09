//! Decides which member of a group owns which partition.
//!
//! ```text
//!   join, leave, expiry ──▶ new targets ──▶ a free partition goes to its target at once
//!                                      └──▶ any other when its owner hands it over
//! ```
//!
//! Each change of owner begins a new epoch, and a log ignores acknowledgements of earlier epochs.

use super::assign::assign;
use std::collections::{HashMap, HashSet};

/// A member and its group, by their numbers in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberId {
    /// The group.
    pub group: i64,
    /// The member.
    pub member: i64,
}

/// A partition that a member owns, under an epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Assignment {
    /// The partition's number in the log, over all topics.
    pub partition: i64,
    /// See [`Share::epoch`].
    pub epoch: i64,
}

/// A partition within a group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Share {
    /// The partition's number in the log, over all topics.
    pub partition: i64,
    /// Its topic.
    pub topic: i64,
    /// The member that should own it.
    pub target: Option<i64>,
    /// The member that owns it.
    pub owner: Option<i64>,
    /// Grows with each change of owner.
    pub epoch: i64,
}

/// A group as its log has it, read under a lock.
#[derive(Clone, Debug, Default)]
pub struct Group {
    /// The live subscriptions, as (member, topic).
    pub readers: Vec<(i64, i64)>,
    /// The partitions of every topic that the group has read.
    pub shares: Vec<Share>,
    /// The lowest new epoch. A log that can go back in time passes its clock, so that no epoch is used twice.
    pub least_epoch: i64,
}

impl Group {
    /// Computes new targets, and gives them the partitions that have no live owner. Returns the shares that change.
    pub fn rebalance(&self) -> Vec<Share> {
        let live: HashSet<i64> = self.readers.iter().map(|(member, _)| *member).collect();
        let before: HashMap<i64, &Share> = self.shares.iter().map(|share| (share.partition, share)).collect();
        let is_free = |share: &Share| share.owner.is_none_or(|owner| !live.contains(&owner));
        let decided = assign(&self.readers, &self.shares).into_iter();
        let decided = decided.map(|share| if is_free(&share) { self.transfer(share) } else { share });
        decided.filter(|share| before[&share.partition] != share).collect()
    }

    /// Gives partitions of `member` to their targets, unless it has lost them. Returns the shares that change.
    pub fn hand_over(&self, member: i64, held: &[Assignment]) -> Vec<Share> {
        let held: HashSet<&Assignment> = held.iter().collect();
        let is_leaving = |&&Share { partition, epoch, owner, target, .. }: &&Share| {
            owner == Some(member) && target != owner && held.contains(&Assignment { partition, epoch })
        };
        self.shares.iter().filter(is_leaving).map(|share| self.transfer(*share)).collect()
    }

    fn transfer(&self, share: Share) -> Share {
        match share.owner == share.target {
            true => share,
            false => Share { owner: share.target, epoch: (share.epoch + 1).max(self.least_epoch), ..share },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn share(partition: i64, target: i64, owner: i64, epoch: i64) -> Share {
        Share { partition, topic: 1, target: Some(target), owner: Some(owner), epoch }
    }

    #[test]
    fn a_live_owner_keeps_a_partition_until_it_hands_it_over() {
        let shares = vec![share(0, 7, 7, 1), share(1, 7, 7, 1)];
        let mut group = Group { readers: vec![(7, 1), (8, 1)], shares, least_epoch: 0 };
        assert_eq!(group.rebalance(), [share(1, 8, 7, 1)]);
        group.shares[1] = share(1, 8, 7, 1);
        let held = |epoch| [0, 1].map(|partition| Assignment { partition, epoch });
        assert_eq!(group.hand_over(7, &held(0)), [], "an earlier epoch");
        assert_eq!(group.hand_over(8, &held(1)), [], "another member");
        assert_eq!(group.hand_over(7, &held(1)), [share(1, 8, 8, 2)]);
    }

    #[test]
    fn the_partitions_of_a_member_that_is_gone_move_at_once() {
        let shares = vec![share(0, 7, 7, 1), share(1, 8, 8, 1)];
        let group = Group { readers: vec![(8, 1)], shares, least_epoch: 50 };
        assert_eq!(group.rebalance(), [share(0, 8, 8, 50)]);
    }
}
