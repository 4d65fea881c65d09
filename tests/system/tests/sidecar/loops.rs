//! A function step with `each`, whose elements defer their replies. The tests play the library.

use crate::scene::{Call, Scene, run};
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
async fn no_loop_begins_beside_a_process_of_an_earlier_release() {
    let Some(scene) = Scene::start(&["--command", "book"]).await else { return };
    // seen in the future, so that it does not expire on a slow machine
    scene.execute("INSERT INTO malote.setting (name, value) VALUES ('consumer:7@old;', 99999999999)").await;
    scene.migrate(&booking());
    scene.start_rooms(1).await;
    assert_eq!(scene.sent_elements(1).await, "3");
}
