//! Redis dies, freezes, forgets and lies; nothing takes effect twice and no key is locked.

use super::fixture::{Bank, EdgeFixture, Front, HELD, LONG, PAY, Setup};
use crate::common::{Fixture, Test, in_time, wait_for};
use malote::{edge::Redis, postgres::Postgres, sqlite::Sqlite};
use malote_testkit::servers;
use redis::AsyncCommands;

macro_rules! on_each_store_behind_redis {
    ($($test:ident),+ $(,)?) => {
        mod sqlite { $(#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            async fn $test() { super::in_time(super::Test::run(super::$test::<super::Sqlite>)).await })+ }
        mod postgres { $(#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            async fn $test() { super::in_time(super::Test::run(super::$test::<super::Postgres>)).await })+ }
    };
}

on_each_store_behind_redis!(
    redis_may_die_and_come_back_at_any_moment,
    redis_may_forget_everything,
    redis_may_freeze,
    whatever_else_lies_in_redis_is_passed_over,
    copies_are_used_and_end_by_themselves,
);

/// A bench behind a Redis of its own.
type WithRedis<S> = (EdgeFixture<S>, servers::Redis);

impl<S: Bank> Fixture for WithRedis<S> {
    async fn create() -> Option<Self> {
        let server = servers::Redis::start_or_skip()?;
        let redis = Some(Redis::new(&server.url()).unwrap());
        Some((EdgeFixture::start(Front::Redis, Setup { redis, ..Setup::default() }).await?, server))
    }
}

async fn connect(server: &servers::Redis) -> redis::aio::MultiplexedConnection {
    redis::Client::open(server.url()).unwrap().get_multiplexed_async_connection().await.unwrap()
}

/// Waits until Redis holds so many copies; they are written while the response is sent.
async fn copies(server: &servers::Redis, many: usize) -> Vec<String> {
    let connection = connect(server).await;
    wait_for(|| async { connection.clone().keys("*").await.unwrap() }, |names: &Vec<String>| names.len() >= many).await
}

async fn redis_may_die_and_come_back_at_any_moment<S: Bank>((fixture, mut server): WithRedis<S>) {
    let before = fixture.pay("before", PAY).await;
    let held = fixture.spawn_payment("held", HELD);
    fixture.state.until_waiting(1).await;
    server.kill9().unwrap();
    assert_eq!(fixture.pay("before", PAY).await, before.again());
    fixture.pay("before", r#"{"amount": 6}"#).await.problem(422, "another request");
    fixture.pay("held", HELD).await.problem(409, "still running");
    fixture.state.gate.add_permits(1);
    assert_eq!(held.await.unwrap().status, 202);
    let without = fixture.pay("without", PAY).await;
    assert_eq!((without.status, without.replayed), (202, false));
    server.start_again().unwrap();
    assert_eq!(fixture.pay("without", PAY).await, without.again());
    // it is found again by itself
    let mut after = 0;
    let back = tokio::time::timeout(LONG, async {
        let mut connection = connect(&server).await;
        let known: usize = redis::cmd("DBSIZE").query_async(&mut connection).await.unwrap();
        loop {
            after += 1;
            assert_eq!(fixture.pay(&format!("after{after}"), PAY).await.status, 202);
            let now: usize = redis::cmd("DBSIZE").query_async(&mut connection).await.unwrap();
            if now > known {
                return;
            }
        }
    });
    back.await.expect("Redis is never used again");
    let payments = fixture.store.count("select count(*) from payment").await;
    assert_eq!(payments, 3 + after);
}

async fn redis_may_forget_everything<S: Bank>((fixture, server): WithRedis<S>) {
    let first = fixture.pay("k", PAY).await;
    copies(&server, 1).await;
    server.flush().unwrap();
    assert_eq!(fixture.pay("k", PAY).await, first.again());
    copies(&server, 1).await;
    server.flush().unwrap();
    fixture.pay("k", r#"{"amount": 6}"#).await.problem(422, "another request");
    assert_eq!(fixture.store.payments("k").await, 1);
}

async fn redis_may_freeze<S: Bank>((fixture, server): WithRedis<S>) {
    let first = fixture.pay("k", PAY).await;
    copies(&server, 1).await;
    server.sigstop().unwrap();
    for key in ["k", "k", "j", "i"] {
        let reply = tokio::time::timeout(LONG / 2, fixture.pay(key, PAY)).await.expect("it hangs with Redis");
        assert_eq!(reply.status, 202);
        assert_eq!(reply.replayed, key == "k");
    }
    server.sigcont().unwrap();
    assert_eq!(fixture.pay("k", PAY).await, first.again());
    assert_eq!(fixture.store.count("select count(*) from payment").await, 3);
}

async fn whatever_else_lies_in_redis_is_passed_over<S: Bank>((fixture, server): WithRedis<S>) {
    let (one, two) = (fixture.pay("one", PAY).await, fixture.pay("two", r#"{"amount": 6}"#).await);
    let names = copies(&server, 2).await;
    let mut connection = connect(&server).await;
    let copy: Vec<u8> = connection.get(&names[0]).await.unwrap();
    let other: Vec<u8> = connection.get(&names[1]).await.unwrap();
    // another request's copy, half a copy, no copy at all
    for [first, second] in [[&other[..], &copy[..]], [&copy[..20], &other[..20]], [b"running", b""]] {
        connection.set::<_, _, ()>(&names[0], first).await.unwrap();
        connection.set::<_, _, ()>(&names[1], second).await.unwrap();
        assert_eq!(fixture.pay("one", PAY).await, one.again());
        assert_eq!(fixture.pay("two", r#"{"amount": 6}"#).await, two.again());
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

async fn copies_are_used_and_end_by_themselves<S: Bank>((fixture, server): WithRedis<S>) {
    let first = fixture.pay("k", PAY).await;
    let names = copies(&server, 1).await;
    let lives: i64 = connect(&server).await.ttl(&names[0]).await.unwrap();
    assert!((1..=600).contains(&lives), "{lives}");
    assert!(names[0].starts_with("malote:edge:") && !names[0].contains('k'), "{names:?}");
    fixture.store.forget_everything().await;
    assert_eq!(fixture.pay("k", PAY).await, first.again(), "the copy was not used");
}
