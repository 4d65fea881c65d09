//! A missing connection is a reason to wait, and never the fault of a message or of a lease's holder.

use std::{error::Error, time::Duration};

/// The delay before work that got no connection is repeated.
pub(crate) const RETRY_AFTER: Duration = Duration::from_secs(1);

#[cfg(feature = "postgres")]
pub(crate) fn caused(error: &(dyn Error + 'static)) -> bool {
    malote_postgres::lacks_connection(error)
}

#[cfg(not(feature = "postgres"))]
pub(crate) fn caused(_: &(dyn Error + 'static)) -> bool {
    false
}
