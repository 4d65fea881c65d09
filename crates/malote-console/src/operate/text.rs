//! Escaping and formatting of text for people.
//!
//! Keys, ids and errors come from outside. On a terminal a control character could move the cursor, hide a line or paint a
//! false one, and on any page others turn the direction of writing.

use malote_core::{
    internal::{PartitionOwner, text},
    saga::{SagaCount, Status},
};
use std::collections::BTreeMap;

/// Escapes the characters that are [`unseen`].
pub fn plain(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for c in text.chars() {
        match unseen(c) {
            true => shown.extend(c.escape_default()),
            false => shown.push(c),
        }
    }
    shown
}

/// Control characters, and those that change the direction of writing or have no width.
pub fn unseen(c: char) -> bool {
    c.is_control()
        || matches!(c, '\u{61c}' | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}')
}

/// Quotes a word for a shell.
pub fn quoted(word: &str) -> String {
    shlex::try_quote(word).map_or_else(|_| word.escape_default().to_string(), Into::into)
}

/// Joins the arguments of a command for a shell.
#[doc(hidden)]
pub fn arguments(words: &[String]) -> String {
    words.iter().map(|word| quoted(word)).collect::<Vec<_>>().join(" ")
}

/// Each owner with its partitions, such as `paid.v1[0-2,5] sent.v1[1]`. Those without an owner come first.
#[doc(hidden)]
pub fn owners(partitions: &[PartitionOwner]) -> Vec<(Option<&str>, String)> {
    let mut owners = BTreeMap::<_, BTreeMap<&str, Vec<i32>>>::new();
    for PartitionOwner { topic, partition, member } in partitions {
        owners.entry(member.as_deref()).or_default().entry(topic).or_default().push(*partition);
    }
    let describe = |(topic, mut numbers): (&str, Vec<i32>)| {
        numbers.sort_unstable();
        let ranges = numbers.chunk_by(|a, b| a.checked_add(1) == Some(*b)).map(|range| match range {
            [first, .., last] => format!("{first}-{last}"),
            one => one.iter().map(i32::to_string).collect(),
        });
        format!("{topic}[{}]", ranges.collect::<Vec<_>>().join(","))
    };
    let owners = owners.into_iter();
    owners.map(|(owner, topics)| (owner, topics.into_iter().map(describe).collect::<Vec<_>>().join(" "))).collect()
}

/// A length of time in its two largest units.
pub fn age(seconds: f64) -> String {
    text::age(seconds)
}

/// A length of time that may be short.
pub(crate) fn millis(millis: u64) -> String {
    match millis {
        0 => "<1ms".into(),
        1..1_000 => format!("{millis}ms"),
        1_000..60_000 => format!("{:.1}s", millis as f64 / 1e3),
        _ => age(millis as f64 / 1e3),
    }
}

/// `1 row`, `2 rows`.
pub fn count(count: u64, what: &str) -> String {
    text::count(count, what)
}

/// A number of sagas; `10000+` where those that have ended are counted no further.
pub fn sagas(count: u64, status: Status) -> String {
    let is_cut =
        SagaCount::LIMITS.iter().any(|(ended, most)| *ended == status.is_final() && count >= most.unsigned_abs());
    format!("{count}{}", if is_cut { "+" } else { "" })
}

/// `a`, `a or b`, `a, b or c`.
pub fn one_of(words: &[String]) -> String {
    match words {
        [] => String::new(),
        [one] => one.clone(),
        [first @ .., last] => format!("{} or {last}", first.join(", ")),
    }
}
