//! What requests log while the database is unavailable.

use axum::response::IntoResponse as _;
use malote::{Class, StoreError, edge::Problem};

#[test]
fn an_outage_is_not_logged_once_per_request_and_other_errors_are() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let log = tracing_subscriber::fmt().with_writer(file.reopen().unwrap()).finish();
    let error = |class, why: &str| StoreError { doing: "reading".into(), class, source: why.into() };
    tracing::subscriber::with_default(log, || {
        for _ in 0..50 {
            drop(Problem::from(error(Class::Transient, "the server is down")).into_response());
            drop(Problem::from(sqlx::Error::PoolTimedOut).into_response());
            drop(Problem::from(error(Class::Final, "a bug")).into_response());
        }
    });
    let lines = std::fs::read_to_string(&file).unwrap();
    assert_eq!(lines.matches("a bug").count(), 50);
    // under `cargo test`, another test of this process may have logged the beginning
    assert!(lines.lines().count() <= 52, "{lines}");
}
