//! The function behind a [`Batch`](super::Batch), with its types erased.

use crate::edge::Problem;
use axum::response::{IntoResponse, Response};
use malote_core::{BoxFuture, Events, Message};
use std::marker::PhantomData;

/// What a handler returns for one item: a response, and the events to publish.
pub(super) type Reply = (Response, Vec<Message>);

pub(super) enum Handler<T, Tx> {
    AllItems(Box<dyn WriteItems<T, Tx>>),
    EachItem(Box<dyn WriteItem<T, Tx>>),
}

pub(super) trait WriteItems<T, Tx>: Send + Sync {
    fn write<'t>(&'t self, items: &'t [T], tx: &'t mut Tx) -> BoxFuture<'t, Result<Vec<Reply>, Problem>>;
}

pub(super) trait WriteItem<T, Tx>: Send + Sync {
    fn write<'t>(&'t self, item: &'t T, tx: &'t mut Tx) -> BoxFuture<'t, Result<Reply, Problem>>;
}

/// An `async fn(&I, &mut Tx, &X) -> Result<O, Problem>`.
pub trait BatchFn<'t, I: ?Sized + 't, Tx: 't, X: 't, O>: Fn(&'t I, &'t mut Tx, &'t X) -> Self::Fut {
    type Fut: Future<Output = Result<O, Problem>> + Send + 't;
}

impl<'t, F, I: ?Sized + 't, Tx: 't, X: 't, O, Fut> BatchFn<'t, I, Tx, X, O> for F
where
    F: Fn(&'t I, &'t mut Tx, &'t X) -> Fut,
    Fut: Future<Output = Result<O, Problem>> + Send + 't,
{
    type Fut = Fut;
}

/// A user's function and its state, with a marker for what it returns.
pub(super) struct Typed<X, F, O>(pub(super) X, pub(super) F, pub(super) PhantomData<fn(O)>);

impl<T: 'static, Tx: 'static, X, F, R, E> WriteItems<T, Tx> for Typed<X, F, (R, E)>
where
    X: Send + Sync + 'static,
    F: for<'t> BatchFn<'t, [T], Tx, X, Vec<(R, E)>> + Send + Sync,
    R: IntoResponse + 'static,
    E: Events,
{
    fn write<'t>(&'t self, items: &'t [T], tx: &'t mut Tx) -> BoxFuture<'t, Result<Vec<Reply>, Problem>> {
        let written = (self.1)(items, tx, &self.0);
        Box::pin(async move { written.await?.into_iter().map(reply).collect() })
    }
}

impl<T: 'static, Tx: 'static, X, F, R, E> WriteItem<T, Tx> for Typed<X, F, (R, E)>
where
    X: Send + Sync + 'static,
    F: for<'t> BatchFn<'t, T, Tx, X, (R, E)> + Send + Sync,
    R: IntoResponse + 'static,
    E: Events,
{
    fn write<'t>(&'t self, item: &'t T, tx: &'t mut Tx) -> BoxFuture<'t, Result<Reply, Problem>> {
        let written = (self.1)(item, tx, &self.0);
        Box::pin(async move { reply(written.await?) })
    }
}

fn reply((response, events): (impl IntoResponse, impl Events)) -> Result<Reply, Problem> {
    let mut messages = Vec::new();
    events.write(&mut messages)?;
    Ok((response.into_response(), messages))
}
