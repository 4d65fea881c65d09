//! What malote's own crates use beyond the public API. It may change in any release.
//!
//! This module only re-exports: each item stands in the folder of its subject. Leave public items out of it: cargo-semver-checks
//! takes a trait for sealed if one of its types has a hidden path too.

pub use crate::{
    delivery::{
        Limits, OpenTransaction, RateLimit, TypeLimit, applies_limits,
        positions::{AssignedPartition, GroupOffset, Jump, PartitionState, Start, StoredOffset},
        processes_ignoring_limits,
    },
    event::{framed_json, id_seed, pattern, schemas},
    finding::{Incident, IncidentKind, IncidentRow, Incidents, ROW_TIME, StoredFinding},
    operate::{failure_details, reconcile},
    port::{Failovers, NamedStatements},
    relay::{anchor::*, key_order::KeyOrder},
    saga::{machine::upgrade_request::UpgradeRequest, protocol::lane::LaneKey},
    store::{
        AcceptedCancellation, AdmissionRequest, Admissions, AdmittedBatch, AnchoredOutbox, AnsweredRequest, AnyTx,
        CallCheck, Calls, Deferral, DeferredOperation, DeferredReplies, Deliveries, Evidence, Extent, HasPolls,
        InboxEntry, InternalStore, Lanes, NotifyRange, OffsetClaim, OffsetSave, Offsets, OpenFlows, OutboxEntry,
        Overview, ParkedWait, Pause, Pauses, PendingCall, PendingReplies, PendingWork, Period, Polls, ReleaseRow,
        ReplyRoute, Requests, Restrictions, SENDING_REPLY, SHARED_LOCK_WAIT, SagaLookups, SagaNotes, ScheduledPayload,
        SignalTarget, StoredMessages, StoredRecord, SuspendedType, TextEncoding, TypeChange, UnmarkedRows,
        check_reference, own_transaction, reply_attributes, reply_message, store_result,
    },
    transport::{
        LostAppend, MemberStatus, Membership, PartitionControl, PartitionOwner, Placements, Producer, Receipt,
        ReceiptIssuer, ReceiptStore, StoredPlacement, StoredPlacements, Tracked, is_behind_checkpoint, rewind,
    },
};

pub mod coordinator {
    pub use crate::saga::coordinator::{
        history::*,
        incoming::*,
        messages::{GIVEN_UP, GivenUp, seal, timer},
        turn::*,
    };
}

pub mod delivery {
    pub use crate::delivery::{
        Attempt, Batch, BatchLimits, BatchSize, Breaker, BreakerTiming, Call, Concurrency, Demand, Facts,
        FailedAttempt, Fault, Inbox, KeyQueues, Load, Origin, Pick, Queued, RENEWALS, Rate, Resume, Retries, Slots,
        State, Symptom, Takeover, Verdict, Withheld, settle,
    };
}

pub mod diagnosis {
    pub use crate::operate::diagnosis::*;
    pub use crate::{
        finding::{Command, Entry, Finding, Kind, Severity, Subject},
        transport::LogState,
    };
}

pub mod document {
    pub use crate::saga::document::*;
}

pub mod formats {
    pub use crate::event::format::{
        ADDED_HEADER, COPIED_HEADERS, Contradiction, FORWARDED, Formats, Mapped, MappedRecord, OTHER_TOPIC,
        RecentRecords, Timestamps, cloud_event_type, differences, forwarded_from, has_copied_headers, is_encoded_key,
        is_foreign, is_incidental, is_saga_message, label, map_as_on, may_be_plain, misreadings, missing_ids,
        missing_order, reply_partitions, topic_source, total_order, with_identity_of_original,
    };
    pub use crate::{
        delivery::{applies_formats, processes_before_0_7},
        store::formats::{RELAY, stored_formats},
    };
}

pub mod functions {
    pub use crate::saga::{
        instance::reason::{NOT_CALLED, StepReason},
        protocol::functions::*,
    };
}

pub mod identity {
    pub use crate::identity::*;
}

pub mod log {
    pub use crate::log::*;
}

pub mod operator {
    pub use crate::operate::actions::*;
    pub use crate::{
        saga::coordinator::messages::coordinator_of,
        store::{
            Param, Query, Replayed,
            executor::{Executor, RowSink, Transaction},
        },
    };
}

pub mod positions {
    pub use crate::delivery::positions::*;
    pub use crate::{
        operate::actions::{PendingSeek, Unfinished},
        transport::{GroupAdmin, OtherTopic, PreviousConsumer, PreviousOffset},
    };
}

pub mod restore {
    pub use crate::saga::restore::*;
}

pub mod routing {
    pub use crate::operate::actions::{MissedType, SKIP_OUTCOME, SkipEnd, UnhandledLetters};
    pub use crate::routing::*;
}

pub mod saga_proofs {
    pub use crate::saga::coordinator::proofs::*;
}

pub mod saga_timers {
    pub use crate::saga::machine::timers::*;
}

pub mod signals {
    pub use crate::saga::coordinator::{messages::*, signal_claim::*};
}

pub mod text {
    pub use crate::text::*;
}
