//! malote's decisions, and the ports to databases and transports.
//!
//! The decisions read no clock and touch no database, so tests run exactly the code that runs in production. The ports
//! ([`Store`], [`Transport`], [`Clock`]) specify the I/O, and adapters implement them. Operators' actions are written here
//! once for all stores, so they await a port; the crate itself has no driver and no async runtime.
//!
//! ```text
//!   event ──▶ Message ──seal──▶ Envelope ──▶ outbox ──▶ relay ──▶ transport
//!                                                                     │
//!   handler ◀── Envelope::open ◀── inbox (admit) ◀── wire::decode ◀───┘
//! ```
//!
//! | module | decides |
//! |---|---|
//! | [`relay`] | which rows of the outbox may be sent now, and how far the cursor is |
//! | [`wire`], [`partition`] | how an envelope becomes a record and is read again; in which partition its key lies |
//! | [`inbox`] | whether an event has come before |
//! | [`isolation`] | how many messages share a transaction, and what is run again after a failure |
//! | [`retry`] | when a message that failed is tried again, and when it is given up |
//! | [`deadlines`] | when scheduled messages may be sent after an outage |
//! | [`saga`] | what a saga does next |
//! | [`topology`] | whether services fit together: the flow that `malote map` draws |
//! | [`inspect`] | what operators can see and do |
//! | [`rows`], [`store_url`] | what the columns of a store's tables mean; where a database is |

// A folder for each subject. Each imports only those above it (`tests/support/tests/layers.rs`).

mod text;

mod failure;

mod event;

mod port;

mod finding;

pub mod relay;

mod delivery;

pub mod saga;

mod routing;

mod identity;

mod transport;

mod log;

mod store;

mod handler;

mod operate;

mod former_names;
#[doc(hidden)]
pub mod internal;
pub mod planted;

#[allow(deprecated, reason = "the module itself is deprecated")]
pub use delivery::parallel;
pub use delivery::{deadlines, inbox, isolation};
pub use event::{partition, wire};
pub use failure::retry;
pub use routing::topology;
pub use store::{inspect, rows, url as store_url};
#[doc(hidden)]
pub use {delivery::sequence, failure::outage, operate::verify};

pub use delivery::{
    AttemptOutcome, Attempted, Attempts, Budget, ClaimDue, DeadLetter, Due, FailureRecord, Fired, GivenUpBy, History,
    Lane, LaneState, Parked, PartitionBacklog, PartitionLag, RetryState, Schedule, ToPark, When,
    inbox::{Admission, Admitted, Identity},
};
pub use event::{
    Causation, Clock, Envelope, Event, EventType, Events, Expectation, Expectations, FlowChanges, FlowKey,
    IdempotencyKey, InvalidEvent, MAX_ENVELOPE_BYTES, Message, RawRecord, Received, RecordFormat, RecordOffset, Sealer,
    TraceContext, Tracer, from_json, json_error,
};
pub use failure::{Class, Failure, Outcome, REASON_BYTES, chain, cut_reason};
pub use former_names::*;
pub use handler::{
    BatchHandler, BatchResultHandler, Effect, EffectResultHandler, ForEach, Handler, Retrying, With, retrying, with,
};
pub use port::{BoxFuture, StoreError, TransportError};
pub use relay::exchange::{Lease, LeaseOutcome, ProcessId, Read, Row, SaveOutcome};
pub use routing::Release;
pub use saga::protocol::deferred_reply::{Deferrable, ReplyOutcome};
pub use store::{
    ClaimExclusions, ClaimSource, ClaimedRow, ClaimedRows, IdempotencyStore, ParkingStore, Prune, Pruned, ReadRow,
    RequestClaim, RequestKey, RetentionStore, ServiceStore, Store, StoredResponse, TableStatus, TimerStore,
    Transaction,
};
pub use transport::{Delivery, Publisher, Report, Reports, Subscription, TopicRetention, Transport};

// for `event!`, whose users need not depend on serde_json
#[doc(hidden)]
pub use serde_json::Value as __Json;
