//! Gathers the [`Snapshot`] for [`diagnose`](malote_core::internal::diagnosis::diagnose). No part of the public API.

mod broker;
mod parked_age;
mod processes;
mod recent_sagas;
mod service;
mod tables;

pub use broker::BrokerAccess;
pub(crate) use broker::{Group, read_log, read_owners, read_reachability};
pub(crate) use parked_age::ParkedAge;
pub use processes::{lease_holders, read_processes};
pub(crate) use recent_sagas::RecentSagas;
pub(crate) use service::observe;
pub use service::read_service;

use futures::future::join;
use malote_core::{
    internal::diagnosis::{ServiceSnapshot, Snapshot},
    topology::Topology,
};
use std::time::Duration;

/// The services that were read, and the others with their errors.
pub type Services = (Vec<ServiceSnapshot>, Vec<(String, String)>);

/// Awaits `services`, which calls [`read_service`] for each database, and reads the broker meanwhile.
///
/// The topology names the topics of services without a stored declaration. `timeout` applies to each request to the broker.
pub async fn gather(
    services: impl Future<Output = Services>,
    access: &BrokerAccess,
    topology: &Topology,
    timeout: Duration,
) -> Snapshot {
    let ((mut services, unreachable), broker) = join(services, access.state(timeout)).await;
    access.read_groups(&broker, &mut services, topology, timeout).await;
    let (transport, log) = join(access.identity(&broker, timeout), access.log(&broker, timeout)).await;
    if let Some(Ok(log)) = &log {
        services.iter_mut().for_each(|service| broker::add_stopped_group(service, log));
    }
    Snapshot { services, unreachable, broker, transport, log, ..Snapshot::default() }
}
