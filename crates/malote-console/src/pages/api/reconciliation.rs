//! The latest results of the reconciliation rules.

use super::{Call, Reply, require};
use crate::pages::reconcile::results;
use malote::inspect::Permission;
use serde_json::{Value, json};

pub(super) async fn latest(Call { console, caller, query, .. }: Call) -> Reply {
    let with_values = query.get("payload").unwrap_or(false);
    if with_values {
        require(&caller, Permission::ViewPayload)?;
    }
    let (mut rules, mut pending) = (Vec::new(), Vec::new());
    for (rule, result) in results(&console).await {
        let Some(result) = result else {
            pending.push(rule.name.clone());
            continue;
        };
        let mut document = json!(result.report);
        document["started_at"] = json!(result.at);
        if !with_values {
            for difference in document["differences"].as_array_mut().into_iter().flatten() {
                (difference["left"], difference["right"]) = (Value::Null, Value::Null);
            }
        }
        rules.push(document);
    }
    Ok(json!({"rules": rules, "pending": pending}))
}
