//! Reliable messages and sagas between services that each own their database: an event commits together with the change
//! that it describes, and takes effect once.
//!
//! A [`Service`] has a database, a transport shared with other services, and handlers. A [`Runtime`] publishes the
//! service's outbox and handles incoming messages until it is stopped.
//!
//! # Publish
//!
//! An [`Event`] is a serde type with a versioned name and an ordering key. Publish it in the transaction of your change:
//! both commit, or neither does.
//!
//! ```no_run
//! # #[cfg(feature = "postgres")] mod example {
//! use malote::{event, postgres::Postgres, prelude::*};
//! use serde::{Deserialize, Serialize};
//!
//! #[derive(Serialize, Deserialize)]
//! struct PaymentApproved { account: i64, cents: i64 }
//! event!(PaymentApproved = "payment.approved.v1"; key = |event| event.account);
//!
//! async fn approve(outbox: &Outbox<Postgres>, account: i64, cents: i64) -> Outcome {
//!     let mut tx = outbox.begin().await?;
//!     sqlx::query("INSERT INTO payments (account, cents) VALUES ($1, $2)")
//!         .bind(account).bind(cents).execute(&mut *tx).await?;
//!     tx.publish(PaymentApproved { account, cents }).await?;
//!     tx.commit().await?;
//!     Ok(())
//! }
//! # }
//! ```
//!
//! # Handle
//!
//! A handler is an async function whose signature says what it consumes and emits. Its changes, the events that it
//! returns and the inbox row that detects duplicates commit together. Events with the same topic and key are handled in
//! order.
//!
//! ```no_run
//! # #[cfg(feature = "postgres")] mod example {
//! # use malote::{event, prelude::*};
//! # use serde::{Deserialize, Serialize};
//! # #[derive(Serialize, Deserialize)] struct PaymentApproved { account: i64, cents: i64 }
//! # event!(PaymentApproved = "payment.approved.v1"; key = |event| event.account);
//! use malote::postgres::Tx;
//!
//! #[derive(Serialize, Deserialize)]
//! struct PaymentSettled { account: i64 }
//! event!(PaymentSettled = "payment.settled.v1"; key = |event| event.account);
//!
//! async fn settle(payment: PaymentApproved, tx: &mut Tx) -> Outcome<PaymentSettled> {
//!     let debited = sqlx::query("UPDATE accounts SET balance = balance - $1 WHERE id = $2")
//!         .bind(payment.cents).bind(payment.account).execute(&mut *tx).await?;
//!     if debited.rows_affected() == 0 {
//!         return Err(Failure::reject("no such account"));
//!     }
//!     Ok(PaymentSettled { account: payment.account })
//! }
//! # }
//! ```
//!
//! A handler may also return `()`, or an enum of several event types, which you define with the macro `events!`. To
//! read the incoming event's ID or attributes, give the handler a parameter of type `Received<PaymentApproved>` instead
//! of `PaymentApproved`.
//!
//! A new handler also receives the earlier events that the transport still has. To skip those events, use
//! [`Service::start_from`] or [`Service::start_type_from`]. [`Service::projection`] lets you rebuild a handler's
//! tables. [`Service::limit`] limits the concurrency or the rate at which one message type is handled.
//!
//! Use [`Service::on_batch`] to handle many events with one statement, and [`Service::effect`] to call an external
//! service with a stable idempotency key.
//!
//! # Run on PostgreSQL
//!
//! ```no_run
//! # #[cfg(feature = "postgres")] mod example {
//! use malote::{event, postgres::Postgres, prelude::*};
//! # #[derive(serde::Serialize, serde::Deserialize)] struct PaymentApproved(i64);
//! # event!(PaymentApproved = "payment.approved.v1"; key = |event| event.0);
//! # async fn settle(_: PaymentApproved, _: &mut malote::postgres::Tx) -> Outcome { Ok(()) }
//!
//! #[tokio::main]
//! async fn main() -> Result<(), Box<dyn std::error::Error>> {
//!     let store = Postgres::connect("postgres://ledger@localhost/ledger").await?;
//!     store.migrate().await?;
//!     // the log that all services share; or kafka://localhost:9092
//!     let transport = malote::connect_transport("postgres://ledger@localhost/events").await?;
//!
//!     let ledger = Service::new("ledger", store, transport).on(settle);
//!     Runtime::new().with(ledger).run_until(shutdown_signal()).await?;
//!     Ok(())
//! }
//! # }
//! ```
//!
//! Any number of processes may run the same service. To run without servers, use `sqlite::Sqlite` as the store and
//! `sqlite::Embedded` as the transport.
//!
//! On PostgreSQL, restart the service after you add a trigger that changes outbox rows. Until the restart, the service
//! may send some events without the trigger's changes.
//!
//! # Cargo features
//!
//! | feature | adds |
//! |---|---|
//! | `postgres` | the PostgreSQL store and the PostgreSQL log, `malote::postgres` |
//! | `sqlite` | the SQLite store and the embedded log, `malote::sqlite` |
//! | `kafka` | the Kafka transport, `malote::kafka` |
//! | `kafka-tls`, `kafka-tls-vendored` | TLS and SCRAM for Kafka, with the system's OpenSSL or a bundled one |
//! | `http` | the idempotent HTTP edge for axum, `malote::edge` |
//! | `redis` | Redis as a cache for the edge |
//! | `otel-propagation` | trace propagation with your own OpenTelemetry setup |
//! | `schemars` (not a default) | the [`schemas!`] of events, for `malote check` |
//! | `metrics-prometheus`, `otel` | exporters for Prometheus and OTLP; see [`telemetry`] |
//!
//! # Failures
//!
//! A failing message blocks only its own key. Its transaction is rolled back, and the [`Failure`] decides what follows:
//!
//! | the handler returns | the message is |
//! |---|---|
//! | [`Failure::retry`] or a transient error, or it panics or times out | parked and retried with backoff, 20 times by default ([`Service::retry`]) |
//! | [`Failure::defer`] | parked for the given time, without counting an attempt |
//! | [`Failure::reject`], or its last attempt fails | stored as a dead letter, which an operator redrives or discards |
//!
//! `malote status` and `malote console` show all of these. [`Service::must_lead_to`] also reports flows that do not end
//! in time.
//!
//! # Sagas
//!
//! A [`saga`] sends commands to several services, and compensates the completed steps if one is refused before the
//! *pivot*, its point of no return. Participants handle commands with [`Service::command`]; the coordinator is added with
//! [`Service::sagas`].
//!
//! ```
//! use malote::{command, prelude::*, saga::{Never, Saga, step}};
//! # macro_rules! messages { ($($name:ident),+) => { $(
//! #     #[derive(serde::Serialize, serde::Deserialize)] struct $name(u64);
//! #     impl Event for $name { const TYPE: &'static str = stringify!($name); fn key(&self) -> String { self.0.to_string() } }
//! #     impl std::fmt::Display for $name { fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result { f.write_str(Self::TYPE) } }
//! # )+ } }
//! # messages!(Reserve, Reserved, OutOfStock, Release, Released, Charge, Charged, Declined);
//! # #[derive(Clone, serde::Serialize, serde::Deserialize)] struct Order { id: u64 }
//!
//! command!(Reserve => Reserved | OutOfStock, Release => Released | Never, Charge => Charged | Declined);
//!
//! let purchase = Saga::named("purchase", 1)
//!     .step(step("reserve stock", |order: &Order| Reserve(order.id)).compensate(|order| Release(order.id)))
//!     .step(step("charge card", |order: &Order| Charge(order.id)).pivot());
//! ```
//!
//! # The HTTP edge
//!
//! With `edge::Idempotency`, a request that is repeated with the same `Idempotency-Key` takes effect once and gets the
//! same response. The change, its events and the response commit together.
//!
//! ```no_run
//! # #[cfg(all(feature = "postgres", feature = "http"))] mod example {
//! # #[derive(serde::Serialize, serde::Deserialize)] struct PaymentRequested { account: i64 }
//! # malote::event!(PaymentRequested = "payment.requested.v1"; key = |event| event.account);
//! use axum::{Router, http::StatusCode, response::Response, routing::post};
//! use malote::{edge::{Attempt, Body, Idempotency, Problem}, postgres::Postgres};
//!
//! async fn pay(attempt: Attempt<Postgres>, Body(payment): Body<PaymentRequested>) -> Result<Response, Problem> {
//!     let mut tx = attempt.begin().await?;
//!     tx.publish(payment).await?;
//!     Ok(attempt.commit(tx, StatusCode::ACCEPTED).await)
//! }
//!
//! fn routes(store: Postgres) -> Router {
//!     Router::new().route("/payments", post(pay)).route_layer(Idempotency::new(store, "payment"))
//! }
//! # }
//! ```
//!
//! # Testing
//!
//! The crate `malote-test` runs a handler in a real transaction, without a runtime or a broker. It also tests sagas on
//! virtual time.
//!
//! ```no_run
//! # #[cfg(feature = "postgres")] mod example {
//! # use malote::{event, postgres::{Postgres, Tx}, prelude::*};
//! # #[derive(serde::Serialize, serde::Deserialize)] struct PaymentApproved { account: i64, cents: i64 }
//! # #[derive(serde::Serialize, serde::Deserialize)] struct PaymentSettled { account: i64 }
//! # event!(PaymentApproved = "payment.approved.v1", PaymentSettled = "payment.settled.v1"; key = |event| event.account);
//! # async fn settle(payment: PaymentApproved, _: &mut Tx) -> Outcome<PaymentSettled> { Ok(PaymentSettled { account: payment.account }) }
//! # async fn test(store: Postgres) -> Outcome {
//! use malote_test::handler::handle;
//!
//! let settled: PaymentSettled = handle(&store, settle, PaymentApproved { account: 7, cents: 500 }).await?.only();
//! assert_eq!(settled.account, 7);
//! # Ok(()) }
//! # }
//! ```

mod batching;
mod consumer;
mod context;
#[cfg(feature = "http")]
pub mod edge;
mod handler;
mod health;
mod identity;
mod lock;
mod outbox;
mod relay;
mod runtime;
pub mod saga;
mod service;
#[doc(hidden)]
pub mod sidecar;
#[doc(hidden)]
pub mod snapshot;
mod tasks;
pub mod telemetry;
mod time;

pub use context::limits::HandlerLimits;
pub use context::retention::Retention;
pub use health::{Health, State};
#[doc(inline)]
pub use malote_core::internal::positions::StartPosition;
#[doc(hidden)]
pub use malote_core::planted;
pub use malote_core::{
    BatchHandler, BatchResultHandler, Budget, Causation, Class, Clock, DeadLetter, Effect, EffectResultHandler,
    Envelope, Event, EventType, Events, Failure, Handler, IdempotencyKey, IdempotencyStore, InvalidEvent, Message,
    Outcome, Publisher, Received, RecordFormat, Sealer, ServiceStore, Store, StoreError, TraceContext, Tracer,
    Transaction, Transport, TransportError, When, chain, command, event, events, inspect, partition, retry, retrying,
    schemas, store_url, topology, with,
};
#[allow(deprecated, reason = "their former names")]
#[doc(hidden)]
pub use malote_core::{Cause, Dead, FullStore, Record, Unfit};
pub use outbox::{Outbox, OutboxSql, Statement};
pub use relay::AdoptedRelay;
pub use runtime::shutdown::shutdown_signal;
#[doc(hidden)]
pub use runtime::transport::TransportUrl;
pub use runtime::transport::connect_transport;
pub use runtime::{Runtime, RuntimeError};
pub use service::Service;
pub use time::clock::SystemClock;
#[doc(hidden)]
pub use time::timing::Timing;

#[cfg(feature = "kafka")]
pub use malote_kafka as kafka;
#[cfg(feature = "postgres")]
pub use malote_postgres as postgres;
#[cfg(feature = "sqlite")]
pub use malote_sqlite as sqlite;

/// The former name of [`AdoptedRelay`].
#[deprecated(note = "is called `AdoptedRelay`")]
#[doc(hidden)]
pub type ClaimRelay<C> = AdoptedRelay<C>;

/// The names that most services use.
pub mod prelude {
    pub use crate::{
        Event, Failure, IdempotencyKey, Outbox, Outcome, Received, Runtime, Service, events, shutdown_signal, with,
    };
}
