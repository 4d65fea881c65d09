//! Earlier releases placed every key by Java's hash, so their databases must never adopt another partitioner.

use crate::{common::TestStore, release::*};
use malote::{postgres::Postgres, sqlite::Sqlite};
use malote_core::internal::Placements;

async fn is_inherited(store: &dyn Placements) -> Option<bool> {
    store.stored_placements().await.unwrap().map(|stored| stored.is_inherited)
}

#[tokio::test]
async fn the_migration_marks_only_a_sqlite_store_that_has_published() {
    let store = Sqlite::open(&V0_6_0.sqlite_file("sqlite.sql").await).await.unwrap();
    assert_eq!(is_inherited(&store).await, None);
    store.migrate().await.unwrap();
    assert_eq!(is_inherited(&store).await, Some(true));
    assert_eq!(is_inherited(&Sqlite::fresh("new").await.unwrap()).await, Some(false));
}

#[tokio::test]
async fn the_migration_marks_only_a_postgresql_store_that_has_published() {
    let Some(url) = V0_6_0.postgres_database().await else { return };
    let store = Postgres::connect(&url).await.unwrap();
    assert_eq!(is_inherited(&store).await, None);
    store.migrate().await.unwrap();
    assert_eq!(is_inherited(&store).await, Some(true));
    assert_eq!(is_inherited(&Postgres::fresh("new").await.unwrap()).await, Some(false));
}
