//! Patterns for event types, in which `*` matches any sequence of characters.

use super::EventType;

/// The prefix of malote's own types, which no wildcard matches.
const RESERVED: &str = "malote.";

/// Returns whether `text` contains a wildcard.
pub fn is_pattern(text: &str) -> bool {
    text.contains('*')
}

/// Returns whether `pattern` matches the whole of `name`. Without a wildcard it matches only itself.
pub fn matches(pattern: &str, name: &str) -> bool {
    let Some((prefix, rest)) = pattern.split_once('*') else { return pattern == name };
    let (middle, suffix) = rest.rsplit_once('*').unwrap_or(("", rest));
    let between = name.strip_prefix(prefix).and_then(|name| name.strip_suffix(suffix));
    let between = between.filter(|_| !name.starts_with(RESERVED));
    between.and_then(|text| middle.split('*').try_fold(text, |text, part| Some(text.split_once(part)?.1))).is_some()
}

/// Names a subscription among a release's types: `TYPE`, or `PATTERN=TOPIC`, since a pattern holds only on its topic.
pub fn key(EventType { name, topic }: &EventType) -> String {
    if is_pattern(name) { format!("{name}={topic}") } else { name.clone() }
}

/// Returns the type or the pattern in a [`key`].
pub fn name(key: &str) -> &str {
    key.rsplit_once('=').map(|(name, _)| name).filter(|name| is_pattern(name)).unwrap_or(key)
}

/// Returns whether the subscription with this [`key`] includes the type `kind` on `topic`, or on any topic for `None`.
pub fn covers(key: &str, topic: Option<&str>, kind: &str) -> bool {
    let pattern =
        key.rsplit_once('=').filter(|(name, own)| is_pattern(name) && topic.is_none_or(|topic| topic == *own));
    key == kind || pattern.is_some_and(|(pattern, _)| matches(pattern, kind))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn backtrack(pattern: &[char], name: &[char]) -> bool {
        match pattern {
            [] => name.is_empty(),
            ['*', rest @ ..] => (0..=name.len()).any(|skip| backtrack(rest, &name[skip..])),
            [first, rest @ ..] => name.first() == Some(first) && backtrack(rest, &name[1..]),
        }
    }

    #[test]
    fn a_pattern_covers_only_its_topic_and_no_reserved_type() {
        let all = key(&EventType { name: "*".into(), topic: "orders".into() });
        assert!(covers(&all, Some("orders"), "placed") && covers(&all, None, "placed"));
        assert!(!covers(&all, Some("payments"), "placed") && !covers(&all, None, "malote.saga.given-up.v1"));
    }

    #[test]
    fn matching_agrees_with_backtracking() {
        let mut random = fastrand::Rng::with_seed(1);
        let mut word = || Vec::from_iter((0..random.usize(..7)).filter_map(|_| random.choice(['a', 'é', '.', '*'])));
        for _ in 0..20_000 {
            let (pattern, name) = (word(), word());
            let found = matches(&String::from_iter(&pattern), &String::from_iter(&name));
            assert_eq!(found, backtrack(&pattern, &name), "{pattern:?} {name:?}");
        }
    }
}
