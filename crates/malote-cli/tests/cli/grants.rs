//! The arguments of `malote grants`. The tests of `malote-postgres` use the roles.

use crate::common::*;

#[test]
fn names_are_quoted_and_ambiguous_ones_are_refused() {
    let cli = Cli::new(&[]);
    cli.prints(0, "grants log shop", &[r#"GRANT USAGE ON SCHEMA "malote_log" TO "shop";"#]);
    let output = cli.command("grants application --schema Shop").arg(r#"malote.a"b@c"#).output().expect("starts");
    let script = String::from_utf8_lossy(&output.stdout);
    assert!(script.contains(r#"GRANT INSERT ON "Shop".outbox TO "malote.a""b@c";"#), "{script}");
    cli.rejects("grants viewer public", "every role");
    cli.rejects(&format!("grants viewer {}", "a".repeat(64)), "63 bytes");
    cli.rejects("grants viewer shop --schema a-b", "the schema");
}
