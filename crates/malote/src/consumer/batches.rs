//! Groups the messages that a [`BatchHandler`](malote_core::BatchHandler) takes in one call.
//!
//! ```text
//!   a1 b1 a2 b2 a3      a: handled in batches, b: one by one; numbers: keys
//!   a1 a2 a3│b1 b2      brought together where that leaves the order of each key
//! ```
//!
//! When a batch fails, it is bisected until the failing message is found.

use super::{
    route::{RoutedMessage, Target},
    sequence::BatchMember,
};
use malote_core::Store;
use std::{collections::HashMap, hash::Hash};

/// The part of a transaction's messages that is being bisected.
pub(super) struct Suspects {
    /// The failing message is before this index.
    end: usize,
}

impl Suspects {
    /// Suspects the first `messages`.
    pub(super) fn first(messages: usize) -> Self {
        Self { end: messages }
    }

    /// The messages before `end` have failed together.
    pub(super) fn narrow_to(&mut self, end: usize) {
        self.end = end;
    }

    /// How many messages may run together, starting at `from`.
    fn max_run(&self, from: usize) -> usize {
        if from < self.end { ((self.end - from) / 2).max(1) } else { usize::MAX }
    }
}

/// Groups the messages of each batched type. Messages of one key keep their order.
pub(super) fn gather<S: Store>(messages: Vec<RoutedMessage<'_, S>>) -> Vec<RoutedMessage<'_, S>> {
    let is_one_type = messages.windows(2).all(|pair| pair[0].kind() == pair[1].kind());
    if is_one_type || !messages.iter().any(RoutedMessage::is_batched) {
        return messages;
    }
    let runs =
        runs(messages.iter().map(|message| (message.kind().filter(|_| message.is_batched()), message.ordering_key())));
    let mut gathered: Vec<_> = runs.into_iter().zip(messages).collect();
    gathered.sort_by_key(|(run, _)| *run);
    gathered.into_iter().map(|(_, message)| message).collect()
}

/// Assigns each message to a run: the last run of its type, unless its key occurs in a later one. Messages that are
/// handled one by one have no type here.
fn runs<'m, K: Eq + Hash>(messages: impl Iterator<Item = (Option<&'m str>, K)>) -> Vec<usize> {
    let (mut count, mut of_type, mut of_key) = (0, HashMap::new(), HashMap::new());
    let run = messages.map(|(kind, key)| {
        let run = of_type.entry(kind).or_insert(count);
        if *run < of_key.get(&key).copied().unwrap_or(0) {
            *run = count;
        }
        count = count.max(*run + 1);
        of_key.insert(key, *run);
        *run
    });
    run.collect()
}

/// How many of the leading `members` go to their handler in one call. `at` is the first one's index in the transaction.
pub(super) fn batch_len<S: Store>(
    members: &[BatchMember<'_, S>],
    at: usize,
    suspects: &Suspects,
    is_run: impl Fn(&BatchMember<'_, S>) -> bool,
) -> usize {
    let [BatchMember { message: first, .. }, others @ ..] = members else { return 0 };
    if !first.is_batched() || first.has_failed() {
        return 1;
    }
    let joins = |member: &&BatchMember<'_, S>| {
        let message = member.message;
        matches!(message.target, Target::Batch(..))
            && message.kind() == first.kind()
            && !message.has_failed()
            && is_run(member)
    };
    1 + others.iter().take(suspects.max_run(at) - 1).take_while(joins).count()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn types_come_together_as_far_as_keys_allow() {
        let [a, b] = [Some("a"), None];
        assert_eq!(runs([(a, 1), (b, 1), (a, 2), (b, 2), (a, 3)].into_iter()), [0, 1, 0, 1, 0]);
        assert_eq!(runs([(a, 1), (b, 1), (a, 1), (a, 2)].into_iter()), [0, 1, 2, 2]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

        #[test]
        fn each_key_keeps_its_order(messages in proptest::collection::vec((0usize..4, 0u8..5), 0..60)) {
            let kind = |index: usize| [None, Some("a"), Some("b"), Some("c")][index];
            let runs = runs(messages.iter().map(|(index, key)| (kind(*index), *key)));
            for (at, (run, (index, key))) in runs.iter().zip(&messages).enumerate() {
                for before in 0..at {
                    prop_assert!(messages[before].1 != *key || runs[before] <= *run, "{:?}", runs);
                    prop_assert!(messages[before].0 == *index || runs[before] != *run, "{:?}", runs);
                }
            }
        }
    }
}
