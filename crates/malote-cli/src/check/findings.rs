//! Stores the result of a check in a service's database, so that `malote status` reports it too.

use crate::{connect::store::Url, output::say};
use malote::chain;
use malote_core::internal::{diagnosis::Kind, store_result};
use std::collections::BTreeMap;

/// See [`store_result`]. A failure is reported, and does not affect the check's exit code.
pub async fn store(
    service: &str,
    url: &Url,
    kind: Kind,
    found: &BTreeMap<String, String>,
    has_passed: &(dyn Fn(&str) -> bool + Sync),
) {
    // `malote status` reports a database that it cannot open
    let Ok((store, _)) = Box::pin(url.open()).await else { return };
    if let Some(internal) = store.inspect().internal()
        && let Err(error) = store_result(internal, kind, found, has_passed).await
    {
        say(&format!("malote: `malote status` will not reflect this result for {service}: {}", chain(&error)));
    }
    store.close().await;
}
