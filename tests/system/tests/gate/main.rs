//! The fault gate: payments and orders run as processes while faults are drawn at random. Every effect must happen once,
//! by itself or after the repair that `malote verify` or `malote status` names.
#![allow(missing_docs)]

mod bad_tenant;
mod bugs;
mod deck;
mod faults;
mod functions;
mod gate;
mod handlers;
mod kafka;
mod mixed;
mod operator;
mod postgres;
mod reconcile;
mod releases;
mod report;
mod reused_keys;
mod sidecars;
mod transport;
mod waits;

mod own_broker {
    use crate::{
        deck::Deck,
        faults::Kind,
        functions,
        gate::Gate,
        mixed,
        reconcile::{Reconciliation, wanted_runs},
        transport::Setup,
    };
    use std::env;

    /// Runs a round for each fault, and fails on a violation. `next` is told whether `malote reconcile` needs more runs.
    async fn run(setup: Setup, seed: u64, mut next: impl FnMut(&mut fastrand::Rng, bool) -> Option<Kind>) {
        let Some(mut gate) = Box::pin(Gate::start(setup, seed)).await else { return };
        let reconciliation = if wanted_runs() > 0 { Some(Reconciliation::start(&gate.system).await) } else { None };
        let needs_runs = || reconciliation.as_ref().is_some_and(|runs| runs.log().needs_runs());
        while let Some(kind) = next(&mut gate.dice, needs_runs()) {
            if !Box::pin(gate.round(kind)).await {
                break;
            }
        }
        Box::pin(gate.finish(reconciliation)).await;
    }

    async fn run_on_functions(seed: u64, mut deck: Deck<functions::Kind>) {
        let Some(mut gate) = Box::pin(functions::Gate::start(seed)).await else { return };
        while let Some(kind) = deck.draw(&mut gate.dice, false, |_| false) {
            if !Box::pin(gate.round(kind)).await {
                break;
            }
        }
        gate.finish();
    }

    async fn run_on_mixed(seed: u64, mut deck: Deck<mixed::Kind>) {
        let Some(mut gate) = Box::pin(mixed::Gate::start(seed)).await else { return };
        while let Some(kind) = deck.draw(&mut gate.dice, false, |_| false) {
            if !Box::pin(gate.round(kind)).await {
                break;
            }
        }
        gate.finish();
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_short_gate_finds_no_violation() {
        let mut kinds = [Kind::AsyncFailover, Kind::DeleteRecords, Kind::Restore].into_iter();
        Box::pin(run(Setup::Kafka, 1, |_, _| kinds.next())).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_short_gate_on_the_log_finds_no_violation() {
        let mut kinds = [Kind::LogFailover, Kind::RestoreLog, Kind::BadEvents].into_iter();
        Box::pin(run(Setup::SeparateLog, 2, |_, _| kinds.next())).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_short_gate_in_other_languages_finds_no_violation() {
        let mut kinds = [Kind::FreezeAdmitted, Kind::LateCommit, Kind::KillSidecar, Kind::HandlerOutage].into_iter();
        Box::pin(run(Setup::Polyglot, 3, |_, _| kinds.next())).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_short_gate_on_the_purchase_finds_no_violation() {
        let mut kinds = [Kind::SignalInOutage].into_iter();
        Box::pin(run(Setup::Purchase, 4, |_, _| kinds.next())).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_short_gate_on_functions_finds_no_violation() {
        Box::pin(run_on_functions(5, Deck::new(&functions::Kind::ALL, "CancelDuringStep,CancelDuringRun,Restore", 0)))
            .await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_short_gate_on_the_mixed_system_finds_no_violation() {
        Box::pin(run_on_mixed(6, Deck::new(&mixed::Kind::ALL, "ReplaceCrashed,PutBackCrashed", 0))).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "make gate"]
    async fn the_gate_finds_no_violation() {
        let setting = |name| env::var(name).unwrap_or_default();
        let minutes: u64 = setting("MALOTE_GATE_MINUTES").parse().expect("MINUTES is a whole number");
        let seed = setting("MALOTE_GATE_SEED").parse().expect("SEED is a whole number");
        let faults = setting("MALOTE_GATE_FAULTS");
        let setup = match (&*setting("MALOTE_GATE_EXAMPLE"), &*setting("MALOTE_GATE_TRANSPORT")) {
            ("" | "orders", "" | "postgres") => Setup::SharedLog,
            ("" | "orders", "separate") => Setup::SeparateLog,
            ("" | "orders", "kafka") => Setup::Kafka,
            ("" | "orders", other) => panic!("TRANSPORT is postgres, separate or kafka, not {other}"),
            ("polyglot", "" | "postgres") => Setup::Polyglot,
            ("purchase", "" | "postgres") => Setup::Purchase,
            ("purchase", "kafka") => Setup::PurchaseOnKafka,
            ("functions", "" | "postgres") if wanted_runs() == 0 => {
                return Box::pin(run_on_functions(seed, Deck::new(&functions::Kind::ALL, &faults, minutes))).await;
            }
            ("mixed", "" | "kafka") if wanted_runs() == 0 => {
                return Box::pin(run_on_mixed(seed, Deck::new(&mixed::Kind::ALL, &faults, minutes))).await;
            }
            _ => panic!("there is no such mode; see tests/system/README.md for EXAMPLE, TRANSPORT and RECONCILE"),
        };
        let has_rules = matches!(setup, Setup::SharedLog | Setup::SeparateLog | Setup::Kafka);
        assert!(has_rules || wanted_runs() == 0, "RECONCILE needs EXAMPLE=orders");
        let mut deck = Deck::new(&Kind::all(setup), &faults, minutes);
        let is_urgent = |kind: &Kind| Kind::OF_PURCHASE.contains(kind) || *kind == Kind::BadTenant;
        Box::pin(run(setup, seed, |dice, needs_runs| deck.draw(dice, needs_runs, is_urgent))).await;
    }
}
