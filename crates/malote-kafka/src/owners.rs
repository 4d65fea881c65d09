//! Asks the brokers which member of a group owns each partition.

use crate::log::LoggingContext;
use malote_core::internal::PartitionOwner;
use rdkafka::{admin::AdminClient, error::KafkaResult};
use std::{
    collections::{BTreeSet, HashMap},
    time::Duration,
};

/// How long the brokers may take for each of the two answers.
const QUERY_TIMEOUT: Duration = Duration::from_secs(3);

/// The partitions of a group's topics.
pub(crate) struct Ownership {
    /// Whether the brokers show the group with members.
    pub(crate) is_active: bool,
    /// The broker then shows no assignments, so no partition has an owner.
    is_rebalancing: bool,
    pub(crate) partitions: Vec<PartitionOwner>,
}

/// Like [`describe`], but `None` during a rebalance, which a member must not take for a faulty assignment.
pub(crate) fn find(
    admin: &AdminClient<LoggingContext>,
    group: &str,
    topics: &[String],
) -> KafkaResult<Option<Ownership>> {
    Ok(Some(describe(admin, group, topics)?).filter(|found| !found.is_rebalancing))
}

/// Blocks, until its timeout if a broker is down.
pub(crate) fn describe(admin: &AdminClient<LoggingContext>, group: &str, topics: &[String]) -> KafkaResult<Ownership> {
    // all are asked for: some brokers create one that is asked for by name
    let metadata = admin.inner().fetch_metadata(None, QUERY_TIMEOUT)?;
    let groups = admin.inner().fetch_group_list(Some(group), QUERY_TIMEOUT)?;
    let mut members = HashMap::new();
    let is_rebalancing = groups.groups().iter().any(|group| !["Stable", "Empty", "Dead"].contains(&group.state()));
    for group in groups.groups().iter().filter(|_| !is_rebalancing) {
        for member in group.members() {
            let name = format!("{} at {}", member.id(), member.client_host().trim_start_matches('/'));
            let partitions = member.assignment().and_then(read).unwrap_or_default();
            members.extend(partitions.into_iter().map(|partition| (partition, name.clone())));
        }
    }
    let mut owners = Vec::new();
    for topic in metadata.topics().iter().filter(|found| topics.iter().any(|topic| topic == found.name())) {
        for partition in topic.partitions() {
            let at = (topic.name().to_owned(), partition.id());
            owners.push(PartitionOwner { member: members.remove(&at), topic: at.0, partition: at.1 });
        }
    }
    owners.sort_by(|a, b| (&a.topic, a.partition).cmp(&(&b.topic, b.partition)));
    let is_active = groups.groups().iter().any(|group| !group.members().is_empty());
    Ok(Ownership { is_active, is_rebalancing, partitions: owners })
}

/// The groups for which the client has the right `Describe`. Blocks like [`describe`].
pub(crate) fn group_names(admin: &AdminClient<LoggingContext>) -> KafkaResult<BTreeSet<String>> {
    let listed = admin.inner().fetch_group_list(None, QUERY_TIMEOUT)?;
    Ok(listed.groups().iter().map(|group| group.name().to_owned()).collect())
}

/// Decodes a consumer protocol assignment: a version, then the partition numbers by topic.
fn read(mut assignment: &[u8]) -> Option<Vec<(String, i32)>> {
    let bytes = &mut assignment;
    let mut partitions = Vec::new();
    take(bytes, 2)?;
    for _ in 0..number(bytes)? {
        let length = i16::from_be_bytes(take(bytes, 2)?.try_into().ok()?);
        let topic = str::from_utf8(take(bytes, length.try_into().ok()?)?).ok()?;
        for _ in 0..number(bytes)? {
            partitions.push((topic.to_owned(), number(bytes)?));
        }
    }
    Some(partitions)
}

fn number(bytes: &mut &[u8]) -> Option<i32> {
    Some(i32::from_be_bytes(take(bytes, 4)?.try_into().ok()?))
}

fn take<'b>(bytes: &mut &'b [u8], count: usize) -> Option<&'b [u8]> {
    bytes.split_off(..count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_assignment_is_read_and_one_that_is_cut_is_none() {
        let assignment = b"\0\x03\0\0\0\x02\0\x01a\0\0\0\x02\0\0\0\0\0\0\0\x07\0\x02bc\0\0\0\x01\0\0\0\x01\0\0\0\0";
        let partitions = [("a", 0), ("a", 7), ("bc", 1)].map(|(topic, number)| (topic.to_owned(), number));
        assert_eq!(read(assignment).as_deref(), Some(&partitions[..]));
        let end = assignment.len() - 4; // other data follow
        assert!((0..end).all(|length| read(&assignment[..length]).is_none()));
        assert_eq!(read(b"\0\0\xff\xff\xff\xff"), Some(vec![]));
    }
}
