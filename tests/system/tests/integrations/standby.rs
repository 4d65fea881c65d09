//! A service that is pointed at a standby.

use crate::common::*;
use malote::{Runtime, Service};
use malote_core::{Class, chain};

/// It says why, instead of being refused each write for ever.
#[tokio::test]
async fn a_service_does_not_run_on_a_standby() {
    let Some(primary) = malote_testkit::servers::Postgres::start_or_skip() else { return };
    primary.create_database("store").unwrap();
    let copy = malote_testkit::servers::Postgres::builder().standby_of(&primary).unwrap();
    let store = malote::postgres::Postgres::connect(&copy.url("store")).await.unwrap();
    let refused = store.migrate().await.unwrap_err();
    assert!(refused.class == Class::Final && chain(&refused).contains("standby"), "{refused:?}");
    let service = Service::new("copied", store, log().await);
    let running = Runtime::new().with(service).run_until(std::future::pending::<()>());
    let refused = signal("the runtime ends", running).await.expect_err("nothing can be written");
    assert!(refused.to_string().contains("standby"), "{refused:?}");
}
