//! The statements in `sql/`, by name.

use malote_core::internal::NamedStatements;
use std::sync::LazyLock;

pub(crate) static STORE: LazyLock<NamedStatements> = LazyLock::new(|| {
    NamedStatements::parse(&[
        include_str!("../sql/audit.sql"),
        include_str!("../sql/crashes.sql"),
        include_str!("../sql/dead_letters.sql"),
        include_str!("../sql/erasure.sql"),
        include_str!("../sql/findings.sql"),
        include_str!("../sql/flows.sql"),
        include_str!("../sql/formats.sql"),
        include_str!("../sql/identity.sql"),
        include_str!("../sql/inbox.sql"),
        include_str!("../sql/lanes.sql"),
        include_str!("../sql/missed_types.sql"),
        include_str!("../sql/offsets.sql"),
        include_str!("../sql/operations.sql"),
        include_str!("../sql/outbox.sql"),
        include_str!("../sql/pauses.sql"),
        include_str!("../sql/placements.sql"),
        include_str!("../sql/relay.sql"),
        include_str!("../sql/requests.sql"),
        include_str!("../sql/retention.sql"),
        include_str!("../sql/routing.sql"),
        include_str!("../sql/saga_actions.sql"),
        include_str!("../sql/saga_definitions.sql"),
        include_str!("../sql/saga_restore.sql"),
        include_str!("../sql/sagas.sql"),
        include_str!("../sql/scheduled.sql"),
        include_str!("../sql/search.sql"),
        include_str!("../sql/session.sql"),
        include_str!("../sql/settings.sql"),
        include_str!("../sql/status.sql"),
        include_str!("../sql/verify.sql"),
    ])
});

static EMBEDDED: LazyLock<NamedStatements> = LazyLock::new(|| {
    NamedStatements::parse(&[
        include_str!("../sql/embedded/groups.sql"),
        include_str!("../sql/embedded/identity.sql"),
        include_str!("../sql/embedded/records.sql"),
    ])
});

pub(crate) fn statement(name: &'static str) -> &'static str {
    STORE.text(name)
}

pub(crate) fn embedded(name: &'static str) -> &'static str {
    EMBEDDED.text(name)
}
