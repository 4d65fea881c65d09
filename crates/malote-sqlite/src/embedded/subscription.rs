//! A member of a group, as its user sees it.

use super::{LogInner, groups, member::Member, queue::NotWritten, writer::LogTx};
use malote_core::{BoxFuture, Delivery, RecordOffset, Subscription, TransportError};
use std::sync::Arc;
use tokio::sync::oneshot;

pub(super) async fn subscribe(
    inner: Arc<LogInner>,
    member: Arc<Member>,
) -> Result<Box<dyn Subscription>, TransportError> {
    let (group, joining) = (member.group.clone(), inner.clone());
    let (partitions, lease) = (inner.settings.partitions, inner.settings.lease);
    let (name, topics) = (group.clone(), member.topics.clone());
    let join = move |log: &mut LogTx<'_>| groups::join(log, &name, &topics, partitions, lease);
    // created by the writer, so that it leaves the group at once if the caller is gone
    let joined = inner.writer.ask_then(true, join, move |who| {
        member.state().who = Some(who);
        joining.members.add(&member);
        Subscriber { inner: joining, member }
    });
    let joined = joined.await.map_err(|e| TransportError::transient(format!("joining group {group:?}"), e))?;
    Ok(Box::new(joined))
}

struct Subscriber {
    inner: Arc<LogInner>,
    member: Arc<Member>,
}

impl Subscription for Subscriber {
    fn next(&mut self, most: usize) -> BoxFuture<'_, Result<Vec<Delivery>, TransportError>> {
        Box::pin(async move {
            loop {
                let taken = {
                    let mut state = self.member.state();
                    if let Some(failure) = state.failure.take() {
                        return Err(failure);
                    }
                    state.take(most.max(1))
                };
                if !taken.is_empty() {
                    self.inner.members.wake_reader(std::slice::from_ref(&self.member));
                    return Ok(taken);
                }
                tokio::select! {
                    () = self.member.ready.notified() => {}
                    ended = self.inner.writer.ended() => {
                        return Err(TransportError::transient(format!("reading for group {:?}", self.member.group), ended));
                    }
                }
            }
        })
    }

    fn hold(&mut self, partitions: &[(String, i32)]) {
        self.member.state().hold(partitions);
        self.inner.members.wake_reader(std::slice::from_ref(&self.member));
        // what was read ahead of them waits
        self.member.ready.notify_one();
    }

    fn acknowledge<'a>(&'a mut self, handled: &'a [RecordOffset]) -> BoxFuture<'a, Result<(), TransportError>> {
        Box::pin(async move {
            let (who, own, tracked) = {
                let state = self.member.state();
                (state.who, state.handled(handled), state.tracked)
            };
            let Some(who) = who.filter(|_| !own.is_empty()) else { return Ok(()) };
            let (positions, member) = (own.clone(), self.member.clone());
            // a position that a power cut takes back means records once more, which the inbox knows
            let moved = self.inner.writer.ask_then(
                false,
                move |log| groups::acknowledge(log, who, &positions, tracked),
                move |()| member.acknowledged(&own),
            );
            moved
                .await
                .map_err(|e| TransportError::transient(format!("acknowledging in group {:?}", self.member.group), e))
        })
    }

    fn close(mut self: Box<Self>) -> BoxFuture<'static, ()> {
        let left = self.leave();
        drop(self);
        Box::pin(async move {
            if let Some(left) = left {
                let _ = left.await;
            }
        })
    }
}

impl Subscriber {
    /// Leaves the group, once.
    fn leave(&mut self) -> Option<oneshot::Receiver<Result<(), NotWritten>>> {
        self.inner.members.remove(&self.member);
        let who = self.member.state().who.take()?;
        Some(self.inner.writer.post(move |log| groups::leave(log, who)))
    }
}

impl Drop for Subscriber {
    /// Nobody waits for it.
    fn drop(&mut self) {
        self.leave();
    }
}
