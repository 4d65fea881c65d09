//! Pauses and resumes a consumer, or one of its types.

use super::{
    Call, Problem, Reply,
    actions::{audit, without_reason},
};
use crate::operate::acts::control::{self, Switch};
use malote::{
    Clock as _, SystemClock,
    inspect::{ConsumerProcess, Permission},
};
use malote_core::internal::{Limits, TypeChange, pattern, processes_ignoring_limits};
use serde::Deserialize;
use serde_json::json;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Request {
    service: String,
    consumer: String,
    #[serde(rename = "type")]
    kind: Option<String>,
}

pub(super) async fn switch(call: Call, switch: Switch) -> Reply {
    let Request { service, consumer, kind } = without_reason(&call)?;
    let audit = audit(&call, Permission::Act)?;
    let store = call.service(&service)?.store().await.map_err(Problem::unavailable)?;
    check_known("consumer", &consumer, &Vec::from_iter(control::consumers(&service, store).await?))?;
    let mut result =
        json!({"act": switch.verb(), "dry_run": false, "refused": [], "service": service, "consumer": consumer});
    let changed = match kind {
        None => switch.apply(store, &audit, &consumer, false).await?,
        Some(kind) => {
            let internal = control::internal(store)?;
            let mut known = internal.known_types(&consumer).await?;
            // `*` excludes malote's own types
            known.retain(|name| !pattern::is_pattern(name) && pattern::matches("*", name));
            check_known("type", &kind, &known)?;
            let (change, processes) = match switch {
                Switch::Pause => (TypeChange::Set(Limits::PAUSED), store.settings(ConsumerProcess::PREFIX).await?),
                Switch::Resume => (TypeChange::Resume, Vec::new()),
            };
            let ignoring = processes_ignoring_limits(&processes, SystemClock.now());
            result["ignored_by"] = ignoring.iter().map(|one| json!({"host": one.host, "pid": one.pid})).collect();
            result["type"] = json!(kind);
            internal.change_type(&audit, &consumer, &kind, change, false).await?
        }
    };
    result["done"] = u8::from(changed).into();
    Ok(result)
}

/// A mistyped name must not seem to pause anything.
fn check_known(noun: &str, name: &str, known: &[String]) -> Result<(), Problem> {
    match known.iter().any(|known| known == name) {
        true => Ok(()),
        false => Err(Problem::not_found(format!("unknown {noun} {name:?}; expected one of {known:?}"))),
    }
}
