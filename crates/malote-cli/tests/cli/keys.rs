//! Lists lead with the business key, unaltered, and every action accepts it.

use crate::common::{api::Api, saga::Orders, *};
use malote::{inspect::hidden_key, postgres::Postgres, saga::id_for_key};
use malote_console::text::plain;
use malote_core::internal::document::Document;
use serde_json::json;
use uuid::Uuid;

on_each_store!(a_key_selects_the_lanes_of_all_its_sagas, the_key_option_is_no_prefix_of_an_id);

const WHY: &str = "--reason fixed --yes";

/// Adds a dead letter to each lane.
async fn fail<S: TestStore>(cli: &Cli, store: &S, kind: &str, lanes: &[String]) {
    let (table, columns, values) = match cli.store().starts_with("postgres") {
        true => ("malote.dead", "header_names, header_values", "'{}', '{}', '{}', now(), now()"),
        false => ("malote_dead", "record_headers", "'[]', x'7b7d', 0, 0"),
    };
    for (n, lane) in lanes.iter().enumerate() {
        let insert = format!(
            "INSERT INTO {table} (by, what, type, topic, key, reason, attempts, {columns}, record_payload, first_at, last_at)
             VALUES ('consumer ledger', 'e{n}', '{kind}', 't', '{lane}', 'pwd=canary', 1, {values})"
        );
        store.run(&insert).await;
    }
}

fn lane(key: &str, saga: u128) -> String {
    format!("{key} (saga {})", Uuid::from_u128(saga))
}

async fn a_key_selects_the_lanes_of_all_its_sagas<S: TestStore>(cli: Cli, store: S) {
    let others = ["b-1".into(), "b-1 (saga of old)".into(), lane("b-10", 1)];
    let lanes = Vec::from_iter((1..=12).map(|saga| lane("b-1", saga)).chain(others));
    fail(&cli, &store, "hold.v1", &lanes).await;
    let discard = cli.json("dead discard --key b-1 --dry-run");
    assert_eq!((&discard["done"], &discard["excluded"]), (&json!(1), &json!(12)));
    for (list, action) in [("dead list", "dead redrive"), ("parked", "retry")] {
        let table = cli.text(&format!("{list} --key b-1"));
        assert_eq!(table.matches("\nb-1  hold.v1").count(), 13, "{table}");
        assert!(column(&cli.json(list), "key").contains(&lanes[0]), "JSON has the lane");
        assert_eq!(cli.json(&format!("{list} --key b-1 --group"))[0]["count"], 13);
        let preview = cli.both(0, &format!("{action} --key b-1 --dry-run"));
        assert_eq!(preview.matches("b-1  hold.v1").count(), 13, "{preview}");
        assert!(preview.contains(&format!("in ledger, saga {}", Uuid::from_u128(12))), "{preview}");
        assert_eq!(
            rows(&cli.json(&format!("{list} --key {}", Uuid::from_u128(1)))),
            1 + usize::from(list == "dead list")
        );
        assert_eq!(cli.json(&format!("{action} --key '{}' --dry-run", lanes[0]))["done"], 1);
        assert_eq!(cli.json(&format!("{action} b-1 {WHY}"))["done"], 13);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_key_is_accepted_as_it_is_shown() {
    let (cli, ledger) = on_sqlite().await;
    let long = "k".repeat(300);
    let keys = ["token=abc", "pwd=abc", "sip://user:pw@host", "a\n\u{1b}[2J", "b\\n", long.as_str()].map(str::to_owned);
    fail(&cli, &ledger.store, "hold.v1", &keys).await;
    let api = Api::start(&cli, "--users users").await;
    let letters = api.get(200, "/dead-letters").await;
    assert_eq!(column(&letters["items"], "key"), keys);
    assert!(!letters.to_string().contains("canary"), "{letters}");
    let table = cli.text("dead list");
    for key in keys {
        let request = json!({"service": "ledger", "action": "discard", "select": {"key": key}});
        assert_eq!(api.post(200, "/actions/preview", &request).await["sample"][0]["key"], key);
        let shown = plain(&key);
        assert!(table.contains(&format!("\n{shown}  ")), "{shown}: {table}");
        let discard = format!("dead discard --key {}", quoted(&shown));
        cli.complains(0, &format!("{discard} --dry-run"), &[&format!("{shown}  hold.v1")]);
        assert_eq!(cli.json(&format!("{discard} {WHY}"))["done"], 1, "{shown}");
    }
    let alike = ["pad", " pad ", "'pad'"];
    cli.ends(3, &format!("erase ' pad ' {WHY}"));
    assert_eq!(alike.map(|key| rows(&cli.json(&format!("audit --key {}", quoted(key))))), [0, 1, 0]);
    ledger.publish(&alike.map(|key| moved(key, 1))).await;
    for key in alike {
        let shown = cli.output(&format!("show {} --json", quoted(key))).stdout;
        assert_eq!(serde_json::from_slice::<serde_json::Value>(&shown).unwrap()["id"], key);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_business_key_stands_for_its_saga_and_its_timers() {
    let Some((cli, store)) = set_up::<Postgres>().await else { return };
    let document = r#"{"saga": "trip", "version": 1, "key": "id", "state": {"id": "string"},
                       "steps": [{"name": "approval", "wait": "approved.v1", "within": "2d"}]}"#;
    store.store_saga_documents("order", &[Document::parse(document).unwrap()]).await.unwrap();
    let uuid = Uuid::max().to_string();
    for key in ["t-1", uuid.as_str()] {
        store.run(&format!(r#"SELECT malote.start_saga('order', 'trip', '{{"id": "{key}"}}')"#)).await;
    }
    let id = id_for_key("trip", "t-1");
    fail(&cli, &store, "order.saga-timer.v1", &[id.to_string(), lane(&id.to_string(), id.as_u128())]).await;
    cli.ends(4, &format!("saga signal t-1 --signal approved.v1 {WHY} --wait 0"));
    for list in ["saga list", "outbox --key t-1", "dead list --key t-1", "audit --key t-1"] {
        let table = cli.text(list);
        assert!(table.lines().any(|line| line.trim().starts_with("t-1") && line.contains("trip")), "{list}: {table}");
        assert!(!table.contains(&id.to_string()) && !table.contains("saga-timer"), "{list}: {table}");
    }
    assert_eq!(cli.json(&format!("saga abandon t-1 {uuid} --dry-run"))["done"], 2);
    assert_eq!(cli.json("saga abandon --key t-1 --definition trip --dry-run")["done"], 1);
    assert_eq!(column(&cli.json("saga list --key t-1"), "id"), [id.to_string()]);
    assert_eq!(rows(&cli.json("saga list --key t-1 --stuck")), 0);

    let api = Api::start(&cli, "--users users").await;
    let listed = api.get(200, "/sagas?key=t-1").await;
    assert_eq!(column(&listed["items"], "id"), [id.to_string()]);
    for (action, key, count) in [
        ("saga_abandon", "t-1", 1),
        ("saga_abandon", "t-2", 0),
        ("redrive", "t-1", 2),
        ("discard", "t-1", 0),
        ("erase", "t-1", 0),
    ] {
        let request = json!({"service": listed["items"][0]["service"], "action": action, "select": {"key": key}});
        let preview = api.post(200, "/actions/preview", &request).await;
        assert_eq!((&preview["count"], rows(&preview["sample"])), (&json!(count), count), "{action} {key}");
    }
    assert_eq!(rows(&api.get(200, "/sagas?key=t-1&status=stuck").await["items"]), 0);
    cli.prints(3, &format!("erase t-1 {WHY}"), &["excludes 2 messages"]);
    assert_eq!(rows(&cli.json("dead list --key t-1")), 2);
    assert!(column(&cli.json("audit --action erase"), "target").contains(&hidden_key(&id.to_string())));

    // a participant has no sagas, and the command has another ordering key
    let (stock, participant) = on_sqlite().await;
    fail(&stock, &participant.store, "hold.v1", &[lane("sku-7", id.as_u128()), lane("sku-7", 1), "t-10".into()]).await;
    let settings =
        format!("services.order.store = {}\nservices.stock.store = {}", json!(cli.store()), json!(stock.store()));
    let both = Cli::new(&[("malote.toml", &settings)]);
    for (list, action) in [("dead list", "dead redrive"), ("parked", "retry")] {
        assert_eq!(
            column(&both.json(&format!("{list} --key t-1 --service stock")), "key"),
            [lane("sku-7", id.as_u128())]
        );
        assert_eq!(both.json(&format!("{action} --key t-1 --service stock {WHY}"))["done"], 1);
    }
    both.prints(0, "saga list --service order", &["`malote show KEY`"]);
    both.prints(0, "parked --service stock", &["`malote show KEY --payload`"]);
}

async fn the_key_option_is_no_prefix_of_an_id<S: TestStore>(cli: Cli, orders: Orders<S>) {
    orders.stuck(Uuid::from_u128(0x1042 << 112)).await;
    cli.ends(0, "saga abandon 1042 --dry-run");
    for (selection, code) in [("--key 1042", 3), ("--key 10420000", 3), ("--key a-1", 3), ("--key 1042 --stuck", 2)] {
        cli.complains(code, &format!("saga abandon {selection} --dry-run"), &["no such saga"]);
    }
}
