//! The statements, each from its own file, for one schema.

use crate::identifier::Identifier;
use sqlx::{AssertSqlSafe, Postgres, postgres::PgArguments};
use std::sync::Arc;

/// A statement with its arguments.
pub(crate) type Query = sqlx::query::Query<'static, Postgres, PgArguments>;

/// A statement that is ready to run.
#[derive(Clone)]
pub(crate) struct Statement(Arc<str>);

impl Statement {
    /// The files say `malote.outbox`; a service may have put the tables into another schema.
    /// The schema's name is checked and quoted, so the text stays safe.
    pub(crate) fn new(text: &str, schema: &Identifier) -> Self {
        let lines = text.lines().filter(|line| !line.starts_with("--"));
        let body = lines.collect::<Vec<&str>>().join("\n");
        Self(body.replace("malote.", &format!("{}.", schema.quoted())).into())
    }

    /// A statement on an adopted table, with validated and quoted names substituted for braces.
    pub(crate) fn of(text: &str, words: &[(&str, String)]) -> Self {
        let lines: Vec<&str> = text.lines().filter(|line| !line.starts_with("--")).collect();
        let fill = |text: String, (word, by): &(&str, String)| text.replace(&format!("{{{word}}}"), by);
        Self(words.iter().fold(lines.join("\n"), fill).into())
    }

    /// Replaces placeholders. The values are not escaped, so they must be our own text, numbers or catalogue names.
    pub(crate) fn with(&self, words: &[(&str, &str)]) -> Self {
        let text = words.iter().fold(self.0.to_string(), |text, (word, by)| text.replace(word, by));
        Self(text.into())
    }

    /// Replaces a placeholder by another statement.
    pub(crate) fn nest(&self, word: &str, other: &Self) -> Self {
        self.with(&[(word, &other.0)])
    }

    /// Prepends a data-modifying statement, so that both take one round trip. Its parameters follow those of `self`.
    pub(crate) fn with_cte(&self, name: &str, other: &Self) -> Self {
        let offset = self.parameters();
        let renumbered = other.pieces().map(|(number, text)| match number {
            Some(number) => format!("${}{text}", number + offset),
            None => text.to_owned(),
        });
        let (comma, rest) = self.0.strip_prefix("WITH ").map_or(("", &*self.0), |rest| (",", rest));
        Self(format!("WITH {name} AS ({}){comma}\n{rest}", renumbered.collect::<String>()).into())
    }

    pub(crate) fn parameters(&self) -> usize {
        self.pieces().filter_map(|(number, _)| number).max().unwrap_or(0)
    }

    /// Splits the text before each parameter. A quoted name may contain a dollar sign, too.
    fn pieces(&self) -> impl Iterator<Item = (Option<usize>, &str)> {
        let mut is_quoted = false;
        let pieces = self.0.split(move |character| {
            is_quoted ^= character == '"';
            character == '$' && !is_quoted
        });
        pieces.map(|piece| {
            let text = piece.trim_start_matches(|character: char| character.is_ascii_digit());
            (piece[..piece.len() - text.len()].parse().ok(), text)
        })
    }

    /// Combines the columns of two queries that each return one row.
    pub(crate) fn cross_join(&self, other: &Self) -> Self {
        Self(format!("SELECT * FROM ({}) AS one, ({}) AS other", self.0, other.0).into())
    }

    /// For a statement without arguments, or several in one message.
    pub(crate) fn text(&self) -> AssertSqlSafe<Arc<str>> {
        AssertSqlSafe(self.0.clone())
    }

    pub(crate) fn query(&self) -> Query {
        sqlx::query(AssertSqlSafe(self.0.clone()))
    }
}

/// Defines a struct with a statement for each named file in a folder of `sql/`.
macro_rules! statements {
    ($all:ident in $folder:literal: $($name:ident),+ $(,)?) => {
        #[derive(Clone)]
        pub(crate) struct $all {
            $(pub(crate) $name: Statement),+
        }
        impl $all {
            pub(crate) fn new(schema: &Identifier) -> Self {
                Self { $($name: Statement::new(
                    include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/sql/", $folder, stringify!($name), ".sql")),
                    schema,
                )),+ }
            }

            #[allow(dead_code, reason = "only the store's statements are looked up by name")]
            pub(crate) fn named(&self, name: &str) -> Option<&Statement> {
                match name {
                    $(stringify!($name) => Some(&self.$name),)+
                    _ => None,
                }
            }
        }
    };
}
pub(crate) use statements;

/// The relay's statements, with the checks of its anchor put in.
pub(crate) struct AnchoredStatements {
    /// The reads, each without and with `read_bounded.sql`.
    pub(crate) read_tail: [Statement; 2],
    pub(crate) read_gaps: [Statement; 2],
    pub(crate) save: Statement,
    pub(crate) state: Statement,
}

impl AnchoredStatements {
    pub(crate) fn new(sql: &Statements) -> Self {
        let build = |statement: &Statement, [server, seq, id]: [&str; 3]| {
            let whole = statement.nest("{anchor}", &sql.check_anchor).nest("{kept}", &sql.check_anchor_row);
            whole.with(&[("{server}", server), ("{seq}", seq), ("{id}", id)])
        };
        let ends = |high, pruned| sql.read_published_ends.with(&[("{high}", high), ("{pruned}", pruned)]);
        let strays = |pruned| sql.check_strays.nest("{ends}", &ends("r.high", pruned));
        let read = build(&sql.read_outbox, ["$6", "$7", "$8"]);
        let reads =
            |rows: &Statement| [read.nest("{rows}", rows), read.nest("{rows}", &sql.read_bounded.nest("{rows}", rows))];
        Self {
            read_tail: reads(&sql.read_tail),
            read_gaps: reads(&sql.read_gaps.nest("{tail}", &sql.read_tail)),
            save: build(&sql.save_cursor, ["$8", "$9", "$10"])
                .nest("{ends}", &ends("$4", "$11"))
                .nest("{strays}", &strays("$11")),
            state: build(&sql.load_outbox_state, ["NULL", "$1", "$2"]).nest("{strays}", &strays("0")),
        }
    }
}

statements!(Statements in "":
    accept_consumer,
    accept_differences,
    admit_batch,
    admit_events,
    advance_sequence,
    append_outbox,
    append_outbox_one,
    append_saga_log,
    begin_flows,
    begin_runs,
    cancel_operation,
    cancel_scheduled,
    check_adoption,
    check_anchor,
    check_anchor_row,
    check_calls,
    check_deferred,
    check_late_lanes,
    check_letter_lanes,
    check_skip,
    clear_uncalled,
    check_handover,
    check_strays,
    check_unproven_cancellations,
    claim_action,
    claim_custody,
    claim_due_lanes,
    claim_heads,
    claim_next_messages,
    claim_offsets,
    claim_request,
    claim_unhandled_lanes,
    claim_suspended_lanes,
    claim_limited_lanes,
    count_unfinished,
    insert_declaration,
    insert_skip_markers,
    insert_start,
    list_operations,
    list_seeks,
    list_skips,
    list_starts,
    lower_starts,
    refund_retry_budget,
    mark_uncalled,
    measure_dead_letters,
    merge_repeats,
    list_lane_letters,
    complete_names,
    count_erasable,
    count_scheduled_due,
    count_strays,
    create_identity,
    create_letter_lanes,
    create_parking_lanes,
    create_relay,
    defer_reply,
    define_sagas,
    detach_store,
    doctor_partitions,
    doctor_publications,
    doctor_filtered_publications,
    doctor_headroom,
    doctor_server,
    doctor_slots,
    doctor_space,
    doctor_tables,
    doctor_version,
    end_backoffs,
    wake_commands,
    end_empty_lanes,
    end_flows,
    end_letter_lanes,
    end_runs,
    expire_claim,
    find_action_requests,
    erase_dead,
    erase_flows,
    erase_inbox,
    erase_lanes,
    erase_parked,
    erase_recovered,
    find_deferred,
    find_in_inbox,
    find_earlier_success,
    check_lost_version,
    find_outbox_row,
    find_requests,
    find_sagas,
    find_signal_target,
    fire_scheduled,
    hold_lane,
    increment_lane_dead,
    insert_audit,
    insert_audit_entries,
    insert_dead_letter,
    insert_differences,
    insert_incident,
    insert_pause,
    insert_responses,
    insert_saga,
    insert_saga_document,
    insert_scheduled,
    last_position,
    list_action_outcomes,
    list_audit,
    list_consumer_histories,
    list_dead,
    list_dead_records,
    list_declarations,
    list_differences,
    list_erasures,
    list_erasable_letters,
    list_failed_attempts,
    list_failure_details,
    list_gap_holders,
    list_handled,
    list_inbox_partitions,
    list_incidents,
    list_known_types,
    list_offsets,
    list_letter_followers,
    list_open_acts,
    list_open_flows,
    list_open_runs,
    list_outbox,
    list_parked,
    list_parked_records,
    list_pauses,
    list_pending_seeks,
    list_payloads,
    list_recent_sagas,
    list_recovered,
    list_refused,
    list_registrations,
    list_releases,
    list_requests,
    list_restrictions,
    list_retryable,
    list_saga_definitions,
    list_saga_documents,
    list_saga_log,
    list_saga_logs,
    list_saga_ends,
    list_saga_origins,
    list_saga_timer_types,
    list_saga_versions,
    list_sagas,
    list_sagas_by_id,
    list_searchable_sagas,
    list_scheduled,
    list_scheduled_after,
    list_scheduled_by_id,
    list_scheduled_by_key,
    list_scheduled_due,
    list_scheduled_payloads,
    list_settings,
    list_skipped_letters,
    list_stuck_flows,
    list_table_relays,
    list_traffic,
    list_type_limits,
    list_unhandled,
    list_unhandled_letters,
    list_stored_releases,
    save_release_commands,
    give_up_handler,
    list_skip_ends,
    save_skip_absence,
    save_skip_end,
    confirm_skip_end,
    remove_skip_end,
    load_dead_letters,
    list_suspended,
    load_identity,
    load_instance,
    load_lanes,
    load_operations,
    load_outbox_state,
    load_replay_limit,
    load_saga,
    load_saga_key,
    lock_adopted_table,
    lock_briefly,
    lock_dead_letters,
    lock_empty_lanes,
    lock_key_inbox,
    lock_key_lanes,
    lock_key_letters,
    lock_lanes,
    lock_letter_inbox,
    lock_operations,
    load_token_key,
    lock_action_requests,
    remove_seek,
    reopen_discarded,
    reopen_inbox,
    restore_cancellations,
    retire_consumer,
    revoke_tokens,
    check_request_committed,
    lock_outbox,
    lock_saga_documents,
    mark_inbox,
    mark_letter_inbox,
    mark_refused,
    move_strays,
    next_due_lane,
    next_scheduled,
    oldest_transaction,
    page_dead,
    page_incidents,
    page_sagas,
    park_dead_letters,
    park_messages,
    pin_lanes,
    poll_open_actions,
    poll_work,
    postpone_empty_lanes,
    postpone_retries,
    prune_audit,
    prune_count,
    prune_dead,
    prune_flows,
    prune_inbox,
    prune_operations,
    prune_recovered,
    prune_responses,
    prune_sagas,
    prune_tombstones,
    read_bounded,
    read_clock,
    read_gaps,
    read_horizon,
    read_outbox,
    read_published_ends,
    read_tail,
    record_overtaking,
    record_release,
    record_table_relay,
    refill_retry_budget,
    release_custody,
    release_lease,
    release_request,
    remove_dead_letters,
    remove_differences,
    remove_incidents,
    remove_holds,
    remove_operation,
    remove_parked,
    remove_pause,
    remove_type_limit,
    remove_published,
    list_receipts,
    remove_receipts,
    remove_skipped_rows,
    rename_consumer,
    renew_claims,
    renew_inbox,
    request_action,
    request_actions,
    request_notifications,
    request_takeover,
    reset_relay,
    retry_now,
    save_backlog,
    return_positions,
    save_cursor,
    save_declaration,
    save_failed_attempts,
    save_failure_detail,
    save_letter_place,
    save_lost_sagas,
    save_offsets,
    save_hold,
    save_registration,
    save_replay_limit,
    save_saga,
    save_saga_origin,
    save_saga_topics,
    save_receipts,
    save_seek,
    save_settings,
    save_traffic,
    save_type_limit,
    search_outbox,
    search_outbox_prefix,
    schedule_lane_heads,
    set_action_plans,
    set_inspect_limits,
    set_offset,
    set_scan_plans,
    show_saga,
    skip_row,
    status_backlogs,
    status_consumers,
    status_counts,
    status_flows,
    status_outbox,
    status_relays,
    status_replies,
    status_sagas,
    status_waits,
    list_findings,
    save_finding,
    save_letter_histories,
    remove_finding,
    summarize_failures,
    store_action_outcome,
    store_deferred_reply,
    store_operations,
    store_response,
    take_lease,
    take_over_request,
    uncount_runs,
    update_letter_lanes,
    verify_extent,
    verify_inbox,
    verify_key_events,
    verify_key_work,
    verify_outbox,
    verify_releases,
    verify_window,
    withdraw_registrations,
);
