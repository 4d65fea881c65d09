//! The console's pages in a real browser.

mod differences;
mod pages;
mod sagas;
