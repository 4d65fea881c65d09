//! The HTTP edge: idempotent requests that take effect once, however often they are sent.
//!
//! Clients time out, responses get lost, users click twice. A client therefore sends an idempotency key and may repeat
//! the request freely. One attempt takes effect, and all others get the same response.
//!
//! ```no_run
//! # #[cfg(feature = "sqlite")] mod example {
//! use axum::{Router, http::StatusCode, response::Response, routing::post};
//! use malote::Runtime;
//! use malote::edge::{self, Attempt, Body, Idempotency, Problem};
//! use malote::sqlite::Sqlite;
//! use serde::Deserialize;
//!
//! #[derive(Deserialize)]
//! struct Transfer { amount: i64, to: String }
//!
//! async fn create(attempt: Attempt<Sqlite>, Body(transfer): Body<Transfer>) -> Result<Response, Problem> {
//!     if transfer.amount <= 0 {
//!         return Err(Problem::new(StatusCode::BAD_REQUEST, "The amount must be positive."));
//!     }
//!     let mut tx = attempt.begin().await?;
//!     sqlx::query("insert into transfers (amount, receiver) values ($1, $2)")
//!         .bind(transfer.amount).bind(&transfer.to).execute(&mut *tx).await?;
//!     // tx.publish(event).await?; belongs here: state, event and answer commit together
//!     Ok(attempt.commit(tx, StatusCode::ACCEPTED).await)
//! }
//!
//! async fn run(store: Sqlite, runtime: &Runtime, stop: tokio_util::sync::CancellationToken) -> std::io::Result<()> {
//!     let once = Idempotency::new(store, "bank");
//!     let router = Router::new().route("/transfers", post(create)).route_layer(once)
//!         .merge(edge::health_routes(runtime.health())); // /health, /ready, /metrics
//!     let listener = tokio::net::TcpListener::bind("127.0.0.1:8080").await?;
//!     edge::serve(listener, edge::with_fallbacks(router), stop).await
//! }
//! # }
//! ```
//!
//! A request is first *claimed* in its own short transaction. A second request with the key then gets 409 while the
//! first is running, or 422 if it differs; the claim of a crashed process is taken over when its lease expires. The
//! handler runs in a task that the client cannot cancel. Its transaction stores the response only if it still owns the
//! claim, so a superseded attempt commits nothing. `docs/http.md` describes the client's view.
//!
//! For more requests a second, [`Idempotency::single_commit`] saves the claim's commit, and a [`Batch`] lets waiting
//! requests share a transaction.
//!
//! Handlers reject a request with a [`Problem`]. A permanent rejection (4xx) is stored and replayed like any response.
//! A handler that takes its [`Attempt`] and returns success without committing causes a 500.
//!
//! An existing handler that takes no [`Attempt`] runs at most once per key, and its response is stored afterwards. If
//! it is interrupted, the client gets 500 `outcome-unknown`, because the handler commits its work separately from the
//! stored response. The client must then find out whether the work was done, before it tries a new key.
//!
//! A client may send its key in the older header `x-idempotency-key` instead of `Idempotency-Key`.
//!
//! For such a handler, also with `single_commit`:
//!
//! - Any response is replayed, even a 5xx, except 401, 405, 408, 425 and 429. Those permit a new run, so return them
//!   only before any work.
//! - If it panics, fails with `?` into a [`Problem`], returns more than 1 MiB or exceeds [`Limits::work_time`], the
//!   client and every repeat get 500 `outcome-unknown`.
//! - If its process dies, or its response cannot be stored, repeats get 409 until [`Limits::lease`] has passed, and
//!   then 500 `outcome-unknown`. The key of a crashed request stays used for a year.
//! - A request costs three commits besides the handler's own, or two with `single_commit`. On SQLite, a power failure
//!   can lose the record of its start.
//!
//! A handler that takes its [`Attempt`] must write only in that transaction, because it runs again after a failure.
//! Each process learns from a route's first request which kind of handler it has.

mod at_most_once;
mod attempt;
mod batch;
mod buffer;
mod claim_queue;
mod claims;
mod error_log;
mod execution;
mod fingerprint;
mod health_routes;
mod idempotency;
mod json;
mod key;
mod outage;
mod problem;
#[cfg(feature = "redis")]
mod redis;
mod routes;
mod running;
mod serve;
mod service;
mod single_commit;
mod stored_response;
mod trace;

#[cfg(feature = "redis")]
pub use self::redis::{Redis, RedisUrl};
pub use attempt::Attempt;
pub use batch::Batch;
pub use health_routes::health_routes;
pub use idempotency::{Idempotency, InvalidLimits, Limits};
pub use json::Body;
pub use problem::Problem;
pub use serve::{Server, serve, with_fallbacks};
pub use service::IdempotencyService;

/// The former name of [`InvalidLimits`].
#[deprecated(note = "is called `InvalidLimits`")]
#[doc(hidden)]
pub type Unsound = InvalidLimits;

/// The former name of [`health_routes`].
#[deprecated(note = "is called `health_routes`")]
#[doc(hidden)]
pub fn operations(health: crate::health::Health) -> axum::Router {
    health_routes(health)
}
