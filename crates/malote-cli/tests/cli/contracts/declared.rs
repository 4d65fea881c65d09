//! Services in other languages, declared in `malote.toml`.

use super::*;

const RISK: &str = r#"
flows = ["flow.json"]

[services.risk]
consumes = [{ type = "paid.v1", schema = "risk/paid.json", emits = ["scored.v1"] }]
emits = [
    { type = "scored.v1", topic = "scores", schema = "risk/scored.json", terminal = true },
    { type = "limit.reserved.v1", terminal = true },
]
answers = [{ type = "limit.reserve.v1", schema = "risk/scored.json", done = "limit.reserved.v1" }]

[services.shop]
emits = [{ type = "limit.reserve.v1", topic = "limits", schema = "risk/scored.json" }]
"#;

fn with_risk() -> Cli {
    let cli = project("id to", "id");
    cli.write("malote.toml", RISK);
    cli.write("risk/paid.json", fields("to").to_string());
    cli.write("risk/scored.json", fields("score").to_string());
    cli
}

#[test]
fn a_declared_service_is_mapped_like_any_other() {
    let cli = with_risk();
    let words = cli.text("map").split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        words.contains("paid.v1 → risk → scored.v1") && words.contains("limit.reserve.v1 → risk → limit.reserved.v1"),
        "{words}"
    );
    let api: Value = serde_json::from_str(&cli.text("map --format asyncapi --service risk")).unwrap();
    assert_eq!(api["components"]["schemas"]["scored.v1"], fields("score"));
    assert_eq!(api["components"]["schemas"]["paid.v1"], fields("id to"), "the producer's");
    assert!(api["channels"]["scores"].is_object() && api["channels"]["limits"].is_object(), "{api}");
}

#[test]
fn its_schema_files_are_checked_with_their_history() {
    let cli = with_risk();
    cli.prints(0, "contracts check", &["Checked 3 producer-consumer pairs: no errors."]);
    commit(&cli);
    cli.write("risk/scored.json", fields("score level").to_string());
    cli.ends(0, "contracts check");
    cli.prints(
        1,
        "contracts check --against main",
        &["limit.reserve.v1 from shop at main to risk", "`level` is required"],
    );
    cli.write("risk/paid.json", fields("receiver").to_string());
    cli.prints(1, "contracts check", &["paid.v1 from fraud to risk"]);
}

#[test]
fn it_needs_no_database() {
    let cli = with_risk().migrated(&["ledger.db"]);
    cli.write("malote.toml", format!("{RISK}\n[services.ledger]\nstore = 'ledger.db'"));
    assert_eq!(column(&cli.json("status"), "service"), ["ledger"]);
}

#[test]
fn mistakes_in_a_declaration_are_named() {
    let cli = with_risk();
    for (from, to, why) in [
        ("risk/paid.json", "risk/gone.json", "services.risk: "),
        ("terminal = true },\n]", "termnal = true },\n]", "did you mean `terminal`?"),
        (r#"{ type = "limit.reserved.v1", terminal = true }"#, r#""limit.reserved.v1""#, "expected a table such as"),
        ("[services.shop]", "[services.idle]\n[services.shop]", "services.idle: `store` is missing"),
    ] {
        cli.write("malote.toml", RISK.replace(from, to));
        cli.rejects("map", why);
    }
}
