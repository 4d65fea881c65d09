//! How the audit log names a seek or a rebuild. `malote check` reads that back, to learn which consumer has taken a command over.

use super::StartPosition;
use chrono::{DateTime, SecondsFormat};
use std::fmt;

/// What an operator has done with a consumer's position. Its text begins the outcome of the audit entry, and a comma follows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Movement {
    /// A rebuild of this projection.
    Rebuild(String),
    /// A seek of these types, or of all if there are none. The position is `None` where it is not recorded.
    Seek(Vec<String>, Option<StartPosition>),
}

const EARLIEST: &str = "the earliest record";
const END: &str = "the end";

impl fmt::Display for Movement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (types, to) = match self {
            Self::Rebuild(name) => return write!(f, "rebuild of {name}"),
            Self::Seek(types, to) => (types, to),
        };
        f.write_str("seek")?;
        if !types.is_empty() {
            write!(f, " of {}", types.join(", "))?;
        }
        match to {
            None => Ok(()),
            Some(StartPosition::Earliest) => write!(f, " to {EARLIEST}"),
            Some(StartPosition::Now) => write!(f, " to {END}"),
            Some(StartPosition::At(time)) => write!(f, " to {}", time.to_rfc3339_opts(SecondsFormat::Secs, true)),
        }
    }
}

impl Movement {
    /// Reads the outcome of an audit entry; `None` if it is of another action.
    pub fn parse(outcome: &str) -> Option<Self> {
        if let Some(rest) = outcome.strip_prefix("rebuild of ") {
            return Some(Self::Rebuild(rest.split_once(", ")?.0.to_owned()));
        }
        let rest = outcome.strip_prefix("seek")?;
        rest.match_indices(" to ").find_map(|(at, word)| {
            let to = match rest[at + word.len()..].split_once(',')?.0 {
                EARLIEST => StartPosition::Earliest,
                END => StartPosition::Now,
                time => StartPosition::At(DateTime::parse_from_rfc3339(time).ok()?.to_utc()),
            };
            let types = rest[..at].strip_prefix(" of ").into_iter().flat_map(|types| types.split(", "));
            Some(Self::Seek(types.map(str::to_owned).collect(), Some(to)))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn movements_keep_their_released_spelling() {
        let seek = |types: &[&str], to| Movement::Seek(types.iter().map(|&it| it.to_owned()).collect(), Some(to));
        for (movement, text) in [
            (seek(&["charge.v1", "refund.v1"], StartPosition::Now), "seek of charge.v1, refund.v1 to the end"),
            (seek(&[], StartPosition::Earliest), "seek to the earliest record"),
            (
                seek(&["go to bed"], StartPosition::At(DateTime::UNIX_EPOCH)),
                "seek of go to bed to 1970-01-01T00:00:00Z",
            ),
            (Movement::Rebuild("totals".into()), "rebuild of totals"),
        ] {
            assert_eq!(movement.to_string(), text);
            assert_eq!(
                Movement::parse(&format!("{text}, 3 records back; forced, although it goes to the end, too")),
                Some(movement)
            );
        }
        assert_eq!(Movement::parse("paused"), None);
    }

    #[test]
    fn the_types_of_any_seek_are_read_back() {
        let mut random = fastrand::Rng::with_seed(64);
        for _ in 0..200 {
            let count = random.usize(..4);
            let mut name = || {
                String::from_iter(
                    (0..random.usize(1..5)).filter_map(|_| random.choice(["é", " to ", " of ", "seek", "."])),
                )
            };
            let movement = Movement::Seek(Vec::from_iter((0..count).map(|_| name())), Some(StartPosition::Now));
            assert_eq!(Movement::parse(&format!("{movement}, position unchanged")), Some(movement));
        }
    }
}
