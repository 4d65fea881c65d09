//! What the parts of a running service share.

pub(crate) mod flow_rules;
pub(crate) mod retention;
