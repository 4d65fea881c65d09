//! Reads a JSON Schema file, together with the files that it refers to. URLs are never fetched.

use crate::{
    input::files::{Files, canonical},
    output::CommandError,
};
use serde_json::{Value, json};
use std::{
    io::ErrorKind,
    path::{Path, PathBuf},
};

const MAX_FILES: usize = 1000;

/// Reads `FILE` or `FILE#/POINTER`. Other files become definitions of the result.
pub fn load(folder: &Path, name: &str, files: &dyn Files) -> Result<Option<Value>, CommandError> {
    let (file, pointer) = name.split_once("#/").map_or((name, None), |(file, pointer)| (file, Some(pointer)));
    let file = folder.join(file);
    let Some(text) = files.text(&file).map_err(|error| CommandError::new(file.display(), error))? else {
        return Ok(None);
    };
    let mut bundle =
        Bundle { files, paths: vec![canonical(&file)], unread: vec![parse(&file, &text)?], is_part: pointer.is_some() };
    let mut schemas = Vec::new();
    while let Some(mut schema) = bundle.unread.get_mut(schemas.len()).map(Value::take) {
        bundle.follow(&mut schema, schemas.len())?;
        schemas.push(schema);
    }
    let mut root = match pointer {
        Some(pointer) => json!({ "$ref": format!("#{}/{pointer}", bundle.location(0)) }),
        None => schemas[0].take(),
    };
    for (index, mut schema) in schemas.into_iter().enumerate().skip(usize::from(pointer.is_none())) {
        // its references now start at the root
        schema.as_object_mut().map(|keywords| keywords.remove("$id"));
        let definitions = root.as_object_mut().map(|root| root.entry("$defs").or_insert_with(|| json!({})));
        if let Some(Value::Object(definitions)) = definitions {
            definitions.insert(format!("file{index}"), schema);
        }
    }
    Ok(Some(root))
}

fn parse(file: &Path, text: &str) -> Result<Value, CommandError> {
    serde_json::from_str(text).map_err(|error| CommandError::new(file.display(), format!("not valid JSON: {error}")))
}

struct Bundle<'f> {
    files: &'f dyn Files,
    paths: Vec<PathBuf>,
    /// The content of each path, until its references are followed.
    unread: Vec<Value>,
    /// Whether the schema is only a part of the first file.
    is_part: bool,
}

impl Bundle<'_> {
    /// The JSON pointer of a file in the result.
    fn location(&self, index: usize) -> String {
        if index == 0 && !self.is_part { String::new() } else { format!("/$defs/file{index}") }
    }

    /// Rewrites the references in a part of the file `own`.
    fn follow(&mut self, schema: &mut Value, own: usize) -> Result<(), CommandError> {
        match schema {
            Value::Array(members) => members.iter_mut().try_for_each(|member| self.follow(member, own)),
            Value::Object(members) => {
                if let Some(Value::String(reference)) = members.get_mut("$ref") {
                    let (file, fragment) = reference.split_once('#').unwrap_or((reference, ""));
                    let index = if file.is_empty() { Some(own) } else { self.include(own, file)? };
                    let is_pointer = fragment.is_empty() || fragment.starts_with('/');
                    if let Some(index) = index {
                        *reference =
                            format!("#{}{fragment}", if is_pointer { self.location(index) } else { String::new() });
                    }
                }
                members.values_mut().try_for_each(|member| self.follow(member, own))
            }
            _ => Ok(()),
        }
    }

    /// Returns the index of a file. A name that is no file may be an `$id` within the document.
    fn include(&mut self, from: usize, name: &str) -> Result<Option<usize>, CommandError> {
        if name.contains(':') || name.starts_with('/') {
            return Ok(None);
        }
        let path = canonical(&self.paths[from].with_file_name(name));
        if let Some(known) = self.paths.iter().position(|known| *known == path) {
            return Ok(Some(known));
        }
        let text = match self.files.text(&path) {
            Ok(Some(_)) if self.paths.len() == MAX_FILES => {
                return Err(CommandError::new(
                    self.paths[0].display(),
                    format!("refers to more than {MAX_FILES} files"),
                ));
            }
            Ok(Some(text)) => text,
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(CommandError::new(path.display(), error)),
            _ => return Ok(None),
        };
        self.unread.push(parse(&path, &text)?);
        self.paths.push(path);
        Ok(Some(self.paths.len() - 1))
    }
}
