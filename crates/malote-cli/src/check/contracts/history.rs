//! Earlier versions of the flow documents, from Git.

use crate::{
    input::files::{self, Current, Files, canonical},
    output::CommandError,
    topology::Documents,
};
use chrono::{DateTime, Utc};
use malote::topology::Map;
use malote_core::internal::document::Document;
use std::{
    cell::RefCell,
    collections::BTreeSet,
    io::{self, BufRead, BufReader, Read, Write},
    path::{Path, PathBuf},
    process::{Child, ChildStdout, Command, Stdio},
};

pub struct Version {
    /// The reference as it was given, or an abbreviated commit.
    pub name: String,
    pub map: Map,
    /// Its saga documents; only for the reference itself.
    pub sagas: Vec<Document>,
}

/// The current files, remembering which were read.
#[derive(Default)]
pub struct Tracked(RefCell<BTreeSet<PathBuf>>);

impl Files for Tracked {
    fn text(&self, path: &Path) -> io::Result<Option<String>> {
        let text = Current.text(path)?;
        self.0.borrow_mut().insert(canonical(path));
        Ok(text)
    }

    fn peek(&self, path: &Path) -> Option<String> {
        Current.peek(path)
    }
}

/// Returns the version at a reference, then those before it on its own branch. What cannot be checked goes to `notes`.
pub fn versions(
    documents: &Documents,
    current: &Tracked,
    reference: &str,
    since: Option<DateTime<Utc>>,
    notes: &mut Vec<String>,
) -> Result<Vec<Version>, CommandError> {
    let failed = |why: String| CommandError::new(format!("--against {reference}"), why);
    let folder = documents.settings.as_deref().and_then(Path::parent).unwrap_or(Path::new("."));
    let repository = Repository::open(folder).map_err(failed)?;
    let head =
        repository.git(&["rev-parse", "--verify", "--quiet", "--end-of-options", &format!("{reference}^{{commit}}")]);
    let head =
        head.map_err(|_| failed("no such commit in this clone; in CI, fetch the branch with its history".into()))?;

    let at_head = repository.at(&head);
    let map = documents.load(&at_head).map_err(|error| failed(error.to_string()))?;
    let sagas = documents.sagas(&at_head).map_err(|error| failed(error.to_string()))?;
    let mut paths = BTreeSet::new();
    for path in current.0.borrow().union(&at_head.read.borrow()) {
        match repository.relative(path) {
            None => {
                notes.push(format!("{} is outside this repository, so its history was not checked", path.display()))
            }
            Some(name) => {
                if repository.blob(&head, &name).map_err(|error| failed(error.to_string()))?.is_none() {
                    notes.push(format!("{name} does not exist at {reference}"));
                }
                paths.insert(name);
            }
        }
    }
    let since = since.map_or(i64::MIN, |since| since.timestamp());
    if repository.git(&["rev-parse", "--is-shallow-repository"]).map_err(failed)? == "true"
        && repository.log(&head, &BTreeSet::new()).map_err(failed)?.last().is_none_or(|(oldest, _)| *oldest >= since)
    {
        return Err(failed("this clone is shallow and lacks earlier versions; run `git fetch --unshallow`".into()));
    }
    let mut versions = vec![Version { name: reference.to_owned(), map, sagas }];
    for (commit, map) in repository.earlier_maps(documents, &head, paths, since).map_err(failed)? {
        match map {
            Ok(map) if versions.last().is_some_and(|later| later.map == map) => {}
            Ok(map) => versions.push(Version { name: commit, map, sagas: Vec::new() }),
            Err(error) => notes.push(format!("commit {commit} was not checked: {error}")),
        }
    }
    versions.retain(|version| !version.map.flow.services.is_empty());
    Ok(versions)
}

/// A commit, and its documents if they can be read.
type Loaded = (String, Result<Map, CommandError>);

struct Repository {
    root: PathBuf,
    /// `git cat-file --batch`: one process reads all files.
    reader: RefCell<(Child, BufReader<ChildStdout>)>,
}

fn git(folder: &Path, arguments: &[&str]) -> Result<String, String> {
    let output = Command::new("git").current_dir(folder).args(arguments).output();
    let output = output.map_err(|error| format!("cannot run git: {error}"))?;
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim_end().to_owned();
    if output.status.success() { Ok(text(&output.stdout)) } else { Err(format!("git: {}", text(&output.stderr))) }
}

impl Repository {
    fn open(folder: &Path) -> Result<Self, String> {
        let root = canonical(Path::new(&git(folder, &["rev-parse", "--show-toplevel"])?));
        let mut command = Command::new("git");
        command.current_dir(&root).args(["cat-file", "--batch"]).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().map_err(|error| format!("cannot run git: {error}"))?;
        let output = BufReader::new(child.stdout.take().ok_or("git has no output")?);
        Ok(Self { root, reader: RefCell::new((child, output)) })
    }

    fn git(&self, arguments: &[&str]) -> Result<String, String> {
        git(&self.root, arguments)
    }

    /// The times and names of the commits that changed these paths, the latest first; without paths, of all commits.
    fn log(&self, head: &str, paths: &BTreeSet<String>) -> Result<Vec<(i64, String)>, String> {
        let log = [
            "--literal-pathspecs",
            "log",
            "--no-show-signature",
            "--no-follow",
            "--first-parent",
            "--format=%ct %h",
            head,
            "--",
        ];
        let log = self.git(&log.into_iter().chain(paths.iter().map(String::as_str)).collect::<Vec<_>>())?;
        let commits = log.lines().filter_map(|line| line.split_once(' '));
        Ok(commits.map(|(time, name)| (time.parse().unwrap_or(i64::MAX), name.to_owned())).collect())
    }

    /// The versions before that of `head` which were replaced at or after `since`, the latest first.
    fn earlier_maps(
        &self,
        documents: &Documents,
        head: &str,
        mut paths: BTreeSet<String>,
        since: i64,
    ) -> Result<Vec<Loaded>, String> {
        // an earlier version may list other files, which have a history of their own
        while !paths.is_empty() {
            let (changes, known) = (self.log(head, &paths)?, paths.len());
            // each change replaced the version of the commit that follows it in the log
            let replaced =
                changes.iter().zip(changes.iter().skip(1)).take_while(|((replaced, _), _)| *replaced >= since);
            let mut maps = Vec::new();
            for (_, (_, commit)) in replaced {
                let files = self.at(commit);
                maps.push((commit.clone(), documents.load(&files)));
                paths.extend(files.read.borrow().iter().filter_map(|path| self.relative(path)));
            }
            if paths.len() == known {
                return Ok(maps);
            }
        }
        Ok(Vec::new())
    }

    fn at<'r>(&'r self, commit: &'r str) -> Commit<'r> {
        Commit { repository: self, commit, read: RefCell::default() }
    }

    /// A file's name within the repository.
    fn relative(&self, path: &Path) -> Option<String> {
        let parts: Option<Vec<_>> = path.strip_prefix(&self.root).ok()?.iter().map(|part| part.to_str()).collect();
        Some(parts?.join("/")).filter(|name| !name.contains('\n'))
    }

    fn blob(&self, commit: &str, name: &str) -> io::Result<Option<Vec<u8>>> {
        let (child, output) = &mut *self.reader.borrow_mut();
        writeln!(child.stdin.as_mut().ok_or(io::ErrorKind::BrokenPipe)?, "{commit}:{name}")?;
        let mut header = String::new();
        output.read_line(&mut header)?;
        let size = match header.split_whitespace().next_back() {
            Some("missing" | "submodule") => return Ok(None),
            size => {
                size.and_then(|size| size.parse::<u64>().ok()).ok_or_else(|| io::Error::other("git cannot read it"))?
            }
        };
        // a line feed follows the content
        let mut content = Vec::new();
        output.take(size + 1).read_to_end(&mut content)?;
        content.pop();
        Ok(header.contains(" blob ").then_some(content))
    }
}

impl Drop for Repository {
    fn drop(&mut self) {
        // closes its input, which ends it
        let _ = self.reader.get_mut().0.wait();
    }
}

/// The files of one commit. Those outside the repository are as they are now.
struct Commit<'r> {
    repository: &'r Repository,
    commit: &'r str,
    read: RefCell<BTreeSet<PathBuf>>,
}

impl Commit<'_> {
    fn content(&self, path: &Path) -> io::Result<Option<String>> {
        match self.repository.relative(&canonical(path)) {
            Some(name) => self.repository.blob(self.commit, &name)?.map(|bytes| files::decoded(&bytes)).transpose(),
            None => Current.text(path),
        }
    }
}

impl Files for Commit<'_> {
    fn is_current(&self) -> bool {
        false
    }

    fn text(&self, path: &Path) -> io::Result<Option<String>> {
        let text = self.content(path)?;
        self.read.borrow_mut().extend(text.is_some().then(|| canonical(path)));
        Ok(text)
    }

    fn peek(&self, path: &Path) -> Option<String> {
        self.content(path).ok()?
    }

    fn list(&self, folder: &Path) -> Vec<PathBuf> {
        let Some(name) = self.repository.relative(&canonical(folder)) else { return Current.list(folder) };
        let names = self.repository.git(&["ls-tree", "-z", "--name-only", &format!("{}:{name}", self.commit)]);
        names.unwrap_or_default().split_terminator('\0').map(|name| folder.join(name)).collect()
    }
}
