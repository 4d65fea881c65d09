//! Combines concurrent work, so that it shares a statement or a commit.

pub(crate) mod combiner;
pub(crate) mod gathering;
