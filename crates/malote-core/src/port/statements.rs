//! Files of SQL statements, in which a line `-- name: NAME` begins each statement.

use std::collections::BTreeMap;

/// The statements of several files, by name. `tests/support/tests/statements.rs` checks the names against their uses.
pub struct NamedStatements(BTreeMap<&'static str, &'static str>);

impl NamedStatements {
    /// Splits the files. The text before a file's first name describes the file.
    pub fn parse(files: &[&'static str]) -> Self {
        let parts = files.iter().flat_map(|file| file.split("\n-- name: ").skip(1));
        Self(parts.filter_map(|part| part.split_once('\n')).map(|(name, text)| (name.trim_end(), text)).collect())
    }

    /// The text of a statement, with its comments.
    pub fn get(&self, name: &str) -> Option<&'static str> {
        self.0.get(name).copied()
    }

    /// The text of a statement that the caller names in its source.
    ///
    /// # Panics
    /// If there is none.
    pub fn text(&self, name: &'static str) -> &'static str {
        self.get(name).unwrap_or_else(|| panic!("unknown statement {name}"))
    }

    /// Each name with its text.
    pub fn iter(&self) -> impl Iterator<Item = (&'static str, &'static str)> {
        self.0.iter().map(|(name, text)| (*name, *text))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{prelude::*, test_runner::RngSeed};

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), cases: 64, ..ProptestConfig::default() })]

        #[test]
        fn each_statement_is_read_as_written_with_either_line_ending(
            written in prop::collection::btree_map("[a-z_]{1,8}", prop::collection::vec("(-- )?[A-Za-z ;$']{0,12}", 1..4), 0..6),
            ending in prop::sample::select(vec!["\n", "\r\n"]),
        ) {
            let parts = written.iter().map(|(name, lines)| format!("\n-- name: {name}\n{}\n", lines.join("\n")));
            let file = format!("-- About the file.\n{}", String::from_iter(parts)).replace('\n', ending);
            let read = NamedStatements::parse(&[file.leak()]);
            prop_assert_eq!(read.iter().count(), written.len());
            for (name, lines) in &written {
                prop_assert_eq!(read.get(name).unwrap().replace('\r', "").trim_end().to_owned(), lines.join("\n").trim_end().to_owned());
            }
        }
    }
}
