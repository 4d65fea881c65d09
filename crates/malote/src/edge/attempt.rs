//! The transaction of an HTTP request: its changes, events and response commit together.

use super::{
    Batch, Idempotency, Problem, error_log::ErrorLog, execution::Execution, fingerprint, outage::log_failure,
    stored_response::BufferedResponse,
};
use axum::{
    extract::FromRequestParts,
    response::{IntoResponse, Response},
};
use http::{StatusCode, request::Parts};
use malote_core::{
    Class, IdempotencyKey, IdempotencyStore, RequestKey, StoreError, Transaction, internal::AnsweredRequest,
};
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::sync::watch;
use tracing::Instrument;
use uuid::Uuid;

/// One attempt at an idempotent request. Of all attempts with the same key, one takes effect.
///
/// An extractor for handlers behind an [`Idempotency`] layer. It begins the request's transaction and commits it
/// together with the response.
pub struct Attempt<S: IdempotencyStore>(Arc<WonClaim<S>>);

impl<S: IdempotencyStore> Attempt<S> {
    /// Begins the request's transaction. Its events belong to the trace of the current span.
    ///
    /// Commit it with [`Attempt::commit`]. A direct `tx.commit()` fails, because a repeated request would find no
    /// stored response and do the work again.
    pub async fn begin(&self) -> Result<S::Tx, Problem> {
        let mut tx = self.0.edge.begin().await?;
        tx.commit_only_by(Some("attempt.commit(tx, answer)"));
        Ok(tx)
    }

    /// Stores the response in `tx` and commits. The commit runs in its own task, so neither a disconnecting client nor
    /// a dropped handler can interrupt it.
    ///
    /// The client gets the committed response, now and on every repeat. If the lease expired and another attempt took
    /// over, nothing is committed and the client gets 409. A 5xx response is never committed: `tx` is rolled back and
    /// the key is released.
    pub async fn commit(self, tx: S::Tx, answer: impl IntoResponse) -> Response {
        let response = answer.into_response();
        if response.status().is_server_error() {
            drop(tx);
            return response;
        }
        match BufferedResponse::read(response, self.0.edge.limits.work_time).await {
            Ok(buffered) => self.0.commit(tx, buffered).await.as_response(),
            Err(problem) => problem.into_response(),
        }
    }

    /// Has `batch` write `item`, in one transaction with the items of other waiting requests, and returns the response that
    /// it gives for this one. Use it instead of [`begin`](Self::begin) and [`commit`](Self::commit); it keeps their promises.
    pub async fn commit_in<T: Send + Sync + 'static>(self, batch: &Batch<S, T>, item: T) -> Response {
        batch.submit(self.0, item).await
    }

    /// Returns the caller, as identified by the layer.
    pub fn caller(&self) -> &str {
        &self.0.request.caller
    }

    /// The key that the caller chose.
    pub fn key(&self) -> &str {
        &self.0.request.key
    }

    /// Returns an idempotency key for calls to external providers. It is the same for every attempt at this request.
    pub fn operation(&self) -> IdempotencyKey {
        fingerprint::operation(&self.0.edge.service, &self.0.request)
    }
}

impl<S: IdempotencyStore, R: Sync> FromRequestParts<R> for Attempt<S> {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &R) -> Result<Self, Problem> {
        // removed, so that one request has one attempt
        let claim = parts.extensions.remove::<Arc<WonClaim<S>>>().ok_or_else(|| {
            tracing::error!(
                path = parts.uri.path(),
                "a handler takes an Attempt, but its route has no Idempotency layer for this type of store"
            );
            Problem::internal()
        })?;
        claim.take().await;
        Ok(Self(claim))
    }
}

/// How far the transaction of an attempt has come.
#[derive(Clone, Debug)]
pub(super) enum Stage {
    /// No commit has begun.
    Open,
    /// No commit has begun, and the layer forbids one.
    Closed,
    /// The commit is in progress.
    Committing,
    /// Committed, with this response.
    Committed(BufferedResponse),
    /// Not committed: the claim was lost.
    Lost,
    /// Not committed: the store returned an error.
    Failed(Class),
    /// The outcome of the commit is unknown.
    Unknown,
}

impl Stage {
    pub(super) fn as_response(&self) -> Response {
        match self {
            Self::Committed(buffered) => buffered.clone().into_response(),
            Self::Lost | Self::Closed => lost().into_response(),
            Self::Failed(class) => Problem::of_class(*class).into_response(),
            // the layer resolves the outcome, and replaces this response
            Self::Open | Self::Committing | Self::Unknown => unknown().into_response(),
        }
    }
}

/// The problem for an attempt that lost its claim.
pub(super) fn lost() -> Problem {
    let detail = "This attempt took too long and another one took over. Send the request again for its answer.";
    Problem::new(StatusCode::CONFLICT, detail)
        .kind("urn:malote:problem:attempt-superseded")
        .title("Attempt superseded")
        .retry_after(Duration::from_secs(1))
}

/// The problem for an attempt whose outcome is unknown.
pub(super) fn unknown() -> Problem {
    Problem::unavailable(
        "It is not known yet whether the request took effect. Send it again with the same key: it takes effect once.",
    )
}

/// An acquired claim, and the stage of its transaction. It reaches the handler as an extension of the request.
pub(super) struct WonClaim<S: IdempotencyStore> {
    pub(super) edge: Arc<Idempotency<S>>,
    pub(super) request: RequestKey,
    fingerprint: [u8; 32],
    pub(super) owner: Uuid,
    stage: watch::Sender<Stage>,
    /// The record of the handler's start, unless its route is known to take the attempt.
    pub(super) marker: Option<Box<Execution<S>>>,
    is_taken: AtomicBool,
    pub(super) errors: Arc<ErrorLog>,
}

impl<S: IdempotencyStore> WonClaim<S> {
    pub(super) fn new(execution: Execution<S>, owner: Uuid, marker: Option<Box<Execution<S>>>) -> Self {
        let Execution { edge, request, fingerprint, .. } = execution;
        let (stage, is_taken) = (watch::Sender::new(Stage::Open), AtomicBool::new(false));
        Self { edge, request, fingerprint, owner, stage, marker, is_taken, errors: Arc::default() }
    }

    /// Hands the claim to the handler. Its transaction now decides the outcome, so the marker is released.
    async fn take(&self) {
        self.is_taken.store(true, Ordering::Release);
        let Some(marker) = &self.marker else { return };
        self.edge.routes.record(&marker.route, true);
        if let Err(error) = Box::pin(self.edge.outbox.store().release(&marker.request, self.owner)).await {
            log_failure("a request's start marker could not be released", &error);
        }
    }

    pub(super) fn is_taken(&self) -> bool {
        self.is_taken.load(Ordering::Acquire)
    }

    pub(super) fn is_open(&self) -> bool {
        matches!(*self.stage.borrow(), Stage::Open)
    }

    /// Ends a commit. After [`Stage::Open`], another may begin.
    pub(super) fn end_commit(&self, stage: Stage) {
        self.stage.send_replace(stage);
    }

    /// Moves to `next` if no commit has begun or been forbidden; returns whether it did.
    pub(super) fn leave_open(&self, next: Stage) -> bool {
        self.stage.send_if_modified(|stage| {
            let open = matches!(stage, Stage::Open);
            if open {
                *stage = next;
            }
            open
        })
    }

    /// Forbids new commits, and returns the stage of one that has already begun.
    pub(super) async fn close(&self) -> Stage {
        loop {
            self.leave_open(Stage::Closed);
            match self.settled().await {
                // a shared commit has failed
                Stage::Open => {}
                stage => return stage,
            }
        }
    }

    /// Stores the response and commits, in a task of its own.
    pub(super) async fn commit(self: &Arc<Self>, tx: S::Tx, buffered: BufferedResponse) -> Stage {
        if !self.leave_open(Stage::Committing) {
            drop(tx);
            return Stage::Closed;
        }
        let claimed = self.clone();
        let work = async move {
            // Its request has stopped waiting by then. On a primary that hangs, it would keep its connection for ever.
            let limit = claimed.edge.limits.lease.saturating_add(claimed.edge.limits.work_time);
            let stage = tokio::time::timeout(limit, claimed.finish(tx, buffered)).await;
            claimed.end_commit(stage.unwrap_or(Stage::Unknown));
        };
        tokio::spawn(work.instrument(tracing::Span::current()));
        self.settled().await
    }

    /// Waits for a commit in progress, at most for the lease, after which other attempts take over.
    async fn settled(&self) -> Stage {
        let mut stage = self.stage.subscribe();
        let settled = stage.wait_for(|stage| !matches!(stage, Stage::Committing));
        match tokio::time::timeout(self.edge.limits.lease, settled).await {
            Ok(Ok(stage)) => stage.clone(),
            _ => Stage::Unknown,
        }
    }

    /// Stores the response and commits, in the current task.
    pub(super) async fn finish(&self, mut tx: S::Tx, buffered: BufferedResponse) -> Stage {
        match store_responses(&mut tx, &[(self, &buffered)]).await {
            Ok(true) => {
                tx.commit_only_by(None);
                match tx.commit().await {
                    Ok(()) => Stage::Committed(buffered),
                    Err(error) => {
                        log_failure("a request's commit failed", &error);
                        match error.class {
                            class @ (Class::Conflict | Class::Final) => Stage::Failed(class),
                            _ => Stage::Unknown,
                        }
                    }
                }
            }
            Ok(false) => {
                if self.edge.unclaimed().is_none() {
                    tracing::warn!(scope = self.request.scope, "a request outlived its lease; nothing was committed");
                }
                rolled_back(tx, Stage::Lost).await
            }
            Err(error) => {
                log_failure("a request's answer could not be written", &error);
                rolled_back(tx, Stage::Failed(error.class)).await
            }
        }
    }
}

/// Stores the responses of attempts at one layer. Returns `false` if one of them has lost its key.
pub(super) async fn store_responses<S: IdempotencyStore>(
    tx: &mut S::Tx,
    answered: &[(&WonClaim<S>, &BufferedResponse)],
) -> Result<bool, StoreError> {
    tx.check()?;
    let Some(edge) = answered.first().map(|(claim, _)| &claim.edge) else { return Ok(true) };
    let answered: Vec<_> = answered
        .iter()
        .map(|(WonClaim { request: key, fingerprint, owner, .. }, response)| AnsweredRequest {
            key,
            fingerprint,
            owner: *owner,
            response: response.to_stored(),
        })
        .collect();
    if let Some((_, store)) = edge.unclaimed() {
        return store.insert_responses(tx, &answered).await;
    }
    for AnsweredRequest { key, owner, response, .. } in &answered {
        if !edge.outbox.store().finish(tx, key, *owner, response).await? {
            return Ok(false);
        }
    }
    Ok(true)
}

async fn rolled_back(tx: impl Transaction, stage: Stage) -> Stage {
    if let Err(error) = tx.rollback().await {
        // the database does it too, as soon as it sees that the connection is gone
        log_failure("a request could not be rolled back", &error);
    }
    stage
}
