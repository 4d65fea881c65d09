//! The top-level help, with the everyday subcommands first. clap has headings only for options.

use clap::Command;

/// The subcommands that the help describes. It only names the others.
const EVERYDAY: [&str; 12] =
    ["init", "dev", "check", "migrate", "grants", "sidecar", "status", "show", "console", "saga", "dead", "retry"];

/// The groups of subcommands, in the order of the help and the reference.
pub const GROUPS: [(&str, &[&str]); 6] = [
    ("Inspect", &["status", "show", "outbox", "parked", "scheduled", "audit", "verify", "reconcile"]),
    ("Repair", &["dead", "retry", "replay", "saga", "resolve", "pause", "resume", "consumer", "identity"]),
    ("Run", &["sidecar", "relay", "console"]),
    ("Administer", &["migrate", "grants", "doctor", "log", "prune", "erase", "token"]),
    ("Develop", &["init", "dev", "publish", "check", "declaration", "map", "contracts", "demo"]),
    ("Help", &["help", "completions", "man"]),
];

/// Selects from clap's own list, which keeps its alignment, wrapping and styles.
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
    let entries = EVERYDAY.iter().flat_map(|name| lines.iter().filter(move |(entry, _)| entry == name));
    let everyday = String::from_iter(entries.flat_map(|(_, line)| [*line, "\n"]));
    let is_other = |name: &&str| !EVERYDAY.contains(name) && lines.iter().any(|(entry, _)| entry == name);
    let others = GROUPS.map(|(heading, names)| {
        format!("  {heading:<11}  {}", Vec::from_iter(names.iter().copied().filter(is_other)).join(", "))
    });
    // clap wraps `before_help`, but not the template's own text
    command.before_help(others.join("\n")).help_template(format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{header}Everyday commands:{header:#}\n{everyday}\n\
         {header}More (see malote help COMMAND):{header:#}\n{{before-help}}{header}Options:{header:#}\n{{options}}{{after-help}}"
    ))
}
