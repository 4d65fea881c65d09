//! The promises that every store makes.

use crate::common::open_with;
use malote_postgres::Postgres;

async fn open() -> Option<Postgres> {
    open_with(|builder| builder.connections(20)).await
}

malote_testkit::store_conformance!(open);
malote_testkit::inspect_conformance!(open);
