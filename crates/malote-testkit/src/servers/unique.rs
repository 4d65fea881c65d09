//! Names for databases, roles, topics and groups on a shared server.

use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};

/// Identifies a run of `malote-servers`, which drops the databases whose names contain it.
pub(super) const RUN_ENV: &str = "MALOTE_TEST_RUN";

/// Stands for the process id in a name that belongs to the whole run.
pub(super) const WHOLE_RUN: u32 = 0;

static RUN: LazyLock<String> = LazyLock::new(|| std::env::var(RUN_ENV).unwrap_or_else(|_| new_run()));

/// `prefix` with an ending that no other call, process or earlier run used:
/// for databases, topics and groups in a shared server.
pub fn unique(prefix: &str) -> String {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    format(prefix, std::process::id(), NEXT.fetch_add(1, Ordering::Relaxed), &RUN)
}

/// `prefix` with an ending that is the same for all processes of this run, and lasts until its end.
pub(super) fn shared_name(prefix: &str) -> String {
    format!("{prefix}_{WHOLE_RUN}_0_{}", *RUN)
}

pub(super) fn new_run() -> String {
    format!("r{:07x}", fastrand::u32(..1 << 28))
}

/// The random part is for a process id that is used twice in one run.
fn format(prefix: &str, pid: u32, number: u64, run: &str) -> String {
    format!("{prefix}_{pid:x}_{number}{:03x}_{run}", fastrand::u16(..1 << 12))
}

/// The process that made a name, if it belongs to this run.
pub(super) fn owner(name: &str, run: &str) -> Option<u32> {
    let (before, _) = name.split_once(&format!("_{run}"))?;
    u32::from_str_radix(before.rsplit('_').nth(1)?, 16).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_tells_its_owner_to_its_own_run_only() {
        let mut random = fastrand::Rng::with_seed(1);
        for (prefix, suffix) in [("ledger", ""), ("a_1_b", "_order"), ("", "x")] {
            let pid = random.u32(..);
            let name = format(prefix, pid, random.u64(..), "r0000abc") + suffix;
            assert_eq!((owner(&name, "r0000abc"), owner(&name, "r0000abd")), (Some(pid), None));
        }
        assert_eq!(owner(&shared_name("template"), &RUN), Some(WHOLE_RUN));
        assert_eq!(owner("postgres", "r0000abc"), None);
    }
}
