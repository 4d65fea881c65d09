//! Notices a rename by rolling deploy. The runtime takes a new name beside a running consumer for a second service; only
//! `malote.toml` shows that the earlier name is gone.

use crate::{
    output::CommandError,
    settings::{self, FILE, Settings},
};
use malote::{postgres::Postgres, sidecar::Subscriptions};
use malote_core::internal::{identity::Identities, pattern};

/// Returns the warning, which is an error in strict mode.
pub async fn check(
    file: &Settings,
    name: &str,
    store: &Postgres,
    subscriptions: &Subscriptions,
) -> Result<Option<String>, CommandError> {
    let types = Vec::from_iter(subscriptions.events.iter().chain(&subscriptions.commands).map(pattern::key));
    // the service's identity check repeats these reads, and reports their errors
    let is_new =
        async || matches!(store.identity(name).await, Ok(Some(own)) if !own.is_known && own.successor.is_none());
    if types.is_empty() || !file.services.contains_key(name) || !is_new().await {
        return Ok(None);
    }
    let consumers = store.consumer_histories(name).await.unwrap_or_default();
    let mut unlisted = consumers.iter().filter(|other| !file.services.contains_key(&other.name));
    let Some(earlier) = unlisted.find(|other| other.may_be_renamed_to(&types)).map(|other| &other.name) else {
        return Ok(None);
    };
    let why = format!(
        "{name:?} would repeat the events of {earlier:?}, which uses this database and is not in {FILE}. To rename it, stop it and run \
         `malote consumer rename {earlier} {name}`; for a second service, run `malote identity new {name}`"
    );
    settings::warn_or_refuse("--service", &why).map(|()| Some(why))
}
