//! Stores a service's `must_lead_to` rules in its database, where PostgreSQL's `track_flows` applies them to events that
//! are written through SQL.

use super::ServiceContext;
use malote_core::{Expectation, Store, StoreError};
use serde_json::json;
use std::time::Duration;

/// A longer time limit would overflow PostgreSQL's timestamps.
const LONGEST: Duration = Duration::from_secs(1000 * 365 * 24 * 3600);

impl<S: Store> ServiceContext<S> {
    /// Replaces the stored rules. A process without rules or handlers leaves them alone: it may be the service's relay or
    /// HTTP tier.
    pub(crate) async fn store_flow_rules(&self) -> Result<(), StoreError> {
        if self.settings.only_relay || (self.expectations.is_empty() && self.routes.is_empty() && !self.is_declared) {
            return Ok(());
        }
        let rule = |Expectation { consumer, begins, ends, within }: &Expectation| {
            (format!("flow:{}", json!([consumer, begins, ends])), (*within).min(LONGEST).as_micros() as i64)
        };
        let rules: Vec<_> = self.expectations.iter().map(rule).collect();
        self.store.keep_settings(&format!("flow:[{},", json!(&*self.name)), &rules).await
    }
}
