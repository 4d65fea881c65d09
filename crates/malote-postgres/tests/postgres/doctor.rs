//! The doctor's findings about what "Running in production" asks for.

use crate::{
    common::{execute, migrated, open_alone},
    managed::enable_tls,
};
use malote_core::inspect::{
    Finding, Inspect,
    Severity::{self, Fault, Fine, Warning},
};
use malote_postgres::{Grants, Postgres};
use malote_testkit::{servers, wait::STALL_LIMIT};

/// What departs from the healthy setup.
#[derive(Debug)]
enum Cause {
    /// Parameters of the URL; `@` is the folder of the certificates.
    Url(&'static str),
    /// Statements that the owner runs after the service has connected.
    Sql(&'static str),
}
use Cause::{Sql, Url};

/// The cause, then the finding's severity, its subject and a part of its text.
#[rustfmt::skip]
const CASES: &[(Cause, Severity, &str, &str)] = &[
    (Sql("REVOKE USAGE ON SCHEMA malote FROM malote_service"), Fault, "rights", "USAGE on the schema"),
    (Sql("REVOKE DELETE ON malote.inbox_rest FROM malote_service"), Fault, "rights", "privileges on inbox_rest:"),
    (Sql("REVOKE ALL ON ALL SEQUENCES IN SCHEMA malote FROM malote_service"), Fault, "rights", "and SELECT ON ALL SEQUENCES"),
    (Sql("REVOKE ALL ON FUNCTION malote.drop_partition FROM PUBLIC, malote_service"), Fault, "rights", "and EXECUTE ON ALL FUNCTIONS"),
    (Sql("REVOKE pg_read_all_stats FROM malote_service"), Warning, "rights", "GRANT pg_read_all_stats"),
    (Sql("REVOKE TEMPORARY ON DATABASE postgres FROM PUBLIC"), Warning, "space", "TEMPORARY privilege"),
    (Sql("ALTER ROLE malote_service NOLOGIN"), Fault, "relay", "not permitted to log in"),
    (Sql("CREATE PUBLICATION warehouse FOR ALL TABLES"), Fine, "publications", "none"),
    (Sql("ALTER TABLE malote.outbox_rest RESET (vacuum_truncate)"), Warning, "partitions", "finish_upgrade()"),
    (Url("host=db.invalid&hostaddr=127.0.0.1"), Warning, "tls", "encryption is not enforced"),
    (Url("host=db.invalid&hostaddr=127.0.0.1&sslmode=require"), Warning, "tls", "certificate is not verified"),
    (Url("host=db.invalid&hostaddr=127.0.0.1&sslmode=verify-ca&sslrootcert=@/right.crt"), Warning, "tls", "host name is not verified"),
    (Url("host=localhost&hostaddr=127.0.0.1&sslmode=verify-full&sslrootcert=@/right.crt"), Fine, "tls", "host name are verified"),
    (Url("sslmode=verify-ca&sslrootcert=@/right.crt"), Warning, "url", "any public certificate is accepted"),
    (Url("sslmode=verify-ca&sslrootcert=@/right.crt&channel_binding=require"), Warning, "url", "channel_binding"),
    // no pooler is there, so only the URL can have said it
    (Url("pooler=transaction"), Fine, "pooler", "transaction mode"),
    (Url("options=-csynchronous_commit%3Doff"), Fault, "durability", "synchronous_commit is off"),
    (Url("options=-cdefault_transaction_isolation%3Dserializable"), Fine, "isolation", "serializable by default"),
];

/// With the documented grants, this undoes every cause.
const REPAIR: &str = "ALTER ROLE malote_service LOGIN; GRANT pg_read_all_stats TO malote_service;
    GRANT TEMPORARY ON DATABASE postgres TO PUBLIC;
    DROP PUBLICATION IF EXISTS warehouse; ALTER TABLE malote.outbox_rest SET (vacuum_truncate = off)";

/// With one connection, which is open before a cause takes effect.
async fn connect(url: &str) -> Postgres {
    Postgres::builder(url).connections(1).acquire_timeout(STALL_LIMIT).connect().await.unwrap()
}

fn has(findings: &[Finding], grade: Severity, what: &str, says: &str) -> bool {
    findings.iter().any(|finding| finding.grade == grade && finding.what == what && finding.says.contains(says))
}

#[tokio::test]
async fn each_cause_has_its_finding_and_a_healthy_setup_has_none() {
    let Some(server) = servers::Postgres::builder().fsync(true).start_or_skip() else { return };
    let certificates = enable_tls(&server).await;
    let owner = migrated(Postgres::builder(server.url("postgres"))).await;
    let grants = Grants::SERVICE.sql("malote_service", None).unwrap();
    execute(&owner, &format!("CREATE ROLE malote_service; {grants} {REPAIR}")).await;
    let url = server.url("postgres").replace("postgres@", "malote_service@");
    let (healthy, mut missed) = (connect(&url).await, Vec::new());
    for case @ (cause, grade, what, says) in CASES {
        let findings = healthy.doctor().await.unwrap();
        assert!(findings.iter().all(|finding| finding.grade == Fine), "before {cause:?}: {findings:#?}");
        let store = match cause {
            Url(query) => connect(&format!("{url}?{}", query.replace('@', &certificates))).await,
            Sql(statements) => {
                let store = connect(&url).await;
                execute(&owner, statements).await;
                store
            }
        };
        let findings = store.doctor().await.unwrap();
        if !has(&findings, *grade, what, says) {
            missed.push(format!("{case:?}: {:?}", findings.iter().find(|finding| finding.what == *what)));
        }
        execute(&owner, &format!("{grants} {REPAIR}")).await;
    }
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

#[tokio::test]
async fn without_fsync_only_a_service_with_its_own_storage_is_no_fault() {
    let Some((server, owner)) = open_alone().await else { return };
    for (mark, grade, says) in [
        ("", Fault, "a power cut can destroy"),
        ("CREATE FUNCTION aurora_version() RETURNS text RETURN '15'", Warning, "as usual on Aurora"),
        ("ALTER DATABASE postgres SET neon.timeline_id = 'a1'", Warning, "as usual on Neon"),
        ("ALTER DATABASE postgres SET synchronous_commit = off", Fault, "synchronous_commit is off"),
    ] {
        execute(&owner, mark).await;
        let findings = connect(&server.url("postgres")).await.doctor().await.unwrap();
        assert!(has(&findings, grade, "durability", says), "{mark}: {findings:#?}");
    }
}
