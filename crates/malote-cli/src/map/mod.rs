//! `malote map`: the topology of several services, put together, checked and drawn.
//!
//! Services declare their part by their handlers, each in a repository of its own perhaps, and leave
//! it as a document. Only together do they show whether an event is emitted that nobody consumes.

mod asyncapi;

use crate::{
    CommandError, Exit, demo, files,
    out::{plain_lines, print, say},
    settings,
};
use clap::ValueEnum;
use malote::topology::{Map, Topology};
use std::{
    env,
    path::{Path, PathBuf},
};

/// Draw which service consumes and emits what, and check that it fits together
///
/// A program leaves its part as a document, best kept beside its code: std::fs::write("flow.json", runtime.map().json()).
/// malote.toml lists the documents: flows = ["flow.json", "../ledger/flow.json"].
///
/// Faults go to standard error, and the exit code is 1: an event that nobody consumes or emits, or that has two topics or
/// two keys; events that lead to each other for ever; a saga that is wrong, or asks for what nobody handles; a name used
/// twice. Advice goes there, too: a service that never hears of a failure, or that waits without a deadline.
#[derive(clap::Args)]
pub struct Args {
    /// Flow documents (JSON) [default: those that malote.toml lists, or the demonstration's]
    files: Vec<PathBuf>,
    /// Only this saga, or NAME@VERSION
    #[arg(long, value_name = "NAME")]
    saga: Option<String>,
    /// Only this service; for AsyncAPI
    #[arg(long, value_name = "NAME", conflicts_with = "saga")]
    service: Option<String>,
    /// Output format
    #[arg(long, value_enum, ignore_case = true, default_value_t)]
    format: Format,
    /// Also refuse a flow without a failure path or a deadline [default: `strict = true` in malote.toml, for its documents]
    #[arg(long)]
    strict: bool,
}

#[derive(Clone, Copy, Default, ValueEnum)]
enum Format {
    /// Lines: consumes → service → emits; then each saga as a table
    #[default]
    Text,
    /// A Mermaid flowchart
    Mermaid,
    /// A Graphviz digraph
    Dot,
    /// A flow document
    Json,
    /// An AsyncAPI 3 document (JSON), of one service or of all as one application
    Asyncapi,
}

pub fn run(args: &Args) -> Result<Exit, CommandError> {
    let files = if args.files.is_empty() { found()? } else { args.files.clone() };
    let map = together(&files)?;
    print(&match (&args.saga, &args.service) {
        (Some(saga), _) => render_saga(&map.flow, saga, args.format)?,
        (None, Some(service)) => render_service(&map, service, args.format)?,
        (None, None) => render(&map, args.format)?,
    })?;
    let (faults, advice) = (map.check(), map.advice());
    faults.iter().for_each(|fault| say(&format!("malote: {fault}")));
    advice.iter().for_each(|advice| say(&format!("malote: advice: {advice}")));
    let is_refused = !advice.is_empty() && (args.strict || (args.files.is_empty() && settings::is_strict()?));
    let is_fine = faults.is_empty() && !is_refused;
    Ok(if is_fine { Exit::Fine } else { Exit::Wrong })
}

/// The documents that are meant where none is named: as for databases, those of the demonstration that the environment
/// names come first, and those of one that is just there last.
pub fn found() -> Result<Vec<PathBuf>, CommandError> {
    let in_demonstration = |folder: PathBuf| Some(folder.join("flow.json")).filter(|file| file.is_file());
    if let Some(file) = demo::told().and_then(in_demonstration) {
        return Ok(vec![file]);
    }
    let files = settings::flows()?;
    if !files.is_empty() {
        return Ok(files);
    }
    let here = env::current_dir().map_err(|error| CommandError::new("the current folder", error))?;
    in_demonstration(demo::usual()).map(|file| vec![file]).ok_or_else(|| {
        let why = format!(
            "it is not in {} or a folder above, or names no document; nor is there a demonstration. Name flow documents \
             (malote map FILE…), or write `flows = [\"flow.json\"]` into it. A program's document is what its \
             Runtime::map().json() gives",
            here.display()
        );
        CommandError::new(settings::FILE, why)
    })
}

/// The map of several documents.
pub fn together(files: &[PathBuf]) -> Result<Map, CommandError> {
    let mut map = Map::default();
    for file in files {
        map.extend(read(file)?);
    }
    Ok(map)
}

/// The names of the services in flow documents.
pub fn names(files: &[PathBuf]) -> Result<Vec<String>, CommandError> {
    let mut names = Vec::new();
    for file in files {
        names.extend(read(file)?.flow.services.into_iter().map(|service| service.name));
    }
    Ok(names)
}

fn read(file: &Path) -> Result<Map, CommandError> {
    let text = files::text(file).map_err(|error| CommandError::new(file.display(), error))?;
    let map: Map = serde_json::from_str(&text)
        .map_err(|error| CommandError::new(file.display(), format!("not a flow document: {error}")))?;
    match map.flow.services.is_empty() {
        true => Err(CommandError::new(file.display(), "a flow document without services")),
        false => Ok(map),
    }
}

fn render(map: &Map, format: Format) -> Result<String, CommandError> {
    let topology = &map.flow;
    Ok(match format {
        Format::Text => topology.sagas().fold(plain_lines(&topology.text()), |text, (service, saga)| {
            let of = format!("\n{}\ncoordinated by {service}\n", saga.table().trim_end());
            text + &plain_lines(&of)
        }),
        Format::Mermaid => plain_lines(&topology.mermaid()),
        Format::Dot => plain_lines(&topology.dot()),
        Format::Json => map.json(),
        Format::Asyncapi => asyncapi::document(map, &topology.services.iter().collect::<Vec<_>>()),
    })
}

/// One service.
fn render_service(map: &Map, wanted: &str, format: Format) -> Result<String, CommandError> {
    let services = &map.flow.services;
    let Some(service) = services.iter().find(|service| service.name == wanted) else {
        let names: Vec<_> = services.iter().map(|service| service.name.as_str()).collect();
        return Err(CommandError::new("--service", format!("there is no {wanted:?}; there are {}", names.join(", "))));
    };
    match format {
        Format::Asyncapi => Ok(asyncapi::document(map, &[service])),
        _ => Err(CommandError::new("--service", "it is for --format asyncapi; a picture shows all services")),
    }
}

/// One saga, or one for each version that is asked for.
fn render_saga(topology: &Topology, wanted: &str, format: Format) -> Result<String, CommandError> {
    let (name, version) = match wanted.rsplit_once('@') {
        Some((name, version)) => match version.parse::<u32>() {
            Ok(version) => (name, Some(version)),
            Err(_) => {
                return Err(CommandError::new("--saga", format!("NAME or NAME@VERSION is expected, not {wanted:?}")));
            }
        },
        None => (wanted, None),
    };
    let named = topology.sagas().map(|(_, saga)| saga).filter(|saga| saga.saga == name);
    let newest = named.filter(|saga| version.is_none_or(|version| saga.version == version));
    let Some(saga) = newest.max_by_key(|saga| saga.version) else {
        let names: Vec<_> = topology.sagas().map(|(_, saga)| format!("{}@{}", saga.saga, saga.version)).collect();
        let there =
            if names.is_empty() { "no service has any".into() } else { format!("there are {}", names.join(", ")) };
        return Err(CommandError::new("--saga", format!("there is no saga {wanted:?}; {there}")));
    };
    Ok(match format {
        Format::Text => plain_lines(&saga.table()),
        Format::Mermaid => plain_lines(&saga.mermaid()),
        Format::Json => {
            serde_json::to_string_pretty(saga).map_err(|error| CommandError::new("the saga", error))? + "\n"
        }
        Format::Dot => return Err(CommandError::new("--format", "a saga is drawn as mermaid, not as dot")),
        Format::Asyncapi => return Err(CommandError::new("--format", "AsyncAPI describes services, not sagas")),
    })
}
