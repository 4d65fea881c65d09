//! The differences of reconciliation rules, by fingerprint. One is open until it is accepted or found to be gone.

use super::{Operator, Query};
use crate::{
    StoreError,
    inspect::{AuditInfo, of_key},
    internal::reconcile::Difference,
};
use std::collections::{BTreeSet, HashSet};
use uuid::Uuid;

impl Operator<'_> {
    /// Returns those of these differences that are accepted.
    pub async fn accepted_differences(self, rule: &str, fingerprints: &[Uuid]) -> Result<Vec<Uuid>, StoreError> {
        let query = Query::new("list_accepted_differences").bind(rule).bind(fingerprints);
        self.column("reading accepted differences", "fingerprint", query).await
    }

    /// Returns a rule's open differences.
    pub async fn open_differences(self, rule: &str) -> Result<Vec<Uuid>, StoreError> {
        self.column("reading open differences", "fingerprint", Query::new("list_open_differences").bind(rule)).await
    }

    /// Opens the differences in `found` and deletes those in `gone`, unless they are accepted. Needs no privilege if both are empty.
    pub async fn update_differences(self, rule: &str, found: &[Uuid], gone: &[Uuid]) -> Result<(), StoreError> {
        if found.is_empty() && gone.is_empty() {
            return Ok(());
        }
        let mut tx = self.0.begin_action("storing differences").await?;
        tx.execute(Query::new("remove_differences").bind(rule).bind(gone)).await?;
        tx.execute(Query::new("insert_differences").bind(rule).bind(found)).await?;
        tx.end(true).await
    }

    /// Accepts differences, with an audit entry for each that was not accepted before.
    pub async fn accept_differences(
        self,
        audit: &AuditInfo,
        rule: &str,
        differences: &[Difference],
    ) -> Result<(), StoreError> {
        let fingerprints = Vec::from_iter(differences.iter().map(|difference| difference.fingerprint));
        let query = Query::new("accept_differences").bind(rule).bind(fingerprints);
        let mut action = self.begin(audit, "accepting differences").await?;
        let mut new: HashSet<Uuid> = action.column::<Uuid>("fingerprint", query).await?.into_iter().collect();
        for difference in differences {
            if new.remove(&difference.fingerprint) {
                let key = of_key(&BTreeSet::from([difference.key.as_str()]));
                action.note("accept", &format!("difference (rule {rule}){key}"), &difference.summary);
            }
        }
        action.commit().await
    }
}
