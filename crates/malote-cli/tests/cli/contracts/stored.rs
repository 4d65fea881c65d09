//! `--store`: the messages that wait in a database.

use super::*;
use malote::{Event, Failure, Message, Outbox, Runtime, Transaction, When, inspect::Inspect};
use malote_testkit::wait::wait_until;

on_each_store!(stored_messages_are_checked_against_the_new_release);

/// A release of the ledger that reads `Moved` with this schema, or not at all.
fn release(cli: &Cli, reads: Option<Value>) {
    let schema = reads.clone().unwrap_or(json!(true));
    let flow = document(&schema, &schema);
    cli.write("flow.json", if reads.is_some() { flow.replace("paid.v1", Moved::TYPE) } else { flow });
}

async fn stored_messages_are_checked_against_the_new_release<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    // more than one page of each
    const EACH: i64 = 250;
    ledger.books.fail(|_| true, || Failure::reject("no"));
    let running = start(Runtime::new().with(ledger.service(attempts(1).hold()))).await;
    let moves: Vec<_> = (0..2 * EACH).map(|n| moved(&format!("canary{}", n % EACH), n)).collect();
    ledger.publish(&moves).await;
    let parked = async || Inspect::parked(&ledger.store, &Default::default(), 1000).await.unwrap().len();
    wait_until("each key has a dead letter, and a message behind it", parked, |parked| *parked == EACH as usize).await;
    running.stop().await;
    let mut tx = Outbox::new("ledger", ledger.store.clone()).begin().await.unwrap();
    for n in 0..EACH {
        let envelope = tx.sealer().seal(Message::of(&moved("canary", n)).unwrap()).unwrap();
        tx.schedule(When::After(HOUR), envelope).await.unwrap();
    }
    tx.commit().await.unwrap();

    let check = "contracts check flow.json --store";
    let reading = |n: Value| Some(json!({ "type": "object", "properties": { "n": n }, "required": ["n"] }));
    release(&cli, reading(json!({ "type": "integer" })));
    cli.prints(0, check, &["750 stored messages: no errors."]);

    release(&cli, reading(json!({ "type": "integer", "minimum": 1, "maximum": 497 })));
    let expected =
        ["1 scheduled message in ", "2 parked messages in ", "1 dead letter in ", "`n` is out of range", "3 errors."];
    cli.prints(1, check, &expected);
    cli.prints(0, "status", &["the last contract check had 3 errors"]);
    cli.ends(0, "contracts check flow.json");

    release(&cli, Some(json!({ "properties": { "key": { "enum": ["k"] } } })));
    let printed = cli.ends(1, check).0;
    assert!(printed.contains("`key` has an unknown value") && !printed.contains("canary"), "{printed}");

    release(&cli, None);
    cli.prints(
        1,
        check,
        &["250 dead letters", "the consumer no longer handles this type", "no service handles this type"],
    );
}

#[test]
fn a_database_that_cannot_be_read_is_an_error() {
    project("id", "id").rejects("contracts check --store gone.db", "gone");
}
