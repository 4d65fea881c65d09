//! Clients that leave.

use super::fixture::{Bank, EdgeFixture, PAY, leave, raw_payment};
use futures::{StreamExt, stream};
use std::time::Duration;

on_each_edge!(
    a_client_that_leaves_gets_its_payment_and_its_answer,
    a_client_that_leaves_at_any_moment_locks_nothing,
    a_client_that_leaves_inside_its_body_has_asked_for_nothing,
);

const CLIENTS: usize = 100;

async fn a_client_that_leaves_gets_its_payment_and_its_answer<S: Bank>(fixture: EdgeFixture<S>) {
    let body = r#"{"amount": 5, "hold": "inside"}"#;
    let client = fixture.send_raw(&raw_payment("k", body)).await;
    fixture.state.until_waiting(1).await;
    leave(client).await;
    fixture.state.gate.add_permits(1);
    let answer = fixture.pay_to_the_end("k", body).await;
    assert_eq!((answer.status, answer.replayed), (202, true), "{answer:?}");
    assert_eq!(fixture.store.payments("k").await, 1);
    fixture.store.until_no_transaction_is_open().await;
}

async fn a_client_that_leaves_at_any_moment_locks_nothing<S: Bank>(fixture: EdgeFixture<S>) {
    let abandon = async |client: usize| {
        let connection = fixture.send_raw(&raw_payment(&format!("k{client}"), PAY)).await;
        tokio::time::sleep(Duration::from_micros(client as u64 * 300)).await; // the moment of the fault
        drop(connection);
    };
    stream::iter(0..CLIENTS).map(abandon).buffer_unordered(32).collect::<Vec<()>>().await;
    let retry = async |client: usize| fixture.pay_to_the_end(&format!("k{client}"), PAY).await;
    let replies: Vec<_> = stream::iter(0..CLIENTS).map(retry).buffer_unordered(8).collect().await;
    assert!(replies.iter().all(|reply| reply.status == 202), "{replies:?}");
    let twice = "select count(*) from (select key from payment group by key having count(*) <> 1) as wrong";
    assert_eq!(fixture.store.count(twice).await, 0, "keys that did not make one payment");
    assert_eq!(fixture.store.count("select count(*) from payment").await, i64::try_from(CLIENTS).unwrap());
    fixture.store.until_no_transaction_is_open().await;
}

async fn a_client_that_leaves_inside_its_body_has_asked_for_nothing<S: Bank>(fixture: EdgeFixture<S>) {
    leave(fixture.send_raw(&raw_payment("k", PAY)[..90]).await).await;
    let first = fixture.pay("k", PAY).await;
    assert_eq!((first.status, first.replayed), (202, false));
    assert_eq!(*fixture.state.runs.borrow(), 1);
}
