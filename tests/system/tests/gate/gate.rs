//! The system under test, a round of the gate, and the final check.

use crate::{
    faults::Kind,
    operator::{self, Operator},
    postgres::Cluster,
    reconcile::Reconciliation,
    report::Report,
    sidecars,
    transport::{Setup, Transport},
    waits,
};
use checker::{
    orders::{Lines, Lost},
    topics::Topics,
};
use malote_testkit::servers::Postgres;
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use system_tests::{Backend, Fault, Load, System, orders, payments, polyglot};
use tokio::{task::block_in_place, time::sleep};

/// Short enough that most faults outlast them. Deadlines stay at an hour: a lost message must not be hidden by a retry.
const SETTINGS: &[(&str, &str)] =
    &[("MALOTE_LEASE_MS", "2000"), ("MALOTE_KAFKA_SESSION_MS", "6000"), ("MALOTE_REQUEST_MS", "5000")];

/// With it, sixteen services and the operator's commands fit into a default server.
const CONNECTION_BUDGET: u32 = 5;

const PAYMENTS_PER_BURST: usize = 15;
const ORDERS_PER_BURST: usize = 4;
const LARGE_ORDERS_PER_BURST: usize = 2;
/// The operator looks once the services have been idle, or have stood still, for this long.
const LOOK_AFTER: Duration = Duration::from_secs(3);
/// Longer than any claim of a dead process lasts.
pub const STALL_LIMIT: Duration = Duration::from_secs(120);
/// How long `status --check` may take to report harm that is already done.
const ALARM_LIMIT: Duration = Duration::from_secs(15);
pub const POLL: Duration = Duration::from_millis(700);

pub struct Gate {
    pub payments: Load<String>,
    /// Those of the bad tenant.
    pub tenant_payments: Load<String>,
    orders: Load<orders::Order>,
    large_orders: Load<orders::Order>,
    /// The orders that a fault has placed itself.
    pub scripted_orders: Vec<orders::Order>,
    /// The orders that only their participants know, by their IDs.
    pub lost_orders: BTreeMap<String, Lost>,
    /// The parcels that the rollbacks have announced.
    pub parcels: Vec<String>,
    /// False for an earlier release.
    pub has_approval: bool,
    /// Whether this round has approvals and refunds.
    pub has_waits: bool,
    /// The services that run behind a sidecar.
    pub foreign: &'static [&'static str],
    // before the servers, so that the processes end first
    pub system: System,
    pub postgres: Cluster,
    pub hung_primary: Option<Postgres>,
    pub transport: Transport,
    pub dice: fastrand::Rng,
    stock: Lines,
    /// The events that were in the outboxes before a fault emptied one or lost their commits.
    events: Topics,
    pub operator: Operator,
    pub report: Report,
}

fn services() -> Vec<&'static str> {
    [payments::SERVICES, orders::SERVICES].concat()
}

impl Gate {
    /// Starts everything on a transport without topics; on the log, with two replicas of each service. `None` if a server
    /// is not available.
    pub async fn start(setup: Setup, seed: u64) -> Option<Self> {
        let mut postgres = Cluster::start().await?;
        let (transport, url) = Transport::start(setup, &postgres).await?;
        let backend = Backend::given(postgres.primary.at(), &postgres.url(), &url);
        let (foreign, replicas) = match setup {
            Setup::Polyglot => (polyglot::POLYGLOT.services, 1),
            Setup::Purchase | Setup::PurchaseOnKafka => (polyglot::PURCHASE.services, 1),
            Setup::Kafka => (&[][..], 1),
            Setup::SharedLog | Setup::SeparateLog => (&[][..], 2),
        };
        let processes =
            Vec::from_iter(services().into_iter().filter(|service| !foreign.contains(service))).repeat(replicas);
        let store = format!("{}?connections={CONNECTION_BUDGET}", backend.databases());
        let batches = if seed % 2 == 1 { "true" } else { "false" };
        let approval = waits::APPROVAL_MS.to_string();
        // only dynamic members claim their databases
        let mut settings = vec![("MALOTE_KAFKA_INSTANCE", ""), ("MALOTE_STORE", &store), ("MALOTE_BATCHES", batches)];
        settings.push(("MALOTE_APPROVAL_MS", &approval));
        settings.extend(SETTINGS);
        let mut system = System::start(backend, &[&["provider"], &processes[..]].concat(), &settings).await;
        match setup {
            Setup::Purchase | Setup::PurchaseOnKafka => system.add_purchase(sidecars::OPTIONS).await,
            _ => system.add_polyglot(foreign, sidecars::OPTIONS).await,
        }
        let with_waits = "SELECT count(*) FROM malote.saga_definition WHERE outline LIKE '%malote.saga.wait.v1%'";
        let has_approval = system.db("order").await.number(with_waits).await > 0;
        assert!(has_approval || std::env::var_os("MALOTE_TEST_PROGRAMS").is_some(), "the saga has no wait");
        postgres.replicate();
        Some(Self {
            payments: payments::load(&system),
            tenant_payments: payments::tenant_load(&system),
            orders: orders::plain_load(&system),
            stock: orders::fill_stock(&system, 1_000_000).await,
            large_orders: orders::large_load(&system),
            scripted_orders: Vec::new(),
            lost_orders: BTreeMap::new(),
            parcels: Vec::new(),
            has_approval,
            has_waits: false,
            foreign,
            system,
            postgres,
            hung_primary: None,
            transport,
            dice: fastrand::Rng::with_seed(seed),
            events: Topics::default(),
            operator: Operator::default(),
            report: Report::new(seed),
        })
    }

    /// One fault, and the recovery from it. False after a violation.
    pub async fn round(&mut self, kind: Kind) -> bool {
        self.has_waits = self.has_approval && !kind.loses_data();
        if self.has_waits {
            orders::take_back_unwanted(&self.system, &self.large_orders.served()).await;
        }
        let target = Box::pin(self.inflict(kind)).await;
        let ended = Instant::now();
        if kind == Kind::BadTenant {
            Box::pin(self.until_tenant_recovers()).await;
        }
        match Box::pin(self.recover(kind)).await {
            Ok(whole) => self.report.recoveries.add(kind, target, whole - ended),
            Err(open) => self.report.violations.push(format!("no recovery from {kind:?} {target}: {open:#?}")),
        }
        self.report.violations.extend(std::mem::take(&mut self.operator.false_alarms));
        if let Some(mut hung) = self.hung_primary.take() {
            hung.kill9().expect("it dies");
        }
        self.report.violations.is_empty()
    }

    /// Waits until no work is left and the operator has nothing to do. Returns since when no work is left.
    async fn recover(&mut self, kind: Kind) -> Result<Instant, Vec<String>> {
        let (mut before, mut changed) = (None, Instant::now());
        // a run that has failed already only completes its report
        let limit = if self.report.violations.is_empty() { STALL_LIMIT } else { ALARM_LIMIT };
        loop {
            let pending = self.pending_work().await;
            if before.as_ref() != Some(&pending) {
                changed = Instant::now();
            }
            if pending.is_empty() || changed.elapsed() > LOOK_AFTER {
                let open = [block_in_place(|| self.operator.attend(&self.system)), pending.clone()].concat();
                if self.operator.saw_green && Kind::OF_PURCHASE.contains(&kind) {
                    let wrong = orders::wrong_outcomes(&self.system).await;
                    if !wrong.is_empty() {
                        return Err([vec!["status --check exits with 0".to_owned()], wrong].concat());
                    }
                }
                if open.is_empty() {
                    return Ok(changed);
                } else if changed.elapsed() > limit {
                    return Err(open);
                }
            }
            before = Some(pending);
            sleep(POLL).await;
        }
    }

    /// It is a violation unless `status --check` fails with a critical finding of this kind.
    pub async fn expect_alarm(&mut self, kind: &str, harm: &str) {
        let since = Instant::now();
        loop {
            let is_last = since.elapsed() > ALARM_LIMIT;
            match block_in_place(|| operator::alarm(&self.system, kind)) {
                Ok(()) => return,
                Err(seen) if is_last => return self.report.violations.push(format!("{harm}, but {seen}")),
                Err(_) => sleep(POLL).await,
            }
        }
    }

    /// Waits until a query in a service's database counts `expected` or more. If it never does, that is a violation.
    pub async fn expect_count(&mut self, service: &str, rows: &str, expected: usize) -> bool {
        let (database, since) = (self.system.backend.database(service), Instant::now());
        loop {
            let count = self.postgres.number(&database, &format!("SELECT count(*) FROM {rows}"));
            if count >= expected as i64 {
                return true;
            } else if since.elapsed() > STALL_LIMIT {
                self.report.violations.push(format!("{service} has {count} instead of {expected} of {rows}"));
                return false;
            }
            sleep(POLL).await;
        }
    }

    async fn pending_work(&self) -> Vec<String> {
        let unserved = self.unserved();
        let mut pending = Vec::from_iter((unserved > 0).then(|| format!("{unserved} customers wait")));
        pending.extend(checker::payments::pending_work(&self.system.backend.databases()).await.expect("databases"));
        pending.extend(orders::pending_work(&self.system).await);
        if pending.is_empty() && self.has_waits {
            // a late signal changes nothing but the history
            let sent: usize = self.all_orders().iter().map(|order| order.placed.decisions.len()).sum();
            let recorded: usize = orders::signals(&self.system).await.values().sum();
            pending.extend((recorded < sent).then(|| format!("{recorded} of {sent} signals are recorded")));
        }
        pending
    }

    fn all_orders(&self) -> Vec<orders::Order> {
        [self.orders.served(), self.large_orders.served(), self.scripted_orders.clone()].concat()
    }

    fn unserved(&self) -> usize {
        let sent = self.payments.sent() + self.orders.sent() + self.large_orders.sent();
        sent - self.payments.served().len() - self.orders.served().len() - self.large_orders.served().len()
    }

    /// Sends customers, and returns at a random moment of their visit.
    pub async fn burst(&mut self) {
        self.payments.send(PAYMENTS_PER_BURST);
        self.orders.send(ORDERS_PER_BURST);
        if self.has_waits {
            self.large_orders.send(LARGE_ORDERS_PER_BURST);
        }
        self.wait_up_to(1_000).await;
    }

    pub fn payments_sent(&self) -> i64 {
        self.payments.sent() as i64
    }

    pub async fn until_served(&mut self) {
        self.payments.until_served(self.payments.sent()).await;
        self.orders.until_served(self.orders.sent()).await;
    }

    /// The timing of a fault.
    pub async fn wait_up_to(&mut self, millis: u64) {
        sleep(Duration::from_millis(self.dice.u64(..millis))).await;
    }

    /// Kills or freezes every process of a service.
    pub fn stop_service(&mut self, service: &str, freezes: bool) -> Vec<Fault<'static>> {
        self.stop_processes(|role| role.trim_end_matches(polyglot::SIDECAR) == service, freezes)
    }

    pub fn stop_processes(&mut self, has_role: impl Fn(&str) -> bool, freezes: bool) -> Vec<Fault<'static>> {
        let processes = self.system.processes().into_iter().filter(|process| has_role(self.system.role(process)));
        let fault = if freezes { Fault::Freeze } else { Fault::Kill };
        let faults = Vec::from_iter(processes.map(|process| fault(process.leak())));
        faults.iter().for_each(|fault| self.system.inject(*fault));
        faults
    }

    pub async fn repair(&mut self, faults: Vec<Fault<'_>>) {
        for fault in faults {
            self.system.repair(fault).await;
        }
    }

    pub fn any_service(&mut self) -> &'static str {
        self.dice.choice(services()).expect("services")
    }

    pub async fn remember_events(&mut self) {
        self.events.add_outboxes(&self.system.backend.databases(), &services()).await.expect("databases");
    }

    /// A coordinator may apply a reply that it has read just before a failover, which then loses it. The command is sent again
    /// under a new ID, and so is its reply: only the former primary has the one that the history names.
    pub async fn remember_lost_events(&mut self, former: &Postgres) {
        let databases = former.url(&self.system.backend.database("{service}"));
        self.events.add_outboxes(&databases, orders::SERVICES).await.expect("databases");
    }

    /// Checks what the services have left behind, prints the report, and fails on a violation.
    pub async fn finish(mut self, reconciliation: Option<Reconciliation>) {
        self.check_parcels();
        let violations = Box::pin(self.check()).await;
        self.report.violations.extend(violations);
        if let Some(reconciliation) = reconciliation {
            Box::pin(self.finish_reconciliation(reconciliation)).await;
        }
        let payments = self.payments.served().len() + self.tenant_payments.served().len();
        let orders = self.all_orders().len();
        self.report.print(payments, orders, self.events.first.len(), &self.operator.reports);
        assert!(self.report.violations.is_empty(), "the gate has found violations");
    }

    /// What the checker finds in the idle system.
    pub async fn check(&mut self) -> Vec<String> {
        self.remember_events().await;
        let published = self.system.backend.topics().await;
        self.events.duplicates = published.duplicates;
        self.events.first.extend(published.first);
        let payments = [self.payments.served(), self.tenant_payments.served()].concat();
        let (system, orders) = (&self.system, self.all_orders());
        self.report.signals = orders::signals(system).await;
        let books = checker::payments::Snapshot::read(&system.backend.databases()).await.expect("databases");
        let mut violations = checker::payments::check(&payments, &books, &self.events);
        let (lost, stock) = (self.lost_orders.clone(), self.stock.clone());
        violations.extend(orders::violations_among(system, &orders, lost, stock, &self.events).await);
        // the orders' notices are in the same folder
        let mails = std::fs::read_dir(system.backend.path("mailbox")).into_iter().flatten().flatten();
        let mails = mails.filter_map(|mail| std::fs::read_to_string(mail.path()).ok());
        let mails = mails.filter(|mail| mail.contains("payments.malote")).count();
        if !self.foreign.contains(&"notification") && mails != payments.len() {
            violations.push(format!("{} payments led to {mails} mails", payments.len()));
        }
        violations
    }
}
