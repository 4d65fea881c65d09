//! Durations and counts in messages for people.

/// Precedes the name that an application has given its error, in a failure's reason.
pub const APPLICATION_ERROR: &str = "the application failed: ";

/// Formats a duration in its two largest units.
pub fn age(seconds: f64) -> String {
    // the cast saturates, and turns NaN into zero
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

/// `1 row`, `2 rows`.
pub fn count(count: u64, what: &str) -> String {
    format!("{count} {what}{}", if count == 1 { "" } else { "s" })
}
