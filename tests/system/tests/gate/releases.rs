//! The faults of deploys: a release that lacks a handler, and the rollback of one that adds a handler.
//!
//! `release.cjs` varies the example's participants. Minutes and hours pass by moving stored times back.

use crate::{
    faults::Kind,
    gate::{Gate, STALL_LIMIT},
    operator,
};
use std::time::Instant;
use tokio::task::block_in_place;

const PRELOAD: &str = concat!("--require \"", env!("CARGO_MANIFEST_DIR"), "/tests/gate/release.cjs\"");
/// Inventory publishes a note and then a label for each parcel. Shipping's new release handles both, its old one only labels.
const NOTE: &str = "parcel.note.v1";
const LABEL: &str = "parcel.label.v1";
const PARCELS: usize = 3;

/// How a release differs from the example.
#[derive(Clone, Copy)]
enum Release {
    Same,
    With(&'static str),
    Without(&'static str),
}

impl Gate {
    /// Inventory lacks the handler of a command, until the operator deploys it again.
    pub async fn deploy_without_handler(&mut self) -> &'static str {
        let command = if self.dice.bool() { "stock.reserve.v1" } else { "stock.keep.v1" };
        self.burst().await;
        self.system.stop_release("inventory").await;
        // for five minutes, the former release counts as running
        self.backdate("inventory", "release", "seen_at", 10, "true");
        self.start_release("inventory", Release::Without(command)).await;
        self.burst().await;
        self.expect_count("order", &format!("malote.saga WHERE status = 'running' AND steps LIKE '%{command}%'"), 1)
            .await;
        self.wait_up_to(3_000).await;
        self.expect_alarm("unanswered_command", &format!("nobody answers {command}, so no order completes")).await;
        self.deploy("inventory", Release::Same).await;
        command
    }

    /// Shipping gets a handler for notes, and is rolled back. The labels behind them must be handled, after an hour or after the
    /// command that gives the handler up. When it is deployed again, the notes must be handled too.
    pub async fn roll_back(&mut self, kind: Kind) -> &'static str {
        let database = self.system.backend.database("shipping");
        self.postgres.sql(&database, "CREATE TABLE IF NOT EXISTS public.parcel_events (parcel text, type text)");
        if self.parcels.is_empty() {
            self.deploy("inventory", Release::Same).await;
            self.deploy("shipping", Release::Same).await;
            self.deploy("shipping", Release::With(NOTE)).await;
        }
        self.announce_parcels();
        self.expect_count("shipping", "parcel_events", 2 * self.parcels.len()).await;
        self.burst().await;
        self.deploy("shipping", Release::Same).await;

        self.announce_parcels();
        self.burst().await;
        let of_parcels = "topic = 'parcels.v1'";
        self.expect_count("shipping", &format!("malote.parked WHERE {of_parcels}"), 2 * PARCELS).await;
        self.backdate("shipping", "parked", "parked_at", 10, of_parcels);
        self.expect_alarm("no_handler", "labels have waited for ten minutes behind their notes").await;

        let is_freed =
            if kind == Kind::Rollback { self.let_an_hour_pass() } else { self.follow("no_handler", "give-up") };
        if is_freed {
            self.expect_count("shipping", &format!("parcel_events WHERE type = '{LABEL}'"), self.parcels.len()).await;
            self.expect_alarm("dead_letters", "notes were not handled").await;
        }
        self.deploy("shipping", Release::With(NOTE)).await;
        if is_freed {
            self.follow("dead_letters", "redrive");
        }
        "shipping"
    }

    /// False if that makes no dead letters of the notes.
    fn let_an_hour_pass(&mut self) -> bool {
        self.backdate("shipping", "release", "seen_at", 65, &format!("array_to_string(types, ' ') LIKE '%{NOTE}%'"));
        let parked = format!("SELECT count(*) FROM malote.parked WHERE type = '{NOTE}'");
        let since = Instant::now();
        // a process caches the releases briefly, so one decision may not be enough
        while since.elapsed() < STALL_LIMIT {
            block_in_place(|| operator::judge_unhandled_again(&self.system, "shipping"));
            if self.postgres.number(&self.system.backend.database("shipping"), &parked) == 0 {
                return true;
            }
        }
        self.report.violations.push("an hour after the rollback, its messages still hold their keys".into());
        false
    }

    /// Each note and each label must have been handled once.
    pub fn check_parcels(&mut self) {
        if self.parcels.is_empty() {
            return;
        }
        let rows = "SELECT type || ' of ' || parcel FROM parcel_events";
        let handled = self.postgres.sql(&self.system.backend.database("shipping"), rows);
        for event in self.parcels.iter().flat_map(|parcel| [NOTE, LABEL].map(|kind| format!("{kind} of {parcel}"))) {
            let times = handled.lines().filter(|row| *row == event).count();
            self.report.violations.extend((times != 1).then(|| format!("{event} was handled {times} times")));
        }
    }

    fn follow(&mut self, finding: &str, verb: &str) -> bool {
        let followed = block_in_place(|| self.operator.follow(&self.system, finding, verb));
        followed.map_err(|why| self.report.violations.push(why)).is_ok()
    }

    fn announce_parcels(&mut self) {
        for _ in 0..PARCELS {
            let id = uuid::Uuid::now_v7().to_string();
            let publish =
                |kind| format!(r#"SELECT malote.publish('{kind}', '{{"parcel": "{id}"}}', '{id}', 'parcels.v1');"#);
            self.postgres.sql(&self.system.backend.database("inventory"), &[NOTE, LABEL].map(publish).concat());
            self.parcels.push(id);
        }
    }

    fn backdate(&self, service: &str, table: &str, column: &str, minutes: u32, rows: &str) {
        let update =
            format!("UPDATE malote.{table} SET {column} = {column} - interval '{minutes} minutes' WHERE {rows}");
        self.postgres.sql(&self.system.backend.database(service), &update);
    }

    async fn deploy(&mut self, service: &'static str, release: Release) {
        self.system.stop_release(service).await;
        self.start_release(service, release).await;
    }

    async fn start_release(&mut self, service: &'static str, release: Release) {
        let mut variables = vec![("NODE_OPTIONS", PRELOAD.to_owned())];
        match release {
            Release::Same => {}
            Release::With(handler) => variables.push(("GATE_WITH", handler.to_owned())),
            Release::Without(handler) => variables.push(("GATE_WITHOUT", handler.to_owned())),
        }
        self.system.start_release(service, variables).await;
    }
}
