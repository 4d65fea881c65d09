//! The rights of `malote grants viewer`: they are enough, and none is too many.

use crate::common::{saga::Orders, *};
use malote::postgres::Postgres;
use malote_testkit::servers::unique;

/// Something of everything.
const ROWS: &str = "
    INSERT INTO malote.outbox (type, payload) VALUES ('thing.v1', '{}');
    INSERT INTO malote.dead (by, what, topic, reason, attempts, header_names, header_values)
        VALUES ('consumer ledger', 'x', 't', 'why', 1, '{}', '{}');
    INSERT INTO malote.saga (id, definition, version, status, heading, on_request, state, legs, entries, revision, steps)
        VALUES ('5a110000-0000-7000-8000-000000000001', 'purchase', 1, 'running', 'do', false, '{}', '[]', 0, 1, '[]');
    INSERT INTO malote.saga_act (saga, deed, actor, reason)
        VALUES ('5a110000-0000-7000-8000-000000000001', '\"compensate\"', 'ana', 'why');
    INSERT INTO malote.finding VALUES ('doctor_fault', 'slots', 'a slot is lost', now(), NULL);
    REVOKE EXECUTE ON FUNCTION malote.clock() FROM PUBLIC";

const LOOKS: [&str; 12] = [
    "status",
    "show 5a11",
    "outbox",
    "parked",
    "dead list",
    "dead show 1 --payload",
    "saga list",
    "saga show 5a11",
    "saga describe purchase",
    "relay",
    "scheduled",
    "audit",
];

/// The statements without comments and quotes, except the one that only `check` and `reconcile` need.
fn granted(cli: &Cli, role: &str) -> Vec<String> {
    let script = cli.text(&format!("grants viewer {role}")).replace('"', "");
    let lines = script.lines().filter(|line| !line.starts_with("--") && !line.contains("saga_document"));
    String::from_iter(lines).split_terminator(';').map(str::to_owned).collect()
}

/// What a statement gives, each by itself: `SELECT ON malote.outbox`.
fn rights(statement: &str) -> Vec<String> {
    let Some((right, objects)) = statement.strip_prefix("GRANT ").and_then(|grant| grant.split_once(" ON ")) else {
        return Vec::new();
    };
    let (objects, _) = objects.split_once(" TO ").or_else(|| objects.split_once("TO ")).expect("to whom");
    let (kind, names) = match objects.split_once(' ') {
        Some((kind @ ("SCHEMA" | "SEQUENCE" | "FUNCTION"), name)) => (kind, name),
        _ => ("", objects),
    };
    names.split(',').map(|name| format!("{right} ON {kind} {}", name.trim())).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_rights_of_a_role_that_may_only_look_are_enough_and_not_too_many() {
    let Some((cli, Orders { store, running, .. })) = set_up::<Orders<Postgres>>().await else { return };
    let role = unique("viewer");
    let run = async |statement: String| store.run(&statement).await;
    // its definition is told by a process
    cli.until("status", |found| rows(&found[0]["saga_versions"]) == 1).await;
    running.stop().await;
    run(ROWS.into()).await;
    run(format!("CREATE ROLE {role} LOGIN PASSWORD 'viewer'")).await;
    let statements = granted(&cli, &role);
    for statement in &statements {
        run(statement.clone()).await;
    }
    let (scheme, rest) = cli.store().split_once("://").expect("a URL");
    let viewer =
        cli.env("MALOTE_STORE", format!("{scheme}://{role}:viewer@{}", rest.rsplit_once('@').expect("a user").1));
    for look in LOOKS {
        viewer.ends(0, look);
    }
    viewer.prints(0, "status", &["a slot is lost"]);
    viewer.complains(2, "dead discard --all --reason x --yes", &["permission denied"]);

    let rights: Vec<_> = statements.iter().flat_map(|statement| rights(statement)).collect();
    assert_eq!(rights.len(), 23, "{rights:?}");
    // without these, `status` works and reports what it could not read
    let optional =
        ["setting", "release", "flow", "stuck_flow", "incident", "pause"].map(|table| format!("malote.{table}"));
    for right in rights {
        run(format!("REVOKE {right} FROM {role}")).await;
        if let Some(table) = optional.iter().find(|name| right.ends_with(*name)) {
            let denied = format!(" {}\n", table.trim_start_matches("malote."));
            viewer.prints(0, "status", &["\nUNKNOWN ", "could not be read", &denied]);
        } else {
            let fails = |look: &&str| viewer.output(look).status.code() == Some(2);
            assert!(LOOKS.iter().any(fails), "nothing needs {right}");
        }
        run(format!("GRANT {right} TO {role}")).await;
    }
    run(format!("REVOKE SELECT ON {} FROM {role}", optional.join(", "))).await;
    for look in LOOKS {
        viewer.ends(0, look);
    }
    viewer.complains(2, "status --check --max-age 1h --max-dead 1", &["incidents could not be read"]);

    run(format!("REVOKE SELECT ON malote.dead FROM {role}")).await;
    let pool = sqlx::PgPool::connect(viewer.store()).await.expect("connected");
    let findings = sqlx::query("TABLE malote.visible_finding").fetch_all(&pool).await.expect("read");
    assert!(findings.is_empty(), "a role that cannot read errors sees findings");
}
