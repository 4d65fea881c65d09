//! The console's pages in a real browser.

mod approval;
mod differences;
mod pages;
mod sagas;
mod search;
