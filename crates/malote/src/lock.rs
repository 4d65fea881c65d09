//! Locks a mutex, whether or not it is poisoned.

use std::sync::{Mutex, MutexGuard, PoisonError};

/// No code that holds one of these locks leaves its value inconsistent by a panic.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
