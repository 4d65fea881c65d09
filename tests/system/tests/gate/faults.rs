//! The faults. Each meets work in flight, lasts a random time, and has ended when its function returns.
//!
//! Only `ReusedKeys` takes back commits that customers have seen: no repair could restore them.

use crate::{gate::Gate, transport::Setup};
use malote_testkit::wait::wait_until;
use system_tests::Fault;

/// A topic, and a service that reads it.
const READERS: &[(&str, &str)] = &[
    ("payment.received.v1", "fraud"),
    ("payment.approved.v1", "ledger"),
    ("payment.settled.v1", "notification"),
    ("inventory.commands.v1", "inventory"),
    ("billing.commands.v1", "billing"),
    ("shipping.commands.v1", "shipping"),
];

/// The services that get the first message of each flow.
const FIRST_READERS: [&str; 2] = ["fraud", "inventory"];

const HANDLED: &str = "SELECT count(*) FROM malote.inbox";
const PUBLISHED: &str = "SELECT max(high) FROM malote.relay";
/// A replica's sequences are this far ahead, so it assigns positions again only if more were lost.
const LOGGED_AHEAD: i64 = 32;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    KillProcess,
    FreezeProcess,
    HandlerOutage,
    BadEvents,
    BadTenant,
    CutConnections,
    KillPostgres,
    FullDisk,
    AsyncFailover,
    HungPrimary,
    LostSequence,
    Restore,
    KillBroker,
    FreezeBroker,
    BrokerOutage,
    RecreateTopic,
    DeleteRecords,
    ExpireOffsets,
    RestoreLog,
    ForgetGroup,
    LogFailover,
    KillLog,
    KillSidecar,
    FreezeSidecar,
    KillAdmitted,
    FreezeAdmitted,
    LateCommit,
    EarlySignal,
    LateSignal,
    RepeatedSignal,
    SignalInOutage,
    LateWebhook,
    ReusedKeys,
    MissingHandler,
    Rollback,
    RollbackGivenUp,
}

impl Kind {
    /// The restore of the coordinator, and the deploys.
    pub const OF_PURCHASE: [Self; 4] = [Self::ReusedKeys, Self::MissingHandler, Self::Rollback, Self::RollbackGivenUp];

    /// The kinds that can happen in a setup.
    pub fn all(setup: Setup) -> Vec<Self> {
        use Kind::*;
        let everywhere = [
            KillProcess,
            FreezeProcess,
            HandlerOutage,
            BadEvents,
            CutConnections,
            KillPostgres,
            FullDisk,
            AsyncFailover,
            HungPrimary,
            LostSequence,
            Restore,
            EarlySignal,
            LateSignal,
            RepeatedSignal,
            SignalInOutage,
            LateWebhook,
        ];
        let of_transport: &[Self] = match setup {
            Setup::Kafka | Setup::PurchaseOnKafka => {
                &[KillBroker, FreezeBroker, BrokerOutage, RecreateTopic, DeleteRecords, ExpireOffsets]
            }
            Setup::SharedLog | Setup::Polyglot | Setup::Purchase => &[RestoreLog, ForgetGroup],
            Setup::SeparateLog => &[RestoreLog, ForgetGroup, LogFailover, KillLog],
        };
        let of_sidecars = [KillSidecar, FreezeSidecar, KillAdmitted, FreezeAdmitted, LateCommit];
        let of_example = match setup {
            Setup::Kafka | Setup::SharedLog | Setup::SeparateLog => vec![BadTenant],
            Setup::Polyglot => of_sidecars.to_vec(),
            Setup::Purchase | Setup::PurchaseOnKafka => [&of_sidecars[..], &Self::OF_PURCHASE].concat(),
        };
        [&everywhere, of_transport, &of_example].concat()
    }

    /// Whether it removes commits or records. No repair restores an acknowledged webhook, or the order of a signal and its
    /// deadline, so these rounds have neither.
    pub fn loses_data(self) -> bool {
        use Kind::*;
        matches!(
            self,
            AsyncFailover
                | LostSequence
                | Restore
                | RecreateTopic
                | DeleteRecords
                | RestoreLog
                | LogFailover
                | ReusedKeys
        )
    }
}

impl Gate {
    /// Brings about a fault and ends it. Returns the service or topic that it met, if it met only one.
    pub async fn inflict(&mut self, kind: Kind) -> &'static str {
        let (topic, reader) = READERS[self.dice.usize(..READERS.len())];
        let service = self.any_service();
        match kind {
            Kind::KillProcess => return self.stop_process(Fault::Kill(service)).await,
            Kind::FreezeProcess => return self.stop_process(Fault::Freeze(service)).await,
            Kind::HandlerOutage => return self.fail_handler().await,
            Kind::BadEvents => return self.send_bad_events().await,
            Kind::BadTenant => return Box::pin(self.fail_tenant()).await,
            Kind::FullDisk => return self.fill_disk(service).await,
            Kind::LostSequence => return self.lose_sequence(reader).await,
            Kind::Restore => return self.restore(reader).await,
            Kind::ExpireOffsets => return self.expire_offsets(reader).await,
            Kind::RecreateTopic | Kind::DeleteRecords => return self.lose_records(kind, topic, reader).await,
            Kind::RestoreLog => return self.restore_log(reader).await,
            Kind::LogFailover => return self.fail_log_over(reader).await,
            Kind::ForgetGroup => return self.forget_group(reader).await,
            Kind::KillSidecar | Kind::FreezeSidecar | Kind::KillAdmitted | Kind::FreezeAdmitted | Kind::LateCommit => {
                return self.inflict_on_application(kind).await;
            }
            Kind::EarlySignal | Kind::LateSignal | Kind::RepeatedSignal | Kind::SignalInOutage | Kind::LateWebhook => {
                return self.inflict_on_wait(kind).await;
            }
            Kind::ReusedKeys => return Box::pin(self.reuse_keys()).await,
            Kind::MissingHandler => return Box::pin(self.deploy_without_handler()).await,
            Kind::Rollback | Kind::RollbackGivenUp => return Box::pin(self.roll_back(kind)).await,
            Kind::KillLog => self.kill_log().await,
            Kind::CutConnections | Kind::KillPostgres => self.interrupt_postgres(kind).await,
            Kind::AsyncFailover => self.fail_over_asynchronously().await,
            Kind::HungPrimary => self.hang_primary().await,
            Kind::KillBroker | Kind::FreezeBroker | Kind::BrokerOutage => self.interrupt_brokers(kind).await,
        }
        ""
    }

    pub async fn stop_process(&mut self, fault: Fault<'static>) -> &'static str {
        self.burst().await;
        self.system.inject(fault);
        self.wait_up_to(8_000).await;
        self.system.repair(fault).await;
        let (Fault::Kill(process) | Fault::Freeze(process)) = fault else { return "" };
        process
    }

    async fn interrupt_postgres(&mut self, kind: Kind) {
        self.burst().await;
        if kind == Kind::CutConnections {
            return self.postgres.address.cut();
        }
        self.postgres.primary.kill9().expect("it dies");
        self.wait_up_to(3_000).await;
        self.postgres.primary.start_again().expect("it starts");
    }

    /// Every insert into the inbox or the outbox fails with the error of a full disk. Filling a real one needs root.
    async fn fill_disk(&mut self, service: &'static str) -> &'static str {
        const FILL: &str = "CREATE FUNCTION disk_full() RETURNS trigger LANGUAGE plpgsql
                AS $$BEGIN RAISE disk_full USING MESSAGE = 'No space left on device'; END$$";
        let database = self.system.backend.database(service);
        self.postgres.sql(&database, FILL);
        // one table at a time, or this could deadlock with a handler
        for table in ["inbox", "outbox"] {
            let create =
                format!("CREATE TRIGGER disk_full BEFORE INSERT ON malote.{table} EXECUTE FUNCTION disk_full()");
            self.postgres.sql(&database, &create);
        }
        self.burst().await;
        self.wait_up_to(5_000).await;
        let free =
            "CREATE OR REPLACE FUNCTION disk_full() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'";
        self.postgres.sql(&database, free);
        // a statement's trigger is only on the parent, so each DROP locks one table
        for drop in ["TRIGGER disk_full ON malote.inbox", "TRIGGER disk_full ON malote.outbox", "FUNCTION disk_full"] {
            self.postgres.sql(&database, &format!("DROP {drop}"));
        }
        service
    }

    /// The replica has the customers' requests, and misses what the services have made of them.
    async fn fail_over_asynchronously(&mut self) {
        self.postgres.replicate();
        let frozen = FIRST_READERS.map(|service| self.stop_service(service, true)).concat();
        for _ in 0..3 {
            self.burst().await;
        }
        self.until_served().await;
        self.postgres.until_replicated().await;
        self.postgres.promote();
        let fraud = self.system.backend.database("fraud");
        let published = self.postgres.number(&fraud, PUBLISHED);
        self.repair(frozen).await;
        self.postgres.until_above(&fraud, PUBLISHED, published + LOGGED_AHEAD).await;
        self.wait_up_to(3_000).await;
        self.postgres.primary.kill9().expect("it dies");
        let mut former = self.postgres.fail_over();
        self.burst().await;
        former.start_again().expect("it starts");
        self.remember_lost_events(&former).await;
    }

    /// The old primary stays frozen until the round has ended.
    async fn hang_primary(&mut self) {
        self.postgres.replicate();
        self.postgres.make_synchronous().await;
        self.burst().await;
        self.postgres.primary.freeze().expect("it freezes");
        self.postgres.promote();
        self.hung_primary = Some(self.postgres.fail_over());
        self.burst().await;
    }

    /// What a move by logical replication leaves, once the published rows have expired.
    async fn lose_sequence(&mut self, service: &'static str) -> &'static str {
        self.remember_events().await;
        let is_running = self.dice.bool();
        if !is_running {
            self.system.inject(Fault::Kill(service));
        }
        let lose = "DELETE FROM malote.outbox; SELECT setval('malote.outbox_seq_seq', 1, false)";
        self.postgres.sql(&self.system.backend.database(service), lose);
        self.burst().await;
        if !is_running {
            self.system.revive(service).await;
        }
        service
    }

    async fn restore(&mut self, service: &'static str) -> &'static str {
        let (database, file) = (self.system.backend.database(service), self.system.backend.path("backup.sql"));
        self.burst().await;
        self.postgres.dump(&database, &file);
        let handled = self.postgres.number(&database, HANDLED);
        self.burst().await;
        self.postgres.until_above(&database, HANDLED, handled).await;
        self.wait_up_to(3_000).await;
        let killed = self.stop_service(service, false);
        self.postgres.restore(&database, &file);
        self.repair(killed).await;
        self.burst().await;
        service
    }

    async fn interrupt_brokers(&mut self, kind: Kind) {
        let count = self.brokers().nodes.len();
        let one = self.dice.usize(1..count);
        let victims = if kind == Kind::BrokerOutage { 0..count } else { one..one + 1 };
        self.burst().await;
        self.brokers().interrupt(victims.clone(), kind == Kind::FreezeBroker);
        self.burst().await;
        self.wait_up_to(8_000).await;
        self.brokers().resume(victims).await;
    }

    /// Removes records that their reader, which is frozen or down, has not read.
    async fn lose_records(&mut self, kind: Kind, topic: &'static str, reader: &'static str) -> &'static str {
        let freezes = self.dice.bool();
        let faults = self.stop_service(reader, freezes);
        // the first may still reach a frozen reader's socket
        for _ in 0..2 {
            let before = self.brokers().written(topic).await;
            self.burst().await;
            wait_until("the topic has new records", async || self.brokers().written(topic).await, |now| *now > before)
                .await;
        }
        self.wait_up_to(3_000).await;
        match kind {
            Kind::RecreateTopic => self.brokers().recreate(topic).await,
            _ => self.brokers().delete_records(topic).await,
        }
        self.burst().await;
        self.repair(faults).await;
        topic
    }

    async fn expire_offsets(&mut self, service: &'static str) -> &'static str {
        self.burst().await;
        let killed = self.stop_service(service, false);
        self.brokers().delete_group(service).await;
        self.repair(killed).await;
        service
    }
}
