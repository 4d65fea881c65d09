//! Hand-written services on Kafka are replaced under load, and put back, as `docs/takeover.md` says.

use checker::mixed::Payment;
use malote_testkit::{
    servers::{Kafka, Postgres},
    wait::wait_until,
};
use std::collections::BTreeSet;
use system_tests::{
    Load,
    mixed::{
        Implementation::{self, New, Old},
        Mixed, Role, under_load,
    },
};

/// Enough for each key and each outcome.
const PAYMENTS: usize = 30;

struct Scene {
    load: Load<Payment>,
    // before the servers, so that the processes end first
    system: Mixed,
    _kafka: Kafka,
    _postgres: Postgres,
}

impl Scene {
    async fn start() -> Option<Self> {
        let postgres = Postgres::start_or_skip()?;
        let kafka = Kafka::start_or_skip()?;
        let system = Mixed::start(postgres.at(), postgres.at().base(), kafka.bootstrap()).await;
        let mut scene = Self { load: system.load(), system, _kafka: kafka, _postgres: postgres };
        scene.pay_and_check().await;
        Some(scene)
    }

    async fn pay_and_check(&mut self) {
        self.load.send(PAYMENTS);
        self.load.until_served(self.load.sent()).await;
        self.system.until_idle().await;
        let violations = self.system.violations(&self.load.served()).await;
        assert!(violations.is_empty(), "{} violations:\n{}", violations.len(), violations.join("\n"));
    }

    /// Leaves several rows of each key in the old outbox.
    async fn kill_old_relay(&mut self, service: &str) {
        self.system.processes.kill(service, Role::OldRelay);
        self.load.send(2 * PAYMENTS);
        let unsent = async || self.system.unsent_old_rows(service);
        wait_until("the old outbox has unsent rows", unsent, |unsent| *unsent >= PAYMENTS as i64).await;
    }

    /// Replaces a service whose old relay has died, or, without `leaves_rows`, still runs.
    async fn replace(&mut self, service: &'static str, leaves_rows: bool) {
        let committed = self.system.handled(service, Old);
        if leaves_rows {
            self.kill_old_relay(service).await;
        }
        under_load(&mut self.load, self.system.replace(service)).await;
        self.check_switch(service, New, &committed).await;
    }

    async fn put_back(&mut self, service: &'static str) {
        let committed = self.system.handled(service, New);
        self.load.send(PAYMENTS);
        under_load(&mut self.load, self.system.put_back(service)).await;
        self.check_switch(service, Old, &committed).await;
    }

    /// `committed` has events that the other implementation had handled when the system was last idle.
    async fn check_switch(&mut self, service: &str, to: Implementation, committed: &BTreeSet<String>) {
        assert!(!committed.is_empty(), "{service} has handled nothing before the switch");
        self.pay_and_check().await;
        let read_again = self.system.skipped(service, to).intersection(committed).count();
        assert_eq!(read_again, 0, "{service} has not continued at its group's offsets");

        self.system.send_again(committed).await;
        self.pay_and_check().await;
        let absent = committed.difference(&self.system.skipped(service, to)).count();
        assert_eq!(absent, 0, "of {} duplicates, some have not reached the handler of {service}", committed.len());
    }
}

mod own_broker {
    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    async fn a_service_is_replaced_and_put_back_and_duplicates_cross_both_switches() {
        let Some(mut scene) = Scene::start().await else { return };
        scene.replace("ledger", true).await;
        scene.put_back("ledger").await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn each_service_is_replaced_in_turn_and_one_is_put_back() {
        let Some(mut scene) = Scene::start().await else { return };
        scene.replace("payment", true).await;
        scene.replace("fraud", false).await;
        scene.replace("ledger", true).await;
        scene.replace("notification", false).await;
        scene.put_back("fraud").await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_sidecar_joins_the_group_only_when_the_old_consumer_has_left() {
        let Some(mut scene) = Scene::start().await else { return };
        scene.system.migrate("notification");
        scene.system.processes.start("notification", Role::Application).await;
        scene.system.processes.spawn("notification", Role::Sidecar);
        let is_refused =
            async || scene.system.processes.log("notification", Role::Sidecar).contains("Inconsistent group protocol");
        wait_until("Kafka refuses the sidecar", is_refused, |is_refused| *is_refused).await;
        scene.pay_and_check().await;
        assert_eq!(scene.system.handled("notification", New).len(), 0);

        scene.system.processes.stop("notification", Role::OldService).await;
        scene.pay_and_check().await;
        assert_eq!(scene.system.handled("notification", New).len(), PAYMENTS);
    }
}
