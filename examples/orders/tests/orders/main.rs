//! Tests of the saga and of the map. `tests/system` runs the services as processes.
#![allow(missing_docs)]

mod map;
mod saga;
