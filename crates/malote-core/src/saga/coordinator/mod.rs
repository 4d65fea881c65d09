//! What a coordinator does around the state machine: it decodes a message (`incoming.rs`), and seals the result (`turn.rs`).

pub(crate) mod history;
pub(crate) mod incoming;
pub(crate) mod messages;
pub(crate) mod proofs;
pub(crate) mod signal_claim;
pub(crate) mod turn;
