//! Commands follow the rules of participants in Rust.

use crate::scene::{Call, Scene, run};
use serde_json::json;
use uuid::Uuid;

const REPLIES: &str =
    "SELECT concat_ws(' ', type, topic, key, convert_from(payload, 'UTF8'), headers ->> 'malotesagaoperation')
    FROM malote.outbox WHERE type LIKE '%done' ORDER BY seq";
const ORIGIN: &str = "1.0.aaaaaaaaaaaaaaaa";

fn operation(name: &str) -> String {
    format!("{}:{name}:1:step", Uuid::nil())
}

impl Scene {
    /// Sends `do`, or `undo` which compensates it, as a coordinator would.
    pub async fn command(&self, kind: &str) {
        let headers = json!({
            "source": "shop", "malotesaga": "s", "malotesagaversion": "1", "malotesagaid": Uuid::nil(),
            "malotesagaoperation": operation(kind), "malotesagaundoes": (kind == "undo").then(|| operation("do")),
        });
        self.execute(&format!("SELECT malote.publish('{kind}', '{{}}', 'k', headers => '{headers}')")).await;
    }

    /// Sends a step of the service's own saga. Like a coordinator's command, it has a UUIDv7.
    async fn own_command(&self, step: &str, key: &str, payload: &str) {
        let headers = json!({
            "source": "app", "malotesaga": "s", "malotesagaversion": "1", "malotesagaid": Uuid::nil(),
            "malotesagaoperation": operation("do") + step, "malotesagaorigin": ORIGIN,
        });
        let values = format!("'{}', 'do', '{key}', '{headers}', '{payload}'", Uuid::now_v7());
        self.execute(&format!("INSERT INTO malote.outbox (id, type, key, headers, payload) VALUES ({values})")).await;
    }

    async fn insert_saga(&self, origin: &str) {
        let start = format!(
        "INSERT INTO malote.saga (id, definition, version, status, heading, on_request, state, legs, entries, revision, steps, origin)
             VALUES ('{}', 's', 1, 'running', 'do', false, '{{}}', '[]', 0, 1, '[]', '{origin}')",
        Uuid::nil()
    );
        self.execute(&start).await;
    }

    async fn reply(&self, call: Call, kind: &str) {
        let mut tx = self.admit(&call).await.unwrap();
        run(&mut tx, &format!("SELECT malote.reply('{kind}', '[1]', topic => 'replies')")).await.unwrap();
        tx.commit().await.unwrap();
        call.answer(200, &[]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_commits_with_one_reply_which_its_repeat_gets_too() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.command("do").await;
    let call = scene.next().await;
    let unanswered = scene.admit(&call).await.unwrap().commit().await;
    assert!(unanswered.unwrap_err().to_string().contains("reply() was not called"));
    let mut tx = scene.admit(&call).await.unwrap();
    let twice = run(&mut tx, "SELECT malote.reply('done', '{}'); SELECT malote.reply('done', '{}')").await;
    assert!(twice.unwrap_err().contains("twice"));
    tx.rollback().await.unwrap();
    let mut tx = scene.admit(&call).await.unwrap();
    run(&mut tx, "SAVEPOINT s; SELECT malote.reply('done', '{}'); ROLLBACK TO s").await.unwrap();
    assert!(tx.commit().await.unwrap_err().to_string().contains("reply() was not called"));
    scene.reply(call, "done").await;
    scene.command("do").await;
    assert_eq!(scene.until_rows(REPLIES, 2).await, vec![format!("done replies k [1] {}", operation("do")); 2]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stored_operation_answers_neither_other_content_nor_another_saga() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    let origin = |hash: &str| format!("1.0.{}", hash.repeat(16));
    let publish = |step: &str, payload: &str, hash: &str| {
        let headers = json!({
            "malotesaga": "s", "malotesagaversion": "1", "malotesagaid": Uuid::nil(),
            "malotesagaoperation": operation("do") + step, "malotesagaorigin": origin(hash), "source": "order",
        });
        format!("SELECT malote.publish('do', '{payload}', 'k', headers => '{headers}')")
    };
    scene.execute(&publish("", "[1]", "a")).await;
    let call = scene.next().await;
    scene.reply(call, "done").await;
    scene.execute(&publish(" deferred", "[1]", "a")).await;
    let call = scene.next().await;
    let mut tx = scene.admit(&call).await.unwrap();
    run(&mut tx, "SELECT malote.reply_later('r')").await.unwrap();
    tx.commit().await.unwrap();
    call.answer(200, &[]);
    for step in ["", " deferred"] {
        scene.execute(&publish(step, "[2]", "a")).await;
        scene.execute(&publish(step, "[1]", "b")).await;
    }
    scene.until_rows("SELECT reason FROM malote.dead WHERE reason LIKE '%neither executed nor answered%'", 4).await;
    let origins = "SELECT headers ->> 'malotesagaorigin' FROM malote.outbox WHERE type = 'done'";
    assert_eq!(scene.until_rows(origins, 1).await, [origin("a")]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_services_command_to_itself_needs_the_saga_that_sent_it() {
    let Some(scene) = Scene::start(&[]).await else { return };
    let [lost, new] = ["a", "b"].map(|hash| format!("1.0.{}", hash.repeat(16)));
    let headers = json!({
        "malotesaga": "s", "malotesagaversion": "1", "malotesagaid": Uuid::nil(), "malotesagaoperation": operation("do"),
        "malotesagaorigin": lost, "source": "app",
    });
    scene.execute(&format!("SELECT malote.publish('do', '[1]', 'k', headers => '{headers}')")).await;
    scene.until_rows("SELECT error FROM malote.parked WHERE error LIKE '%not found%'", 1).await;
    scene.insert_saga(&new).await;
    scene.until_rows("SELECT reason FROM malote.dead WHERE reason LIKE '%belongs to a lost saga%'", 1).await;
    assert!(!scene.has_request());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_services_own_end_event_needs_its_saga() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    let origin = format!("1.0.{}", "a".repeat(16));
    let headers = json!({ "malotesagaid": Uuid::nil(), "malotesagaorigin": origin, "source": "app" });
    scene.execute(&format!("SELECT malote.publish('ping', '[1]', 'k', headers => '{headers}')")).await;
    scene.until_rows("SELECT error FROM malote.parked WHERE error LIKE '%not found%'", 1).await;
    assert!(!scene.has_request());
    scene.insert_saga(&origin).await;
    assert_eq!(scene.next().await.event()["data"], json!([1]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_is_not_admitted_after_its_compensation() {
    let Some(mut scene) = Scene::start(&["--attempts", "1"]).await else { return };
    scene.command("do").await;
    let late = scene.next().await;
    scene.command("undo").await;
    let compensation = scene.next().await;
    scene.reply(compensation, "undone").await;
    assert!(scene.admit(&late).await.is_none());
    late.answer(200, &[]);
    // its repeat is not even delivered
    scene.command("do").await;
    scene.until_rows("SELECT DISTINCT event_id::text FROM malote.inbox WHERE state = 'done'", 3).await;
    scene.until_rows("SELECT reason FROM malote.dead", 0).await;
    assert_eq!(scene.until_rows(REPLIES, 1).await, [format!("undone replies k [1] {}", operation("undo"))]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_compensation_waits_for_its_open_command() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.command("do").await;
    let call = scene.next().await;
    let mut tx = scene.admit(&call).await.unwrap();
    scene.command("undo").await;
    scene.until_blocked().await;
    run(&mut tx, "SELECT malote.reply('done', '{}')").await.unwrap();
    tx.commit().await.unwrap();
    assert_eq!(scene.next().await.event()["type"], "undo");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_saga_is_told_of_a_dead_letter() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.command("do").await;
    scene.next().await.answer(400, &[("malote-reject", "never")]);
    let notices = "SELECT topic FROM malote.outbox WHERE type = 'malote.saga.given-up.v1'";
    assert_eq!(scene.until_rows(notices, 1).await, ["shop.saga-timer.v1"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pending_command_is_not_delivered_again() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.command("do").await;
    let call = scene.next().await;
    let mut tx = scene.admit(&call).await.unwrap();
    run(&mut tx, "SELECT malote.reply_later('r')").await.unwrap();
    tx.commit().await.unwrap();
    call.answer(200, &[]);
    scene.command("do").await;
    scene.until_rows("SELECT DISTINCT event_id::text FROM malote.inbox WHERE state = 'done'", 2).await;
    scene.execute("SELECT malote.send_reply(consumer, 'r', 'done', '[1]', 'replies') FROM malote.operation").await;
    scene.command("do").await;
    assert_eq!(scene.until_rows(REPLIES, 2).await, vec![format!("done replies k [1] {}", operation("do")); 2]);
}

/// Each transaction that the sidecar could begin for a command would wait for one of the test's locks.
#[tokio::test(flavor = "multi_thread")]
async fn a_new_command_takes_no_transaction_of_the_sidecar() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.insert_saga(ORIGIN).await;
    scene.own_command("1", "k", "1").await;
    let call = scene.next().await;
    let mut tx = scene.admit(&call).await.unwrap();
    run(&mut tx, "SELECT malote.reply('done', '{}')").await.unwrap();
    tx.commit().await.unwrap();

    let mut locks = scene.db.begin().await.unwrap();
    run(&mut locks, "LOCK malote.inbox IN SHARE MODE").await.unwrap();
    for step in ["1", "2"] {
        let name = format!(r#"malote operation "malote". app {}{step}"#, operation("do"));
        run(&mut locks, &format!("SELECT pg_advisory_xact_lock(hashtextextended('{name}', 0))")).await.unwrap();
    }
    call.answer(200, &[]);
    scene.own_command("2", "k", "2").await;
    let next = scene.next().await;
    assert_eq!(next.event()["data"], 2);
    // `admit` shows that the lock has the right name
    let release = async {
        let waiting =
            "SELECT query FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'advisory'";
        scene.until_rows(waiting, 1).await;
        locks.rollback().await.unwrap();
    };
    tokio::join!(scene.reply(next, "done"), release);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_that_is_overtaken_during_its_request_is_settled_from_its_operation() {
    // the overtaking command's payload and call (a compensation has neither), then the replies and the inbox state
    for (other, replies, state) in [
        (Some(("1", "reply('done', '{}')")), 2, "done"),
        (Some(("1", "reply_later('r')")), 0, "done"),
        (Some(("2", "reply('done', '{}')")), 1, "dead"),
        (None, 1, "done"),
    ] {
        let Some(mut scene) = Scene::start(&["--concurrency", "4", "--attempts", "1"]).await else { return };
        scene.insert_saga(ORIGIN).await;
        scene.own_command("", "late", "1").await;
        let late = scene.next().await;
        match other {
            Some((payload, _)) => scene.own_command("", "k", payload).await,
            None => scene.command("undo").await,
        }
        let call = scene.next().await;
        let mut tx = scene.admit(&call).await.unwrap();
        let function = other.map_or("reply('undone', '{}')", |(_, function)| function);
        run(&mut tx, &format!("SELECT malote.{function}")).await.unwrap();
        tx.commit().await.unwrap();
        call.answer(200, &[]);
        assert!(scene.admit(&late).await.is_none());
        let row =
            format!("SELECT state::text FROM malote.inbox WHERE event_id = '{}'", late.event()["id"].as_str().unwrap());
        late.answer(200, &[]);
        assert_eq!(scene.until_rows(&row, 1).await, [state], "{other:?}");
        scene.until_rows(REPLIES, replies).await;
        scene
            .until_rows("SELECT reason FROM malote.dead WHERE reason NOT LIKE '%neither executed nor answered%'", 0)
            .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_that_is_not_admitted_is_a_dead_letter_until_its_repeat_is_answered() {
    let Some(mut scene) = Scene::start(&["--attempts", "1"]).await else { return };
    scene.insert_saga(ORIGIN).await;
    scene.own_command("", "k", "1").await;
    scene.next().await.answer(200, &[]);
    let letters = "SELECT reason FROM malote.dead";
    assert!(scene.until_rows(letters, 1).await[0].contains("has committed no inbox row"));
    scene.own_command("", "k", "1").await;
    let repeat = scene.next().await;
    scene.reply(repeat, "done").await;
    scene.until_rows(letters, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_that_commits_after_its_response_has_one_reply() {
    let Some(mut scene) = Scene::start(&["--attempts", "1"]).await else { return };
    scene.insert_saga(ORIGIN).await;
    scene.own_command("1", "k", "1").await;
    let call = scene.next().await;
    let mut tx = scene.admit(&call).await.unwrap();
    call.answer(200, &[]);
    scene.until_blocked().await;
    run(&mut tx, "SELECT malote.reply('done', '{}')").await.unwrap();
    tx.commit().await.unwrap();
    scene.own_command("2", "k", "2").await;
    assert_eq!(scene.next().await.event()["data"], 2);
    scene.until_rows(REPLIES, 1).await;
}
