//! The reference of subcommands and their options.

use super::{default_and_meaning, markdown, table};
use crate::output::help::GROUPS;
use clap::{Arg, Command};

/// Headings whose options are described once, each with a subcommand that has them.
const SHARED: [(&str, &str); 4] = [
    ("Global options", "status"),
    ("Database options", "status"),
    ("Output", "scheduled"),
    ("Action options", "erase"),
];

/// A command and all that are below it.
pub fn descendants(command: &Command) -> Vec<&Command> {
    [command].into_iter().chain(command.get_subcommands().flat_map(descendants)).collect()
}

pub fn sections(root: &Command) -> String {
    let groups = GROUPS
        .map(|(heading, names)| (heading, Vec::from_iter(names.iter().filter_map(|name| root.find_subcommand(name)))));
    let index = groups.each_ref().map(|(heading, commands)| {
        let links = commands.iter().map(|command| format!("[`{0}`](#malote-{0})", command.get_name()));
        [heading.to_string(), Vec::from_iter(links).join(", ")]
    });
    let mut page = table(["group", "commands"], &index) + "\n## Shared options\n";
    let shared = SHARED.map(|(heading, name)| {
        let options = arguments(root.find_subcommand(name).unwrap());
        (heading, Vec::from_iter(options.filter(|option| option.get_help_heading() == Some(heading)).map(row)))
    });
    page.extend(shared.iter().map(|(heading, rows)| format!("\n### {heading}\n{}", table(HEAD, rows))));
    for (heading, commands) in groups {
        page += &format!("\n## {heading}\n");
        page.extend(commands.into_iter().flat_map(descendants).map(|command| section(command, &shared)));
    }
    page
}

const HEAD: [&str; 3] = ["argument", "default", "meaning"];
type Row = [String; 3];

fn section(command: &Command, shared: &[(&str, Vec<Row>)]) -> String {
    let (mut rows, mut links) = (Vec::from_iter(arguments(command).map(row)), Vec::new());
    for (heading, common) in shared {
        if common.iter().all(|row| rows.contains(row)) {
            rows.retain(|row| !common.contains(row));
            links.push(format!("[{}](#{})", heading.to_lowercase(), heading.to_lowercase().replace(' ', "-")));
        }
    }
    let about = command.get_long_about().or(command.get_about()).unwrap().to_string();
    let about = String::from_iter(about.split("\n\n").map(|text| markdown(text.trim_end_matches('.')) + ".\n\n"));
    // the first link is to the global options, which every command has
    let links = if links.len() > 1 { format!("\nShared: {}.\n", links[1..].join(", ")) } else { String::new() };
    format!("\n### {}\n\n{}\n{}{links}", command.get_bin_name().unwrap(), about.trim_end(), table(HEAD, &rows))
}

fn arguments(command: &Command) -> impl Iterator<Item = &Arg> {
    command.get_arguments().filter(|argument| !argument.is_hide_set() && argument.get_id() != "help")
}

fn row(argument: &Arg) -> Row {
    let help = argument.get_long_help().or(argument.get_help()).unwrap_or_else(|| panic!("{argument} has no help"));
    let (mut default, mut meaning) = default_and_meaning(&help.to_string());
    if argument.is_required_set() {
        default = "required".into();
    } else if let ([value], true) = (argument.get_default_values(), argument.get_action().takes_values()) {
        default = value.to_string_lossy().into_owned();
    }
    for value in argument.get_possible_values().iter().filter(|value| !value.is_hide_set()) {
        let help = value.get_help().map(|help| format!(": {}", default_and_meaning(&help.to_string()).1));
        meaning += &format!("<br>`{}`{}", value.get_name(), help.unwrap_or_default());
    }
    let short = argument.get_short().map(|short| format!("`-{short}`, ")).unwrap_or_default();
    [format!("{short}`{argument}`{}", variable(argument)), default, meaning]
}

/// An option's environment variable, to append to its name.
pub fn variable(option: &Arg) -> String {
    option.get_env().map(|name| format!(", `{}`", name.display())).unwrap_or_default()
}
