//! The same services on PostgreSQL, Kafka and Redis: nothing but settings changes.

use crate::support::{SERVICES, Storage, client::body, program::Program, violations};
use futures::{StreamExt, stream};
use malote_testkit::servers::{self, Kafka};

#[tokio::test]
async fn a_thousand_payments_settle_on_real_servers() {
    let (Some(storage), Some(redis)) = (Storage::postgres(SERVICES), servers::redis()) else { return };
    // its own, since topics are named after their events
    let Some(kafka) = Kafka::start_or_skip() else { return };
    let transport = format!("kafka://{}", kafka.bootstrap());
    let program = Program::start(&storage, &[("MALOTE_TRANSPORT", &transport), ("MALOTE_REDIS", &redis)]).await;

    let client = &program.client;
    let sent = stream::iter(0..1000).map(|_| async {
        let key = uuid::Uuid::now_v7().to_string();
        let first = client.pay(&key, body(1500, "alice", "bob")).await.expect("an answer");
        let again = client.pay(&key, body(1500, "alice", "bob")).await.expect("an answer");
        assert!(first.status == 202 && again.replayed && again.id() == first.id(), "{first:?} {again:?}");
        first.id()
    });
    let mut ids: Vec<_> = sent.buffer_unordered(32).collect().await;
    ids.push(client.accepted(999_999_999, "carol", "bob").await);
    let ended = client.ended(&ids[1000]).await;
    assert!(ended["reason"] == "INSUFFICIENT_FUNDS" || ended["reason"] == "RISK", "{ended}");

    assert_eq!(violations(&storage, Some(kafka.bootstrap()), &ids).await, [""; 0]);
    let approved = storage.db("fraud").await.number("SELECT count(*) FROM decisions WHERE approved").await;
    assert!((650..=750).contains(&approved), "{approved} of 1001 approved");
    program.stop("TERM").await;
}
