//! Redis dies, freezes, forgets and lies; nothing takes effect twice and no key is locked.

use crate::common::{Fixture, wait_until};
use crate::fixture::{Bank, EdgeFixture, HELD, PAY};
use malote_testkit::servers;
use redis::AsyncCommands;

const OTHER: &str = r#"{"amount": 6}"#;

on_each_store!(
    redis_may_die_and_come_back_at_any_moment,
    redis_may_forget_everything,
    redis_may_freeze,
    whatever_else_lies_in_redis_is_passed_over,
    copies_are_used_and_end_by_themselves,
);

/// A bank behind a Redis of its own.
struct WithRedis<S: Bank>(EdgeFixture<S>, servers::Redis);

impl<S: Bank> Fixture for WithRedis<S> {
    async fn create() -> Option<Self> {
        let server = servers::Redis::start_or_skip()?;
        Some(Self(super::behind_redis(&server.url()).await?, server))
    }
}

async fn connect(server: &servers::Redis) -> redis::aio::MultiplexedConnection {
    redis::Client::open(server.url()).unwrap().get_multiplexed_async_connection().await.unwrap()
}

/// Repeats finished payments until Redis holds a copy of each, and returns the names of the copies. The edge skips a
/// Redis that is slow, and writes a missing copy at the next repeat.
async fn copies<S: Bank>(fixture: &EdgeFixture<S>, server: &servers::Redis, payments: &[(&str, &str)]) -> Vec<String> {
    let mut connection = connect(server).await;
    let names = async || {
        let names: Vec<String> = connection.keys("*").await.unwrap();
        if names.len() < payments.len() {
            for (key, body) in payments {
                assert!(fixture.pay(key, body).await.replayed);
            }
        }
        names
    };
    wait_until("Redis holds the copies", names, |names| names.len() >= payments.len()).await
}

async fn redis_may_die_and_come_back_at_any_moment<S: Bank>(WithRedis(fixture, mut server): WithRedis<S>) {
    let before = fixture.pay("before", PAY).await;
    let held = fixture.spawn_payment("held", HELD);
    fixture.state.until_waiting(1).await;
    server.kill9().unwrap();
    assert_eq!(fixture.pay("before", PAY).await, before.again());
    fixture.pay("before", OTHER).await.problem(422, "another request");
    fixture.pay("held", HELD).await.problem(409, "still running");
    fixture.state.gate.add_permits(1);
    assert_eq!(held.await.unwrap().status, 202);
    let without = fixture.pay("without", PAY).await;
    assert_eq!((without.status, without.replayed), (202, false));
    server.start_again().unwrap();
    assert_eq!(fixture.pay("without", PAY).await, without.again());
    // it is found again by itself
    server.flush().unwrap();
    assert_eq!(fixture.pay("after", PAY).await.status, 202);
    copies(&fixture, &server, &[("after", PAY)]).await;
    assert_eq!(fixture.store.count("select count(*) from payment").await, 4);
}

async fn redis_may_forget_everything<S: Bank>(WithRedis(fixture, server): WithRedis<S>) {
    let first = fixture.pay("k", PAY).await;
    copies(&fixture, &server, &[("k", PAY)]).await;
    server.flush().unwrap();
    assert_eq!(fixture.pay("k", PAY).await, first.again());
    copies(&fixture, &server, &[("k", PAY)]).await;
    server.flush().unwrap();
    fixture.pay("k", OTHER).await.problem(422, "another request");
    assert_eq!(fixture.store.payments("k").await, 1);
}

async fn redis_may_freeze<S: Bank>(WithRedis(fixture, server): WithRedis<S>) {
    let first = fixture.pay("k", PAY).await;
    copies(&fixture, &server, &[("k", PAY)]).await;
    server.sigstop().unwrap();
    for key in ["k", "k", "j", "i"] {
        let reply = fixture.pay(key, PAY).await;
        assert_eq!(reply.status, 202);
        assert_eq!(reply.replayed, key == "k");
    }
    server.sigcont().unwrap();
    assert_eq!(fixture.pay("k", PAY).await, first.again());
    assert_eq!(fixture.store.count("select count(*) from payment").await, 3);
}

async fn whatever_else_lies_in_redis_is_passed_over<S: Bank>(WithRedis(fixture, server): WithRedis<S>) {
    let (one, two) = (fixture.pay("one", PAY).await, fixture.pay("two", OTHER).await);
    let names = copies(&fixture, &server, &[("one", PAY), ("two", OTHER)]).await;
    let mut connection = connect(&server).await;
    let copy: Vec<u8> = connection.get(&names[0]).await.unwrap();
    let other: Vec<u8> = connection.get(&names[1]).await.unwrap();
    // another request's copy, half a copy, no copy at all
    for [first, second] in [[&other[..], &copy[..]], [&copy[..20], &other[..20]], [b"running", b""]] {
        connection.set::<_, _, ()>(&names[0], first).await.unwrap();
        connection.set::<_, _, ()>(&names[1], second).await.unwrap();
        assert_eq!(fixture.pay("one", PAY).await, one.again());
        assert_eq!(fixture.pay("two", OTHER).await, two.again());
    }
    // at once: the edge may be writing its copy again
    redis::pipe()
        .atomic()
        .del(&names[0])
        .lpush(&names[0], "of another type")
        .exec_async(&mut connection)
        .await
        .unwrap();
    assert_eq!(fixture.pay("one", PAY).await, one.again());
    assert_eq!(fixture.store.count("select count(*) from payment").await, 2);
}

async fn copies_are_used_and_end_by_themselves<S: Bank>(WithRedis(fixture, server): WithRedis<S>) {
    let first = fixture.pay("k", PAY).await;
    let names = copies(&fixture, &server, &[("k", PAY)]).await;
    let lives: i64 = connect(&server).await.ttl(&names[0]).await.unwrap();
    assert!((1..=600).contains(&lives), "{lives}");
    assert!(names[0].starts_with("malote:edge:") && !names[0].contains('k'), "{names:?}");
    assert_eq!(fixture.pay("j", OTHER).await.status, 202);
    // from now on the database answers 422, so only the copy can give the first response
    fixture
        .store
        .execute(
            "update malote.idempotency set fingerprint = (select fingerprint from malote.idempotency where key = 'j')",
        )
        .await;
    wait_until("the copy is used", async || fixture.pay("k", PAY).await, |reply| *reply == first.again()).await;
}
