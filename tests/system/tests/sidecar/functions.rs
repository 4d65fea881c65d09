//! What a sidecar adds to the requests for function steps. The tests play the library.

use crate::scene::{Call, Scene, run};
use serde_json::{Value, json};

/// The effect `book` and its compensation, then a wait.
pub fn booking(version: u32) -> Value {
    let replies = |command: &str| json!({"topic": "book", "done": format!("{command}.done"), "refused": format!("{command}.refused")});
    json!({
        "saga": "job", "version": version, "key": "n", "state": {"n": "integer", "note": "string?", "hold": "integer?"},
        "messages": {"book": replies("book"), "book.undo": replies("book.undo")},
        "steps": [
            {"send": "book", "stuck_on_failure": true, "fields": ["n", "note?"], "done": {"hold": "reply.hold"},
             "undo": [{"send": "book.undo", "fields": ["n", "note?", "hold?"]}]},
            {"wait": "yes", "refused_by": "no", "within": "1h", "done": {"note": "reply.note?"}},
        ],
    })
}

impl Scene {
    async fn with_saga(document: &Value) -> Option<Self> {
        let scene = Self::start(&["--command", "book", "--command", "book.undo=book", "--grace", "4s"]).await?;
        scene.migrate(document);
        Some(scene)
    }

    pub async fn reply_with(&self, call: Call, kind: &str, payload: &str) {
        let mut tx = self.admit(&call).await.expect("it is admitted");
        run(&mut tx, &format!("SELECT malote.reply('{kind}', '{payload}')")).await.unwrap();
        tx.commit().await.unwrap();
        call.answer(204, &[]);
    }

    pub async fn ask(&self, call: &str) -> bool {
        self.until_rows(&format!("SELECT malote.{call}::text"), 1).await == ["true"]
    }

    async fn succeed_late(&self, token: &str) -> bool {
        self.ask(&format!(r#"reply_late('{token}', 'book.done', '{{"hold": 7}}')"#)).await
    }

    pub async fn signal(&self, n: i64, kind: &str) -> bool {
        self.ask(&format!("signal_saga('app', 'job', '{n}', '{kind}', '{{}}')")).await
    }

    pub async fn pass_deadlines(&self) {
        self.execute("UPDATE malote.scheduled SET due_at = now()").await;
    }

    pub async fn until_saga(&self, condition: &str) {
        self.until_rows(&format!("SELECT status FROM malote.saga WHERE {condition}"), 1).await;
    }

    /// Starts a saga as if all others were lost without a trace, and returns the key of its effect.
    async fn key_of_start(&mut self, state: &str) -> String {
        // a transaction for each table, because one that locks several can deadlock with the coordinator
        for table in ["saga", "saga_log", "saga_signal", "scheduled", "operation"] {
            self.execute(&format!("DELETE FROM malote.{table}")).await;
        }
        assert!(self.ask(&format!("start_saga('app', 'job', '{state}')")).await);
        let call = self.next().await;
        let key = call.header("idempotency-key").to_owned();
        self.reply_with(call, "book.done", r#"{"hold": 7}"#).await;
        self.until_saga("state LIKE '%hold%'").await;
        key
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_compensation_gets_the_result_and_the_key_of_a_step_that_it_was_sent_before() {
    let Some(mut scene) = Scene::with_saga(&booking(1)).await else { return };
    scene.execute(&format!(r#"SELECT malote.start_checked_saga('app', '{}', '{{"n": 1}}')"#, booking(1))).await;
    let step = scene.next().await;
    let key = step.header("idempotency-key").to_owned();
    // a signal can set `note`
    assert_eq!(step.event()["malotevalidated"], r#"["n"]"#);
    assert!(scene.ask("cancel_saga('app', 'job', '1')").await);
    scene.until_saga("status = 'compensating'").await;
    assert!(!scene.signal(1, "yes").await);

    scene.reply_with(step, "book.done", r#"{"hold": 7}"#).await;
    let undo = scene.next().await;
    assert_eq!((&undo.event()["data"], &undo.event()["maloteeffectkey"]), (&json!({"n": 1, "hold": 7}), &json!(key)));
    scene.reply_with(undo, "book.undo.done", "{}").await;
    scene.until_saga("status = 'compensated'").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deferred_result_after_the_arrival_of_its_undo_reaches_neither_that_nor_the_state() {
    let Some(mut scene) = Scene::with_saga(&booking(1)).await else { return };
    scene.start_job(1).await;
    let step = scene.next().await;
    let mut tx = scene.admit(&step).await.expect("it is admitted");
    run(&mut tx, "SELECT malote.reply_later('room')").await.unwrap();
    tx.commit().await.unwrap();
    step.answer(204, &[]);
    assert!(scene.ask("cancel_saga('app', 'job', '1', 'too dear')").await);

    let first = scene.next().await;
    let reply = r#"SELECT malote.send_reply('app', 'room', 'book.done', '{"hold": 7}')"#;
    assert_eq!(scene.until_rows(reply, 1).await, ["compensated"]);
    scene.until_rows("SELECT what FROM malote.saga_log WHERE what = 'done' AND direction = 'do'", 1).await;
    first.answer(500, &[("malote-reject", "a bug")]);
    scene.until_saga("status = 'stuck'").await;
    scene.malote(&["saga", "retry", "--stuck", "--actor", "test", "--reason", "fixed", "--yes"]);
    let second = scene.next().await;
    assert_eq!(second.event()["data"], json!({"n": 1}));
    scene.reply_with(second, "book.undo.done", "{}").await;
    scene.until_saga("status = 'compensated' AND state NOT LIKE '%hold%'").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_waits_for_an_unanswered_attempt_whose_success_is_recorded() {
    let Some(mut scene) = Scene::with_saga(&booking(1)).await else { return };
    scene.start_job(1).await;
    let first = scene.next().await;
    let token = first.header("malote-attempt").to_owned();
    assert_eq!((first.header("malote-timeout"), &first.event()["malotevalidated"]), ("3600000", &Value::Null));
    first.answer(504, &[]);

    let second = scene.next().await;
    let mut tx = scene.admit(&second).await.unwrap();
    assert!(run(&mut tx, "SELECT malote.reply('book.refused', '{}')").await.unwrap_err().contains("withheld"));
    tx.rollback().await.unwrap();
    second.answer(409, &[("malote-error", "RefusalWithheld"), ("retry-after", "3600")]);
    scene.until_rows("SELECT what FROM malote.parked WHERE error LIKE '%may still succeed%'", 1).await;

    assert_eq!([scene.succeed_late(&token).await, scene.succeed_late(&token).await], [true, false]);
    scene.until_saga("state LIKE '%\"hold\":7%'").await;
    scene.until_rows("SELECT kind FROM malote.incident", 0).await;

    // its repeat is no failure, but the opposite signal comes too late
    assert!(scene.signal(1, "no").await);
    scene.until_saga("status = 'compensating'").await;
    assert_eq!([scene.signal(1, "no").await, scene.signal(1, "yes").await], [true, false]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_effect_whose_undo_is_skipped_is_not_called_again_and_its_running_attempt_is_reported() {
    let Some(mut scene) = Scene::with_saga(&booking(1)).await else { return };
    // only a declaration tells the sidecar that these commands call its saga's own functions
    scene.terminate().await;
    let answers = ["book", "book.undo"].map(|kind| {
        json!({"type": kind, "topic": "book", "done": format!("{kind}.done"), "refused": format!("{kind}.refused")})
    });
    scene.declare("declaration = 'job.json'", &json!({"service": "app", "answers": answers, "sagas": [booking(1)]}));
    scene.fleet.restart(0);
    scene.fleet.ready(0).await;
    let skip = ("skip --step book", "compensated");
    for (n, (action, status), succeeds) in [(1, skip, false), (2, skip, true), (3, ("abandon", "abandoned"), false)] {
        scene.start_job(n).await;
        // the undo is parked behind the retry
        scene.next().await.answer(500, &[]);
        let step = scene.next().await;
        assert!(scene.ask(&format!("cancel_saga('app', 'job', '{n}')")).await);
        scene.until_rows("SELECT what FROM malote.parked", 2).await;
        scene.act(&format!("{action} {n}"));
        scene.until_saga(&format!("status = '{status}' AND key = '{n}'")).await;
        if succeeds {
            scene.reply_with(step, "book.done", r#"{"hold": 7}"#).await;
        } else {
            step.answer(500, &[]);
        }
        scene.until_rows("SELECT id FROM malote.operation WHERE type IS NULL AND id LIKE '%:undo:%'", n as usize).await;
        scene.until_rows("SELECT what FROM malote.parked", 0).await;
        scene.until_rows("SELECT kind FROM malote.incident WHERE kind = 'late-success'", n as usize).await;
        assert!(!scene.has_request());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_deferral_is_stored_and_is_an_orphaned_effect_after_the_compensation() {
    let Some(mut scene) = Scene::with_saga(&booking(1)).await else { return };
    for (n, is_cancelled, outcome) in [(1, false, "sent"), (2, true, "compensated")] {
        scene.start_job(n).await;
        let step = scene.next().await;
        let record = format!("record_pending('{}', 'room {n}', 'book.done')", step.header("malote-attempt"));
        step.answer(500, &[("malote-reject", "too slow")]);
        scene.until_saga("status = 'stuck'").await;
        if is_cancelled {
            assert!(scene.ask(&format!("cancel_saga('app', 'job', '{n}')")).await);
            let undo = scene.next().await;
            scene.reply_with(undo, "book.undo.done", "{}").await;
            scene.until_saga("status = 'compensated'").await;
        }
        assert_eq!([scene.ask(&record).await, scene.ask(&record).await], [true, false]);
        let reply = format!(r#"SELECT malote.send_reply('app', 'room {n}', 'book.done', '{{"hold": 7}}')"#);
        assert_eq!(scene.until_rows(&reply, 1).await, [outcome]);
        scene.until_rows("SELECT status FROM malote.saga WHERE status = 'stuck'", 0).await;
        scene.until_rows("SELECT kind FROM malote.incident WHERE kind = 'orphaned-effect'", is_cancelled.into()).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_waits_for_an_attempt_that_a_shutdown_has_cut_off() {
    let Some(mut scene) = Scene::with_saga(&booking(1)).await else { return };
    scene.start_job(1).await;
    let _running = scene.next().await;
    assert!(scene.signal(1, "no").await);
    scene.until_saga("legs LIKE '%@signal%'").await;
    assert_eq!([scene.signal(1, "no").await, scene.signal(1, "yes").await], [true, false]);
    scene.terminate().await;
    scene.fleet.restart(0);
    let second = scene.next().await;
    let mut tx = scene.admit(&second).await.unwrap();
    assert!(run(&mut tx, "SELECT malote.reply('book.refused', '{}')").await.unwrap_err().contains("withheld"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_success_that_contradicts_a_refusal_fails_the_status() {
    let Some(mut scene) = Scene::with_saga(&booking(1)).await else { return };
    scene.start_job(1).await;
    let first = scene.next().await;
    let token = first.header("malote-attempt").to_owned();
    first.answer(409, &[("retry-after", "1")]);
    let second = scene.next().await;
    scene.reply_with(second, "book.refused", "{}").await;
    scene.until_saga("status = 'compensated'").await;

    assert!(scene.succeed_late(&token).await);
    assert_eq!(scene.until_rows("SELECT kind FROM malote.incident", 1).await, ["orphaned-effect"]);
    assert_eq!(scene.malote(&["status", "--check"]).status.code(), Some(1));
}

#[tokio::test(flavor = "multi_thread")]
async fn unique_keys_depend_on_the_store_and_the_order_once_no_earlier_sidecar_runs() {
    const ANA: &str = r#"{"n": 1, "note": "ana"}"#;
    const BOB: &str = r#"{"n": 1, "note": "bob"}"#;
    let Some(mut scene) = Scene::with_saga(&booking(1)).await else { return };
    let shared = scene.key_of_start(ANA).await;
    assert_eq!(scene.key_of_start(BOB).await, shared);

    let mut unique = booking(2);
    unique["unique_keys"] = true.into();
    let earlier = "SELECT service, gen_random_uuid(), release, false, (content::jsonb - 'applies_seeds')::json, emits";
    scene
        .execute(&format!("INSERT INTO malote.declaration {earlier} FROM malote.declaration WHERE service = 'app'"))
        .await;
    scene.declare(crate::documents::SAGAS, &unique);
    let refused = scene.run_in_folder(&["migrate", "--actor", "test"]);
    assert!(String::from_utf8_lossy(&refused.stderr).contains("without the option"), "{refused:?}");
    scene.execute("DELETE FROM malote.declaration WHERE service = 'app' AND content ->> 'applies_seeds' IS NULL").await;
    scene.migrate(&unique);

    let own = scene.key_of_start(ANA).await;
    assert_eq!(scene.key_of_start(ANA).await, own);
    let of_other_order = scene.key_of_start(BOB).await;
    let Some(mut other) = Scene::with_saga(&unique).await else { return };
    let keys = std::collections::BTreeSet::from([shared, own, of_other_order, other.key_of_start(ANA).await]);
    assert_eq!(keys.len(), 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_function_without_a_compensation_ends_before_its_saga_or_is_reported() {
    let mut document = booking(1);
    document["messages"].as_object_mut().unwrap().remove("book.undo");
    let step = document["steps"][0].as_object_mut().unwrap();
    step.remove("undo");
    step.insert("nothing_to_undo".into(), true.into());
    let Some(mut scene) = Scene::with_saga(&document).await else { return };
    let cancelled_during_call = async |scene: &mut Scene, n: i64| {
        scene.start_job(n).await;
        let call = scene.next().await;
        assert!(scene.ask(&format!("cancel_saga('app', 'job', '{n}')")).await);
        scene.until_saga(&format!("key = '{n}' AND status = 'compensating'")).await;
        call
    };
    let slow = cancelled_during_call(&mut scene, 1).await;
    scene.reply_with(slow, "book.done", r#"{"hold": 7}"#).await;
    scene.until_saga("key = '1' AND status = 'compensated'").await;
    // After a slow failure, an effect may still be running, and is called again. So the failure must not be classed by its duration.
    let forget_doubt = r#"CREATE FUNCTION forget_doubt() RETURNS trigger LANGUAGE plpgsql AS $$
        BEGIN NEW.history := regexp_replace(NEW.history, ',"running_until":"[^"]*"', '', 'g'); RETURN NEW; END $$;
        CREATE TRIGGER forget_doubt BEFORE INSERT OR UPDATE ON malote.parked FOR EACH ROW EXECUTE FUNCTION forget_doubt()"#;
    scene.execute(forget_doubt).await;
    cancelled_during_call(&mut scene, 2).await.answer(500, &[]);
    scene.until_saga("key = '2' AND status = 'compensated' AND legs LIKE '%not called any more%'").await;
    scene.execute("DROP FUNCTION forget_doubt CASCADE").await;
    assert!(!scene.has_request());
    scene.until_rows("SELECT kind FROM malote.incident", 0).await;

    scene.start_job(3).await;
    let overdue = scene.next().await;
    scene.pass_deadlines().await;
    scene.until_saga("status = 'stuck'").await;
    assert!(scene.ask("cancel_saga('app', 'job', '3')").await);
    scene.until_saga("key = '3' AND status = 'compensated'").await;
    scene.reply_with(overdue, "book.done", r#"{"hold": 7}"#).await;
    assert_eq!(scene.until_rows("SELECT kind FROM malote.incident", 1).await, ["orphaned-effect"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn an_accepted_signal_precedes_its_deadline_and_the_opposite_signal() {
    let Some(mut scene) = Scene::with_saga(&booking(1)).await else { return };
    scene.key_of_start(r#"{"n": 1}"#).await;
    let mut slow = scene.db.begin().await.unwrap();
    let signal = |kind| format!("SELECT malote.signal_saga('app', 'job', '1', '{kind}', '{{}}')");
    run(&mut slow, &signal("yes")).await.unwrap();
    scene.pass_deadlines().await;
    // the deadline has fired, and is set again
    scene
        .until_rows("SELECT key FROM malote.scheduled WHERE due_at BETWEEN now() AND now() + interval '1 minute'", 1)
        .await;
    let commit = async {
        scene.until_rows("SELECT query FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE '%signal_saga%' AND datname = current_database()", 1).await;
        slow.commit().await.unwrap();
    };
    assert!(!tokio::join!(scene.signal(1, "no"), commit).0);
    scene.until_saga("status = 'completed'").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_start_on_another_database_or_timeline_fails_the_status() {
    let Some(scene) = Scene::with_saga(&booking(1)).await else { return };
    let incidents = async |count| scene.until_rows("SELECT kind FROM malote.incident", count).await;
    let change = |part| format!("UPDATE malote.setting SET value = value + 1 WHERE name = 'lineage:{part}'");
    scene
        .execute(&format!(
            "SELECT malote.note_lineage(false); {}; SELECT malote.note_lineage(true)",
            change("timeline")
        ))
        .await;
    incidents(0).await;
    for (part, is_witness) in [("timeline", false), ("tables", true), ("database", true), ("server", true)] {
        let note = format!("SELECT malote.note_lineage({is_witness})");
        scene.execute(&format!("DELETE FROM malote.incident; {}; {note}; {note}", change(part))).await;
        assert_eq!(incidents(1).await, ["database-restored"], "{part}");
    }
    assert_eq!(scene.malote(&["status", "--check"]).status.code(), Some(1));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_late_signal_is_accepted_only_by_a_wait_that_is_stuck_at_its_deadline() {
    let mut document = booking(1);
    document["messages"].as_object_mut().unwrap().remove("book.undo");
    document["steps"] = json!([
        {"send": "book", "stuck_on_failure": true, "pivot": true, "done": {"hold": "reply.hold"}},
        {"wait": "upgrade", "refused_by": "keep", "within": "1h", "optional": true},
        {"wait": "yes", "within": "1h"},
    ]);
    let Some(mut scene) = Scene::with_saga(&document).await else { return };
    scene.key_of_start(r#"{"n": 1}"#).await;
    for condition in ["legs LIKE '%\"yes\"%'", "status = 'stuck'"] {
        scene.pass_deadlines().await;
        scene.until_saga(condition).await;
    }
    assert_eq!([scene.signal(1, "keep").await, scene.signal(1, "keep").await], [false, false]);
    assert!(scene.signal(1, "yes").await);
    scene.until_saga("status = 'completed'").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_signal_counts_if_it_repeats_the_first_or_corrects_an_invalid_one() {
    let mut document = booking(1);
    document["steps"].as_array_mut().unwrap().push(json!({"wait": "never", "within": "1h"}));
    let Some(mut scene) = Scene::with_saga(&document).await else { return };
    scene.start_job(1).await;
    let call = scene.next().await;
    let send = async |payload: &str| scene.ask(&format!("signal_saga('app', 'job', '1', 'yes', '{payload}')")).await;
    assert!(send(r#"{"note": 7}"#).await);
    scene.until_rows("SELECT what FROM malote.saga_log WHERE what = 'ignored'", 1).await;

    let only_the_first_counts = async |stage: &str| {
        let first = send(r#"{"note": "ana", "n": 1}"#).await;
        let other = send(r#"{"note": "bob", "n": 1}"#).await;
        let repeat = send(r#"{"n":1,"note":"ana"}"#).await;
        assert_eq!([first, other, repeat, scene.signal(1, "no").await], [true, false, true, false], "{stage}");
    };
    only_the_first_counts("in the outbox").await;
    scene.until_saga("legs LIKE '%@signal%'").await;
    only_the_first_counts("kept").await;
    scene.reply_with(call, "book.done", r#"{"hold": 7}"#).await;
    scene.until_saga("state LIKE '%ana%'").await;
    only_the_first_counts("applied").await;
    // as before the migration of 0.7.0
    scene.execute("UPDATE malote.saga_signal SET digest = NULL, envelope = NULL").await;
    assert!(!scene.ask(r#"signal_saga('app', 'job', '1', 'yes', '{"note": "bob"}')"#).await);

    // as if an operator had sent the first
    scene.execute("DELETE FROM malote.saga_signal").await;
    assert!(!send(r#"{"note": "bob"}"#).await);
}
