//! The four services on PostgreSQL, Kafka and Redis, two processes each, while one process after another is killed with
//! work in flight and the servers are restarted. `MALOTE_SOAK_MINUTES=n` makes it last.

use crate::support::{
    SERVICES, Storage,
    client::{Client, body, pay_until_accepted},
    violations,
};
use malote_testkit::{
    fleet::Fleet,
    servers::{Kafka, Postgres, Redis},
    soak,
};
use payments_checker::unfinished;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

const KILLS: usize = 44;
/// Sent before each kill, so that it meets work in flight.
const BURST: usize = 23;

/// Two processes of each service; those of the payment service come first.
async fn start_fleet(storage: &Storage, kafka: &Kafka, redis: &Redis) -> Fleet {
    let (transport, redis) = (format!("kafka://{}", kafka.bootstrap()), redis.url());
    let mut fleet = Fleet::new(storage.folder());
    for service in SERVICES {
        for name in [format!("{service}-a"), format!("{service}-b")] {
            let settings = [
                ("MALOTE_TRANSPORT", &*transport),
                ("MALOTE_REDIS", &redis),
                ("MALOTE_LEASE_MS", "1000"),
                ("MALOTE_KAFKA_SESSION_MS", "3000"),
                ("MALOTE_KAFKA_INSTANCE", &name),
            ];
            fleet.add(&name, "/ready", storage.launcher(env!("CARGO_BIN_EXE_payments"), service, &settings));
        }
    }
    for at in 0..fleet.size() {
        fleet.ready(at).await;
    }
    fleet
}

/// Each process's readiness, metrics and the end of its log.
async fn diagnostics(fleet: &Fleet) -> String {
    let mut all = String::new();
    for at in 0..fleet.size() {
        for page in ["/ready", "/metrics"] {
            let answer = Client::new(&fleet.base(at)).get(page).await;
            let text = answer.map_or_else(|error| error.to_string(), |answer| answer.text);
            let lines = text.lines().filter(|line| !line.starts_with('#') && !line.contains("_bucket{"));
            all += &format!("== {}{page}\n{}\n", fleet.name(at), lines.collect::<Vec<_>>().join("\n"));
        }
    }
    all + &fleet.logs()
}

/// To and fro between two accounts; one in ten is more than carol has.
fn payment(number: usize) -> String {
    let amount = 1 + number as i64 % 1500;
    match number % 10 {
        9 => body(999_999_999, "carol", "bob"),
        0 | 2 | 4 | 6 | 8 => body(amount, "alice", "bob"),
        _ => body(amount, "bob", "alice"),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn soak_nothing_is_lost_or_repeated_while_processes_are_killed() {
    let (Some(mut postgres), Some(redis)) = (Postgres::start_or_skip(), Redis::start_or_skip()) else { return };
    let Some(mut kafka) = Kafka::start_or_skip() else { return };
    let storage = Storage::on(postgres.at(), SERVICES);
    let mut fleet = start_fleet(&storage, &kafka, &redis).await;
    let servers = [0, 1].map(|at| Client::new(&fleet.base(at)));
    let end = Instant::now() + soak::duration(Duration::ZERO);
    let (mut paying, mut kills, mut round) = (JoinSet::new(), 0, 0);
    while kills < KILLS || Instant::now() < end {
        for number in round * BURST..(round + 1) * BURST {
            let servers = servers.clone();
            paying.spawn(async move { pay_until_accepted(&servers, number, payment(number)).await });
        }
        tokio::time::sleep(Duration::from_millis(fastrand::u64(5..150))).await; // a random moment
        let in_flight = unfinished(&storage.pattern()).await.unwrap_or(0);
        let victim = round % fleet.size();
        fleet.kill9(victim);
        kills += usize::from(in_flight > 0);
        match round % KILLS {
            10 | 30 => kafka.restart().expect("Kafka restarts"),
            20 => postgres.restart(false).expect("PostgreSQL restarts"),
            40 => {
                postgres.kill9().expect("PostgreSQL runs");
                postgres.start_again().expect("PostgreSQL recovers");
            }
            _ => {}
        }
        fleet.restart(victim);
        fleet.ready(victim).await;
        round += 1;
    }
    let ids = paying.join_all().await;
    println!("{} payments, {kills} kills with work in flight of {round}", ids.len());
    let violations = violations(&storage, Some(kafka.bootstrap()), &ids).await;
    assert!(violations.is_empty(), "{}\n{}", violations.join("\n"), diagnostics(&fleet).await);
}
