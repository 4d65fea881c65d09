//! Reads text files, times and the clock.

pub mod clock;
pub mod files;
pub mod when;
