//! Consecutive steps of a saga in one request. The tests play the library, one transaction at a time.

use crate::scene::{Call, Scene, Tx, run};
use serde_json::{Value, json};
use std::time::Duration;

const STEPS: [&str; 3] = ["flight", "hotel", "price"];
const FOREVER: Duration = Duration::from_secs(3600);

/// Three transactional steps, of which the last has a result, and the pivot. Version 2 adds a step before the pivot.
fn booking(version: u32) -> Value {
    let mut document = json!({
        "saga": "job", "version": version, "key": "n", "state": {"n": "integer", "cents": "integer?"}, "messages": {},
    });
    let mut steps = Vec::new();
    for name in STEPS.into_iter().chain((version == 2).then_some("tax")).chain(["charge"]) {
        for kind in [name.to_owned(), format!("{name}.undo")].into_iter().take(if name == "charge" { 1 } else { 2 }) {
            let [done, refused] = ["done", "refused"].map(|outcome| format!("{kind}.{outcome}"));
            document["messages"][&kind] = json!({"topic": name, "done": done, "refused": refused});
        }
        let undo = (name != "charge").then(|| [json!({"send": format!("{name}.undo"), "fields": ["n", "cents?"]})]);
        let done = (name == "price").then_some(["cents"]);
        let is_pivot = name == "charge";
        steps.push(json!({"send": name, "stuck_on_failure": true, "fields": ["n"], "done": done, "undo": undo, "pivot": is_pivot}));
    }
    document["steps"] = steps.into();
    document
}

fn declaration(versions: &[u32]) -> Value {
    let messages = booking(2)["messages"].as_object().cloned().unwrap();
    let answers = messages.into_iter().map(|(kind, mut entry)| {
        (entry["transactional"], entry["reply_topic"]) = ((kind != "charge").into(), "replies".into());
        entry["type"] = kind.into();
        entry
    });
    json!({"service": "app", "answers": Vec::from_iter(answers), "sagas": Vec::from_iter(versions.iter().copied().map(booking))})
}

/// A request, with the types and tokens of its steps.
struct Run {
    call: Call,
    steps: Vec<(String, String)>,
}

impl Run {
    fn types(&self) -> Vec<&str> {
        self.steps.iter().map(|(kind, _)| kind.as_str()).collect()
    }

    fn end(self) {
        self.call.answer(204, &[]);
    }
}

impl Scene {
    async fn with_runs(time_limit: Duration, settings: &str) -> Option<Self> {
        let mut scene = Self::of_library(time_limit).await?;
        scene.deploy_versions(&[1], settings).await;
        Some(scene)
    }

    async fn deploy_versions(&mut self, versions: &[u32], settings: &str) {
        self.redeploy(settings, &declaration(versions)).await;
    }

    async fn redeploy(&mut self, settings: &str, declaration: &Value) {
        self.terminate().await;
        self.declare(&format!("declaration = 'job.json'\n{settings}"), declaration);
        self.fleet.restart(0);
        self.fleet.ready(0).await;
    }

    async fn next_run(&mut self) -> Run {
        let call = self.next().await;
        let event = call.event();
        let text = |event: &Value, name: &str| event[name].as_str().unwrap().to_owned();
        let later =
            event["maloterun"].as_array().into_iter().flatten().map(|it| (text(it, "type"), text(it, "maloteattempt")));
        let steps =
            [(text(&event, "type"), call.header("malote-attempt").to_owned())].into_iter().chain(later).collect();
        Run { call, steps }
    }

    /// Starts a saga, and returns its first request.
    async fn start_run(&mut self, n: i64) -> Run {
        self.start_job(n).await;
        self.next_run().await
    }

    /// The same, while retries of other steps may arrive. Those fail.
    async fn start_run_among_retries(&mut self, n: i64) -> Run {
        let mut request = self.start_run(n).await;
        while request.types()[0] != STEPS[0] {
            request = self.next_run().await;
        }
        request
    }

    /// Starts four sagas while another one occupies a sidecar that sends one request at a time, and returns their batch.
    async fn start_batch(&mut self, first: i64) -> Call {
        let busy = self.start_run(first).await;
        for n in 1..=4 {
            self.start_job(first + n).await;
        }
        let commands = format!("SELECT DISTINCT key FROM malote.outbox WHERE type = 'flight' AND key > '{first}'");
        self.until_rows(&commands, 4).await;
        self.until_queued("flight").await;
        self.defer(busy).await;
        self.next().await
    }

    /// Leaves the request's saga at its first step.
    async fn defer(&self, request: Run) {
        finish(self.try_step(&request, 0).await.unwrap(), &format!("reply_later('{}')", request.call.n())).await;
        request.end();
    }

    async fn begin_step(&self, request: &Run, step: usize, isolation: &str) -> Option<Tx> {
        let mut tx = self.db.begin().await.unwrap();
        run(&mut tx, &format!("SET TRANSACTION ISOLATION LEVEL {isolation}")).await.unwrap();
        let begin = sqlx::query_scalar("SELECT malote.begin_handler($1)").bind(&request.steps[step].1);
        let is_admitted: bool = begin.fetch_one(&mut *tx).await.unwrap();
        is_admitted.then_some(tx)
    }

    async fn try_step(&self, request: &Run, step: usize) -> Option<Tx> {
        self.begin_step(request, step, "READ COMMITTED").await
    }

    async fn commit_steps(&self, request: &Run, count: usize) {
        for step in 0..count {
            succeed(self.try_step(request, step).await.expect("it is admitted"), &request.steps[step].0).await;
        }
    }

    /// Handles the next request, which must have these steps, and returns the first one's payload.
    async fn handle_run(&mut self, types: &[&str]) -> Value {
        let request = self.next_run().await;
        assert_eq!(request.types(), types);
        self.commit_steps(&request, types.len()).await;
        let payload = request.call.event()["data"].take();
        request.end();
        payload
    }

    /// Handles the compensations of these steps. A command that was sent before them is not admitted again.
    async fn handle_undos(&mut self, steps: &[&str]) {
        for step in steps {
            self.handle_run(&[&format!("{step}.undo")]).await;
        }
        self.until_saga("status = 'compensated'").await;
        assert!(!self.has_request());
    }

    async fn complete(&mut self) {
        self.handle_run(&["charge"]).await;
        self.until_saga("status = 'completed'").await;
    }

    async fn cancel(&self) {
        assert!(self.ask("cancel_saga('app', 'job', '1')").await);
        self.until_saga("status = 'compensating'").await;
    }

    async fn until_waiting_for(&self, step: &str) {
        self.until_saga(&format!(r#"steps = '["{step}"]'"#)).await;
    }

    pub fn act(&self, action: &str) {
        let options = ["--actor", "test", "--reason", "test", "--yes"];
        let output = self.run_in_folder(&Vec::from_iter(["saga"].into_iter().chain(action.split(' ')).chain(options)));
        assert!(output.status.success(), "{output:?}");
    }
}

async fn succeed(tx: Tx, kind: &str) {
    let payload = if kind == "price" { r#"{"cents": 7}"# } else { "{}" };
    finish(tx, &format!("reply('{kind}.done', '{payload}')")).await;
}

async fn finish(mut tx: Tx, call: &str) {
    run(&mut tx, &format!("SELECT malote.{call}; SELECT malote.finish_handler()")).await.unwrap();
    tx.commit().await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_step_is_admitted_once_and_only_after_the_one_before_it() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    let request = scene.start_run(1).await;
    assert_eq!(request.types(), STEPS);
    assert!(scene.try_step(&request, 1).await.is_none());
    scene.commit_steps(&request, 1).await;
    assert!(scene.try_step(&request, 2).await.is_none());
    let early = scene.try_step(&request, 1).await.unwrap().commit().await;
    assert!(early.unwrap_err().to_string().contains("cannot commit before finish_handler"));
    for (step, kind) in STEPS.into_iter().enumerate().skip(1) {
        succeed(scene.begin_step(&request, step, "SERIALIZABLE").await.unwrap(), kind).await;
        assert!(scene.try_step(&request, step).await.is_none());
    }
    request.end();
    scene.complete().await;
    let reply = "SELECT headers ->> 'malotesagarun' FROM malote.outbox WHERE headers ->> 'malotesagarun' <> ''";
    assert_eq!(scene.until_rows(reply, 1).await, [r#"["flight","hotel"]"#]);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_step_begins_while_a_coordinator_has_locked_its_saga() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    let request = scene.start_run(1).await;
    scene.commit_steps(&request, 1).await;
    let mut coordinator = scene.db.begin().await.unwrap();
    run(&mut coordinator, "SELECT FROM malote.saga FOR NO KEY UPDATE").await.unwrap();
    for isolation in ["READ COMMITTED", "REPEATABLE READ"] {
        assert!(scene.begin_step(&request, 1, isolation).await.is_none());
    }
    coordinator.rollback().await.unwrap();
    request.end();
    scene.handle_run(&["hotel"]).await;
    scene.handle_run(&["price"]).await;
    scene.complete().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_skip_during_a_run_is_not_followed_by_its_step() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    let request = scene.start_run(1).await;
    scene.commit_steps(&request, 1).await;
    scene.act("skip 1 --step hotel");
    scene.until_waiting_for("price").await;
    assert!(scene.try_step(&request, 1).await.is_none());
    request.end();
    scene.handle_run(&["price"]).await;
    scene.complete().await;
    assert!(!scene.has_request());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_failure_of_a_later_step_is_its_first_attempt() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    let rejected = scene.start_run(1).await;
    scene.commit_steps(&rejected, 2).await;
    rejected.call.answer(422, &[("malote-run-step", "2"), ("malote-reject", "no tariff")]);
    scene.until_saga("status = 'stuck' AND reason LIKE 'price%no tariff%'").await;
    let deferred = scene.start_run(2).await;
    scene.commit_steps(&deferred, 1).await;
    deferred.call.answer(409, &[("malote-run-step", "1"), ("retry-after", "3600")]);
    scene.until_rows("SELECT key FROM malote.lane WHERE due_at > now() + interval '30 minutes'", 1).await;
    assert!(!scene.has_request());
}

/// Three responses with 404 open the circuit breaker of a type that has never succeeded.
#[tokio::test(flavor = "multi_thread")]
async fn the_success_of_a_later_step_counts_for_its_circuit_breaker() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    scene.start_job(0).await;
    scene.handle_run(&STEPS).await;
    scene.complete().await;
    for n in 1..=3 {
        let request = scene.start_run_among_retries(n).await;
        scene.commit_steps(&request, 1).await;
        request.call.answer(404, &[("malote-run-step", "1")]);
    }
    scene.until_rows("SELECT DISTINCT key FROM malote.parked WHERE type = 'hotel'", 3).await;
    assert_eq!(scene.start_run_among_retries(4).await.types(), STEPS);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_step_that_fails_in_a_batch_leaves_batches_of_that_size() {
    let Some(mut scene) = Scene::of_library(FOREVER).await else { return };
    let mut declared = declaration(&[1]);
    let answers = declared["answers"].as_array_mut().unwrap().iter_mut();
    answers.filter(|it| STEPS.iter().any(|step| it["type"] == *step)).for_each(|it| it["batch"] = 4.into());
    scene.redeploy("sidecar.concurrency = 1", &declared).await;
    let followers = |batch: &Call| {
        Vec::from_iter(batch.events().iter().map(|event| event["maloterun"].as_array().map_or(0, Vec::len)))
    };

    let batch = scene.start_batch(0).await;
    assert_eq!(followers(&batch), [2; 4]);
    let tokens = Value::from_iter(batch.events().iter().map(|event| event["maloteattempt"].clone()));
    let replies = Value::from(vec![json!(["flight.done", "{}", "replies"]); 4]);
    let mut tx = scene.db.begin().await.unwrap();
    for call in [format!("begin_commands('{tokens}')"), format!("finish_with_replies('{replies}')")] {
        run(&mut tx, &format!("SELECT malote.{call}")).await.unwrap();
    }
    tx.commit().await.unwrap();
    batch.answer(500, &[("malote-run-step", "1")]);
    for _ in 0..4 {
        let single = scene.next_run().await;
        assert_eq!(single.types(), ["hotel"]);
        scene.defer(single).await;
    }
    assert_eq!(followers(&scene.start_batch(5).await), [0; 4]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_kill_between_two_steps_repeats_no_step_and_loses_no_reply() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    let request = scene.start_run(1).await;
    scene.commit_steps(&request, 2).await;
    scene.kill().await;
    scene.fleet.restart(0);
    let rest = scene.next_run().await;
    assert_eq!(rest.types(), ["price"]);
    assert!(scene.try_step(&request, 2).await.is_none());
    scene.commit_steps(&rest, 1).await;
    rest.end();
    scene.complete().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cancellation_undoes_the_committed_steps_and_the_running_one_with_its_result() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    let request = scene.start_run(1).await;
    scene.commit_steps(&request, 2).await;
    let running = scene.try_step(&request, 2).await.unwrap();
    scene.cancel().await;
    succeed(running, "price").await;
    request.end();
    assert_eq!(scene.handle_run(&["price.undo"]).await, json!({"n": 1, "cents": 7}));
    scene.handle_undos(&["hotel", "flight"]).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_accepted_cancellation_stops_a_run_before_its_coordinator_has_it() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    let request = scene.start_run(1).await;
    let first = scene.try_step(&request, 0).await.unwrap();
    scene.fleet.signal(0, "STOP");
    assert!(scene.ask("cancel_saga('app', 'job', '1')").await);
    succeed(first, "flight").await;
    assert!(scene.try_step(&request, 1).await.is_none());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deadline_applies_to_the_step_that_hangs_and_not_to_the_first() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    let request = scene.start_run(1).await;
    scene.commit_steps(&request, 1).await;
    let hanging = scene.try_step(&request, 1).await.unwrap();
    scene.pass_deadlines().await;
    scene.until_waiting_for("hotel").await;
    scene.pass_deadlines().await;
    scene.until_saga("status = 'stuck' AND reason LIKE 'hotel: no answer%'").await;
    succeed(hanging, "hotel").await;
    assert!(scene.try_step(&request, 2).await.is_none());
    request.end();
    scene.handle_run(&["price"]).await;
    scene.complete().await;
    scene.until_rows("SELECT what FROM malote.parked", 0).await;
}

/// The time of a run's inbox row decides whether the database holds a reply. The sidecar's own limit passes at once.
#[tokio::test(flavor = "multi_thread")]
async fn a_slow_run_replies_before_its_end_and_begins_no_further_step() {
    let Some(mut scene) = Scene::with_runs(Duration::from_millis(1), "").await else { return };
    let late = scene.start_run(1).await;
    let mut first = scene.try_step(&late, 0).await.unwrap();
    run(&mut first, "UPDATE malote.inbox SET at = at - interval '1 ms' WHERE request IS NOT NULL").await.unwrap();
    succeed(first, "flight").await;
    assert!(scene.try_step(&late, 1).await.is_none());
    late.end();

    let hanging = scene.next_run().await;
    assert_eq!(hanging.types(), ["hotel", "price"]);
    let mut second = scene.try_step(&hanging, 0).await.unwrap();
    run(&mut second, "UPDATE malote.inbox SET at = at + interval '1 h' WHERE request IS NOT NULL").await.unwrap();
    succeed(second, "hotel").await;
    scene.until_waiting_for("price").await;
    assert!(!scene.has_request());
    hanging.end();
    scene.handle_run(&["price"]).await;
    scene.complete().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deferral_in_any_step_replies_for_those_before_it() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    for (n, step) in STEPS.into_iter().enumerate() {
        let request = scene.start_run(n as i64).await;
        scene.commit_steps(&request, n).await;
        finish(scene.try_step(&request, n).await.unwrap(), &format!("reply_later('{step}')")).await;
        assert!(scene.try_step(&request, (n + 1).min(2)).await.is_none());
        request.end();
        scene.until_saga(&format!(r#"key = '{n}' AND steps = '["{step}"]'"#)).await;
    }
    scene.execute(r#"SELECT malote.send_reply('app', 'price', 'price.done', '{"cents": 7}')"#).await;
    scene.complete().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upgrade_takes_the_committed_steps_and_ends_their_run() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "").await else { return };
    let request = scene.start_run(1).await;
    scene.commit_steps(&request, 1).await;
    scene.declare("declaration = 'job.json'", &declaration(&[1, 2]));
    assert!(scene.run_in_folder(&["migrate", "--actor", "test"]).status.success());
    scene.act("upgrade --definition job --to 2");
    scene.until_saga(r#"version = 2 AND steps = '["hotel"]'"#).await;
    assert!(scene.try_step(&request, 1).await.is_none());
    request.end();
    scene.handle_run(&["hotel"]).await;
    scene.deploy_versions(&[1, 2], "").await;
    for step in ["price", "tax"] {
        scene.handle_run(&[step]).await;
    }
    scene.complete().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_step_with_settings_or_a_pause_is_not_joined_to_the_one_before_it() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "sidecar.limits.hotel.attempts = 3").await else { return };
    scene.start_job(1).await;
    scene.handle_run(&["flight"]).await;
    scene.handle_run(&["hotel", "price"]).await;
    scene.complete().await;

    scene.deploy_versions(&[1], "").await;
    let pause = ["pause", "app", "--type", "price", "--actor", "test", "--reason", "test", "--yes"];
    let output = scene.run_in_folder(&pause);
    assert!(output.status.success(), "{output:?}");
    scene.deploy_versions(&[1], "").await;
    assert_eq!(scene.start_run(2).await.types(), ["flight", "hotel"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn steps_go_singly_if_anyone_would_miss_their_messages() {
    let Some(mut scene) = Scene::with_runs(FOREVER, "sidecar.no_runs = true").await else { return };
    let reader = "INSERT INTO malote_log.consumer_group (name) VALUES ('audit');
        INSERT INTO malote_log.assignment (consumer_group, partition)
        SELECT g.id, p.id FROM malote_log.consumer_group g, malote_log.partition p JOIN malote_log.topic t ON t.id = p.topic
         WHERE g.name = 'audit' AND t.name = 'replies'";
    let earlier_sidecar = "DELETE FROM malote_log.consumer_group WHERE name = 'audit';
        INSERT INTO malote.release (consumer, id, types) VALUES ('app', md5('')::uuid, '{}');
        INSERT INTO malote.declaration (service, id, release, strict_mode, content, emits)
        VALUES ('app', md5('')::uuid, md5('')::uuid, false, '{}', '[]')";
    for (n, obstacle) in [None, Some(reader), Some(earlier_sidecar)].into_iter().enumerate() {
        if let Some(statements) = obstacle {
            scene.deploy_versions(&[1], "").await;
            scene.execute(statements).await;
        }
        let request = scene.start_run(n as i64).await;
        assert_eq!(request.types(), ["flight"], "{obstacle:?}");
        finish(scene.try_step(&request, 0).await.unwrap(), "reply('flight.refused', '{}')").await;
        request.end();
    }
}
