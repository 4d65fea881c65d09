//! What a program does around its services: banner, signals and exit code.

use crate::{
    Invalid, Result,
    app::{App, Part},
    settings::Common,
};
use clap::ValueEnum;
use malote::{shutdown_signal, telemetry, topology::Map};
use std::{
    future::Future,
    io::{self, Write as _},
    process::ExitCode,
    time::Duration,
};
use tokio_util::sync::CancellationToken;

/// Runs `work` to its end; an error goes to standard error, with exit code 2 for a setting and 1 for anything else.
pub fn finish(name: &str, work: impl Future<Output = Result<()>>) -> ExitCode {
    let runtime = tokio::runtime::Runtime::new().expect("threads can be had");
    let code = match runtime.block_on(work) {
        Ok(()) => 0,
        Err(error) => {
            eprintln!("{name}: {error}");
            if error.is::<Invalid>() { 2 } else { 1 }
        }
    };
    // a question to a broker that is not there may be under way, and nobody waits for the answer
    runtime.shutdown_timeout(Duration::from_millis(500));
    code.into()
}

/// Opens services, prints `banner` of their address and flow, and runs them until a signal or `stop`.
///
/// # Errors
/// See [`App`].
pub async fn run(
    name: &str,
    parts: Vec<Part>,
    settings: &Common,
    stop: CancellationToken,
    banner: impl FnOnce(&str, &Map) -> String,
) -> Result<()> {
    let banner = |address: &str, map: &Map| {
        format!(
            "{}\n\nFiles are in {}, unless settings say otherwise: databases, the log of events, notices in mailbox/.\n\
             Ctrl-C stops. Nothing is lost, not by kill -9 either: the next start goes on.\n",
            banner(address, map).trim_end(),
            settings.data.display()
        )
    };
    run_with_banner(name, parts, settings, stop, banner).await
}

/// As [`run`], and adds nothing to the banner.
///
/// # Errors
/// See [`App`].
pub async fn run_with_banner(
    name: &str,
    parts: Vec<Part>,
    settings: &Common,
    stop: CancellationToken,
    banner: impl FnOnce(&str, &Map) -> String,
) -> Result<()> {
    let _telemetry = telemetry::init(name);
    let signalled = stop.clone();
    tokio::spawn(async move {
        shutdown_signal().await;
        signalled.cancel();
        // the first one shuts down gracefully, a second one at once
        shutdown_signal().await;
        std::process::exit(130);
    });
    let Some(app) = App::open(parts, settings, &stop).await? else { return Ok(()) };
    write_stdout(&banner(&app.address()?.to_string(), app.map()));
    app.run().await?;
    write_stdout("stopped\n");
    Ok(())
}

/// In which form a map is printed.
#[derive(Clone, Copy, Default, ValueEnum)]
pub enum Format {
    /// Lines: consumes → service → emits
    #[default]
    Text,
    /// A Mermaid flowchart
    Mermaid,
    /// A Graphviz digraph
    Dot,
    /// A document for `malote map`
    Json,
}

/// Prints a map.
pub fn print(map: &Map, format: Format) {
    write_stdout(&match format {
        Format::Text => map.flow.text(),
        Format::Mermaid => map.flow.mermaid(),
        Format::Dot => map.flow.dot(),
        Format::Json => map.json(),
    });
}

/// Unlike `print!`, it does not panic on a closed pipe.
fn write_stdout(text: &str) {
    let mut out = io::stdout();
    let _ = out.write_all(text.as_bytes()).and_then(|()| out.flush());
}
