//! Replaces connections after an error, a failover or a change of credentials.

use super::Inner;
use crate::{connect::is_refused_login, error};
use malote_core::{Class, StoreError};
use sqlx::postgres::PgConnectOptions;
use std::error::Error;

impl Inner {
    /// Points future connections at another host.
    pub(crate) fn redirect_to(&self, options: &PgConnectOptions) {
        if !self.is_shared {
            self.pool.set_connect_options(options.clone());
        }
    }

    /// Abandons the connections to the former server, which may hang.
    pub(crate) fn leave_server(&self) {
        self.cutoff.advance();
        self.discard_idle();
        self.direct.iter().chain([&self.control]).for_each(|control| control.disconnect());
        self.failed_over.notify_waiters();
    }

    /// An application's pool does not know the cutoff, and would keep its connections to a demoted server.
    fn discard_idle(&self) {
        if self.is_shared && tokio::runtime::Handle::try_current().is_ok() {
            (0..self.pool.num_idle()).map_while(|_| self.pool.try_acquire()).for_each(|idle| drop(idle.detach()));
        }
    }

    /// Invalidates older connections if the error shows that the server was lost. Returns its class for a refused
    /// login, which has worked before and will again with the next password.
    pub(super) fn learn(&self, error: &(dyn Error + 'static)) -> Option<Class> {
        self.cutoff.learn(error);
        if is_refused_login(error) {
            return Some(Class::Transient);
        }
        if error::invalidates_connection(error) {
            self.discard_idle();
        }
        None
    }

    /// Wraps a driver error, and invalidates older connections if it shows that the server was lost.
    pub(crate) fn failed(&self, doing: impl Into<String>, error: sqlx::Error) -> StoreError {
        let class = self.learn(&error);
        let error = self.connect_failure.explain(&self.pool, self.sessions.is_full(), error).while_doing(doing);
        StoreError { class: class.unwrap_or(error.class), ..error }
    }
}
