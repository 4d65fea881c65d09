//! A simulation of the scheduler on virtual time: a failure delays only itself.
//!
//! `MALOTE_SEEDS` sets the number of seeds for each test.

mod application;
mod engine;
mod workload;

use engine::{Message, run};
use malote_core::internal::delivery::Load;
use workload::{Defect, Event, MINUTE, SECOND, Workload};

type Checked = Result<(), String>;

/// The longest backoff, and the time for the backlog itself.
const DRAIN: u64 = 12 * MINUTE;

fn for_seeds(count: u64, draw: fn(&mut fastrand::Rng) -> Workload, check: fn(&Workload, &[Message]) -> Checked) {
    let count = std::env::var("MALOTE_SEEDS").map_or(count, |count| count.parse().unwrap());
    let failures = Vec::from_iter((0..count).filter_map(|seed| {
        let workload = draw(&mut fastrand::Rng::with_seed(seed));
        let why = check(&workload, &run(&workload)).err()?;
        Some(format!("seed {seed}: {why}; {:?}", Workload { events: Vec::new(), ..workload }))
    }));
    assert!(
        failures.is_empty(),
        "{} of {count} seeds fail:\n{}",
        failures.len(),
        failures[..failures.len().min(8)].join("\n")
    );
}

fn ensure(holds: bool, why: impl FnOnce() -> String) -> Checked {
    if holds { Ok(()) } else { Err(why()) }
}

/// Compares the selected events with a run that has no failures.
fn delay_is_bounded(workload: &Workload, messages: &[Message], selects: impl Fn(&Event) -> bool) -> Checked {
    let undisturbed = run(&Workload { fix: 0, ..workload.clone() });
    let all = workload.events.iter().zip(messages).zip(undisturbed);
    all.filter(|((event, _), _)| selects(event)).try_for_each(|((event, message), undisturbed)| {
        let delay = message.handled.unwrap_or(u64::MAX).saturating_sub(undisturbed.handled.unwrap());
        let own = if let Some(Defect::FailsOnce(time)) = event.defect { time } else { 0 };
        ensure(delay <= own + 2 * SECOND, || format!("{event:?} is delayed by {delay} ms"))
    })
}

/// Everything is handled within `limit` after the fix, and at most so many requests time out meanwhile.
fn drains(workload: &Workload, messages: &[Message], limit: u64, max_timeouts: usize) -> Checked {
    let dead = messages.iter().filter(|message| message.is_dead).count();
    ensure(dead == 0, || format!("{dead} dead letters"))?;
    let end = messages.iter().map(|message| message.handled.unwrap_or(u64::MAX)).max().unwrap();
    ensure(end <= workload.fix + limit, || format!("the backlog takes {} ms instead of {limit}", end - workload.fix))?;
    let responses = messages.iter().flat_map(|message| &message.responses);
    let timeouts =
        responses.filter(|response| response.sent >= workload.fix && response.load == Some(Load::TimedOut)).count();
    ensure(timeouts <= max_timeouts, || format!("{timeouts} requests time out after the fix"))
}

#[test]
fn bad_tenants_and_types_delay_no_healthy_event() {
    for_seeds(150, Workload::bad_tenants, |workload, messages| {
        delay_is_bounded(workload, messages, |event| event.defect.is_none())?;
        drains(workload, messages, DRAIN, 0)
    });
}

#[test]
fn failing_retries_do_not_hold_up_those_of_another_handler() {
    for_seeds(30, Workload::retry_storm, |workload, messages| {
        delay_is_bounded(workload, messages, |event| {
            event.at < workload.fix - 2 * SECOND && (event.handler == 1 || event.defect.is_none())
        })?;
        drains(workload, messages, DRAIN, 0)
    });
}

#[test]
fn an_outage_gets_a_call_a_second_and_makes_no_dead_letter() {
    for_seeds(60, Workload::outage, |workload, messages| {
        let periods = &workload.outage.as_ref().unwrap().periods;
        let recognised = periods[periods.len() - 1].start + 4 * MINUTE..workload.fix;
        let own = workload.events.iter().zip(messages).filter(|(event, _)| event.handler == 0);
        let sent = own.flat_map(|(_, message)| &message.responses).map(|response| response.sent);
        let mut sent = Vec::from_iter(sent.filter(|sent| recognised.contains(sent)));
        sent.sort_unstable();
        let burst = sent.windows(17).find(|calls| calls[16] - calls[0] < 10 * SECOND);
        ensure(burst.is_none(), || format!("too many calls in ten seconds: {burst:?}"))?;
        // a flapping outage is in recovery from its first end on
        delay_is_bounded(workload, messages, |event| event.handler > 0 && event.at < periods[0].end)?;
        let work: u64 = workload.events.iter().filter(|event| event.handler == 0).map(|event| event.work).sum();
        drains(workload, messages, 2 * MINUTE + work, 0)
    });
}

#[test]
fn a_backlog_does_not_overload_a_small_application() {
    for_seeds(60, Workload::backlog, |workload, messages| {
        let work = workload.events.iter().map(|event| event.work).sum::<u64>() / workload.workers as u64;
        drains(workload, messages, work * 2 + 2 * MINUTE, messages.len() / 5)
    });
}

#[test]
fn a_lone_bad_message_becomes_a_dead_letter() {
    for defect in [Defect::Fails, Defect::Hangs] {
        // the third does not make an outage of the dead letters before it
        let events = Vec::from_iter((0..3).map(|key| Event {
            at: key * 120 * MINUTE,
            handler: 0,
            key,
            work: 10,
            defect: Some(defect),
        }));
        let workload = Workload {
            events,
            handlers: 1,
            fix: 360 * MINUTE,
            timeout: 30 * SECOND,
            workers: 1,
            budget: 100.0,
            ..Workload::default()
        };
        for message in run(&workload) {
            assert_eq!((message.is_dead, message.responses.len()), (true, 20));
        }
    }
}
