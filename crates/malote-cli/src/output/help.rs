//! The top-level help, with the subcommands in groups. clap has headings only for options.

use clap::Command;

/// The groups of subcommands, in the order of the help and the reference.
pub const GROUPS: [(&str, &[&str]); 6] = [
    ("Inspect", &["status", "show", "outbox", "parked", "scheduled", "audit", "verify"]),
    ("Repair", &["dead", "retry", "replay", "saga", "resolve", "pause", "resume", "consumer", "identity"]),
    ("Run", &["sidecar", "relay", "console"]),
    ("Administer", &["migrate", "doctor", "log", "prune", "erase", "token"]),
    ("Develop", &["init", "dev", "publish", "check", "declaration", "map", "contracts", "demo"]),
    ("Help", &["help", "completions", "man"]),
];

/// Regroups clap's own list, which keeps its alignment, wrapping and styles.
pub fn grouped(command: Command) -> Command {
    let list = command.clone().help_template("{subcommands}").render_help();
    let (plain, styled) = (list.to_string(), list.ansi().to_string());
    let mut name = "";
    let lines = Vec::from_iter(plain.lines().zip(styled.lines()).map(|(plain, styled)| {
        // a deeper indent continues the description
        if !plain.starts_with("   ") {
            name = plain.split_whitespace().next().unwrap_or_default();
        }
        (name, styled)
    }));
    let header = *command.get_styles().get_header();
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (heading, names) in GROUPS {
        template += &format!("\n{header}{heading}:{header:#}\n");
        let entries = names.iter().flat_map(|name| lines.iter().filter(move |(entry, _)| entry == name));
        template.extend(entries.flat_map(|(_, line)| [*line, "\n"]));
    }
    command.help_template(format!("{template}\n{header}Options:{header:#}\n{{options}}{{after-help}}"))
}
