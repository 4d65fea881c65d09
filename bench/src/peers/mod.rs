//! Other programs that do the same work, each a package of its registry.

pub mod dbos;
pub mod debezium;
pub mod pgmq;
pub mod watermill;

use crate::Fallible;
use malote_testkit::servers;
use std::{
    fs::File,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};
use tokio::process::Child;

/// Where a peer is; installs it first where it is not there.
pub async fn installed(name: &str) -> Fallible<PathBuf> {
    let home = Path::new(env!("CARGO_MANIFEST_DIR"));
    let done = tokio::process::Command::new(home.join("peers/install")).arg(name).status().await?;
    if !done.success() {
        return Err(format!("{name} is not installed, so it is not measured").into());
    }
    Ok(home.join("../target/peers").join(name))
}

/// A peer that works until this is dropped. What it says goes into a file of that folder.
pub fn start(command: &Command, folder: &Path) -> Fallible<Child> {
    let log = File::create(folder.join("run.log"))?;
    let mut bound = servers::bound(command);
    bound.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
    Ok(tokio::process::Command::from(bound).kill_on_drop(true).spawn()?)
}

/// The peak memory of a running process, in MiB.
pub fn peak_memory(process: &Child) -> Fallible<f64> {
    let pid = process.id().ok_or("the process has ended")?;
    let status = std::fs::read_to_string(format!("/proc/{pid}/status"))?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.trim().strip_suffix(" kB"));
    Ok(peak.ok_or("the system reports no peak memory")?.parse::<f64>()? / 1024.0)
}

/// Has a peer rest while another works, and go on then.
async fn suspended<T>(peer: &Child, work: impl Future<Output = Fallible<T>>) -> Fallible<T> {
    let pid = peer.id().ok_or("the peer has ended")?.to_string();
    let signal = |name: &str| Command::new("kill").args([name, pid.as_str()]).status();
    signal("-STOP")?;
    let done = work.await;
    signal("-CONT")?;
    done
}
