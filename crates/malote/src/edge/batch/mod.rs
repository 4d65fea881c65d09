//! Requests that wait share a transaction.
//!
//! ```text
//!   a b c ──▶ BEGIN · handler([a b c]) · events · responses · COMMIT
//!               │ it fails, panics, is slow or waits for a lock, or a key is taken: ROLLBACK
//!               ▼
//!             a, b and c alone, side by side, each as `Attempt::commit` would
//! ```

mod handler;
mod item_times;

use super::{
    Idempotency, Problem,
    attempt::{Stage, WonClaim, store_responses},
    execution::is_final,
    outage::log_failure,
    stored_response::BufferedResponse,
};
use crate::{
    batching::combiner::{Combiner, GroupLimits},
    lock::lock,
    telemetry,
};
use axum::response::{IntoResponse, Response};
use futures::FutureExt;
use handler::{BatchFn, Handler, Reply, Typed};
use item_times::ItemTimes;
use malote_core::{Causation, Class, Events, IdempotencyStore, StoreError, TraceContext, Transaction};
use std::{
    marker::PhantomData,
    panic::AssertUnwindSafe,
    slice,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};
use tokio::time::timeout;
use tracing::{Instrument, Span};

/// The most requests in a transaction.
const MAX_REQUESTS: usize = 256;
/// The longest that a request waits for others, under load.
const MAX_GATHERING: Duration = Duration::from_millis(50);
/// The same with a handler for one item, whose own statements cost as much in a larger group.
const MAX_ITEM_GATHERING: Duration = Duration::from_millis(10);

/// Writes the items of many requests in one transaction; see [`Attempt::commit_in`](super::Attempt::commit_in). Cheap to
/// clone; clones share their transactions.
///
/// One such transaction runs at a time, and the next takes the requests that have come meanwhile, up to 256. Under load
/// it waits up to 50 ms for more. A request that comes alone does not wait.
///
/// The items of a transaction share `now()`, and each sees the writes and `SET LOCAL` settings of the earlier ones.
///
/// ```no_run
/// # #[cfg(feature = "postgres")] mod example {
/// use axum::{Router, extract::State, http::StatusCode, response::Response, routing::post};
/// use malote::edge::{Attempt, Batch, Body, Idempotency, Problem};
/// use malote::postgres::{Postgres, Tx};
///
/// #[derive(Clone, serde::Serialize, serde::Deserialize)]
/// struct Transfer { amount: i64, to: String }
/// malote::event!(Transfer = "transfer.v1"; key = |transfer| transfer.to);
///
/// async fn create(State(batch): State<Batch<Postgres, Transfer>>, attempt: Attempt<Postgres>, Body(transfer): Body<Transfer>) -> Response {
///     attempt.commit_in(&batch, transfer).await
/// }
///
/// async fn insert(transfer: &Transfer, tx: &mut Tx, _: &()) -> Result<(StatusCode, Transfer), Problem> {
///     sqlx::query("insert into transfers (amount, receiver) values ($1, $2)")
///         .bind(transfer.amount).bind(&transfer.to).execute(&mut *tx).await?;
///     Ok((StatusCode::ACCEPTED, transfer.clone()))
/// }
///
/// fn routes(store: Postgres) -> Router {
///     let once = Idempotency::new(store, "bank").single_commit();
///     Router::new().route("/transfers", post(create)).route_layer(once).with_state(Batch::per_item((), insert))
/// }
/// # }
/// ```
pub struct Batch<S: IdempotencyStore, T>(Arc<Shared<S, T>>);

struct Shared<S: IdempotencyStore, T> {
    handler: Handler<T, S::Tx>,
    item_times: Mutex<ItemTimes>,
    combiner: Combiner<Request<S, T>, GroupResult<S, T>>,
}

type Request<S, T> = (Member<S>, T);

/// A request comes back if it has to run alone.
type GroupResult<S, T> = Result<Response, Request<S, T>>;

/// A request, without its item.
struct Member<S: IdempotencyStore> {
    claim: Arc<WonClaim<S>>,
    trace: Option<TraceContext>,
    span: Span,
}

/// Why a handler's transaction is not to be committed.
enum Refusal {
    Problem(Problem),
    /// A server error or a temporary refusal.
    Unstored(Box<Response>),
}

impl<P: Into<Problem>> From<P> for Refusal {
    fn from(problem: P) -> Self {
        Self::Problem(problem.into())
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        match self {
            Self::Problem(problem) => problem.into_response(),
            Self::Unstored(response) => *response,
        }
    }
}

impl<S: IdempotencyStore, T> Clone for Batch<S, T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<S: IdempotencyStore, T: Send + Sync + 'static> Batch<S, T> {
    /// `handler` is an `async fn(items: &[T], tx: &mut Tx, state: &X) -> Result<Vec<(impl IntoResponse, impl Events)>, Problem>`.
    /// It returns for each item, in their order, the response and the events to publish. Those belong to the trace of their
    /// request; events that it publishes itself have no trace if the transaction is shared.
    ///
    /// To refuse one item, write nothing for it and return a 4xx response, which is stored like any other. If the handler
    /// fails, panics, returns a response that a repeat should not get (5xx, 401, 405, 408, 425, 429), waits 20 ms for a lock, or
    /// takes longer than a tenth of [`Limits::work_time`](super::Limits::work_time), the transaction is rolled back and the handler is called
    /// again for each item alone. So it must change nothing outside its transaction.
    pub fn new<X, F, R, E>(state: X, handler: F) -> Self
    where
        X: Send + Sync + 'static,
        F: for<'t> BatchFn<'t, [T], S::Tx, X, Vec<(R, E)>> + Send + Sync + 'static,
        R: IntoResponse + 'static,
        E: Events,
    {
        Self::of(Handler::AllItems(Box::new(Typed(state, handler, PhantomData::<fn((R, E))>))))
    }

    /// `handler` is an `async fn(item: &T, tx: &mut Tx, state: &X) -> Result<(impl IntoResponse, impl Events), Problem>`. It is
    /// called for each item of a transaction in turn, in the trace of its request, and sees the changes of the earlier ones.
    ///
    /// It **may run again** for an item, in the cases that [`Batch::new`] lists, so it must change nothing outside its
    /// transaction. While it usually takes over 3 ms, each request has its own transaction.
    pub fn per_item<X, F, R, E>(state: X, handler: F) -> Self
    where
        X: Send + Sync + 'static,
        F: for<'t> BatchFn<'t, T, S::Tx, X, (R, E)> + Send + Sync + 'static,
        R: IntoResponse + 'static,
        E: Events,
    {
        Self::of(Handler::EachItem(Box::new(Typed(state, handler, PhantomData::<fn((R, E))>))))
    }

    fn of(handler: Handler<T, S::Tx>) -> Self {
        Self(Arc::new(Shared { handler, item_times: Mutex::default(), combiner: Combiner::default() }))
    }

    /// Runs in a task of its own, because the request may lead others, and its timeout must not cancel them.
    pub(super) async fn submit(&self, claim: Arc<WonClaim<S>>, item: T) -> Response {
        let (shared, member) = (self.0.clone(), Member { claim, trace: telemetry::current(), span: Span::current() });
        let errors = member.claim.errors.clone();
        match tokio::spawn(errors.collect(async move { shared.run(member, item).await }).in_current_span()).await {
            Ok(response) => response,
            Err(error) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
            Err(_) => Stage::Unknown.as_response(),
        }
    }
}

impl<S: IdempotencyStore, T: Send + Sync + 'static> Shared<S, T> {
    async fn run(&self, member: Member<S>, item: T) -> Response {
        let edge = member.claim.edge.clone();
        let limits = self.limits(&edge);
        if limits.size < 2 {
            return Box::pin(self.run_alone(member, item)).await;
        }
        match self.combiner.run((member, item), limits, |requests| self.run_group(&edge, requests)).await {
            Some(Ok(response)) => response,
            Some(Err((member, item))) => Box::pin(self.run_alone(member, item)).await,
            None => Stage::Unknown.as_response(),
        }
    }

    fn limits(&self, edge: &Idempotency<S>) -> GroupLimits {
        let limits = GroupLimits { size: MAX_REQUESTS, wait: shared_time(edge), gather: MAX_GATHERING };
        match self.handler {
            Handler::AllItems(_) => limits,
            Handler::EachItem(_) => {
                // a group should end before the next one begins beside it
                let wait = limits.wait / 10;
                let size = lock(&self.item_times).group_size(wait);
                GroupLimits { size: size.min(limits.size), wait, gather: MAX_ITEM_GATHERING }
            }
        }
    }

    async fn run_group(&self, edge: &Idempotency<S>, requests: Vec<Request<S, T>>) -> Vec<GroupResult<S, T>> {
        let (mut members, mut items, mut left_out) = (Vec::new(), Vec::new(), Vec::new());
        for (at, (member, item)) in requests.into_iter().enumerate() {
            if member.claim.is_open() && member.claim.edge.is_like(edge) {
                members.push(member);
                items.push(item);
            } else {
                left_out.push((at, (member, item)));
            }
        }
        let mut results: Vec<_> = match self.commit_together(edge, &members, &items).await {
            Some(responses) => responses.into_iter().map(Ok).collect(),
            None => {
                tracing::debug!(requests = members.len(), "a batch was rolled back; its requests run alone");
                members.into_iter().zip(items).map(Err).collect()
            }
        };
        left_out.into_iter().for_each(|(at, request)| results.insert(at, Err(request)));
        results
    }

    /// Returns the responses, or `None` if nothing is committed and each request has to run alone.
    async fn commit_together(
        &self,
        edge: &Idempotency<S>,
        members: &[Member<S>],
        items: &[T],
    ) -> Option<Vec<Response>> {
        let trace = members.first()?.trace.clone().filter(|_| members.len() == 1);
        let sealer = edge.outbox.sealer(Causation { trace, ..Causation::default() });
        // the server needs the limit too: a dropped transaction keeps its locks until its statement ends
        let begin = edge.outbox.store().begin_request(sealer, shared_time(edge), true);
        let mut tx = match timeout(edge.limits.work_time, begin).await.ok()? {
            Ok(tx) => tx,
            Err(error) => {
                return Some(
                    vec![Problem::from(error); members.len()].into_iter().map(Problem::into_response).collect(),
                );
            }
        };
        let write = async {
            let responses = self.write(&mut tx, members, items).await.ok()?;
            let answered: Vec<_> = members.iter().map(|member| &*member.claim).zip(&responses).collect();
            store_responses(&mut tx, &answered).await.ok()?.then_some(responses)
        };
        let responses = timeout(shared_time(edge), AssertUnwindSafe(write).catch_unwind()).await.ok()?.ok()??;
        let stages = commit(edge, tx, members, responses).await?;
        Some(stages.iter().map(Stage::as_response).collect())
    }

    async fn run_alone(&self, member: Member<S>, item: T) -> Response {
        let claim = &member.claim;
        if !claim.is_open() {
            return Stage::Closed.as_response();
        }
        let write = async {
            let mut tx = claim.edge.begin().await?;
            // its request may have timed out in the queue
            if !claim.is_open() {
                return Err(Refusal::Unstored(Box::new(Stage::Closed.as_response())));
            }
            let mut responses = self.write(&mut tx, slice::from_ref(&member), slice::from_ref(&item)).await?;
            Ok::<_, Refusal>((tx, responses.pop().ok_or_else(Problem::internal)?))
        };
        match timeout(claim.edge.limits.work_time, write).await {
            Ok(Ok((tx, response))) => claim.commit(tx, response).await.as_response(),
            Ok(Err(refusal)) => refusal.into_response(),
            // its request has timed out before
            Err(_) => Stage::Closed.as_response(),
        }
    }

    async fn replies(&self, tx: &mut S::Tx, members: &[Member<S>], items: &[T]) -> Result<Vec<Reply>, Problem> {
        let handler = match &self.handler {
            Handler::AllItems(handler) => return handler.write(items, tx).await,
            Handler::EachItem(handler) => handler,
        };
        let mut replies = Vec::with_capacity(items.len());
        for (Member { trace, span, .. }, item) in members.iter().zip(items) {
            tx.sealer().cause.trace = trace.clone();
            let begun = Instant::now();
            replies.push(handler.write(item, tx).instrument(span.clone()).await?);
            // if the handler has ended the transaction, the next one's statements would autocommit
            tx.check()?;
            lock(&self.item_times).record(begun.elapsed());
        }
        Ok(replies)
    }

    /// Runs the handler, and appends the events that it returns.
    async fn write(
        &self,
        tx: &mut S::Tx,
        members: &[Member<S>],
        items: &[T],
    ) -> Result<Vec<BufferedResponse>, Refusal> {
        let replies = self.replies(tx, members, items).await?;
        if replies.len() != items.len() {
            tracing::error!("the handler of a batch returned {} results for {} items", replies.len(), items.len());
            return Err(Problem::internal().into());
        }
        let (mut responses, mut envelopes) = (Vec::new(), Vec::new());
        for (Member { claim, trace, .. }, (response, messages)) in members.iter().zip(replies) {
            let status = response.status();
            if status.is_server_error() || (status.is_client_error() && !is_final(status)) {
                return Err(Refusal::Unstored(Box::new(response)));
            }
            responses.push(BufferedResponse::read(response, claim.edge.limits.work_time).await?);
            tx.sealer().cause.trace = trace.clone();
            for message in messages {
                envelopes.push(tx.sealer().seal(message)?);
            }
        }
        tx.append(envelopes).await?;
        Ok(responses)
    }
}

/// How long a shared transaction may take. It leaves its requests the time to run alone.
fn shared_time<S>(edge: &Idempotency<S>) -> Duration {
    edge.limits.work_time / 10
}

/// Commits for all members, unless one has timed out. Returns their stages, or `None` if they are open again.
async fn commit<S: IdempotencyStore>(
    edge: &Idempotency<S>,
    tx: S::Tx,
    members: &[Member<S>],
    responses: Vec<BufferedResponse>,
) -> Option<Vec<Stage>> {
    let claims = members.iter().map(|member| &member.claim);
    let committing: Vec<_> = claims.take_while(|claim| claim.leave_open(Stage::Committing)).collect();
    let is_refused = |error: &StoreError| error.class == Class::Conflict || edge.outbox.store().blames_rows(error);
    let committed = match committing.len() == members.len() {
        true => Some(timeout(edge.limits.lease, tx.commit()).await),
        false => None,
    };
    let stages = match committed.filter(|committed| !matches!(committed, Ok(Err(error)) if is_refused(error))) {
        Some(Ok(Ok(()))) => responses.into_iter().map(Stage::Committed).collect(),
        None => {
            committing.iter().for_each(|claim| claim.end_commit(Stage::Open));
            return None;
        }
        Some(failed) => {
            if let Ok(Err(error)) = failed {
                log_failure("the commit of a batch failed", &error);
            }
            vec![Stage::Unknown; members.len()]
        }
    };
    committing.iter().zip(&stages).for_each(|(claim, stage)| claim.end_commit(Stage::clone(stage)));
    Some(stages)
}
