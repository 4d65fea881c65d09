//! Kafka does what every transport has to do.

use malote_kafka::Kafka;
use malote_testkit::conformance::transport::{Capability, Features, TransportFixture};

struct Broker(String);

impl TransportFixture for Broker {
    type Transport = Kafka;
    async fn open(&self) -> Kafka {
        // members learn of a rebalance by their heartbeats
        Kafka::builder(&self.0).set("heartbeat.interval.ms", "100").connect().unwrap()
    }
    fn features(&self) -> Features {
        Features::default()
    }
    fn capabilities(&self) -> &'static [Capability] {
        Capability::COMMON
    }
}

async fn broker() -> Option<Broker> {
    malote_testkit::servers::kafka().map(Broker)
}

malote_testkit::transport_conformance!(broker);
