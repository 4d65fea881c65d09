//! Recovers partitions that an interrupted rebalance left unassigned.
//!
//! ```text
//!   one rebalance: who has too many gives some up ──▶ asks for another one: the others get them
//! ```
//!
//! A static member that crashes between the two rebalances and rejoins gets its reduced assignment back, and no member
//! triggers the second rebalance. So a static member checks after its assignment that every partition of its topics has
//! an owner. If one stays unassigned, it leaves and rejoins to force a rebalance. The group itself detects crashes of
//! dynamic members.
//!
//! The query goes to every broker and blocks until its timeout if one is down, so it runs on a separate thread.

use super::context::GroupContext;
use crate::log::LoggingContext;
use rdkafka::{
    admin::AdminClient,
    consumer::{BaseConsumer, Consumer},
    error::KafkaResult,
};
use std::{
    collections::BTreeSet,
    sync::{
        Arc,
        mpsc::{Receiver, TryRecvError, sync_channel},
    },
    thread,
    time::{Duration, Instant},
};

/// The interval between checks.
const EVERY: Duration = Duration::from_secs(1);
/// A live member triggers the second rebalance at once, so after this many checks none will.
const CHECKS: u32 = 3;
/// How long the broker may take to answer.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);

/// The unassigned partitions; `None` during a rebalance.
type Unassigned = KafkaResult<Option<BTreeSet<(String, i32)>>>;

/// A static member's observations of its group.
pub(super) struct UnassignedWatch {
    admin: Arc<AdminClient<LoggingContext>>,
    topics: Vec<String>,
    next: Instant,
    asked: Option<Receiver<Unassigned>>,
    seen: u32,
}

impl UnassignedWatch {
    pub(super) fn new(admin: Arc<AdminClient<LoggingContext>>, topics: Vec<String>) -> Self {
        Self { admin, topics, next: Instant::now(), asked: None, seen: 0 }
    }

    /// Checks if due, without blocking. Returns whether this was the last check.
    pub(super) fn check(&mut self, consumer: &BaseConsumer<GroupContext>) -> bool {
        let context = consumer.context();
        match context.assignments() {
            0 => return false,
            1 => {}
            // it was there when the group was rebalanced, and so are those that owe another one
            _ => return true,
        }
        let Some(found) = self.answer(&context.group) else { return false };
        match found {
            Ok(Some(unowned)) if unowned.is_empty() => true,
            Ok(Some(unowned)) => {
                self.seen += 1;
                self.seen >= CHECKS && self.join_again(consumer, &unowned)
            }
            // it is being rebalanced
            Ok(None) => false,
            Err(error) => {
                context.limiter.warn("asking for the partitions without an owner", format_args!("{error}"));
                false
            }
        }
    }

    /// Returns the result of a finished query, and starts the next one when it is due.
    fn answer(&mut self, group: &str) -> Option<Unassigned> {
        let answer = self.asked.as_ref().map(Receiver::try_recv);
        if matches!(answer, Some(Err(TryRecvError::Empty))) || (answer.is_none() && Instant::now() < self.next) {
            return None;
        }
        self.asked = None;
        if let Some(answer) = answer {
            self.next = Instant::now() + EVERY;
            return answer.ok();
        }
        let (reply, asked) = sync_channel(1);
        let (admin, group, topics) = (self.admin.clone(), group.to_owned(), self.topics.clone());
        let asking = move || {
            // the member may have left meanwhile
            let _ = reply.send(find(&admin, &group, &topics));
        };
        // where no thread can be had the channel is closed, and it is asked again
        let _ = thread::Builder::new().name("malote-kafka-who".into()).spawn(asking);
        self.asked = Some(asked);
        None
    }

    fn join_again(&self, consumer: &BaseConsumer<GroupContext>, unowned: &BTreeSet<(String, i32)>) -> bool {
        let topics: Vec<&str> = self.topics.iter().map(String::as_str).collect();
        consumer.unsubscribe();
        if let Err(error) = consumer.subscribe(&topics) {
            consumer.context().shared_state.fail(error.to_string());
        }
        tracing::warn!(target: "malote::kafka", group = consumer.context().group, partitions = unowned.len(),
            "a member died while partitions changed hands, and nobody had them: the group is rebalanced");
        true
    }
}

fn find(admin: &AdminClient<LoggingContext>, group: &str, topics: &[String]) -> Unassigned {
    let groups = admin.inner().fetch_group_list(Some(group), QUERY_TIMEOUT)?;
    let Some(group) = groups.groups().iter().find(|group| group.state() == "Stable") else { return Ok(None) };
    let assignments = group.members().iter().filter_map(|member| member.assignment());
    let owned: BTreeSet<_> = assignments.flat_map(|assignment| read(assignment).unwrap_or_default()).collect();
    let mut unowned = BTreeSet::new();
    // all are asked for: some brokers create one that is asked for by name
    for found in admin.inner().fetch_metadata(None, QUERY_TIMEOUT)?.topics() {
        if let Some(topic) = topics.iter().find(|topic| *topic == found.name()) {
            let partitions = found.partitions().iter().map(|partition| (topic.clone(), partition.id()));
            unowned.extend(partitions.filter(|partition| !owned.contains(partition)));
        }
    }
    Ok(Some(unowned))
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
