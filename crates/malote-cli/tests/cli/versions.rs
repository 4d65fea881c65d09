//! Tables of another version than the command's.

use crate::common::*;
use malote::{postgres::Postgres, sqlite::Sqlite};

on_each_store!(tables_that_are_old_or_not_there_are_told_before_anything_is_asked, newer_tables_are_looked_at_and_told);

/// What needs tables of the command's version.
const COMMANDS: [&str; 12] = [
    "status",
    "outbox",
    "parked",
    "dead list",
    "dead show 1",
    "saga list",
    "saga show 5a11",
    "saga describe purchase",
    "audit",
    "dead redrive --all --reason x --yes",
    "retry --all --reason x --yes",
    "saga abandon 5a11 --reason x --yes",
];

/// A store whose tables can be made what they are not.
trait Versions: TestStore {
    /// How the tables of version 2 were made.
    const SECOND: &[&str];
    /// The version is what it is not yet, and something is not there any more.
    const LATER: &str;
}

impl Versions for Sqlite {
    const SECOND: &[&str] = &[
        include_str!("../../../malote-sqlite/sql/schema/migrations.sql"),
        include_str!("../../../malote-sqlite/sql/migrations/0001_first.sql"),
        include_str!("../../../malote-sqlite/sql/migrations/0002_waiting.sql"),
        "INSERT INTO malote_migration (number, name) VALUES (1, 'first'), (2, 'waiting')",
    ];
    const LATER: &str = "INSERT INTO malote_migration (number, name) VALUES (99, 'later'); \
                         ALTER TABLE malote_dead RENAME TO malote_letter";
}

impl Versions for Postgres {
    const SECOND: &[&str] = &[
        "CREATE SCHEMA malote; CREATE TABLE malote.migration \
         (version integer PRIMARY KEY, name text NOT NULL, applied_at timestamptz NOT NULL DEFAULT clock_timestamp())",
        include_str!("../../../malote-postgres/sql/migrations/0001_first.sql"),
        include_str!("../../../malote-postgres/sql/migrations/0002_waiting.sql"),
        "INSERT INTO malote.migration (version, name) VALUES (1, 'first'), (2, 'waiting')",
    ];
    const LATER: &str = "INSERT INTO malote.migration (version, name) VALUES (99, 'later'); \
                         ALTER TABLE malote.dead RENAME TO letter";
}

async fn tables_that_are_old_or_not_there_are_told_before_anything_is_asked<S: Versions>(
    cli: Cli,
    Empty(store): Empty<S>,
) {
    for arguments in COMMANDS {
        cli.complains(2, arguments, &["no malote tables; run `malote migrate`"]);
    }
    for step in S::SECOND {
        store.run(step).await;
    }
    let knows = store.tables().await.expect("asked").1;
    for arguments in COMMANDS {
        let (out, err) = cli.ends(2, arguments);
        let told = format!("its schema version is 2, but this malote requires {knows}; run `malote migrate`");
        assert!(err.contains(&told) && err.lines().count() == 1, "{arguments:?}: {out}{err}");
    }
    // what is wrong is the doctor's to say, whatever the version
    assert!(cli.ends(1, "doctor").0.contains("`malote migrate`"));
    cli.ends(0, "migrate");
    cli.ends(0, "status");
}

async fn newer_tables_are_looked_at_and_told<S: Versions>(cli: Cli, Ledger { store, .. }: Ledger<S>) {
    store.run(S::LATER).await;
    let told =
        format!("its schema version is 99, but this malote supports up to {}", store.tables().await.expect("asked").1);
    // what is as it was still answers
    cli.ends(0, "outbox");
    for look in ["status", "dead list", "dead show 1", "dead redrive --all --dry-run"] {
        cli.complains(2, look, &[&told]);
    }
}
