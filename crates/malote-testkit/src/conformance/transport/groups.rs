//! Groups: where they start, what they remember, how their members share.

use crate::conformance::{support::until_some, transport::*};
use futures::FutureExt;
use malote_core::{Delivery, PartitionLag, RecordOffset, Subscription, Transport};
use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::time::timeout;

/// A service that is added later sees what was said before.
pub async fn a_new_group_starts_at_the_oldest_record(fixture: &impl TransportFixture) {
    let (transport, features, topic) = with_topic(fixture).await;
    publish(&transport, numbers(&topic, 0..50)).await;
    let mut member = join(&transport, &fresh("group"), &[&topic]).await;
    assert_eq!(sorted(&take(member.as_mut(), 50, &features).await), numbers_as_text(0..50));
    publish(&transport, numbers(&topic, 50..60)).await;
    assert_eq!(sorted(&take(member.as_mut(), 10, &features).await), numbers_as_text(50..60));
    member.close().await;
}

/// Services do not take each other's records away.
pub async fn two_groups_get_everything_each(fixture: &impl TransportFixture) {
    let (transport, features) = (fixture.open().await, fixture.features());
    let topics = [fresh("one"), fresh("other")];
    let names: Vec<&str> = topics.iter().map(String::as_str).collect();
    ensure(&transport, &names).await;
    let mut first = join(&transport, &fresh("group"), &names).await;
    let mut second = join(&fixture.open().await, &fresh("group"), &names).await;
    publish(&transport, numbers(&topics[0], 0..30)).await;
    publish(&transport, numbers(&topics[1], 30..60)).await;
    for member in [&mut first, &mut second] {
        let all = take(member.as_mut(), 60, &features).await;
        assert_eq!(sorted(&all), numbers_as_text(0..60));
        acknowledge(member.as_mut(), &all).await;
    }
    first.close().await;
    second.close().await;
}

/// At least once: what was delivered and not acknowledged is delivered again.
pub async fn what_is_not_acknowledged_comes_again(fixture: &impl TransportFixture) {
    let (transport, features, topic) = with_topic(fixture).await;
    let group = fresh("group");
    publish(&transport, numbers(&topic, 0..40)).await;
    for _ in 0..2 {
        let mut member = join(&transport, &group, &[&topic]).await;
        assert_eq!(sorted(&take(member.as_mut(), 40, &features).await), numbers_as_text(0..40));
        member.close().await;
    }
}

/// What was acknowledged does not come again, what was not does, and nothing is left out.
pub async fn a_group_goes_on_where_it_was(fixture: &impl TransportFixture) {
    let (transport, features, topic) = with_topic(fixture).await;
    let group = fresh("group");
    publish(&transport, numbers(&topic, 0..100)).await;
    let mut member = join(&transport, &group, &[&topic]).await;
    let first = take(member.as_mut(), 60, &features).await;
    // all but the last record of each partition
    let behind =
        |d: &&Delivery| first.iter().any(|o| o.place.partition == d.place.partition && o.place.offset > d.place.offset);
    let handled: Vec<Delivery> = first.iter().filter(behind).cloned().collect();
    acknowledge(member.as_mut(), &handled).await;
    member.close().await;
    publish(&transport, numbers(&topic, 100..110)).await;
    let mut member = join(&fixture.open().await, &group, &[&topic]).await;
    let rest = take(member.as_mut(), 110 - handled.len(), &features).await;
    let mut all = texts(&handled);
    all.extend(texts(&rest));
    all.sort();
    assert_eq!(all, numbers_as_text(0..110));
    member.close().await;
}

/// Any process can read a group's lag, whether the group has members or not.
pub async fn what_a_group_has_not_read_is_told(fixture: &impl TransportFixture) {
    let (transport, features) = (fixture.open().await, fixture.features());
    let (topic, other, group) = (fresh("unread"), fresh("unread"), fresh("group"));
    ensure(&transport, &[&topic, &other]).await;
    let topics = [topic.clone(), other.clone()];
    let looking = Arc::new(fixture.open().await);
    let unread = async |group: &str| looking.unread(group, &topics).await.expect("an answer").expect("it can be said");
    assert_eq!(unread(&group).await, []);
    publish(&transport, numbers(&topic, 0..60)).await;
    publish(&transport, numbers(&other, 60..61)).await;
    let mut member = join(&transport, &group, &[&topic, &other]).await;
    let all = take(member.as_mut(), 61, &features).await;
    let handled: Vec<Delivery> = all.iter().filter(|d| d.place.topic == topic && d.place.offset < 3).cloned().collect();
    acknowledge(member.as_mut(), &handled).await;
    // acknowledgements may take a while to arrive
    let (watched, acknowledged) = ((looking.clone(), group.clone(), topics.clone()), topic.clone());
    let reported = until_lag(&watched, move |of| of.offset == if of.topic == acknowledged { 3 } else { 0 }).await;
    assert_eq!(reported.iter().map(|of| of.records).sum::<u64>(), 61 - handled.len() as u64, "{reported:?}");
    assert_eq!(unread(&fresh("group")).await.iter().map(|of| of.records).sum::<u64>(), 61, "nobody has read anything");
    // the first that waits is not the last that came
    let stored = Instant::now();
    publish(&transport, numbers(&topic, 61..121)).await;
    let since = stored.elapsed();
    let waiting = looking.waiting(&group, &topics).await.expect("an answer").expect("it can be said");
    let is_old = |age: Duration| age + Duration::from_millis(1) >= since;
    assert!(waiting.iter().all(|first| first.age.is_some_and(is_old)), "{since:?}: {waiting:?}");
    let more = take(member.as_mut(), 60, &features).await;
    acknowledge(member.as_mut(), &more).await;
    acknowledge(member.as_mut(), &all).await;
    until_lag(&watched, |_| false).await;
    member.close().await;
}

/// Waits until every partition in which the group has unread records of these topics is as expected.
async fn until_lag<T: Transport>(
    watched: &(Arc<T>, String, [String; 2]),
    is_expected: impl Fn(&PartitionLag) -> bool + Clone + Send + 'static,
) -> Vec<PartitionLag> {
    until_some("the acknowledgements are known", watched, move |(transport, group, topics)| {
        let is_expected = is_expected.clone();
        async move {
            let lag = transport.unread(&group, &topics).await.expect("an answer").expect("it can be said");
            lag.iter().all(is_expected).then_some(lag)
        }
    })
    .await
}

/// `next` is dropped at many moments, with records coming in.
pub async fn giving_up_on_next_loses_nothing(fixture: &impl TransportFixture) {
    let (transport, features, topic) = with_topic(fixture).await;
    let mut member = join(&transport, &fresh("group"), &[&topic]).await;
    let mut came = Vec::new();
    for round in 0..50 {
        publish(&transport, numbers(&topic, round * 4..round * 4 + 4)).await;
        for _ in 0..round % 5 {
            tokio::task::yield_now().await;
            came.extend(member.next(3).now_or_never().into_iter().flatten().flatten());
        }
        let impatient = timeout(Duration::from_micros(round as u64 * 20), member.next(3)).await;
        came.extend(impatient.into_iter().flatten().flatten());
    }
    came.extend(take(member.as_mut(), 200 - came.len(), &features).await);
    assert_eq!(sorted(&came), numbers_as_text(0..200));
    member.close().await;
}

/// Two members have partitions at one time; when one leaves, the other gets all, from where it was.
pub async fn two_members_share_and_take_over(fixture: &impl TransportFixture) {
    let (transport, features, topic) = with_topic(fixture).await;
    let group = fresh("group");
    let mut first = join(&transport, &group, &[&topic]).await;
    let mut second = join(&fixture.open().await, &group, &[&topic]).await;
    let mut seen: HashSet<String> = HashSet::new();
    let mut sent = 0;
    let shared = async {
        // until both have had records of the same round
        loop {
            publish(&transport, numbers(&topic, sent..sent + 32)).await;
            sent += 32;
            let mut had = [false; 2];
            while seen.len() < sent {
                for (member, had) in [&mut first, &mut second].into_iter().zip(&mut had) {
                    let some = soon(member.as_mut()).await;
                    *had |= !some.is_empty();
                    acknowledge(member.as_mut(), &some).await;
                    seen.extend(texts(&some));
                }
            }
            if had == [true; 2] {
                break;
            }
        }
    };
    timeout(features.patience, shared).await.expect("both members get records");
    publish(&transport, numbers(&topic, sent..sent + 32)).await;
    let mut unhandled = HashSet::new();
    while unhandled.is_empty() {
        unhandled.extend(texts(&take(first.as_mut(), 1, &features).await));
    }
    first.close().await;
    let mut last = HashSet::new();
    while last.len() < 32 {
        let some = take(second.as_mut(), 1, &features).await;
        acknowledge(second.as_mut(), &some).await;
        last.extend(texts(&some).into_iter().filter(|text| !seen.contains(text)));
    }
    assert!(last.is_superset(&unhandled), "what the first member left behind came to the second");
    second.close().await;
}

/// Records that are there now or very soon.
async fn soon(member: &mut dyn Subscription) -> Vec<Delivery> {
    timeout(Duration::from_millis(20), member.next(100)).await.into_iter().flatten().flatten().collect()
}

/// An offset from an earlier assignment is ignored.
pub async fn an_acknowledgement_from_before_changes_nothing(fixture: &impl TransportFixture) {
    let (transport, features) = (fixture.open().await, fixture.features());
    if !features.fences_between_members {
        return;
    }
    let (topic, group) = (fresh("fenced"), fresh("group"));
    ensure(&transport, &[&topic]).await;
    publish(&transport, numbers(&topic, 0..20)).await;
    let mut member = join(&transport, &group, &[&topic]).await;
    let before: Vec<RecordOffset> = take(member.as_mut(), 20, &features).await.into_iter().map(|d| d.place).collect();
    member.close().await;
    let mut member = join(&transport, &group, &[&topic]).await;
    take(member.as_mut(), 20, &features).await;
    member.acknowledge(&before).await.expect("places of others are passed over");
    member.close().await;
    let mut member = join(&transport, &group, &[&topic]).await;
    assert_eq!(sorted(&take(member.as_mut(), 20, &features).await), numbers_as_text(0..20));
    member.close().await;
}

/// A partition that is held gives nothing, however much lies in it, and keeps no other waiting; let go, it goes
/// on where it was.
pub async fn what_is_held_waits_and_keeps_no_other_waiting(fixture: &impl TransportFixture) {
    let (transport, features) = (fixture.open().await, fixture.features());
    let (slow, other, unread) = (fresh("slow"), fresh("other"), fresh("unread"));
    ensure(&transport, &[&slow, &other, &unread]).await;
    let mut member = join(&transport, &fresh("group"), &[&slow, &other]).await;
    // of one key, so that it is one partition
    let of = |topic: &str, n: i64| envelope(topic, "k", n.to_string());
    // more than is read ahead
    const MANY: i64 = 6_000;
    for from in (0..MANY).step_by(500) {
        publish(&transport, (from..from + 500).map(|n| of(&slow, n)).collect()).await;
    }
    let mut before = take(member.as_mut(), 1, &features).await;
    let held = [(slow.clone(), before[0].place.partition)];
    for n in 0..12 {
        member.hold(&[]);
        before.extend(take(member.as_mut(), 1, &features).await);
        // meanwhile its place is taken by the next one
        publish(&transport, vec![of(&unread, n)]).await;
        member.hold(&held);
        publish(&transport, vec![of(&other, n)]).await;
        let came = take(member.as_mut(), 1, &features).await;
        assert_eq!((&*came[0].place.topic, texts(&came)), (&*other, vec![n.to_string()]));
    }
    member.hold(&[]);
    before.extend(take(member.as_mut(), MANY as usize - before.len(), &features).await);
    assert_eq!(texts(&before), (0..MANY).map(|n| n.to_string()).collect::<Vec<_>>());
    member.close().await;
}

/// Partitions with a backlog are read in turn; none waits until the others are drained.
pub async fn partitions_get_on_side_by_side(fixture: &impl TransportFixture) {
    const MANY: usize = 5_000;
    let (transport, features) = (fixture.open().await, fixture.features());
    let topics: Vec<String> = (0..6).map(|_| fresh("many")).collect();
    let topics: Vec<&str> = topics.iter().map(String::as_str).collect();
    ensure(&transport, &topics).await;
    for topic in &topics {
        for _ in 0..MANY / 500 {
            // of one key, so that it is one partition
            publish(&transport, (0..500).map(|_| envelope(topic, "k", "")).collect()).await;
        }
    }
    let mut member = join(&transport, &fresh("group"), &topics).await;
    let mut read = HashMap::new();
    for _ in 0..topics.len() * MANY / 2 / 100 {
        tokio::time::sleep(Duration::from_millis(10)).await; // what is tested: more is read than can be handled
        for delivery in take(member.as_mut(), 100, &features).await {
            *read.entry(delivery.place.topic).or_insert(0) += 1;
        }
    }
    // what was read ahead at the beginning may be of any
    assert!(read.len() == topics.len() && read.values().all(|count| *count > MANY / 4), "{read:?}");
    member.close().await;
}
