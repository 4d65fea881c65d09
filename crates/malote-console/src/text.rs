//! Escaping and formatting of text for people.
//!
//! Keys, ids and errors come from outside. On a terminal a control character could move the cursor, hide a line or paint a
//! false one, and on any page others turn the direction of writing.

use malote_core::saga::{SagaCount, Status};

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

/// A length of time in its two largest units.
pub fn age(seconds: f64) -> String {
    // a cast from a float saturates, and what is not a number is nought
    let whole = seconds.max(0.0) as u64;
    let (days, hours, minutes) = (whole / 86_400, whole / 3_600 % 24, whole / 60 % 60);
    let two = |large: u64, of: &str, small: u64, than: &str| match small {
        0 => format!("{large}{of}"),
        small => format!("{large}{of} {small}{than}"),
    };
    match (days, hours, minutes) {
        (0, 0, 0) => format!("{whole}s"),
        (0, 0, _) => two(minutes, "m", whole % 60, "s"),
        (0, ..) => two(hours, "h", minutes, "m"),
        _ => two(days, "d", hours, "h"),
    }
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
    format!("{count} {what}{}", if count == 1 { "" } else { "s" })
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
