//! Advice about the order of types on different topics.

use crate::{
    event::{Contract, Contracts},
    finding::{Finding, Kind},
    operate::diagnosis::{ServiceSnapshot, Snapshot},
    routing::{
        Activity, Declaration, coordinated_service,
        topology::{Map, ServiceTopology},
        unordered_types,
    },
};
use std::collections::BTreeMap;

pub(super) fn findings(snapshot: &Snapshot) -> Vec<Finding> {
    let (mut map, mut stores) = (Map::default(), BTreeMap::new());
    for store in &snapshot.services {
        for (topology, contracts) in services(store) {
            // a database that is listed under several names reports each service under its own
            if !stores.contains_key(&topology.name) || topology.name == store.name {
                map.flow.services.retain(|known| known.name != topology.name);
                stores.insert(topology.name.clone(), &store.name);
                map.add(topology, contracts);
            }
        }
    }
    let findings = unordered_types(&map, &snapshot.order_waivers).into_iter().map(|types| Finding {
        service: stores.get(types.consumer).map(|name| (*name).clone()),
        ..Finding::new(Kind::UnorderedTypes, types.to_string())
    });
    findings.collect()
}

/// The services of a database. A sidecar's coordinator is a part of its service.
fn services(store: &ServiceSnapshot) -> Vec<(ServiceTopology, Contracts)> {
    let mut services = BTreeMap::<&str, (ServiceTopology, Contracts)>::new();
    for Declaration { topology, keys, .. } in store.routing.latest() {
        let name = coordinated_service(topology).unwrap_or(&topology.name);
        let (own, contracts) = services.entry(name).or_default();
        (own.name, own.sagas) = (name.to_owned(), store.outlines.clone());
        own.routes.extend(topology.routes.iter().cloned());
        own.emits.extend(topology.emits.iter().cloned());
        for (kind, key) in keys {
            contracts.declare(kind, Contract { key: Some(key.clone()), ..Contract::default() });
        }
    }
    let mut services = Vec::from_iter(services.into_values());
    // services that share an outbox cannot be told apart by its traffic
    if let [(only, _)] = &mut services[..]
        && only.all_emitted().next().is_none()
    {
        let published = store.routing.traffic.iter().filter(|row| row.activity == Activity::Published);
        only.emits = published.filter(|row| row.is_recent()).map(|row| row.event.clone()).collect();
    }
    services
}
