//! The faults. Each meets payments in flight, and has ended when its function returns.

use super::Gate;
use std::time::Duration;
use system_tests::mixed::{
    Implementation::{self, New, Old},
    Role, SERVICES, under_load,
};
use tokio::time::sleep;

const PAYMENTS_PER_BURST: usize = 15;
/// How many events are sent again at once.
const DUPLICATES: usize = 50;
/// Longer than the Kafka sessions of both implementations.
const LONGEST_FAULT_MS: u64 = 12_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Replace,
    ReplaceCrashed,
    PutBack,
    PutBackCrashed,
    KillOld,
    FreezeOld,
    ResendOutbox,
    KillSidecar,
    FreezeSidecar,
    KillApplication,
    FreezeApplication,
    CutConnections,
    KillPostgres,
    KillBroker,
    FreezeBroker,
    BrokerOutage,
}

impl Kind {
    pub const ALL: [Self; 16] = [
        Self::Replace,
        Self::ReplaceCrashed,
        Self::PutBack,
        Self::PutBackCrashed,
        Self::KillOld,
        Self::FreezeOld,
        Self::ResendOutbox,
        Self::KillSidecar,
        Self::FreezeSidecar,
        Self::KillApplication,
        Self::FreezeApplication,
        Self::CutConnections,
        Self::KillPostgres,
        Self::KillBroker,
        Self::FreezeBroker,
        Self::BrokerOutage,
    ];
}

impl Gate {
    /// Returns the service that it has hit, if it is one.
    pub(super) async fn inflict(&mut self, kind: Kind) -> &'static str {
        let old_role = if self.dice.bool() { Role::OldService } else { Role::OldRelay };
        match kind {
            Kind::Replace => self.switch_one(Old, &[]).await,
            Kind::ReplaceCrashed => self.switch_one(Old, &[Role::OldRelay, Role::OldService]).await,
            Kind::PutBack => self.switch_one(New, &[]).await,
            Kind::PutBackCrashed => self.switch_one(New, &[Role::Sidecar, Role::Application]).await,
            Kind::KillOld => self.kill(Old, old_role).await,
            Kind::FreezeOld => self.freeze(Old, old_role).await,
            Kind::ResendOutbox => self.resend_outbox().await,
            Kind::KillSidecar => self.kill(New, Role::Sidecar).await,
            Kind::FreezeSidecar => self.freeze(New, Role::Sidecar).await,
            Kind::KillApplication => self.kill(New, Role::Application).await,
            Kind::FreezeApplication => self.freeze(New, Role::Application).await,
            Kind::CutConnections | Kind::KillPostgres => self.interrupt_postgres(kind).await,
            Kind::KillBroker | Kind::FreezeBroker | Kind::BrokerOutage => self.interrupt_brokers(kind).await,
        }
    }

    /// Sends customers, and returns at a random moment.
    async fn burst(&mut self) {
        self.load.send(PAYMENTS_PER_BURST);
        self.wait_up_to(300).await;
    }

    async fn wait_up_to(&mut self, millis: u64) {
        sleep(Duration::from_millis(self.dice.u64(..millis))).await;
    }

    /// One of these services that has the implementation. If none has, one is switched to it.
    async fn pick(&mut self, among: &[&'static str], with: Implementation) -> &'static str {
        let candidates = Vec::from_iter(self.services(with).into_iter().filter(|service| among.contains(service)));
        if let Some(service) = self.dice.choice(candidates) {
            return service;
        }
        let service = among[self.dice.usize(..among.len())];
        self.switch(service).await;
        service
    }

    async fn switch_one(&mut self, from: Implementation, killed_before: &[Role]) -> &'static str {
        let service = self.pick(&SERVICES, from).await;
        for role in killed_before {
            self.burst().await;
            self.system.processes.kill(service, *role);
        }
        self.switch(service).await;
        service
    }

    /// Switches a service to its other implementation, which then gets duplicates of what the first has handled.
    async fn switch(&mut self, service: &'static str) {
        let from = self.system.implementation(service);
        self.burst().await;
        match from {
            Old => under_load(&mut self.load, self.system.replace(service)).await,
            New => under_load(&mut self.load, self.system.put_back(service)).await,
        }
        // with dice of its own, because the number of events depends on timing
        let duplicates = self.dice.fork().choose_multiple(self.system.handled(service, from), DUPLICATES);
        self.system.send_again(&duplicates.into_iter().collect()).await;
        self.burst().await;
    }

    async fn kill(&mut self, of: Implementation, role: Role) -> &'static str {
        let service = self.pick(&SERVICES, of).await;
        self.burst().await;
        self.system.processes.kill(service, role);
        self.burst().await;
        self.wait_up_to(LONGEST_FAULT_MS).await;
        self.system.processes.start(service, role).await;
        service
    }

    async fn freeze(&mut self, of: Implementation, role: Role) -> &'static str {
        let service = self.pick(&SERVICES, of).await;
        self.burst().await;
        self.system.processes.signal(service, role, "STOP");
        self.burst().await;
        self.wait_up_to(LONGEST_FAULT_MS).await;
        self.system.processes.signal(service, role, "CONT");
        service
    }

    /// An old relay sends rows again, which may be older than several switches.
    async fn resend_outbox(&mut self) -> &'static str {
        let service = self.pick(&["payment", "fraud", "ledger"], Old).await;
        self.burst().await;
        let rows = format!("SELECT id FROM outbox WHERE published_at IS NOT NULL ORDER BY id LIMIT {DUPLICATES}");
        self.system.sql(service, &format!("UPDATE outbox SET published_at = NULL WHERE id IN ({rows})"));
        self.burst().await;
        service
    }

    async fn interrupt_postgres(&mut self, kind: Kind) -> &'static str {
        self.burst().await;
        if kind == Kind::CutConnections {
            self.postgres.address.cut();
        } else {
            self.postgres.primary.kill9().expect("it dies");
            self.wait_up_to(3_000).await;
            self.postgres.primary.start_again().expect("it starts");
        }
        self.burst().await;
        ""
    }

    async fn interrupt_brokers(&mut self, kind: Kind) -> &'static str {
        let count = self.brokers.nodes.len();
        // the first is the controller
        let one = self.dice.usize(1..count);
        let victims = if kind == Kind::BrokerOutage { 0..count } else { one..one + 1 };
        self.burst().await;
        self.brokers.interrupt(victims.clone(), kind == Kind::FreezeBroker);
        self.burst().await;
        self.wait_up_to(LONGEST_FAULT_MS).await;
        self.brokers.resume(victims).await;
        ""
    }
}
