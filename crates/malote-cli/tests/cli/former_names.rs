//! Former names, at the paths of releases 134b7ef and 94dd2109. That this file compiles is the test; it is in this
//! program because the command depends on every library that has one.
//!
//! `scripts/compatible` does not follow a re-export into another crate, so it misses most names of the crate `malote`.
#![allow(deprecated, unused_imports, reason = "that they are found is the test")]

mod facade {
    use malote::{
        Cause, ClaimRelay, Dead, FullStore, Record, Unfit,
        edge::{Unsound, operations},
        inspect::{Act, Asked, Grade, Named, Right, Rows, SetbacksRow, Shown},
        planted::is,
        retry::Then,
        saga::{Deed, DeedOutcome, Machine, Mistake, What},
        store_url::Filled,
        telemetry::metrics::Taken,
        topology::{Fault, Flow, ServiceFlow},
    };
    // a type alias would not allow these
    use malote::{
        Unfit::Large,
        inspect::{Grade::Warning, Named::Key, Right::View, Rows::Outbox},
        retry::Then::Hold,
        saga::{Deed::Compensate, Mistake::Empty, What::Asked as _},
    };

    const _: fn() = || {
        type Service = malote::Service<malote::sqlite::Sqlite>;
        let _ = (Service::flow, Service::lanes, malote::Runtime::flow, malote::postgres::Builder::patience);
        let _ = (Dead::setbacks, <dyn malote::inspect::Inspect>::setbacks);
        let _ = malote::Failure::lacking(std::time::Duration::ZERO, "why");
        let _ = malote::TransportError::lasting("doing", "why");
    };
}

mod core {
    use malote_core::{
        Answer, By, Cause, Claim, Dead, Ending, Except, Failed, FullStore, Incarnation, Keeps, KeptStore, Place,
        Record, Saved, Setback, Standing, Taken, Unfit, Unread, Waiting,
        inbox::{Arrivals, Other, Row},
        isolation::{Next, Share},
        relay::{Budget, Plan, Sorted, Traffic},
        saga::{
            AskedDeed, Asking, Deed, DeedOutcome, Idle, Machine, Mistake, OpenDeed, Recalled, Reception, Row as _, What,
        },
        unread,
        wire::Malformed::Time,
    };

    const _: fn() = || {
        let _ = (Arrivals::met, Arrivals::judge, Plan::unasked, malote_core::Parked::setbacks);
        let _ = (Traffic::lane, Traffic::set_aside, Traffic::doubt, Traffic::unasked);
    };
}

mod console {
    use malote_console::{
        acts::Task,
        facts::Asked,
        failures::Stands,
        story::{Grade, Standing, Why},
    };
}

mod testkit {
    use malote_testkit::{
        child::Other,
        conformance::{
            inspect::{
                ac_047_a_letter_comes_back_in_front_of_what_waits,
                ac_047_a_message_that_is_being_handled_counts_as_newer, ac_047_a_stale_letter_is_refused_and_audited,
                ac_049_ac_051_a_redriven_message_keeps_its_id_and_its_history,
            },
            store::{
                ac_001_a_lease_has_one_holder_and_fences_the_last, ac_006_the_same_name_is_another_incarnation,
                ac_018_nul_is_refused_alone_or_carried, ac_025_a_large_event_commits_and_wakes,
                ac_026_every_comparison_is_by_the_stores_clock, ac_053_of_all_that_read_a_revision_one_writes,
                ac_056_a_late_start_meets_the_tombstone, ac_068_names_do_not_cross, ac_070_one_of_many_claims_wins,
                ac_071_a_late_owner_changes_nothing,
            },
            transport::{Bench, ac_073_large_integers_keep_their_digits},
        },
    };
}
