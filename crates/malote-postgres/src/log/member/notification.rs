//! Notifications. Each topic has a channel. A payload lists new end offsets, as `PARTITION:END,…`; an empty one asks for
//! a poll. They are hints: a member also polls with each heartbeat, and often while it cannot listen.
//!
//! The procedure `append_and_notify` writes the same format, and includes the partitions of the append's other topics.

use super::Member;
use crate::{control::RECONNECT, sql::Statement};
use std::{collections::BTreeMap, sync::Arc};

/// PostgreSQL's limit is 7,999 bytes.
const MAX_PAYLOAD: usize = 7_000;

/// The statement that announces end offsets, given by channel and partition. Channels are UUIDs.
pub(in crate::log) fn statement(ends: &BTreeMap<String, BTreeMap<i64, i64>>) -> Statement {
    let each = ends.iter().map(|(channel, ends)| format!("NOTIFY \"{channel}\", '{}'", encode(ends)));
    Statement::of(&each.collect::<Vec<_>>().join("; "), &[])
}

fn encode(ends: &BTreeMap<i64, i64>) -> String {
    let payload = ends.iter().map(|(partition, end)| format!("{partition}:{end}")).collect::<Vec<_>>().join(",");
    if payload.len() > MAX_PAYLOAD { String::new() } else { payload }
}

fn decode(payload: &str) -> Option<Vec<(i64, i64)>> {
    let pair = |pair: &str| {
        let (partition, end) = pair.split_once(':')?;
        Some((partition.parse().ok()?, end.parse().ok()?))
    };
    payload.split(',').map(pair).collect()
}

/// Listens until it is aborted. What it hears applies to the membership `id` only, since a later one may be on another server.
pub(super) async fn listen(member: Arc<Member>, id: i64, channels: Vec<String>) {
    let mut attempt = 0;
    let tell = |is_listening: bool, ends: Option<Vec<(i64, i64)>>| {
        let mut shared = member.shared();
        if shared.state.who.is_some_and(|who| who.member == id) {
            shared.is_listening = is_listening;
            shared.needs_poll |= ends.is_none();
            if shared.learn_ends(ends.into_iter().flatten()) || shared.needs_poll {
                member.work.notify_one();
            }
        }
    };
    loop {
        let Some(control) = member.log.database.server().listening().cloned() else { return };
        let listener = control.listen(&channels).await;
        // the connection closes if the log moves to a store's
        drop(control);
        let error = match listener {
            Err(error) => error,
            Ok(mut listener) => {
                attempt = 0;
                tell(true, None);
                loop {
                    match listener.next().await {
                        Ok(notification) => tell(true, decode(notification.payload())),
                        Err(error) => break error,
                    }
                }
            }
        };
        tell(false, None);
        if attempt == 0 {
            tracing::warn!(group = member.group, %error, "cannot listen for new records; polling until that works again");
        }
        attempt += 1;
        tokio::time::sleep(RECONNECT.wait(attempt, fastrand::f64())).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_payload_gives_the_end_offsets_or_asks_for_a_poll() {
        let mut random = fastrand::Rng::with_seed(3);
        for _ in 0..200 {
            let ends: BTreeMap<i64, i64> =
                (0..random.usize(1..600)).map(|_| (random.i64(1..9999), random.i64(0..))).collect();
            let payload = encode(&ends);
            assert!(payload.len() < 8_000);
            assert_eq!(decode(&payload), (!payload.is_empty()).then(|| ends.into_iter().collect()));
        }
        for foreign in ["", "1", "1:", ":2", "1:2,", "a:b", "1:99999999999999999999"] {
            assert_eq!(decode(foreign), None, "{foreign}");
        }
    }
}
