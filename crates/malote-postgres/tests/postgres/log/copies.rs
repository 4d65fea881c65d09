//! Logs that were dumped, restored or replicated.

use super::{Fixture, TOPIC};
use malote_core::chain;
use malote_testkit::{conformance::transport::*, servers};
use std::process::Command;

impl Fixture {
    /// Dumps the database, and restores the dump over it.
    pub(super) fn dump_and_restore(&self, options: &[&str]) {
        let file = tempfile::NamedTempFile::new().unwrap();
        let restore = [options, &["--clean", "--if-exists", "--single-transaction"]].concat();
        for (program, arguments) in [("pg_dump", vec!["--format=custom", "--file"]), ("pg_restore", restore)] {
            let mut command = Command::new(servers::postgres_program(program).unwrap());
            let output = command.args(["--dbname", &self.url]).args(arguments).arg(file.path()).output().unwrap();
            assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn migrating_a_schema_only_copy_says_what_to_do() {
    let Some(fixture) = Fixture::new().await else { return };
    fixture.dump_and_restore(&["--schema-only"]);
    let error = fixture.log.migrate().await.unwrap_err();
    assert!(!error.transient && chain(&error).contains("schema-only dump"), "{error}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_log_works_after_a_move_that_omits_its_sequences() {
    let Some(fixture) = Fixture::new().await else { return };
    // the index stands for the new server
    let moved = "SELECT setval(oid, 1, false) FROM pg_class WHERE relkind = 'S'; REINDEX TABLE log.topic";
    for round in 0..3 {
        let mut member = join(&fixture.log, "g", &[TOPIC, &format!("topic{round}")]).await;
        fixture.publish(round..round + 1).await;
        fixture.drain("g", member.as_mut(), 1).await;
        member.close().await;
        fixture.execute(moved).await;
        join(&fixture.log, &format!("group{round}"), &[TOPIC]).await.close().await;
        fixture.execute(moved).await;
    }
}
