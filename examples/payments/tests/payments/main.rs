//! Tests of the handlers, the map and the cost budgets. `tests/system` has the other tests of running services.
#![allow(missing_docs, clippy::duplicate_mod)]

#[cfg(feature = "postgres")]
mod batches;
mod map;
#[cfg(feature = "postgres")]
mod round_trips;

// the handlers are compiled for each store, and so are their tests
#[path = "."]
mod sqlite {
    use malote::sqlite::{Sqlite as Db, Tx};
    use payments::sqlite as services;
    mod handlers;
    mod versions;

    const COUNT_SCHEDULED: &str = "SELECT count(*) FROM malote_scheduled";

    fn location(folder: &std::path::Path) -> Option<String> {
        Some(folder.join("test.db").display().to_string())
    }
}

#[cfg(feature = "postgres")]
#[path = "."]
mod postgres {
    use malote::postgres::{Postgres as Db, Tx};
    use payments::postgres as services;
    mod handlers;
    mod versions;

    const COUNT_SCHEDULED: &str = "SELECT count(*) FROM malote.scheduled";

    fn location(_: &std::path::Path) -> Option<String> {
        malote_testkit::servers::fresh_database("payments")
    }
}
