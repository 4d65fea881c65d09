//! Decides whether the event that announces a saga's end still applies to the data of the saga's own service.
//!
//! Suppose that order 17 completes, and its service handles that event by marking the order as paid. A restore then
//! loses both the saga and the order's row, and the event is read again. It must not be used up while there is no order
//! 17, nor mark a new order that has got that number.
//!
//! So the event's *origin*, which tells apart the instances with one ID, is compared with that of the stored instance
//! or of its *tombstone*, the row that remains of a finished saga until it expires.

use super::{Origin, Relation};
use crate::port::{Columns, FromRow, Unreadable};
use uuid::Uuid;

/// What a database has of the saga that an end event names.
pub struct EndedSaga {
    /// Its ID.
    pub id: Uuid,
    /// `None` if it has neither an instance nor a tombstone.
    has_ended: Option<bool>,
    origin: Option<Origin>,
    /// The latest start among the sagas whose tombstones have expired.
    horizon: u64,
}

/// Why an end event does not apply to the data of its own service.
#[derive(Debug, PartialEq, Eq)]
pub enum LostEnd {
    /// The saga has not been started again.
    Absent,
    /// Another instance has the ID and has not ended. An operator may still declare it to be the same saga.
    Contested,
    /// Another instance has ended under the ID.
    Replaced,
}

impl EndedSaga {
    /// Checks the origin of an end event. `None` if the event applies.
    pub fn check(&self, sent_by: &Origin) -> Option<LostEnd> {
        let Some(has_ended) = self.has_ended else {
            // A saga that is this old may have ended normally, and its tombstone expired. It does not count as lost.
            let may_have_expired = sent_by.born <= self.horizon;
            return if may_have_expired { None } else { Some(LostEnd::Absent) };
        };
        // A rival has the event's saga ID, but neither its initial state nor the event that started it.
        let is_rival = self.origin.as_ref().is_some_and(|stored| stored.relation(sent_by) == Relation::Rival);
        if !is_rival {
            return None;
        }
        Some(if has_ended { LostEnd::Replaced } else { LostEnd::Contested })
    }
}

impl FromRow for EndedSaga {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            id: row.get("id")?,
            has_ended: row.get("has_ended")?,
            origin: row.get("origin")?,
            horizon: row.get("horizon")?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::{super::origins::tests::origin, *};

    #[test]
    fn the_end_of_a_saga_whose_tombstone_has_expired_is_not_lost() {
        let absent = EndedSaga { id: Uuid::nil(), has_ended: None, origin: None, horizon: 10 };
        assert_eq!([10, 11].map(|born| absent.check(&origin(born, 0, "a"))), [None, Some(LostEnd::Absent)]);
    }
}
