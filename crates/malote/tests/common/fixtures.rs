//! Runs a test with its fixtures, on each store.

use super::TestStore;

/// What a test can take as an argument, such as an empty store.
#[allow(async_fn_in_trait)]
pub trait Fixture: Sized {
    /// `None` where a server is missing, which skips the test.
    async fn create() -> Option<Self>;
}

impl<S: TestStore> Fixture for S {
    async fn create() -> Option<Self> {
        S::fresh("store").await
    }
}

/// An async function of up to two fixtures.
#[allow(async_fn_in_trait)]
pub trait Test<Fixtures> {
    async fn run(self);
}

impl<T: FnOnce() -> F, F: Future<Output = ()>> Test<()> for T {
    async fn run(self) {
        Box::pin(self()).await;
    }
}

impl<T: FnOnce(A) -> F, F: Future<Output = ()>, A: Fixture> Test<(A,)> for T {
    async fn run(self) {
        let Some(a) = A::create().await else { return };
        Box::pin(self(a)).await;
    }
}

impl<T: FnOnce(A, B) -> F, F: Future<Output = ()>, A: Fixture, B: Fixture> Test<(A, B)> for T {
    async fn run(self) {
        let (Some(a), Some(b)) = (A::create().await, B::create().await) else { return };
        Box::pin(self(a, b)).await;
    }
}

/// Runs each [`Test`] on every store.
#[macro_export]
macro_rules! on_each_store {
    ($($test:ident),+ $(,)?) => {
        $crate::tests_in!(sqlite: $($test = super::$test::<malote::sqlite::Sqlite>),+);
        $crate::tests_in!(postgres: $($test = super::$test::<malote::postgres::Postgres>),+);
    };
}

/// Runs each [`Test`] of what only PostgreSQL can show.
#[macro_export]
macro_rules! on_postgres {
    ($($test:ident),+ $(,)?) => { $crate::tests_in!(postgres: $($test = super::$test),+); };
}

#[macro_export]
macro_rules! tests_in {
    ($module:ident: $($name:ident = $test:expr),+) => {
        mod $module {
            $(#[tokio::test(flavor = "multi_thread")] async fn $name() {
                $crate::common::Test::run($test).await
            })+
        }
    };
}
