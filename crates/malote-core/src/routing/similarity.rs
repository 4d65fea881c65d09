//! Whether one name was probably meant to be another. The limits are tight, because the types of one topic are alike:
//! `order.placed` and `order.packed` are two edits apart.

use crate::event::pattern;

/// In shorter names, one edit usually makes another word.
const MIN_LENGTH: usize = 5;

/// Lowercase, without separators.
fn normalized(name: &str) -> String {
    name.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// Whether two names differ at most in letter case, separators, and a plural or one edit that changes no number.
pub(crate) fn is_misspelling(one: &str, other: &str) -> bool {
    let (one, other) = (normalized(one), normalized(other));
    one.trim_end_matches('s') == other.trim_end_matches('s')
        || (one.len().min(other.len()) >= MIN_LENGTH
            && one.len().abs_diff(other.len()) <= char::MAX_LEN_UTF8
            && one.matches(char::is_numeric).eq(other.matches(char::is_numeric))
            && strsim::osa_distance(&one, &other) == 1)
}

/// Whether two types are the same apart from a suffix such as `.v2`.
pub(crate) fn is_version(one: &str, other: &str) -> bool {
    normalized(unversioned(one)) == normalized(unversioned(other))
}

/// Whether either type is the other with a final `d`, as in `stock.reserve.v1` and `stock.reserved.v1`.
pub(super) fn is_past_tense(one: &str, other: &str) -> bool {
    let (one, other) = (normalized(unversioned(one)), normalized(unversioned(other)));
    one.strip_suffix('d') == Some(&other) || other.strip_suffix('d') == Some(&one)
}

fn unversioned(name: &str) -> &str {
    let rest = name.trim_end_matches(|c: char| c.is_ascii_digit());
    rest.strip_suffix(['v', 'V']).filter(|_| rest.len() < name.len()).unwrap_or(name)
}

/// Like [`is_misspelling`], for a subscription that may be a pattern. Compares the text before its first wildcard.
pub(crate) fn almost_matches(subscription: &str, kind: &str) -> bool {
    let Some((prefix, rest)) = subscription.split_once('*') else { return is_misspelling(subscription, kind) };
    let (rest, kind) = (format!("*{}", rest.to_lowercase()), kind.to_lowercase());
    let boundaries = kind.match_indices(|c: char| !c.is_alphanumeric()).map(|(at, _)| at);
    let mut splits = boundaries.chain([0]).map(|at| kind.split_at(at));
    splits.any(|(start, end)| is_misspelling(prefix, start) && pattern::matches(&rest, end))
}

/// The number of edits between two names.
pub(crate) fn distance(one: &str, other: &str) -> usize {
    strsim::osa_distance(&normalized(one), &normalized(other))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comparisons_are_reflexive_and_symmetric_for_any_text() {
        let mut random = fastrand::Rng::with_seed(1);
        let characters = ['a', 'v', 'V', 'İ', 'é', '1', '.', '*'];
        let mut name = || String::from_iter((0..random.usize(..9)).filter_map(|_| random.choice(characters)));
        for _ in 0..5_000 {
            let (one, other) = (name(), name());
            for compare in [is_misspelling, is_version] {
                assert!(compare(&one, &one) && compare(&one, &other) == compare(&other, &one), "{one} {other}");
            }
            assert!(almost_matches(&one, &other) == is_misspelling(&one, &other) || one.contains('*'));
        }
    }
}
