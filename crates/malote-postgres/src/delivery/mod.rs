//! A consumer's tables: the inbox, lanes with their parked messages, dead letters, and expected flows.

pub(crate) mod claim;
pub(crate) mod crash_tracking;
pub(crate) mod dead_letters;
pub(crate) mod flow;
pub(crate) mod inbox;
pub(crate) mod parking;
pub(crate) mod settle;
