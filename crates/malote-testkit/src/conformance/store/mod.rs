//! What every store has to do.
//!
//! Each function is one promise of [`malote_core::Store`]; it takes a fresh, migrated store. An
//! adapter runs them all as tests of their own by [`store_conformance!`](crate::store_conformance).

mod fairness;
mod idempotency;
mod identity;
mod inbox;
mod offsets;
mod outbox;
mod relay;

pub use self::{fairness::*, idempotency::*, identity::*, inbox::*, offsets::*, outbox::*, relay::*};
pub use super::former_names::store::*;
pub use super::{clock::*, crash_tracking::*, parking::*, release::*, retention::*, saga::*, timer::*};

pub use crate::clock::WallClock;
use malote_core::{Envelope, Message, Sealer, Store, Transaction};
use std::sync::Arc;
use uuid::Uuid;

/// Makes a test of each promise. `$open` is an `async fn() -> Option<impl ServiceStore + IdempotencyStore>` that
/// gives a fresh, migrated store, or `None` where its server cannot be had.
#[macro_export]
macro_rules! store_conformance {
    ($open:path) => {
        $crate::store_conformance! { @without_transaction_ids $open }
        $crate::store_conformance! { @each $open: a_bound_is_reached_when_everyone_before_has_ended }
    };
    // Transactions in other databases of the same server do not affect these.
    (@without_transaction_ids $open:path) => {
        $crate::store_conformance! { @each $open:
            what_is_appended_is_read_in_order
            an_envelope_survives_byte_for_byte
            what_is_not_committed_leaves_nothing
            an_attempt_ends_by_itself
            what_was_left_half_done_is_not_committed
            a_window_is_gaps_and_tail_by_position
            large_rows_are_read_a_few_at_a_time
            nul_is_refused_alone_or_carried
            a_large_event_commits_and_wakes
            commit_wakes_the_relay
            a_task_has_its_turn_however_many_wait
            a_lease_has_one_holder_and_fences_the_last
            the_same_name_is_another_incarnation
            a_lease_that_is_given_back_is_free_at_once
            a_cursor_survives
            a_relay_of_a_new_name_goes_on_where_the_last_has_come
            an_outbox_has_one_lease_whatever_its_relays_are_called
            relays_that_begin_together_never_lead_together
            upkeep_removes_nothing_that_is_needed
            each_event_is_admitted_once_per_consumer
            what_is_rolled_back_was_not_admitted
            batches_in_any_order_do_not_deadlock
            what_is_admitted_is_seen
            an_event_is_its_source_and_its_id
            releases_know_what_the_other_has_handled
            an_event_that_comes_to_many_at_once_is_new_to_one
            an_id_that_two_sources_share_is_remembered_for_both
            whatever_is_set_aside_is_kept
            one_of_many_claims_wins
            a_late_owner_changes_nothing
            names_do_not_cross
            a_claim_checks_in_order
            answers_are_kept_as_long_as_asked
            a_parked_key_is_busy_and_no_other
            a_lane_keeps_its_order
            what_is_parked_survives_byte_for_byte
            a_park_that_is_rolled_back_leaves_nothing
            two_of_one_key_that_come_again_are_known
            a_claimed_lane_is_left_out
            a_claim_that_is_over_changes_nothing
            a_settling_that_is_rolled_back_leaves_the_head
            a_head_is_put_off
            after_a_dead_letter_the_key_goes_on
            a_key_may_stay_held
            a_key_may_be_held_at_once
            a_key_with_a_letter_that_was_set_aside_is_passing
            what_goes_behind_a_running_head_is_not_lost
            what_only_waited_follows_together
            a_lane_is_given_back
            a_lane_is_given_back_after_its_message_has_gone
            a_held_lane_is_not_given_back
            a_new_lane_is_not_given_back_by_who_had_the_old_one
            no_more_follow_than_memory_is_for
            those_of_a_dead_process_follow_one_by_one
            lanes_are_settled_together
            a_claim_that_is_over_takes_the_others_along
            the_longest_overdue_comes_first
            the_budget_is_shared
            what_only_waited_takes_nothing_of_the_budget
            offsets_advance_only_for_their_owner
            custody_tells_of_a_death
            runs_are_counted_until_they_end
            a_run_is_counted_before_it_begins
            one_suspect_is_claimed_at_a_time
            what_is_under_way_is_not_made_due
            releases_are_known
            what_nobody_handled_is_claimed_by_who_does
            what_is_put_back_has_not_been_tried
            what_waits_for_a_handler_keeps_its_place
            what_is_due_moves_to_the_outbox
            nothing_fires_early
            schedule_and_cancel_belong_to_the_transaction
            late_ones_fire_once_and_in_order
            what_was_not_due_by_then_stays
            old_inbox_rows_go_when_they_are_done
            what_waits_is_written_down
            what_waited_is_kept_from_its_end_on
            old_dead_letters_go
            old_answers_go
            old_acts_go
            acts_under_way_stay
            an_instance_survives_as_it_was
            several_instances_are_loaded_and_saved_at_once
            a_saga_that_is_rolled_back_is_not_there
            of_all_that_read_a_revision_one_writes
            those_who_change_a_saga_take_turns
            a_late_start_meets_the_tombstone
            old_sagas_go
            sagas_are_found
            a_list_says_why_a_saga_was_not_undone
            sagas_are_counted
            definitions_are_known
            an_act_is_dealt_with_once
            an_act_that_cannot_be_is_refused
            an_answer_is_remembered
            what_is_called_off_is_not_done
            an_operation_is_done_once
            an_operation_is_done_or_called_off
            old_operations_go
        }
    };
    (@each $open:path: $($name:ident)+) => {
        $(#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
        async fn $name() {
            if let Some(store) = $open().await {
                $crate::conformance::store::$name(store).await;
            }
        })+
    };
}

/// A sealer for a service called `conformance`.
pub fn sealer() -> Sealer {
    Sealer::new("conformance", Arc::new(WallClock))
}

/// A message that is told apart by its key.
pub fn message(key: &str) -> Message {
    Message {
        kind: "thing.happened.v1".into(),
        topic: "things".into(),
        key: key.into(),
        content_type: "application/json".into(),
        payload: format!("{{\"key\":{key:?}}}").into(),
    }
}

/// Seals messages and appends them; returns their ids. Class and words of the error are the store's.
pub(super) async fn append<T: Transaction>(tx: &mut T, messages: Vec<Message>) -> Result<Vec<Uuid>, String> {
    let sealed: Result<Vec<Envelope>, _> = messages.into_iter().map(|message| tx.sealer().seal(message)).collect();
    let envelopes = sealed.map_err(|invalid| invalid.to_string())?;
    let ids = envelopes.iter().map(|envelope| envelope.id).collect();
    tx.append(envelopes).await.map_err(|error| error.to_string())?;
    Ok(ids)
}

/// Commits messages with these keys in one transaction.
pub(super) async fn commit<S: Store>(store: &S, keys: &[&str]) {
    let mut tx = store.begin(sealer()).await.unwrap();
    append(&mut tx, keys.iter().map(|key| message(key)).collect()).await.unwrap();
    tx.commit().await.unwrap();
}
