//! One test program, because each further one would take as long to build.
#![allow(missing_docs)]

mod support;

mod flow;
mod kills;
mod operators;
mod program;
mod saga;
