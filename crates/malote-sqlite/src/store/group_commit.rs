//! Combines concurrent small writes under one write permit.
//!
//! ```text
//!   a ─┐
//!   b ─┴─▶ turn: a and b are written
//!        c ──────▶ turn: c
//! ```
//!
//! With a permit each, a burst of them would delay every other writer.

use super::failed;
use malote_core::{StoreError, chain};
use std::sync::{Mutex, PoisonError};
use tokio::sync::{
    mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel},
    oneshot,
};

/// The entry to the next group. It closes when that group is taken.
pub(super) struct GroupCommit<T, A>(Mutex<Option<UnboundedSender<PendingWrite<T, A>>>>);

/// A group of writes, which grows until it is [taken](Self::take).
pub(super) struct WriteGroup<T, A>(UnboundedReceiver<PendingWrite<T, A>>);

/// A write, and the channel for its result.
pub(super) struct PendingWrite<T, A> {
    pub(super) what: T,
    reply: oneshot::Sender<Result<A, StoreError>>,
}

impl<T, A> Default for GroupCommit<T, A> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T, A> GroupCommit<T, A> {
    /// Submits a write and returns its result. `write` takes one permit for the whole group.
    pub(super) async fn ask<W>(
        &self,
        doing: &str,
        what: T,
        write: impl FnOnce(WriteGroup<T, A>) -> W + Send,
    ) -> Result<A, StoreError>
    where
        W: Future<Output = ()> + Send + 'static,
    {
        let (reply, result) = oneshot::channel();
        self.submit(PendingWrite { what, reply }, write);
        result.await.unwrap_or_else(|_| Err(failed(doing)(sqlx::Error::WorkerCrashed)))
    }

    fn submit<W>(&self, asked: PendingWrite<T, A>, write: impl FnOnce(WriteGroup<T, A>) -> W)
    where
        W: Future<Output = ()> + Send + 'static,
    {
        let mut next = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let late = match &*next {
            Some(open) => open.send(asked).err().map(|closed| closed.0),
            None => Some(asked),
        };
        if let Some(asked) = late {
            let (sender, receiver) = unbounded_channel();
            // its receiver is there
            let _ = sender.send(asked);
            *next = Some(sender);
            tokio::spawn(write(WriteGroup(receiver)));
        }
    }
}

impl<T, A> WriteGroup<T, A> {
    /// Closes the group and returns its writes. Later ones join the next group.
    pub(super) async fn take(mut self) -> Vec<PendingWrite<T, A>> {
        self.0.close();
        let mut all = Vec::new();
        while let Some(asked) = self.0.recv().await {
            all.push(asked);
        }
        all
    }
}

impl<T, A> PendingWrite<T, A> {
    /// Whether its caller is still waiting.
    pub(super) fn is_awaited(&self) -> bool {
        !self.reply.is_closed()
    }

    /// Sends each caller its result, or the error to all.
    pub(super) fn reply_all(all: Vec<Self>, answers: Result<Vec<A>, StoreError>) {
        // some have given up
        match answers {
            Ok(answers) => all.into_iter().zip(answers).for_each(|(asked, answer)| drop(asked.reply.send(Ok(answer)))),
            Err(StoreError { doing, class, source }) => {
                let why = chain(source.as_ref());
                let error = || StoreError { doing: doing.clone(), class, source: why.clone().into() };
                all.into_iter().for_each(|asked| drop(asked.reply.send(Err(error()))));
            }
        }
    }
}
