//! A process that is killed again and again under load loses nothing and does nothing twice.

use crate::support::{
    Storage, assert_consistent,
    client::{Client, body, pay_until_accepted},
    eventually, mails,
    program::Program,
};
use futures::{StreamExt, stream};
use malote_testkit::servers::Port;
use std::cell::Cell;

const PAYMENTS: usize = 400;
const CLIENTS: usize = 8;
const KILLS: usize = 6;

#[tokio::test]
async fn kills_under_load_lose_nothing_and_repeat_nothing() {
    let (storage, port) = (Storage::sqlite(), Port::claim().expect("a port"));
    let address = format!("127.0.0.1:{}", port.number());
    let settings = [("MALOTE_HTTP", &*address), ("MALOTE_LEASE_MS", "500"), ("MALOTE_REQUEST_MS", "700")];
    let mut program = Program::start(&storage, &settings).await;
    let (servers, accepted) = ([Client::new(&format!("http://{address}"))], Cell::new(0));
    let load = stream::iter(0..PAYMENTS).map(|number| pay_until_accepted(&servers, number, body(1500, "alice", "bob")));
    let load = load.buffer_unordered(CLIENTS).inspect(|_| accepted.set(accepted.get() + 1));
    let kills = async {
        for kill in 1..=KILLS {
            // somewhere within the next stretch of the load, so that work is in flight
            let reached = kill * PAYMENTS / (KILLS + 1) + fastrand::usize(..PAYMENTS / (KILLS + 1) / 2);
            eventually("the load goes on", async || accepted.get() >= reached).await;
            program.kill().await;
            program = Program::start(&storage, &settings).await;
        }
        program
    };
    let (ids, program) = tokio::join!(load.collect::<Vec<_>>(), kills);
    assert_consistent(&storage, &ids).await;
    assert_eq!(mails(&storage).len(), PAYMENTS);
    program.stop("TERM").await;
}

/// All of them are killed with payments under way, and come back when the deadlines have passed.
#[tokio::test]
async fn an_outage_puts_no_payment_under_review() {
    let storage = Storage::sqlite();
    // the others are away already, so that every payment is under way
    let program = Program::start_one("payment", &storage, &[]).await;
    program.client.ready().await;
    let mut ids = Vec::new();
    for _ in 0..60 {
        ids.push(program.client.accepted(1500, "alice", "bob").await);
    }
    program.kill().await;
    let payment = storage.db("payment").await;
    assert_eq!(payment.execute("UPDATE malote.scheduled SET due_at = created_at").await.expect("a table"), 60);

    let _program = Program::start(&storage, &[]).await;
    assert_consistent(&storage, &ids).await;
    let overdue = "SELECT count(*) FROM malote.outbox WHERE type = 'payment.overdue.v1'";
    assert_eq!(payment.number(overdue).await, 0, "put under review though nothing was wrong");
}
