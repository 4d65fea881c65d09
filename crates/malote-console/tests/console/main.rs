//! One program, for each further one takes as long to build as all of this.
#![allow(missing_docs)]

mod access;
mod acts;
mod browser;
mod chromium;
mod diagnosis;
mod flows;
mod groups;
mod hostile;
mod index;
mod keys;
mod markup;
mod nginx;
mod pages;
mod proxy;
mod reconciliation;
mod released;
mod requests;
mod search;
mod shop;
mod timeline;
mod verify;
