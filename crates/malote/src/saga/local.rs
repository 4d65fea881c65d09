//! Local steps: done by the saga's own service, in the transaction that advances the saga.
//!
//! ```text
//!   SAVEPOINT ─▶ handler ─┬─ its answer is the saga's next input
//!                         ├─ fails for now: the turn fails, and its message is tried again
//!                         └─ fails for good: ROLLBACK TO, and the saga is told
//! ```
//!
//! A message that was tried again in vain is given up like any other. It comes once more then, and no local step
//! is done: the saga is told why instead. So whatever happens to its messages, a saga goes on or is stuck.

use super::{HandleCommand, coordinator::Coordinator};
use malote_core::{
    Class, Envelope, Failure, Message, Outcome, Sealer, ServiceStore, Transaction, cut_reason,
    saga::{Input, Reply, Send},
};

/// How the local steps of a turn are done.
#[derive(Clone, Copy)]
pub(super) enum Locals<'w> {
    /// When one fails, so does the turn: whoever begins a saga hears of it at once.
    Plain,
    /// The saga is told of one that fails for good.
    Apart,
    /// Not at all: the message was given up, for this reason.
    GivenUp(&'w str),
}

impl<S: ServiceStore> Coordinator<S> {
    /// A local step: its answer, or that there will be none.
    pub(super) async fn run_local(&self, tx: &mut S::Tx, send: Send, locals: Locals<'_>) -> Outcome<Input> {
        let Some(handler) = self.locals.get(&send.message.kind) else {
            return Err(Failure::retry(format!(
                "{} has no handler for the local command {}",
                self.service, send.message.kind
            )));
        };
        // an envelope only in form: it is not sent, so it leaves no span
        let silent = Sealer { tracer: None, ..tx.sealer().clone() };
        let sealed = silent.seal(send.message).map_err(|unfit| Failure::reject(unfit.to_string()))?;
        let operation = send.address.operation.clone();
        let envelope = Envelope { headers: send.address.headers(), ..sealed };
        let answer = match locals {
            Locals::Plain => Ok(handler.handle_command(&envelope, tx).await?),
            Locals::Apart => self.attempt(tx, &**handler, &envelope).await?,
            Locals::GivenUp(why) => Err(why.to_owned()),
        };
        Ok(match answer {
            Ok(Message { kind, payload, .. }) => Input::Reply(Reply { operation, kind, payload, envelope: None }),
            Err(reason) => Input::GivenUp { operation, reason },
        })
    }

    /// The answer, or why there will be none; then what was done for it is undone.
    async fn attempt(
        &self,
        tx: &mut S::Tx,
        handler: &dyn HandleCommand<S>,
        envelope: &Envelope,
    ) -> Outcome<Result<Message, String>> {
        tx.begin_attempt().await?;
        let done = match handler.handle_command(envelope, tx).await {
            // an error of the database that the handler swallowed shows here
            Ok(answer) => tx.end_attempt(true).await.map(|()| answer).map_err(Failure::from),
            failed => failed,
        };
        match done {
            Err(failure) if self.class(&failure) == Class::Final => {
                tx.end_attempt(false).await?;
                Ok(Err(cut_reason(&failure.to_string())))
            }
            done => done.map(Ok),
        }
    }
}
