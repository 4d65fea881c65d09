//! Resolves a path or `sqlite:` URL to a file.

use sqlx::sqlite::SqliteConnectOptions;
use std::{
    env,
    path::{Path, PathBuf},
    str::FromStr,
};

/// A path is literal. A `sqlite:` URL is percent-decoded and `?` starts its options, unless the literal path exists.
pub(super) fn options(url_or_path: &str) -> Result<SqliteConnectOptions, sqlx::Error> {
    if !url_or_path.starts_with("sqlite:") {
        return Ok(SqliteConnectOptions::new().filename(expand_home(Path::new(url_or_path))));
    }
    let written = url_or_path.trim_start_matches("sqlite://").trim_start_matches("sqlite:");
    if Path::new(written).is_file() {
        return Ok(SqliteConnectOptions::new().filename(written));
    }
    let options = SqliteConnectOptions::from_str(url_or_path)?;
    let written = Path::new(written.split('?').next().unwrap_or_default());
    let decoded = options.get_filename().to_owned();
    let is_written = written.is_file() || (has_folder(written) && !has_folder(&decoded));
    let path = if is_written && !decoded.is_file() { written.to_owned() } else { expand_home(&decoded) };
    Ok(options.filename(path))
}

fn has_folder(path: &Path) -> bool {
    path.parent().is_some_and(|folder| folder == Path::new("") || folder.is_dir())
}

/// Where no shell has seen it, `~/` is still in the path.
fn expand_home(path: &Path) -> PathBuf {
    match (path.strip_prefix("~"), env::home_dir()) {
        (Ok(rest), Some(home)) if !path.exists() => home.join(rest),
        _ => path.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;

    #[test]
    fn a_file_is_the_one_that_is_there_as_it_was_typed() {
        let folder = tempfile::tempdir().expect("a folder");
        let odd = folder.path().join("100%41 #1");
        fs::create_dir(&odd).expect("made");
        fs::write(odd.join("a.db"), "").expect("written");
        let (odd, plain) = (odd.to_str().expect("text"), folder.path().to_str().expect("text"));
        for (typed, meant) in [
            (format!("{odd}/a.db"), format!("{odd}/a.db")),
            (format!("sqlite:{odd}/a.db"), format!("{odd}/a.db")),
            (format!("sqlite:{odd}/a.db?mode=rwc"), format!("{odd}/a.db")),
            (format!("sqlite://{odd}/new.db"), format!("{odd}/new.db")),
            (format!("sqlite:{plain}/100%2541%20%231/a.db"), format!("{odd}/a.db")),
            (format!("sqlite:{plain}/new%20b.db?mode=rwc"), format!("{plain}/new b.db")),
            (format!("{plain}/new%20b.db?x"), format!("{plain}/new%20b.db?x")),
            ("~/a.db".into(), env::home_dir().expect("a home").join("a.db").display().to_string()),
        ] {
            let found = options(&typed).expect("read").get_filename().to_owned();
            assert_eq!(found, Path::new(&meant), "{typed}");
        }
        assert!(options("sqlite:a.db?colour=red").is_err());
    }
}
