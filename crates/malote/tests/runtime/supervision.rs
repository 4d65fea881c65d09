//! Tasks that panic, hang or lose their lease, and how metrics and readiness show it.

use crate::common::*;
use malote::{Runtime, Service, Transport, postgres::Postgres, retry::Backoff, telemetry::metrics::install};
use malote_core::internal::{Incident, IncidentKind};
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
    time::{Duration, Instant},
};

on_each_store!(
    a_relay_that_panics_once_goes_on_and_is_counted,
    a_relay_that_always_panics_is_not_ready,
    an_incident_is_a_metric_until_it_is_resolved,
    a_message_for_a_saga_that_does_not_exist_is_a_metric,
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
pub(crate) fn metric_sum(metric: &str, label: &str) -> f64 {
    let text = install().expect("a recorder").render();
    let lines = text.lines().filter(|line| line.starts_with(&format!("{metric}{{")) && line.contains(label));
    lines.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).sum()
}

async fn until_metric(metric: &str, label: &str, least: f64) {
    wait_until(&format!("{metric} is {least}"), async || metric_sum(metric, label), |sum| *sum >= least).await;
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
    let running = start(Runtime::new().with(service).stalled_after(Duration::from_secs(1))).await;
    proxy.set_delay(HOUR);
    let restarts = || metric_sum("malote_task_restarts_total", &name);
    let before = restarts();
    // a task that starts from now on gets no answer
    let state = async || (restarts() > before, running.health.is_ready());
    wait_until("a task is restarted", state, |state| *state == (true, false)).await;
    let unready_restarts = async || {
        assert!(!running.health.is_ready(), "{:?}", running.health.parts());
        restarts() - before
    };
    // the observer and the timers, twice each
    wait_until("the tasks are restarted again", unready_restarts, |restarts| *restarts >= 4.0).await;
    proxy.set_delay(Duration::ZERO);
    proxy.cut();
    running.until_ready().await;
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unreadable_database_is_a_metric_until_it_answers() {
    let store = <malote::sqlite::Sqlite as TestStore>::fresh("unreadable").await.expect("SQLite needs no server");
    install().expect("a recorder");
    let service = asker("unreadable", &store, log().await);
    let labels = format!("service=\"{}\",kind=\"database_unreadable\"", service.topology().name);
    let running = start(Runtime::new().with(service)).await;
    TestStore::execute(&store, "ALTER TABLE malote_scheduled RENAME TO hidden").await;
    until_metric("malote_findings", &labels, 1.0).await;
    TestStore::execute(&store, "ALTER TABLE hidden RENAME TO malote_scheduled").await;
    wait_until("it is read again", async || metric_sum("malote_findings", &labels), |sum| *sum == 0.0).await;
    running.stop().await;
}

async fn a_message_for_a_saga_that_does_not_exist_is_a_metric<S: TestStore>(store: S) {
    use malote::{Transaction, saga};
    install().expect("a recorder");
    let name = format!("lost-{}", std::any::type_name::<S>().rsplit("::").next().unwrap());
    let approval = saga::Saga::named("purchase", 1).step(saga::wait_for::<u8, Ping>("approval", HOUR));
    let (sagas, id) = (saga::Sagas::new(&name, store.clone()).define(approval), uuid::Uuid::now_v7());
    let mut tx = malote::Outbox::new(&name, store.clone()).begin().await.unwrap();
    sagas.start(&mut tx, "purchase", id, &0).await.unwrap();
    sagas.signal(&mut tx, id, &ping("k", 1)).await.unwrap();
    tx.commit().await.unwrap();
    store.execute("DELETE FROM malote.saga").await;
    let running = serve(Service::new(&name, store, log().await).sagas(sagas)).await;
    until_metric("malote_findings", &format!("service=\"{name}\",kind=\"unknown_sagas\",severity=\"critical\""), 1.0)
        .await;
    running.stop().await;
}

async fn an_incident_is_a_metric_until_it_is_resolved<S: TestStore>(store: S) {
    install().expect("a recorder");
    let service = asker("incident", &store, log().await);
    let name = service.topology().name.clone();
    let labels = format!("service=\"{name}\",kind=\"incident\",severity=\"critical\"");
    let running = start(Runtime::new().with(service)).await;
    let incident = Incident::new(IncidentKind::RecordsLost, &name, "lost".into());
    let incidents = malote::inspect::Inspect::internal(&store).unwrap();
    incidents.record_incident(&incident).await.unwrap();
    until_metric("malote_findings", &labels, 1.0).await;
    let audit = malote::inspect::AuditInfo { actor: "ana".into(), reason: "verified".into() };
    incidents.resolve_incidents(&audit, &[1], false).await.unwrap();
    wait_until("it is resolved", async || metric_sum("malote_findings", &labels), |sum| *sum == 0.0).await;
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
    until_metric("malote_published_total", &published, 10.0).await;
    running.stop().await;
    assert_eq!(metric_sum("malote_task_restarts_total", &published), 1.0);
    assert_eq!(metric_sum("malote_relay_leader", &published), 0.0);
}

async fn a_relay_that_always_panics_is_not_ready<S: TestStore>(store: S) {
    install().expect("a recorder");
    let panics = Log::default();
    let noted = panics.clone();
    let transport = Faulty::new(log().await, move |_| {
        noted.add(Instant::now());
        panic!("each time")
    });
    let service = asker("always", &store, Arc::new(transport));
    let name = &service.topology().name;
    let (label, part) = (format!("service=\"{name}\""), format!("{name} relay"));
    let running = Running::spawn(Runtime::new().with(service));
    ask(&store, [ping("k", 1)]).await;
    until_metric("malote_task_restarts_total", &label, 1.0).await;
    running.until_failing(&part, "panicked").await;
    let restarts = async || {
        let restarts = metric_sum("malote_task_restarts_total", &label) as usize;
        // only a process that stood still lets a whole probation pass between two panics
        let too_early = running.health.is_ready() && panics.all()[restarts - 1].elapsed() < SLOW.first;
        assert!(!too_early, "ready after {restarts} restarts");
        restarts
    };
    wait_until("the relay has panicked often", restarts, |restarts| *restarts >= 6).await;
    running.stop().await;
}

async fn a_relay_that_was_fenced_moves_no_cursor_and_is_counted<S: TestStore>(store: S) {
    install().expect("a recorder");
    let service = asker("fenced", &store, log().await);
    let name = service.topology().name.clone();
    let running = serve(service).await;
    ask(&store, [ping("k", 1)]).await;
    store.until_count(&format!("select count(*) from malote.relay where name = '{name}' and high = 1"), 1).await;
    // another one takes over, which has seen more, and does not end
    store.execute(&format!("update malote.relay set epoch = epoch + 5, high = 100 where name = '{name}'")).await;
    let label = format!("service=\"{name}\"");
    // it notices when it saves its cursor
    ask(&store, [ping("k", 2)]).await;
    until_metric("malote_fenced_total", &label, 1.0).await;
    running.stop().await;
    let moved = format!("select count(*) from malote.relay where name = '{name}' and high = 100 and epoch >= 6");
    assert_eq!(store.count(&moved).await, 1);
}
