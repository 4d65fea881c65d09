//! `malote check -- COMMAND`: takes a declaration from an application that runs only for that.

use super::{Args, declarations, report::Section};
use crate::{
    output::CommandError,
    settings::{self, sidecar},
    sidecar::{child, declaration::Comparison},
};

/// Returns the service's name; `None` without a command.
pub async fn check(args: &Args, section: &mut Section) -> Result<Option<String>, CommandError> {
    if args.application.is_empty() {
        return Ok(None);
    }
    let file = settings::load()?;
    let options = sidecar::Settings { to: args.to.clone(), secrets: args.secrets.clone(), ..Default::default() };
    let only = file.services.keys().next().filter(|_| file.services.len() == 1).map(String::as_str);
    let (served, text) = child::run_for_declaration(&args.application, only, &options).await?;
    let name = served.name.clone();
    if !file.has_declaration(&name) {
        section.checked.push(format!("{name}: read from the application"));
        if !args.against.is_empty() {
            section.skip(format!("earlier declarations of {name}: --against needs a committed declaration file"), true);
        }
        settings::replace(file.with_served(served));
    } else if let Some(path) = file.declared(&name).file {
        let changes = Comparison::new(&file, &served, &text)?.changes;
        declarations::report(&declarations::relative(&file, &path), &changes, section);
    }
    Ok(Some(name))
}
