//! Exit codes, and the error that ends a command.

use std::fmt::Display;

/// The exit code of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Exit {
    /// As it should.
    Fine = 0,
    /// Something is wrong with what was looked at.
    Wrong = 1,
    /// Something could not be looked at.
    Error = 2,
    /// Not done, or not all of it.
    Refused = 3,
    /// Written down, and nothing has come of it yet.
    Open = 4,
    /// Done, and what was waited for has failed again.
    Again = 5,
}

/// A usage error, or something that could not be read; ends the command with exit code 2.
#[derive(Clone, Debug)]
pub struct CommandError(pub String);

impl CommandError {
    pub fn new(what: impl Display, why: impl Display) -> Self {
        Self(format!("{what}: {why}"))
    }
}

impl Display for CommandError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}
