//! The function behind a [`Batch`](super::Batch), with its types erased.

use crate::edge::Problem;
use axum::response::{IntoResponse, Response};
use malote_core::{BoxFuture, Events, Message};
use std::marker::PhantomData;

/// What a handler returns for one item: a response, and the events to publish.
pub(super) type Reply = (Response, Vec<Message>);

pub(super) trait WriteItems<T, Tx>: Send + Sync {
    fn write<'t>(&'t self, items: &'t [T], tx: &'t mut Tx) -> BoxFuture<'t, Result<Vec<Reply>, Problem>>;
}

/// An `async fn(&[T], &mut Tx, &X) -> Result<Vec<(R, E)>, Problem>`.
pub trait BatchFn<'t, T: 't, Tx: 't, X: 't, O>: Fn(&'t [T], &'t mut Tx, &'t X) -> Self::Fut {
    type Fut: Future<Output = Result<Vec<O>, Problem>> + Send + 't;
}

impl<'t, F, T: 't, Tx: 't, X: 't, O, Fut> BatchFn<'t, T, Tx, X, O> for F
where
    F: Fn(&'t [T], &'t mut Tx, &'t X) -> Fut,
    Fut: Future<Output = Result<Vec<O>, Problem>> + Send + 't,
{
    type Fut = Fut;
}

/// A user's function and its state, with a marker for what it returns.
pub(super) struct Typed<X, F, O>(pub(super) X, pub(super) F, pub(super) PhantomData<fn(O)>);

impl<T: 'static, Tx: 'static, X, F, R, E> WriteItems<T, Tx> for Typed<X, F, (R, E)>
where
    X: Send + Sync + 'static,
    F: for<'t> BatchFn<'t, T, Tx, X, (R, E)> + Send + Sync,
    R: IntoResponse + 'static,
    E: Events,
{
    fn write<'t>(&'t self, items: &'t [T], tx: &'t mut Tx) -> BoxFuture<'t, Result<Vec<Reply>, Problem>> {
        let written = (self.1)(items, tx, &self.0);
        let reply = |(response, events): (R, E)| {
            let mut messages = Vec::new();
            events.write(&mut messages)?;
            Ok((response.into_response(), messages))
        };
        Box::pin(async move { written.await?.into_iter().map(reply).collect() })
    }
}
