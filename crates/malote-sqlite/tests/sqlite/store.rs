//! SQLite does what every store has to do.

use malote_sqlite::Sqlite;
use std::cell::RefCell;
use tempfile::TempDir;

thread_local! {
    /// The suite takes the store alone, so the test's thread keeps its folder.
    static FOLDERS: RefCell<Vec<TempDir>> = const { RefCell::new(Vec::new()) };
}

async fn fresh_store() -> Option<Sqlite> {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("service.db");
    FOLDERS.with_borrow_mut(|folders| folders.push(folder));
    let store = Sqlite::builder().sync_every_commit(false).open(path.to_str().unwrap()).await.unwrap();
    store.migrate().await.unwrap();
    Some(store)
}

malote_testkit::store_conformance!(fresh_store);
malote_testkit::store_conformance!(@each fresh_store: internal_operations_are_supported);
malote_testkit::inspect_conformance!(fresh_store);
malote_testkit::batch_conformance!(fresh_store);
