//! Reads a JSON Schema file, together with the files that it refers to. URLs are never fetched.

use crate::{
    input::files::{Files, canonical},
    output::CommandError,
    schema::bundle::{Document, External, bundle},
};
use serde_json::Value;
use std::{
    collections::{HashMap, HashSet},
    io::ErrorKind,
    path::{Path, PathBuf},
};
use url::Url;

const MAX_FILES: usize = 1000;
const EXTENSIONS: [&str; 3] = ["json", "yaml", "yml"];

/// Reads `FILE` or `FILE#/POINTER`. Other files become definitions of the result.
pub fn load(folder: &Path, name: &str, files: &dyn Files) -> Result<Option<Value>, CommandError> {
    let (file, pointer) = name.find("#/").map_or((name, None), |at| (&name[..at], Some(&name[at + 1..])));
    let file = folder.join(file);
    let Some(text) = files.text(&file).map_err(|error| CommandError::new(file.display(), error))? else {
        return Ok(None);
    };
    with_references(&file, parse(&file, &text)?, pointer, files).map(Some)
}

/// Resolves the references of a schema that is embedded in `file`. In them, `#` is the schema, not the file.
pub fn inline(file: &Path, content: Value, files: &dyn Files) -> Result<Value, CommandError> {
    with_references(file, document(file, content)?, None, files)
}

fn with_references(
    file: &Path,
    root: Document,
    pointer: Option<&str>,
    files: &dyn Files,
) -> Result<Value, CommandError> {
    let (mut search, mut found) = (Search { files, ids: HashMap::new() }, HashSet::new());
    let mut retrieve = |reference: &External<'_>| {
        let document = search.find(reference)?;
        found.extend(document.as_ref().map(|document| document.location.clone()));
        match found.len() {
            ..=MAX_FILES => Ok(document),
            _ => Err(CommandError::new(file.display(), format!("refers to more than {MAX_FILES} files"))),
        }
    };
    bundle(root, pointer, &mut retrieve)
}

fn parse(file: &Path, text: &str) -> Result<Document, CommandError> {
    let failed = |why: String| CommandError::new(file.display(), why);
    let content = serde_json::from_str(text).or_else(|error| match has_extension(file, &EXTENSIONS[1..]) {
        true => parse_yaml(text),
        false => Err(format!("not valid JSON: {error}")),
    });
    document(file, content.map_err(failed)?)
}

fn document(file: &Path, content: Value) -> Result<Document, CommandError> {
    let location =
        Url::from_file_path(canonical(file)).map_err(|()| CommandError::new(file.display(), "has no absolute path"))?;
    Ok(Document { location, content })
}

#[cfg(feature = "contracts")]
fn parse_yaml(text: &str) -> Result<Value, String> {
    // as in YAML 1.2, `NO` and `on` are strings
    let options = serde_saphyr::options! { strict_booleans: true, with_snippet: false };
    let message = |error: serde_saphyr::Error| error.render_with_formatter(&serde_saphyr::UserMessageFormatter);
    serde_saphyr::from_str_with_options(text, options).map_err(|error| format!("not valid YAML: {}", message(error)))
}

#[cfg(not(feature = "contracts"))]
fn parse_yaml(_: &str) -> Result<Value, String> {
    Err("reading YAML requires a build with the feature `contracts`".into())
}

fn has_extension(file: &Path, extensions: &[&str]) -> bool {
    file.extension().is_some_and(|own| extensions.iter().any(|extension| own.eq_ignore_ascii_case(extension)))
}

struct Search<'f> {
    files: &'f dyn Files,
    /// The schema files of each searched folder, with their URIs.
    ids: HashMap<PathBuf, Vec<(PathBuf, Url)>>,
}

impl Search<'_> {
    fn find(&mut self, External { name, uri, referrer }: &External<'_>) -> Result<Option<Document>, CommandError> {
        let Ok(own) = referrer.location.to_file_path() else { return Ok(None) };
        // `file://money.json` formally names a host, but is written for a relative path
        let name = name.strip_prefix("file://").or(name.strip_prefix("file:")).unwrap_or(name);
        let named = (!name.contains(':') && !name.starts_with('/')).then(|| own.with_file_name(name));
        if let Some(document) = named.map(|path| self.read(&path)).transpose()?.flatten() {
            return Ok(Some(document));
        }
        // files are usually laid out like their URIs
        let relative = referrer.uri().make_relative(uri);
        let expected = relative.and_then(|relative| referrer.location.join(&relative).ok()?.to_file_path().ok());
        let spellings = |path: &PathBuf| ["", "json", "yaml", "yml"].map(|it| path.with_added_extension(it));
        for path in expected.iter().flat_map(spellings) {
            if let Some(document) = self.read(&path)?.filter(|it| [*uri, &it.location].contains(&&it.uri())) {
                return Ok(Some(document));
            }
        }
        for folder in expected.iter().chain([&own]).filter_map(|path| path.parent()) {
            if let Some(path) = self.declaring(folder, uri)? {
                return self.read(&path);
            }
        }
        Ok(None)
    }

    /// The file in a folder that has this `$id`.
    fn declaring(&mut self, folder: &Path, uri: &Url) -> Result<Option<PathBuf>, CommandError> {
        let ids = self.ids.entry(folder.to_owned()).or_insert_with(|| {
            let paths = self.files.list(folder).into_iter().filter(|path| has_extension(path, &EXTENSIONS));
            // the folder may have files of any kind
            let uri = |path: &Path| Some(parse(path, &self.files.peek(path)?).ok()?.uri());
            paths.filter_map(|path| uri(&path).map(|uri| (canonical(&path), uri))).collect()
        });
        let mut paths: Vec<_> = ids.iter().filter(|(_, id)| id == uri).map(|(path, _)| path.clone()).collect();
        paths.sort();
        paths.dedup();
        match &paths[..] {
            [one, other, ..] => Err(CommandError::new(
                one.display(),
                format!("has the same $id as {}, so a $ref to {uri} is ambiguous", other.display()),
            )),
            _ => Ok(paths.pop()),
        }
    }

    fn read(&self, path: &Path) -> Result<Option<Document>, CommandError> {
        const ABSENT: [ErrorKind; 3] = [ErrorKind::NotFound, ErrorKind::IsADirectory, ErrorKind::NotADirectory];
        let path = canonical(path);
        match self.files.text(&path) {
            Ok(text) => text.map(|text| parse(&path, &text)).transpose(),
            Err(error) if ABSENT.contains(&error.kind()) => Ok(None),
            Err(error) => Err(CommandError::new(path.display(), error)),
        }
    }
}
