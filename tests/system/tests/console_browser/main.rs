//! The console's pages in a real browser, and behind nginx.
#![allow(missing_docs)]

mod browser;
mod nginx;
mod sagas;

#[path = "../../../../crates/malote-console/tests/console"]
#[allow(dead_code, reason = "the console's own tests use the rest")]
mod fixtures {
    pub mod browser;
    pub mod markup;
    pub mod shop;
}
