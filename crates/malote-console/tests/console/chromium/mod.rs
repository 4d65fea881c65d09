//! The console's pages in a real browser.

mod pages;
mod sagas;
