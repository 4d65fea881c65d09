//! The idempotency keys of sagas that other sagas' functions start. The tests play the library.

use crate::scene::{Call, Scene, run};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const ANA: &str = r#"{"n": 1, "note": "ana"}"#;
const BOB: &str = r#"{"n": 1, "note": "bob"}"#;

/// A step with an undo, a wait, and an end function.
fn parent(unique_keys: bool) -> Value {
    let replies = |command: &str| json!({"topic": "book", "done": format!("{command}.done")});
    json!({
        "saga": "job", "version": 1, "key": "n", "unique_keys": unique_keys, "state": {"n": "integer", "note": "string"},
        "messages": {"book": replies("book"), "book.undo": replies("book.undo")},
        "steps": [
            {"send": "book", "stuck_on_failure": true, "fields": ["n"], "undo": [{"send": "book.undo", "fields": ["n"]}]},
            {"wait": "yes", "within": "1h"},
        ],
        "on_end": {"function": {"publish": "end", "fields": ["n"]}},
    })
}

impl Scene {
    async fn with_parent(unique_keys: bool) -> Option<Self> {
        let scene = Self::start(&["--command", "book", "--command", "book.undo=book", "--type", "end"]).await?;
        scene.migrate(&parent(unique_keys));
        Some(scene)
    }

    /// Returns the seed that a child would get from this call, and answers the call. The child's state is never the same.
    async fn seed_of_child(&self, call: Call, reply: Option<&str>) -> String {
        let child = json!({"saga": "child", "version": 1, "key": "n", "unique_keys": true,
                           "state": {"n": "integer", "note": "string"}, "steps": [{"sleep": "1h"}]});
        let mut tx = self.admit(&call).await.expect("it is admitted");
        let start = format!(
            "SAVEPOINT child; SELECT malote.test_saga('app', '{child}');
             SELECT malote.start_saga('app', 'child', json_build_object('n', 1, 'note', gen_random_uuid())::text)"
        );
        run(&mut tx, &start).await.unwrap();
        let read = sqlx::query_scalar("SELECT seed FROM malote.saga WHERE definition = 'child'");
        let seed = read.fetch_one(&mut *tx).await.unwrap();
        run(&mut tx, "ROLLBACK TO child").await.unwrap();
        if let Some(reply) = reply {
            run(&mut tx, &format!("SELECT malote.reply('{reply}', '{{}}')")).await.unwrap();
        }
        tx.commit().await.unwrap();
        call.answer(204, &[]);
        seed
    }

    /// Runs and cancels a parent as if all earlier ones were lost without a trace. Returns the seeds of the children of its step, its
    /// undo and its end function. `change` is a statement that commits with the start.
    async fn seeds_of_children(&mut self, state: &str, change: &str) -> [String; 3] {
        // a transaction for each table, because one that locks several can deadlock with the coordinator
        for table in ["saga", "saga_log", "saga_cancellation", "scheduled", "operation"] {
            self.execute(&format!("DELETE FROM malote.{table}")).await;
        }
        // once a saga has expired, the ID of an end function's event depends on the time of the start
        let horizon = "INSERT INTO malote.setting (name, value) VALUES ('saga-horizon', 1) ON CONFLICT DO NOTHING";
        self.execute(&format!("{horizon}; SELECT malote.start_saga('app', 'job', '{state}'); {change}")).await;
        let call = self.next().await;
        let of_step = self.seed_of_child(call, Some("book.done")).await;
        assert!(self.ask("cancel_saga('app', 'job', '1')").await);
        let call = self.next().await;
        let of_undo = self.seed_of_child(call, Some("book.undo.done")).await;
        let call = self.next().await;
        [of_step, of_undo, self.seed_of_child(call, None).await]
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_keys_of_a_child_follow_from_its_parent_and_the_function_that_starts_it() {
    for unique_keys in [false, true] {
        let Some(mut scene) = Scene::with_parent(unique_keys).await else { return };
        let first = scene.seeds_of_children(ANA, "").await;
        assert_eq!(scene.seeds_of_children(ANA, "").await, first);
        let of_other_order = scene.seeds_of_children(BOB, "").await;
        let of_earlier_release = scene.seeds_of_children(ANA, "UPDATE malote.saga SET seeds_children = NULL").await;
        assert_eq!(BTreeSet::from_iter([first, of_other_order, of_earlier_release].concat()).len(), 9);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_keys_of_a_child_follow_from_a_parent_in_another_database() {
    let Some(mut scene) = Scene::with_parent(true).await else { return };
    let mut causes = Vec::new();
    for (state, migrated_at) in [(ANA, "2000"), (ANA, "2000"), (BOB, "2000"), (ANA, "3000"), (ANA, "3000")] {
        for table in ["saga", "saga_log", "scheduled", "operation"] {
            scene.execute(&format!("DELETE FROM malote.{table}")).await;
        }
        scene.execute(&format!("UPDATE malote.migration SET applied_at = '{migrated_at}-01-01'")).await;
        scene.execute(&format!("SELECT malote.start_saga('app', 'job', '{state}')")).await;
        let call = scene.next().await;
        // only the parent's command is left, as in another service's database
        let mut tx = scene.admit(&call).await.expect("it is admitted");
        run(&mut tx, "SAVEPOINT parent; DELETE FROM malote.saga").await.unwrap();
        let cause: String = sqlx::query_scalar("SELECT malote.start_cause()").fetch_one(&mut *tx).await.unwrap();
        causes.push(cause);
        run(&mut tx, "ROLLBACK TO parent; SELECT malote.reply('book.done', '{}')").await.unwrap();
        tx.commit().await.unwrap();
        call.answer(204, &[]);
        scene.until_saga(r#"steps = '["yes"]'"#).await;
    }
    // a parent from before the migration gives the random ID of its command
    assert_eq!(causes[0], causes[1]);
    assert_eq!(BTreeSet::from_iter(causes).len(), 4);
}
