//! DBOS for Python: workflows whose steps are kept in PostgreSQL, in one process and without a broker.

use crate::{Fallible, fixtures::malote_binary};
use malote_testkit::servers;
use std::{path::Path, time::Duration};
use tokio::process::Command;

/// How long so many workflows of five steps take in each mode. `peer` is `dbos`, or `python` for the same with malote.
pub async fn run<const N: usize>(
    server: &servers::Postgres,
    peer: &str,
    load: (i64, i64),
    modes: [&str; N],
) -> Fallible<[Duration; N]> {
    Ok(figures(server, peer, load, modes).await?.map(Duration::from_secs_f64))
}

/// The number that the peer prints for each mode.
pub async fn figures<const N: usize>(
    server: &servers::Postgres,
    peer: &str,
    (sagas, callers): (i64, i64),
    modes: [&str; N],
) -> Fallible<[f64; N]> {
    let url = server.create_database(&servers::unique(peer))?.replace("postgres://", "postgresql://");
    let home = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut python = Command::new(super::installed(peer).await?.join("venv/bin/python"));
    python
        .arg(home.join(format!("peers/{peer}/saga.py")))
        .args([url, sagas.to_string(), callers.to_string()])
        .args(modes);
    python.env("PYTHONPATH", home.join("../clients/python/src")).env("MALOTE_BINARY", malote_binary()?);
    let ended = python.kill_on_drop(true).output().await?;
    if !ended.status.success() {
        return Err(String::from_utf8_lossy(&ended.stderr).into());
    }
    let text = String::from_utf8(ended.stdout)?;
    let numbers = text.split_whitespace().map(str::parse::<f64>);
    numbers.collect::<Result<Vec<_>, _>>()?.try_into().map_err(|_| format!("expected {N} numbers: {text}").into())
}
