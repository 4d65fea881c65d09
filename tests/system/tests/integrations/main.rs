//! The library with other systems: Kafka, a PostgreSQL standby, OpenTelemetry, Prometheus, and an existing service.
#![allow(missing_docs)]

extern crate fixtures as common;

mod alarms;
mod existing_service;
mod failover;
mod kafka;
mod moves;
mod runbooks;
mod standby;
mod telemetry;
