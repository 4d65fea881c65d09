//! Pairs the replies of a renamed function step with those of its former name.
//!
//! Suppose that version 2 renames the step "collect" to "pay", while an order of version 1 waits for a webhook there. The new code
//! builds the reply of "pay". The pairs are stored with version 2, so that `send_reply` turns it into that of "collect", and the
//! reverse for an old replica.

use super::Document;
use std::{collections::BTreeMap, sync::Arc};

impl Document {
    /// The present type of each former reply in `stored`, another version. Only a declaration tells which steps are renamed.
    pub fn replies_renamed_from(&self, stored: &Self) -> BTreeMap<String, String> {
        let mut renamed = BTreeMap::new();
        for former in stored.model.calls() {
            let Some(present) = self.model.successor(former, self.renames()).filter(|it| it.kind != former.kind) else {
                continue;
            };
            let replies = stored.model.replies_to(former.kind).into_iter().zip(self.model.replies_to(present.kind));
            renamed.extend(replies.filter_map(|(former, present)| Some((former?.to_owned(), present?.to_owned()))));
        }
        renamed
    }

    pub fn with_renamed_replies(self, replies: BTreeMap<String, String>) -> Self {
        Self { renamed_replies: Arc::new(replies), ..self }
    }
}
