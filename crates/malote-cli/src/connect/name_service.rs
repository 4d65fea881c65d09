//! Keeps a statically linked glibc from loading the modules that the host's `nsswitch.conf` names. Those of another glibc can crash it.

use std::ffi::{c_char, c_int};

/// Resolves hosts by `/etc/hosts` and DNS, and users by `/etc/passwd`.
#[expect(unsafe_code, reason = "no crate wraps this function of nss.h")]
pub fn use_built_in() {
    unsafe extern "C" {
        fn __nss_configure_lookup(database: *const c_char, services: *const c_char) -> c_int;
    }
    for (database, services) in [(c"hosts", c"files dns"), (c"passwd", c"files"), (c"services", c"files")] {
        // SAFETY: both are static C strings, which glibc only reads. If it fails, the host's configuration applies.
        unsafe { __nss_configure_lookup(database.as_ptr(), services.as_ptr()) };
    }
}
