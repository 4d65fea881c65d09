//! What a coordinator and its participants agree on: the attributes, IDs and lanes of commands and replies.

pub(crate) mod address;
pub(crate) mod deferred_reply;
pub(crate) mod functions;
pub(crate) mod lane;
pub(crate) mod operation;
