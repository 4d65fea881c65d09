use super::*;
use crate::finding::Kind;
use std::time::{Duration, Instant};

const GRACE: Duration = Duration::from_secs(15);

fn store(id: i64, instance: i64) -> StoreIdentity {
    StoreIdentity { id, instance, ..StoreIdentity::default() }
}

fn process(service: &str, consumes: bool, identity: &StoreIdentity) -> Claimant {
    let claim = Claim { id: fastrand::i64(..), service: service.into(), consumes, ..Claim::default() };
    let mut process = Claimant::new(claim, GRACE, true);
    process.observe(identity);
    process
}

fn active(identity: &StoreIdentity) -> Claimant {
    let mut process = process("ledger", true, identity);
    assert_eq!(process.decide(&[], &[], Instant::now()), None);
    process
}

fn claims(processes: &[&Claimant]) -> Vec<Claim> {
    processes.iter().map(|process| process.claim.clone()).collect()
}

fn kind(problem: Option<Problem>) -> String {
    problem.map(|problem| problem.kind).unwrap_or_default()
}

#[test]
fn a_newcomer_waits_only_for_another_instance_with_its_store_or_its_group() {
    let original = claims(&[&active(&store(1, 1))]);
    for (name, consumes, identity, expected) in [
        ("ledger", true, store(1, 1), ""),
        ("other", true, store(1, 1), ""),
        ("other", true, store(2, 2), ""),
        ("ledger", false, store(2, 2), ""),
        ("ledger", true, store(2, 2), "identity_conflict"),
        ("ledger", true, store(1, 2), "identity_pending"),
        ("other", false, store(1, 2), "identity_pending"),
    ] {
        let problem = process(name, consumes, &identity).decide(&original, &[], Instant::now());
        assert_eq!(kind(problem), expected, "{name} {identity:?}");
    }
}

#[test]
fn another_service_of_the_database_gives_no_right_to_a_group() {
    let mut all = claims(&[&active(&store(1, 1)), &active(&store(2, 2))]);
    all[1].service = "other".into();
    assert!(process("ledger", true, &store(2, 2)).decide(&all, &[], Instant::now()).is_some());
}

/// The roster of an original that renewed its claim `age` ago.
fn original(age: Duration) -> Vec<Claim> {
    vec![Claim { age, ..active(&store(1, 1)).claim }]
}

#[test]
fn only_a_renewal_after_the_grace_period_confirms_a_conflict() {
    let (second, start) = (Duration::from_secs(1), Instant::now());
    for id in [1, 2] {
        // killed after an overlap of 14 s, and its claim lasts for 12 s more
        for (age, is_confirmed) in [(second * 12, false), (second * 11, true)] {
            let mut newcomer = process("ledger", true, &store(id, 2));
            assert!(newcomer.decide(&original(Duration::ZERO), &[], start).is_some());
            assert!(newcomer.decide(&original(age), &[], start + second * 26).is_some());
            assert_eq!(newcomer.hold("t").map(|hold| hold.is_copy), is_confirmed.then_some(id == 1));
        }
    }
}

#[test]
fn a_failed_check_restarts_the_grace_period() {
    let (mut restored, start) = (process("ledger", true, &store(1, 2)), Instant::now());
    assert!(restored.decide(&original(Duration::ZERO), &[], start).is_some());
    restored.interrupt();
    assert_eq!(kind(restored.decide(&original(Duration::ZERO), &[], start + GRACE * 2)), "identity_pending");
    assert_eq!(restored.decide(&[], &[], start + GRACE * 2), None);
}

#[test]
fn a_hold_ends_only_by_a_takeover_or_beside_an_active_peer() {
    let hold = |is_copy| [Hold { transport: "t".into(), rival: "db".into(), is_copy }];
    let (identity, now) = (store(1, 2), Instant::now());
    let peer = active(&identity).claim;
    let other_service = Claim { service: "other".into(), ..peer.clone() };
    let unchecked = Claim { term: 0, ..peer.clone() };
    for (is_copy, roster, starts) in [
        (true, vec![], false),
        (false, vec![], false),
        (true, vec![unchecked], false),
        (false, vec![other_service.clone()], false),
        (true, vec![other_service], true),
        (false, vec![peer], true),
    ] {
        let mut held = process("ledger", true, &identity);
        for now in [now, now + GRACE * 1000] {
            let expected = if starts { "" } else { "identity_conflict" };
            assert_eq!(kind(held.decide(&roster, &hold(is_copy), now)), expected, "{is_copy} {roster:?}");
        }
        held.observe(&StoreIdentity { takeover: Some(100), ..store(1, 2) });
        assert_eq!(held.decide(&[], &hold(is_copy), now), None);
    }
}

#[test]
fn a_failover_delays_only_processes_that_remain_on_the_former_primary() {
    let (mut first, mut second, now) = (active(&store(1, 9)), active(&store(1, 9)), Instant::now());
    first.observe(&store(1, 2));
    assert_eq!(first.decide(&claims(&[&second]), &[], now), None);
    let both = claims(&[&first, &second]);
    assert_eq!(process("ledger", true, &store(1, 2)).decide(&both, &[], now), None);
    assert!(second.decide(&both, &[], now).is_some());
    second.observe(&store(1, 2));
    assert_eq!(second.decide(&both, &[], now), None);
}

#[test]
fn one_of_two_simultaneous_starts_yields_and_a_lapsed_claim_has_no_priority() {
    let (mut low, mut high, now) = (active(&store(1, 1)), active(&store(1, 2)), Instant::now());
    let both = claims(&[&low, &high]);
    assert!(low.decide(&both, &[], now).is_some() && high.decide(&both, &[], now).is_none());
    assert!(high.decide(&both[..1], &[], now).is_some());
}

#[test]
fn the_latest_takeover_wins_and_waits_for_its_rival_to_stop() {
    let forced = |instance, at| StoreIdentity { takeover: Some(at), ..store(1, instance) };
    let (mut old, mut new, now) = (active(&forced(9, 100)), process("ledger", true, &forced(2, 200)), Instant::now());
    assert!(new.decide(&claims(&[&old]), &[], now).is_some() && new.claim.is_active);
    assert!(new.decide(&claims(&[&old, &new]), &[], now).is_some());
    assert!(old.decide(&claims(&[&old, &new]), &[], now).is_some());
    assert_eq!(new.decide(&claims(&[&old, &new]), &[], now), None);
    assert!(new.contender(&claims(&[&old])).is_some_and(|problem| problem.is(Kind::IdentityContested)));
}

#[test]
fn a_refreshed_copy_stays_held_unless_it_is_chosen_detached_or_the_original() {
    let chosen = StoreIdentity { takeover: Some(100), ..store(1, 3) };
    for (next, is_held) in
        [(store(1, 3), true), (store(1, 2), true), (chosen, false), (store(2, 2), false), (store(1, 1), false)]
    {
        let (mut copy, start) = (process("ledger", true, &store(1, 2)), Instant::now());
        for now in [start, start + GRACE] {
            assert!(copy.decide(&original(Duration::ZERO), &[], now).is_some());
        }
        copy.observe(&next);
        assert_eq!(copy.decide(&[], &[], start + GRACE).is_some(), is_held, "{next:?}");
        assert_eq!(copy.hold("t").is_some(), is_held);
    }
}

#[test]
fn a_takeover_holds_the_replaced_database_at_once_but_a_failover_does_not() {
    let forced = |instance, minute: i64| StoreIdentity { takeover: Some(minute * 60_000), ..store(1, instance) };
    for identity in [store(1, 1), forced(1, 1)] {
        let (mut old, new, now) = (active(&identity), active(&forced(2, 2)), Instant::now());
        assert_eq!(kind(old.decide(&claims(&[&old, &new]), &[], now)), "identity_conflict");
        assert!(old.hold("t").is_some());
        old.observe(&identity);
        assert_eq!(kind(old.decide(&[], &[], now)), "identity_conflict");
        old.observe(&forced(1, 3));
        assert_eq!(old.decide(&[], &[], now), None);

        let (mut late, mut peer) = (active(&identity), active(&identity));
        peer.observe(&store(1, 2));
        assert_eq!(kind(late.decide(&claims(&[&late, &peer]), &[], now)), "identity_pending");
        assert_eq!(late.hold("t"), None);
    }
}

fn mail(kind: &str) -> ConsumerHistory {
    ConsumerHistory { name: "mail".into(), types: vec![kind.into()], has_handled: true, ..Default::default() }
}

#[test]
fn a_new_name_waits_only_for_a_stopped_consumer_of_its_types() {
    for (earlier, own, waits) in [
        ("order.paid", "order.paid", true),
        ("order.paid", "order.sent", false),
        ("order.paid", "order.*=orders", true),
        ("order.*=orders", "order.paid", true),
        ("order.*=orders", "*.v1=orders", true),
        ("order.*=orders", "refund.*=orders", false),
        ("*=orders", "*=refunds", false),
        ("malote.saga.given-up.v1", "malote.saga.given-up.v1", false),
    ] {
        let (mut check, start) = (NameCheck::default(), Instant::now());
        let mut decide = |earlier, now| kind(check.decide(("mailer", &[own.into()]), &[earlier], now, GRACE));
        assert_eq!(decide(mail(earlier), start) == "identity_pending", waits, "{earlier} {own}");
        assert_eq!(decide(mail(earlier), start + GRACE / 2) == "consumer_choice", waits);
        assert_eq!(decide(ConsumerHistory { has_handled: false, ..mail(earlier) }, start + GRACE), "");
        assert_eq!(decide(ConsumerHistory { activity: 1, ..mail(earlier) }, start + GRACE), "");
    }
}

#[test]
fn a_rollback_does_not_release_the_new_name_but_a_slow_report_does() {
    for is_legacy in [false, true] {
        let (mut check, start) = (NameCheck::default(), Instant::now());
        let waits = [(0, start), (0, start + GRACE), (1, start + GRACE * 4)].map(|(activity, now)| {
            let earlier = ConsumerHistory { activity, is_legacy, ..mail("a") };
            check.decide(("mailer", &["a".into()]), &[earlier], now, GRACE).is_some()
        });
        assert_eq!(waits, [true, true, !is_legacy]);
    }
}

#[test]
fn a_copy_that_has_started_unchecked_yields() {
    let (mut original, mut copy) = (active(&store(1, 1)), process("ledger", true, &store(1, 2)));
    copy.claim.is_active = true;
    let (both, now) = (claims(&[&original, &copy]), Instant::now());
    assert!(original.decide(&both, &[], now).is_none() && copy.decide(&both, &[], now).is_some());
}

#[test]
fn an_unsafe_choice_is_refused() {
    let action = IdentityAction::Continue("mail".into());
    let killed = [ConsumerHistory { has_partitions: true, ..mail("a") }];
    assert_eq!(action.refusal("mailer", &[mail("a")], None), None);
    assert_eq!(action.refusal("mailer", &killed, Some("mail")), None);
    assert!(action.refusal("mailer", &killed, None).is_some());
    assert!(action.refusal("mailer", &[], None).is_some());
    assert!(action.refusal("mail", &[mail("a")], None).is_some());
    assert!(action.refusal("mailer", &[ConsumerHistory { has_open_sagas: true, ..mail("a") }], None).is_some());
    let heir = [ConsumerHistory { original: Some("post".into()), ..mail("a") }];
    assert!(IdentityAction::New.refusal("post", &heir, None).is_some());
    assert_eq!(IdentityAction::New.refusal("mailer", &heir, None), None);
}
