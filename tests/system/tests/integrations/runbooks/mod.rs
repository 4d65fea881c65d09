//! Runs the commands of the manual's runbooks against processes under load. `checker::journal` judges the effects.

mod consumers;
mod manual;
mod releases;
mod repairs;
mod scene;
mod services;

use checker::journal::{Expected, Journal, Sent};
use futures::{FutureExt, StreamExt, future::LocalBoxFuture, stream};
use malote_testkit::servers;
use manual::Manual;
use scene::Setup;
use system_tests::Transport;

/// The scenarios mostly wait, but share a server's connections.
const SCENARIOS_AT_ONCE: usize = 3;

async fn run_all(transport: Transport) {
    let setup = Setup { transport, manual: Manual::read(&["consumers.md", "releases.md", "repairs.md"]) };
    let scenarios: Vec<LocalBoxFuture<'_, ()>> = vec![
        repairs::replay(&setup).boxed_local(),
        releases::rollback(&setup).boxed_local(),
        releases::stopped_worker(&setup).boxed_local(),
        releases::unanswered_command(&setup).boxed_local(),
        releases::moved_command(&setup).boxed_local(),
        consumers::start(&setup).boxed_local(),
        consumers::seek(&setup).boxed_local(),
        consumers::rename_and_retire(&setup).boxed_local(),
        consumers::rebuild(&setup).boxed_local(),
        consumers::pause_and_throttle(&setup).boxed_local(),
        repairs::failed_messages(&setup).boxed_local(),
        repairs::stuck_sagas(&setup).boxed_local(),
    ];
    stream::iter(scenarios).buffer_unordered(SCENARIOS_AT_ONCE).collect::<()>().await;
    setup.manual.assert_all_taken();
}

#[tokio::test(flavor = "multi_thread")]
async fn every_runbook_works_under_load_on_the_embedded_log() {
    run_all(Transport::Embedded).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_runbook_works_under_load_on_the_postgres_log() {
    if servers::postgres().is_some() {
        run_all(Transport::Postgres).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_runbook_works_under_load_on_kafka() {
    if servers::postgres().is_some() && servers::kafka().is_some() {
        run_all(Transport::Kafka).await;
    }
}

#[test]
fn the_checker_finds_each_kind_of_violation() {
    let check = |effects: &[i64]| {
        let sent = Vec::from_iter((0..3).map(|n| Sent { n, key: "k".into(), kind: "t".into() }));
        Journal { sent, effects: effects.to_vec() }
            .check(|event| if event.n < 2 { Expected::Once } else { Expected::Never })
    };
    assert!(check(&[0, 1]).is_empty());
    assert_eq!(check(&[0]), ["1 has 0 effects"]);
    assert_eq!(check(&[0, 1, 1]), ["1 has 2 effects"]);
    assert_eq!(check(&[1, 0]), ["0 took effect after 1"]);
    assert_eq!(check(&[0, 1, 2, 3]), ["3 was never sent", "2 has 1 effects"]);
}
