//! Finds the installed PostgreSQL. `postgres_bin` in `scripts/lib.sh` searches in the same order.

use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use crate::servers::{
    process::{self, User},
    scratch,
};

/// A program of the server, such as `initdb`.
pub(super) fn server(program: &str) -> io::Result<PathBuf> {
    static FOLDER: LazyLock<Option<PathBuf>> = LazyLock::new(|| {
        let candidates = [on_path, by_pg_config, newest_of_debian].into_iter().filter_map(|find| find());
        candidates.into_iter().find(|folder| is_usable(folder))
    });
    let missing = || io::Error::new(ErrorKind::NotFound, "no PostgreSQL 15 or later on PATH or by pg_config");
    Ok(FOLDER.as_ref().ok_or_else(missing)?.join(program))
}

/// A program that may be installed without the server, such as `psql`.
pub fn client(program: &str) -> io::Result<PathBuf> {
    server(program).or_else(|_| process::find(program))
}

/// Client packages, and folders of links, have only some of the programs.
fn is_usable(folder: &Path) -> bool {
    // "postgres (PostgreSQL) 15.4 (Debian …)"
    let output = process::run("postgres", Command::new(folder.join("postgres")).arg("--version"), None);
    let major =
        output.ok().and_then(|text| text.split(|c: char| !c.is_ascii_digit()).find_map(|n| n.parse::<u32>().ok()));
    folder.join("pg_isready").is_file() && major >= Some(15)
}

fn on_path() -> Option<PathBuf> {
    Some(process::find("initdb").ok()?.canonicalize().ok()?.parent()?.to_owned())
}

fn by_pg_config() -> Option<PathBuf> {
    Some(process::run("pg_config", Command::new("pg_config").arg("--bindir"), None).ok()?.trim().into())
}

fn newest_of_debian() -> Option<PathBuf> {
    let version = |folder: &PathBuf| folder.file_name()?.to_str()?.parse::<u32>().ok();
    let folders = fs::read_dir("/usr/lib/postgresql").ok()?.flatten().map(|entry| entry.path());
    Some(folders.filter(|folder| folder.join("bin/postgres").is_file()).max_by_key(version)?.join("bin"))
}

/// PostgreSQL refuses to run as root: then it runs as the user that its package made, or as nobody.
pub(in crate::servers) fn service_user() -> io::Result<Option<User>> {
    if !scratch::is_root() {
        return Ok(None);
    }
    let id = |flag, name| process::run("id", Command::new("id").args([flag, name]), None).ok()?.trim().parse().ok();
    let find = |name| Some(User { id: id("-u", name)?, group: id("-g", name)? });
    match find("postgres").or_else(|| find("nobody")) {
        Some(user) => Ok(Some(user)),
        None => Err(io::Error::new(ErrorKind::NotFound, "PostgreSQL needs a user that is not root")),
    }
}
