//! The command with Kafka.

mod doctor;
mod own_broker;
mod relay_run;
