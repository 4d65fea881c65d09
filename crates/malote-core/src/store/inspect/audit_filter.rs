//! Filters the audit log.

use super::{AuditRow, audit::key_hash};
use chrono::{DateTime, Utc};

/// The minimum length of an id prefix.
const MIN_PREFIX: usize = 4;
/// The length of an id as text.
const ID: usize = 36;

/// Selects audit entries. All set fields must match.
#[derive(Clone, Debug, Default)]
pub struct AuditFilter {
    /// The target's ordering key, or its event or saga id, or a prefix of such an id.
    pub key: Option<String>,
    /// Who acted.
    pub actor: Option<String>,
    /// The act, such as `redrive` or `saga retry`.
    pub act: Option<String>,
    /// At or after this time.
    pub since: Option<DateTime<Utc>>,
    /// Before this time.
    pub until: Option<DateTime<Utc>>,
}

impl AuditFilter {
    /// The hash under which the audit log stores the key.
    pub fn key_hash(&self) -> Option<String> {
        self.key.as_deref().map(key_hash)
    }

    /// Whether an entry matches.
    pub fn has(&self, row: &AuditRow) -> bool {
        let is = |wanted: &Option<String>, found: &str| wanted.as_ref().is_none_or(|wanted| wanted == found);
        is(&self.actor, &row.actor)
            && is(&self.act, &row.act)
            && self.since.is_none_or(|since| row.at >= since)
            && self.until.is_none_or(|until| row.at < until)
            && self.key.as_ref().is_none_or(|key| names(&row.target, key))
    }
}

/// Whether a target names a key, by its hash, or an id.
fn names(target: &str, key: &str) -> bool {
    let (hash, begins) = (key_hash(key), key.len() >= MIN_PREFIX);
    let mut words = target.split(|c: char| c.is_whitespace() || "()[],".contains(c));
    words.any(|word| word == hash || word == key || (begins && word.len() == ID && word.starts_with(key)))
}

#[cfg(test)]
mod tests {
    use super::{
        super::{of_key, without_key},
        *,
    };

    #[test]
    fn acts_are_found_by_the_key_that_they_do_not_tell() {
        let row = |target: String| AuditRow {
            id: 1,
            at: DateTime::UNIX_EPOCH,
            actor: "maria".into(),
            act: "redrive".into(),
            target,
            reason: "mended".into(),
            outcome: "parked".into(),
        };
        let finds =
            |key: &str, target: String| AuditFilter { key: Some(key.into()), ..Default::default() }.has(&row(target));
        let id = "01a2a7d7-7867-75ac-83b2-a7eb80022c61";
        assert!(finds("payment-1", format!("parked messages, key with the hash {}, type a", key_hash("payment-1"))));
        let letter = format!("dead letter 3 (consumer ledger, {id})");
        let target = letter.clone() + &of_key(&["payment-1"].into());
        assert!(finds("payment-1", target.clone()) && without_key(&target) == letter);
        assert!(
            finds("01a2a7d7", format!("dead letter 3 (consumer ledger, {id})"))
                && finds(id, format!("saga {id}, step a"))
        );
        assert!(!finds("payment-1", format!("dead letter 3 (consumer payment-17, {id})")), "no beginning of a name");
        let of = |filter: AuditFilter| filter.has(&row(String::new()));
        assert!(of(AuditFilter { actor: Some("maria".into()), act: Some("redrive".into()), ..Default::default() }));
        assert!(!of(AuditFilter { until: Some(DateTime::UNIX_EPOCH), ..Default::default() }));
    }
}
