//! Both example systems in one process: payments by choreography, orders by orchestration, and the
//! provider that orders are paid through.

mod console;
mod reconcile;

use clap::Parser;
use malote::{sqlite::Sqlite, topology::Map};
use std::{
    path::{Path, PathBuf},
    process::ExitCode,
};
use support::{
    Result,
    program::{finish, run_with_banner},
    settings::{from_env, read},
};
use tokio_util::sync::CancellationToken;

/// Payments and orders in one process; every setting of `payments` and of `orders` holds.
///
/// Unless MALOTE_FRAUD_APPROVE_PERCENT says otherwise, fraud approves every payment.
#[derive(Parser)]
#[command(version)]
struct Cli {
    /// The path of `malote` for the first screen. It need not exist yet.
    #[arg(long, hide = true)]
    command: Option<PathBuf>,
}

fn main() -> ExitCode {
    finish("demo", demo(Cli::parse().command.or_else(command_beside)))
}

async fn demo(malote: Option<PathBuf>) -> Result<()> {
    // a first payment is to come to a good end; fraud refuses by chance only where somebody asks for it
    let setting = |name: &str| {
        let set = std::env::var(name).ok().filter(|value| !value.is_empty());
        set.or_else(|| (name == "MALOTE_FRAUD_APPROVE_PERCENT").then(|| "100".into()))
    };
    let (payments, orders): (payments::config::Config, orders::config::Config) = (read(setting)?, from_env()?);
    let stop = CancellationToken::new();
    let mut parts = payments::parts(&payments)?;
    let (others, provider) = orders::app::parts(&orders::app::Name::ALL, &orders, &stop).await?;
    parts.extend(others);
    let console = console::EmbeddedConsole::listening().await;
    parts.push(console.part());
    parts.push(reconcile::part(Sqlite::path_of(&payments.common.place("ledger"))));
    let data = &payments.common.data;
    let stops = stop.clone();
    let banner = |address: &str, map: &Map| {
        write_command_files(map, data);
        let pages = console.start(&map.flow, &payments.common, &stops);
        first_screen(address, &provider, pages.as_deref(), malote.as_deref().and_then(|malote| command(data, malote)))
    };
    run_with_banner("demo", parts, &payments.common, stop, banner).await
}

/// Six lines; the manual has the rest.
fn first_screen(address: &str, provider: &str, console: Option<&str>, command: Option<String>) -> String {
    let payment = r#"{"amount":1500,"from":"alice","to":"bob"}"#;
    let order = r#"{"items":[{"sku":"book","quantity":1}],"card":"tok_ok","address":"Rua das Flores 1"}"#;
    format!(
        "Payments and orders are running (payment provider: {provider}). Ctrl-C stops. More: docs/demonstration.md\n\
         Pay:      curl http://{address}/payment -H 'Idempotency-Key: hello' -d '{payment}'\n\
         Order:    curl http://{address}/orders -H 'Idempotency-Key: hello' -d '{order}'\n\
         Console:  {}\n\
         Command:  {}\n\
         Diverge:  curl -X POST http://{address}/diverge ; malote reconcile\n",
        console.unwrap_or("none, see the log"),
        command.unwrap_or_else(|| "cargo run -p malote-cli -- status".into()),
    )
}

/// Writes the map and the rules to the data folder, where the command finds them.
fn write_command_files(map: &Map, data: &Path) {
    if let Err(error) = std::fs::write(data.join("flow.json"), map.json()) {
        tracing::warn!("`malote map` will not find the flow: {error}");
    }
    if let Err(error) = std::fs::write(data.join("reconcile.toml"), reconcile::RULES) {
        tracing::warn!("`malote reconcile` will not find the rules: {error}");
    }
}

/// The path of `malote`, if it was built beside this program.
fn command_beside() -> Option<PathBuf> {
    Some(std::env::current_exe().ok()?.with_file_name("malote")).filter(|malote| malote.exists())
}

/// How to call `malote` from any folder.
fn command(data: &Path, malote: &Path) -> Option<String> {
    Some(alias(&data.canonicalize().ok()?.to_string_lossy(), &malote.to_string_lossy()))
}

/// A line for a shell. It is read twice: here, and whenever the alias is used.
fn alias(data: &str, malote: &str) -> String {
    let quoted = |word: &str| shlex::try_quote(word).map_or_else(|_| word.into(), String::from);
    format!("alias malote={}", quoted(&format!("MALOTE_DATA={} {}", quoted(data), quoted(malote))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{fs, os::unix::fs::PermissionsExt as _, process::Command};

    #[test]
    fn the_alias_works_wherever_the_folders_are() {
        for name in ["plain", "my data", "it's \"$HOME\" `x` 100%41 #1"] {
            let folder = tempfile::tempdir().unwrap();
            let folder = folder.path().join(name);
            let malote = folder.join("malote");
            fs::create_dir(&folder).unwrap();
            fs::write(&malote, "#!/bin/sh\nprintf '%s %s' \"$MALOTE_DATA\" \"$1\"").unwrap();
            fs::set_permissions(&malote, fs::Permissions::from_mode(0o755)).unwrap();
            let lines = format!("{}\nmalote status\n", alias(folder.to_str().unwrap(), malote.to_str().unwrap()));
            let script = folder.join("script");
            fs::write(&script, &lines).unwrap();
            let said = Command::new("sh").arg(&script).output().unwrap();
            assert_eq!(String::from_utf8(said.stdout).unwrap(), format!("{} status", folder.display()));
        }
    }
}
