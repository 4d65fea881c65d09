//! The store port of the HTTP edge.

use super::Store;
use crate::{event::Sealer, port::StoreError};
use bytes::Bytes;
use std::{future::Future, time::Duration};
use uuid::Uuid;

/// Stores idempotent HTTP requests and their responses, by caller and key.
pub trait IdempotencyStore: Store {
    /// Begins a request's transaction that other requests may wait for: it writes a key without a claim, or it `is_shared`.
    /// The database enforces `limit`, also for a process that is frozen.
    #[doc(hidden)]
    fn begin_request(
        &self,
        sealer: Sealer,
        limit: Duration,
        is_shared: bool,
    ) -> impl Future<Output = Result<Self::Tx, StoreError>> + Send {
        let _ = (limit, is_shared);
        self.begin(sealer)
    }

    /// Claims a request in its own short transaction.
    ///
    /// Checks, in this order, for a different fingerprint, a stored response and a live claim. Takes over a claim whose
    /// lease has expired by the database's clock.
    fn claim(
        &self,
        request: &RequestKey,
        fingerprint: &[u8; 32],
        owner: Uuid,
        lease: Duration,
    ) -> impl Future<Output = Result<RequestClaim, StoreError>> + Send;

    /// Stores the response in the request's own transaction. Returns `false` if `owner` has lost the claim; the
    /// transaction must then roll back.
    fn finish(
        &self,
        tx: &mut Self::Tx,
        request: &RequestKey,
        owner: Uuid,
        answer: &StoredResponse,
    ) -> impl Future<Output = Result<bool, StoreError>> + Send;

    /// Releases a claim without a response. Returns `false` if `owner` held none.
    fn release(&self, request: &RequestKey, owner: Uuid) -> impl Future<Output = Result<bool, StoreError>> + Send;
}

/// A request at the edge: keys are per caller, method and path.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RequestKey {
    /// The caller, as identified by the edge.
    pub caller: String,
    /// Method and concrete path, such as `POST /payment`.
    pub scope: String,
    /// The key that the caller chose.
    pub key: String,
}

/// The outcome of claiming a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestClaim {
    /// The caller owns the request until the lease expires.
    Won,
    /// Another attempt owns it, with this much of its lease left.
    Running(Duration),
    /// Already completed, with this response.
    Done(StoredResponse),
    /// The key was used for another request.
    Mismatch,
}

/// A stored HTTP response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredResponse {
    /// HTTP status.
    pub status: u16,
    /// The headers to replay.
    pub headers: Vec<(String, String)>,
    /// The body.
    pub body: Bytes,
}
