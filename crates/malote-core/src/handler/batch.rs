//! Handlers that take all events of a batch at once, for work that a database does best in one statement.

use super::{Retried, Retrying, With};
use crate::{
    event::{Event, Events},
    failure::{Outcome, retry::Policy},
    port::BoxFuture,
    store::Store,
};
use std::future::Future;

/// Handles all events of one type in a batch, in one transaction.
///
/// Implemented for every `async fn(events: &[E], tx: &mut Tx) -> Outcome<Vec<impl Events>>`. The function returns one
/// item per event, in the same order, or `()` if it emits nothing. Events with the same key are in order.
///
/// Each event takes effect once, as with a [`Handler`](crate::Handler). If the function fails, the batch is bisected
/// until the failing event is found, and only that event is retried later.
///
/// ```
/// # #[derive(serde::Serialize, serde::Deserialize)] struct Paid { account: String, cents: i64 }
/// # impl malote_core::Event for Paid { const TYPE: &'static str = "paid.v1"; fn key(&self) -> String { self.account.clone() } }
/// async fn credit<T>(payments: &[Paid], tx: &mut T) -> malote_core::Outcome {
///     let (accounts, cents): (Vec<&str>, Vec<i64>) = payments.iter().map(|paid| (&*paid.account, paid.cents)).unzip();
///     // one UPDATE … FROM unnest($1, $2) for all of them
///     # let _ = (accounts, cents, tx);
///     Ok(())
/// }
/// ```
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a batch handler for this store",
    label = "not a batch handler",
    note = "a batch handler is `async fn(events: &[E], tx: &mut Tx) -> Outcome<Vec<impl Events>>`",
    note = "`Tx` must be the transaction of the service's own store",
    note = "`with(state, handler)` needs `async fn(events: &[E], tx: &mut Tx, state: &State)`: the state comes last",
    note = "`State` is the exact type given to `with`, so `with(Arc::new(app), handler)` passes `&Arc<App>`"
)]
pub trait BatchHandler<S: Store, M>: Send + Sync + 'static {
    /// The events that it handles.
    type Consumes: Event;
    /// What it may emit for one event.
    type Emits: Events;
    /// Handles the events, and returns what to emit for each.
    fn handle<'t>(
        &'t self,
        events: &'t [Self::Consumes],
        tx: &'t mut S::Tx,
    ) -> BoxFuture<'t, Outcome<Vec<Self::Emits>>>;
    /// Its retry policy, or `None` to use the service's. See [`retrying`](crate::retrying).
    fn policy(&self) -> Option<Policy> {
        None
    }
}

/// The return value of a batch handler: one item per event, or `()`.
pub trait ForEach: Send + 'static {
    /// What one event causes.
    type One: Events;
    /// What each event of a batch causes.
    fn each(self, events: usize) -> Vec<Self::One>;
}

impl ForEach for () {
    type One = ();
    fn each(self, events: usize) -> Vec<()> {
        vec![(); events]
    }
}

impl<O: Events> ForEach for Vec<O> {
    type One = O;
    fn each(self, _: usize) -> Vec<O> {
        self
    }
}

#[doc(hidden)]
pub trait BatchFn<'t, E: 't, T: 't, O>: Fn(&'t [E], &'t mut T) -> Self::Fut {
    type Fut: Future<Output = Outcome<O>> + Send + 't;
}
impl<'t, F, E: 't, T: 't, O, Fut> BatchFn<'t, E, T, O> for F
where
    F: Fn(&'t [E], &'t mut T) -> Fut,
    Fut: Future<Output = Outcome<O>> + Send + 't,
{
    type Fut = Fut;
}

impl<S, F, E, O> BatchHandler<S, (E, O)> for F
where
    S: Store,
    E: Event,
    O: ForEach,
    F: for<'t> BatchFn<'t, E, S::Tx, O> + Send + Sync + 'static,
{
    type Consumes = E;
    type Emits = O::One;
    fn handle<'t>(&'t self, events: &'t [E], tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<Vec<O::One>>> {
        let handled = self(events, tx);
        Box::pin(async move { Ok(handled.await?.each(events.len())) })
    }
}

#[doc(hidden)]
pub trait BatchFnWith<'t, E: 't, T: 't, X: 't, O>: Fn(&'t [E], &'t mut T, &'t X) -> Self::Fut {
    type Fut: Future<Output = Outcome<O>> + Send + 't;
}
impl<'t, F, E: 't, T: 't, X: 't, O, Fut> BatchFnWith<'t, E, T, X, O> for F
where
    F: Fn(&'t [E], &'t mut T, &'t X) -> Fut,
    Fut: Future<Output = Outcome<O>> + Send + 't,
{
    type Fut = Fut;
}

impl<S, F, E, X, O> BatchHandler<S, (E, X, O)> for With<X, F>
where
    S: Store,
    E: Event,
    O: ForEach,
    X: Send + Sync + 'static,
    F: for<'t> BatchFnWith<'t, E, S::Tx, X, O> + Send + Sync + 'static,
{
    type Consumes = E;
    type Emits = O::One;
    fn handle<'t>(&'t self, events: &'t [E], tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<Vec<O::One>>> {
        let handled = (self.1)(events, tx, &self.0);
        Box::pin(async move { Ok(handled.await?.each(events.len())) })
    }
}

impl<S: Store, M: 'static, H: BatchHandler<S, M>> BatchHandler<S, Retried<M>> for Retrying<H> {
    type Consumes = H::Consumes;
    type Emits = H::Emits;
    fn handle<'t>(&'t self, events: &'t [H::Consumes], tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<Vec<H::Emits>>> {
        self.1.handle(events, tx)
    }
    fn policy(&self) -> Option<Policy> {
        Some(self.0)
    }
}

/// Records the results of many calls of an effect, in the transaction that marks their events as handled.
///
/// Implemented for every `async fn(results: &[Y], tx: &mut Tx) -> Outcome<Vec<impl Events>>`. The function returns one item
/// per result, in the same order, or `()` if it emits nothing. To add state, see [`with`](crate::with).
#[diagnostic::on_unimplemented(
    message = "`{Self}` cannot record a batch of the effect's results in this store",
    note = "expected `async fn(results: &[Y], tx: &mut Tx) -> Outcome<Vec<impl Events>>`, where the effect returns `Outcome<Y>`"
)]
pub trait BatchResultHandler<S: Store, Y, O>: Send + Sync + 'static {
    /// Records the results, and returns what to emit for each.
    fn record<'t>(&'t self, results: &'t [Y], tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<O>>;
}

impl<S, F, Y, O> BatchResultHandler<S, Y, O> for F
where
    S: Store,
    Y: 'static,
    F: for<'t> BatchFn<'t, Y, S::Tx, O> + Send + Sync + 'static,
{
    fn record<'t>(&'t self, results: &'t [Y], tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<O>> {
        Box::pin(self(results, tx))
    }
}

impl<S, F, Y, X, O> BatchResultHandler<S, Y, O> for With<X, F>
where
    S: Store,
    Y: 'static,
    X: Send + Sync + 'static,
    F: for<'t> BatchFnWith<'t, Y, S::Tx, X, O> + Send + Sync + 'static,
{
    fn record<'t>(&'t self, results: &'t [Y], tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<O>> {
        Box::pin((self.1)(results, tx, &self.0))
    }
}
