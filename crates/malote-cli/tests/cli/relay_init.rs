//! `malote relay init`: its output, saved as `malote.toml`, publishes the table as the preview has shown.

use crate::common::{relay::*, *};
use malote::sqlite::Embedded;
use malote_testkit::{servers, wait::wait_until};
use sqlx::{AssertSqlSafe, PgPool, postgres::PgConnectOptions};

struct Case {
    table: &'static str,
    /// Creates the table with one pending row, whose payload is `{"n": 1}`.
    create: &'static str,
    topic: &'static str,
    /// Parts of the output.
    shows: &'static [&'static str],
    /// A query that is true once the row is published.
    is_marked: &'static str,
}

const CASES: [Case; 12] = [
    // nothing but the event, and names without quotes
    Case {
        table: "OutboxMessages",
        create: r#"CREATE TABLE OutboxMessages (Id uuid PRIMARY KEY, Type text, Payload text, OccurredAt timestamp);
            INSERT INTO OutboxMessages (Id, Type, Payload, OccurredAt)
            VALUES (gen_random_uuid(), 'OrderCreated', '{"n": 1}', CURRENT_TIMESTAMP)"#,
        topic: "OrderCreated",
        shows: &["delete = true", "DELETED", "no key column"],
        is_marked: "SELECT count(*) = 0 FROM OutboxMessages",
    },
    // Entity Framework Core
    Case {
        table: "ef.OutboxMessages",
        create: r#"CREATE SCHEMA ef; CREATE TABLE ef."OutboxMessages" ("Id" uuid PRIMARY KEY, "Type" text, "Content" jsonb,
                "OccurredOnUtc" timestamptz, "ProcessedOnUtc" timestamptz, "Error" text);
            INSERT INTO ef."OutboxMessages" VALUES (gen_random_uuid(), 'Shop.Placed, Shop, Version=1.0', '{"n": 1}', now())"#,
        topic: "events",
        shows: &["ce_type: Shop.Placed, Shop, Version=1.0", "--route", r#"WHERE "ProcessedOnUtc" IS NULL"#],
        is_marked: r#"SELECT "ProcessedOnUtc" IS NOT NULL FROM ef."OutboxMessages""#,
    },
    // Debezium
    Case {
        table: "outboxevent",
        create: r#"CREATE TABLE outboxevent (id uuid PRIMARY KEY, aggregatetype varchar(255), aggregateid varchar(255),
                type varchar(255), timestamp timestamp, payload varchar(8000), tracingspancontext varchar(256));
            INSERT INTO outboxevent VALUES (gen_random_uuid(), 'order', 'o1', 'Placed', now(), '{"n": 1}', 'traceparent=00-a-b-01')"#,
        topic: "outbox.event.order",
        shows: &["layout = \"debezium\"", "key     o1", "traceparent: 00-a-b-01"],
        is_marked: "SELECT count(*) = 0 FROM outboxevent",
    },
    // Spring Modulith, where the status PUBLISHED means pending
    Case {
        table: "event_publication",
        create: r#"CREATE TABLE event_publication (id uuid PRIMARY KEY, listener_id text, event_type text, serialized_event text,
                publication_date timestamptz, completion_date timestamptz, status text DEFAULT 'PUBLISHED');
            INSERT INTO event_publication VALUES (gen_random_uuid(), 'a.B.on(c.D)', 'com.shop.Placed', '{"n": 1}', now())"#,
        topic: "com.shop.Placed",
        shows: &["filter = \"listener_id = 'a.B.on(c.D)'\"", "does not read or update status"],
        is_marked: "SELECT completion_date IS NOT NULL FROM event_publication",
    },
    // CAP
    Case {
        table: "cap.published",
        create: r#"CREATE SCHEMA cap; CREATE TABLE cap.published ("Id" bigint PRIMARY KEY, "Version" varchar(20), "Name" varchar(200),
                "Content" text, "Retries" int, "Added" timestamp, "ExpiresAt" timestamp, "StatusName" varchar(50) NOT NULL);
            INSERT INTO cap.published VALUES (7, 'v1', 'order.paid', '{"n": 1}', 0, now(), NULL, 'Scheduled')"#,
        topic: "order.paid",
        shows: &["pending_values = [\"Scheduled\"]"],
        is_marked: r#"SELECT "StatusName" = 'Succeeded' FROM cap.published"#,
    },
    // MassTransit
    Case {
        table: "OutboxMessage",
        create: r#"CREATE TABLE "OutboxMessage" ("SequenceNumber" bigserial PRIMARY KEY, "MessageId" uuid, "SentTime" timestamptz,
                "ContentType" text, "MessageType" text, "Body" text, "Headers" text, "EnqueueTime" timestamptz);
            INSERT INTO "OutboxMessage" VALUES (DEFAULT, gen_random_uuid(), now(), 'application/vnd.masstransit+json',
                'urn:message:Shop:Placed', '{"n": 1}', '{"Tenant": "north"}')"#,
        topic: "events",
        shows: &["Tenant: north", "content-type: application/vnd.masstransit+json", "<= now()"],
        is_marked: r#"SELECT count(*) = 0 FROM "OutboxMessage""#,
    },
    // Rails, or Django with integer choices
    Case {
        table: "outbox_events",
        create: r#"CREATE TABLE outbox_events (id bigserial PRIMARY KEY, event_name varchar, aggregate_id bigint, payload jsonb,
                status integer NOT NULL DEFAULT 0, published_at timestamp(6), created_at timestamp(6) NOT NULL);
            INSERT INTO outbox_events VALUES (DEFAULT, 'user.created', 5, '{"n": 1}', 0, NULL, '2026-01-09 12:00')"#,
        topic: "user.created",
        shows: &["published_value is a guess", "ce_time: 2026-01-09T12:00:00"],
        is_marked: "SELECT status = 1 AND published_at IS NOT NULL FROM outbox_events",
    },
    // a number as the flag
    Case {
        table: "message",
        create: r#"CREATE TABLE message (id int PRIMARY KEY, destination text, payload text, published smallint DEFAULT 0);
            INSERT INTO message VALUES (1, 'mails', '{"n": 0}', 1), (2, 'mails', '{"n": 1}', 0)"#,
        topic: "mails",
        shows: &["published = \"published\""],
        is_marked: "SELECT count(*) = 2 FROM message WHERE published = 1",
    },
    // Entity Framework Core, with a DateTime that is not nullable
    Case {
        table: "min_value",
        create: r#"CREATE TABLE min_value (id int PRIMARY KEY, type text, payload json, created_at timestamptz,
                processed_on timestamptz NOT NULL);
            INSERT INTO min_value VALUES (1, 'a', '{"n": 0}', now(), now()), (2, 'a', '{"n": 1}', now(), '-infinity')"#,
        topic: "a",
        shows: &["whose processed_on is -infinity count as pending", "WHERE processed_on < '1971-01-01 UTC'"],
        is_marked: "SELECT bool_and(processed_on > '2000-01-01') FROM min_value",
    },
    // GORM, with Go's zero time
    Case {
        table: "zero_time",
        create: r#"CREATE TABLE zero_time (id int PRIMARY KEY, type text, payload json, sent_at timestamptz);
            INSERT INTO zero_time VALUES (1, 'a', '{"n": 0}', now()), (2, 'a', '{"n": 1}', '0001-01-01')"#,
        topic: "a",
        shows: &["whose sent_at is 0001-01-01"],
        is_marked: "SELECT bool_and(sent_at > '2000-01-01') FROM zero_time",
    },
    // Watermill, which has no type
    Case {
        table: "watermill_orders",
        create: r#"CREATE TABLE watermill_orders ("offset" bigserial, uuid varchar(36) UNIQUE, payload json, metadata json);
            INSERT INTO watermill_orders (uuid, payload) VALUES (gen_random_uuid(), '{"n": 1}')"#,
        topic: "watermill_orders",
        shows: &["type = \"watermill_orders\"", "ce_type: watermill_orders"],
        is_marked: "SELECT count(*) = 0 FROM watermill_orders",
    },
    // Prisma
    Case {
        table: "Outbox",
        create: r#"CREATE TYPE "Status" AS ENUM ('PENDING', 'SENT', 'FAILED');
            CREATE TABLE "Outbox" (id text PRIMARY KEY, topic text, payload jsonb, "aggregateId" text,
                status "Status" NOT NULL DEFAULT 'PENDING', "availableAt" timestamp(3), "sentAt" timestamp(3),
                "createdAt" timestamp(3) NOT NULL DEFAULT CURRENT_TIMESTAMP);
            INSERT INTO "Outbox" (id, topic, payload) VALUES ('ckx1', 'signups', '{"n": 1}')"#,
        topic: "signups",
        shows: &["published_value = \"SENT\""],
        is_marked: r#"SELECT status = 'SENT' AND "sentAt" IS NOT NULL FROM "Outbox""#,
    },
];

async fn holds(db: &PgPool, query: &str) -> bool {
    sqlx::query_scalar(AssertSqlSafe(query.to_owned())).fetch_one(db).await.expect("asked")
}

#[tokio::test(flavor = "multi_thread")]
async fn the_proposal_publishes_the_usual_tables() {
    let Some(url) = servers::fresh_database("shop") else { return };
    for (n, case) in CASES.iter().enumerate() {
        let (db, cli) = (connect(&url, case.create).await, Cli::new(&[]).env("DATABASE_URL", &url));
        let proposal = cli.text(&format!("relay init --store {url} --table {}", case.table));
        for part in case.shows.iter().copied().chain([&*format!("topic   {}\n", case.topic), r#"value   {"n": 1}"#]) {
            assert!(proposal.contains(part), "{part} in {proposal}");
        }
        assert!(!holds(&db, case.is_marked).await, "{} is unchanged", case.table);
        // the file and the command take turns
        let relay = if n % 2 == 0 {
            cli.write("malote.toml", &proposal);
            Relay::start(&cli, "--transport embedded:log.db")
        } else {
            let options = proposal.split_once("\"$KAFKA\"").expect("a command").1.lines().next().expect("options");
            Relay::start(&cli, &format!("--store {url} --transport embedded:log.db {options}"))
        };
        relay.logs("publishes the rows of");
        wait_until(&format!("{} is published", case.table), || holds(&db, case.is_marked), |marked| *marked).await;
        relay.stop();
        let reader = Embedded::open(cli.path("log.db")).await.expect("opened");
        assert_eq!(events(&reader, &[case.topic.to_owned()], 1).await[0].payload, r#"{"n": 1}"#);
        db.close().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_cannot_be_proposed_names_the_option() {
    let Some(url) = servers::fresh_database("shop") else { return };
    let tables = "CREATE TABLE a (id int PRIMARY KEY, type text, stuff json);
        CREATE TABLE b (id int PRIMARY KEY, type text, payload json, status text); INSERT INTO b VALUES (1, 't', '1', 'X');
        CREATE TABLE c (id int PRIMARY KEY, event_type text, serialized_event text, listener_id text);
        INSERT INTO c VALUES (1, 't', '1', 'one'), (2, 't', '1', 'two');
        CREATE TABLE e (id int PRIMARY KEY, type text, payload json, acked bigint, done boolean, phase text);
        CREATE TABLE f (id int PRIMARY KEY, type text, payload json, status int);
        INSERT INTO f VALUES (1, 't', '1', 2), (2, 't', '1', 1);
        CREATE SCHEMA other; CREATE TABLE other.d ()";
    connect(&url, tables).await;
    let cli = Cli::new(&[]).env("MALOTE_STORE", &url);
    for (arguments, expected) in [
        ("", "--table"),
        ("--table a", "--column payload=COLUMN"),
        ("--table b", "(it has X): set --pending-value"),
        ("--table f", "(it has 1, 2): set --pending-value"),
        ("--table c", "(found: one, two)"),
        ("--table e", "--column published=COLUMN: acked, done, phase"),
        ("--table d", "there is no table d, but other.d"),
    ] {
        cli.rejects(&format!("relay init {arguments}"), expected);
    }
    cli.prints(0, "relay init --table a --column payload=stuff", &["payload = \"stuff\"", "The table is empty"]);
    cli.prints(0, "relay init --table b --pending-value X --published-value Y", &["The first record"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_url_names_the_schema_of_the_table() {
    let Some(url) = servers::fresh_database("shop") else { return };
    connect(&url, &format!("{TABLE}; CREATE SCHEMA shop; CREATE TABLE shop.outbox (LIKE outbox INCLUDING ALL)")).await;
    let cli = Cli::new(&[]);
    cli.text(&format!("migrate --store {url}"));
    for (query, schema) in [
        ("", "public"),
        ("?schema=shop", "shop"),
        ("?currentSchema=none,shop", "shop"),
        ("?options=-csearch_path%3Dshop", "shop"),
        ("?options=-csearch_path%3Dmalote", "public"),
    ] {
        let expected = format!("table = \"{schema}.outbox\"");
        cli.prints(0, &format!("relay init --table outbox --store {url}{query}"), &[&expected]);
    }
    let options: PgConnectOptions = url.parse().expect("a URL");
    let (host, port, user) = (options.get_host(), options.get_port(), options.get_username());
    let database = options.get_database().expect("named");
    let dotnet = format!("Host={host};Port={port};Username={user};Database={database};Search Path=none,shop");
    cli.env("MALOTE_STORE", dotnet).prints(0, "relay init --table outbox", &["table = \"shop.outbox\""]);
}

#[tokio::test(flavor = "multi_thread")]
async fn routes_and_numeric_statuses_may_stand_in_the_file() {
    let Some(url) = servers::fresh_database("shop") else { return };
    let table = "CREATE TABLE outbox (id serial PRIMARY KEY, event_type text, payload json, state int);
        INSERT INTO outbox VALUES (1, 'Shop.Order+Placed', '{}', 0), (2, 'Other$Type', '{}', 3)";
    connect(&url, table).await;
    let file = "[services.shop]
        store = '${DATABASE}'
        [services.shop.relay]
        table = 'outbox'
        columns = { published = 'state' }
        pending_values = [0, 3]
        published_value = 1
        topic = 'rest'
        routes = { 'Shop.Order*' = 'orders' }";
    let cli = Cli::new(&[("malote.toml", file)]).env("DATABASE", &url);
    let relay = Relay::start(&cli, "--transport embedded:log.db");
    relay.logs("publishes the rows of");
    let reader = Embedded::open(cli.path("log.db")).await.expect("opened");
    let mut found = events(&reader, &["orders".to_owned(), "rest".to_owned()], 2).await;
    found.sort_by_key(|event| event.key.clone());
    assert_eq!(found.iter().map(|event| &*event.topic).collect::<Vec<_>>(), ["orders", "rest"]);
    assert!(relay.stop().contains("--column key=COLUMN"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sentinel_is_named_even_if_the_table_is_empty() {
    let Some(url) = servers::fresh_database("shop") else { return };
    let table =
        "CREATE TABLE a (id int PRIMARY KEY, type text, payload json, sent_at timestamp NOT NULL DEFAULT 'epoch')";
    connect(&url, table).await;
    let expected = ["published = \"sent_at\"", "whose sent_at is 1970-01-01 00:00:00 count as pending"];
    Cli::new(&[]).prints(0, &format!("relay init --store {url} --table a"), &expected);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_named_mark_of_unix_times_is_not_taken_for_a_status() {
    let Some(url) = servers::fresh_database("shop") else { return };
    let table = "CREATE TABLE a (id int PRIMARY KEY, type text, payload json, acked int8);
        INSERT INTO a VALUES (1, 'sent', '{}', 1798364000001), (2, 'waits', '{}', NULL)";
    connect(&url, table).await;
    let proposal = Cli::new(&[]).text(&format!("relay init --store {url} --table a --column published=acked"));
    assert!(proposal.contains("waits") && !proposal.contains("pending_values"), "{proposal}");
}

#[tokio::test(flavor = "multi_thread")]
async fn columns_that_are_not_sent_are_listed() {
    let Some(url) = servers::fresh_database("shop") else { return };
    let table =
        "CREATE TABLE a (id int PRIMARY KEY, type text, payload json, sent_at timestamptz, available_at timestamptz,
        segment text, headerbag text, abandoned_at timestamptz)";
    connect(&url, table).await;
    let cli = Cli::new(&[]).env("MALOTE_STORE", &url);
    let expected =
        ["not sent: segment, headerbag, abandoned_at.", "--column headers=headerbag", "abandoned_at may hold a state"];
    cli.prints(0, "relay init --table a", &expected);
    let all =
        "--column key=segment --column headers=headerbag --header due=available_at --filter 'abandoned_at IS NULL'";
    let proposal = cli.text(&format!("relay init --table a {all}"));
    assert!(!proposal.contains("not sent") && !proposal.contains("may hold"), "{proposal}");
}
