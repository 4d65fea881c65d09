//! A function that is an effect in one version, and runs in a transaction in another.

use super::versions::first;
use crate::saga::document::{Deployed, Document, Fit};
use serde_json::json;

/// `None` stands for a version that an earlier release has stored.
fn version(number: u32, is_effect: Option<bool>) -> Document {
    let mut document = first();
    document["version"] = number.into();
    let mut declaration = json!({"sagas": [document]});
    if let Some(is_effect) = is_effect {
        declaration["answers"] = json!([{"type": "hold", "transactional": !is_effect}, {"type": "charge"}]);
    }
    Document::parse_all(&declaration.to_string()).unwrap().remove(0)
}

#[test]
fn a_known_change_of_kind_is_reported_and_ends_standing_in_after_a_rollback() {
    let kinds = [None, Some(false), Some(true)];
    for (lower, higher) in kinds.into_iter().flat_map(|lower| kinds.map(|higher| (lower, higher))) {
        let differs = lower.is_some() && higher.is_some() && lower != higher;
        let [old, new] = [version(1, lower), version(2, higher)];
        let warnings = Deployed::new(std::slice::from_ref(&new), []).warnings(&old, &[].into());
        assert_eq!(warnings.concat().contains("an effect in version 2"), differs, "{lower:?} {higher:?}");
        let stands_in = |kind| {
            matches!(
                Deployed::new(std::slice::from_ref(&old), []).fit(&new, kind, &[]),
                Fit::Ahead { is_compatible: true }
            )
        };
        assert_eq!([stands_in("hold"), stands_in("charge")], [!differs, true], "{lower:?} {higher:?}");
    }
}
