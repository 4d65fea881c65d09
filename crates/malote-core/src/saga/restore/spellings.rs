//! State that is stored or sent as text keeps the spelling of its release, which running processes and SQL statements still read.

use super::{divergence::Recheck, origins::tests::origin, *};
use crate::saga::{
    Direction, LegId, OperationId, SagaAction,
    coordinator::history::ignored_prefix,
    instance::reason::{MISSED, NOT_CALLED},
    machine::{
        faults::REPLY_FAULT,
        timers::{Purpose, StepTimer},
    },
    protocol::{
        functions::{LATE, RUN, SEED, UNDONE, VALIDATED},
        lane::LaneKey,
    },
};
use uuid::Uuid;

const ID: &str = "00000000-0000-0000-0000-000000000007";
const SAGA: Uuid = Uuid::from_u128(7);

fn operation(leg: &str) -> OperationId {
    OperationId { saga: SAGA, leg: leg.to_owned().into(), direction: Direction::Undo, attempt: 2 }
}

#[test]
fn holds_keep_their_spelling() {
    for (hold, text) in [
        (Hold::Rival, "@origin: a restore has lost another saga with this ID".to_owned()),
        (Hold::Twin(SAGA), format!("@origin: a restore has lost a saga that the same event started: {ID}")),
        (Hold::Version(3), "@origin: before a restore, this saga ran in version 3".to_owned()),
    ] {
        assert_eq!((Hold::parse(&text), hold.to_string()), (Some(hold), text));
    }
    assert_eq!(Hold::parse("no answer within 5s"), None);
}

#[test]
fn decisions_and_lost_inputs_keep_their_spelling() {
    for (input, text) in [
        (LostInput::Decided(Decided::TurnBack), "decided:turn-back".to_owned()),
        (LostInput::Decided(Decided::Upgrade { from: 1, to: 2 }), "decided:upgrade:1:2".to_owned()),
        (LostInput::Decided(Decided::Abandon), "decided:abandon".to_owned()),
        (
            LostInput::Decided(Decided::Skip(Direction::Undo, operation("ship#a").leg)),
            "decided:skip:undo:ship#a".to_owned(),
        ),
        (LostInput::Reply(operation("ship")), format!("{ID}:undo:2:ship")),
        (LostInput::Timer("do:1:deadline:ship".into()), "do:1:deadline:ship".to_owned()),
        (LostInput::Version(3), "version:3".to_owned()),
    ] {
        assert_eq!((LostInput::parse(&text), input.to_string()), (input, text));
    }
}

#[test]
fn timers_keep_their_spelling() {
    let timer = |purpose| StepTimer { direction: Direction::Do, asks: 2, purpose, leg: LegId::of("ship") }.to_string();
    assert_eq!([Purpose::Deadline, Purpose::Backoff].map(timer), ["do:2:deadline:ship", "do:2:again:ship"]);
    assert_eq!(
        Recheck { operation: operation("ship"), delay_seconds: 5 }.to_string(),
        format!("unrequested:5:{ID}:undo:2:ship")
    );
}

#[test]
fn refusals_keep_their_spelling_within_any_reason() {
    for (refusal, text) in [
        (
            Refusal::OtherSaga(Some(origin(9, 0, "a"))),
            "the operation belongs to another saga with this ID (origin 9.0.aaaaaaaaaaaaaaaa)",
        ),
        (Refusal::OtherContent, "the operation was first sent with other content"),
        (Refusal::LostSaga, "this command belongs to a lost saga"),
    ] {
        assert_eq!(refusal.to_string(), text);
        assert_eq!(Refusal::find(&format!("a dead letter (final): {text}. Then (this)")), Some(refusal));
    }
    assert_eq!(
        Refusal::find("the operation belongs to another saga with this ID (origin 9."),
        Some(Refusal::OtherSaga(None))
    );
    assert_eq!(Refusal::find("out of stock"), None);
}

#[test]
fn each_wait_is_found_in_its_failure_and_a_missing_saga_keeps_its_spelling() {
    let text = |wait: Wait| wait.failure(SAGA, "order", 1).to_string();
    for wait in Wait::ALL {
        assert_eq!([SAGA, Uuid::nil()].map(|saga| Wait::find(saga, &text(wait))), [Some(wait), None]);
    }
    assert!(text(Wait::NotFound).starts_with(&format!("saga {ID} of order not found: its start has not committed")));
}

#[test]
fn the_prefixes_of_stored_reasons_keep_their_spelling() {
    assert_eq!([&ignored_prefix("paid.v1"), REPLY_FAULT], ["paid.v1: ", "cannot apply the reply: "]);
    assert_eq!([NOT_CALLED, MISSED], ["its function was not called: ", "no signal within "]);
}

#[test]
fn upgrades_keep_their_spelling() {
    for (version, kept_conditions, stored) in [
        (2, vec![], r#"{"retry":{"step":"@version 2"}}"#),
        (
            13,
            vec!["approval".to_owned(), "age check".to_owned()],
            r#"{"retry":{"step":"@version 13\napproval\nage check"}}"#,
        ),
    ] {
        assert_eq!(serde_json::to_string(&SagaAction::upgrade(version, &kept_conditions)).unwrap(), stored);
        let read: SagaAction = serde_json::from_str(stored).unwrap();
        assert_eq!((read.upgrade_target(), read.kept_conditions()), (Some(version), kept_conditions));
    }
}

#[test]
fn the_attributes_of_functions_keep_their_spelling() {
    assert_eq!(
        [SEED, VALIDATED, LATE, RUN, UNDONE],
        ["malotesagaseed", "malotesagavalidated", "malotesagalate", "malotesagarun", "malotesagaundone"]
    );
}

#[test]
fn lanes_keep_their_spelling() {
    assert_eq!(LaneKey::of("k", SAGA).to_string(), format!("k (saga {ID})"));
    assert_eq!(LaneKey::of(ID, SAGA).to_string(), ID);
    for key in ["", "k (saga 7)", "Njál (saga of Iceland)", ")"] {
        assert_eq!(LaneKey::parse(key), LaneKey::Plain(key));
    }
}

#[test]
fn any_name_is_read_back_as_its_own_kind() {
    let mut random = fastrand::Rng::with_seed(78);
    let parts = ["a", ":", " ", "é", "#", "7", ")", " (saga ", "do", "decided:", "version:", "deadline"];
    for _ in 0..500 {
        let name = String::from_iter((0..random.usize(1..8)).filter_map(|_| random.choice(parts)));
        let (operation, asks) = (operation(&name), random.u32(..));
        let timer =
            StepTimer { direction: operation.direction, asks, purpose: Purpose::Backoff, leg: operation.leg.clone() };
        let recheck = Recheck { operation: operation.clone(), delay_seconds: random.u64(..) };
        assert_eq!((StepTimer::parse(&recheck.to_string()), Recheck::parse(&timer.to_string())), (None, None));
        for input in [
            LostInput::Decided(Decided::Skip(operation.direction, operation.leg.clone())),
            LostInput::Reply(operation),
            LostInput::Timer(timer.to_string()),
            LostInput::Timer(recheck.to_string()),
        ] {
            assert_eq!(LostInput::parse(&input.to_string()), input);
        }
        assert_eq!(
            (StepTimer::parse(&timer.to_string()), Recheck::parse(&recheck.to_string())),
            (Some(timer), Some(recheck))
        );
        let lane = LaneKey::of(&name, SAGA);
        assert_eq!(LaneKey::subject(&lane.to_string()), ID);
        assert!(LaneKey::parse(&lane.to_string()) == lane && LaneKey::belongs_to(&lane.to_string(), &name));
    }
}
