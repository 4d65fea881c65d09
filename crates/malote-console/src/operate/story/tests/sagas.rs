//! A saga whose command was sent three times.

use super::*;
use crate::operate::story::timeline::Timeline;
use malote::inspect::AuditRow;

const OUTLINE: &str = r#"{"saga": "buy", "version": 1, "steps": [{"stage": 0, "name": "pay", "kind": "pivot", "per_part": false,
    "conditional": false, "deadline_ms": 1, "attempts": 3, "undone_by": [],
    "asks": {"command": {"type": "approved", "topic": "t"}, "done": {"type": "settled", "topic": "t"}}}]}"#;

/// The ledger's inbox has these states and times for the three commands.
fn resent(inbox: &[(&str, i64)]) -> Facts {
    let leg = Leg { id: LegId::of("pay"), state: StepState::Asked, doing: Default::default(), undoing: None };
    let log = (1..=3_u8).map(|n| logged(n.into(), n.into(), EntryKind::Asked, Some("pay"), Some(id(n.into()))));
    let mut facts = with_saga(Status::Running, vec![leg], log.collect());
    let command = |n| Event { causation: None, saga: Some(id(9)), ..event(n, "shop", "approved") };
    facts.events = (1..=3).map(command).collect();
    facts.services[1].handled.clear();
    for (&(state, second), n) in inbox.iter().zip(1..) {
        facts.services[2].handled.push(HandledRow { state: state.into(), at: at(second), ..handled("ledger", n) });
    }
    facts
}

fn outcomes(facts: &Facts, executed: Option<bool>) -> String {
    let mut context = Context::default();
    context.executed.extend(executed.map(|is| (("ledger".to_owned(), format!("{}:do:1:pay", id(9))), is)));
    let mut moments = tell_with(facts, &context, &plain_command).moments;
    moments.retain(|one| one.after_ms.is_some());
    moments.sort_by_key(|one| one.event);
    Vec::from_iter(moments.iter().map(|one| one.what)).join(" ")
}

#[test]
fn only_a_command_whose_handler_ran_is_handled() {
    for (first, executed, expected) in [
        (("parked", 1), None, "deduplicated deduplicated"),
        (("dead", 9), None, "deduplicated deduplicated"),
        (("dead", 5), Some(true), "deduplicated handled"),
        (("done", 1), Some(true), "handled deduplicated deduplicated"),
        (("done", 9), Some(true), "handled deduplicated deduplicated"),
        (("done", 9), Some(false), "skipped deduplicated deduplicated"),
        (("done", 9), None, "acknowledged deduplicated deduplicated"),
    ] {
        assert_eq!(outcomes(&resent(&[first, ("done", 3), ("done", 7)]), executed), expected, "{first:?}");
    }
}

#[test]
fn a_stored_reply_does_not_prove_that_a_handler_ran() {
    let mut facts = resent(&[("done", 1), ("done", 2)]);
    facts.events.extend([1, 2].map(|n| Event { causation: Some(id(n)), ..event(n + 3, "ledger", "settled") }));
    assert_eq!(outcomes(&facts, None), "handled deduplicated");
    facts.services[0].sagas.clear();
    assert_eq!(outcomes(&facts, None), "acknowledged acknowledged");
}

#[test]
fn resends_are_counted_and_a_dead_letter_is_noted_on_its_step() {
    let (mut facts, context) = (resent(&[("dead", 4)]), Context::default());
    facts.services[2].dead = vec![letter("consumer ledger", 1)];
    let story = told(&facts);
    let grouped = Timeline::new(&story, &facts, &context);
    let [row] = grouped.sagas[0].1.as_slice() else { panic!("expected one row") };
    assert_eq!((row.state, row.sent, row.began, row.ended), ("requested", 3, at(1), facts.now));
    assert_eq!((row.moments[0].0.what, row.moments[0].1), ("published", 3));
    assert_eq!(row.notes(), ["ledger gave up on approved (after 2 attempts: no such account)"]);
    assert_eq!(Vec::from_iter(grouped.pending.iter().map(|counted| counted.1)), [1, 2, 1]);
    assert!(grouped.others.is_empty());
}

#[test]
fn a_failed_call_of_a_function_is_one_item_with_its_saga_step_and_error() {
    let outline = OUTLINE.replace("approved", "buy.pay").replace("settled", "buy.pay.done");
    let stuck = StepState::Unknown { reason: "no reply".into() };
    for (is_dead, state, expected_state, expected) in [
        (
            false,
            StepState::Asked,
            "failing",
            "has been failing for 1m, 5 attempts so far, next in 10s: the bank is away",
        ),
        (false, StepState::Undoing, "failing", "5 attempts so far, next in 10s: the bank is away"),
        (false, stuck.clone(), "outcome unknown", "next in 10s, and the saga is stuck: the bank is away"),
        (true, stuck, "outcome unknown", "after 2 attempts, and the saga is stuck: no such account"),
    ] {
        let (status, undoing) = match state {
            StepState::Asked => (Status::Running, None),
            StepState::Undoing => (Status::Compensating, Some(Default::default())),
            _ => (Status::Stuck, None),
        };
        let leg = Leg { id: LegId::of("pay"), state, doing: Default::default(), undoing };
        let mut facts = with_saga(status, vec![leg], vec![logged(1, 1, EntryKind::Asked, Some("pay"), Some(id(1)))]);
        facts.events = vec![Event { saga: Some(id(9)), ..event(1, "shop", "buy.pay") }];
        let shop = &mut facts.services[0];
        shop.sagas[0].outline = Some(serde_json::from_str(&outline).unwrap());
        if is_dead {
            shop.dead = vec![DeadRow { kind: Some("buy.pay".into()), ..letter("consumer shop", 1) }];
        } else {
            shop.parked = vec![ParkedRow { kind: Some("buy.pay".into()), ..parked(1, KEY, 5) }];
        }
        let story = told(&facts);
        let context = Context::default();
        let grouped = Timeline::new(&story, &facts, &context);
        let [(item, 1)] = grouped.pending[..] else { panic!("{:?}", grouped.pending) };
        let sentence = grouped.says(item, facts.now);
        assert!(
            sentence.starts_with("the function \"pay\" of the saga buy") && sentence.ends_with(expected),
            "{sentence}"
        );
        assert_eq!((&story.headline, grouped.sagas[0].1[0].state), (&sentence, expected_state));
        assert_eq!(story.pending.len(), 2, "programs read both entries");
    }
}

#[test]
fn a_step_that_was_answered_without_a_command_has_no_duration_of_its_own() {
    let (mut facts, context) = (resent(&[]), Context::default());
    facts.services[0].sagas[0].outline = Some(serde_json::from_str(OUTLINE).unwrap());
    facts.services[0].sagas[0].saga.legs[0].state = StepState::Done;
    for (command, expected) in [(None, "included above"), (Some(id(1)), "2.0s")] {
        let entries = [(1, EntryKind::Asked, command), (3, EntryKind::Done, None)];
        let log = entries.map(|(n, what, event): (u8, _, _)| logged(n.into(), n.into(), what, Some("pay"), event));
        facts.services[0].sagas[0].log = log.into();
        let story = told(&facts);
        assert_eq!(Timeline::new(&story, &facts, &context).sagas[0].1[0].duration(), expected);
    }
}

#[test]
fn the_heading_says_how_a_saga_ended() {
    for status in [Status::Completed, Status::Compensated, Status::Abandoned] {
        let facts = with_saga(status, Vec::new(), Vec::new());
        for (stands, expected) in [(FlowState::Ended, status.as_str()), (FlowState::Retrying, "retrying")] {
            let story = Story { stands, ..told(&facts) };
            assert_eq!(Timeline::new(&story, &facts, &Context::default()).state, expected);
        }
    }
}

#[test]
fn a_redrive_after_a_resend_leaves_open_which_of_them_ran() {
    let mut facts = resent(&[("done", 9), ("done", 3)]);
    let (actor, reason, outcome) = Default::default();
    let target = format!("dead letter 4 (consumer ledger, {})", id(1));
    facts.services[2].audit =
        vec![AuditRow { id: 1, at: at(8), act: "redrive".into(), target, actor, reason, outcome }];
    assert_eq!(outcomes(&facts, Some(true)), "acknowledged acknowledged");
}

#[test]
fn an_outline_tells_commands_from_events_and_participants_from_observers() {
    let mut facts = resent(&[("done", 1), ("done", 2)]);
    facts.services[0].sagas[0].outline = Some(serde_json::from_str(OUTLINE).unwrap());
    let mut observed = facts.clone();
    observed.flow.services[2] = service("ledger", &[("approved", &["counted"])]);
    observed.flow.services.push(service("bank", &[("approved", &["settled"])]));
    assert_eq!(outcomes(&observed, None), "handled handled");
    // without an index, nothing links a command to its saga
    facts.services[0].sagas[0].log.clear();
    facts.events.iter_mut().for_each(|event| event.saga = None);
    assert_eq!(outcomes(&facts, None), "acknowledged acknowledged");
}

#[test]
fn a_retry_names_the_event_because_other_sagas_may_share_its_key() {
    let mut facts = approved();
    facts.services[2].parked = vec![parked(2, &format!("{KEY} (saga {})", id(9)), 1)];
    assert_eq!(commands(&told(&facts)), [format!("malote retry --event {} --service ledger --reason TEXT", id(2))]);
}

#[test]
fn a_saga_that_only_the_index_has_is_not_in_progress() {
    let mut facts = resent(&[("done", 1), ("done", 2), ("done", 3)]);
    facts.flow.services[0].routes.iter_mut().for_each(|route| route.by = Reaction::Saga);
    facts.events.push(Event { saga: Some(id(9)), ..event(4, "ledger", "settled") });
    assert_eq!(told(&facts).stands, FlowState::UnderWay);
    facts.services[0].sagas.clear();
    let story = told(&facts);
    assert!(story.stands == FlowState::Unknown && story.headline.contains("is lost"), "{story:?}");
    // a pruned saga has handled its replies
    facts.services[0].handled.push(handled("shop", 4));
    assert_eq!(told(&facts).stands, FlowState::Ended);
}
