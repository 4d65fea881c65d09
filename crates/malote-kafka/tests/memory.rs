//! How much memory reading ahead takes. The only test of its program, whose memory is looked at.
#![cfg(target_os = "linux")]

mod common;

use common::*;
use malote_core::{Envelope, Transport};
use malote_testkit::servers;
use std::time::{Duration, Instant};

/// Of each record, which is a two-hundredth of it on the broker.
const SIZE: usize = 500_000;
/// 450 MB in all.
const RECORDS: usize = 900;

/// The process's memory, in MB.
fn resident() -> usize {
    let status = std::fs::read_to_string("/proc/self/status").unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).unwrap();
    line.trim().trim_end_matches(" kB").parse::<usize>().unwrap() / 1000
}

/// The same once it has not grown for a second: nobody says that enough was read ahead.
async fn settled() -> usize {
    let (mut most, mut grew) = (0, Instant::now());
    let peak = async || {
        let now = resident();
        if now > most {
            (most, grew) = (now, Instant::now());
        }
        (most, grew.elapsed() > Duration::from_secs(1))
    };
    wait_until("the memory stops growing", peak, |(_, is_settled)| *is_settled).await;
    most
}

#[tokio::test(flavor = "multi_thread")]
async fn batches_that_unpack_to_far_more_are_read_ahead_within_a_bound() {
    let Some(bootstrap) = servers::kafka() else { return };
    let kafka = builder(&bootstrap).set("compression.type", "lz4").connect().unwrap();
    let topic = new_topic(&kafka).await;
    let payload: bytes::Bytes = "{\"n\": 1}, ".repeat(SIZE / 10).into();
    let mut publisher = kafka.publisher().await.unwrap();
    for first in (0..RECORDS).step_by(30) {
        let record = |n| Envelope { payload: payload.clone(), ..envelope(&topic, &format!("k{n}"), n) };
        store(&mut publisher, (first..first + 30).map(record).collect()).await;
    }
    drop(publisher);
    let mut member = subscribe(&kafka, &unique("slow"), &topic).await;
    read(&mut member, 1).await;
    // it reads ahead, and nothing is taken
    let megabytes = settled().await;
    member.close().await;
    assert!(megabytes < 250, "{megabytes} MB");
}
