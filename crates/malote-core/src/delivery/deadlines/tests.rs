use super::*;
use proptest::{prelude::*, test_runner::RngSeed};

/// A service whose schedule is polled every second.
struct Simulation {
    deadlines: Deadlines,
    start: Instant,
    second: u64,
    /// The due times of the deadlines that have not fired, in order.
    due: Vec<u64>,
    /// Those that have fired, and when.
    fired: Vec<(u64, u64)>,
    /// The consumer's offset in a partition that gets one record per second.
    handled: u64,
}

impl Simulation {
    fn new(mut due: Vec<u64>) -> Self {
        due.sort_unstable();
        Self {
            deadlines: Deadlines::default(),
            start: Instant::now(),
            second: 0,
            due,
            fired: Vec::new(),
            handled: u64::MAX,
        }
    }

    fn clock(second: u64) -> DateTime<Utc> {
        DateTime::UNIX_EPOCH + Duration::from_secs(second)
    }

    /// One poll, a second after the last.
    fn look(&mut self, works: bool) {
        let (at, now) = (self.start + Duration::from_secs(self.second), self.second);
        let due = self.due.iter().filter(|due| **due <= now).count() as u64;
        let next = self.due.first().map(|due| Duration::from_secs(due.saturating_sub(now)));
        let schedule = Schedule { now: Self::clock(now), due, next };
        self.deadlines.look(at, &schedule, works);
        if due > 0 {
            let unread = PartitionLag {
                topic: "answers".into(),
                partition: 0,
                offset: self.handled.min(now).cast_signed(),
                records: now.saturating_sub(self.handled),
            };
            let unread: Vec<PartitionLag> = Some(unread).filter(|unread| unread.records > 0).into_iter().collect();
            if let Some(Firing { until, most }) = self.deadlines.firing(at, &schedule, &unread) {
                let fits = self.due.iter().filter(|due| Self::clock(**due) <= until).count() as u64;
                let fire = fits.min(most.unwrap_or(u64::MAX)) as usize;
                self.fired.extend(self.due.drain(..fire).map(|due| (due, now)));
            }
        }
        self.second += 1;
    }

    fn look_for(&mut self, seconds: u64, works: bool) {
        (0..seconds).for_each(|_| self.look(works));
    }
}

#[test]
fn in_good_times_a_deadline_fires_when_it_is_due() {
    let mut service = Simulation::new(vec![20, 30, 30, 31]);
    service.look_for(60, true);
    assert_eq!(service.fired, [(20, 20), (30, 30), (30, 30), (31, 31)]);
}

#[test]
fn what_had_come_by_then_is_handled_first_though_more_keeps_coming() {
    let mut service = Simulation::new((100..200).collect());
    for second in 0..400 {
        service.handled = second - second.min(40);
        service.look(true);
    }
    assert_eq!(service.fired.len(), 100);
    for (due, fired) in &service.fired {
        assert!((*due + 40..=*due + 42).contains(fired), "due at {due}, fired at {fired}: the consumer is 40 s behind");
    }
}

#[test]
fn what_an_outage_left_waits_for_answers_and_fires_bit_by_bit() {
    let mut service = Simulation::new(vec![0; 5000]);
    service.look_for(3, false);
    service.look_for(SETTLED.as_secs() - 1, true);
    assert_eq!(service.fired, [], "answers are on their way");
    service.look_for(SPREAD.as_secs() + 2, true);
    assert_eq!(service.fired.len(), 5000);
    let most = (0..service.second).map(|second| service.fired.iter().filter(|(_, at)| *at == second).count()).max();
    assert!(most <= Some(100), "{most:?} in one second");
}

#[test]
fn a_process_that_was_suspended_was_away() {
    let mut service = Simulation::new(vec![130]);
    service.look_for(100, true);
    service.second += 32;
    service.look_for(30, true);
    assert_eq!(service.fired, [(130, 132 + SETTLED.as_secs())]);
}

#[test]
fn a_start_without_deadlines_is_no_outage() {
    let mut service = Simulation::new(Vec::new());
    service.look_for(2, false);
    service.look(true);
    service.due = vec![3, 4];
    service.look_for(2, true);
    assert_eq!(service.fired, [(3, 3), (4, 4)]);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(17), ..ProptestConfig::default() })]
    /// Whatever the service does: it works or not, and its consumer gets on or not.
    #[test]
    fn no_deadline_waits_for_ever(changes in prop::collection::vec((1_u64..400, any::<bool>(), any::<bool>()), 1..12)) {
        let mut service = Simulation::new((0..1200).step_by(60).collect());
        for (seconds, works, reads) in changes.into_iter().cycle().take(60) {
            for _ in 0..seconds {
                service.handled = if reads { service.second } else { service.handled.min(service.second) };
                service.look(works);
            }
            if service.due.is_empty() {
                break;
            }
        }
        let longest = (OUTAGE + SPREAD + LAG).as_secs() + 2;
        let late: Vec<_> = service.fired.iter().filter(|(due, at)| at - due > longest).collect();
        prop_assert!(late.is_empty(), "{late:?}");
        prop_assert!(service.fired.iter().all(|(due, at)| at >= due));
    }
}

/// At the first poll the group is still at the end of the log.
#[test]
fn deadlines_wait_for_a_restored_consumer_that_goes_back() {
    let mut service = Simulation { second: 100, ..Simulation::new(vec![50]) };
    service.look(false);
    service.handled = 10;
    service.look_for(120, true);
    assert_eq!(service.fired, []);
    service.handled = u64::MAX;
    service.look(true);
    assert_eq!(service.fired.len(), 1);
}
