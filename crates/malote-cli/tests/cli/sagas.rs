//! Sagas as the person on call sees them, and what that person does, on both stores.

use crate::common::{
    saga::{Charged, Orders, Release, buy, order, sagas, until},
    *,
};
use malote::{Envelope, Event, Message, Outbox, Transaction as _, saga::Status};
use malote_core::{
    EventType,
    internal::operator::Operator,
    saga::{Address, Direction, LegId, OperationId, VERSION},
};
use serde_json::json;
use uuid::Uuid;

on_each_store!(
    a_stuck_saga_is_found_understood_and_mended,
    every_act_that_is_offered_is_possible_as_it_stands_there,
    a_step_is_skipped_with_the_answer_that_is_given,
    what_is_denied_ends_with_3,
    what_nobody_has_dealt_with_ends_with_4_and_is_done_later,
    the_beginning_of_an_id_has_to_mean_one,
    what_nobody_has_code_for_is_told,
    a_definition_is_described,
    the_console_counts_stuck_sagas_by_their_listed_reason,
    bad_input_is_told_what_is_expected,
    what_is_private_is_shown_when_it_is_asked_for,
    a_dead_letter_of_a_saga_names_it,
    an_answer_for_a_saga_that_is_not_there_says_so,
);

const STUCK: Uuid = Uuid::from_u128(0x7b3e_0000_0000_7000_8000_0000_0000_0001);
const OTHER: Uuid = Uuid::from_u128(0x7b3f_0000_0000_7000_8000_0000_0000_0002);

const WHY: &str = "--reason 'the warehouse is open' --yes --wait 60";

async fn a_stuck_saga_is_found_understood_and_mended<S: TestStore>(cli: Cli, orders: Orders<S>) {
    assert_eq!(cli.text("saga list"), "no matching sagas\n");
    orders.completed(OTHER).await;
    orders.stuck(STUCK).await;
    // found
    let stuck = cli.json("saga list --stuck");
    assert_eq!(rows(&stuck), 1, "{stuck:#}");
    assert_eq!((&stuck[0]["id"], &stuck[0]["steps"]), (&json!(STUCK), &json!(["reserve stock"])));
    for (filter, found) in [
        ("", 2),
        ("--status completed", 1),
        ("--status completed --status stuck", 2),
        ("--step 'reserve stock'", 1),
        ("--step 'charge card'", 0),
        ("--definition purchase --version 1", 2),
        ("--version 2", 0),
        ("--definition other", 0),
        ("--older-than 1h", 0),
        ("--older-than 0s", 2),
    ] {
        assert_eq!(rows(&cli.json(&format!("saga list {filter}"))), found, "{filter:?}");
    }
    cli.prints(0, "status", &["1 stuck saga needs a decision\n  malote saga list --stuck\n"]);
    cli.complains(1, "status --check", &["1 stuck saga"]);
    cli.ends(0, "status --check --max-stuck 1");
    // understood
    let shown = cli.text("saga show 7b3e");
    for part in [
        "undo reason  charge card: the card was declined",
        "undo failed",
        "the warehouse is closed",
        "not reached",
        "malote saga retry 7b3e0000-0000-7000-8000-000000000001 --step 'reserve stock' --service ",
        "malote saga abandon",
    ] {
        assert!(shown.contains(part), "{part} in {shown}");
    }
    assert!(!shown.contains("malote saga compensate"), "it has turned back already: {shown}");
    let story = cli.json("saga show 7b3e");
    assert_eq!(column(&story["steps"], "state"), ["undo failed", "refused", "not reached"]);
    let history = column(&story["history"], "what").join(" ");
    assert!(
        history.starts_with("started asked ") && history.contains("turned_back") && history.contains("stuck"),
        "{history}"
    );
    let picture = cli.text("saga show 7b3e --mermaid");
    assert!(picture.starts_with("flowchart TD\n") && picture.contains("undo failed"), "{picture}");
    let short = cli.text("show 7b3e");
    assert!(short.contains("(purchase): ") && short.contains("compensation of reserve stock  failed"), "{short}");
    assert!(!short.contains("published  ") && !short.contains("card-canary"), "{short}");
    cli.prints(0, "show 7b3e --verbose", &["published  ", "compensating  "]);
    cli.prints(0, "show 7b3e --payload", &["State: {", "card-canary", "Command card.charge.v1: {"]);
    // mended
    orders.refusals.accept(Release::TYPE, STUCK);
    cli.prints(0, "saga retry 7b3e --dry-run", &["would be requested"]);
    let done = cli.json(&format!("saga retry 7b3e --step 'reserve stock' {WHY}"));
    assert_eq!((&done["outcome"], &done["act"], &done["dry_run"]), (&json!("done"), &json!("retry"), &json!(false)));
    until(&orders.sagas, STUCK, Status::Compensated).await;
    let audit = cli.json("audit");
    assert_eq!((rows(&audit), &audit[0]["act"]), (1, &json!("saga retry")));
    assert_eq!(audit[0]["reason"], "the warehouse is open");
    let ended = "No actions available: the saga is compensated";
    cli.prints(0, "saga show 7b3e", &[ended, "retried", "the warehouse is open"]);
    orders.running.stop().await;
}

async fn every_act_that_is_offered_is_possible_as_it_stands_there<S: TestStore>(cli: Cli, orders: Orders<S>) {
    // each act has a saga of its own, as the first one ends it
    for (n, act) in ["retry", "skip", "abandon"].into_iter().enumerate() {
        let id = Uuid::from_u128(STUCK.as_u128() + ((n as u128) << 80));
        orders.stuck(id).await;
        let story = cli.json(&format!("saga show {id}"));
        let offered = items(&story["acts"]).find(|offered| offered["act"] == act);
        let line = offered.expect("offered")["command"].as_str().expect("a line").replace("TEXT", "'it is mended'");
        let (out, _) = ended(&cli.shell(&format!("{line} --yes --wait 60")), 0);
        assert!(out.contains(": done: the saga is "), "{out}");
    }
    orders.running.stop().await;
}

async fn a_step_is_skipped_with_the_answer_that_is_given<S: TestStore>(cli: Cli, orders: Orders<S>) {
    // of the second version nobody takes the first step
    let next = sagas(&orders.store, 2);
    let running = order(&orders.store, &orders.log, &orders.refusals, &next).await;
    buy(&orders.store, &next, OTHER).await;
    let story = cli.json("saga show 7b3f");
    assert_eq!((&story["steps"][0]["state"], &story["steps"][0]["due"]), (&json!("asked"), &json!("deadline")));
    assert!(story["steps"][0]["due_at"].is_string() && story["steps"][1]["state"] == "to come", "{story:#}");
    let skip = "saga skip 7b3f --step 'look for fraud'";
    let needed = ["denied: later steps need the reply", "fraud.looked.v1 (its fields: order, note)"];
    cli.prints(3, &format!("{skip} {WHY}"), &needed);
    let incomplete = r#"--reply '{"note": "fine"}'"#;
    cli.prints(3, &format!("{skip} {incomplete} {WHY}"), &["denied: invalid reply", "`order`"]);
    cli.write("answer.json", json!({"order": OTHER}).to_string());
    cli.prints(0, &format!("{skip} --reply @answer.json {WHY}"), &["done: the saga is running"]);
    until(&next, OTHER, Status::Completed).await;
    running.stop().await;
    orders.running.stop().await;
}

async fn what_is_denied_ends_with_3<S: TestStore>(cli: Cli, orders: Orders<S>) {
    orders.completed(OTHER).await;
    for (act, why) in [("compensate", "no compensation for charge card"), ("retry", "ended"), ("abandon", "ended")] {
        cli.prints(3, &format!("saga {act} 7b3f {WHY}"), &["denied: ", why]);
        cli.prints(3, &format!("saga {act} 7b3f --dry-run"), &["would be denied"]);
    }
    let denied = cli.json_of(3, &format!("saga abandon 7b3f {WHY}"));
    assert_eq!(denied["outcome"], "denied");
    let audit = cli.json("audit");
    assert_eq!(rows(&audit), 4, "{audit:#}");
    orders.running.stop().await;
}

async fn what_nobody_has_dealt_with_ends_with_4_and_is_done_later<S: TestStore>(cli: Cli, orders: Orders<S>) {
    orders.stuck(STUCK).await;
    orders.running.stop().await;
    let abandon = "saga abandon 7b3e --reason 'the warehouse is open' --yes --wait 0";
    cli.prints(4, abandon, &["but not executed within", "purchase version 1"]);
    cli.prints(0, "status", &["1 saga action not executed yet"]);
    assert_eq!(cli.json("saga list --stuck")[0]["id"], json!(STUCK), "it stands as it did");
    let story = cli.json("saga show 7b3e");
    let awaited = ["act", "reason"].map(|field| column(&story["awaited"], field));
    assert_eq!(awaited, [["abandon"], ["the warehouse is open"]]);
    cli.prints(0, "saga show 7b3e", &["not yet executed; do not repeat"]);
    let running = order(&orders.store, &orders.log, &orders.refusals, &orders.sagas).await;
    cli.until("status", |found| found[0]["open_acts"] == 0).await;
    assert_eq!(cli.json("saga show 7b3e")["status"], "abandoned");
    assert_eq!(rows(&cli.json("saga show 7b3e")["awaited"]), 0);
    running.stop().await;
}

/// Sends a message of a type whose payload nobody can read, with these attributes.
async fn unreadable<S: TestStore>(store: &S, of: &EventType, attributes: Vec<(String, String)>) {
    let mut tx = Outbox::new("order", store.clone()).begin().await.expect("begun");
    let EventType { name: kind, topic } = of.clone();
    let content_type = "application/json".into();
    let message = Message { kind, topic, key: STUCK.to_string(), content_type, payload: "[]".into() };
    let sealed = tx.sealer().seal(message).expect("sealed");
    tx.append(vec![Envelope { headers: attributes, ..sealed }]).await.expect("written");
    tx.commit().await.expect("committed");
}

async fn a_dead_letter_of_a_saga_names_it<S: TestStore>(cli: Cli, orders: Orders<S>) {
    orders.stuck(STUCK).await;
    let operation =
        OperationId { saga: STUCK, leg: LegId::of("reserve stock"), direction: Direction::Undo, attempt: 9 };
    let address = Address { definition: "purchase".into(), version: 1, operation, undoes: None };
    unreadable(&orders.store, &EventType::of::<Release>(), address.headers()).await;
    let dead = cli.until_rows("dead list", 1).await;
    // an answer that cannot be understood tells what it can
    let mut torn = address.headers();
    torn.iter_mut().filter(|(name, _)| name == VERSION).for_each(|(_, value)| *value = "one".into());
    unreadable(&orders.store, &EventType::of::<Charged>(), torn).await;
    let all = cli.until_rows("dead list", 2).await;
    for row in [&dead[0], &all[1]] {
        let id = row["id"].to_string();
        let letter = cli.json(&format!("dead show {id}"));
        let saga = json!({"definition": "purchase", "id": STUCK, "step": "reserve stock", "direction": "undo"});
        assert_eq!(letter["saga"], saga, "{letter:#}");
        let text = cli.text(&format!("dead show {id}"));
        assert!(text.contains(&format!("purchase {STUCK}, reserve stock (undo)")), "{text}");
        let told = text.lines().find_map(|line| line.trim().strip_prefix("malote ")).expect("a command");
        assert!(cli.text(told).contains(&STUCK.to_string()), "{told}");
    }
    orders.running.stop().await;
}

/// An answer whose saga is not there waits, and says so.
async fn an_answer_for_a_saga_that_is_not_there_says_so<S: TestStore>(cli: Cli, orders: Orders<S>) {
    let operation = OperationId { saga: OTHER, leg: LegId::of("charge card"), direction: Direction::Do, attempt: 1 };
    let address = Address { definition: "purchase".into(), version: 1, operation, undoes: None };
    unreadable(&orders.store, &EventType::of::<Charged>(), address.headers()).await;
    let parked = cli.until_rows("parked", 1).await;
    let says = parked[0]["error"].as_str().expect("an error");
    assert!(says.starts_with(&format!("saga {OTHER} of purchase not found")), "{says}");
    assert!(cli.text("parked").contains("not found"));
    assert_eq!(parked[0]["attempts"], 0, "to wait is no attempt");
    cli.complains(2, "saga show 7b3f", &["no such saga"]);
    // what the page tells to do
    let erase = format!("erase {} --reason 'its saga was lost' --yes", quoted(&column(&parked, "key")[0]));
    assert_eq!(cli.json(&erase)["done"], 1);
    assert_eq!(rows(&cli.json("parked")), 0);
    orders.running.stop().await;
}

async fn the_beginning_of_an_id_has_to_mean_one<S: TestStore>(cli: Cli, orders: Orders<S>) {
    orders.stuck(STUCK).await;
    let alike = Uuid::from_u128(STUCK.as_u128() + 1);
    orders.stuck(alike).await;
    for arguments in ["saga show 7b3e", &format!("saga abandon 7b3e {WHY}")] {
        cli.complains(2, arguments, &[&STUCK.to_string(), &alike.to_string()]);
    }
    cli.complains(2, "saga show ffff", &["no such saga", "malote saga list"]);
    let story = cli.json(&format!("saga show {alike}"));
    assert_eq!(story["id"], json!(alike));
    assert_eq!(rows(&cli.json("saga list --stuck")), 2, "nothing was changed");
    orders.running.stop().await;
}

async fn what_nobody_has_code_for_is_told<S: TestStore>(cli: Cli, orders: Orders<S>) {
    let next = sagas(&orders.store, 2);
    buy(&orders.store, &next, OTHER).await;
    let says = "1 saga of purchase version 2 cannot continue: no process has run this version so far";
    cli.prints(0, "status", &[says]);
    cli.prints(0, "saga show 7b3f", &["purchase version 2 is not registered"]);
    assert!(cli.ends(2, "saga show 7b3f --mermaid").1.contains("is not registered"));
    // a process that has it says so; and one that is gone is missed
    let running = order(&orders.store, &orders.log, &orders.refusals, &next).await;
    cli.until("status", |found| rows(&found[0]["saga_versions"]) == 2).await;
    let status = cli.text("status");
    assert!(!status.contains("has run this version"), "{status}");
    running.stop().await;
    orders.running.stop().await;
}

async fn a_definition_is_described<S: TestStore>(cli: Cli, orders: Orders<S>) {
    cli.until("status", |found| rows(&found[0]["saga_versions"]) == 1).await;
    let table = cli.text("saga describe purchase");
    assert!(
        table.starts_with("# purchase version 1\n") && table.contains("| reserve stock | compensatable |"),
        "{table}"
    );
    assert_eq!(cli.text("saga describe purchase --version 1"), table);
    let picture = cli.text("saga describe purchase --mermaid");
    assert!(picture.starts_with("flowchart TD\n"), "{picture}");
    let outline = cli.json("saga describe purchase");
    assert_eq!((rows(&outline), rows(&outline[0]["steps"])), (1, 3));
    cli.complains(2, "saga describe other", &["unknown saga definition; available: purchase"]);
    cli.complains(2, "saga describe purchase --version 7", &["unknown version; available: 1"]);
    orders.running.stop().await;
}

async fn bad_input_is_told_what_is_expected<S: TestStore>(cli: Cli, orders: Orders<S>) {
    orders.stuck(STUCK).await;
    for (arguments, expected) in [
        ("saga", "Usage"),
        ("saga mend 7b3e", "mend"),
        ("saga list --status broken", "running, compensating, completed"),
        ("saga list --stuck --status running", "cannot be used with"),
        ("saga list --older-than long", "a duration such as"),
        ("saga list --version -1", "-1"),
        ("saga list --limit 0", "--limit"),
        ("saga show", "ID"),
        ("saga show 7b", "at least 4 hexadecimal digits"),
        ("saga show '7b3e\u{1b}[2J'", "at least 4 hexadecimal digits"),
        ("saga show \"';drop table saga;--\"", "at least 4 hexadecimal digits"),
        ("saga show 7b3e --json --mermaid", "cannot be used with"),
        ("saga describe", "DEFINITION"),
        ("saga retry 7b3e", "--reason"),
        ("saga retry 7b3e --reason ' ' --yes", "empty"),
        ("saga retry 7b3e --reason x --actor '' --yes", "empty"),
        ("saga retry 7b3e --wait long --reason x --yes", "--wait"),
        ("saga skip 7b3e --reason x --yes", "--step"),
        ("saga skip 7b3e --step a --reply {secret --reason x --yes", "expected JSON"),
        ("saga skip 7b3e --step a --reply @no/such --reason x --yes", "no/such"),
    ] {
        let err = cli.rejects(arguments, expected);
        assert!(!err.contains('\u{1b}') && !err.contains("{secret"), "{arguments:?}: {err:?}");
    }
    cli.complains(3, "saga abandon ffff --reason x --yes", &["no such saga"]);
    cli.prints(3, &format!("saga retry 7b3e --step nonsense {WHY}"), &["choose \"reserve stock\""]);
    assert_eq!(rows(&cli.json("saga list --stuck")), 1, "nothing was changed");
    orders.running.stop().await;
}

async fn what_is_private_is_shown_when_it_is_asked_for<S: TestStore>(cli: Cli, orders: Orders<S>) {
    orders.stuck(STUCK).await;
    for arguments in ["saga show 7b3e", "saga show 7b3e --json", "saga list --json"] {
        let out = cli.text(arguments);
        assert!(!out.contains("card-canary"), "{out}");
    }
    assert!(cli.text("saga show 7b3e --payload").contains("card-canary"));
    assert_eq!(cli.json("saga show 7b3e --payload")["state"]["card"], "card-canary");
    orders.running.stop().await;
}

/// Otherwise the action of a failure group would select nothing.
async fn the_console_counts_stuck_sagas_by_their_listed_reason<S: TestStore>(cli: Cli, orders: Orders<S>) {
    orders.stuck(STUCK).await;
    orders.stuck(OTHER).await;
    let operator = Operator::of(&orders.store).unwrap();
    let query = operator
        .filtered("summarize_failures", &malote::inspect::Filter::default(), 9)
        .await
        .unwrap()
        .bind(9_u32)
        .bind("stuck");
    let reasons = operator.column::<String>("counting", "reason", query.clone()).await.unwrap();
    assert_eq!(json!(reasons), json!([cli.json("saga list --stuck")[0]["reason"]]));
    assert_eq!(operator.column::<u64>("counting", "total", query).await.unwrap(), [2]);
    orders.running.stop().await;
}
