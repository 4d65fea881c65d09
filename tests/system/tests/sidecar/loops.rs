//! A function step with `each`, whose elements defer their replies. The tests play the library.

use crate::{
    documents::SAGAS,
    scene::{Call, Scene, run},
};
use malote_testkit::wait::wait_until;
use serde_json::{Value, json};

fn booking() -> Value {
    json!({
        "saga": "job", "version": 1, "key": "n", "state": {"n": "integer", "rooms": "array"},
        "messages": {"book": {"done": "book.done"}},
        "steps": [{"send": "book", "stuck_on_failure": true, "nothing_to_undo": true, "each": {"in": "state.rooms"}, "fields": {"n": "part"}}],
    })
}

impl Scene {
    async fn start_rooms(&self, n: i64) {
        assert!(self.ask(&format!(r#"start_saga('app', 'job', '{{"n": {n}, "rooms": [3, 1, 2]}}')"#)).await);
    }

    /// How many of the saga's elements have been sent.
    async fn sent_elements(&self, n: i64) -> String {
        let sent =
            format!("SELECT json_array_length(steps::json)::text FROM malote.saga WHERE key = '{n}' AND steps <> '[]'");
        self.until_rows(&sent, 1).await.remove(0)
    }

    async fn reply_later(&self, call: Call) {
        let mut tx = self.admit(&call).await.expect("it is admitted");
        run(&mut tx, &format!("SELECT malote.reply_later('room {}')", call.n())).await.unwrap();
        tx.commit().await.unwrap();
        call.answer(204, &[]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn elements_are_sent_in_order_and_wait_together_for_their_deferred_replies() {
    let Some(mut scene) = Scene::start(&["--command", "book"]).await else { return };
    scene.migrate(&booking());
    scene.start_rooms(1).await;
    for (room, sent) in [(3, "1"), (1, "2"), (2, "3")] {
        let call = scene.next().await;
        assert_eq!((call.n(), &*scene.sent_elements(1).await), (room, sent));
        scene.reply_later(call).await;
    }
    for room in [2, 1, 3] {
        scene.execute(&format!("SELECT malote.send_reply('app', 'room {room}', 'book.done', '{{}}')")).await;
    }
    scene.until_saga("status = 'completed'").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_next_element_does_not_wait_for_the_backoff_of_a_skipped_one() {
    let Some(mut scene) = Scene::start(&["--command", "book"]).await else { return };
    // only a declaration tells the sidecar that the command calls its saga's own function
    scene.terminate().await;
    let settings = "declaration = 'job.json'\nsidecar.limits.book.first_backoff = '10m'";
    let answers = json!([{"type": "book", "topic": "book", "done": "book.done"}]);
    scene.declare(settings, &json!({"service": "app", "answers": answers, "sagas": [booking()]}));
    scene.fleet.restart(0);
    scene.fleet.ready(0).await;
    scene.start_rooms(1).await;
    scene.next().await.answer(500, &[]);
    scene.until_rows("SELECT what FROM malote.parked WHERE attempts > 0", 1).await;
    scene.act("skip 1 --step book#3");
    // the jitter may have allowed another attempt before the skip
    loop {
        let call = scene.next().await;
        if call.n() == 1 {
            break;
        }
        call.answer(500, &[]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn loops_begin_and_resume_only_once_no_process_of_an_earlier_release_may_run() {
    let Some(scene) = Scene::start(&["--command", "book"]).await else { return };
    let until_built = async |times| {
        let built = async || scene.fleet.stderr(0).matches("coordinates job version 1").count();
        wait_until("the coordinator is built anew", built, |built| *built == times).await;
    };
    scene.migrate(&booking());
    until_built(1).await;
    scene.start_rooms(3).await;
    assert_eq!(scene.sent_elements(3).await, "1");
    // seen in the future, so that it does not expire on a slow machine
    scene.execute("INSERT INTO malote.setting (name, value) VALUES ('consumer:7@old;', 99999999999)").await;
    until_built(2).await;
    scene.start_rooms(1).await;
    assert_eq!(scene.sent_elements(1).await, "3");
    // 0.6.0 applies the first element's reply, and sends no other; a parallel wait may have a distant deadline
    let stall = r#"UPDATE malote.saga SET waits_until = now() + interval '7 days',
        legs = jsonb_set(jsonb_set(legs::jsonb, '{0,state}', '{"is": "done"}'), '{0,doing,answer}', '"done"') WHERE key = '3'"#;
    scene.execute(stall).await;

    scene.execute("DELETE FROM malote.setting WHERE name = 'consumer:7@old;'").await;
    until_built(3).await;
    scene.start_rooms(2).await;
    assert_eq!(scene.sent_elements(2).await, "1");
    scene.until_saga(r#"key = '3' AND steps = '["book#1"]'"#).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_list_may_change_after_a_loop_with_an_undo_only_without_an_earlier_release() {
    let Some(scene) = Scene::start(&["--command", "book", "--command", "cancel"]).await else { return };
    let mut document = booking();
    document["messages"]["cancel"] = json!({"done": "cancel.done"});
    document["steps"][0]["nothing_to_undo"] = false.into();
    document["steps"][0]["undo"] = json!([{"send": "cancel", "fields": {"n": "part"}}]);
    document["steps"] = json!([document["steps"][0], {"wait": "changed", "within": "1h", "done": ["rooms"]}]);
    scene.execute("INSERT INTO malote.setting (name, value) VALUES ('consumer:7@old;', 99999999999)").await;
    scene.declare(SAGAS, &document);
    let refusal = scene.run_in_folder(&["migrate", "--actor", "test"]);
    assert!(String::from_utf8_lossy(&refusal.stderr).contains("would undo the wrong elements"), "{refusal:?}");
    scene.execute("DELETE FROM malote.setting WHERE name = 'consumer:7@old;'").await;
    scene.migrate(&document);
}
