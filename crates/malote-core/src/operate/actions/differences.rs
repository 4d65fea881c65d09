//! The differences of reconciliation rules, by fingerprint. One is open until it is accepted or found to be gone.

use super::Operator;
use crate::{
    operate::reconcile::{Difference, Stored},
    port::{AuditInfo, Columns, FromRow, StoreError, Unreadable},
    store::{Query, inspect::of_key},
    text::count,
};
use std::collections::{BTreeSet, HashSet};
use uuid::Uuid;

impl Operator<'_> {
    /// Returns a rule's stored differences.
    pub async fn differences(self, rule: &str) -> Result<Stored, StoreError> {
        let mut stored = Stored::default();
        for row in self.fetch::<Row>("reading differences", Query::new("list_differences").bind(rule)).await? {
            let set = if row.is_accepted { &mut stored.accepted } else { &mut stored.open };
            set.insert(row.fingerprint);
        }
        Ok(stored)
    }

    /// Deletes a rule's open differences, with an audit entry.
    pub async fn forget_differences(self, audit: &AuditInfo, rule: &str) -> Result<(), StoreError> {
        let open = Vec::from_iter(self.differences(rule).await?.open);
        let mut action = self.begin(audit, "deleting differences").await?;
        action.note("forget", &format!("findings (rule {rule})"), &count(open.len() as u64, "difference"));
        action.execute(Query::new("remove_differences").bind(rule).bind(open)).await?;
        action.commit().await
    }

    /// Deletes the differences in `gone`, and opens those in `found` unless they are accepted. Needs no privilege if both are empty.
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

struct Row {
    fingerprint: Uuid,
    is_accepted: bool,
}

impl FromRow for Row {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { fingerprint: row.get("fingerprint")?, is_accepted: row.get("is_accepted")? })
    }
}
