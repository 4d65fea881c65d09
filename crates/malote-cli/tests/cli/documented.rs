//! What `docs/operating/cli.md` shows is what the command prints.
//!
//! Each line `$ malote …` of its `console` blocks is run in turn, against two services of which one has had
//! trouble, and one with sagas; what follows is its output, in which times, ages and ids may differ. After a change to the output
//! `MALOTE_WRITE_DOCS=1 cargo test -p malote-cli --test cli documented` writes it anew.

use crate::common::{
    saga::{Orders, buy, sagas},
    *,
};
use malote::{Failure, Runtime, Service};
use std::{collections::BTreeSet, fs, path::PathBuf, process::Command};

fn page() -> PathBuf {
    root().join("docs/operating/cli.md")
}

/// `payment` publishes, `ledger` consumes: of one key the second failed for good and the third was handled, of one the
/// only one failed for good, of one the first waits for its second attempt and another waits behind.
async fn add_payments(cli: &Cli) {
    let payment = sqlite(cli.path("data/payment.db")).await;
    let ledger = Ledger::new(sqlite(cli.path("data/ledger.db")).await, cli.folder()).await;
    let sender = Service::new("payment", payment.clone(), ledger.log.clone()).emits::<Moved>();
    let running = start(Runtime::new().with(sender).with(ledger.service(attempts(2)))).await;

    ledger.books.fail(|moved| moved.n != 1, || Failure::reject("no such account"));
    publish(&payment, "ledger", &[moved("payment-3", 1)]).await;
    ledger.books.until(&[moved("payment-3", 1)]).await;
    publish(&payment, "ledger", &[moved("payment-3", 2)]).await;
    cli.until_rows("dead list", 1).await;
    publish(&payment, "ledger", &[moved("payment-9", 3)]).await;
    cli.until_rows("dead list", 2).await;
    ledger.books.fail(|moved| moved.n != 4, bank_is_away);
    publish(&payment, "ledger", &[moved("payment-3", 4)]).await;
    ledger.books.until(&[moved("payment-3", 1), moved("payment-3", 4)]).await;
    publish(&payment, "ledger", &[moved("payment-7", 5), moved("payment-7", 6)]).await;
    cli.until_rows("parked", 2).await;
    // the sender may be a little behind with what it remembers
    cli.until_rows("outbox --pending --service payment", 0).await;
    running.stop().await;
    publish(&payment, "ledger", &[moved("payment-10", 7)]).await;
    payment.close().await;
    ledger.store.close().await;
}

/// `order` has three sagas: one is done, one could not give its stock back, one has begun under a version of which no
/// process has the code yet.
async fn add_sagas(cli: &Cli) -> Running {
    let id = |first: u128, n: u128| uuid::Uuid::from_u128((first << 112) + (0x7000_8000 << 48) + n);
    // as the process of the next release does when it starts
    log(cli.folder()).await.ensure(&["fraud.commands".to_owned()]).await.expect("made");
    let orders = Orders::new(sqlite(cli.path("data/order.db")).await, cli.folder()).await;
    orders.completed(id(0x5a11, 1)).await;
    orders.stuck(id(0x7b3e, 2)).await;
    buy(&orders.store, &sagas(&orders.store, 2), id(0x9c40, 3)).await;
    cli.until_rows("outbox --pending --service order", 0).await;
    cli.until("status --service order", |found| rows(&found[0]["saga_versions"]) == 1).await;
    orders.running
}

/// The folder `data` that the page is about.
async fn demonstration() -> (Cli, Running) {
    let cli = Cli::new(&[]);
    fs::create_dir(cli.path("data")).expect("made");
    add_payments(&cli).await;
    let running = add_sagas(&cli).await;
    (cli, running)
}

/// Runs a line as a shell would.
fn run(cli: &Cli, line: &str) -> String {
    let (line, code) = match line.split_once("# ends with ") {
        Some((line, code)) => (line, code.trim().parse().expect("a number")),
        None => (line, 0),
    };
    ended(&cli.shell(&format!("exec {line} 2>&1")), code).0
}

/// What may differ from run to run is one sign; how wide columns are does not count.
fn shape(text: &str) -> String {
    let word = |word: &str| {
        let bare = word.trim_matches(|c: char| !c.is_alphanumeric());
        let hyphens = bare.matches('-').count();
        let number = |text: &str| !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
        let unit = bare.strip_suffix(['s', 'm', 'h', 'd']).is_some_and(number);
        let decimal = bare.split_once('.').is_some_and(|(whole, part)| number(whole) && number(part));
        let varies = match bare.len() {
            36 if hyphens == 4 => true,
            20.. if bare.ends_with('Z') && bare.contains('T') => true,
            _ => unit || decimal || (bare.starts_with("00-") && hyphens == 3),
        };
        if varies { word.replace(bare, "~") } else { word.to_owned() }
    };
    let line = |line: &str| {
        let mut words: Vec<_> = line.split_whitespace().map(word).collect();
        // a process is another one each time, and on another machine
        for pid in (1..words.len().saturating_sub(1)).filter(|n| line.split_whitespace().nth(*n) == Some("pid")) {
            (words[pid - 1], words[pid + 1]) = ("~".into(), "~".into());
        }
        // a duration has one unit or two
        let mut line = words.join(" ");
        while line.contains("~ ~") {
            line = line.replace("~ ~", "~");
        }
        // how large a file is, and how much is free, are the machine's
        let varies = |line: &str| ["bytes", "MiB"].iter().any(|unit| line.contains(unit)) && line.starts_with("fine ");
        if varies(&line) { line.split(' ').take(2).collect::<Vec<_>>().join(" ") } else { line }
    };
    text.trim_end().lines().map(line).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_duration_has_the_same_shape_with_one_unit_or_two() {
    for (one, two) in [("in 30m: away", "in 30m 42s: away"), ("for 1m, 2", "for 1m 1s, 2"), ("(2h)", "(2h 5m)")] {
        assert_eq!(shape(one), shape(two));
    }
}

/// Who runs this is somebody else each time.
fn by_maria(text: &str) -> String {
    let id = Command::new("id").arg("-un").output().expect("starts").stdout;
    let login = String::from_utf8(id).expect("text");
    // in the column of actors, which is at least as wide as its head
    text.replace(&format!("  {:<5}  ", login.trim()), "  maria  ")
}

#[tokio::test(flavor = "multi_thread")]
async fn what_the_page_shows_is_what_is_printed() {
    let (cli, running) = demonstration().await;
    let written = fs::read_to_string(page()).expect("read");
    let (mut fresh, mut is_in_block) = (String::new(), false);
    // each command, what it prints, and what the page shows
    let mut examples: Vec<(&str, String, String)> = Vec::new();
    for line in written.lines() {
        match line.strip_prefix("$ ") {
            Some(command) if is_in_block => {
                let printed = by_maria(&run(&cli, command));
                fresh += &format!("{line}\n{printed}");
                examples.push((command, printed, String::new()));
            }
            None if is_in_block && line != "```" => {
                examples.last_mut().expect("a block begins with a command").2 += &format!("{line}\n");
            }
            _ => {
                is_in_block = line == "```console";
                fresh += &format!("{line}\n");
            }
        }
    }
    running.stop().await;
    if std::env::var("MALOTE_WRITE_DOCS").is_ok_and(|yes| yes == "1") {
        fs::write(page(), fresh).expect("written");
        return;
    }
    for (command, printed, shown) in examples {
        let (printed, shown) = (shape(&printed), shape(&shown));
        assert!(printed == shown, "$ {command}\n{printed}\n--- the page has\n{shown}");
    }
}

/// The names in the page's table of documents are those that the documents have.
#[tokio::test(flavor = "multi_thread")]
async fn scripts_find_the_fields_that_the_page_names() {
    let (cli, running) = demonstration().await;
    cli.ends(0, "dead discard 2 --reason 'for a row' --yes");
    let page = fs::read_to_string(page()).expect("read");
    for command in ["status", "outbox", "parked", "dead list", "saga list", "relay", "audit", "doctor"] {
        let begins = format!("| `{command}` | ");
        let row = page.lines().find_map(|line| line.strip_prefix(&begins)).expect("a row of the table");
        let mut depth = 0;
        let outer: String = row
            .chars()
            .filter(|c| {
                depth += i32::from(*c == '(') - i32::from(*c == ')');
                depth == 0
            })
            .collect();
        let named: BTreeSet<_> = outer.split('`').skip(1).step_by(2).chain(["service"]).map(str::to_owned).collect();
        let found = cli.json(command)[0].as_object().expect("a row").keys().cloned().collect::<BTreeSet<_>>();
        assert_eq!(found, named, "{command}");
    }
    running.stop().await;
}
