//! The fault gate: payments and orders run as processes while faults are drawn at random. Every effect must happen once,
//! by itself or after the repair that `malote verify` or `malote status` names.
#![allow(missing_docs)]

mod bad_tenant;
mod bugs;
mod faults;
mod gate;
mod handlers;
mod kafka;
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
        faults::Kind,
        gate::Gate,
        reconcile::{Reconciliation, wanted_runs},
        transport::Setup,
    };
    use std::{
        env,
        time::{Duration, Instant},
    };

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

    /// Draws without replacement, so that each kind occurs before any is repeated. With 0 minutes, each occurs once.
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "make gate"]
    async fn the_gate_finds_no_violation() {
        let setting = |name| env::var(name).unwrap_or_default();
        let minutes: u64 = setting("MALOTE_GATE_MINUTES").parse().expect("MINUTES is a whole number");
        let seed = setting("MALOTE_GATE_SEED").parse().expect("SEED is a whole number");
        let setup = match (&*setting("MALOTE_GATE_EXAMPLE"), &*setting("MALOTE_GATE_TRANSPORT")) {
            ("" | "orders", "" | "postgres") => Setup::SharedLog,
            ("" | "orders", "separate") => Setup::SeparateLog,
            ("" | "orders", "kafka") => Setup::Kafka,
            ("" | "orders", other) => panic!("TRANSPORT is postgres, separate or kafka, not {other}"),
            ("polyglot", "" | "postgres") => Setup::Polyglot,
            ("purchase", "" | "postgres") => Setup::Purchase,
            ("purchase", "kafka") => Setup::PurchaseOnKafka,
            _ => {
                panic!("EXAMPLE is orders; with TRANSPORT=postgres or kafka also purchase; with postgres also polyglot")
            }
        };
        let has_rules = matches!(setup, Setup::SharedLog | Setup::SeparateLog | Setup::Kafka);
        assert!(has_rules || wanted_runs() == 0, "RECONCILE needs EXAMPLE=orders");
        let (kinds, mut deck) = (Kind::named(&setting("MALOTE_GATE_FAULTS"), setup), Vec::new());
        let mut end = None;
        let next = |dice: &mut fastrand::Rng, needs_runs: bool| {
            if deck.is_empty() && (needs_runs || minutes > 0 || end.is_none()) {
                deck.clone_from(&kinds);
                dice.shuffle(&mut deck);
                // first, because a run may end before the deck does
                deck.sort_by_key(|kind| Kind::OF_PURCHASE.contains(kind) || *kind == Kind::BadTenant);
            }
            let end = *end.get_or_insert_with(|| Instant::now() + Duration::from_secs(minutes * 60));
            deck.pop().filter(|_| needs_runs || minutes == 0 || Instant::now() < end)
        };
        Box::pin(run(setup, seed, next)).await;
    }
}
