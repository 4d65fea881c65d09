//! A sidecar coordinates saga documents. The tests play the participants.

use crate::scene::{Scene, run};
use malote_testkit::wait::wait_until;
use serde_json::{Value, json};

pub const SAGAS: &str = "sagas = ['job.json']";

/// Sends `command`, awaits `reply` on `topic`, and publishes a ping.
fn job(version: u32, command: &str, reply: &str, topic: &str) -> Value {
    json!({
        "saga": "job", "version": version, "key": "n", "state": {"n": "integer"},
        "messages": {command: {"done": reply}, reply: {"topic": topic}},
        "steps": [{"send": command, "fields": ["n"], "within": "1h", "nothing_to_undo": true}],
        "on_end": {"completed": {"publish": "ping", "fields": ["n"]}},
    })
}

impl Scene {
    /// Starts the stopped sidecar with these settings, and this document in `job.json`.
    fn deploy(&mut self, settings: &str, document: &Value) {
        self.declare(settings, document);
        self.fleet.restart(0);
    }

    pub fn declare(&self, settings: &str, document: &Value) {
        let url = &self.url;
        let settings = format!("relay.transport = '{url}'\n[services.app]\nstore = '{url}'\n{settings}");
        std::fs::write(self.folder.path().join("malote.toml"), settings).unwrap();
        std::fs::write(self.folder.path().join("job.json"), document.to_string()).unwrap();
    }

    /// Stores a document behind the sidecar's back.
    pub fn migrate(&self, document: &Value) {
        self.declare(SAGAS, document);
        self.succeeds(&["migrate", "--actor", "test"]);
    }

    pub fn run_in_folder(&self, arguments: &[&str]) -> std::process::Output {
        let mut command = std::process::Command::new(system_tests::program("malote"));
        command.args(arguments).current_dir(self.folder.path()).output().unwrap()
    }

    fn succeeds(&self, arguments: &[&str]) -> String {
        let output = self.run_in_folder(arguments);
        assert!(output.status.success(), "{output:?}");
        String::from_utf8(output.stdout).unwrap()
    }

    pub async fn terminate(&self) {
        self.fleet.signal(0, "TERM");
        let status = wait_until("the sidecar has stopped", async || self.fleet.exit_status(0), Option::is_some).await;
        assert!(status.unwrap().success());
    }

    pub async fn start_job(&self, n: i64) {
        self.execute(&format!(r#"SELECT malote.start_saga('app', 'job', '{{"n": {n}}}')"#)).await;
    }

    /// Replies to a saga's command as another service would.
    async fn answer_job(&self, n: i64, reply: &str, topic: &str) {
        let command = format!("malote.outbox WHERE type = 'work' AND key = '{n}'");
        assert_eq!(self.until_rows(&format!("SELECT headers ->> 'source' FROM {command}"), 1).await, ["app"]);
        let columns = "type, topic, key, headers, payload";
        let values = format!("'{reply}', '{topic}', key, headers, payload");
        self.execute(&format!("INSERT INTO malote.outbox ({columns}) SELECT {values} FROM {command}")).await;
    }

    async fn until_completed(&self, sagas: usize) {
        self.until_rows("SELECT id::text FROM malote.saga WHERE status = 'completed'", sagas).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_application_answers_its_own_saga_and_receives_the_reply_and_the_end_event() {
    let Some(mut scene) = Scene::start(&["--type", "done=replies"]).await else { return };
    scene.migrate(&job(1, "do", "done", "replies"));
    scene.start_job(7).await;
    let command = scene.next().await;
    let mut tx = scene.admit(&command).await.unwrap();
    run(&mut tx, r#"SELECT malote.reply('done', '{"n": 8}', topic => 'replies')"#).await.unwrap();
    tx.commit().await.unwrap();
    command.answer(200, &[]);
    let mut received = [scene.handle(200).await, scene.handle(200).await];
    received.sort_unstable();
    assert_eq!(received, [7, 8]);
    scene.until_completed(1).await;
    let types = "consumes = [{ type = 'ping' }, { type = 'done' }]\nanswers = [{ type = 'do', done = 'done' }]";
    scene.declare(&format!("{SAGAS}\n{types}"), &job(1, "do", "done", "replies"));
    assert!(scene.succeeds(&["verify"]).contains("app.sagas"));
    scene.succeeds(&["status", "--check"]);
    assert!(!scene.succeeds(&["status"]).contains("PARTITIONS"));
    assert!(scene.succeeds(&["status", "--partitions"]).contains("app.saga-timer.v1["));
    let status: Value = serde_json::from_str(&scene.succeeds(&["status", "--json"])).unwrap();
    assert!(status[0]["partitions"].to_string().contains("app.saga-timer.v1"));
}

#[tokio::test(flavor = "multi_thread")]
async fn replies_and_timers_pass_the_backlog_of_an_application_that_was_never_up() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.terminate().await;
    scene.stop_listening().await;
    scene.ping_keys(100..5_100).await;
    let mut document = job(1, "work", "done", "ping");
    document["steps"].as_array_mut().unwrap().push(json!({"name": "rest", "sleep": "10ms"}));
    scene.deploy(SAGAS, &document);
    scene.until_rows("SELECT DISTINCT consumer FROM malote.consumer_offset WHERE consumer = 'app.sagas'", 1).await;
    scene.start_job(1).await;
    scene.until_rows("SELECT key FROM malote.outbox WHERE type = 'work'", 1).await;
    scene.until_rows("SELECT key FROM malote.outbox_status WHERE NOT published", 0).await;
    scene.execute("SELECT malote.publish('deadline', '{}', 'k', now() + interval '1 hour')").await;
    scene.execute("UPDATE malote.scheduled SET due_at = now() WHERE type = 'deadline'").await;
    scene.answer_job(1, "done", "ping").await;
    scene.until_completed(1).await;
    // an event in the backlog may still cancel the application's own deadline
    scene.until_rows("SELECT type FROM malote.scheduled WHERE type = 'deadline'", 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_sidecar_picks_up_new_versions_and_a_restarted_one_needs_no_file() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    let versions = [(1, "done", "replies"), (2, "done.v2", "replies"), (3, "done", "elsewhere")];
    for (version, reply, topic) in versions {
        scene.migrate(&job(version, "work", reply, topic));
        scene.start_job(version.into()).await;
        scene.start_job((version + 10).into()).await;
    }
    for (n, reply, topic) in versions {
        scene.answer_job(n.into(), reply, topic).await;
        scene.handle(200).await;
    }
    scene.terminate().await;

    let retire = scene.run_in_folder(&["consumer", "retire", "app.sagas", "--force", "--dry-run"]);
    assert!(String::from_utf8_lossy(&retire.stderr).contains("unfinished sagas"), "{retire:?}");

    scene.deploy(SAGAS, &job(3, "work", "changed", "replies"));
    wait_until("the changed document is refused", async || scene.fleet.exit_status(0), Option::is_some).await;
    assert!(scene.fleet.stderr(0).contains("give it a new version, such as 4"));

    scene.deploy("", &Value::Null);
    for (n, reply, topic) in versions {
        scene.answer_job((n + 10).into(), reply, topic).await;
    }
    scene.until_completed(6).await;
}

/// Version 2 is hidden from the second sidecar, as if it were slow to notice it.
#[tokio::test(flavor = "multi_thread")]
async fn a_sidecar_that_lacks_a_new_version_keeps_its_replies() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.migrate(&job(1, "work", "done", "replies"));
    scene.migrate(&job(2, "work", "done.v2", "replies"));
    scene.start_job(1).await;
    scene.until_rows("SELECT key FROM malote.outbox WHERE type = 'work'", 1).await;
    scene.terminate().await;
    scene.execute("UPDATE malote.saga_document SET service = 'hidden' WHERE version = 2").await;
    scene.deploy("", &Value::Null);
    scene.answer_job(1, "done.v2", "replies").await;
    scene.until_rows("SELECT type FROM malote.parked WHERE type = 'done.v2'", 1).await;
    scene.execute("UPDATE malote.saga_document SET service = 'app'").await;
    scene.until_completed(1).await;
}
