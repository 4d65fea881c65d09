//! One program, for each further one takes as long to build as all of this. Beside this folder stands what needs a process
//! for itself.
#![allow(missing_docs)]

mod common;
mod session;

mod action_locks;
mod admission;
mod adopted;
mod application_grants;
mod backup;
mod batches;
mod budget;
mod clock;
mod conformance;
mod connecting;
mod connection_strings;
mod current_schema;
mod deferred_replies;
mod doctor;
mod errors;
mod failover;
mod foreign;
mod grants;
mod handlers;
mod handover;
mod isolation;
mod lanes;
mod log;
mod managed;
mod migration_locks;
mod neighbours;
mod old_partitions;
mod order;
mod other_databases;
mod plans;
mod polls;
mod pooled;
mod pooled_log;
mod publish;
mod publish_arguments;
mod publish_equivalence;
mod publish_ids;
mod replication;
mod requests;
mod restore;
mod saga_documents;
mod saga_functions;
mod sagas;
mod search_path;
mod sources;
mod status;
mod transactions;
mod upkeep;
