//! Folders for servers, gone when the server is.
//!
//! A process that is killed removes nothing. So each folder holds a file that
//! its owner keeps locked, and whoever makes the next folder first sweeps away
//! those whose lock is free.

use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{LazyLock, Once};
use std::time::Duration;

use tempfile::TempDir;

const PREFIX: &str = "malote-server-";
const LOCK: &str = "owner.lock";
/// A folder this young may not have its lock yet.
const YOUNG: Duration = Duration::from_secs(60);

/// A folder that is gone on drop.
#[derive(Debug)]
pub(super) struct Scratch {
    // The lock goes first: a folder without one is nobody's.
    _owner: File,
    folder: TempDir,
}

impl Scratch {
    pub(super) fn new(kind: &str) -> io::Result<Self> {
        static SWEEP: Once = Once::new();
        SWEEP.call_once(|| sweep(&base()));
        let folder = tempfile::Builder::new().prefix(&format!("{PREFIX}{kind}-")).tempdir_in(base())?;
        // The server may run as another user, who must get to its data.
        fs::set_permissions(folder.path(), Permissions::from_mode(0o755))?;
        let owner = File::create(folder.path().join(LOCK))?;
        owner.lock()?;
        Ok(Self { _owner: owner, folder })
    }

    pub(super) fn path(&self) -> &Path {
        self.folder.path()
    }
}

impl Drop for Scratch {
    /// Hundreds of databases are hundreds of thousands of files. Nobody has to wait until they are removed; what a
    /// kill leaves of them is swept away with the next folder.
    fn drop(&mut self) {
        let gone = self.path().with_extension("gone");
        if fs::rename(self.path(), &gone).is_ok() {
            let mut remove = Command::new("sh");
            remove.args(["-c", "rm -rf -- \"$0\" &"]).arg(&gone).process_group(0);
            // whoever reads what we say waits for its end
            let _ = remove.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).status();
        }
    }
}

/// Where folders are made: root's temporary folder may be closed to the user that PostgreSQL runs as, `/tmp` is not.
fn base() -> PathBuf {
    let base = std::env::temp_dir();
    let is_open = |folder: &Path| folder.metadata().is_ok_and(|folder| folder.mode() & 0o001 != 0);
    if !is_root() || base.ancestors().all(is_open) { base } else { PathBuf::from("/tmp") }
}

pub(super) fn is_root() -> bool {
    user_id() == 0
}

/// The owner of a new file: asking the kernel needs `unsafe`.
pub(super) fn user_id() -> u32 {
    static ID: LazyLock<u32> =
        LazyLock::new(|| tempfile::tempfile().and_then(|file| file.metadata()).map_or(u32::MAX, |file| file.uid()));
    *ID
}

/// Removes the folders of processes that are gone; what it cannot remove
/// (another user's, for one) is left to that user.
fn sweep(base: &Path) {
    let Ok(entries) = fs::read_dir(base) else {
        return;
    };
    for folder in entries.flatten().filter(|entry| entry.file_name().to_string_lossy().starts_with(PREFIX)) {
        let is_old = folder
            .metadata()
            .and_then(|data| data.modified())
            .is_ok_and(|made| made.elapsed().is_ok_and(|age| age > YOUNG));
        let is_nobodys = || File::open(folder.path().join(LOCK)).is_ok_and(|lock| lock.try_lock().is_ok());
        if is_old && is_nobodys() {
            let _ = fs::remove_dir_all(folder.path());
        }
    }
}
