//! What malote's own transports offer beyond the public port. A transport passes without it, unless its fixture
//! declares the [`Capability`].

use crate::{conformance::transport::*, wait::wait_until};
use malote_core::{
    Transport,
    internal::{GroupOffset, PartitionControl, PartitionState},
};
use std::time::Duration;

/// Partitions have no owner before a member joins, and after it has left.
#[doc(hidden)]
pub async fn each_partition_is_listed_with_its_owner(fixture: &impl TransportFixture) {
    let (transport, _, topic) = with_topic(fixture).await;
    let (group, topics) = (fresh("group"), [topic]);
    // a new broker answers with an error while it loads its groups
    let owners = async || transport.owners(&group, &topics).await.map_err(|error| error.to_string());
    let Ok(Some(before)) = wait_until("it answers", &owners, Result::is_ok).await else {
        return Capability::Owners.assert_optional(fixture);
    };
    assert!(before.len() > 1 && before.iter().all(|at| at.member.is_none() && at.topic == topics[0]), "{before:?}");
    let owned = async || Some(owners().await.ok()??.iter().filter(|at| at.member.is_some()).count());
    let member = join(&transport, &group, &[&topics[0]]).await;
    wait_until("all have an owner", &owned, |owned| *owned == Some(before.len())).await;
    member.close().await;
    wait_until("none has an owner", &owned, |owned| *owned == Some(0)).await;
}

/// The state of the one partition that has records.
async fn filled(control: &dyn PartitionControl, recent: Duration) -> PartitionState {
    let inspect = async || {
        let states = control.inspect(&control.status().waiting, recent).await.unwrap_or_default();
        states.into_iter().find(|state| state.end > 0)
    };
    wait_until("the partition waits for its start", inspect, Option::is_some).await.expect("a state")
}

/// A later member learns where it started and what it acknowledged, and can tell that from other commits.
#[doc(hidden)]
pub async fn a_tracked_partition_starts_where_it_is_told(fixture: &impl TransportFixture) {
    let (transport, features, topic) = with_topic(fixture).await;
    publish(&transport, (0..9).map(|n| envelope(&topic, "k", n.to_string())).collect()).await;
    let (group, topics) = (fresh("group"), [topic]);
    let mut expected = None;
    for start in [5, 2] {
        let (mut member, control) = transport.subscribe_tracked(&group, &topics).await.expect("joined");
        let Some(control) = control else { return Capability::Tracking.assert_optional(fixture) };
        let state = filled(&*control, Duration::MAX).await;
        assert_eq!((state.group, state.first, state.recent, state.end), (expected, 0, 0, 9));
        assert!(state.topic_id.is_some(), "{state:?}");
        control.start(&[(state, start)]).await.expect("started");
        let first = take(member.as_mut(), 1, &features).await;
        assert_eq!(first[0].place.offset, start);
        acknowledge(member.as_mut(), &first).await;
        member.close().await;
        expected = Some(GroupOffset::Tracked(start + 1));
    }
    let mut untracked = join(&transport, &group, &[&topics[0]]).await;
    let first = take(untracked.as_mut(), 1, &features).await;
    acknowledge(untracked.as_mut(), &first).await;
    untracked.close().await;
    let (member, control) = transport.subscribe_tracked(&group, &topics).await.expect("joined");
    let control = control.expect("as before");
    let look = async || filled(&*control, Duration::ZERO).await;
    let state = wait_until("no record is recent", look, |state| state.recent == 9).await;
    assert_eq!(state.group, Some(GroupOffset::External(4)));
    member.close().await;
}
