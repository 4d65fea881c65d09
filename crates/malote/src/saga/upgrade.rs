//! Moves the instances of a document to another version.

use super::{coordinator::Coordinator, notes::execute};
use malote_core::{
    Outcome, ServiceStore,
    inspect::AuditInfo,
    internal::{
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
        to: u32,
        request: &RequestedAction,
    ) -> Outcome<Result<Input, Obstacle>> {
        let (name, from, store) = (&instance.definition, instance.version, self.store());
        let (source, target) = match (self.document(name, from), self.document(name, to)) {
            (Some(source), Some(target)) => (source, target),
            (None, _) if self.machine(name, from).is_some() => {
                return Ok(Err(Obstacle::Denied("a saga that is defined in Rust cannot be upgraded".into())));
            }
            _ => return Ok(Err(Obstacle::NotLoaded)),
        };
        let earlier = Query::new("check_earlier_sidecars").bind(&*self.service);
        if execute(store, tx, "looking for earlier sidecars", earlier).await? {
            let why =
                "a sidecar from before release 0.6.0 has run within the last two minutes; try again once none runs";
            return Ok(Err(Obstacle::Denied(why.into())));
        }
        match Upgrade::new(source, target).keeping(&request.deed.kept_conditions()).and_then(|it| it.apply(instance)) {
            Ok(upgraded) => *instance = upgraded,
            Err(why) => return Ok(Err(Obstacle::Denied(why))),
        }
        let save = Query::new("save_saga_version").bind(instance.id).bind(i64::from(to));
        execute(store, tx, "upgrading a saga", save).await?;
        let kept = request.deed.kept_conditions().into_iter().map(|step| format!(", keeping the condition of {step}"));
        let reason = format!("from version {from} to {to}{}: {}", String::from_iter(kept), request.act.reason);
        Ok(Ok(Input::Act(AuditInfo { reason, ..request.act.clone() }, request.deed.clone())))
    }
}
