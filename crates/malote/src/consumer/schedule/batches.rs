//! Groups the messages that a [`BatchHandler`](malote_core::BatchHandler) takes in one call.
//!
//! ```text
//!   a1 b1 a2 b2 a3      a: handled in batches, b: one by one; numbers: keys
//!   a1 a2 a3│b1 b2      brought together where that leaves the order of each key
//! ```

use crate::consumer::message::RoutedMessage;
use malote_core::Store;
use std::{collections::HashMap, hash::Hash};

/// Groups the messages of each batched type. Messages of one key keep their order.
pub(super) fn gather<S: Store>(messages: Vec<RoutedMessage<'_, S>>) -> Vec<RoutedMessage<'_, S>> {
    let is_one_type = messages.windows(2).all(|pair| pair[0].kind() == pair[1].kind());
    if is_one_type || !messages.iter().any(|message| message.traits().is_batched) {
        return messages;
    }
    let groups =
        groups(messages.iter().map(|message| (message.kind().filter(|_| message.traits().is_batched), message.key)));
    let mut gathered: Vec<_> = groups.into_iter().zip(messages).collect();
    gathered.sort_by_key(|(group, _)| *group);
    gathered.into_iter().map(|(_, message)| message).collect()
}

/// Assigns each message to a group: the last group of its type, unless its key occurs in a later one. Messages that are
/// handled one by one have no type here.
fn groups<'m, K: Eq + Hash>(messages: impl Iterator<Item = (Option<&'m str>, K)>) -> Vec<usize> {
    let (mut count, mut of_type, mut of_key) = (0, HashMap::new(), HashMap::new());
    let groups = messages.map(|(kind, key)| {
        let group = of_type.entry(kind).or_insert(count);
        if *group < of_key.get(&key).copied().unwrap_or(0) {
            *group = count;
        }
        count = count.max(*group + 1);
        of_key.insert(key, *group);
        *group
    });
    groups.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn types_come_together_as_far_as_keys_allow() {
        let [a, b] = [Some("a"), None];
        assert_eq!(groups([(a, 1), (b, 1), (a, 2), (b, 2), (a, 3)].into_iter()), [0, 1, 0, 1, 0]);
        assert_eq!(groups([(a, 1), (b, 1), (a, 1), (a, 2)].into_iter()), [0, 1, 2, 2]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn each_key_keeps_its_order(messages in proptest::collection::vec((0usize..4, 0u8..5), 0..60)) {
            let kind = |index: usize| [None, Some("a"), Some("b"), Some("c")][index];
            let groups = groups(messages.iter().map(|(index, key)| (kind(*index), *key)));
            for (at, (group, (index, key))) in groups.iter().zip(&messages).enumerate() {
                for before in 0..at {
                    prop_assert!(messages[before].1 != *key || groups[before] <= *group, "{:?}", groups);
                    prop_assert!(messages[before].0 == *index || groups[before] != *group, "{:?}", groups);
                }
            }
        }
    }
}
