//! Pauses, resumes and limits a consumer or one of its types.

use super::Operator;
use crate::{
    delivery::{Limits, TypeLimit},
    port::{AuditInfo, InspectFuture, StoreError},
    routing::ReleaseEntry,
    store::{Pause, Pauses, Query, Restrictions, TypeChange, executor::Executor},
};

impl<S: Executor> Pauses for S {
    fn pause<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool> {
        let query = Query::new("insert_pause").bind(consumer).bind(&audit.actor).bind(&audit.reason);
        Box::pin(apply(self, audit, query, TypeChange::Set(Limits::PAUSED), format!("consumer {consumer}"), dry))
    }

    fn resume<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool> {
        let query = Query::new("remove_pause").bind(consumer);
        Box::pin(apply(self, audit, query, TypeChange::Resume, format!("consumer {consumer}"), dry))
    }

    fn pauses(&self) -> InspectFuture<'_, Vec<Pause>> {
        Box::pin(Operator::new(self).fetch("listing paused consumers", Query::new("list_pauses").polled()))
    }

    fn change_type<'a>(
        &'a self,
        audit: &'a AuditInfo,
        consumer: &'a str,
        kind: &'a str,
        change: TypeChange,
        dry: bool,
    ) -> InspectFuture<'a, bool> {
        let row = |name: &'static str, paused: bool| Query::new(name).bind(consumer).bind(kind).bind(paused);
        let query = match change {
            TypeChange::Set(Limits { paused, rate, concurrency }) => {
                let (messages, period_ms) = rate.map(|rate| (rate.messages, rate.period_ms)).unzip();
                let query = row("save_type_limit", paused).bind(messages).bind(period_ms).bind(concurrency);
                query.bind(&audit.actor).bind(&audit.reason)
            }
            TypeChange::Resume => row("remove_type_limit", true),
            TypeChange::RemoveLimits => row("remove_type_limit", false),
        };
        Box::pin(apply(self, audit, query, change, format!("consumer {consumer}, type {kind}"), dry))
    }

    fn type_limits(&self) -> InspectFuture<'_, Vec<TypeLimit>> {
        Box::pin(Operator::new(self).fetch("listing the limits of types", Query::new("list_type_limits").polled()))
    }

    fn known_types<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, Vec<String>> {
        let query = Query::new("list_known_types").bind(consumer);
        Box::pin(async move {
            let mut types: Vec<String> =
                Operator::new(self).column("listing a consumer's types", "type", query).await?;
            types.retain(|entry| matches!(ReleaseEntry::parse(entry), ReleaseEntry::Subscription(_)));
            Ok(types)
        })
    }

    fn restrictions<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, Restrictions> {
        Box::pin(async move {
            let query = Query::new("list_restrictions").bind(consumer).polled();
            let mut restrictions = Restrictions::default();
            self.run_query("reading pauses and limits", query, &mut restrictions).await?;
            Ok(restrictions)
        })
    }
}

async fn apply(
    store: &dyn Executor,
    audit: &AuditInfo,
    query: Query,
    change: TypeChange,
    target: String,
    dry: bool,
) -> Result<bool, StoreError> {
    let mut action = Operator::new(store).begin(audit, "changing a pause or a limit").await?;
    let changed = action.execute(query).await? > 0;
    action.note(change.verb(), &target, &if changed { change.done() } else { "no change".to_owned() });
    action.end(dry).await.map(|()| changed)
}
