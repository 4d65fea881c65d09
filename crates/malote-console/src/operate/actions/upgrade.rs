//! Checks the sagas of an upgrade as their coordinator will, and predicts their commands.

use super::{Id, Item, run::Run, saga_commands::marked};
use malote::{
    StoreError,
    saga::{SagaAction, Stored},
};
use malote_core::internal::document::{Document, Upgrade};
use std::collections::BTreeMap;

impl Run<'_> {
    pub(super) async fn upgrade(&mut self, sagas: Vec<Stored>) -> Result<(), StoreError> {
        let (store, request) = (self.source.store, self.source.request);
        let documents = match store.internal() {
            Some(internal) => internal.documents().await?,
            None => Vec::new(),
        };
        let (to, mut upgrades, mut requests) = (request.to_version.unwrap_or_default(), BTreeMap::new(), Vec::new());
        for saga in sagas.iter().filter(|saga| saga.version != to) {
            let upgrade = upgrades
                .entry((&saga.definition, saga.version))
                .or_insert_with(|| plan(&documents, saga, to)?.keeping(&request.keep_conditions));
            match upgrade.as_ref().map_err(String::clone).and_then(|it| Ok(it.next_commands(&it.apply(saga)?))) {
                Ok(commands) => {
                    let commands = commands.into_iter().map(|(kind, is_certain)| marked(kind, !is_certain)).collect();
                    self.sample.add(Item { commands, ..Item::from(saga) });
                    requests.push((saga.id, SagaAction::upgrade(to, &request.keep_conditions)));
                }
                Err(why) => {
                    let conditions = upgrade.iter().flat_map(|it| it.unconfirmed_conditions(&saga.legs, saga.heading));
                    self.report.unconfirmed_conditions.extend(conditions.map(str::to_owned));
                    *self.report.refused_by_cause.entry(why.clone()).or_default() += 1;
                    self.refuse(Id::Uuid(saga.id), why, false);
                }
            }
        }
        self.request(requests).await
    }
}

fn plan<'d>(documents: &'d [Document], saga: &Stored, to: u32) -> Result<Upgrade<'d>, String> {
    let versions = || documents.iter().filter(|document| document.name() == saga.definition);
    let find = |version| versions().find(|document| document.version() == version);
    let from = find(saga.version).ok_or("a saga that is defined in Rust cannot be upgraded")?;
    let to = find(to).ok_or_else(|| {
        let stored = Vec::from_iter(versions().map(|document| document.version().to_string())).join(", ");
        format!("version {to} of {} is not stored; deploy it first, or choose one of {stored}", saga.definition)
    })?;
    Ok(Upgrade::new(from, to))
}
