//! Those who come from outside, and the service's own tasks.

use crate::{
    conformance::{messages::LONG, store::sealer},
    wait::STALL_LIMIT,
};
use futures::{StreamExt, stream::FuturesUnordered};
use malote_core::Store;
use std::{pin::pin, task::Poll, time::Duration};
use tokio::time::{sleep, timeout};

/// After this long without a new transaction, the store counts as full. The case also holds if it is not.
const QUIET: Duration = Duration::from_millis(300);

/// A background task gets the next free connection, however many requests are queued.
pub async fn a_task_has_its_turn_however_many_wait<S: Store>(store: S) {
    let mut clients: FuturesUnordered<_> = (0..64).map(|_| store.begin(sealer())).collect();
    // as many as get in; the others wait in their queue
    let mut busy = vec![clients.next().await.expect("a client").unwrap()];
    while let Ok(Some(begun)) = timeout(QUIET, clients.next()).await {
        busy.push(begun.unwrap());
    }
    let mut task = pin!(store.begin_bounded(sealer(), LONG));
    match futures::poll!(&mut task) {
        Poll::Ready(begun) => return drop(begun.unwrap()),
        Poll::Pending => drop(busy.pop()),
    }
    // none of the others comes to an end
    loop {
        tokio::select! {
            biased;
            begun = &mut task => break drop(begun.unwrap()),
            Some(begun) = clients.next() => busy.push(begun.unwrap()),
            () = sleep(STALL_LIMIT) => panic!("{} from outside were before it", busy.len()),
        }
    }
}
