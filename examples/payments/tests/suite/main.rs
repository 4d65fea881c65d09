//! One program, for each further one takes as long to build as all of this. Beside this folder stands what needs a process
//! for itself.
#![allow(missing_docs, clippy::duplicate_mod)]

#[path = "../support/mod.rs"]
mod support;

mod bad_input;
mod channels;
mod demo;
mod frozen;
mod killed;
mod kills;
mod program;
mod servers;
mod stuck;

// the handlers are compiled for each store, and so are their tests
#[path = "."]
mod sqlite {
    use crate::support::Store;
    use malote::sqlite::Sqlite as Db;
    use payments::sqlite as services;
    mod handlers;

    fn store(_: &[&str]) -> Option<Store> {
        Some(Store::Files)
    }
}

#[path = "."]
mod postgres {
    use crate::support::Store;
    use malote::postgres::Postgres as Db;
    use payments::postgres as services;
    mod handlers;

    fn store(services: &[&str]) -> Option<Store> {
        Store::postgres(services)
    }
}
