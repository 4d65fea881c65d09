//! `malote demo`: injects faults into the services of a demonstration.
//!
//! A demonstration is a folder with the SQLite files of its services, each named after its service.
//! The services look into `faults/NAME` before they handle anything; this command writes that file
//! and removes it.

use crate::{
    connect::demo::services,
    output::{CommandError, Exit, json, plain, print, quoted},
    settings::demo::{told, usual},
};
use clap::{Subcommand, ValueEnum};
use serde_json::json;
use std::{fs, io, path::Path};

/// Inject a failure into a demo service, or repair it
///
/// A demo is a directory with one SQLite file per service: MALOTE_DATA, or ./data.
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Make a service fail on every message
    Break {
        /// Service name
        service: String,
        /// Failure class
        #[arg(long, value_enum, ignore_case = true, value_name = "transient|final")]
        class: Class,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Remove the injected failure
    #[command(alias = "mend")]
    Repair {
        /// Service name
        service: String,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

#[derive(Clone, Copy, ValueEnum)]
enum Class {
    /// Messages are retried, and become dead letters when the retries run out
    Transient,
    /// Messages become dead letters immediately
    Final,
}

pub async fn run(args: &Args) -> Result<Exit, CommandError> {
    let folder = told().unwrap_or_else(usual);
    let services: Vec<_> = services(&folder).await?.into_iter().map(|(name, _)| name).collect();
    let (Command::Break { service, json: as_json, .. } | Command::Repair { service, json: as_json }) = &args.command;
    if !services.contains(service) {
        let why = format!("no such service in the demo at {}; available: {}", folder.display(), services.join(", "));
        return Err(CommandError::new(service, why));
    }
    let file = folder.join("faults").join(service);
    let failed = |error: io::Error| CommandError::new(file.display(), error);
    let name = plain(service);
    let (fault, text) = match args.command {
        Command::Break { class, .. } => {
            let (class, then) = match class {
                Class::Transient => ("transient", "each message is retried, then becomes a dead letter"),
                Class::Final => ("final", "each message becomes a dead letter immediately"),
            };
            write(&file, class).map_err(failed)?;
            let argument = plain(&quoted(service));
            (Some(class), format!("{name} now fails ({class}): {then}.\nUndo with `malote demo repair {argument}`.\n"))
        }
        Command::Repair { .. } => match fs::remove_file(&file) {
            Ok(()) => (None, format!("{name} handles messages again.\n")),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                (None, format!("{name} has no injected failure.\n"))
            }
            Err(error) => return Err(failed(error)),
        },
    };
    if *as_json { json(&json!({"service": service, "fault": fault})) } else { print(&text) }?;
    Ok(Exit::Fine)
}

/// Writes the file atomically: a service may read it at any moment.
fn write(file: &Path, class: &str) -> io::Result<()> {
    let folder = file.parent().unwrap_or(Path::new(""));
    fs::create_dir_all(folder)?;
    let part = folder.join(format!(".{}.part", std::process::id()));
    fs::write(&part, format!("{class}\n"))?;
    fs::rename(&part, file)
}
