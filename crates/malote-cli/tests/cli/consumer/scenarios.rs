//! The operations on a consumer, for any store and transport. A shop publishes two types on one topic.

use crate::common::*;
use malote::{
    Clock as _, Event, Failure, Message, Outbox, Outcome, Runtime, Service, StartPosition, SystemClock,
    Transaction as _, Transport, sqlite::Sqlite,
};
use malote_testkit::{servers, wait::wait_until};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{ops::Range, sync::Arc};

macro_rules! scenarios {
    ($module:ident, $store:ident, $connect:ident) => {
        scenarios!($module, $store, $connect:
            a_start_position_skips_only_the_past_of_new_types,
            a_new_consumer_does_not_read_what_is_long_before_its_start,
            a_seek_skips_events_and_a_seek_back_delivers_them_once,
            a_rebuild_repeats_only_its_projection_once,
            a_new_name_is_not_confused_with_another_consumer,
            a_renamed_or_retired_consumer_leaves_no_group_and_no_finding
        );
    };
    ($module:ident, $store:ident, $connect:ident: $($test:ident),+) => {
        mod $module {
            $(#[tokio::test(flavor = "multi_thread")] async fn $test() {
                let cli = $crate::common::Cli::new(&[]);
                let Some(transport) = super::$connect(&cli).await else { return };
                let Some(scene) = Box::pin(super::scenarios::Scene::<super::$store>::new(cli, transport)).await else { return };
                Box::pin(super::scenarios::$test(scene)).await;
            })+
        }
    };
}

thread_local! {
    /// Tests share a broker. Only a test's own thread builds its services and messages.
    static TOPIC: &'static str = servers::unique("orders").leak();
}

#[derive(Serialize, Deserialize)]
struct Order<const IS_PAID: bool>(i64);
type Placed = Order<false>;
type Paid = Order<true>;

impl<const IS_PAID: bool> Event for Order<IS_PAID> {
    const TYPE: &'static str = if IS_PAID { "paid" } else { "placed" };

    fn topic() -> &'static str {
        TOPIC.with(|topic| *topic)
    }

    fn key(&self) -> String {
        self.0.to_string()
    }
}

const FAILING: i64 = 99;
const REJECTED: i64 = 98;

async fn record<S: TestStore, const IS_PAID: bool>(order: Order<IS_PAID>, tx: &mut S::Tx) -> Outcome {
    if order.0 == REJECTED {
        return Err(Failure::reject("invalid"));
    }
    if order.0 == FAILING {
        return Err(Failure::retry("unavailable"));
    }
    Ok(S::run_in(tx, format!("INSERT INTO handled VALUES ('{}', {})", Order::<IS_PAID>::TYPE, order.0)).await?)
}

pub struct Scene<S> {
    cli: Cli,
    name: String,
    store: S,
    shop: Sqlite,
    transport: Arc<dyn Transport>,
    _relay: Running,
}

impl<S: TestStore> Scene<S> {
    pub async fn new(cli: Cli, (transport, url): (Arc<dyn Transport>, String)) -> Option<Self> {
        let ((store, store_url), shop) = (S::with_tables(cli.folder()).await?, sqlite(cli.path("shop.db")).await);
        store.run("CREATE TABLE handled (type text, n bigint)").await;
        cli.write("malote.toml", format!("[services.shop]\nstore = 'shop.db'\n[services.mail]\nstore = '{store_url}'"));
        let relay = Service::new("shop", shop.clone(), transport.clone()).emits::<Placed>().emits::<Paid>();
        let (cli, _relay) = (cli.env("MALOTE_TRANSPORT", url), start(Runtime::new().with(relay)).await);
        Some(Self { cli, name: servers::unique("mail"), store, shop, transport, _relay })
    }

    fn placed_only(&self) -> Service<S> {
        Service::new(&self.name, self.store.clone(), self.transport.clone()).on(record::<S, false>).retry(attempts(5))
    }

    fn both(&self) -> Service<S> {
        self.placed_only().on(record::<S, true>)
    }

    /// Publishes both events of each order, and waits until the transport has them.
    async fn publish(&self, orders: Range<i64>) {
        let mut tx = Outbox::new("shop", self.shop.clone()).begin().await.unwrap();
        let messages = orders.flat_map(|n| [Message::of(&Order::<false>(n)), Message::of(&Order::<true>(n))]);
        let sealed = messages.map(|message| tx.sealer().seal(message.unwrap()).unwrap()).collect();
        tx.append(sealed).await.unwrap();
        tx.commit().await.unwrap();
        self.cli.until_rows("outbox --pending --service shop", 0).await;
    }

    /// Waits until everything is consumed, then checks that exactly these orders were handled, each once.
    async fn expect(&self, placed: impl Iterator<Item = i64>, paid: impl Iterator<Item = i64>) {
        let is_done = |row: &Value| row["lag"] == 0 && row["operation"].is_null();
        self.cli.until("consumer list", |list| is_done(&list["consumers"][0])).await;
        let expected =
            Vec::from_iter(paid.map(|n| ("paid".to_owned(), n)).chain(placed.map(|n| ("placed".to_owned(), n))));
        assert_eq!(self.store.pairs("SELECT type, n FROM handled ORDER BY 1, 2").await, expected);
    }

    fn line(&self, line: &str) -> String {
        format!("{} --reason test --yes", line.replace("NAME", &self.name))
    }

    #[track_caller]
    fn act(&self, line: &str) -> Value {
        self.cli.json(&self.line(line))["effect"].take()
    }

    #[track_caller]
    fn refuses(&self, line: &str, why: &str) {
        self.cli.complains(3, &self.line(line), &[why]);
    }

    /// The counts of `verify` that are not zero.
    #[track_caller]
    fn verified(&self) -> Value {
        self.cli.json("verify")["total"]
            .as_object()
            .unwrap()
            .clone()
            .into_iter()
            .filter(|(_, count)| count != 0)
            .collect()
    }

    fn audited(&self, act: &str) -> usize {
        column(&self.cli.json("audit --service mail"), "act").iter().filter(|found| *found == act).count()
    }

    /// Runs a statement that names tables as PostgreSQL does.
    async fn sql(&self, statement: &str) {
        let is_sqlite = self.cli.path("ledger.db").exists();
        self.store.run(&statement.replace("malote.", if is_sqlite { "malote_" } else { "malote." })).await;
    }

    fn far_future(&self) -> &'static str {
        if self.cli.path("ledger.db").exists() { "4102444800000" } else { "'2100-01-01'" }
    }

    /// How many events of an order `show` lists as skipped.
    fn shown_as_skipped(&self, order: i64) -> usize {
        self.cli.json(&format!("show {order}")).to_string().matches(r#""skipped""#).count()
    }

    async fn set_to_now(&self, setting: &str, per_second: i64) {
        let now = SystemClock.now().timestamp() * per_second;
        self.sql(&format!("INSERT INTO malote.setting (name, value) VALUES ('{setting}', {now})")).await;
    }

    /// A missing group has a backlog of all records.
    async fn backlog(&self, group: &str) -> u64 {
        let lag = self.transport.unread(group, &[Placed::topic().to_owned()]).await.unwrap().unwrap();
        lag.iter().map(|partition| partition.records).sum()
    }
}

async fn run<S: TestStore>(service: Service<S>) -> Running {
    start(Runtime::new().with(service)).await
}

pub async fn a_start_position_skips_only_the_past_of_new_types<S: TestStore>(scene: Scene<S>) {
    scene.publish(0..3).await;
    let time = SystemClock.now();
    scene.publish(3..6).await;
    let running = run(scene.placed_only().start_from(StartPosition::At(time))).await;
    scene.expect(3..6, 0..0).await;
    running.stop().await;

    // the backlog is delivered for the known type, and skipped for the new one
    scene.publish(6..9).await;
    let running = run(scene.both().start_from(StartPosition::Now)).await;
    scene.publish(9..12).await;
    scene.expect(3..12, 9..12).await;
    assert_eq!(scene.verified(), json!({"handled": 12, "skipped": 12}));
    scene.cli.until("status --service mail", |status| status.to_string().contains("excluded")).await;

    scene.act("pause NAME");
    scene.act(&format!("consumer seek NAME --type paid --to {}", time.to_rfc3339()));
    scene.act("resume NAME");
    scene.expect(3..12, 3..12).await;
    assert_eq!(scene.verified(), json!({"handled": 18, "skipped": 6}));
    scene.cli.ends(0, "status --check");
    running.stop().await;
}

pub async fn a_new_consumer_does_not_read_what_is_long_before_its_start<S: TestStore>(scene: Scene<S>) {
    scene.publish(0..3).await;
    let future = scene.both().start_from(StartPosition::At(SystemClock.now() + HOUR));
    let refusal = Runtime::new().with(future).run_until(async {}).await.unwrap_err();
    assert!(refusal.to_string().contains("in the future"), "{refusal}");
    // as if the records were old
    let (name, at) = (&scene.name, scene.far_future());
    scene
        .sql(&format!("INSERT INTO malote.consumer_start VALUES ('{name}', 'placed', {at}), ('{name}', 'paid', {at})"))
        .await;
    let running = run(scene.both().start_from(StartPosition::Now)).await;
    scene.expect(0..0, 0..0).await;
    running.stop().await;
    assert_eq!(scene.cli.json("status --service mail")[0]["traffic"], json!([]));
    assert_eq!(scene.verified(), json!({"skipped": 6}));
    assert_eq!(scene.shown_as_skipped(1), 2);
}

pub async fn a_seek_skips_events_and_a_seek_back_delivers_them_once<S: TestStore>(scene: Scene<S>) {
    let running = run(scene.both()).await;
    scene.publish(0..3).await;
    scene.expect(0..3, 0..3).await;
    running.stop().await;
    scene.publish(3..6).await;
    scene.refuses("consumer seek NAME --to now", "not paused");
    scene.refuses("consumer seek typo --to now", "no consumer");
    scene.refuses("consumer seek NAME --to now --type typo", "available: paid, placed");
    scene.refuses("consumer rebuild NAME", "declares no projection");
    scene.act("pause NAME");
    assert_eq!(scene.act("consumer seek NAME --to now --dry-run")["forward"], 6);
    scene.cli.complains(3, &format!("consumer seek {} --to now --reason test", scene.name), &["--yes"]);
    assert_eq!(scene.audited("consumer seek"), 0);
    assert_eq!(
        scene.act("consumer seek NAME --to now --type paid"),
        scene.act("consumer seek NAME --to now --type paid")
    );
    scene.refuses("consumer seek NAME --to now --type placed", "unfinished");
    scene.publish(6..9).await;
    scene.act("resume NAME");
    // a start position that is added later skips nothing
    let running = run(scene.both().start_from(StartPosition::Now)).await;
    scene.expect(0..9, (0..3).chain(6..9)).await;
    assert_eq!(scene.verified(), json!({"handled": 15, "skipped": 3}));
    assert_eq!(scene.shown_as_skipped(4), 1);
    running.stop().await;

    // reading the topic again, as after a restore, does not undo the seek
    scene.sql("DELETE FROM malote.consumer_seek; UPDATE malote.consumer_offset SET next_offset = 0, owner = 0").await;
    let running = run(scene.both()).await;
    scene.expect(0..9, (0..3).chain(6..9)).await;
    scene.sql("DELETE FROM malote.incident").await;

    scene.act("pause NAME");
    assert_eq!(scene.act("consumer seek NAME --to earliest")["back"], 18);
    scene.act("resume NAME");
    scene.expect(0..9, 0..9).await;
    assert_eq!((scene.verified(), scene.audited("consumer seek")), (json!({"handled": 18}), 3));
    assert_eq!(scene.shown_as_skipped(4), 0);
    scene.cli.ends(0, "status --check");
    running.stop().await;

    scene.act("pause NAME");
    scene.set_to_now("consumer:7@old;", 1).await;
    scene.refuses("consumer seek NAME --to now", "process 7 on old");
    scene.set_to_now("inbox-pruned", 1000).await;
    scene.refuses("consumer seek NAME --to earliest --dry-run", "take effect twice");
    scene.sql("UPDATE malote.consumer_offset SET topic_id = 'another'").await;
    scene.refuses("consumer seek NAME --to now --dry-run", "do not match");
}

pub async fn a_rebuild_repeats_only_its_projection_once<S: TestStore>(scene: Scene<S>) {
    let service = || scene.both().projection::<Paid>("totals");
    let running = run(service()).await;
    scene.publish(0..6).await;
    scene.expect(0..6, 0..6).await;
    scene.refuses("consumer rebuild NAME --projection typo", "totals");
    scene.act("pause NAME");
    for _ in 0..2 {
        assert_eq!(scene.act("consumer rebuild NAME")["back"], 12);
    }
    scene.cli.prints(0, "status --json", &["A rebuild of totals is pending", "Its backlog is 12 messages"]);
    // an earlier release claims the partitions
    scene.sql("UPDATE malote.consumer_offset SET owner = 2").await;
    scene.cli.prints(1, "status --check --json", &["seek-ignored", "ignores the unfinished rebuild of totals"]);
    scene.act("resolve --all --service mail");
    // as after a kill between the claim of a partition and the group's commit
    scene.sql("UPDATE malote.consumer_offset SET owner = 1, seek_owner = 1").await;
    scene.refuses("consumer seek NAME --to now", "rebuild of totals");
    scene.sql("DELETE FROM handled WHERE type = 'paid'").await;
    scene.publish(6..9).await;
    scene.act("resume NAME");
    scene.expect(0..9, 0..9).await;
    assert_eq!(scene.verified(), json!({"handled": 18}));
    scene.cli.ends(0, "status --check");
    running.stop().await;

    // as after a kill before the offsets were saved
    scene.sql("UPDATE malote.consumer_offset SET next_offset = 0, owner = 0").await;
    let running = run(service()).await;
    scene.publish(REJECTED..REJECTED + 1).await;
    scene.expect(0..9, 0..9).await;

    // the other handler does not depend on its inbox rows, which may be pruned
    scene.act("pause NAME");
    scene.set_to_now("inbox-pruned", 1000).await;
    scene.cli.prints(
        0,
        &scene.line("consumer rebuild NAME"),
        &["2 dead letters", "--force-stale", "older than the inbox"],
    );
    assert!(scene.cli.both(3, &scene.line("dead redrive --key 98")).contains("overtake"));
    scene.sql("DELETE FROM malote.inbox WHERE state = 'done'; DELETE FROM handled WHERE type = 'paid'").await;
    scene.act("resume NAME");
    scene.publish(FAILING..FAILING + 1).await;
    scene.expect(0..9, 0..9).await;
    running.stop().await;
    scene.refuses("consumer rebuild NAME --dry-run", "would overtake the history");
    scene.act("dead redrive --key 98 --force-stale");
}

pub async fn a_renamed_or_retired_consumer_leaves_no_group_and_no_finding<S: TestStore>(mut scene: Scene<S>) {
    let running = run(scene.both()).await;
    scene.publish(0..3).await;
    scene.expect(0..3, 0..3).await;
    scene.refuses("consumer rename NAME NAME-2", "running");
    scene.refuses("consumer retire NAME --force", "running");
    running.stop().await;
    scene.publish(3..6).await;
    for _ in 0..2 {
        scene.act("consumer rename NAME NAME-2");
    }
    assert_eq!((scene.backlog(&scene.name).await, scene.audited("consumer rename")), (12, 1));
    scene.name += "-2";
    let running = run(scene.both()).await;
    scene.publish(FAILING..FAILING + 1).await;
    scene.expect(0..6, 0..6).await;
    wait_until("the offsets are committed", async || scene.backlog(&scene.name).await, |backlog| *backlog == 0).await;
    running.stop().await;

    scene.publish(6..9).await;
    scene.cli.prints(
        0,
        &scene.line("consumer seek NAME --to now --type paid --dry-run"),
        &["Not skipped: 1 parked message"],
    );
    scene.refuses("consumer retire NAME", "6 unread records, 2 parked messages");
    scene.act("consumer retire NAME --force");
    scene.act("consumer retire NAME");
    assert_eq!((scene.backlog(&scene.name).await, scene.audited("consumer retire")), (20, 1));
    assert_eq!(scene.cli.json("consumer list")["consumers"][0]["state"], "retired");
    assert_eq!(scene.cli.json("status --check --service mail")[0]["findings"], json!([]));
    assert_eq!(scene.verified(), json!({}));

    let running = run(scene.both()).await;
    scene.expect(0..9, 0..9).await;
    scene.cli.ends(0, "status --check");
    // what was given up can be recovered
    assert_eq!(scene.verified(), json!({"handled": 18, "before_handler": 2}));
    scene.act("replay --key 99 --consumer NAME --service shop");
    scene.cli.until_rows("parked --service mail", 2).await;
    running.stop().await;
}

pub async fn a_new_name_is_not_confused_with_another_consumer<S: TestStore>(scene: Scene<S>) {
    let running = run(scene.both()).await;
    scene.publish(0..3).await;
    scene.expect(0..3, 0..3).await;
    running.stop().await;
    let (name, taken, store) = (&scene.name, format!("{}-2", scene.name), sqlite(scene.cli.path("other.db")).await);
    store.run("CREATE TABLE handled (type text, n bigint)").await;
    let running = run(Service::new(&taken, store, scene.transport.clone()).on(record::<Sqlite, false>)).await;
    wait_until("the offsets are committed", async || scene.backlog(&taken).await, |backlog| *backlog == 0).await;
    scene.refuses("consumer rename NAME NAME-2", "another database");
    running.stop().await;
    let settings = std::fs::read_to_string(scene.cli.path("malote.toml")).unwrap();
    scene.cli.write("malote.toml", format!("{settings}\n[services.'{taken}']\nstore = 'other.db'"));
    scene.refuses("consumer rename NAME NAME-2 --service mail", "another database");

    // as after a restore to before a rename: the group is ahead, and the name is held back
    scene.cli.sql(
        "other.db",
        "DELETE FROM malote_inbox; UPDATE malote_registration
            SET withdrawn = false, seen_at = 1 << 60, problem = 'consumer_choice', summary = 'held back', earlier = 'old'",
    );
    assert_eq!(scene.cli.json_of(4, "verify --wait 1s")["total"]["missing"], 0);

    // a crash long ago has left a partition behind
    let process = "00000000-0000-0000-0000-000000000001";
    scene.sql(&format!("INSERT INTO malote.custody VALUES ('{name}', 'former', 0, '{process}')")).await;
    scene.act("consumer rename NAME NAME-3");
}
