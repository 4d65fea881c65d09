//! The transport of a run, and the faults of the PostgreSQL log.

use crate::{gate::Gate, kafka::Brokers, postgres::Cluster};
use malote_testkit::wait::wait_until;
use system_tests::Fault;

const DATABASE: &str = "log";
const RECORDS: &str = "SELECT count(*) FROM malote_log.record";

/// Which transport a run uses.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Setup {
    Kafka,
    /// The log is on the services' server, and shares its failovers.
    SharedLog,
    /// The log has a server of its own.
    SeparateLog,
    /// As `SharedLog`, with the applications of `examples/polyglot` and their sidecars.
    Polyglot,
    /// The same with `examples/purchase`.
    Purchase,
    /// `examples/purchase` on Kafka.
    PurchaseOnKafka,
}

pub enum Transport {
    Kafka(Brokers),
    SharedLog,
    SeparateLog(Box<Cluster>),
}

impl Transport {
    /// Starts it, and returns it with its URL.
    pub async fn start(setup: Setup, services: &Cluster) -> Option<(Self, String)> {
        let create = |cluster: &Cluster| {
            cluster.primary.create_database(DATABASE).expect("a database");
            format!("{}/{DATABASE}", cluster.url())
        };
        Some(match setup {
            Setup::Kafka | Setup::PurchaseOnKafka => {
                let brokers = Brokers::start()?;
                let url = format!("kafka://{}", brokers.bootstrap());
                (Self::Kafka(brokers), url)
            }
            Setup::SharedLog | Setup::Polyglot | Setup::Purchase => (Self::SharedLog, create(services)),
            Setup::SeparateLog => {
                let cluster = Cluster::start().await?;
                let url = create(&cluster);
                (Self::SeparateLog(Box::new(cluster)), url)
            }
        })
    }
}

impl Gate {
    pub fn brokers(&mut self) -> &mut Brokers {
        let Transport::Kafka(brokers) = &mut self.transport else { panic!("this fault needs Kafka") };
        brokers
    }

    fn log_server(&mut self) -> &mut Cluster {
        match &mut self.transport {
            Transport::SeparateLog(cluster) => cluster,
            _ => &mut self.postgres,
        }
    }

    /// Makes the log acknowledge records, of which some are read and some are not. Returns the faults that hold a reader.
    async fn write_records(&mut self, reader: &'static str) -> Vec<Fault<'static>> {
        self.burst().await;
        let freezes = self.dice.bool();
        let faults = self.stop_service(reader, freezes);
        let before = self.log_server().number(DATABASE, RECORDS);
        self.burst().await;
        self.log_server().until_above(DATABASE, RECORDS, before).await;
        self.wait_up_to(2_000).await;
        faults
    }

    /// The services keep running while the log goes back to a backup.
    pub async fn restore_log(&mut self, reader: &'static str) -> &'static str {
        let file = self.system.backend.path("log.sql");
        self.burst().await;
        self.log_server().dump(DATABASE, &file);
        let faults = self.write_records(reader).await;
        self.log_server().restore(DATABASE, &file);
        self.burst().await;
        self.repair(faults).await;
        reader
    }

    /// The promoted replica lacks the last records.
    pub async fn fail_log_over(&mut self, reader: &'static str) -> &'static str {
        self.log_server().replicate();
        self.burst().await;
        self.log_server().until_replicated().await;
        self.log_server().promote();
        let faults = self.write_records(reader).await;
        self.log_server().primary.kill9().expect("it dies");
        self.log_server().fail_over();
        self.burst().await;
        self.repair(faults).await;
        reader
    }

    pub async fn kill_log(&mut self) {
        self.burst().await;
        self.log_server().primary.kill9().expect("it dies");
        self.burst().await;
        self.wait_up_to(8_000).await;
        self.log_server().primary.start_again().expect("it starts");
    }

    /// An operator deletes the group of a service that then comes back.
    pub async fn forget_group(&mut self, service: &'static str) -> &'static str {
        self.burst().await;
        let faults = self.stop_service(service, false);
        let forget = ["log", "forget", "--force", service];
        let run = async || self.system.command("malote").args(forget).output().expect("it runs");
        wait_until("its members have expired", run, |output| output.status.success()).await;
        self.repair(faults).await;
        service
    }
}
