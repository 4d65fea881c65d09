//! Patterns for event types, in which `*` matches any sequence of characters.

/// Returns whether `text` contains a wildcard.
pub fn is_pattern(text: &str) -> bool {
    text.contains('*')
}

/// Returns whether `pattern` matches the whole of `name`. Without a wildcard it matches only itself.
pub fn matches(pattern: &str, name: &str) -> bool {
    let Some((prefix, rest)) = pattern.split_once('*') else { return pattern == name };
    let (middle, suffix) = rest.rsplit_once('*').unwrap_or(("", rest));
    let between = name.strip_prefix(prefix).and_then(|name| name.strip_suffix(suffix));
    between.and_then(|text| middle.split('*').try_fold(text, |text, part| Some(text.split_once(part)?.1))).is_some()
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
