//! `malote_test::handler`: the same cases on each store.
#![allow(missing_docs, clippy::duplicate_mod)]

#[path = "."]
mod sqlite {
    use malote_sqlite::{Sqlite as Db, Tx};
    mod cases;

    async fn open(folder: &std::path::Path) -> Option<Db> {
        Some(Db::open(folder.join("test.db").to_str().expect("text")).await.expect("opens"))
    }
}

#[path = "."]
mod postgres {
    use malote_postgres::{Postgres as Db, Tx};
    mod cases;

    async fn open(_: &std::path::Path) -> Option<Db> {
        Some(Db::connect(&malote_testkit::servers::fresh_database("handler")?).await.expect("connects"))
    }
}
