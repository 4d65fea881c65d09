//! What must hold after a restore. The laws read the participants' rows, the log, and what an operator is shown.

use crate::{
    runs::{AMOUNT, OTHER_AMOUNT, Restart, Restored, Run, Trouble},
    world::World,
};
use malote_core::{
    internal::{
        IncidentKind,
        restore::{Hold, Origin},
    },
    saga::{Address, Direction, EntryKind, LegId, Status},
};
use std::collections::BTreeSet;

impl World {
    fn status(&self) -> Option<Status> {
        self.row().map(|row| row.instance.status)
    }

    fn reason(&self) -> Option<&str> {
        self.row()?.instance.reason.as_deref()
    }

    /// Whether the coordinator's topics have a message of the instance in `other`.
    fn has_message_of(&self, other: &Self) -> bool {
        let origin = other.row().map(|row| row.origin.clone());
        self.log.iter().any(|(_, it)| it.topic.starts_with("order") && Origin::of(it) == origin)
    }

    fn has_incident(&self, kind: IncidentKind) -> bool {
        self.tables().incidents.iter().any(|(it, _)| *it == kind)
    }

    /// Whether an incident, a dead letter, a parked message or a stuck saga calls for an operator.
    fn is_reported(&self) -> bool {
        self.has_alarm() || !self.order.parked.is_empty() || self.status() == Some(Status::Stuck)
    }

    fn has_alarm(&self) -> bool {
        let dead_letters =
            self.order.dead_letters.len() + self.stock.tables.dead_letters + self.card.tables.dead_letters;
        dead_letters + self.tables().incidents.len() > 0
    }

    fn is_reserved(&self) -> bool {
        !self.stock.tables.effects.is_empty()
    }

    fn is_paid(&self) -> bool {
        !self.card.tables.effects.is_empty()
    }

    fn skips(&self) -> Vec<(LegId, Direction)> {
        let skips =
            self.row().into_iter().flat_map(|row| &row.history).filter(|entry| entry.what == EntryKind::Skipped);
        skips.filter_map(|entry| entry.leg.clone().zip(entry.direction)).collect()
    }

    fn awaits_signal(&self) -> bool {
        self.row().is_some_and(|row| row.instance.waiting().iter().any(|leg| leg.step == "approve"))
    }

    fn has_turned_back(&self) -> bool {
        self.row().is_some_and(|row| row.instance.heading == Direction::Undo)
    }

    /// The commands in the log, from this record on.
    fn commands(&self, from: usize) -> impl Iterator<Item = (LegId, Direction)> {
        let commands = self.log[from..].iter().filter(|(_, it)| it.source == "order" && !it.topic.starts_with("order"));
        commands.filter_map(|(_, it)| Address::of(it).unwrap()).map(|to| (to.operation.leg, to.operation.direction))
    }

    fn end_events(&self) -> usize {
        BTreeSet::from_iter(self.log.iter().filter(|(_, it)| it.topic == "ends").map(|(_, it)| it.id)).len()
    }

    /// Whether the saga's end agrees with the participants' rows.
    fn is_consistent(&self) -> bool {
        let skips = self.skips();
        let is_skipped =
            |steps: &[&str], direction| skips.iter().any(|it| steps.contains(&&*it.0.step) && it.1 == direction);
        match self.status() {
            None => !self.is_reserved() && !self.is_paid(),
            Some(Status::Completed) => {
                (self.is_reserved() || is_skipped(&["reserve"], Direction::Do))
                    && (self.is_paid() || is_skipped(&["charge"], Direction::Do))
            }
            Some(Status::Compensated) => {
                !self.is_paid() && (!self.is_reserved() || is_skipped(&["reserve"], Direction::Undo))
            }
            Some(status) => status == Status::Abandoned,
        }
    }
}

impl Run<'_> {
    /// Whether the coordinator alone was restored, has seen its offsets go back, and has scanned before it did anything else.
    fn is_informed(&self) -> bool {
        self.restored == Restored::Coordinator
            && !self.is_early
            && self.restart != Restart::SameAfterExpiry
            && self.crash.order.service.read != self.backup.order.service.read
    }

    /// Whether the saga of the backup or of the same start continues, with all its messages.
    fn continues(&self) -> bool {
        self.is_informed()
            && (self.backup.row().is_some() || matches!(self.restart, Restart::Same | Restart::RivalThenSame))
            && !matches!(self.trouble, Trouble::Erasure | Trouble::LostKey)
    }

    fn lost_skips(&self) -> Vec<(LegId, Direction)> {
        self.crash.skips().split_off(self.backup.skips().len())
    }

    /// The manual's two limits: a saga that is stuck on a command with other content can be cancelled, and a refusal that an
    /// operator had overruled by a skip applies again.
    fn turns_back_with_alarm(&self) -> bool {
        let was_overruled = !self.lost_skips().is_empty() && self.crash.stock.tables.refuses;
        (self.restart == Restart::Repriced || was_overruled) && self.end.has_alarm()
    }

    fn was_cancelled(&self) -> bool {
        !self.crash.tables().cancellations.is_empty()
    }

    fn new_executions(&self) -> usize {
        let count = |world: &World| world.stock.tables.executions + world.card.tables.executions;
        count(&self.end) - count(self.crash)
    }
}

/// A law's name, the runs to which it applies, and what holds for them.
pub type Law = (&'static str, fn(&Run<'_>) -> bool, fn(&Run<'_>) -> bool);

pub const LAWS: &[Law] = &[
    (
        "the end agrees with the participants, or is reported",
        // without its messages, nothing shows a lost saga
        |run| {
            run.restart != Restart::SameAfterExpiry
                && (run.restart, run.trouble) != (Restart::Nothing, Trouble::Erasure)
        },
        |run| run.end.is_consistent() || run.end.is_reported(),
    ),
    (
        "no step takes effect twice",
        |run| match run.restart {
            Restart::Twin | Restart::OtherVersion => run.is_informed() && run.trouble != Trouble::Continuation,
            _ => true,
        },
        |run| run.end.stock.tables.effects.len() <= 1 && run.end.card.tables.effects.len() <= 1,
    ),
    (
        "a paid order keeps its stock",
        |run| run.is_informed() && run.crash.is_paid() && run.crash.is_reserved(),
        |run| run.end.is_reserved() || run.turns_back_with_alarm(),
    ),
    (
        "a saga that had turned back is not charged",
        |run| run.is_informed() && run.crash.has_turned_back() && !run.crash.is_paid() && run.restart != Restart::Twin,
        |run| !run.end.is_paid(),
    ),
    (
        "an accepted cancellation prevents the charge",
        |run| {
            run.restored == Restored::Coordinator
                && run.was_cancelled()
                && !matches!(run.restart, Restart::Twin | Restart::EarlyRival | Restart::SameAfterExpiry)
        },
        |run| !run.end.is_paid(),
    ),
    (
        "a saga that had ended ends in the same way, with the same event, and needs no new deadline",
        |run| {
            run.continues()
                && run.crash.status().is_some_and(Status::is_final)
                && run.lost_skips().is_empty()
                && run.trouble == Trouble::None
        },
        // a lost compensation is repeated just before the pivot, which may follow a wait
        |run| {
            (if run.rest.awaits_signal() { &run.end } else { &run.rest }).status() == run.crash.status()
                && run.end.end_events() <= 1
        },
    ),
    (
        "a completed saga completes again without an alarm, whatever tries to turn it back",
        |run| run.continues() && run.crash.status() == Some(Status::Completed) && run.crash.skips().is_empty(),
        |run| run.end.status() == Some(Status::Completed) && run.new_executions() == 0,
    ),
    (
        "an abandoned saga sends no command that it had not sent",
        |run| run.continues() && run.crash.status() == Some(Status::Abandoned),
        |run| BTreeSet::from_iter(run.end.commands(0)) == BTreeSet::from_iter(run.crash.commands(0)),
    ),
    (
        "a lost skip is reported, and its command is not sent again",
        |run| run.continues() && !run.lost_skips().is_empty() && run.trouble == Trouble::None,
        |run| {
            let skips = run.lost_skips();
            // a signal that was too late makes the skip of its wait unnecessary
            let is_replaced = skips.iter().all(|(leg, _)| leg.step == "approve") && !run.rest.awaits_signal();
            (run.end.has_alarm() || is_replaced)
                && run.rest.commands(run.crash.log.len()).all(|it| !skips.contains(&it))
        },
    ),
    (
        "a lost skip or abandonment is reported, also without a scan",
        |run| {
            let was_abandoned =
                [run.backup, run.crash].map(|it| it.status() == Some(Status::Abandoned)) == [false, true];
            run.restored == Restored::Coordinator
                && run.backup.row().is_some()
                && run.trouble != Trouble::Compensation
                && (was_abandoned || !run.lost_skips().is_empty())
        },
        |run| run.end.has_alarm(),
    ),
    (
        "a saga that had timed out compensates for that reason again, without a new deadline",
        |run| {
            // of two deadlines, the one that had lost its race may win it now
            let has_timed_out =
                run.crash.fired_timers() == 1 && run.crash.reason().is_some_and(|reason| reason.contains(" within "));
            run.continues()
                && run.trouble == Trouble::None
                && run.crash.status() == Some(Status::Compensated)
                && has_timed_out
        },
        |run| run.rest.reason() == run.crash.reason(),
    ),
    (
        "a saga does not turn back after its coordinator has seen the payment",
        |run| run.end.order.knows_of_payment && run.trouble != Trouble::LostKey,
        |run| !run.end.has_turned_back() || run.turns_back_with_alarm(),
    ),
    (
        "a step that was compensated does not count as done for a new start",
        |run| {
            run.restart == Restart::SameAfterExpiry && run.crash.stock.tables.executions > 0 && !run.crash.is_reserved()
        },
        |run| !run.end.is_paid(),
    ),
    (
        "a message of a lost saga that meets another with its ID causes an incident",
        |run| matches!(run.restart, Restart::Rival | Restart::EarlyRival) && run.end.has_message_of(run.crash),
        |run| run.end.has_incident(IncidentKind::SagaIdReused),
    ),
    (
        "the messages of a lost saga wait while another is held, so that an operator can still continue it",
        |run| run.is_informed() && (run.restart, run.trouble) == (Restart::Rival, Trouble::None),
        |run| {
            let mut replies = run.crash.log.iter().filter(|(_, it)| it.source != "order");
            replies.all(|(_, reply)| run.end.order.parked.iter().any(|parked| parked.message.id == reply.id))
        },
    ),
    (
        "a success after a skip is reported",
        |run| run.end.skips().contains(&(LegId::of("charge"), Direction::Do)) && run.end.is_paid(),
        |run| run.end.has_incident(IncidentKind::LateSuccess),
    ),
    (
        "a saga that takes the ID or the cause of a lost one is held, with an incident, and sends nothing",
        |run| {
            run.is_informed()
                && run.backup.row().is_none()
                && matches!(run.restart, Restart::Rival | Restart::Twin | Restart::OtherVersion)
                && matches!(run.trouble, Trouble::None | Trouble::Deadlines | Trouble::Erasure)
        },
        |run| {
            run.end.row().is_some_and(|row| Hold::of(&row.instance).is_some())
                && !run.end.tables().incidents.is_empty()
                && run.end.commands(run.crash.log.len()).next().is_none()
        },
    ),
    (
        "no order completes with the effects of another, unless an operator has chosen that",
        |run| {
            run.end.status() == Some(Status::Completed)
                && run.trouble != Trouble::Continuation
                && run.end.skips().is_empty()
        },
        |run| {
            let is_other = run.end.row().unwrap().instance.state.contains(&OTHER_AMOUNT.to_string());
            let mut amounts = run.end.stock.tables.effects.values().chain(run.end.card.tables.effects.values());
            run.restart == Restart::Repriced
                || amounts.all(|amount| *amount == if is_other { OTHER_AMOUNT } else { AMOUNT })
        },
    ),
    (
        "a restore of the log or of a participant that decides as before raises no alarm",
        |run| {
            matches!(run.restored, Restored::Log | Restored::Card)
                && run.trouble == Trouble::None
                && run.end.skips().is_empty()
                && run.end.status() != Some(Status::Abandoned)
        },
        |run| !run.end.has_alarm(),
    ),
];
