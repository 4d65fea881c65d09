//! The check before effects' calls, on a reader.

use crate::store::{Sqlite, failed, inbox, parking};
use malote_core::{
    LaneState,
    inspect::InspectFuture,
    internal::{CallCheck, Calls, PendingCall},
};

impl Calls for Sqlite {
    fn max_transactions(&self) -> usize {
        1
    }

    fn due_calls<'a>(&'a self, consumer: &'a str, calls: &'a [PendingCall]) -> InspectFuture<'a, Vec<CallCheck>> {
        const CHECKING: &str = "checking whether calls are due";
        Box::pin(async move {
            let mut reader = Box::pin(self.0.readers.acquire()).await.map_err(failed(CHECKING))?;
            let rows: Vec<_> = calls.iter().flat_map(|call| call.event.places()).collect();
            let (rows, all_free) = inbox::sources(&mut *reader, consumer, &rows).await.map_err(failed(CHECKING))?;
            let mut states = vec![LaneState::Free; calls.len()];
            if !all_free {
                let lanes: Vec<_> = calls.iter().map(|call| call.lane.clone()).collect();
                states = parking::lanes(&mut reader, consumer, &lanes).await?;
            }
            let due = calls.iter().zip(states).map(|(call, lane)| lane != LaneState::Busy && !call.is_known(&rows));
            Ok(due.map(|is_due| CallCheck { is_due, is_prechecked: false }).collect())
        })
    }
}
