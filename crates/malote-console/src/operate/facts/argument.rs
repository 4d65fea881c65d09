//! How a suggested command names a saga.

use super::id_range;
use crate::operate::{
    keys::saga_of_lane,
    secrets::redacted,
    text::{quoted, unseen},
};
use malote::{inspect::Inspect, store_url::bare};
use malote_core::internal::operator::Operator;
use uuid::Uuid;

/// Names a saga in a command for its service: by its quoted key if that is known to select only this saga, or else by its ID.
pub async fn saga_argument(store: &dyn Inspect, id: Uuid, key: Option<&str>) -> String {
    let Some((operator, key)) = Operator::of(store).zip(key.filter(|key| can_be_pasted(key))) else {
        return id.to_string();
    };
    // the command prefers a saga whose ID is this text
    let whole = id_range(key).filter(|(first, last)| first == last).map(|(first, _)| first);
    if let Some(other) = saga_of_lane(key).or(whole)
        && !matches!(store.saga(other).await, Ok(None))
    {
        return id.to_string();
    }
    let is_unique = Box::pin(operator.sagas_by_key(key)).await.is_ok_and(|ids| ids == [id]);
    if is_unique { quoted(key) } else { id.to_string() }
}

/// Whether a key is printed and parsed unchanged as a positional argument.
fn can_be_pasted(key: &str) -> bool {
    !key.is_empty() && !key.starts_with('-') && !key.contains(unseen) && bare(key) == key && redacted(key) == key
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_that_would_be_misread_is_not_suggested() {
        assert!(["B-1030", "1042", "Ada's $trip"].into_iter().all(can_be_pasted));
        assert!(!["", "-1", " ", "'a'", "a\nb", "pwd=1"].into_iter().any(can_be_pasted));
    }
}
