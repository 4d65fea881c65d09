//! After a crash, suspects run concurrently; after a second one, each runs alone.

use super::fixture::*;
use crate::common::*;
use malote::{Event, inspect::Filter};

on_each_store!(after_a_death_calls_go_on_side_by_side, what_was_under_way_at_a_second_death_is_alone,);

/// A process that is no more did not give back the partition of this key.
async fn holder_died<S: TestStore>(scene: &Scene<S>, key: &str) {
    let (topic, partition) = (Ping::topic(), partition_of(key));
    let row = format!("('caller', '{topic}', {partition}, '00000000-0000-0000-0000-000000000001')");
    scene
        .caller
        .execute(&format!("insert into malote.custody (consumer, topic, partition, incarnation) values {row}"))
        .await;
}

/// Another had begun with all that has been asked so far, and died, too.
async fn another_died<S: TestStore>(scene: &Scene<S>) {
    let asked = scene.asker.outbox(&Filter::default(), 100).await.unwrap();
    let ids: Vec<String> = asked.into_iter().map(|row| row.id).collect();
    scene.caller.runs_begin("caller", &ids).await.unwrap();
}

async fn no_run_is_left<S: TestStore>(scene: &Scene<S>) {
    scene.caller.until_count("select count(*) from malote.run", 0).await;
}

async fn after_a_death_calls_go_on_side_by_side<S: TestStore>(scene: Scene<S>) {
    holder_died(&scene, "slow").await;
    let provider = Provider::holding(0..3);
    let running = scene.start(scene.caller(&provider)).await;
    ask(&scene.asker, neighbours("slow").zip(0..3).map(|(key, n)| ping(&key, n))).await;
    for n in 0..3 {
        provider.until_begun(n).await;
    }
    assert_eq!(scene.caller.count("select count(*) from malote.run").await, 3, "counted before they begin");
    provider.release_all();
    scene.heard.until(|all| all.len() == 3).await;
    no_run_is_left(&scene).await;
    running.stop().await;
}

async fn what_was_under_way_at_a_second_death_is_alone<S: TestStore>(scene: Scene<S>) {
    holder_died(&scene, "slow").await;
    ask(&scene.asker, [ping("slow", 0), ping("slow", 1), ping(&neighbour("slow"), 2), ping("slow", 3)]).await;
    another_died(&scene).await;
    let provider = Provider::holding([0]);
    let running = scene.start(scene.caller(&provider)).await;
    provider.until_begun(0).await;
    // what nobody blames goes on meanwhile
    let other = key_of_other_partition("slow");
    for n in 100..110 {
        scene.ask([ping(&other, n)]).await;
        scene.heard(n).await;
    }
    assert_eq!(provider.times(2), 0);
    provider.release_all();
    scene.heard.until(|all| all.len() == 14).await;
    no_run_is_left(&scene).await;
    running.stop().await;
    let slow: Vec<i64> = numbers(&scene.heard.all()).into_iter().filter(|n| [0, 1, 3].contains(n)).collect();
    assert_eq!(slow, [0, 1, 3]);
}
