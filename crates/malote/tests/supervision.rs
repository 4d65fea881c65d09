//! Tasks that panic, hang or lose their lease, and how metrics and readiness show it.
#![allow(missing_docs)]

mod common;

use common::*;
use malote::{Runtime, Service, Transport, postgres::Postgres, retry::Backoff, telemetry::metrics::install};
use malote_testkit::{
    faults::{Fate, Faulty},
    proxy::Proxy,
    servers,
};
use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::SeqCst},
    },
    time::Duration,
};

on_each_store!(
    a_relay_that_panics_once_goes_on_and_is_counted,
    a_relay_that_always_panics_is_not_ready,
    a_relay_that_was_fenced_moves_no_cursor_and_is_counted,
);

/// Longer pauses than a start takes, so that a flicker would show.
const SLOW: Backoff = Backoff { first: Duration::from_millis(200), most: Duration::from_millis(400) };

/// A service of its own name, since a process counts its services by name.
fn asker<S: TestStore>(what: &str, store: &S, transport: Arc<dyn Transport>) -> Service<S> {
    let name = format!("{what} {}", std::any::type_name::<S>().rsplit("::").next().unwrap());
    Service::new(&name, store.clone(), transport).emits::<Ping>().backoff(SLOW)
}

/// The sum of a metric over all its series that have this text in their labels.
fn metric_sum(metric: &str, label: &str) -> f64 {
    let text = install().expect("a recorder").render();
    let lines = text.lines().filter(|line| line.starts_with(&format!("{metric}{{")) && line.contains(label));
    lines.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).sum()
}

/// Its tasks are started again and again, and none counts as at work before the database has answered it.
#[tokio::test(flavor = "multi_thread")]
async fn a_database_that_falls_silent_keeps_readiness_red() {
    let Some(url) = servers::fresh_database("asker") else { return };
    let (_, after) = url.split_once('@').expect("a user");
    let (server, _) = after.split_once('/').expect("a database");
    let proxy = Proxy::before(server.parse().unwrap(), Duration::ZERO).await.unwrap();
    let store = Postgres::connect(&url.replace(server, &format!("127.0.0.1:{}", proxy.port()))).await.unwrap();
    store.migrate().await.unwrap();
    install().expect("a recorder");
    let service = asker("silent", &store, log().await).without_relay();
    let name = format!("service=\"{}\"", service.topology().name);
    let running = start(Runtime::new().with(service).stalled_after(Duration::from_secs(2))).await;
    proxy.set_delay(Duration::from_secs(3600));
    eventually("it is not ready", || !running.health.is_ready()).await;
    eventually("its tasks were started again a few times", || {
        assert!(!running.health.is_ready(), "{:?}", running.health.parts());
        metric_sum("malote_task_restarts_total", &name) >= 6.0
    })
    .await;
    proxy.set_delay(Duration::ZERO);
    proxy.cut();
    eventually("it is ready again", || running.health.is_ready()).await;
    running.stop().await;
}

async fn a_relay_that_panics_once_goes_on_and_is_counted<S: TestStore>(store: S) {
    install().expect("a recorder");
    let sent = Arc::new(AtomicUsize::new(0));
    let count = sent.clone();
    let transport = Faulty::new(log().await, move |_| {
        assert!(count.fetch_add(1, SeqCst) != 2, "the third sending");
        Fate::Pass
    });
    let service = asker("once", &store, Arc::new(transport));
    let name = service.topology().name.clone();
    let running = serve(service).await;
    ask(&store, (0..10).map(|n| ping("k", n))).await;
    let published = format!("service=\"{name}\"");
    eventually("all is published", || metric_sum("malote_published_total", &published) >= 10.0).await;
    running.stop().await;
    assert_eq!(metric_sum("malote_task_restarts_total", &published), 1.0);
    assert_eq!(metric_sum("malote_relay_leader", &published), 0.0);
}

async fn a_relay_that_always_panics_is_not_ready<S: TestStore>(store: S) {
    install().expect("a recorder");
    let transport = Faulty::new(log().await, |_| panic!("each time"));
    let service = asker("always", &store, Arc::new(transport));
    let label = format!("service=\"{}\"", service.topology().name);
    let running = Running::spawn(Runtime::new().with(service));
    ask(&store, [ping("k", 1)]).await;
    let restarts = || metric_sum("malote_task_restarts_total", &label);
    eventually("it panics", || restarts() >= 1.0).await;
    eventually("it panicked often", || {
        assert!(!running.health.is_ready(), "after {} restarts", restarts());
        restarts() >= 8.0
    })
    .await;
    running.stop().await;
}

async fn a_relay_that_was_fenced_moves_no_cursor_and_is_counted<S: TestStore>(store: S) {
    install().expect("a recorder");
    let service = asker("fenced", &store, log().await).lease(Duration::from_secs(2));
    let name = service.topology().name.clone();
    let running = serve(service).await;
    ask(&store, [ping("k", 1)]).await;
    store.until_count(&format!("select count(*) from malote.relay where name = '{name}' and high = 1"), 1).await;
    // another one takes over, which has seen more, and does not end
    store.execute(&format!("update malote.relay set epoch = epoch + 5, high = 100 where name = '{name}'")).await;
    let label = format!("service=\"{name}\"");
    eventually("it notices", || metric_sum("malote_fenced_total", &label) >= 1.0).await;
    running.stop().await;
    let moved = format!("select count(*) from malote.relay where name = '{name}' and high = 100 and epoch >= 6");
    assert_eq!(store.count(&moved).await, 1);
}
