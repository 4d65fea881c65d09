//! The statements of the index, by name.

use malote_core::internal::NamedStatements;
use std::sync::LazyLock;

static ALL: LazyLock<NamedStatements> = LazyLock::new(|| {
    NamedStatements::parse(&[include_str!("../../../sql/events.sql"), include_str!("../../../sql/search.sql")])
});

pub(super) fn statement(name: &'static str) -> &'static str {
    ALL.text(name)
}
