//! The console's pages in a real browser.

mod differences;
mod approval;
mod pages;
mod sagas;
mod search;
