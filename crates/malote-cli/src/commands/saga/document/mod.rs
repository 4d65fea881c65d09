//! `malote saga check` and `malote saga test`, which work on saga documents without a server.

pub mod check;
pub mod test;

use crate::{input::files, output::CommandError};
use malote_core::internal::document::Document;
use std::path::Path;

fn is_stdin(file: &Path) -> bool {
    file == Path::new("-")
}

fn error(file: &Path, why: impl std::fmt::Display) -> CommandError {
    if is_stdin(file) { CommandError::new("standard input", why) } else { CommandError::new(file.display(), why) }
}

fn read(file: &Path) -> Result<String, CommandError> {
    let text = if is_stdin(file) { files::read(std::io::stdin()) } else { files::text(file) };
    text.map_err(|why| error(file, why))
}

/// Reads a document, or those of a declaration.
fn load(file: &Path) -> Result<Vec<Document>, CommandError> {
    let documents = Document::parse_all(&read(file)?).map_err(|why| error(file, why))?;
    if documents.is_empty() { Err(error(file, "the declaration has no sagas")) } else { Ok(documents) }
}
