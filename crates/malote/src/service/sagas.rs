//! A service as a participant and as the coordinator of sagas.

use super::Service;
use crate::context::Registration;
use crate::{
    handler::erased::AnyHandler,
    saga::{CommandFn, CommandHandler, ExternalCommand, ReplyTo, Sagas},
};
use malote_core::{
    Deferrable, Effect, EffectResultHandler, Event, EventType, Handler, ServiceStore,
    retry::Policy,
    saga::{Answer, Command, CommandType},
    topology::{Reaction, Route},
};
use std::{marker::PhantomData, sync::Arc};

/// Sagas: handling their commands, and coordinating them.
impl<S: ServiceStore> Service<S> {
    /// Adds the handler of a command: `async fn(command, &mut Tx) -> Outcome<Answer<Command>>`.
    ///
    /// A repeated command gets the stored reply without running the handler again. A command that arrives after its
    /// compensation is not executed, so a compensating handler must accept that there may be nothing to undo. To read
    /// the saga's operation id, take [`Received`](malote_core::Received)`<Command>`.
    pub fn command<M, H>(self, handler: H) -> Self
    where
        M: 'static,
        H: Handler<S, M, Emits = Answer<<H as Handler<S, M>>::Consumes>>,
        H::Consumes: Command,
    {
        let policy = handler.policy();
        let handler = CommandHandler::<S>(Box::new(CommandFn(handler, self.decoder.clone(), PhantomData::<fn(M)>)));
        self.on_command::<H::Consumes>(Reaction::Handler, AnyHandler::Handler(Arc::new(handler)), policy)
    }

    /// Adds a command that is executed by calling an external service, and the function that records the result and
    /// answers: `async fn(result, &mut Tx) -> Outcome<Answer<Command>>`.
    ///
    /// The call's idempotency key derives from the saga's operation, so it is the same for every delivery of the
    /// command.
    pub fn command_effect<M, E, R>(self, effect: E, record: R) -> Self
    where
        M: 'static,
        E: Effect<M>,
        E::Consumes: Command,
        R: EffectResultHandler<S, E::Yields, Answer<<E as Effect<M>>::Consumes>>,
    {
        let policy = effect.policy();
        let external = ExternalCommand::<S, M, E, R, Answer<E::Consumes>>::new(
            &self.context.name,
            &self.context.store,
            effect,
            record,
            self.decoder.clone(),
        );
        self.on_command::<E::Consumes>(Reaction::Effect, AnyHandler::Effect(Arc::new(external)), policy)
    }

    /// Like [`command`](Self::command), for a handler that may reply from a later transaction:
    /// `async fn(command, &mut Tx) -> Outcome<Deferrable<Answer<Command>>>`.
    ///
    /// After [`Deferrable::Later`], repeats of the command do nothing until `Tx::send_reply` has sent the reply.
    pub fn deferred_command<M, H>(self, handler: H) -> Self
    where
        M: 'static,
        H: Handler<S, M, Emits = Deferrable<Answer<<H as Handler<S, M>>::Consumes>>>,
        H::Consumes: Command,
    {
        let policy = handler.policy();
        let handler = CommandHandler::<S>(Box::new(CommandFn(handler, self.decoder.clone(), PhantomData::<fn(M)>)));
        self.on_command::<H::Consumes>(Reaction::Handler, AnyHandler::Handler(Arc::new(handler)), policy)
    }

    /// Like [`command_effect`](Self::command_effect), for an external service that may report its result later, as by a
    /// webhook. `record` returns `Outcome<Deferrable<Answer<Command>>>`.
    pub fn deferred_command_effect<M, E, R>(self, effect: E, record: R) -> Self
    where
        M: 'static,
        E: Effect<M>,
        E::Consumes: Command,
        R: EffectResultHandler<S, E::Yields, Deferrable<Answer<<E as Effect<M>>::Consumes>>>,
    {
        let policy = effect.policy();
        let external: ExternalCommand<S, M, E, R, Deferrable<Answer<E::Consumes>>> =
            ExternalCommand::new(&self.context.name, &self.context.store, effect, record, self.decoder.clone());
        self.on_command::<E::Consumes>(Reaction::Effect, AnyHandler::Effect(Arc::new(external)), policy)
    }

    fn on_command<C: Command>(mut self, by: Reaction, handler: AnyHandler<S>, policy: Option<Policy>) -> Self {
        let types = CommandType::of::<C>();
        let emits = types.answers().cloned().collect();
        self.context.contracts.add_command::<C>();
        if types.refused.is_none() {
            self = self.cannot_fail::<C>();
        }
        let reply_to = Some(Box::new(ReplyTo::Requester(C::Done::topic().to_owned())));
        self.add_route(Route { consumes: EventType::of::<C>(), by, emits }, Registration { handler, policy, reply_to })
    }

    /// Makes this service the coordinator of these sagas: it handles their replies and timers.
    ///
    /// ```no_run
    /// # #[cfg(feature = "postgres")] mod example {
    /// # use malote::{postgres::{Postgres, Tx}, prelude::*};
    /// # use malote::saga::{Saga, Sagas};
    /// # #[derive(Clone, serde::Serialize, serde::Deserialize)] struct Order { id: uuid::Uuid }
    /// # async fn run(store: Postgres, kafka: std::sync::Arc<dyn malote::Transport>, purchase: Saga<Order>, order: Order) -> Outcome {
    /// let sagas = Sagas::new("shop", store.clone()).define(purchase);
    /// let shop = Service::new("shop", store, kafka).sagas(sagas.clone());
    ///
    /// let mut tx = shop.outbox().begin().await?;
    /// sagas.start(&mut tx, "purchase", order.id, &order).await?;
    /// tx.commit().await?;
    /// # Ok(()) }
    /// # }
    /// ```
    pub fn sagas(mut self, sagas: Sagas<S>) -> Self {
        self.context.add_sagas(sagas);
        self.add_conversions()
    }
}
