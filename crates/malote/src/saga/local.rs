//! Local steps: done by the saga's own service, in the transaction that advances the saga. An order's last step may only mark its row
//! as confirmed, for example, and then needs no message.
//!
//! ```text
//!   SAVEPOINT ─▶ handler ─┬─ its answer is the saga's next input
//!                         ├─ fails for now: the turn fails, and its message is tried again
//!                         └─ fails for good: ROLLBACK TO, and the saga is told
//! ```
//!
//! A *turn* is the handling of one input of a saga, such as a reply, in one transaction.
//!
//! Suppose that a local step keeps failing for now. The reply that led to it then uses up its attempts, and becomes a dead letter. The
//! saga would wait for that reply forever. So it is delivered once more, and local steps fail with its reason instead of running: the
//! saga goes on, or is visibly stuck.

use super::{HandleCommand, coordinator::Coordinator};
use crate::handler::erased::rejected;
use malote_core::{
    Class, Envelope, Failure, Message, Outcome, Sealer, ServiceStore, Transaction, cut_reason,
    saga::{Input, Reply, Send},
};

/// How local steps run within a turn.
#[derive(Clone, Copy)]
pub(super) enum LocalMode<'w> {
    /// A failure fails the turn, so that the caller of `start` sees it.
    Direct,
    /// Under a savepoint: a permanent failure becomes the saga's next input.
    Isolated,
    /// They fail with this reason, without running: the message has become a dead letter, and is being delivered once
    /// more.
    GivenUp(&'w str),
}

impl<S: ServiceStore> Coordinator<S> {
    /// Runs a local step, and returns its answer or its failure as the next input.
    pub(super) async fn run_local(&self, tx: &mut S::Tx, send: Send, locals: LocalMode<'_>) -> Outcome<Input> {
        let Some(handler) = self.locals.get(&send.message.kind) else {
            return Err(Failure::retry(format!(
                "{} has no handler for the local command {}",
                self.service, send.message.kind
            )));
        };
        // a handler takes its command in an envelope, which the sealer makes; this one is never sent, so it gets no span
        let untraced = Sealer { tracer: None, ..tx.sealer().clone() };
        let sealed = untraced.seal(send.message).map_err(rejected)?;
        let operation = send.address.operation.clone();
        let envelope = Envelope { headers: send.address.headers(), ..sealed };
        let answer = match locals {
            LocalMode::Direct => Ok(handler.handle_command(&envelope, tx).await?),
            LocalMode::Isolated => self.run_under_savepoint(tx, &**handler, &envelope).await?,
            LocalMode::GivenUp(why) => Err(why.to_owned()),
        };
        Ok(match answer {
            Ok(Message { kind, payload, .. }) => Input::Reply(Reply { operation, kind, payload, envelope: None }),
            Err(reason) => Input::GivenUp { operation, reason },
        })
    }

    /// Runs the handler under a savepoint. A permanent failure is rolled back, and returned as the inner error.
    async fn run_under_savepoint(
        &self,
        tx: &mut S::Tx,
        handler: &dyn HandleCommand<S>,
        envelope: &Envelope,
    ) -> Outcome<Result<Message, String>> {
        tx.begin_attempt().await?;
        let done = match handler.handle_command(envelope, tx).await {
            // `true` keeps the handler's work, which fails if the handler has swallowed an error of the database
            Ok(answer) => tx.end_attempt(true).await.map(|()| answer).map_err(Failure::from),
            failed => failed,
        };
        match done {
            Ok(answer) => Ok(Ok(answer)),
            Err(failure) if self.class(&failure) == Class::Final => {
                tx.end_attempt(false).await?;
                Ok(Err(cut_reason(&failure.to_string())))
            }
            // it may succeed later, so the whole turn fails and is tried again
            Err(failure) => Err(failure),
        }
    }
}
