//! Processes that are killed again and again under load lose nothing and do nothing twice.

use super::mails;
use std::time::{Duration, Instant};
use system_tests::{
    Backend, Fault, Load, SHORT_LEASES, System,
    payments::{self, assert_consistent},
};

/// Payments that are sent before each kill.
const BURST: usize = 23;

/// Sends a burst, and kills a process somewhere in the middle of it. Returns whether work was in flight.
async fn kill_under_load(system: &mut System, load: &mut Load<String>, victim: &str) -> bool {
    let before = load.sent();
    load.send(BURST);
    load.until_served(before + fastrand::usize(1..BURST / 2)).await;
    let is_busy = payments::unfinished(system).await > 0;
    system.inject(Fault::Kill(victim));
    is_busy
}

/// Kills each of `victims` in turn, again if the kill has met no work.
pub async fn kill_each(system: &mut System, victims: &[&str]) -> Vec<String> {
    let (mut load, mut hits) = (payments::load(system), 0);
    while let Some(victim) = victims.get(hits) {
        hits += usize::from(kill_under_load(system, &mut load, victim).await);
        system.repair(Fault::Kill(victim)).await;
    }
    load.finish().await
}

#[tokio::test(flavor = "multi_thread")]
async fn kills_under_load_lose_nothing_and_repeat_nothing() {
    let mut system = System::start(Backend::files(), &["payments"], SHORT_LEASES).await;
    let ids = kill_each(&mut system, &["payments"; 4]).await;
    assert_consistent(&system, &ids).await;
    assert_eq!(mails(&system).len(), ids.len());
    system.stop().await;
}

/// All services are down with payments under way, and come back when the deadlines have passed.
#[tokio::test]
async fn an_outage_puts_no_payment_under_review() {
    // the others are away already, so that every payment is under way
    let mut system = System::start(Backend::files(), &["payment"], &[("MALOTE_LEASE_MS", "1000")]).await;
    let (client, mut ids) = (system.client("payment"), Vec::new());
    for _ in 0..60 {
        ids.push(client.pay(1500, "alice", "bob").await);
    }
    system.inject(Fault::Kill("payment"));
    let payment = system.db("payment").await;
    assert_eq!(payment.execute("UPDATE malote.scheduled SET due_at = created_at").await.expect("a table"), 60);

    system.add(&["payments"]).await;
    assert_consistent(&system, &ids).await;
    let overdue = "SELECT count(*) FROM malote.outbox WHERE type = 'payment.overdue.v1'";
    assert_eq!(payment.number(overdue).await, 0, "put under review though nothing was wrong");
}

/// The same services on PostgreSQL, Kafka and Redis: nothing but settings changes.
mod own_broker {
    use super::*;
    use futures::{StreamExt, stream};
    use malote_testkit::soak;
    use system_tests::payments::{SERVICES, body};

    #[tokio::test(flavor = "multi_thread")]
    async fn a_replica_of_each_service_is_killed_on_servers() {
        let Some(backend) = Backend::servers() else { return };
        let mut system = System::start(backend, &SERVICES.repeat(2), SHORT_LEASES).await;
        let ids = kill_each(&mut system, SERVICES).await;
        let again = system.edge("payment").post("/payment", Some("payment-0"), &body(1, "alice", "bob"), &[202]).await;
        assert!(again.replayed && again.id() == ids[0], "{again:?}");
        assert_consistent(&system, &ids).await;
    }

    /// Two processes of each service are killed in turn, and the servers are restarted.
    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "make soak"]
    async fn soak_nothing_is_lost_or_repeated_while_processes_are_killed() {
        const KILLS: usize = 44;
        let Some(backend) = Backend::servers() else { return };
        // a payment may become overdue, as in production
        let settings = [SHORT_LEASES, &[("MALOTE_PAYMENT_DEADLINE_MS", "")]].concat();
        let mut system = System::start(backend, &SERVICES.repeat(2), &settings).await;
        let (processes, mut load) = (system.processes(), payments::load(&system));
        let end = Instant::now() + soak::duration(Duration::ZERO);
        let (mut hits, mut round) = (0, 0);
        while hits < KILLS || Instant::now() < end {
            let victim = &processes[round % processes.len()];
            hits += usize::from(kill_under_load(&mut system, &mut load, victim).await);
            let outage = match round % KILLS {
                10 | 30 => Some(Fault::StopKafka),
                20 => Some(Fault::StopPostgres),
                40 => Some(Fault::KillPostgres),
                _ => None,
            };
            if let Some(outage) = outage {
                system.inject(outage);
                system.repair(outage).await;
            }
            system.repair(Fault::Kill(victim)).await;
            round += 1;
        }
        println!("{hits} of {round} kills met work in flight");
        assert_consistent(&system, &load.finish().await).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "make soak"]
    async fn soak_a_thousand_payments_settle_on_real_servers() {
        let Some(backend) = Backend::servers() else { return };
        let system = System::start(backend, &["payments"], &[]).await;
        let client = &system.client("payments");
        let sent = stream::iter(0..1000).map(|number| async move {
            let (key, body) = (format!("payment-{number}"), body(1500, "alice", "bob"));
            let (first, again) = (client.post_payment(&key, &body).await, client.post_payment(&key, &body).await);
            assert!(first.status == 202 && again.replayed && again.id() == first.id(), "{first:?} {again:?}");
            first.id()
        });
        let mut ids: Vec<_> = sent.buffer_unordered(32).collect().await;
        ids.push(client.pay(999_999_999, "carol", "bob").await);
        assert_consistent(&system, &ids).await;
        let ended = client.ended_payment(&ids[1000]).await;
        assert!(ended["reason"] == "INSUFFICIENT_FUNDS" || ended["reason"] == "RISK", "{ended}");
        system.stop().await;
    }
}
