//! `publish_all`, `schedule_all` and `cancel_all`.

use crate::common::*;
use malote::{Outbox, postgres::Postgres, sqlite::Sqlite};

// they are methods of each store's own transaction
macro_rules! many_at_once {
    ($name:ident, $store:ty) => {
        #[tokio::test]
        async fn $name() {
            let Some(store) = <$store>::fresh("store").await else { return };
            let pings = |keys: &[&str]| keys.iter().map(|key| ping(key, 0)).collect::<Vec<_>>();
            let mut tx = Outbox::new("asker", store.clone()).begin().await.unwrap();
            assert_eq!(tx.publish_all(pings(&[])).await.unwrap(), Vec::<uuid::Uuid>::new());
            assert_eq!(tx.schedule_all(pings(&[]), HOUR).await.unwrap().len(), 0);
            assert_eq!(tx.cancel_all(&[]).await.unwrap(), 0);
            tx.publish_all(pings(&["fine", "\0"])).await.expect_err("a key with NUL");
            tx.schedule_all(pings(&["fine", "\0"]), HOUR).await.expect_err("a key with NUL");
            let published = tx.publish_all(pings(&["a", "b", "c"])).await.unwrap();
            let scheduled = tx.schedule_all(pings(&["a", "b", "c"]), HOUR).await.unwrap();
            assert_eq!(tx.cancel_all(&[scheduled[0], published[1], scheduled[2]]).await.unwrap(), 2);
            tx.commit().await.unwrap();
            for (before, id) in (0..).zip(published) {
                let earlier = format!("seq < (select seq from malote.outbox where id = '{id}')");
                assert_eq!(store.count(&format!("select count(*) from malote.outbox where {earlier}")).await, before);
            }
            let left = format!("select count(*) from malote.scheduled where key = 'b' and id = '{}'", scheduled[1]);
            assert_eq!((store.count(&left).await, store.count("select count(*) from malote.scheduled").await), (1, 1));
        }
    };
}

many_at_once!(on_sqlite, Sqlite);
many_at_once!(on_postgres, Postgres);
