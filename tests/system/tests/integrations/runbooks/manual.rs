//! The commands in the code blocks of runbooks.

use std::{cell::RefCell, path::Path};

/// The commands that have not been run, each with the heading of its runbook.
pub struct Manual(RefCell<Vec<(String, String)>>);

impl Manual {
    pub fn read(pages: &[&str]) -> Self {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/operating");
        Self::parse(&String::from_iter(pages.iter().map(|page| std::fs::read_to_string(folder.join(page)).unwrap())))
    }

    fn parse(text: &str) -> Self {
        let (text, mut commands) = (text.replace("\\\n", ""), Vec::new());
        let (mut heading, mut is_code) = ("", false);
        for line in text.lines().map(str::trim) {
            is_code ^= line.starts_with("```");
            if !is_code && line.starts_with('#') {
                heading = line.trim_start_matches(['#', ' ']);
            } else if let Some(command) = line.trim_start_matches("$ ").strip_prefix("malote ").filter(|_| is_code) {
                commands.push((heading.to_owned(), command.to_owned()));
            }
        }
        Self(commands.into())
    }

    /// Removes the next command of a runbook, which must begin as `expected`, and returns its arguments.
    pub fn take(&self, runbook: &str, expected: &str) -> Vec<String> {
        let mut commands = self.0.borrow_mut();
        let next = commands.iter().position(|(heading, _)| heading == runbook);
        let (_, command) = commands.remove(next.unwrap_or_else(|| panic!("{runbook:?} lacks `malote {expected}`")));
        assert!(command.starts_with(expected), "{runbook:?} continues with `{command}`, its test with `{expected}`");
        shlex::split(&command).expect("balanced quotes")
    }

    pub fn assert_all_taken(&self) {
        let commands = self.0.borrow();
        assert!(commands.is_empty(), "no scenario runs {commands:?}");
    }
}

#[test]
#[should_panic(expected = r#"no scenario runs [("Pause", "resume a")]"#)]
fn a_command_that_is_not_run_fails_the_test() {
    let manual = Manual::parse(
        "## Pause\nmalote waits.\n```sh\nmalote pause \\\n 'a b' # first\n# then\n$ malote resume a\n```",
    );
    assert_eq!(manual.take("Pause", "pause"), ["pause", "a b"]);
    manual.assert_all_taken();
}
