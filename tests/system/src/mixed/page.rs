//! The commands of the manual's page, which are the only ones that a switch may use.

const PAGE: &str = include_str!("../../../../docs/takeover.md");
/// The service of the page's example.
const EXAMPLE: &str = "ledger";

/// The page's commands, in its order.
#[derive(Clone, Copy)]
pub(super) enum Step {
    Migrate,
    RelayOldOutbox,
    Sidecar,
    RelayNewOutbox,
    CheckDrained,
}

impl Step {
    /// The arguments of `malote`, for this service.
    pub fn arguments(self, service: &str) -> Vec<String> {
        let commands = Vec::from_iter(code("sh").filter_map(|command| command.strip_prefix("malote ")));
        assert_eq!(commands.len(), Self::CheckDrained as usize + 1, "each command needs a step: {commands:?}");
        commands[self as usize].split(' ').map(|word| word.replace(EXAMPLE, service)).collect()
    }
}

/// The statement after which malote expects no relay of the old outbox.
pub(super) fn retire_old_outbox() -> &'static str {
    code("sql").next().expect("the page has a statement")
}

/// The contents of the page's code blocks in a language.
fn code(language: &str) -> impl Iterator<Item = &'static str> {
    PAGE.split("```").skip(1).step_by(2).filter_map(move |block| block.strip_prefix(language)).map(str::trim)
}
