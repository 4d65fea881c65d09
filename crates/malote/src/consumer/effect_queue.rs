//! Runs the messages of one key that have left their shard, step by step.

use super::{Consumer, effect_results::EffectResults, pushes::CheckedPush, route::RoutedMessage};
use malote_core::{ServiceStore, isolation::Isolation};
use std::ops::ControlFlow;

/// The messages of one key that wait in memory behind an effect, or behind an isolated or locked message.
pub(super) type EffectQueue<'c, S> = Vec<RoutedMessage<'c, S>>;

impl<S: ServiceStore> Consumer<S> {
    /// One step in an effect queue: its first message if that is an effect, or else the handlers before the next effect.
    /// Returns how many are committed. A queue holds its permit for one step only, so that a long one starves no other.
    pub(super) async fn step<'c>(
        &self,
        queue: &mut EffectQueue<'c, S>,
        results: &EffectResults<'c, S>,
    ) -> ControlFlow<(), usize> {
        let Some(first) = queue.first() else { return ControlFlow::Continue(0) };
        if first.locked {
            self.until_unlocked(first).await?;
        }
        // or a crash would not tell which one caused it
        let _alone = if first.isolated { Some(self.suspect_permit.acquire().await) } else { None };
        let push = self.check_push(first).await;
        let mut permit = self.effect_permits.acquire().await.ok();
        if self.stop.is_cancelled() {
            return ControlFlow::Break(());
        }
        let count = match first.is_effect() || first.isolated {
            true => 1,
            false => queue.iter().take_while(|message| !message.is_effect() && !message.isolated).count(),
        };
        let may_share = first.is_effect() && !first.isolated;
        self.record_run_starts(&mut queue[..count]).await?;
        let mut failure = None;
        if may_share {
            self.heartbeat.advanced();
            let checked = push.as_ref().and_then(CheckedPush::is_due);
            failure = Box::pin(self.call_checked_effect(&queue[0], checked)).await.err();
            if failure.is_none() {
                // a push needs no permit for its record
                permit.take_if(|_| push.is_some());
                match Box::pin(results.record_first(queue)).await? {
                    Ok(()) => return ControlFlow::Continue(1),
                    Err(own) => failure = own,
                }
            }
        }
        // a transaction of its own may make the call
        let _permit = match permit {
            None => self.effect_permits.acquire().await.ok(),
            held => held,
        };
        let (messages, behind) = queue.split_at(count);
        // other sagas of the same key do not wait for it
        let of_lane = behind.iter().take_while(|message| count == 1 && message.lane == messages[0].lane).count();
        let (mut isolation, mut committed) = (Isolation::of(count), 0);
        while committed < count {
            committed += self.commit_next(messages, &behind[..of_lane], &mut isolation, failure.take()).await?;
        }
        ControlFlow::Continue(committed)
    }
}
