//! One test program, because each further one would take as long to build.
#![allow(missing_docs, clippy::duplicate_mod)]

mod support;

mod bad_input;
mod channels;
mod demo;
mod frozen;
mod kills;
mod metrics;
mod otlp;
mod program;
mod servers;
mod soak;
mod stuck;

// the handlers are compiled for each store, and so are their tests
#[path = "."]
mod sqlite {
    use crate::support::Storage;
    use malote::sqlite::Sqlite as Db;
    use payments::sqlite as services;
    mod handlers;

    fn storage(_: &[&str]) -> Option<Storage> {
        Some(Storage::sqlite())
    }
}

#[path = "."]
mod postgres {
    use crate::support::Storage;
    use malote::postgres::Postgres as Db;
    use payments::postgres as services;
    mod handlers;

    fn storage(services: &[&str]) -> Option<Storage> {
        Storage::postgres(services)
    }
}
