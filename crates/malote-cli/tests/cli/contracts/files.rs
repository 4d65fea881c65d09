//! Schema files in YAML, and references between files.

use super::*;

fn order(reference: &str) -> String {
    json!({ "$id": "https://shop.example/schema/order", "properties": { "total": { "$ref": reference } } }).to_string()
}

#[test]
fn a_reference_finds_the_file_of_its_own_version() {
    for (reference, file, id) in [
        ("money", "money.json", Some("https://shop.example/schema/money")),
        ("types/money", "types/money.yaml", None),
        ("/schema/types/money#", "types/amount.yml", Some("https://shop.example/schema/types/money")),
        ("https://other.example/money", "amount.json", Some("https://other.example/money")),
        ("urn:shop:money", "amount.json", Some("urn:shop:money")),
        ("file://money.json", "money.json", None),
        ("file://./money.json", "money.json", None),
        ("net%20amount.json", "net amount.json", None),
    ] {
        let money = |kind| json!({ "$id": id, "type": kind }).to_string();
        let event = "[{ type = 'paid.v1', schema = 'new/order.json' }]";
        let settings = format!("[services.shop]\nemits = {event}\n[services.ledger]\nconsumes = {event}");
        let cli = Cli::new(&[("malote.toml", &settings), ("new/broken.json", "{"), ("new/money/notes.txt", "")]);
        for folder in ["old", "new"] {
            cli.write(&format!("{folder}/order.json"), order(reference));
            cli.write(&format!("{folder}/{file}"), money("number"));
        }
        commit(&cli);
        cli.write(&format!("new/{file}"), money("integer"));
        cli.write("new/unrelated.json", "{}");
        cli.prints(1, "contracts diff old/order.json new/order.json", &["`total` can be 0.5", "Only forward"]);
        let printed = cli.ends(1, "contracts check --against main").0;
        assert!(printed.contains("`total` can be 0.5") && !printed.contains("unrelated"), "{reference}: {printed}");
    }
}

#[test]
fn a_reference_to_the_own_id_stays_in_the_file() {
    let of = |kind| {
        json!({ "$id": "order.json", "$ref": "order.json#/$defs/A", "$defs": { "A": { "type": kind } } }).to_string()
    };
    let cli = Cli::new(&[("old.json", &of("integer")), ("order.json", &of("string"))]);
    cli.prints(1, "contracts diff old.json order.json", &["Not compatible"]);
}

#[test]
fn an_absent_or_ambiguous_id_is_refused() {
    let money = |id| json!({ "$id": id, "type": "integer" }).to_string();
    let cli = Cli::new(&[("order.json", &order("money")), ("money.json", &money("urn:other"))]);
    cli.rejects("contracts diff order.json order.json", "nor the name or $id of a local file");
    for file in ["a.json", "b.json"] {
        cli.write(file, money("https://shop.example/schema/money"));
    }
    cli.rejects("contracts diff order.json order.json", "a.json: has the same $id as");
}

#[test]
fn yaml_is_read_like_json() {
    let yaml = "properties:\n  y: &code\n    enum: [NO, on, 2026-01-31, '1', 2, null]\n  404:\n    <<: *code\nrequired: [y, '404']\n";
    let code = json!({ "enum": ["NO", "on", "2026-01-31", "1", 2, null] });
    let same = json!({ "properties": { "y": code, "404": code }, "required": ["y", "404"] });
    let cli = Cli::new(&[("a.yaml", yaml), ("a.json", &same.to_string())]);
    cli.prints(0, "contracts diff a.yaml a.json", &["Compatible in both directions"]);
    let doubling: String = (1..40).map(|n| format!("k{n}: &k{n} [*k{0}, *k{0}]\n", n - 1)).collect();
    for malformed in
        ["type: [", "type: string\ntype: object", "type: string\n---\ntype: object", &format!("k0: &k0 a\n{doubling}")]
    {
        cli.write("b.yml", malformed);
        cli.rejects("contracts diff a.yaml b.yml", "b.yml: not valid YAML");
    }
}
