//! Effects whose results are recorded in batches. The tests run on one thread, so calls that end together form one batch.

use super::{
    fixture::*,
    shared::{TOGETHER, call_together},
};
use crate::common::*;
use malote::{Class, Failure, Outcome, Service, StoreError, Timing, postgres::Postgres, sqlite::Sqlite, with};

const CALLS: i64 = 8;
const BAD: i64 = 5;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    None,
    Failure,
    Conflict,
    Statement,
    Panic,
    MissingResult,
}

#[derive(Clone)]
struct Recorder {
    /// What happens to a batch with [`BAD`] in it, until its call is repeated or it has conflicted alone.
    fault: Fault,
    provider: Provider,
    batches: Log<Vec<i64>>,
}

async fn record<T: RawSql>(pings: &[Ping], tx: &mut T, recorder: &Recorder) -> Outcome<Vec<Pong>> {
    let numbers: Vec<i64> = pings.iter().map(|ping| ping.n).collect();
    let has_failed_alone = recorder.batches.all().contains(&vec![BAD]);
    let is_bad = numbers.contains(&BAD) && !has_failed_alone && recorder.provider.times(BAD) == 1;
    recorder.batches.add(numbers);
    let mut pongs = Vec::new();
    for ping in pings {
        tx.run(format!("insert into recorded values ({})", ping.n)).await?;
        pongs.push(reply(ping.clone(), tx).await?);
    }
    match if is_bad { recorder.fault } else { Fault::None } {
        Fault::None => Ok(pongs),
        Fault::Failure => Err(Failure::retry("not now")),
        Fault::Conflict => {
            Err(StoreError { doing: "recording".into(), class: Class::Conflict, source: "no".into() }.into())
        }
        Fault::Statement => Err(Failure::retry(tx.run("select missing".into()).await.unwrap_err().to_string())),
        Fault::Panic => panic!("as the test wants it"),
        Fault::MissingResult if pongs.len() > 1 => Ok(pongs.split_off(1)),
        Fault::MissingResult => Ok(pongs),
    }
}

async fn a_batch_that_fails_repeats_no_other_call<S: TestStore>() {
    for fault in [Fault::None, Fault::Failure, Fault::Conflict, Fault::Statement, Fault::Panic, Fault::MissingResult] {
        let Some(scene) = Scene::<S>::create().await else { return };
        scene.caller.execute("create table recorded (n int)").await;
        let (provider, batches) = (Provider::default(), Log::default());
        let recorder = Recorder { fault, provider: provider.clone(), batches: batches.clone() };
        let caller = Service::new("caller", scene.caller.clone(), scene.log.clone()).retry(quick());
        let caller = caller.effect_batch(with(provider.clone(), call), with(recorder, record::<S::Tx>));
        let running = start_with(TOGETHER, scene.runtime(caller.on(with(scene.done.clone(), tick::<S::Tx>)))).await;
        for round in 0..2 {
            Box::pin(call_together(&scene, &provider, round * CALLS..(round + 1) * CALLS)).await;
        }
        running.stop().await;
        let sizes: Vec<usize> = batches.all().iter().map(Vec::len).collect();
        assert_eq!([sizes[0], sizes[sizes.len() - 1]], [CALLS as usize; 2], "{fault:?}: {sizes:?}");
        let is_repeated = matches!(fault, Fault::Failure | Fault::Statement | Fault::Panic);
        for n in 0..2 * CALLS {
            assert_eq!(provider.times(n), 1 + usize::from(n == BAD && is_repeated), "{fault:?}: calls of {n}");
            assert_eq!(scene.caller.count(&format!("select count(*) from recorded where n = {n}")).await, 1);
            assert_eq!(scene.heard.all().iter().filter(|pong| pong.n == n).count(), 1, "{fault:?}: replies to {n}");
        }
    }
}

#[tokio::test]
async fn a_batch_that_fails_repeats_no_other_call_on_sqlite() {
    Box::pin(a_batch_that_fails_repeats_no_other_call::<Sqlite>()).await;
}

#[tokio::test]
async fn a_batch_that_fails_repeats_no_other_call_on_postgres() {
    Box::pin(a_batch_that_fails_repeats_no_other_call::<Postgres>()).await;
}

async fn record_slowly<T: RawSql>(
    pings: &[Ping],
    _: &mut T,
    (clock, sizes): &(TxClock, Log<usize>),
) -> Outcome<Vec<Pong>> {
    clock.advance(100 * HOUR);
    sizes.add(pings.len());
    Ok(pings.iter().map(|ping| Pong { key: ping.key.clone(), n: ping.n }).collect())
}

#[tokio::test]
async fn results_are_batched_however_slow_a_batch_of_one_was() {
    let Some(scene) = Scene::<Sqlite>::create().await else { return };
    let (provider, clock, sizes) = (Provider::default(), TxClock::default(), Log::default());
    let record = with((clock.clone(), sizes.clone()), record_slowly::<malote::sqlite::Tx>);
    let caller = Service::new("caller", scene.caller.clone(), scene.log.clone()).retry(quick());
    let caller = caller.effect_batch(with(provider.clone(), call), record);
    let caller = caller.on(with(scene.done.clone(), tick::<malote::sqlite::Tx>));
    let running = start_with(Timing { effect_group_wait: HOUR, ..clock.timing() }, scene.runtime(caller)).await;
    for calls in [0..1, 1..1 + CALLS] {
        Box::pin(call_together(&scene, &provider, calls)).await;
    }
    running.stop().await;
    assert_eq!(sizes.all(), [1, CALLS as usize]);
}
