//! Finds PostgreSQL's server programs, which most packages do not put on `PATH`.

use crate::output::CommandError;
use std::{
    env, fs,
    path::{Path, PathBuf},
    process::Command,
};

const OLDEST: u32 = 15;
/// Directories of installations, and the prefix of their names: Debian, Red Hat, Homebrew (three) and Postgres.app.
const INSTALLATIONS: [(&str, &str); 6] = [
    ("usr/lib/postgresql", ""),
    ("usr", "pgsql-"),
    ("opt/homebrew/opt", "postgresql"),
    ("usr/local/opt", "postgresql"),
    ("home/linuxbrew/.linuxbrew/opt", "postgresql"),
    ("Applications/Postgres.app/Contents/Versions", ""),
];
/// conda's base environments, in the home directory.
const CONDA: [&str; 4] = ["miniforge3", "miniconda3", "anaconda3", "micromamba"];

/// The directory of the programs. `required` is the major version of existing data.
pub fn find(required: Option<u32>) -> Result<PathBuf, CommandError> {
    let path = env::var_os("PATH").unwrap_or_default();
    let active = env::var_os("CONDA_PREFIX").map(|prefix| Path::new(&prefix).join("bin"));
    let bases = env::home_dir().into_iter().flat_map(|home| CONDA.map(|base| home.join(base).join("bin")));
    let mut candidates = env::split_paths(&path).chain(active).chain(installed(Path::new("/"))).chain(bases);
    let fits = |version: u32| required.map_or(version >= OLDEST, |required| version == required);
    candidates.find(|directory| directory.is_absolute() && version(directory).is_some_and(fits)).ok_or_else(|| {
        CommandError(match required {
            Some(version) => format!(
                "the data in .malote needs PostgreSQL {version}, which was not found; add its programs to PATH, or delete \
                 .malote to start with empty databases"
            ),
            None => format!(
                "PostgreSQL {OLDEST} or later was not found; install it (`apt install postgresql`, `dnf install \
                 postgresql-server`, `brew install postgresql@17` or `conda install postgresql`), add initdb and postgres to \
                 PATH, or use a running server with --postgres URL"
            ),
        })
    })
}

/// The usual directories, the newest of each kind first.
fn installed(root: &Path) -> Vec<PathBuf> {
    let versions = |(parent, prefix): (&str, &str)| {
        let entries = fs::read_dir(root.join(parent)).into_iter().flatten().flatten();
        let entries = entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(prefix));
        let mut found = Vec::from_iter(entries.map(|entry| entry.path().join("bin")));
        found.sort();
        found.into_iter().rev()
    };
    let unversioned = ["usr/local/pgsql/bin", "opt/conda/bin"].map(|directory| root.join(directory));
    INSTALLATIONS.into_iter().flat_map(versions).chain(unversioned).filter(|directory| directory.is_dir()).collect()
}

/// Reads the major version from output such as `postgres (PostgreSQL) 17.2`.
fn version(directory: &Path) -> Option<u32> {
    let server = directory.join("initdb").is_file().then(|| directory.join("postgres"))?;
    let output = String::from_utf8(Command::new(server).arg("--version").output().ok()?.stdout).ok()?;
    output.split(|c: char| !c.is_ascii_digit()).find_map(|digits| digits.parse().ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_usual_installations_are_found_newest_first() {
        let root = tempfile::tempdir().unwrap();
        let expected = [
            "usr/lib/postgresql/17/bin",
            "usr/lib/postgresql/15/bin",
            "usr/pgsql-16/bin",
            "opt/homebrew/opt/postgresql@17/bin",
            "opt/conda/bin",
        ];
        for directory in expected.iter().chain(&["usr/local/bin", "opt/homebrew/opt/libpq/bin"]) {
            fs::create_dir_all(root.path().join(directory)).unwrap();
        }
        assert_eq!(installed(root.path()), expected.map(|directory| root.path().join(directory)));
    }
}
