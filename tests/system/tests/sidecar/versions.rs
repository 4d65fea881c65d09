//! A sidecar runs a function only for a version that it fits, and upgrades sagas. The tests play the library.

use crate::scene::Scene;
use serde_json::{Value, json};

const WAIVER: &str = "[[waivers]]\nproblem = 'default'\nevent = 'job'\nfield = 'tax'\nreason = 'flat'";

/// A wait, then `charge`. In version 2, `tax` precedes it, and it reads that result.
fn order(version: u32) -> Value {
    let mut document = json!({
        "saga": "job", "version": version, "key": "n", "state": {"n": "integer"},
        "messages": {"charge": {"done": "charge.done"}},
        "steps": [{"wait": "yes", "within": "1h"}, {"send": "charge", "stuck_on_failure": true, "fields": ["n"], "pivot": true}],
    });
    if version == 2 {
        (document["state"]["tax"], document["defaults"]) = ("integer".into(), json!({"tax": 3}));
        (document["messages"]["tax"], document["steps"][1]["fields"]) =
            (json!({"done": "tax.done"}), json!(["n", "tax"]));
        let tax = json!({"send": "tax", "stuck_on_failure": true, "done": ["tax"], "nothing_to_undo": true});
        document["steps"].as_array_mut().unwrap().insert(1, tax);
    }
    document
}

impl Scene {
    async fn of_versions(sagas: &[Value]) -> Option<Self> {
        let mut scene = Self::start(&["--command", "charge", "--command", "tax", "--type", "end"]).await?;
        scene.release(sagas, &[], "").await;
        Some(scene)
    }

    /// Replaces the sidecar by one whose application declares these sagas.
    async fn release(&mut self, sagas: &[Value], own_functions: &[u32], settings: &str) {
        self.terminate().await;
        self.declare_release(sagas, own_functions, settings);
        self.fleet.restart(0);
        self.fleet.ready(0).await;
    }

    fn declare_release(&mut self, sagas: &[Value], own_functions: &[u32], settings: &str) {
        let answers = ["charge", "tax"].map(|kind| json!({"type": kind, "done": format!("{kind}.done")}));
        let options = json!({"job": {"own_functions": own_functions}});
        let declaration = json!({"service": "app", "answers": answers, "sagas": sagas, "saga_options": options});
        self.declare(&format!("declaration = 'job.json'\n{settings}"), &declaration);
    }

    /// Changes what the processes have recorded about themselves.
    async fn replace_presence(&self, recorded: &str, other: &str) {
        let change = format!("UPDATE malote.setting SET name = replace(name, ';{recorded}', ';{other}')");
        self.execute(&format!("{change} WHERE name LIKE 'presence:%'")).await;
    }

    async fn approve(&self, n: i64) {
        assert!(self.signal(n, "yes").await);
    }

    /// Answers the next request, which must be of this type, and returns its version and payload.
    async fn run_function(&mut self, kind: &str, result: &str) -> Value {
        let call = self.next().await;
        let event = call.event();
        assert_eq!(event["type"], kind);
        self.reply_with(call, &format!("{kind}.done"), result).await;
        json!([event["malotesagaversion"], event["data"]])
    }

    /// Returns its exit code, and what it has printed.
    fn operate(&self, command: &str) -> (i32, String) {
        let output = self.run_in_folder(&Vec::from_iter(command.split(' ')));
        (output.status.code().unwrap(), String::from_utf8([output.stdout, output.stderr].concat()).unwrap())
    }

    fn upgrade(&self, options: &str) -> (i32, String) {
        self.operate(&format!("saga upgrade --definition job {options} --actor test --reason tax --yes"))
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unsafe_instance_is_stuck_until_one_of_the_remedies() {
    let Some(mut scene) = Scene::of_versions(&[order(1)]).await else { return };
    scene.declare_release(&[order(2)], &[], "");
    let (code, text) = scene.operate(&format!("check --store {}", scene.url));
    assert!(code == 0 && text.contains("job version 1 is still started") && text.contains("`tax`"), "{text}");
    assert!(!text.contains("other idempotency keys"), "{text}");
    let mut unique = order(2);
    unique["unique_keys"] = true.into();
    scene.declare_release(&[unique], &[], "");
    let (code, text) = scene.operate(&format!("check --store {}", scene.url));
    assert!(code == 0 && text.contains("other idempotency keys than version 1"), "{text}");
    for n in 1..=3 {
        scene.start_job(n).await;
    }
    for (versions, expected, warns) in [("", 0, true), ("versions = [1]", 0, false), ("versions = [3]", 1, false)] {
        scene.declare_release(&[order(2)], &[], &format!("{WAIVER}\n{versions}"));
        let (code, text) = scene.operate(&format!("check --store {}", scene.url));
        assert_eq!((code, text.contains("a waiver without `versions`")), (expected, warns), "{text}");
        assert_eq!(text.contains("\nwarning: the result depends on waivers"), warns, "{text}");
    }
    scene.release(&[order(2)], &[], "").await;
    let (code, text) = scene.operate(&format!("check --store {}", scene.url));
    assert!(code == 1 && text.contains("reads `tax` from the step \"tax\"") && text.contains("saga upgrade"), "{text}");

    // as in a rolling deployment, the function is left to the earlier release until that stops
    scene.replace_presence("stopped", "running").await;
    scene.approve(1).await;
    scene.until_rows("SELECT key FROM malote.parked WHERE error LIKE '%charge in version 1%'", 1).await;
    scene.replace_presence("running", "stopped").await;
    scene.until_saga("status = 'stuck' AND reason LIKE '%`tax`%own functions%saga upgrade%'").await;
    assert!(scene.upgrade("--to 2 --stuck --dry-run").1.contains("commands to be sent: tax, charge"));
    assert_eq!(scene.upgrade("--to 2 --stuck").0, 0);
    scene.run_function("tax", r#"{"tax": 20}"#).await;
    assert_eq!(scene.run_function("charge", "{}").await, json!(["2", {"n": 1, "tax": 20}]));
    scene.until_saga("status = 'completed' AND version = 2").await;
    assert!(scene.operate("saga show 1").1.contains("from version 1 to 2: tax"));
    assert!(scene.operate("audit").1.contains("saga upgrade"));

    scene.release(&[order(1), order(2)], &[1], "").await;
    scene.approve(2).await;
    assert_eq!(scene.run_function("charge", "{}").await, json!(["1", {"n": 2}]));

    scene.release(&[order(2)], &[], WAIVER).await;
    scene.approve(3).await;
    let call = scene.next().await;
    assert_eq!(call.event()["data"], json!({"n": 3, "tax": 3}));
    let (code, text) = scene.upgrade("--to 2");
    assert!(code == 3 && text.contains("passed the place of the step \"tax\""), "{code}: {text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_function_of_a_higher_version_waits_for_its_release_unless_it_is_the_same() {
    let mut same = order(1);
    same["version"] = 3.into();
    let Some(mut scene) = Scene::of_versions(&[order(2), same]).await else { return };
    scene.execute(r#"SELECT malote.start_saga('app', 'job', '{"n": 2}', 2)"#).await;
    scene.start_job(3).await;
    scene.release(&[order(1)], &[], "").await;
    scene.replace_presence("stopped", "running").await;
    scene.approve(2).await;
    scene.approve(3).await;
    scene.until_rows("SELECT key FROM malote.parked WHERE class = 'unhandled' AND attempts = 0", 2).await;

    // the other release has crashed, and does not return
    scene.execute("UPDATE malote.release SET seen_at = seen_at - interval '6 minutes' WHERE 'malote.saga-version.3.job' = ANY (types)").await;
    assert_eq!(scene.run_function("charge", "{}").await, json!(["3", {"n": 3}]));
    scene.until_rows("SELECT key FROM malote.parked WHERE error LIKE '%tax in version 2%'", 1).await;

    scene.pass_deadlines().await;
    scene.until_saga("key = '2' AND reason LIKE '%the handler of version 2 is missing%'").await;
    assert_eq!(scene.upgrade("--to 1").0, 0);
    assert_eq!(scene.run_function("charge", "{}").await, json!(["1", {"n": 2}]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_in_flight_gets_new_defaults_and_a_lost_upgrade_is_reported() {
    let mut next = order(2);
    next["steps"].as_array_mut().unwrap().remove(1);
    next["messages"].as_object_mut().unwrap().remove("tax");
    let Some(mut scene) = Scene::of_versions(&[order(1), next]).await else { return };
    scene.execute(r#"SELECT malote.start_saga('app', 'job', '{"n": 1}', 1)"#).await;
    scene.approve(1).await;
    let failing = scene.next().await;
    let key = failing.header("idempotency-key").to_owned();
    assert_eq!(scene.upgrade("--to 2").0, 0);
    failing.answer(500, &[("malote-reject", "a bug")]);
    scene.until_saga("status = 'stuck'").await;
    assert_eq!(scene.operate("saga retry --stuck --actor test --reason fixed --yes").0, 0);
    let resent = scene.next().await;
    assert_eq!((&resent.event()["data"], resent.header("idempotency-key")), (&json!({"n": 1, "tax": 3}), &*key));

    // a restore takes the upgrade back, and its record is read again
    scene.execute("UPDATE malote.saga SET version = 1").await;
    let (columns, record) =
        ("type, topic, key, headers, payload", "convert_from(payload, 'UTF8') LIKE '%decided:upgrade%'");
    scene
        .execute(&format!("INSERT INTO malote.outbox ({columns}) SELECT {columns} FROM malote.outbox WHERE {record}"))
        .await;
    scene.until_rows("SELECT kind FROM malote.incident WHERE detail LIKE '%been upgraded to version 2%'", 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_renamed_member_is_found_by_the_stored_schemas() {
    let Some(mut scene) = Scene::start(&["--command", "charge"]).await else { return };
    let declare = |scene: &mut Scene, version: u32, member: &str| {
        let mut document = order(1);
        (document["version"], document["state"]["line"]) = (version.into(), "object".into());
        document["steps"][1]["fields"] = json!(["line"]);
        let schema = json!({"properties": {"line": {"properties": {member: {"default": 0}}}}});
        let (answers, states) =
            ([json!({"type": "charge", "done": "charge.done"})], json!({"job": {version.to_string(): schema}}));
        let declaration = json!({"service": "app", "answers": answers, "sagas": [document], "saga_states": states});
        scene.declare("declaration = 'job.json'", &declaration);
    };
    let deploy = async |scene: &mut Scene, version, member| {
        scene.terminate().await;
        declare(scene, version, member);
        scene.fleet.restart(0);
        scene.fleet.ready(0).await;
    };
    deploy(&mut scene, 1, "price").await;
    scene.execute(r#"SELECT malote.start_saga('app', 'job', '{"n": 1, "line": {"price": 5}}')"#).await;

    declare(&mut scene, 1, "amount");
    let (code, text) = scene.operate(&format!("check --store {}", scene.url));
    assert!(code == 1 && text.contains("`line.price`"), "{code}: {text}");
    let (code, text) = scene.operate(&format!("migrate --store {}", scene.url));
    assert!(code == 2 && text.contains("nested field `line.price`"), "{code}: {text}");

    deploy(&mut scene, 2, "amount").await;
    scene.approve(1).await;
    scene.until_saga("status = 'stuck' AND reason LIKE '%`line.amount` instead of `line.price`%'").await;
    assert!(scene.upgrade("--to 2").1.contains("a value in `line.price`"));
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_rollback_an_empty_undo_is_withheld_only_if_the_newer_release_has_run_its_step() {
    let Some(mut scene) = Scene::start(&["--command", "charge", "--command", "tax"]).await else { return };
    // `tax` is the undo of `charge`
    let deploy = async |scene: &mut Scene, version: u32, real_undos: &[&str]| {
        let charge = json!({"send": "charge", "stuck_on_failure": true, "undo": [{"send": "tax", "fields": ["n"]}]});
        let document = json!({
            "saga": "job", "version": version, "key": "n", "state": {"n": "integer"},
            "messages": {"charge": {"done": "charge.done"}, "tax": {"done": "tax.done"}},
            "steps": [{"wait": "yes", "within": "1h"}, charge, {"wait": "never", "within": "1h"}],
        });
        let answers =
            ["charge", "tax"].map(|kind| json!({"type": kind, "done": format!("{kind}.done"), "transactional": true}));
        let states = json!({"job": {version.to_string(): {"x-malote-undos": real_undos}}});
        scene.terminate().await;
        let declaration = json!({"service": "app", "answers": answers, "sagas": [document], "saga_states": states});
        scene.declare("declaration = 'job.json'", &declaration);
        scene.fleet.restart(0);
        scene.fleet.ready(0).await;
    };
    let charge = async |scene: &mut Scene, n| {
        scene.approve(n).await;
        scene.run_function("charge", "{}").await;
        scene.until_rows("SELECT what FROM malote.saga_log WHERE leg = 'charge' AND what = 'done'", n as usize).await;
    };
    deploy(&mut scene, 1, &[]).await;
    scene.start_job(1).await;
    scene.start_job(2).await;
    charge(&mut scene, 1).await;
    scene.execute("UPDATE malote.saga_log SET at = at - interval '1 minute'").await;
    deploy(&mut scene, 2, &["tax"]).await;
    charge(&mut scene, 2).await;

    deploy(&mut scene, 1, &[]).await;
    assert!(scene.ask("cancel_saga('app', 'job', '2', 'too dear')").await);
    scene.until_saga("key = '2' AND status = 'stuck'").await;
    assert!(scene.operate("saga show 2").1.contains("version 2 may have run this step"));
    assert!(scene.ask("cancel_saga('app', 'job', '1', 'too dear')").await);
    assert_eq!(scene.run_function("tax", "{}").await, json!(["1", {"n": 1}]));
    scene.until_saga("key = '1' AND status = 'compensated'").await;

    deploy(&mut scene, 2, &["tax"]).await;
    assert_eq!(scene.operate("saga retry --stuck --actor test --reason deployed --yes").0, 0);
    assert_eq!(scene.run_function("tax", "{}").await, json!(["1", {"n": 2}]));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upgrade_keeps_the_result_of_a_condition_function_only_on_request() {
    let sagas = [1, 2].map(|version| {
        let mut document = order(1);
        (document["version"], document["state"]["when:charge"]) = (version.into(), "boolean?".into());
        document["messages"]["tax"] = json!({"done": "tax.done"});
        let (name, done) = ("charge.when", json!({"when:charge": "reply.holds"}));
        let condition =
            json!({"name": name, "send": "tax", "stuck_on_failure": true, "done": done, "nothing_to_undo": true});
        document["steps"].as_array_mut().unwrap().insert(0, condition);
        document
    });
    let Some(mut scene) = Scene::of_versions(&sagas).await else { return };
    scene.execute(r#"SELECT malote.start_saga('app', 'job', '{"n": 1}', 1)"#).await;
    scene.run_function("tax", r#"{"holds": false}"#).await;
    let (code, text) = scene.upgrade("--to 2");
    assert!(code == 3 && text.contains("--keep-condition \"charge\""), "{code}: {text}");
    assert_eq!(scene.upgrade("--to 2 --keep-condition charge").0, 0);
    assert!(scene.operate("audit").1.contains("keeping the condition of charge"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_end_function_gets_the_status_and_the_reason() {
    let mut document = order(1);
    document["on_end"] = json!({"function": {"publish": "end", "fields": ["n"]}});
    let Some(mut scene) = Scene::of_versions(&[document]).await else { return };
    let passed = |n| format!("SELECT malote.read_saga('app', 'job', '{n}') ->> 'passed'");
    scene.start_job(1).await;
    scene.approve(1).await;
    let charge = scene.next().await;
    assert_eq!(scene.until_rows(&passed(1), 1).await, [r#"["yes"]"#]);
    scene.reply_with(charge, "charge.done", "{}").await;
    let ending = async |scene: &mut Scene| {
        let call = scene.next().await;
        let data = call.event()["data"].clone();
        scene.admit(&call).await.unwrap().commit().await.unwrap();
        call.answer(204, &[]);
        data
    };
    assert_eq!(ending(&mut scene).await, json!({"n": 1, "malote_status": "completed", "malote_reason": null}));
    scene.start_job(2).await;
    assert!(scene.ask("cancel_saga('app', 'job', '2', 'too dear')").await);
    let reason = "app asked for it: too dear";
    assert_eq!(ending(&mut scene).await, json!({"n": 2, "malote_status": "compensated", "malote_reason": reason}));

    scene.start_job(3).await;
    let mut next = order(1);
    next["version"] = 2.into();
    scene.release(&[next], &[], "").await;
    assert!(scene.fleet.logs().contains("have an end function that this release lacks"));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_undo_that_reads_its_steps_result_gets_the_null_of_an_older_saga() {
    // `tax` is the undo of `charge`, and takes another default for an absent `cap` in version 2
    let version = |number: u32, cap: Value| {
        let undo = json!([{"send": "tax", "fields": {"n": "state.n", "cap": cap}}]);
        json!({
            "saga": "job", "version": number, "key": "n", "state": {"n": "integer", "cap": "integer?"},
            "messages": {"charge": {"done": "charge.done"}, "tax": {"done": "tax.done"}},
            "steps": [
                {"wait": "yes", "within": "1h"},
                {"send": "charge", "stuck_on_failure": true, "fields": ["n"], "done": ["cap?"], "undo": undo},
            ],
        })
    };
    let Some(mut scene) = Scene::of_versions(&[version(1, json!("state.cap?"))]).await else { return };
    scene.start_job(1).await;
    scene.release(&[version(2, json!({"nullable": "state.cap"}))], &[], "").await;
    scene.approve(1).await;
    let step = scene.next().await;
    assert!(scene.ask("cancel_saga('app', 'job', '1')").await);
    scene.until_saga("status = 'compensating'").await;
    scene.reply_with(step, "charge.done", "{}").await;
    assert_eq!(scene.run_function("tax", "{}").await[1], json!({"n": 1, "cap": null}));
}
