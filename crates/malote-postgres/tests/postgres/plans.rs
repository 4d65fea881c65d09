//! No hot statement reads more rows as its table grows. A connection keeps a generic plan until the next ANALYZE, so each
//! plan is made on small tables and then run on large ones.

use crate::common::{execute, open_alone};
use Planner::{Inspection, Pool, Relay};
use sqlx::{AssertSqlSafe, Executor, PgConnection, Row};
use test_support::statements;

const ROWS: i64 = 5_000;
/// Far more than a statement needs for the two rows that it is asked about.
const MOST_READ: i64 = 100;

// Arguments that name the rows 999 and 1000 of `FILL`, which a scan does not meet early.
const CONSUMER: &str = "'c'::text";
const TOPICS: &str = "'{t,t}'::text[]";
const KEYS: &str = "'{999,1000}'::text[]";
const NUMBERS: &str = "'{999,1000}'::int8[]";
const IDS: &str = "ARRAY[md5('999'), md5('1000')]::uuid[]";
const ID: &str = "md5('999')::uuid";
const DAYS: &str = "ARRAY[current_date, current_date]";
const REQUEST: &str = "'999'::bytea";
const REQUESTS: &str = "'{999,1000}'::bytea[]";
const LETTERS: &str = "json_build_array(json_build_object('id', 999, 'consumer', 'c', 'topic', 't', 'key', '999',
    'event_id', md5('999'), 'day', current_date, 'letters', 1, 'releases', true, 'saga', md5('999'), 'deed', ''))::text";
// Arguments of which only the type matters.
const TEXT: &str = "'t'::text";
const TEXTS: &str = "'{t,t}'::text[]";
const ONES: &str = "'{1,1}'::int8[]";
const FLAGS: &str = "'{t,t}'::bool[]";
const WAITS: &str = "'{1,1}'::float8[]";
const WAIT: &str = "1::float8";
const NO_IDS: &str = "NULL::int8[]";
const NO_KEYS: &str = "NULL::text[]";
const NO_TEXT: &str = "NULL::text";
const NO_TIME: &str = "NULL::timestamptz";
const LIMIT: &str = "2::int8";

/// The file of a statement, its connection, and its arguments. Plain inserts read nothing, and are left out.
#[rustfmt::skip]
const STATEMENTS: &[(&str, Planner, &[&str])] = &[
    ("admit_events", Pool, &[CONSUMER, IDS, DAYS, TEXTS]),
    ("find_in_inbox", Pool, &[CONSUMER, IDS, DAYS]),
    ("find_earlier_success", Pool, &[CONSUMER, ID, TEXT, TEXT, TEXT, TEXT]),
    ("check_calls", Pool, &[CONSUMER, IDS, DAYS, TOPICS, KEYS, "'{new,NULL}'::text[]", IDS, TEXTS]),
    ("check_request_committed", Pool, &[CONSUMER, IDS, DAYS, NUMBERS]),
    ("mark_inbox", Pool, &[CONSUMER, IDS, DAYS, TEXT]),
    ("renew_inbox", Pool, &[CONSUMER, IDS, DAYS]),
    ("pin_lanes", Pool, &[CONSUMER, TOPICS, KEYS]),
    ("load_lanes", Pool, &[CONSUMER, TOPICS, KEYS]),
    ("lock_lanes", Pool, &[CONSUMER, TOPICS, KEYS]),
    ("record_overtaking", Pool, &[CONSUMER, TOPICS, KEYS]),
    ("begin_runs", Pool, &[CONSUMER, KEYS]),
    ("list_open_runs", Pool, &[CONSUMER, KEYS]),
    ("end_runs", Pool, &[CONSUMER, KEYS]),
    ("end_flows", Pool, &["'{c,c}'::text[]", TEXTS, KEYS, "'{}'::uuid[]"]),
    ("claim_request", Pool, &[REQUEST, TEXT, TEXT, TEXT, REQUEST, ID, WAIT]),
    ("find_requests", Pool, &[REQUESTS, REQUESTS]),
    ("insert_responses", Pool, &[REQUESTS, TEXTS, TEXTS, TEXTS, REQUESTS, IDS, "'{200,200}'::int2[]", "'{1,1}'::text[]", REQUESTS]),
    ("take_over_request", Pool, &[REQUEST, REQUEST, ID, WAIT]),
    ("store_response", Pool, &[REQUEST, ID, "200::int2", "'[]'::text", REQUEST]),
    ("release_request", Pool, &[REQUEST, ID]),
    ("create_parking_lanes", Pool, &[CONSUMER, TOPICS, KEYS, WAITS]),
    ("schedule_lane_heads", Pool, &[CONSUMER, TOPICS, KEYS, WAITS]),
    ("check_late_lanes", Pool, &[CONSUMER, WAIT]),
    ("end_backoffs", Pool, &[CONSUMER, TEXT, LIMIT]),
    ("end_deferrals", Pool, &[CONSUMER, TOPICS, KEYS, TEXTS]),
    ("next_due_lane", Pool, &[CONSUMER]),
    ("claim_due_lanes", Pool, &[CONSUMER, LIMIT, "true", LIMIT, "true"]),
    ("claim_unhandled_lanes", Pool, &[CONSUMER, "'{t}'::text[]", LIMIT]),
    ("claim_suspended_lanes", Pool, &[CONSUMER, TEXT, LIMIT, "0.5::float8"]),
    ("claim_limited_lanes", Pool, &[CONSUMER, TEXT, LIMIT]),
    ("list_restrictions", Pool, &[CONSUMER]),
    ("list_suspended", Pool, &[LIMIT]),
    ("mark_uncalled", Pool, &[CONSUMER, "1::int8", TEXTS, "'{0,0}'::int4[]", KEYS]),
    ("check_skip", Pool, &["999::int8", "false"]),
    ("wake_commands", Pool, &[CONSUMER, TOPICS, KEYS, TEXTS]),
    ("merge_repeats", Pool, &[CONSUMER, TOPICS, KEYS]),
    ("list_lane_letters", Pool, &[CONSUMER, TOPICS, KEYS]),
    ("claim_heads", Pool, &[CONSUMER, TOPICS, KEYS, LIMIT, WAIT, "true"]),
    ("claim_next_messages", Pool, &[CONSUMER, TOPICS, KEYS, WAIT, ONES, FLAGS, LIMIT]),
    ("remove_parked", Pool, &[CONSUMER, TOPICS, KEYS, ONES, NUMBERS, "'done'::text"]),
    ("postpone_retries", Pool, &[CONSUMER, NUMBERS, WAITS, "'{1,1}'::int4[]", TEXTS, TEXTS, TEXTS]),
    ("uncount_runs", Pool, &[CONSUMER, NUMBERS]),
    ("lock_empty_lanes", Pool, &[CONSUMER, TOPICS, KEYS]),
    ("postpone_empty_lanes", Pool, &[CONSUMER, TOPICS, KEYS, WAIT]),
    ("end_empty_lanes", Pool, &[CONSUMER, TOPICS, KEYS]),
    ("renew_claims", Relay, &[CONSUMER, TOPICS, KEYS, ONES, WAIT]),
    ("expire_claim", Pool, &[CONSUMER, TEXT, "'999'", "1::int8"]),
    ("hold_lane", Pool, &[CONSUMER, TEXT, "'999'"]),
    ("insert_dead_letter", Pool, &["'consumer c'", "'999'", ID, TEXT, TEXT, "0", "0", TEXT, "1", REQUEST, TEXTS, "'{}'",
        REQUEST, CONSUMER, "'999'", "NULL", TEXT, TEXT, TEXT, TEXT, "false", "NULL"]),
    ("save_letter_place", Pool, &["'consumer c'", "'999'", LIMIT]),
    ("next_scheduled", Pool, &[]),
    ("count_scheduled_due", Pool, &[]),
    ("list_scheduled_due", Pool, &[LIMIT, "now()", "'t'", "true"]),
    ("fire_scheduled", Pool, &[LIMIT, "ARRAY[md5('1'), md5('2')]::uuid[]", "'[]'::json"]),
    ("poll_work", Pool, &[CONSUMER, TEXTS, WAIT]),
    ("cancel_scheduled", Pool, &[IDS]),
    ("load_saga", Pool, &[IDS]),
    ("save_saga", Pool, &[IDS, ONES, TEXTS, TEXTS, FLAGS, TEXTS, TEXTS, TEXTS, ONES, TEXTS, FLAGS,
        IDS, TEXTS, ONES, TEXTS, TEXTS, TEXTS, ONES, IDS, TEXTS, TEXTS, WAITS, "ARRAY['', md5('999')]"]),
    ("load_operations", Pool, &[CONSUMER, KEYS]),
    ("find_deferred", Pool, &[CONSUMER, "'999'::text", TEXT]),
    ("status_replies", Inspection, &[WAIT, LIMIT]),
    ("poll_open_actions", Pool, &["0::int8", LIMIT]),
    ("claim_action", Pool, &["999::int8"]),
    ("list_unhandled", Pool, &[LIMIT]),
    ("read_outbox", Relay, &["999::int8", NUMBERS, NUMBERS, LIMIT, LIMIT, "NULL::timestamptz", "999::int8", ID]),
    ("save_cursor", Relay, &[TEXT, ID, "0::int8", "999::int8", ONES, ONES, WAIT, "NULL::timestamptz", "999::int8", ID, "0::int8"]),
    ("load_outbox_state", Relay, &["999::int8", ID]),
    ("save_failure_detail", Inspection, &[CONSUMER, "'999'::text", REQUEST]),
    ("list_failure_details", Inspection, &[IDS]),
    ("measure_dead_letters", Inspection, &[NUMBERS]),
    ("lock_dead_letters", Inspection, &[NUMBERS]),
    ("load_dead_letters", Inspection, &[NUMBERS]),
    ("save_letter_histories", Inspection, &[NUMBERS]),
    ("remove_dead_letters", Inspection, &[NUMBERS]),
    ("lock_letter_inbox", Inspection, &[LETTERS]),
    // like the other statements on the inbox, it scans if all partitions were analysed while empty
    ("reopen_inbox", Pool, &[CONSUMER, "json_build_array(json_build_array(md5('999'), current_date, 's', 't', 0))::text"]),
    ("check_letter_lanes", Inspection, &[LETTERS, LIMIT]),
    ("update_letter_lanes", Inspection, &[LETTERS]),
    ("end_letter_lanes", Inspection, &[LETTERS]),
    ("retry_now", Inspection, &[LETTERS]),
    ("find_action_requests", Inspection, &[LETTERS]),
    ("list_letter_followers", Inspection, &[NUMBERS, LIMIT, LIMIT, "false", LIMIT]),
    ("request_actions", Inspection, &[LETTERS, TEXT, TEXT]),
    ("page_dead", Inspection, &[NO_IDS, NO_TEXT, NO_TEXT, TEXT, NO_KEYS, NO_TEXT, NO_TEXT, NO_TIME, NO_TIME, LIMIT,
        "999::int8", "5000::int8"]),
    ("list_parked", Inspection, &[NO_IDS, NO_TEXT, NO_TEXT, TEXT, NO_KEYS, NO_TEXT, NO_TEXT, NO_TIME, NO_TIME, LIMIT,
        CONSUMER, TEXT, "'3'::text", LIMIT]),
    ("list_retryable", Inspection, &[NO_IDS, NO_TEXT, NO_TEXT, TEXT, NO_KEYS, NO_TEXT, NO_TEXT, NO_TIME, NO_TIME, LIMIT,
        CONSUMER, TEXT, "'3'::text"]),
    ("page_sagas", Inspection, &[NO_TEXT, "1::int8", "'{running}'::text[]", "0::float8", NO_TEXT, LIMIT, ID, NO_TIME]),
    ("list_sagas", Inspection, &[NO_TEXT, "1::int8", "'{running}'::text[]", WAIT, NO_TEXT, LIMIT]),
    ("list_sagas_by_id", Inspection, &[IDS]),
    ("list_searchable_sagas", Inspection, &[IDS]),
    ("list_erasures", Inspection, &["now()"]),
    ("list_recent_sagas", Inspection, &["3.6e9::float8", LIMIT]),
    ("status_outbox", Inspection, &[LIMIT]),
    ("status_consumers", Inspection, &[LIMIT]),
    ("status_counts", Inspection, &[LIMIT]),
    ("status_flows", Inspection, &[LIMIT]),
    ("status_sagas", Inspection, &["'{running}'::text[]", LIMIT]),
];

/// One consumer and one topic have all rows, so an index scan by these alone reads the whole table. A few rows are due.
const FILL: &str = "SET LOCAL session_replication_role = replica;
    CREATE TABLE numbers AS
    SELECT n, n::text AS key, md5(n::text)::uuid AS id, now() + (n - 5) * interval '1 hour' AS due
      FROM generate_series({first}, {last}) AS n;
    INSERT INTO malote.inbox (consumer, event_id, day) SELECT 'c', id, current_date FROM numbers;
    INSERT INTO malote.outbox (id, type, payload) SELECT id, 't', '' FROM numbers;
    INSERT INTO malote.lane (consumer, topic, key, due_at, epoch, dead) SELECT 'c', 't', key, due, 1, 1 FROM numbers;
    INSERT INTO malote.parked (n, consumer, topic, key, what, event_id, day, type, class, header_names, header_values)
    SELECT n, 'c', 't', key, key, id, current_date, 't', 'unhandled', '{}', '{}' FROM numbers;
    INSERT INTO malote.dead (by, what, topic, key, reason, attempts, header_names, header_values)
    SELECT 'consumer c', key, 't', key, '', 1, '{}', '{}' FROM numbers;
    INSERT INTO malote.audit (at, actor, act, target, reason, outcome)
    SELECT now() - n * interval '1 hour', '', 'erase', key, '', '' FROM numbers;
    INSERT INTO malote.run (consumer, what, begun) SELECT 'c', key, 1 FROM numbers;
    INSERT INTO malote.flow (consumer, type, key, event_id, due_at) SELECT 'c', 't', key, id, due FROM numbers;
    INSERT INTO malote.idempotency (request, caller, scope, key, fingerprint, owner, lease_until)
    SELECT sha256(key::bytea), '', '', key, key::bytea, id, 'epoch' FROM numbers;
    INSERT INTO malote.scheduled (id, due_at, type, topic, key, headers, payload)
    SELECT id, due, 't', 't', key, '{}', '' FROM numbers;
    INSERT INTO malote.saga (id, definition, version, status, heading, on_request, state, legs, entries, revision, steps,
                             waits_until)
    SELECT id, 'buy', 1, 'running', 'do', false, '{}', '[]', 1, 1, '[]', CASE WHEN n <> 999 THEN due + interval '1 day' END
      FROM numbers;
    INSERT INTO malote.saga_cancellation SELECT id, id, '' FROM numbers;
    INSERT INTO malote.saga_signal SELECT id, '', 1 FROM numbers;
    INSERT INTO malote.saga_act (saga, deed, actor, reason) SELECT id, '', '', '' FROM numbers;
    INSERT INTO malote.operation (consumer, id, reference) SELECT 'c', key, key FROM numbers;
    INSERT INTO malote.relay (name, incarnation, high, saved_high, saved_at)
    SELECT 't', id, n, n, now() + interval '1 hour' FROM numbers WHERE n = 999;
    INSERT INTO malote.consumer_seek VALUES ('c', 't', 0, '[]', 'p', 1, 0, 1, now()) ON CONFLICT DO NOTHING;
    INSERT INTO malote.consumer_offset (consumer, topic, \"partition\", next_offset, owner, server_started)
    SELECT 'c', 't', 0, 0, 1, now() FROM numbers WHERE n = 999;
    DROP TABLE numbers";

/// Rows of sequential scans and entries of index scans. It may include earlier transactions of the session.
const ROWS_READ: &str = "SELECT sum(pg_stat_get_xact_tuples_returned(oid))::text FROM pg_class
    WHERE relnamespace = 'malote'::regnamespace";

/// The planner settings under which a statement runs.
#[derive(Clone, Copy, PartialEq)]
enum Planner {
    Pool,
    Relay,
    Inspection,
}

impl Planner {
    fn settings(self) -> String {
        match self {
            Pool => String::new(),
            // as in `for_relay`
            Relay => "SET LOCAL enable_seqscan = off; SET LOCAL enable_bitmapscan = off; SET LOCAL jit = off".into(),
            Inspection => statements::postgres("set_inspect_limits"),
        }
    }
}

#[tokio::test]
async fn plans_made_on_new_tables_read_few_rows_of_large_ones() {
    check(None, &[Pool, Relay, Inspection]).await;
}

#[tokio::test]
async fn plans_made_on_small_analysed_tables_read_few_rows_of_large_ones() {
    check(Some(1_000), &[Pool, Relay, Inspection]).await;
}

/// Not those of the pool: a sequential scan of a table that is known to be empty costs nothing, whatever the SQL.
#[tokio::test]
async fn plans_made_on_empty_analysed_tables_read_few_rows_of_large_ones() {
    check(Some(0), &[Relay, Inspection]).await;
}

/// PostgreSQL keeps a plan from the sixth call on, unless plans for the actual arguments look cheaper.
#[tokio::test]
async fn statements_that_run_for_each_message_are_not_planned_at_each_call() {
    const HOT: &str = "admit_events find_in_inbox check_calls pin_lanes load_lanes end_flows claim_request find_requests \
        insert_responses store_response cancel_scheduled load_saga save_saga load_operations check_request_committed";
    let Some((_server, store)) = open_alone().await else { return };
    let fill = FILL.replace("{first}", "1").replace("{last}", &ROWS.to_string());
    for setup in ["SELECT".into(), format!("{fill}; ANALYZE")] {
        execute(&store, &setup).await;
        let mut session = store.pool().acquire().await.unwrap().detach();
        for hot in HOT.split(' ') {
            let (name, _, arguments) = STATEMENTS.iter().find(|(name, ..)| *name == hot).unwrap();
            let call = prepare(&mut session, name, arguments).await;
            session
                .execute(AssertSqlSafe(format!("BEGIN DEFERRABLE; {call}; ROLLBACK;").repeat(8)))
                .await
                .expect(&call);
        }
        let replanned = "SELECT name FROM pg_prepared_statements WHERE from_sql AND generic_plans = 0";
        assert_eq!(run(&mut session, replanned).await, "");
    }
}

/// Plans on tables that were analysed with so many rows, or never, and runs the plans on full ones.
async fn check(analysed: Option<i64>, planners: &[Planner]) {
    // autovacuum, or many schema changes by other tests, would discard the plans
    let Some((_server, store)) = open_alone().await else { return };
    let fill = |first: i64, last: i64| FILL.replace("{first}", &first.to_string()).replace("{last}", &last.to_string());
    if let Some(rows) = analysed {
        execute(&store, &format!("{}; ANALYZE", fill(1, rows))).await;
    }
    // not the connection that fills: a change of session_replication_role discards plans
    let mut session = store.pool().acquire().await.unwrap().detach();
    run(&mut session, "SET plan_cache_mode = force_generic_plan").await;
    let mut planned = Vec::new();
    for (name, planner, arguments) in STATEMENTS.iter().filter(|(_, planner, _)| planners.contains(planner)) {
        let call = prepare(&mut session, name, arguments).await;
        run(&mut session, &format!("BEGIN; {}", planner.settings())).await;
        let plan = run(&mut session, &format!("EXPLAIN {call}; COMMIT")).await;
        planned.push((name, call, plan));
    }
    execute(&store, &fill(analysed.unwrap_or(0) + 1, ROWS)).await;
    let mut growing = Vec::new();
    for (name, call, plan) in planned {
        assert_eq!(run(&mut session, &format!("EXPLAIN {call}")).await, plan, "{name} was planned anew");
        let read = rows_read(&mut session, &call).await;
        if read > MOST_READ {
            growing.push(format!("{name} read {read} rows:\n{plan}"));
        }
    }
    assert!(growing.is_empty(), "{}", growing.join("\n\n"));
}

/// Prepares a statement for the types of its arguments, and returns its EXECUTE.
async fn prepare(session: &mut PgConnection, name: &str, arguments: &[&str]) -> String {
    if arguments.is_empty() {
        run(session, &format!("PREPARE {name} AS {}", statement(name))).await;
        return format!("EXECUTE {name}");
    }
    let types = format!("SELECT concat_ws(', ', pg_typeof({}))", arguments.join("), pg_typeof("));
    let types = run(session, &types).await;
    run(session, &format!("PREPARE {name} ({types}) AS {}", statement(name))).await;
    format!("EXECUTE {name} ({})", arguments.join(", "))
}

/// The text of a statement. The relay's are put together as in `AnchoredStatements`.
fn statement(name: &str) -> String {
    let file = statements::postgres;
    let [server, seq, id] = match name {
        "read_outbox" => ["$6", "$7", "$8"],
        "save_cursor" => ["$8", "$9", "$10"],
        "load_outbox_state" => ["NULL", "$1", "$2"],
        _ => return file(name),
    };
    let parts = [
        ("{rows}", "read_gaps"),
        ("{tail}", "read_tail"),
        ("{anchor}", "check_anchor"),
        ("{kept}", "check_anchor_row"),
        ("{strays}", "check_strays"),
        ("{ends}", "read_published_ends"),
    ];
    let whole = parts.into_iter().fold(file(name), |text, (word, part)| text.replace(word, &file(part)));
    whole
        .replace("{server}", server)
        .replace("{seq}", seq)
        .replace("{id}", id)
        .replace("{high}", "r.high")
        .replace("{pruned}", "0")
}

async fn rows_read(session: &mut PgConnection, call: &str) -> i64 {
    // DEFERRABLE is the mark of malote's transactions, without which some statements do nothing
    let before: i64 = run(session, &format!("BEGIN DEFERRABLE; {ROWS_READ}")).await.parse().unwrap();
    session.execute(AssertSqlSafe(call.to_owned())).await.expect(call);
    let after: i64 = run(session, &format!("{ROWS_READ}; ROLLBACK")).await.parse().unwrap();
    after - before
}

/// Runs statements that return one column of text, or nothing, and returns the lines.
async fn run(session: &mut PgConnection, sql: &str) -> String {
    let rows = session.fetch_all(AssertSqlSafe(sql.to_owned())).await.expect(sql);
    rows.iter().map(|row| row.get::<String, _>(0)).collect::<Vec<_>>().join("\n")
}
