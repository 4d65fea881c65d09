//! Moves a saga that is defined by a JSON document to another version, at an operator's request.
//!
//! Suppose that an order waits in version 1, and that the operator wants it to continue with the steps of version 2. The core's `Upgrade`
//! decides whether those steps could have brought it to its position and state. This file loads both documents, and stores the new version.
//! It refuses while a sidecar of an earlier malote release is running, because that could still execute the old version's steps.

use super::{coordinator::Coordinator, notes::execute};
use malote_core::{
    Outcome, ServiceStore,
    inspect::AuditInfo,
    internal::{
        UpgradeRequest,
        document::{Document, Upgrade},
        operator::Query,
    },
    saga::{Input, RequestedAction, Stored},
};

/// Why an upgrade is not executed.
pub(super) enum Obstacle {
    Denied(String),
    /// This process has yet to load the target version.
    NotLoaded,
}

impl<S: ServiceStore> Coordinator<S> {
    fn document(&self, definition: &str, version: u32) -> Option<&Document> {
        self.documents.get(&(definition.to_owned(), version))
    }

    /// Changes the version of a locked instance, and returns the input that lets it proceed.
    pub(super) async fn upgrade(
        &self,
        tx: &mut S::Tx,
        instance: &mut Stored,
        upgrade: &UpgradeRequest,
        request: &RequestedAction,
    ) -> Outcome<Result<Input, Obstacle>> {
        let from = instance.version;
        let to = upgrade.version;
        let (source, target) = match self.documents_of_upgrade(&instance.definition, from, to) {
            Ok(documents) => documents,
            Err(obstacle) => return Ok(Err(obstacle)),
        };
        let earlier = Query::new("check_earlier_sidecars").bind(&*self.service);
        if execute(self.store(), tx, "looking for earlier sidecars", earlier).await? {
            let why =
                "a sidecar from before release 0.6.0 has run within the last two minutes; try again once none runs";
            return Ok(Err(Obstacle::Denied(why.into())));
        }
        match Upgrade::new(source, target).keeping(&upgrade.kept_conditions).and_then(|plan| plan.apply(instance)) {
            Ok(upgraded) => *instance = upgraded,
            Err(why) => return Ok(Err(Obstacle::Denied(why))),
        }
        let save = Query::new("save_saga_version").bind(instance.id).bind(i64::from(to));
        execute(self.store(), tx, "upgrading a saga", save).await?;
        // The saga takes the upgrade as an operator's action. `act` says who has asked for it and why, and `deed` is the action itself.
        let reason =
            format!("from version {from} to {to}{}: {}", upgrade.describe_kept_conditions(), request.act.reason);
        Ok(Ok(Input::Act(AuditInfo { reason, ..request.act.clone() }, request.deed.clone())))
    }

    fn documents_of_upgrade(&self, saga: &str, from: u32, to: u32) -> Result<(&Document, &Document), Obstacle> {
        match (self.document(saga, from), self.document(saga, to)) {
            (Some(source), Some(target)) => Ok((source, target)),
            // The present version has code here but no document, so it is written in Rust.
            (None, _) if self.machine(saga, from).is_some() => {
                Err(Obstacle::Denied("a saga that is defined in Rust cannot be upgraded".into()))
            }
            _ => Err(Obstacle::NotLoaded),
        }
    }
}
