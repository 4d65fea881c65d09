//! The groups of consoles, for which retention does not wait. They are known by their names, which all releases form alike.
//! The PostgreSQL log repeats the pattern in `retain` and `blocking_group`.

use uuid::Uuid;

const PREFIX: &str = "malote-console-";
const DIGITS: usize = 12;

/// Names the group of a new index after the end of a random ID.
pub fn console_group(id: Uuid) -> String {
    format!("{PREFIX}{}", &id.simple().to_string()[32 - DIGITS..])
}

/// Whether a group belongs to a console's index.
pub fn is_console_group(name: &str) -> bool {
    name.strip_prefix(PREFIX)
        .is_some_and(|id| id.len() == DIGITS && id.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f')))
}
