//! Handlers and effects: plain async functions, whose signatures say what a service consumes and emits.

mod batch;

pub use batch::{BatchHandler, BatchResultHandler, ForEach};

use crate::{
    event::{Event, Events, IdempotencyKey},
    failure::{Outcome, retry::Policy},
    port::BoxFuture,
    store::Store,
};
use std::future::Future;

/// Handles one event, in one transaction.
///
/// Implemented for every `async fn(event, &mut Tx) -> Outcome<impl Events>`. The returned events, the handler's own
/// writes and the inbox row commit in one transaction, so all of them take effect once or not at all.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a handler for this store",
    label = "not a handler",
    note = "a handler is `async fn(event: impl Event, tx: &mut Tx) -> Outcome<impl Events>`",
    note = "`Tx` must be the transaction of the service's own store",
    note = "`with(state, handler)` needs `async fn(event: E, tx: &mut Tx, state: &State)`: the state comes last",
    note = "`State` is the exact type given to `with`, so `with(Arc::new(app), handler)` passes `&Arc<App>`"
)]
pub trait Handler<S: Store, M>: Send + Sync + 'static {
    /// The event that it handles.
    type Consumes: Event;
    /// What it may emit.
    type Emits: Events;
    /// Handles an event.
    fn handle<'t>(&'t self, event: Self::Consumes, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<Self::Emits>>;
    /// Its retry policy, or `None` to use the service's. See [`retrying`].
    fn policy(&self) -> Option<Policy> {
        None
    }
}

#[doc(hidden)]
pub trait HandlerFn<'t, E, T: 't, O>: Fn(E, &'t mut T) -> Self::Fut {
    type Fut: Future<Output = Outcome<O>> + Send + 't;
}
impl<'t, F, E, T: 't, O, Fut> HandlerFn<'t, E, T, O> for F
where
    F: Fn(E, &'t mut T) -> Fut,
    Fut: Future<Output = Outcome<O>> + Send + 't,
{
    type Fut = Fut;
}

impl<S, F, E, O> Handler<S, (E, O)> for F
where
    S: Store,
    E: Event,
    O: Events,
    F: for<'t> HandlerFn<'t, E, S::Tx, O> + Send + Sync + 'static,
{
    type Consumes = E;
    type Emits = O;
    fn handle<'t>(&'t self, event: E, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<O>> {
        Box::pin(self(event, tx))
    }
}

/// A function with its state; see [`with`].
pub struct With<X, F>(pub(crate) X, pub(crate) F);

/// Gives a handler state: `with(limits, assess)` for `async fn assess(event, tx, limits: &Limits)`,
/// or an effect: `with(mailer, deliver)` for `async fn deliver(event, key, mailer: &Mailer)`. The function that
/// records an effect's result takes state as a handler does.
pub fn with<X, F>(state: X, function: F) -> With<X, F> {
    With(state, function)
}

/// A handler or effect with a policy of its own; see [`retrying`].
pub struct Retrying<H>(pub(crate) Policy, pub(crate) H);

/// Gives a handler or an effect a retry policy of its own:
/// `retrying(Policy::default().attempts(3), settle)`.
pub fn retrying<H>(policy: Policy, handler: H) -> Retrying<H> {
    Retrying(policy, handler)
}

#[doc(hidden)]
pub struct Retried<M>(std::marker::PhantomData<fn(M)>);

impl<S: Store, M: 'static, H: Handler<S, M>> Handler<S, Retried<M>> for Retrying<H> {
    type Consumes = H::Consumes;
    type Emits = H::Emits;
    fn handle<'t>(&'t self, event: H::Consumes, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<H::Emits>> {
        self.1.handle(event, tx)
    }
    fn policy(&self) -> Option<Policy> {
        Some(self.0)
    }
}

impl<M: 'static, H: Effect<M>> Effect<Retried<M>> for Retrying<H> {
    type Consumes = H::Consumes;
    type Yields = H::Yields;
    fn call<'t>(&'t self, event: H::Consumes, key: IdempotencyKey) -> BoxFuture<'t, Outcome<H::Yields>> {
        self.1.call(event, key)
    }
    fn policy(&self) -> Option<Policy> {
        Some(self.0)
    }
}

#[doc(hidden)]
pub trait HandlerFnWith<'t, E, T: 't, X: 't, O>: Fn(E, &'t mut T, &'t X) -> Self::Fut {
    type Fut: Future<Output = Outcome<O>> + Send + 't;
}
impl<'t, F, E, T: 't, X: 't, O, Fut> HandlerFnWith<'t, E, T, X, O> for F
where
    F: Fn(E, &'t mut T, &'t X) -> Fut,
    Fut: Future<Output = Outcome<O>> + Send + 't,
{
    type Fut = Fut;
}

impl<S, F, E, X, O> Handler<S, (E, X, O)> for With<X, F>
where
    S: Store,
    E: Event,
    O: Events,
    X: Send + Sync + 'static,
    F: for<'t> HandlerFnWith<'t, E, S::Tx, X, O> + Send + Sync + 'static,
{
    type Consumes = E;
    type Emits = O;
    fn handle<'t>(&'t self, event: E, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<O>> {
        Box::pin((self.1)(event, tx, &self.0))
    }
}

/// Calls an external service because of one event, with no transaction open.
///
/// It may run more than once, because the process can die before the result is recorded. So it gets a key that stays
/// the same. An [`EffectResultHandler`] then stores the result, once.
pub trait Effect<M>: Send + Sync + 'static {
    /// The event that it handles.
    type Consumes: Event;
    /// The call's result, for the [`EffectResultHandler`].
    type Yields: Send + 'static;
    /// Makes the call.
    fn call<'t>(&'t self, event: Self::Consumes, key: IdempotencyKey) -> BoxFuture<'t, Outcome<Self::Yields>>;
    /// Its retry policy, or `None` to use the service's. See [`retrying`].
    fn policy(&self) -> Option<Policy> {
        None
    }
}

impl<F, E, Y, Fut> Effect<(E, Y)> for F
where
    E: Event,
    Y: Send + 'static,
    F: Fn(E, IdempotencyKey) -> Fut + Send + Sync + 'static,
    Fut: Future<Output = Outcome<Y>> + Send + 'static,
{
    type Consumes = E;
    type Yields = Y;
    fn call<'t>(&'t self, event: E, key: IdempotencyKey) -> BoxFuture<'t, Outcome<Y>> {
        Box::pin(self(event, key))
    }
}

#[doc(hidden)]
pub trait EffectFnWith<'t, E, X: 't, Y>: Fn(E, IdempotencyKey, &'t X) -> Self::Fut {
    type Fut: Future<Output = Outcome<Y>> + Send + 't;
}
impl<'t, F, E, X: 't, Y, Fut> EffectFnWith<'t, E, X, Y> for F
where
    F: Fn(E, IdempotencyKey, &'t X) -> Fut,
    Fut: Future<Output = Outcome<Y>> + Send + 't,
{
    type Fut = Fut;
}

impl<F, E, X, Y> Effect<(E, X, Y)> for With<X, F>
where
    E: Event,
    X: Send + Sync + 'static,
    Y: Send + 'static,
    F: for<'t> EffectFnWith<'t, E, X, Y> + Send + Sync + 'static,
{
    type Consumes = E;
    type Yields = Y;
    fn call<'t>(&'t self, event: E, key: IdempotencyKey) -> BoxFuture<'t, Outcome<Y>> {
        Box::pin((self.1)(event, key, &self.0))
    }
}

/// Records the result of an effect, in the transaction that marks its event as handled.
///
/// Implemented for every `async fn(yielded, &mut Tx) -> Outcome<impl Events>`. To add state, see [`with`].
#[diagnostic::on_unimplemented(
    message = "`{Self}` cannot record the effect's result in this store",
    note = "expected `async fn(result: Y, tx: &mut Tx) -> Outcome<impl Events>`, where the effect returns `Outcome<Y>`"
)]
pub trait EffectResultHandler<S: Store, Y, O>: Send + Sync + 'static {
    /// Records a result.
    fn record<'t>(&'t self, yielded: Y, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<O>>;
}

impl<S, F, Y, O> EffectResultHandler<S, Y, O> for F
where
    S: Store,
    O: Events,
    F: for<'t> HandlerFn<'t, Y, S::Tx, O> + Send + Sync + 'static,
{
    fn record<'t>(&'t self, yielded: Y, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<O>> {
        Box::pin(self(yielded, tx))
    }
}

impl<S, F, Y, X, O> EffectResultHandler<S, Y, O> for With<X, F>
where
    S: Store,
    O: Events,
    X: Send + Sync + 'static,
    F: for<'t> HandlerFnWith<'t, Y, S::Tx, X, O> + Send + Sync + 'static,
{
    fn record<'t>(&'t self, yielded: Y, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<O>> {
        Box::pin((self.1)(yielded, tx, &self.0))
    }
}

#[cfg(test)]
mod tests {
    use super::IdempotencyKey;

    #[test]
    fn a_quoted_key_is_a_string_of_rfc_9651() {
        assert_eq!(IdempotencyKey("k-1".into()).quoted(), r#""k-1""#);
        assert_eq!(IdempotencyKey(r#"a"b\c"#.into()).quoted(), r#""a\"b\\c""#);
    }
}
