//! The statements, each from its own file, for one schema.

use crate::identifier::Identifier;
use sqlx::{AssertSqlSafe, Postgres, postgres::PgArguments, query::Query};
use std::sync::Arc;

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

    /// With words put in: of our own making, numbers and names of tables that were read from the catalogue.
    pub(crate) fn with(&self, words: &[(&str, &str)]) -> Self {
        let text = words.iter().fold(self.0.to_string(), |text, (word, by)| text.replace(word, by));
        Self(text.into())
    }

    /// This statement, with another one in the place of a word.
    pub(crate) fn around(&self, word: &str, other: &Self) -> Self {
        self.with(&[(word, &other.0)])
    }

    /// This statement and another that changes something else, in one message.
    pub(crate) fn beside(&self, other: &Self) -> Self {
        Self(format!("WITH other AS ({})\n{}", other.0, self.0).into())
    }

    /// For a statement without arguments, or several in one message.
    pub(crate) fn text(&self) -> AssertSqlSafe<Arc<str>> {
        AssertSqlSafe(self.0.clone())
    }

    pub(crate) fn query(&self) -> Query<'_, Postgres, PgArguments> {
        sqlx::query(AssertSqlSafe(self.0.clone()))
    }
}

macro_rules! statements {
    ($($name:ident),+ $(,)?) => {
        /// All statements of the store, by the name of their file.
        #[derive(Clone)]
        pub(crate) struct Statements {
            $(pub(crate) $name: Statement),+
        }
        impl Statements {
            pub(crate) fn new(schema: &Identifier) -> Self {
                Self { $($name: Statement::new(include_str!(concat!("../sql/", stringify!($name), ".sql")), schema)),+ }
            }
        }
    };
}

statements!(
    admit,
    adopting,
    answer_act,
    append,
    append_one,
    ask_deed,
    audit,
    begin_flows,
    call_off,
    cancel,
    claim,
    claim_again,
    claim_budget,
    claim_due,
    claim_heads,
    claim_unhandled,
    complete,
    count_dead,
    days_ahead,
    dead_letter,
    deed_outcome,
    define_sagas,
    discard_lane,
    doctor_rest,
    doctor_server,
    doctor_slots,
    doctor_tables,
    doctor_version,
    drop_partitions,
    due,
    empty_partition,
    end_empty,
    end_flows,
    end_lane,
    erase_dead,
    erase_flows,
    erase_lanes,
    erase_lock,
    erase_parked,
    erase_recovered,
    find_sagas,
    finish,
    fire,
    fire_lock,
    gap_holders,
    give_back,
    handled,
    insert_saga,
    keep_lanes,
    keep_place,
    keep_backlog,
    keep_replayable,
    keep_failed_attempts,
    keep_settings,
    partition_limits,
    partition_lock,
    lanes,
    last_position,
    list_audit,
    list_dead,
    list_open_acts,
    list_outbox,
    list_parked,
    list_saga_definitions,
    list_saga_log,
    list_saga_versions,
    list_sagas,
    list_scheduled,
    list_settings,
    list_stuck_flows,
    list_table_relays,
    load_saga,
    lock_empty,
    lock_lanes,
    lock_letters,
    look,
    make_inbox_partition,
    make_lane,
    make_outbox_partition,
    make_relay,
    mark_inbox,
    newest_row,
    next_scheduled,
    note_release,
    oldest_transaction,
    open_acts,
    park,
    park_head,
    park_lane,
    partitions,
    pass,
    payloads,
    prune_answers,
    prune_audit,
    prune_count,
    prune_cutoff,
    prune_dead,
    prune_flows,
    prune_inbox_count,
    prune_inbox_day,
    prune_inbox_look,
    prune_inbox_rows,
    prune_lanes,
    prune_operations,
    prune_recovered,
    prune_sagas,
    prune_tombstones,
    postpone_empty,
    read,
    read_bounded,
    read_gaps,
    read_tail,
    recall,
    recall_lock,
    recovered,
    redrive,
    redrive_inbox,
    redrive_lane,
    redrive_look,
    refuse,
    refused,
    release,
    release_lease,
    releases,
    remember,
    remove_dead,
    remove_published,
    renew,
    requests,
    replayable,
    retry_now,
    runs,
    runs_begin,
    runs_ended,
    save,
    save_saga,
    record_table_relay,
    schedule,
    scheduled_due,
    scheduled_for,
    scheduled_of,
    seen,
    set_aside,
    failed_attempts,
    settle_again,
    settle_back,
    settle_hold,
    settle_lock,
    settle_next,
    settle_take,
    show_saga,
    skip,
    status_backlogs,
    status_consumers,
    status_flows,
    status_outbox,
    status_relays,
    status_rest,
    status_sagas,
    take_act,
    take_custody,
    take_lease,
    take_over,
    take_turn,
    append_saga_log,
    unhandled,
);
