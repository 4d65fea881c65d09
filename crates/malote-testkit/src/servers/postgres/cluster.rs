//! Creates the data folder of a cluster.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{PermissionsExt, chown};
use std::path::{Path, PathBuf};
use std::process::Command;

use super::programs;
use crate::servers::{process, scratch::Scratch};

/// Names an empty cluster to copy, which is several times cheaper than `initdb`.
pub(in crate::servers) const TEMPLATE_ENV: &str = "MALOTE_TEST_POSTGRES_TEMPLATE";

/// A data folder, removed on drop.
#[derive(Debug)]
pub(in crate::servers) struct Cluster {
    pub(super) user: Option<process::User>,
    pub(super) scratch: Scratch,
}

impl Cluster {
    /// A cluster without user databases.
    pub(in crate::servers) fn empty() -> io::Result<Self> {
        if let Some(template) = std::env::var_os(TEMPLATE_ENV) {
            return Self::made_by(Command::new("cp").arg("-R").arg(Path::new(&template).join(".")));
        }
        let ctype = if cfg!(target_os = "macos") { "en_US.UTF-8" } else { "C.UTF-8" };
        let mut initdb = Command::new(programs::server("initdb")?);
        initdb.args(["--username=postgres", "--auth=trust", "--encoding=UTF8", "--locale=C", "--lc-ctype", ctype]);
        Self::made_by(initdb.args(["--no-sync", "--pgdata"]))
    }

    /// A copy of a running server that follows it.
    pub(super) fn standby_of(url: &str) -> io::Result<Self> {
        let mut copy = Command::new(programs::server("pg_basebackup")?);
        Self::made_by(copy.args([
            "--dbname",
            url,
            "--checkpoint=fast",
            "--no-sync",
            "--write-recovery-conf",
            "--pgdata",
        ]))
    }

    /// Runs a program that fills the folder, which becomes its last argument.
    fn made_by(program: &mut Command) -> io::Result<Self> {
        let cluster = Self { user: programs::service_user()?, scratch: Scratch::new("postgres")? };
        let data = cluster.data();
        fs::create_dir(&data)?;
        fs::set_permissions(&data, Permissions::from_mode(0o700))?;
        if let Some(user) = cluster.user {
            chown(&data, Some(user.id), Some(user.group))?;
        }
        let name = program.get_program().display().to_string();
        process::run(&name, program.arg(&data).current_dir(cluster.scratch.path()), cluster.user)?;
        Ok(cluster)
    }

    pub(in crate::servers) fn data(&self) -> PathBuf {
        self.scratch.path().join("data")
    }
}
