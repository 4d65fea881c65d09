//! What malote's own crates use beyond the public API. It may change in any release.
//!
//! This module only re-exports: each item stands in the folder of its subject.

pub use crate::{
    delivery::{
        Limits, RateLimit, TypeLimit, applies_limits,
        positions::{AssignedPartition, GroupOffset, Jump, PartitionState, Start, StoredOffset},
        processes_ignoring_limits,
    },
    event::{id_seed, pattern, schemas},
    finding::{Incident, IncidentKind, IncidentRow, Incidents, ROW_TIME, StoredFinding},
    operate::{failure_details, reconcile},
    port::{Failovers, NamedStatements},
    relay::anchor::*,
    saga::lane::LaneKey,
    store::*,
    transport::*,
};

pub mod coordinator {
    pub use crate::saga::{
        history::*,
        incoming::*,
        messages::{GIVEN_UP, GivenUp, seal, timer},
        turn::*,
    };
}

pub mod delivery {
    pub use crate::delivery::*;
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

pub mod identity {
    pub use crate::identity::*;
}

pub mod log {
    pub use crate::log::*;
}

pub mod operator {
    pub use crate::operate::actions::*;
    pub use crate::{
        saga::messages::coordinator_of,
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
        transport::GroupAdmin,
    };
}

pub mod restore {
    pub use crate::saga::restore::*;
}

pub mod routing {
    pub use crate::operate::actions::{SKIP_OUTCOME, SkipEnd, UnhandledLetters};
    pub use crate::routing::*;
}

pub mod saga_proofs {
    pub use crate::saga::proofs::*;
}

pub mod saga_timers {
    pub use crate::saga::timers::*;
}

pub mod signals {
    pub use crate::saga::messages::*;
}

pub mod text {
    pub use crate::text::*;
}
