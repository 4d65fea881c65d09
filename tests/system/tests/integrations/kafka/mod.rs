//! The runtime on Kafka: kills, rollouts, recovery and outages.

mod formats;
mod move_to_kafka;
mod offsets;
mod open_transactions;
mod outage;
mod partitioners;
mod prefixed;
mod topics;

use crate::common::scenarios::{hand_over, killed, kills, rollout};
use malote::{Transport, kafka::Kafka, postgres::Postgres, sqlite::Sqlite};
use malote_testkit::{
    child::{self, ChildProcess},
    servers,
};
use prefixed::Prefixed;
use std::{sync::Arc, time::Duration};

fn connect(bootstrap: &str, prefix: &str, partitions: u32) -> Arc<dyn Transport> {
    // the shortest session that the broker allows
    let kafka = Kafka::builder(bootstrap).partitions(partitions).session(Duration::from_secs(6)).connect().unwrap();
    Arc::new(Prefixed { inner: kafka, prefix: prefix.into() })
}

mod own_broker {
    use super::*;
    use crate::common::{TestStore, scenarios::takeover::*};

    #[tokio::test(flavor = "multi_thread")]
    async fn a_copied_file_waits_for_a_takeover_on_kafka() {
        let Some(broker) = servers::Kafka::start_or_skip() else { return };
        let kafka = Kafka::builder(broker.bootstrap()).partitions(4).session(Duration::from_secs(6));
        let clients = [kafka.clone(), kafka].map(|kafka| Arc::new(kafka.connect().unwrap()) as _);
        let (store, path) = Sqlite::shared("ledger").await.unwrap();
        Box::pin(a_copy_waits_for_a_takeover(store, async || copy_file(&path).await, clients)).await;
    }
}

/// The entry point of a process that calls until it is killed.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "the entry point of a child process"]
async fn child() {
    let Some(words) = child::told() else { return };
    let [store, notes, bootstrap, prefix] = &words[..] else { panic!("four arguments are expected: {words:?}") };
    killed::run_caller(store, connect(bootstrap, prefix, 2), notes).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_killed_leave_nothing_behind_on_postgres_and_kafka() {
    let Some(bootstrap) = servers::kafka() else { return };
    let prefix = servers::unique("killed");
    let start = |store: &str, notes: &str| ChildProcess::start_with(&[store, notes, &bootstrap, &prefix]);
    // the broker ends the session by itself
    killed::leave_nothing_behind::<Postgres>(connect(&bootstrap, &prefix, 2), start, async || ()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_slow_effect_is_not_passed_over_by_a_later_one_on_kafka() {
    let Some(bootstrap) = servers::kafka() else { return };
    kills::lose_no_record::<Sqlite>(connect(&bootstrap, &servers::unique("offsets"), 3)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_only_the_new_release_handles_waits_for_it_on_kafka() {
    let Some(bootstrap) = servers::kafka() else { return };
    let kafka = connect(&bootstrap, &servers::unique("releases"), 8);
    let Some(rollout) = rollout::Rollout::<Sqlite>::on(kafka).await else { return };
    rollout::what_only_the_new_release_handles_waits_for_it(rollout).await;
}

/// On a slow machine the held call may outlast the hand-over's limit, so only the others are counted.
#[tokio::test(flavor = "multi_thread")]
async fn a_hand_over_repeats_no_waiting_call_on_kafka() {
    let Some(bootstrap) = servers::kafka() else { return };
    let store = <Sqlite as crate::common::TestStore>::fresh("caller").await.unwrap();
    Box::pin(hand_over::scale_out(store, connect(&bootstrap, &servers::unique("scale"), 4), 0, false)).await;
}
