//! HTTP requests without a separate claim, many at once.

use super::{RequestClaim, RequestKey, StoredResponse};
use crate::{
    failure::Class,
    port::{InspectFuture, StoreError},
};
use std::any::Any;
use uuid::Uuid;

/// The requests of a store.
pub trait Requests {
    /// Returns for each key and fingerprint what a claim would, but writes nothing.
    fn look_up_requests<'a>(&'a self, requests: &'a [(RequestKey, [u8; 32])]) -> InspectFuture<'a, Vec<RequestClaim>>;

    /// Writes requests of distinct keys with their responses. Returns `false` if a key is taken; the transaction must
    /// then roll back. `tx` is the store's [`Store::Tx`](crate::Store::Tx), which a trait object cannot name.
    fn insert_responses<'a>(
        &'a self,
        tx: &'a mut (dyn Any + Send),
        requests: &'a [AnsweredRequest<'a>],
    ) -> InspectFuture<'a, bool>;
}

/// A request and its response.
pub struct AnsweredRequest<'a> {
    /// Its key.
    pub key: &'a RequestKey,
    /// The hash of its contents.
    pub fingerprint: &'a [u8; 32],
    /// The attempt that has answered it.
    pub owner: Uuid,
    /// The response.
    pub response: StoredResponse,
}

/// Recovers the type of the transaction that was given to [`Requests::insert_responses`].
pub fn own_transaction<T: 'static>(tx: &mut (dyn Any + Send)) -> Result<&mut T, StoreError> {
    tx.downcast_mut().ok_or_else(|| StoreError {
        doing: "storing responses".into(),
        class: Class::Final,
        source: "the transaction belongs to another store".into(),
    })
}
