//! Sagas after a restore of the coordinator, the log or a participant.

pub mod hold;
pub mod losses;
pub mod origins;
pub mod repeats;
pub mod waits;
