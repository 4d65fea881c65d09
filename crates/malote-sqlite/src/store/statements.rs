//! The statements that [`malote_core::internal::operator`] runs by name.

/// Statements that only PostgreSQL needs. Here they do nothing; any other name without a file is an error.
const UNNEEDED: &[&str] = &[
    // a transaction holds the write lock of the whole file
    "lock_action_requests",
    "lock_briefly",
    "lock_dead_letters",
    "lock_key_inbox",
    "lock_key_lanes",
    "lock_key_letters",
    "lock_letter_inbox",
    // there is no `cancel_saga`
    "check_unproven_cancellations",
    // there are no adopted tables
    "list_skipped_letters",
    "remove_skipped_rows",
];

pub(super) fn is_unneeded(name: &str) -> bool {
    UNNEEDED.contains(&name)
}

macro_rules! statements {
    ($($name:ident,)+) => {
        /// Returns the text of `sql/NAME.sql`.
        pub(super) fn named(name: &str) -> Option<&'static str> {
            match name {
                $(stringify!($name) => Some(include_str!(concat!("../../sql/", stringify!($name), ".sql"))),)+
                _ => None,
            }
        }
    };
}

statements! {
    check_letter_lanes,
    complete_names,
    count_erasable,
    count_unfinished,
    create_letter_lanes,
    end_letter_lanes,
    erase_dead,
    erase_flows,
    erase_inbox,
    erase_lanes,
    erase_parked,
    erase_recovered,
    find_action_requests,
    find_outbox_row,
    find_sagas,
    give_up_handler,
    insert_audit_entries,
    insert_declaration,
    insert_incident,
    insert_pause,
    insert_skip_markers,
    insert_start,
    last_position,
    list_action_outcomes,
    list_audit,
    list_dead,
    list_failed_attempts,
    list_handled,
    list_known_types,
    list_letter_followers,
    list_open_acts,
    list_outbox,
    list_parked,
    list_pauses,
    list_pending_seeks,
    list_payloads,
    list_recovered,
    list_refused,
    list_requests,
    list_restrictions,
    list_retryable,
    list_saga_definitions,
    list_saga_log,
    list_saga_logs,
    list_saga_ends,
    list_saga_origins,
    list_saga_timer_types,
    list_sagas,
    list_sagas_by_id,
    list_scheduled,
    list_scheduled_after,
    list_scheduled_by_id,
    list_scheduled_by_key,
    list_seeks,
    list_skip_ends,
    list_skips,
    list_starts,
    list_stuck_flows,
    list_type_limits,
    list_unhandled_letters,
    load_dead_letters,
    load_replay_limit,
    load_saga_key,
    lower_starts,
    mark_letter_inbox,
    measure_dead_letters,
    page_dead,
    page_incidents,
    page_sagas,
    park_dead_letters,
    read_clock,
    remove_dead_letters,
    remove_incidents,
    remove_operation,
    remove_pause,
    remove_seek,
    remove_skip_end,
    remove_type_limit,
    reopen_discarded,
    reopen_inbox,
    request_action,
    request_actions,
    retire_consumer,
    retry_now,
    save_letter_histories,
    save_lost_sagas,
    save_saga_origin,
    save_seek,
    save_skip_end,
    save_type_limit,
    set_offset,
    show_saga,
    status_backlogs,
    status_flows,
    summarize_failures,
    update_letter_lanes,
}
