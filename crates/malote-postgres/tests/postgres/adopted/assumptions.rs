//! Each assumption about a table either holds, or the relay refuses to start and names the fix.

use super::rows;
use crate::common::{execute, scalar};
use malote_core::{ClaimSource, Class};
use malote_postgres::{Adoption, Layout, Mark, Postgres};
use malote_testkit::servers;

const COLUMNS: &str = "id int NOT NULL, aggregate_id text, event_type text DEFAULT 't', payload json,
    created_at timestamptz DEFAULT now(), published_at timestamptz, status varchar(9) DEFAULT 'NEW'";
const CANCEL: &str = "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'";
const NULL_INDEX: &str = "CREATE INDEX ON outbox (created_at) WHERE published_at IS NULL";
const SECURED: &str = "ALTER TABLE outbox ENABLE ROW LEVEL SECURITY";

/// A database as its owner, and as a role that is neither owner nor superuser.
struct Database {
    owner: Postgres,
    relay: Postgres,
    role: String,
}

impl Database {
    async fn new() -> Option<Self> {
        let url = servers::fresh_database("assumptions")?;
        let (owner, role) = (Postgres::connect(&url).await.unwrap(), servers::unique("relay").replace(['-', '.'], "_"));
        execute(&owner, &format!("CREATE ROLE {role}")).await;
        let relay = Postgres::connect(&format!("{url}?options=-crole%3D{role}")).await.unwrap();
        Some(Self { owner, relay, role })
    }

    /// Creates a table with two rows, on which the relay has all privileges, and then runs `change`.
    async fn reset(&self, change: &str) {
        let reset = format!(
            "DROP PUBLICATION IF EXISTS p; DROP SCHEMA public CASCADE; CREATE SCHEMA public;
             GRANT USAGE ON SCHEMA public TO RELAY; ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO RELAY;
             CREATE TABLE outbox ({COLUMNS}, UNIQUE (id)); INSERT INTO outbox (id) VALUES (1), (2); {change}"
        );
        execute(&self.owner, &reset.replace("RELAY", &self.role)).await;
    }

    async fn close(self) {
        self.relay.pool().close().await;
        execute(&self.owner, &format!("DROP OWNED BY {0} CASCADE; DROP ROLE {0}", self.role)).await;
    }
}

fn of(table: &str) -> Adoption {
    Adoption::of(Layout::published_at(table))
}

fn marked_by(mark: Mark) -> Adoption {
    Adoption::of(Layout { mark, ..Layout::published_at("outbox") })
}

fn status(pending: &str, published: &str) -> Adoption {
    marked_by(Mark::Time("status".into())).status([pending], published)
}

#[tokio::test]
async fn a_table_that_cannot_be_published_is_refused_with_the_fix() {
    let Some(db) = Database::new().await else { return };
    let usual = || of("outbox");
    let trigger = |body: &str, when: &str| {
        format!(
            "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN {body}; END$$;
             CREATE {when} ON outbox FOR EACH ROW EXECUTE FUNCTION f()"
        )
    };
    let undo = "UPDATE outbox SET published_at = NULL WHERE id = NEW.id AND published_at IS NOT NULL; RETURN NULL";
    let deferred = trigger("RAISE 'too late'", "CONSTRAINT TRIGGER t AFTER UPDATE")
        .replace("FOR EACH", "INITIALLY DEFERRED FOR EACH");
    let hidden_view = format!("{SECURED}; CREATE VIEW v WITH (security_invoker) AS TABLE outbox");
    let sentinel_row = format!("{NULL_INDEX}; UPDATE outbox SET published_at = '-infinity'");
    let sentinel_default =
        format!("{NULL_INDEX}; TRUNCATE outbox; ALTER TABLE outbox ALTER published_at SET DEFAULT 'epoch'");
    let sentinel_in_view = format!("{sentinel_row}; CREATE VIEW v AS TABLE outbox");
    let cases: Vec<(&str, Adoption, &str)> = vec![
        ("CREATE MATERIALIZED VIEW v AS TABLE outbox", of("v"), "materialized view"),
        ("CREATE VIEW v AS SELECT DISTINCT ON (id) * FROM outbox", of("v"), "cannot be locked and marked"),
        ("REVOKE USAGE ON SCHEMA public FROM RELAY", usual(), "GRANT USAGE ON SCHEMA public"),
        ("REVOKE UPDATE ON outbox FROM RELAY", usual(), "GRANT UPDATE (published_at) ON public.outbox"),
        ("REVOKE UPDATE, DELETE ON outbox FROM RELAY", marked_by(Mark::Delete), "GRANT UPDATE, DELETE ON"),
        (
            "REVOKE SELECT ON outbox FROM RELAY; GRANT SELECT (id, event_type, created_at, published_at) ON outbox TO RELAY",
            usual(),
            "GRANT SELECT (aggregate_id, payload) ON",
        ),
        (SECURED, usual(), "CREATE POLICY"),
        (
            "ALTER TABLE outbox ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON outbox FOR SELECT USING (true)",
            usual(),
            "BYPASSRLS",
        ),
        (
            "ALTER TABLE outbox ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON outbox USING (true);
             CREATE POLICY q ON outbox AS RESTRICTIVE USING (id = 1)",
            usual(),
            "restrictive",
        ),
        (&hidden_view, of("v"), "--force-row-security"),
        ("TRUNCATE outbox; CREATE PUBLICATION p FOR ALL TABLES", usual(), "REPLICA IDENTITY"),
        ("TRUNCATE outbox; CREATE PUBLICATION p FOR ALL TABLES", marked_by(Mark::Delete), "REPLICA IDENTITY"),
        ("CREATE RULE r AS ON UPDATE TO outbox DO INSTEAD NOTHING", usual(), "cancels the UPDATE"),
        ("CREATE RULE r AS ON DELETE TO outbox DO INSTEAD NOTHING", marked_by(Mark::Delete), "cancels the DELETE"),
        (
            "CREATE TABLE child (id int REFERENCES outbox (id)); INSERT INTO child VALUES (1), (2)",
            marked_by(Mark::Delete),
            "foreign key",
        ),
        (
            "ALTER TABLE outbox ADD done boolean GENERATED ALWAYS AS (status = 'SENT') STORED",
            marked_by(Mark::Time("done".into())),
            "generated",
        ),
        ("ALTER TABLE outbox ALTER published_at SET DEFAULT now()", usual(), "--force-default"),
        ("ALTER TABLE outbox ADD done boolean DEFAULT true", marked_by(Mark::Time("done".into())), "look published"),
        ("ALTER TABLE outbox ALTER status SET DEFAULT 'SENT'", status("NEW", "SENT"), "look published"),
        (&sentinel_row, usual(), "whose published_at is -infinity seem to be pending"),
        (&sentinel_default, usual(), "WHERE published_at IS NULL OR published_at < '1971"),
        (&sentinel_in_view, of("v"), "seem to be pending"),
        (
            "",
            marked_by(Mark::Time("status".into())),
            "--pending-value and --published-value to its status values (rows have NEW)",
        ),
        ("", status("new", "SENT"), "add --pending-value NEW"),
        ("", status("NEW", "NEW"), "none may be the --published-value"),
        ("TRUNCATE outbox", status("NEW", "DISPATCHED"), "its type is character varying(9)"),
        ("TRUNCATE outbox; ALTER TABLE outbox ADD CHECK (status IN ('NEW', 'DONE'))", status("NEW", "SENT"), "CHECK"),
        (
            "ALTER TABLE outbox ADD CHECK (status = 'NEW' OR published_at IS NOT NULL)",
            status("NEW", "SENT"),
            "outbox_check",
        ),
        (
            "CREATE TYPE s AS ENUM ('NEW'); ALTER TABLE outbox DROP status, ADD status s",
            status("NEW", "SENT"),
            "cannot hold the value SENT",
        ),
        ("ALTER TABLE outbox DROP CONSTRAINT outbox_id_key; UPDATE outbox SET id = 1", usual(), "--column id="),
        ("CREATE TABLE child () INHERITS (outbox); INSERT INTO child (id) VALUES (1)", usual(), "--column id="),
        ("ALTER TABLE outbox DROP created_at, ADD created_at json", usual(), "cannot be read"),
        ("UPDATE outbox SET event_type = 'Shop.Order+Placed'", usual(), "--route TYPE=TOPIC"),
        ("", usual().topic("a b"), "not a valid topic"),
        ("", usual().time_zone("+03"), "not a time zone"),
        ("", usual().time_column("status"), "must be a timestamp"),
        ("", usual().headers_column("id"), "--header NAME=id"),
        ("", usual().filter("no_such_column"), "--filter"),
    ];
    let cancelling = [
        (trigger("RETURN NULL", "TRIGGER t BEFORE UPDATE"), "cancels the UPDATE"),
        (trigger("RETURN OLD", "TRIGGER t BEFORE UPDATE"), "cancels the UPDATE"),
        (trigger(undo, "TRIGGER t AFTER UPDATE"), "cancels the UPDATE"),
        (trigger("RAISE 'append only'", "TRIGGER t BEFORE UPDATE"), "append only"),
        (deferred, "too late"),
    ];
    let cancelling: Vec<_> = cancelling.iter().map(|(change, expected)| (&**change, usual(), *expected)).collect();
    for (change, adoption, expected) in cases.into_iter().chain(cancelling) {
        db.reset(change).await;
        let error = adoption.open(&db.relay).await.err().unwrap_or_else(|| panic!("accepted: {change}, {expected}"));
        assert!(error.class == Class::Final && error.to_string().contains(expected), "{change}: {error}");
    }
    db.close().await;
}

#[tokio::test]
async fn tables_that_users_expect_to_work_do() {
    let Some(db) = Database::new().await else { return };
    let usual = || of("outbox");
    let partitioned = format!(
        "CREATE TABLE parted ({COLUMNS}, PRIMARY KEY (id, status)) PARTITION BY LIST (status);
         CREATE TABLE fresh PARTITION OF parted FOR VALUES IN ('NEW'); CREATE TABLE rest PARTITION OF parted DEFAULT;
         INSERT INTO parted TABLE outbox"
    );
    let moving = Adoption::of(Layout { mark: Mark::Time("status".into()), ..Layout::published_at("parted") });
    let odd = Layout { key: "Ключ \"x\"".into(), id: "ID".into(), ..Layout::published_at("Outbox-Events; --") };
    let own_rows = format!("{SECURED}; CREATE POLICY p ON outbox USING (id < 3); INSERT INTO outbox (id) VALUES (3)");
    let cases: Vec<(&str, Adoption)> = vec![
        ("", of("OUTBOX")),
        (r#"ALTER TABLE outbox RENAME aggregate_id TO "Ключ ""x"""; ALTER TABLE outbox RENAME TO "Outbox-Events; --""#, Adoption::of(odd)),
        ("CREATE VIEW v AS TABLE outbox", of("v")),
        (&partitioned, of("parted")),
        (&partitioned, moving.status(["NEW"], "SENT")),
        ("DELETE FROM outbox WHERE id = 2; CREATE TABLE child () INHERITS (outbox); INSERT INTO child (id) VALUES (2)", usual()),
        (
            "REVOKE ALL ON outbox FROM RELAY;
             GRANT SELECT (id, aggregate_id, event_type, payload, created_at, published_at), UPDATE (published_at) ON outbox TO RELAY",
            usual(),
        ),
        ("ALTER TABLE outbox ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON outbox TO RELAY USING (true)", usual()),
        (&own_rows, usual().force_row_security()),
        ("ALTER TABLE outbox ADD PRIMARY KEY (id); CREATE PUBLICATION p FOR ALL TABLES", usual()),
        ("ALTER TABLE outbox ALTER published_at SET DEFAULT now()", usual().force_default()),
        ("ALTER TABLE outbox DROP payload, ADD payload text GENERATED ALWAYS AS (id::text) STORED", usual()),
        ("INSERT INTO outbox (id, payload) VALUES (3, '{\"ID\": 1}')", usual().filter("payload #> '{ID}' IS NULL -- why")),
        (
            "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN DELETE FROM outbox WHERE id = NEW.id; RETURN NULL; END';
             CREATE TRIGGER archive AFTER UPDATE ON outbox FOR EACH ROW EXECUTE FUNCTION f()",
            usual(),
        ),
    ];
    for (change, adoption) in cases {
        db.reset(change).await;
        let source = adoption.open(&db.relay).await.unwrap_or_else(|error| panic!("{change}: {error}"));
        let (claimed, found) = source.claim(10, &[]).await.unwrap();
        assert_eq!(found.len(), 2, "{change}: the checks have marked nothing");
        source.mark(claimed, &[0, 1]).await.unwrap_or_else(|error| panic!("{change}: {error}"));
        assert!(rows(&source).await.is_empty(), "{change}");
    }
    db.close().await;
}

#[tokio::test]
async fn what_works_but_may_surprise_gets_a_warning() {
    let Some(db) = Database::new().await else { return };
    let usual = || of("outbox");
    let zone = "ALTER TABLE outbox ALTER created_at TYPE timestamp;
        DO $$BEGIN EXECUTE format('ALTER DATABASE %I SET timezone = ''Asia/Tokyo''', current_database()); END$$";
    for (change, adoption, expected) in [
        ("", usual(), None),
        ("ALTER TABLE outbox SET UNLOGGED", usual(), Some("SET LOGGED")),
        ("ALTER TABLE outbox DROP CONSTRAINT outbox_id_key", usual(), Some("no unique index")),
        ("ALTER TABLE outbox ALTER id DROP NOT NULL; INSERT INTO outbox (id) VALUES (NULL)", usual(), Some("NULL id")),
        ("UPDATE outbox SET status = 'RETRY'", status("NEW", "SENT"), Some("is RETRY are not published")),
        ("TRUNCATE outbox; ALTER TABLE outbox ALTER published_at SET NOT NULL", usual(), Some("is NOT NULL")),
        ("UPDATE outbox SET published_at = 'infinity'", usual(), Some("is infinity count as pending")),
        (zone, usual(), Some("--time-zone Asia/Tokyo")),
        (zone, usual().time_zone("UTC"), None),
    ] {
        db.reset(change).await;
        let warnings = adoption.preview(&db.relay).await.unwrap().warnings;
        assert_eq!(warnings.len(), expected.iter().len(), "{change}: {warnings:?}");
        assert!(expected.is_none_or(|expected| warnings[0].contains(expected)), "{change}: {warnings:?}");
    }
    db.close().await;
}

#[tokio::test]
async fn a_change_after_the_start_is_an_error_and_not_silence() {
    let Some(db) = Database::new().await else { return };
    db.reset("").await;
    let source = of("outbox").open(&db.relay).await.unwrap();
    execute(
        &db.owner,
        &format!("{CANCEL}; CREATE TRIGGER t BEFORE UPDATE ON outbox FOR EACH ROW EXECUTE FUNCTION f()"),
    )
    .await;
    let (claimed, _) = source.claim(10, &[]).await.unwrap();
    assert!(source.mark(claimed, &[0]).await.unwrap_err().to_string().contains("cancels the UPDATE"));
    execute(&db.owner, SECURED).await;
    assert!(source.claim(10, &[]).await.err().expect("an error").to_string().contains("row-level security"));
    db.close().await;
}

#[tokio::test]
async fn a_row_is_not_marked_because_another_has_its_id() {
    let Some(db) = Database::new().await else { return };
    db.reset("ALTER TABLE outbox DROP CONSTRAINT outbox_id_key").await;
    let source = of("outbox").open(&db.relay).await.unwrap();
    execute(&db.owner, "INSERT INTO outbox (id) VALUES (1)").await;
    let (claimed, _) = source.claim(1, &[]).await.unwrap();
    source.mark(claimed, &[0]).await.unwrap();
    assert_eq!(scalar::<i64>(&db.owner, "SELECT count(published_at) FROM outbox").await, 1);
    db.close().await;
}

#[tokio::test]
async fn a_sentinel_that_the_index_omits_is_reported_with_a_fix_that_works() {
    let Some(db) = Database::new().await else { return };
    // a view, because the statistics of a table arrive late
    db.reset(&format!("TRUNCATE outbox; {NULL_INDEX}; CREATE VIEW v AS TABLE outbox")).await;
    let source = of("v").open(&db.relay).await.unwrap();
    let warning = async || source.standing().await.unwrap().unwrap().warning;
    assert_eq!(warning().await, None);
    execute(&db.owner, "INSERT INTO outbox (id, published_at) VALUES (1, '0001-01-01')").await;
    let warning = warning().await.expect("a warning");
    let condition = warning.split_once(" WHERE ").unwrap().1.split_once(',').unwrap().0;
    execute(&db.owner, &format!("CREATE INDEX ON outbox (created_at) WHERE {condition}")).await;
    assert_eq!(rows(&of("v").open(&db.relay).await.unwrap()).await.len(), 1);
    db.close().await;
}

#[tokio::test]
async fn a_sentinel_at_the_end_of_a_large_table_is_found_and_counts_as_backlog() {
    let Some(db) = Database::new().await else { return };
    let published = "INSERT INTO outbox (id, published_at) SELECT n, now() FROM generate_series(1, 100500) AS n";
    db.reset(&format!("TRUNCATE outbox; {NULL_INDEX}; {published}; INSERT INTO outbox (id) VALUES (0)")).await;
    let source = of("outbox").open(&db.relay).await.unwrap();
    let (claimed, _) = source.claim(1, &[]).await.unwrap();
    source.mark(claimed, &[0]).await.unwrap();
    let sentinel = "INSERT INTO outbox (id, published_at) VALUES (-1, '0001-01-01'); SELECT pg_stat_force_next_flush()";
    execute(&db.owner, sentinel).await;
    let status = async || source.standing().await.unwrap().unwrap();
    let status =
        malote_testkit::wait::wait_until("the sentinel is found", status, |status| status.warning.is_some()).await;
    assert_eq!(status.pending, 1);
    assert!(of("outbox").open(&db.relay).await.is_err_and(|error| error.to_string().contains("seem to be pending")));
    db.close().await;
}

#[tokio::test]
async fn a_pending_row_without_a_usable_time_ages() {
    let Some(db) = Database::new().await else { return };
    for time in ["NULL", "now() + interval '2 hours'"] {
        let row = format!("INSERT INTO outbox (id, created_at) VALUES (1, {time})");
        db.reset(&format!("TRUNCATE outbox; ALTER TABLE outbox ALTER created_at DROP NOT NULL; {row}")).await;
        let source = of("outbox").open(&db.relay).await.unwrap();
        let age = async || source.standing().await.unwrap().unwrap().oldest_seconds;
        let (first, second) = (age().await, age().await);
        assert!(second > first, "{time}: {first:?}, then {second:?}");
        execute(&db.owner, "UPDATE outbox SET published_at = now()").await;
        assert_eq!(age().await, None);
    }
    db.close().await;
}
