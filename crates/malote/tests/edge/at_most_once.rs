//! Existing handlers, which take no `Attempt` and commit on their own.

use super::{
    fixture::{Bank, Reply, SHORT, Setup},
    handler::HandlerState,
    wrapper::Wrapper,
};
use crate::common::{TestStore, wait_until};
use axum::{
    Router,
    extract::{Request, State},
    http::StatusCode,
    middleware::{Next, from_fn},
    response::{IntoResponse, Response},
    routing::post,
};
use malote::{
    IdempotencyStore,
    edge::{Attempt, Idempotency, Limits, Problem},
    postgres::Postgres,
};
use std::sync::Arc;
use tower::ServiceExt;

on_each_store!(
    the_handler_runs_once_and_its_response_is_replayed,
    of_many_requests_to_two_processes_one_runs,
    a_failed_handler_does_not_run_again,
    a_handler_that_times_out_does_not_run_again,
    an_interrupted_request_has_an_unknown_outcome_until_its_handler_ends,
    a_client_that_leaves_gets_the_response_later,
    a_temporary_refusal_leaves_the_key_free,
    an_error_in_front_of_a_handler_with_an_attempt_stops_counting_once_its_route_is_known,
);

/// Does what the body says, after it has had its effect.
async fn existing(State(state): State<Arc<HandlerState>>, body: String) -> Result<Response, Problem> {
    state.runs.send_modify(|runs| *runs += 1);
    match body.as_str() {
        "hold" => {
            state.waiting.send_modify(|waiting| *waiting += 1);
            state.gate.acquire().await.unwrap().forget();
        }
        "panic" => panic!("as the test wants it"),
        "error" => Err(sqlx::Error::PoolTimedOut)?,
        "huge" => return Ok("x".repeat(2_000_000).into_response()),
        status if status.starts_with(['4', '5']) => return Ok(status.parse::<StatusCode>().unwrap().into_response()),
        _ => {}
    }
    Ok((StatusCode::CREATED, uuid::Uuid::now_v7().to_string()).into_response())
}

async fn transactional<S: IdempotencyStore>(attempt: Attempt<S>) -> Result<Response, Problem> {
    let tx = attempt.begin().await?;
    Ok(attempt.commit(tx, StatusCode::ACCEPTED).await)
}

fn router<S: IdempotencyStore>(layer: Idempotency<S>, state: &Arc<HandlerState>) -> Router {
    let routes = Router::new().route("/existing", post(existing)).route("/new", post(transactional::<S>));
    routes.route_layer(layer).with_state(state.clone())
}

fn layer<S: IdempotencyStore>(store: &S) -> Idempotency<S> {
    Idempotency::new(store.clone(), "bank").limits(Setup::default().limits).unwrap()
}

/// Two processes with separate claims, and two with `single_commit`; each pair with a key of its own.
fn pairs<S: Bank>(store: &S) -> [(&'static str, [Router; 2], Arc<HandlerState>); 2] {
    let modes: [(_, fn(_) -> _); 2] = [("claimed", |layer| layer), ("single", Idempotency::single_commit)];
    modes.map(|(key, mode)| {
        let state = Arc::default();
        (key, [(); 2].map(|()| router(mode(layer(store)), &state)), state)
    })
}

fn send_to(router: &Router, path: &str, key: &str, body: &str) -> impl Future<Output = Reply> + use<> {
    let request = Request::post(path).header("idempotency-key", key).body(axum::body::Body::from(body.to_owned()));
    let response = router.clone().oneshot(request.unwrap());
    async move {
        let (parts, body) = response.await.unwrap().into_parts();
        let body = axum::body::to_bytes(body, usize::MAX).await.unwrap();
        Reply::read(axum::http::Response::from_parts(parts, body).into()).await
    }
}

fn send(router: &Router, key: &str, body: &str) -> impl Future<Output = Reply> + use<> {
    send_to(router, "/existing", key, body)
}

async fn the_handler_runs_once_and_its_response_is_replayed<S: Bank>(store: S) {
    for (key, [one, other], state) in pairs(&store) {
        // says nothing about other routes
        assert_eq!(send_to(&one, "/new", key, "").await.status, 202);
        let first = send(&one, key, "").await;
        assert_eq!((first.status, first.replayed), (201, false), "{first:?}");
        store.end_leases().await;
        assert_eq!(send(&one, key, "").await, first.again());
        assert_eq!(send(&other, key, "").await, first.again());
        send(&other, key, "other").await.problem(422, "another request");
        assert_eq!(*state.runs.borrow(), 1);
    }
}

async fn of_many_requests_to_two_processes_one_runs<S: Bank>(store: S) {
    for (key, routers, state) in pairs(&store) {
        let replies = futures::future::join_all((0..40).map(|n| send(&routers[n % 2], key, ""))).await;
        assert!(replies.iter().all(|reply| matches!(reply.status, 201 | 409)), "{replies:?}");
        assert_eq!(*state.runs.borrow(), 1);
    }
}

async fn a_failed_handler_does_not_run_again<S: Bank>(store: S) {
    for (mode, [one, other], state) in pairs(&store) {
        for (runs, body) in (1..).zip(["panic", "error", "huge", "502", "404"]) {
            let key = format!("{mode}-{body}");
            let first = send(&one, &key, body).await;
            match body.parse::<u16>() {
                Ok(status) => assert_eq!(first.status, status),
                Err(_) => first.problem(500, "may have taken effect"),
            }
            assert_eq!(send(&one, &key, body).await, first.again());
            assert_eq!(send(&other, &key, body).await, first.again());
            assert_eq!(*state.runs.borrow(), runs, "{body}");
        }
    }
}

async fn a_handler_that_times_out_does_not_run_again<S: Bank>(store: S) {
    let (state, limits) = (Arc::default(), Limits { work_time: SHORT, ..Setup::default().limits });
    let hasty = router(layer(&Wrapper::shielding(store.clone())).limits(limits).unwrap(), &state);
    send(&hasty, "k", "hold").await.problem(500, "may have taken effect");
    store.end_leases().await;
    send(&router(layer(&store), &state), "k", "hold").await.problem(500, "may have taken effect");
    assert_eq!(*state.runs.borrow(), 1);
}

/// To the database, a handler that hangs looks like a process that has crashed.
async fn an_interrupted_request_has_an_unknown_outcome_until_its_handler_ends<S: Bank>(store: S) {
    for (key, [one, other], state) in pairs(&store) {
        let first = tokio::spawn(send(&one, key, "hold"));
        state.until_waiting(1).await;
        send(&other, key, "hold").await.problem(409, "still running");
        store.end_leases().await;
        for _ in 0..2 {
            send(&other, key, "hold").await.problem(500, "may have taken effect");
        }
        state.gate.add_permits(1);
        let first = first.await.unwrap();
        assert_eq!(first.status, 201);
        assert_eq!(send(&other, key, "hold").await, first.again());
        assert_eq!(*state.runs.borrow(), 1);
    }
}

async fn a_client_that_leaves_gets_the_response_later<S: Bank>(store: S) {
    for (key, [one, _], state) in pairs(&store) {
        let client = tokio::spawn(send(&one, key, "hold"));
        state.until_waiting(1).await;
        client.abort();
        assert!(client.await.is_err());
        state.gate.add_permits(1);
        let repeat = async || Some(send(&one, key, "hold").await).filter(|reply| reply.status != 409);
        let reply = wait_until("the handler has ended", repeat, Option::is_some).await.unwrap();
        assert_eq!((reply.status, reply.replayed, *state.runs.borrow()), (201, true, 1));
    }
}

async fn a_temporary_refusal_leaves_the_key_free<S: Bank>(store: S) {
    for (key, [one, other], _) in pairs(&store) {
        assert_eq!(send(&one, key, "401").await.status, 401);
        assert_eq!(send(&other, key, "").await.status, 201);
    }
}

async fn an_error_in_front_of_a_handler_with_an_attempt_stops_counting_once_its_route_is_known<S: Bank>(store: S) {
    let down = from_fn(|_: Request, _: Next| async { StatusCode::BAD_GATEWAY });
    let failing = Router::new().route("/new", post(transactional::<S>)).route_layer(down).route_layer(layer(&store));
    assert_eq!(send_to(&failing, "/new", "k", "").await.status, 502);
    let working = router(layer(&store), &Arc::default());
    assert_eq!(send_to(&working, "/new", "other", "").await.status, 202);
    assert_eq!(send_to(&working, "/new", "k", "").await.status, 202);
    assert_eq!(store.count("select count(*) from malote.idempotency where key like 'other%'").await, 1);
}

#[tokio::test]
async fn a_response_that_cannot_be_stored_still_reaches_its_client() {
    let Some(store) = Postgres::fresh("edge").await else { return };
    store.execute("alter table malote.idempotency add check (status is null)").await;
    for (key, [one, other], state) in pairs(&store) {
        assert_eq!(send(&one, key, "").await.status, 201);
        store.end_leases().await;
        send(&other, key, "").await.problem(500, "may have taken effect");
        assert_eq!(*state.runs.borrow(), 1);
    }
}

#[tokio::test]
async fn an_error_is_logged_with_the_status_that_the_client_gets() {
    async fn orphan(attempt: Attempt<Postgres>) -> Result<Response, Problem> {
        let mut tx = attempt.begin().await?;
        sqlx::query("insert into child values (1)").execute(&mut *tx).await?;
        Ok(attempt.commit(tx, StatusCode::CREATED).await)
    }
    let Some(store) = Postgres::fresh("edge").await else { return };
    store.execute("create table parent (id int primary key)").await;
    store.execute("create table child (parent int references parent)").await;
    let file = tempfile::NamedTempFile::new().unwrap();
    let log = tracing_subscriber::fmt().with_ansi(false).with_writer(file.reopen().unwrap()).finish();
    let _log = tracing::subscriber::set_default(log);
    let router = Router::new().route("/child", post(orphan)).route_layer(layer(&store));
    assert_eq!(send_to(&router, "/child", "k", "").await.status, 503);
    let lines = std::fs::read_to_string(&file).unwrap();
    assert_eq!(lines.matches("a request failed status=503").count(), 1, "{lines}");
    assert!(!lines.contains("status=500"), "{lines}");
}
