//! Actions on many rows: batches, interruptions and continuations.

mod groups;
mod options;
mod order;

use crate::{
    common::{
        saga::{Orders, Release},
        *,
    },
    terminal::Terminal,
};
use malote::{
    Event as _, Failure,
    inspect::{Filter, Inspect},
};
use malote_testkit::wait::wait_until;
use rustix::process::Signal;
use std::process::{Child, Stdio};
use uuid::Uuid;

on_each_store!(
    an_interrupted_redrive_loses_and_repeats_nothing,
    a_redrive_leaves_out_letters_that_fail_again,
    a_parked_message_does_not_overtake_a_throttled_redrive,
    a_replay_sends_each_event_once_however_many_there_are,
    one_command_retries_all_stuck_sagas,
);

const WHY: &str = "--reason fixed --yes";

/// The arguments of the command that an unfinished run prints.
fn continuation(output: &str) -> &str {
    output.lines().find_map(|line| line.strip_prefix("  malote ")).unwrap_or_else(|| panic!("no command in {output}"))
}

async fn dead_count(store: &dyn Inspect) -> usize {
    store.dead(&Filter::default(), u32::MAX).await.expect("read").len()
}

async fn dead_letters<S: TestStore>(ledger: &Ledger<S>, moves: &[Moved]) -> Running {
    let running = ledger.start(attempts(9)).await;
    ledger.books.fail(|_| true, || Failure::reject("no such account"));
    ledger.publish(moves).await;
    wait_until("all are dead letters", async || dead_count(&ledger.store).await, |dead| *dead == moves.len()).await;
    running
}

/// Starts a redrive that would take minutes, and signals it after its first batch.
async fn interrupt(cli: &Cli, store: &dyn Inspect, selection: &str, with: Signal) -> Child {
    let before = dead_count(store).await;
    let mut command = cli.command(&format!("dead redrive {selection} --rate 1 {WHY}"));
    let child = command.stdout(Stdio::piped()).spawn().expect("starts");
    wait_until("a batch is committed", async || dead_count(store).await, |dead| *dead < before).await;
    signal(&child, with);
    child
}

async fn an_interrupted_redrive_loses_and_repeats_nothing<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let mut moves: Vec<_> = (0..240).map(|n| moved(&format!("k{}", if n % 2 == 0 { 0 } else { n % 20 }), n)).collect();
    let running = dead_letters(&ledger, &moves).await;
    ledger.books.mend();

    // the rate also holds within one key
    let stopped = interrupt(&cli, &ledger.store, "--key k0", Signal::INT).await;
    let (out, _) = ended(&stopped.wait_with_output().expect("ends"), 3);
    let remaining = dead_count(&ledger.store).await - 120;
    assert!(out.contains(&format!("stopped with {remaining} dead letters remaining")), "{out}");
    assert_eq!(cli.json("audit")[0]["outcome"], format!("stopped after {}; {remaining} remaining", 120 - remaining));

    let stopped = interrupt(&cli, &ledger.store, "--since 1h --by ledger", Signal::TERM).await;
    let (out, _) = ended(&stopped.wait_with_output().expect("ends"), 3);
    assert_eq!(cli.json(&continuation(&out).replace("--rate 1", "--limit 100"))["done"], 100);

    assert_eq!(exit_code(&mut interrupt(&cli, &ledger.store, "--all", Signal::KILL).await), None);
    assert_eq!(cli.json(&format!("dead redrive --all --wait {WHY}"))["state"], "finished");
    moves.sort_by_key(|moved| moved.key.clone());
    ledger.until_handled(&moves).await;
    let audit = cli.json("audit --action redrive --limit 1000");
    assert_eq!(items(&audit).filter(|entry| entry["outcome"] == "parked").count(), moves.len());
    running.stop().await;
}

async fn a_redrive_leaves_out_letters_that_fail_again<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let running = dead_letters(&ledger, &[moved("a", 1), moved("b", 2), moved("c", 3)]).await;
    let (out, _) = cli.ends(5, &format!("dead redrive --all --limit 1 --wait {WHY}"));
    let rest = cli.json(continuation(&out));
    assert_eq!([&rest["total"], &rest["done"], &rest["remaining"]], [2, 2, 0], "{rest:#}");
    running.stop().await;
}

async fn a_parked_message_does_not_overtake_a_throttled_redrive<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let moves = [1, 2, 3, 4].map(|n| moved("k", n));
    let running = dead_letters(&ledger, &moves[..3]).await;
    ledger.books.fail(|_| true, bank_is_away);
    ledger.publish(&moves[3..]).await;
    cli.until_rows("parked", 1).await;
    ledger.books.mend();
    assert_eq!(cli.text(&format!("dead redrive --all --rate 3 {WHY}")), "3 dead letters redriven\n");
    ledger.until_handled(&moves).await;
    running.stop().await;
}

async fn a_replay_sends_each_event_once_however_many_there_are<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let publisher = malote::Service::new("ledger", ledger.store.clone(), ledger.log.clone()).emits::<Moved>();
    let running = start(malote::Runtime::new().with(publisher)).await;
    ledger.publish(&Vec::from_iter((0..1_100).map(|n| moved("k", n)))).await;
    cli.until_rows("outbox --pending", 0).await;
    let first = cli.json(&format!("replay --all --limit 50 {WHY}"));
    assert_eq!([&first["done"], &first["remaining"]], [50, 1_050], "{first:#}");
    cli.until_rows("outbox --pending", 0).await;
    let rest = first["unfinished"][0]["command"].as_str().and_then(|line| line.strip_prefix("malote "));
    assert_eq!(cli.text(rest.expect("a command")), "1050 rows replayed\n");
    assert_eq!(cli.text(&format!("replay --all {WHY}")), "1100 rows replayed\n");
    running.stop().await;
}

async fn one_command_retries_all_stuck_sagas<S: TestStore>(cli: Cli, orders: Orders<S>) {
    let id = Uuid::from_u128(0x7b3e << 112);
    orders.stuck(id).await;
    // 300 exceed the coordinator's batch, which suffices for the second store
    let (count, table, copy) = match cli.store().starts_with("postgres") {
        true => (1_000, "malote.saga", "('00000000-0000-7000-8000-00000000' || n)::uuid"),
        false => (300, "malote_saga", "'00000000-0000-7000-8000-00000000' || n"),
    };
    let columns =
        "definition, version, status, heading, on_request, reason, entries, revision, steps, started_at, changed_at";
    let own = |column: &str| format!("replace({column}, '{id}', CAST({copy} AS text))");
    let (state, legs) = (own("state"), own("legs"));
    let copies = format!(
        "WITH RECURSIVE number (n) AS (SELECT 1001 UNION ALL SELECT n + 1 FROM number WHERE n < 999 + {count})
         INSERT INTO {table} (id, state, legs, {columns}) SELECT {copy}, {state}, {legs}, {columns} FROM {table}, number"
    );
    orders.store.run(&copies).await;
    orders.refusals.accept(Release::TYPE, id);

    cli.complains(
        0,
        "saga retry 7b3e --dry-run",
        &[&format!("{id}  purchase"), "commands to be sent: stock.release.v1"],
    );
    cli.complains(0, "saga retry --stuck --dry-run", &[&format!("{count} × stock.release.v1")]);
    cli.prints(3, &format!("saga compensate --stuck {WHY}"), &[&format!("{count} refused in total")]);
    let retry = format!("saga retry --stuck --wait 60 --follow {WHY}");
    assert_eq!(cli.text(&retry), format!("{count} sagas queued for retry\n{count} finished\n"));
    assert_eq!(rows(&cli.json("saga list --status compensated --limit 2000")), count);
    assert_eq!(rows(&cli.json("audit --action 'saga retry' --limit 2000")), count);
    orders.running.stop().await;
}

#[test]
fn a_confirmation_names_its_events_and_covers_no_later_ones() {
    let cli = Cli::on_file().env("TERM", "xterm");
    cli.add_dead_letter("a.db", "first");
    let (mut terminal, mut child) = Terminal::run(cli.command("dead discard --all --reason x"));
    terminal.read_until("first  t");
    terminal.read_until("discard 1 dead letter? [y/N]");
    cli.add_dead_letter("a.db", "later");
    terminal.type_in("y\n");
    let out = terminal.read_to_end();
    assert!(out.contains("a: discard") && out.contains("0/1"), "a progress bar in {out}");
    assert_eq!(exit_code(&mut child), Some(0));
    assert_eq!(column(&cli.json("dead list"), "key"), ["later"]);
}

#[test]
fn a_failed_run_reports_its_committed_batches() {
    let cli = Cli::on_file();
    ["a", "b", "c"].into_iter().for_each(|key| cli.add_dead_letter("a.db", key));
    cli.sql(
        "a.db",
        "CREATE TRIGGER fail BEFORE DELETE ON malote_dead WHEN OLD.key = 'b' BEGIN SELECT raise(ABORT, 'no'); END",
    );
    let (out, _) = cli.ends(2, &format!("dead discard --all --rate 19 {WHY}"));
    assert!(out.starts_with("1 dead letter discarded\nstopped with 2 dead letters remaining"), "{out}");
    cli.sql("a.db", "DROP TRIGGER fail");
    assert_eq!(cli.text(continuation(&out)), "2 dead letters discarded\n");
}

#[test]
fn a_continuation_leaves_out_sagas_that_have_changed() {
    for status in ["stuck", "running"] {
        let cli = Cli::on_file();
        cli.sql("a.db", &include_str!("rows.sql").replace("KEY_NUMBER", "n").replace("stuck", status));
        let (out, _) = cli.ends(4, &format!("saga abandon --status {status} --limit 1 --wait 0 {WHY}"));
        cli.sql("a.db", &sqlite_clock_at(1 << 42));
        cli.sql("a.db", "UPDATE malote_saga SET changed_at = (SELECT now FROM malote_clock) WHERE version = 2");
        assert_eq!(cli.json_of(4, &format!("{} --wait 0", continuation(&out)))["done"], 2);
    }
}

#[test]
fn refused_copies_do_not_hide_the_rest_of_a_replay() {
    let cli = Cli::on_file();
    cli.sql("a.db", &include_str!("rows.sql").replace("KEY_NUMBER", "n"));
    cli.sql("a.db", "UPDATE malote_outbox SET created_at = 0, id = (SELECT min(id) FROM seed) WHERE seq <= 2");
    let report = cli.json_of(3, &format!("replay --all --limit 1 {WHY}"));
    assert_eq!([&report["refused_total"], &report["done"], &report["remaining"]], [2, 1, 1], "{report:#}");
}
