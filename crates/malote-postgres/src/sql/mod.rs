//! The statements, by name and for one schema.

pub(crate) mod encoding;
pub(crate) mod identifier;
pub(crate) mod record;

use crate::sql::identifier::Identifier;
use malote_core::internal::NamedStatements;
use sqlx::{AssertSqlSafe, Postgres, postgres::PgArguments};
use std::sync::{Arc, LazyLock};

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

static STORE: LazyLock<NamedStatements> = LazyLock::new(|| {
    NamedStatements::parse(&[
        include_str!("../../sql/adopted.sql"),
        include_str!("../../sql/audit.sql"),
        include_str!("../../sql/crashes.sql"),
        include_str!("../../sql/dead_letters.sql"),
        include_str!("../../sql/doctor.sql"),
        include_str!("../../sql/erasure.sql"),
        include_str!("../../sql/findings.sql"),
        include_str!("../../sql/flows.sql"),
        include_str!("../../sql/formats.sql"),
        include_str!("../../sql/identity.sql"),
        include_str!("../../sql/inbox.sql"),
        include_str!("../../sql/lanes.sql"),
        include_str!("../../sql/migration.sql"),
        include_str!("../../sql/missed_types.sql"),
        include_str!("../../sql/offsets.sql"),
        include_str!("../../sql/operations.sql"),
        include_str!("../../sql/outbox.sql"),
        include_str!("../../sql/pauses.sql"),
        include_str!("../../sql/placements.sql"),
        include_str!("../../sql/relay.sql"),
        include_str!("../../sql/requests.sql"),
        include_str!("../../sql/retention.sql"),
        include_str!("../../sql/routing.sql"),
        include_str!("../../sql/saga_actions.sql"),
        include_str!("../../sql/saga_definitions.sql"),
        include_str!("../../sql/saga_restore.sql"),
        include_str!("../../sql/sagas.sql"),
        include_str!("../../sql/scheduled.sql"),
        include_str!("../../sql/search.sql"),
        include_str!("../../sql/session.sql"),
        include_str!("../../sql/settings.sql"),
        include_str!("../../sql/status.sql"),
        include_str!("../../sql/verify.sql"),
    ])
});

pub(crate) static LOG: LazyLock<NamedStatements> = LazyLock::new(|| {
    NamedStatements::parse(&[
        include_str!("../../sql/log/groups.sql"),
        include_str!("../../sql/log/identity.sql"),
        include_str!("../../sql/log/records.sql"),
        include_str!("../../sql/log/session.sql"),
        include_str!("../../sql/log/status.sql"),
    ])
});

/// The text of one of the store's statements, before a schema or other names are put in.
pub(crate) fn statement(name: &'static str) -> &'static str {
    STORE.text(name)
}

/// Defines a struct with the statements of some files. Those that this crate runs are fields, and the core asks for the others by name.
macro_rules! statements {
    ($all:ident in $files:ident: $($name:ident),+ $(,)?) => {
        #[derive(Clone)]
        pub(crate) struct $all {
            #[allow(dead_code, reason = "only the store's statements are looked up by name")]
            pub(crate) by_name: Arc<std::collections::BTreeMap<&'static str, Statement>>,
            $(pub(crate) $name: Statement),+
        }
        impl $all {
            pub(crate) fn new(schema: &Identifier) -> Self {
                let by_name = std::collections::BTreeMap::from_iter($files.iter().map(|(name, text)| (name, Statement::new(text, schema))));
                Self { $($name: by_name[stringify!($name)].clone(),)+ by_name: Arc::new(by_name) }
            }
        }
    };
}
pub(crate) use statements;

/// The relay's statements, with the checks of its anchor put in.
pub(crate) struct AnchoredStatements {
    /// The reads, each without and with `read_bounded`.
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

statements!(Statements in STORE:
    accept_consumer,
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
    check_compensated,
    check_deferred,
    check_earlier_sidecars,
    check_handover,
    check_late_lanes,
    check_request_committed,
    check_skip,
    check_strays,
    claim_action,
    claim_custody,
    claim_due_lanes,
    claim_heads,
    claim_limited_lanes,
    claim_next_messages,
    claim_offsets,
    claim_request,
    claim_signal,
    claim_suspended_lanes,
    claim_unhandled_lanes,
    clear_uncalled,
    count_scheduled_due,
    count_strays,
    create_identity,
    create_parking_lanes,
    create_relay,
    defer_reply,
    define_sagas,
    detach_store,
    doctor_capturing_slots,
    doctor_filtered_publications,
    doctor_headroom,
    doctor_partitions,
    doctor_publications,
    doctor_server,
    doctor_slots,
    doctor_space,
    doctor_tables,
    doctor_version,
    end_backoffs,
    end_deferrals,
    end_empty_lanes,
    end_flows,
    end_runs,
    expire_claim,
    find_deferred,
    find_in_inbox,
    find_requests,
    find_signal_target,
    fire_scheduled,
    hold_lane,
    increment_lane_dead,
    insert_audit,
    insert_dead_letter,
    insert_incident,
    insert_responses,
    insert_saga,
    insert_saga_document,
    insert_scheduled,
    list_consumer_histories,
    list_dead_records,
    list_declarations,
    list_findings,
    list_gap_holders,
    list_inbox_partitions,
    list_incidents,
    list_lane_letters,
    list_offsets,
    list_open_flows,
    list_open_runs,
    list_parked_records,
    list_pauses,
    list_receipts,
    list_registrations,
    list_releases,
    list_saga_documents,
    list_saga_snapshots,
    list_saga_versions,
    list_scheduled_due,
    list_scheduled_payloads,
    list_settings,
    list_stored_releases,
    list_suspended,
    list_table_relays,
    list_traffic,
    list_type_limits,
    list_unhandled,
    list_unsent_replies,
    load_identity,
    load_instance,
    load_lanes,
    load_operations,
    load_outbox_state,
    load_saga,
    load_token_key,
    lock_adopted_table,
    lock_empty_lanes,
    lock_lanes,
    lock_operations,
    lock_outbox,
    lock_saga_documents,
    mark_inbox,
    mark_refused,
    mark_uncalled,
    merge_repeats,
    move_strays,
    note_lineage,
    next_due_lane,
    next_scheduled,
    oldest_transaction,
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
    read_gaps,
    read_horizon,
    read_outbox,
    read_published_ends,
    read_tail,
    record_overtaking,
    record_release,
    record_table_relay,
    refill_retry_budget,
    refund_retry_budget,
    release_custody,
    release_lease,
    release_request,
    remove_finding,
    remove_holds,
    remove_parked,
    remove_published,
    remove_receipts,
    rename_consumer,
    renew_claims,
    renew_inbox,
    request_notifications,
    request_takeover,
    reset_relay,
    restore_cancellations,
    return_positions,
    revoke_tokens,
    save_backlog,
    save_cursor,
    save_declaration,
    save_failed_attempts,
    save_finding,
    save_hold,
    save_kept_functions,
    save_letter_place,
    save_offsets,
    save_receipts,
    save_registration,
    save_release_commands,
    save_replay_limit,
    save_saga,
    save_saga_state_schema,
    save_saga_undos,
    save_renamed_replies,
    save_saga_topics,
    save_settings,
    save_traffic,
    schedule_lane_heads,
    set_action_plans,
    set_inspect_limits,
    set_scan_plans,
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
    store_action_outcome,
    store_deferred_reply,
    store_operations,
    store_response,
    take_lease,
    take_over_request,
    uncount_runs,
    verify_extent,
    verify_inbox,
    verify_outbox,
    verify_releases,
    verify_window,
    wake_commands,
    withdraw_registrations,
);
