//! `--against`: what producers wrote earlier.

use super::*;

fn release(cli: &Cli, writes: &str, reads: &str) {
    commit(cli);
    cli.write("flow.json", document(&fields(writes), &fields(reads)));
}

#[test]
fn every_earlier_shape_counts_until_it_is_too_old() {
    let cli = project("id", "id");
    release(&cli, "id currency", "id");
    release(&cli, "id currency", "id currency");
    cli.ends(0, "contracts check");
    let report = cli.json_of(1, "contracts check --against main");
    assert_eq!(findings(&report), ["error missing currency"]);
    assert_eq!(
        (&report["findings"][0]["example"], &report["checked"]["earlier_versions"]),
        (&json!({ "id": "a" }), &json!(2))
    );
    cli.ends(0, "contracts check --against main --since 30d");
    cli.ends(1, "contracts check --against main --since 2019-12-31");
    // from any folder, and with the document named
    cli.write("below/file", "");
    cli.cd("below").ends(1, "contracts check --against main");
    cli.cd("below").ends(1, "contracts check ../flow.json --against main");
}

#[test]
fn a_waiver_for_earlier_versions_does_not_cover_the_current_one() {
    let cli = project("id", "id");
    release(&cli, "id currency", "id currency");
    let waiver = "problem = 'missing'\nevent = 'paid.v1'\nconsumer = 'ledger'\nfield = 'currency'\nearlier = true\nreason = 'expired'";
    cli.write("malote.toml", format!("flows = ['flow.json']\n[[waivers]]\n{waiver}"));
    cli.ends(0, "contracts check --against main");
    cli.write("flow.json", document(&fields("id other"), &fields("id currency")));
    cli.ends(1, "contracts check --against main");
}

#[test]
fn history_tells_a_renamed_field_from_an_ignored_one() {
    let cli = project("id memo?", "id");
    release(&cli, "id memo?", "id coupon?");
    assert_eq!(findings(&cli.json_of(1, "contracts check")), ["error renamed memo"]);
    for _ in 0..2 {
        assert_eq!(findings(&cli.json("contracts check --against main")), ["note unwritten coupon"]);
        commit(&cli);
    }

    let cli = project("id note", "id note?");
    release(&cli, "id memo", "id note?");
    assert_eq!(findings(&cli.json("contracts check")), ["note unwritten note"]);
    assert_eq!(findings(&cli.json_of(1, "contracts check --against main")), ["error renamed memo"]);
}

#[test]
fn history_hides_no_rename() {
    let cli = project("id note?", "id note?");
    release(&cli, "id memo?", "id note?");
    for _ in 0..2 {
        assert_eq!(findings(&cli.json_of(1, "contracts check --against main")), ["error renamed memo"]);
        // as after a merge
        commit(&cli);
    }
    assert_eq!(findings(&cli.json_of(1, "contracts check --against main --since 30d")), ["error renamed memo"]);

    let cli = project("id note?", "id note?");
    release(&cli, "id note? memo?", "id note?");
    release(&cli, "id memo?", "id note?");
    assert_eq!(findings(&cli.json_of(1, "contracts check --against main")), ["error dropped note"]);

    let cli = project("id coupon_code?", "id");
    release(&cli, "id coupon_code?", "id coupon?");
    assert_eq!(findings(&cli.json_of(1, "contracts check --against main")), ["error renamed coupon_code"]);
}

#[test]
fn fields_that_were_both_written_or_both_read_are_not_a_rename() {
    for releases in [
        // the consumer stops reading one field, after it has gained another
        [("id fax?", "id fax?"), ("id fax? note?", "id fax? note?"), ("id fax? note?", "id note?")],
        // an unrelated field arrives before the awaited one
        [("id", "id note?"), ("id ip?", "id note?"), ("id ip? note?", "id note?")],
    ] {
        let cli = project(releases[0].0, releases[0].1);
        releases[1..].iter().for_each(|(writes, reads)| release(&cli, writes, reads));
        cli.ends(0, "contracts check --against main");
    }
    // a new consumer reads only the later field
    let cli = project("id email?", "id");
    release(&cli, "id email? note?", "id");
    commit(&cli);
    cli.write("audit.json", fields("id note?").to_string());
    cli.write(
        "malote.toml",
        "flows = ['flow.json']\n[services.audit]\nconsumes = [{ type = 'paid.v1', schema = 'audit.json' }]",
    );
    cli.ends(0, "contracts check --against main");
}

#[test]
fn a_variant_is_not_renamed_behind_a_catch_all() {
    let ways = |writes: &[&str], reads: &[&str]| {
        document(
            &json!({ "enum": writes }),
            &json!({ "oneOf": [{ "enum": reads }, { "const": "Other", "x-other": true }] }),
        )
    };
    let (before, renamed) = (["Card", "Pix"], ["Credit", "Pix"]);
    for (flow, expected) in [
        (ways(&["Card", "Pix", "Cash"], &before), "note catch-all"),
        (ways(&renamed, &before), "error catch-all"),
        (ways(&before, &renamed), "error catch-all"),
        (ways(&renamed, &renamed), "error catch-all"),
    ] {
        let cli = Cli::new(&[("flow.json", &ways(&before, &before))]);
        commit(&cli);
        cli.write("flow.json", flow);
        let report = cli.json_of(i32::from(expected.starts_with("error")), "contracts check flow.json --against main");
        assert_eq!(findings(&report)[0], expected);
    }
}

#[test]
fn a_field_that_a_consumer_reads_is_not_dropped() {
    let cli = project("id note?", "id note?");
    release(&cli, "id", "id note?");
    assert_eq!(findings(&cli.json_of(1, "contracts check --against main")), ["error dropped note"]);
    cli.write("flow.json", document(&fields("id"), &fields("id")));
    assert_eq!(findings(&cli.json("contracts check --against main")), ["note order"]);
}

#[test]
fn a_change_on_both_sides_names_the_order_of_deployment() {
    let cli = project("id to", "id to");
    release(&cli, "id", "id");
    cli.prints(
        0,
        "contracts check --against main",
        &["note[order]", "`to` is required", "Deploy ledger before fraud."],
    );
}

#[test]
fn a_moved_document_keeps_its_history() {
    let cli = project("id", "id");
    commit(&cli);
    fs::remove_file(cli.path("flow.json")).unwrap();
    cli.write("docs/a b.json", document(&fields("id to"), &fields("id to")));
    cli.write("malote.toml", "flows = ['docs/a b.json']");
    cli.prints(1, "contracts check --against main", &["from fraud at main to ledger"]);

    let cli = project("id to", "id");
    release(&cli, "id to?", "id");
    release(&cli, "id to", "id");
    commit(&cli);
    git(&cli, "mv flow.json moved.json");
    cli.write("malote.toml", "flows = ['moved.json']");
    commit(&cli);
    cli.write("moved.json", document(&fields("id to"), &fields("id to")));
    cli.prints(1, "contracts check --against main", &["`to` can be null"]);
}

#[test]
fn history_that_cannot_be_read_is_reported() {
    let cli = project("id", "id");
    let outside = cli.env("GIT_CEILING_DIRECTORIES", cli.folder().parent().unwrap());
    outside.rejects("contracts check --against main", "not a git repository");
    cli.write("flow.json", "{");
    release(&cli, "id", "id");
    cli.rejects("contracts check --against main", "--against main: ");
    commit(&cli);
    cli.rejects("contracts check --against origin/main", "no such commit");
    cli.prints(0, "contracts check --against main", &["was not checked: ", "not a flow document"]);

    git(&cli, &format!("clone -q --depth 1 file://{} shallow", cli.folder().display()));
    cli.cd("shallow").rejects("contracts check --against main", "this clone is shallow");
    cli.cd("shallow").prints(
        0,
        "contracts check ../flow.json --against main --since 30d",
        &["is outside this repository"],
    );
    cli.write("new.json", document(&fields("id"), &fields("id")));
    cli.prints(0, "contracts check new.json --against main", &["new.json does not exist at main"]);
}
