//! Declarations in JSON files, with inline schemas.

use super::*;

const SETTINGS: &str = "services.shop.declaration = 'shop/shop.json'\nservices.stock.declaration = 'stock.json'\n";
const DRAFT: &str = "https://json-schema.org/draft/2020-12/schema";

fn declare(cli: &Cli, writes: &Value, reads: &Value) {
    cli.write(
        "shop/shop.json",
        json!({ "service": "shop", "emits": [{ "type": "placed", "schema": writes }] }).to_string(),
    );
    cli.write(
        "stock.json",
        json!({ "service": "stock", "consumes": [{ "type": "placed", "schema": reads }] }).to_string(),
    );
}

fn declared() -> Cli {
    let cli = Cli::new(&[("malote.toml", SETTINGS)]);
    declare(&cli, &fields("id"), &fields("id"));
    cli
}

/// One recursive type, with references in the styles of Pydantic, Zod and Go's generators.
fn styles(field: &str) -> [Value; 3] {
    let order = |reference: &str| {
        let mut order = fields(field);
        order["properties"]["parts"] = json!({ "type": "array", "items": { "$ref": reference } });
        order
    };
    let pydantic = json!({ "$ref": "#/$defs/Order", "$defs": { "Order": order("#/$defs/Order") } });
    let (mut zod, mut go) = (order("#"), pydantic.clone());
    zod["$schema"] = DRAFT.into();
    go["$id"] = "https://example.com/shop/order".into();
    [pydantic, zod, go]
}

#[test]
fn each_inline_schema_is_the_root_of_its_references() {
    let cli = declared();
    for (writes, renamed) in styles("id").iter().zip(styles("number")) {
        for reads in styles("id") {
            declare(&cli, writes, &reads);
            assert_eq!(cli.json("contracts check")["findings"], json!([]));
            declare(&cli, &renamed, &reads);
            let report = cli.json_of(1, "contracts check");
            assert!(findings(&report).iter().any(|finding| finding.ends_with(" id")), "{report}");
        }
    }
    cli.write("shop/order.json", fields("id").to_string());
    for writes in [json!("order.json"), json!({ "$ref": "order.json" })] {
        declare(&cli, &writes, &fields("id"));
        cli.ends(0, "contracts check");
    }
}

#[test]
fn earlier_versions_of_the_file_are_read_from_git() {
    let cli = Cli::new(&[("malote.toml", SETTINGS)]);
    commit(&cli);
    declare(&cli, &fields("id"), &fields("id"));
    cli.prints(0, "contracts check --against main", &["stock.json does not exist at main"]);
    commit(&cli);
    declare(&cli, &fields("number"), &fields("number"));
    cli.ends(0, "contracts check");
    cli.ends(1, "contracts check --against main");
    commit(&cli);
    cli.ends(1, "contracts check --against main");
}

#[test]
fn the_file_may_have_any_byte_order_mark() {
    let cli = declared();
    let (map, text) = (cli.text("map"), format!("\u{feff}{}\r\n", fs::read_to_string(cli.path("stock.json")).unwrap()));
    let wide = |bytes: fn(u16) -> [u8; 2]| Vec::from_iter(text.encode_utf16().flat_map(bytes));
    for bytes in [text.clone().into_bytes(), wide(u16::to_le_bytes), wide(u16::to_be_bytes)] {
        cli.write("stock.json", bytes);
        assert_eq!(cli.text("map"), map);
    }
}

#[test]
fn an_unreadable_file_stops_only_the_commands_that_need_it() {
    let cli = declared().migrated(&["a.db"]).env("MALOTE_STORE", "a.db").env("MALOTE_STRICT_MODE", "true");
    let show = cli.output("show k").status.code();
    fs::remove_file(cli.path("stock.json")).unwrap();
    for (content, why) in [
        (None, "not found"),
        (Some(""), "not valid JSON"),
        (Some(r#"["stock"]"#), "the key `service`"),
        (Some(r#"{"service":"shop"}"#), r#"not "stock""#),
        (Some(r#"{"service":"stock","consume":[]}"#), "consume: unknown key"),
        (
            Some(r#"{"service":"stock","consumes":[{"type":"a","batch":0}]}"#),
            "consumes[0].batch: expected a whole number",
        ),
    ] {
        content.into_iter().for_each(|content| cli.write("stock.json", content));
        for command in ["map", "contracts check"] {
            cli.complains(2, command, &["stock.json: ", why, "`malote declaration --service stock`"]);
        }
        cli.ends(0, "status");
        assert_eq!(cli.output("show k").status.code(), show);
    }
}

#[test]
fn the_map_advises_in_the_terms_of_a_declaration() {
    let cli = Cli::new(&[]);
    let write = |shop: &str, cannot_fail: bool| {
        cli.write("malote.toml", format!("[services.stock]\ndeclaration = 'stock.json'\n[services.shop]\n{shop}"));
        let handler = json!({ "type": "placed", "emits": ["packed"], "cannot_fail": cannot_fail });
        cli.write("stock.json", json!({ "service": "stock", "consumes": [handler] }).to_string());
    };
    write("emits = [{ type = ['placed', 'unread'] }]\nconsumes = [{ type = ['packed', 'unsent'] }]", false);
    let advice = ["`cannot_fail` in the code of stock", "consumed under [services.shop]", "`terminal`", "no publisher"];
    cli.complains(1, "map --strict", &advice);
    assert!(!cli.both(1, "map --strict").contains("::<"));

    // a handler schedules the timeout
    let shop = "emits = [{ type = 'placed' }]\nconsumes = [{ type = 'packed', emits = ['due'] }, { type = 'due' }]";
    write(shop, false);
    assert!(!cli.both(1, "map --strict").contains("deadline"));
    write(shop, true);
    cli.ends(0, "map --strict");
}
