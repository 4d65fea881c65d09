//! The groups of `--group`, against the actions that select them.

use super::WHY;
use crate::common::*;

#[test]
fn a_group_counts_what_its_filters_and_its_command_select() {
    let cli = Cli::on_file();
    cli.sql("a.db", &include_str!("rows.sql").replace("KEY_NUMBER", "n"));
    let check = |list: &str, action: &str| {
        let filters = "--type common,--topic other,--key k1,--by other,--class final,--since 1h,--until 1h,--event 00000004-0000-7000-8000-000000000000";
        for filter in filters.split(',') {
            let groups = cli.json(&format!("{list} --group {filter}"));
            let count: u64 = items(&groups).filter_map(|group| group["count"].as_u64()).sum();
            assert_eq!(cli.json(&format!("{action} {filter} --dry-run"))["done"], count, "{list} {filter}");
        }
    };
    check("dead list", "dead redrive");
    cli.ends(0, &format!("dead redrive --all {WHY}"));
    // without attempts, like suspended and deferred messages
    cli.sql(
        "a.db",
        "UPDATE malote_parked SET class = s.class, error = iif(s.n = 1, 'busy', 'down'), parked_at = s.at FROM seed s WHERE what = s.id",
    );
    check("parked", "retry");
    let text = cli.text("parked --group");
    let command = text.lines().find_map(|line| line.trim().strip_prefix("malote ")).expect("a command");
    assert_eq!(cli.json(&format!("{command} --dry-run"))["done"], 2);
}

#[test]
fn a_capped_group_is_marked() {
    let cli = Cli::on_file();
    cli.sql(
        "a.db",
        "WITH RECURSIVE s (n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM s WHERE n < 100002)
         INSERT INTO malote_dead (by, what, topic, reason, attempts, record_headers, first_at, last_at)
         SELECT 'consumer a', n, 't', 'why', 1, '[]', 0, 0 FROM s",
    );
    let (out, warning) = cli.ends(0, "dead list --group");
    assert!(out.contains("100001+") && warning.contains("causes may be missing"), "{out}{warning}");
}
