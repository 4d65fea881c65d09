//! Faults as values, so that a test can list them or draw them at random.

use crate::System;
use malote_testkit::servers::{Kafka, Postgres};
use std::fs;

/// A fault lasts from [`System::inject`] until [`System::repair`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault<'a> {
    /// This process is killed with `SIGKILL`. The repair expires its claims, so its databases must be up by then.
    Kill(&'a str),
    /// This process is suspended with `SIGSTOP`. It keeps its locks, so on files it may block all others.
    Freeze(&'a str),
    /// The handlers of this service fail with an error that is retried.
    FailMessages(&'a str),
    /// The handlers of this service reject their messages, which become dead letters.
    RejectMessages(&'a str),
    /// PostgreSQL is shut down gracefully.
    StopPostgres,
    /// PostgreSQL is killed.
    KillPostgres,
    /// Kafka is shut down gracefully.
    StopKafka,
}

impl System {
    /// Begins a fault. It is in effect when this returns.
    pub fn inject(&mut self, fault: Fault<'_>) {
        match fault {
            Fault::Kill(process) => self.fleet.kill9(self.index(process)),
            Fault::Freeze(process) => self.fleet.signal(self.index(process), "STOP"),
            Fault::FailMessages(service) => self.break_service(service, "transient"),
            Fault::RejectMessages(service) => self.break_service(service, "final"),
            Fault::StopPostgres => self.postgres().stop().expect("PostgreSQL stops"),
            Fault::KillPostgres => self.postgres().kill9().expect("PostgreSQL dies"),
            Fault::StopKafka => self.kafka().stop().expect("Kafka stops"),
        }
    }

    /// Ends a fault. A process or server that is started again is ready when this returns.
    pub async fn repair(&mut self, fault: Fault<'_>) {
        match fault {
            Fault::Kill(process) => {
                self.expire_claims(process).await;
                self.restart(process).await;
            }
            Fault::Freeze(process) => self.fleet.signal(self.index(process), "CONT"),
            Fault::FailMessages(service) | Fault::RejectMessages(service) => {
                fs::remove_file(self.backend.path("faults").join(service)).expect("the service is broken");
            }
            Fault::StopPostgres | Fault::KillPostgres => self.postgres().start_again().expect("PostgreSQL starts"),
            Fault::StopKafka => self.kafka().start_again().expect("Kafka starts"),
        }
    }

    /// What `malote demo break` does. The rename keeps a handler from reading half of the file.
    fn break_service(&self, service: &str, class: &str) {
        let folder = self.backend.path("faults");
        fs::create_dir_all(&folder).expect("a folder");
        fs::write(folder.join("next"), class).expect("written");
        fs::rename(folder.join("next"), folder.join(service)).expect("renamed");
    }

    fn postgres(&mut self) -> &mut Postgres {
        self.backend.own_postgres.as_mut().expect("this fault needs Store::OwnPostgres")
    }

    fn kafka(&mut self) -> &mut Kafka {
        self.backend.kafka.as_mut().expect("this fault needs Transport::Kafka")
    }
}
