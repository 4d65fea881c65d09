//! `examples/purchase` under `malote dev`, as its README describes it.

use malote_testkit::{servers, wait::wait_until};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::json;
use std::{
    fs,
    process::{Child, Command},
};
use system_tests::{Client, Database, orders::one, polyglot::PURCHASE};
use tempfile::TempDir;

struct Dev {
    process: Child,
    project: TempDir,
}

fn malote(project: &TempDir, arguments: &str) -> Command {
    let mut command = Command::new(system_tests::program("malote"));
    command.args(arguments.split(' ')).current_dir(project).env("MALOTE_TEST_TIMING", "quick");
    command
}

impl Dev {
    async fn start() -> Self {
        let project = tempfile::tempdir().unwrap();
        PURCHASE.copy_project(project.path());
        let output = fs::File::create(project.path().join("output")).unwrap();
        let mut command = servers::bound(&malote(&project, "dev"));
        let process = command.stdout(output.try_clone().unwrap()).stderr(output).spawn().unwrap();
        let dev = Self { process, project };
        wait_until("malote dev is ready", async || dev.read("output"), |output| output.contains("| ready;")).await;
        dev
    }

    fn read(&self, file: &str) -> String {
        fs::read_to_string(self.project.path().join(file)).unwrap()
    }

    fn variable(&self, service: &str, name: &str) -> String {
        let words = shlex::split(&self.read(&format!(".malote/{service}.env"))).unwrap();
        words.iter().find_map(|word| word.strip_prefix(&format!("{name}="))).unwrap().to_owned()
    }

    fn run(&self, arguments: &str, codes: &[i32]) {
        let output = malote(&self.project, arguments).output().unwrap();
        assert!(codes.contains(&output.status.code().unwrap()), "malote {arguments}: {output:?}");
    }
}

impl Drop for Dev {
    fn drop(&mut self) {
        let _ = kill_process(Pid::from_child(&self.process), Signal::TERM);
        let _ = self.process.wait();
        println!("{}", self.read("output"));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_purchase_is_completed_approved_and_refunded_under_malote_dev() {
    if servers::Postgres::start_or_skip().is_none() {
        return;
    }
    let dev = Dev::start().await;
    let shop = Client::new(format!("http://127.0.0.1:{}", dev.variable("order", "PORT")));
    let until = async |id: &str, saga: &str, status: &str| {
        shop.order_that(id, |order| order["saga"] == saga && order["status"] == status).await
    };
    let post = async |id: &str, action: &str| shop.post(&format!("/orders/{id}/{action}"), None, "").await.status;

    let small = shop.place(one("book", "tok_ok")).await;
    until(&small, "completed", "CONFIRMED").await;
    let declined = shop.place(one("book", "tok_declined")).await;
    assert_eq!(until(&declined, "compensated", "REJECTED").await["reason"], "DECLINED");

    for (action, saga, status) in [("cancel", "compensated", "CANCELLED"), ("approve", "completed", "CONFIRMED")] {
        let items = json!([{"sku": "book", "quantity": 700}]);
        let large = shop.place(json!({"items": items, "card": "tok_ok", "address": "Porto"})).await;
        shop.order_that(&large, |order| order["waiting"][0]["step"] == "order.approved.v1").await;
        assert_eq!(post(&large, action).await, 202);
        until(&large, saga, status).await;
        assert_eq!((post(&large, "reject").await, post("unknown", action).await), (409, 404));
    }

    // 4: recorded, and not yet executed
    dev.run(&format!("saga compensate {small} --reason returned --yes"), &[0, 4]);
    until(&small, "compensated", "WITHDRAWN").await;
    let billing = Database::open(&dev.variable("billing", "DATABASE_URL")).await;
    assert_eq!(billing.texts("SELECT order_id FROM refunds").await, [small]);

    for check in ["saga check purchase.saga.json", "contracts check", "map", "declaration --check"] {
        dev.run(check, &[0]);
    }
    for file in PURCHASE.declarations() {
        let committed = fs::read_to_string(PURCHASE.folder().join(&file)).unwrap();
        assert!(dev.read(&file) == committed, "{file} is out of date; run `malote dev` in examples/purchase");
    }
}
