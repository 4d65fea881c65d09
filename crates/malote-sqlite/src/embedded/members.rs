//! The members of this process.

use super::member::Member;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError, Weak};
use std::thread::Thread;

/// The members of this process. Clones share them.
#[derive(Clone, Default)]
pub(super) struct LocalMembers(Arc<MemberList>);

#[derive(Default)]
struct MemberList {
    /// A subscription that is gone takes its member along.
    list: Mutex<Vec<Weak<Member>>>,
    /// The thread that reads for them.
    reader: OnceLock<Thread>,
}

impl LocalMembers {
    fn weak(&self) -> MutexGuard<'_, Vec<Weak<Member>>> {
        self.0.list.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Those that have joined and not left.
    pub(super) fn list(&self) -> Vec<Arc<Member>> {
        let mut weak = self.weak();
        let members: Vec<_> = weak.iter().filter_map(Weak::upgrade).collect();
        if members.len() < weak.len() {
            weak.retain(|member| member.strong_count() > 0);
        }
        members
    }

    pub(super) fn add(&self, member: &Arc<Member>) {
        self.weak().push(Arc::downgrade(member));
    }

    pub(super) fn remove(&self, member: &Arc<Member>) {
        self.weak().retain(|other| other.as_ptr() != Arc::as_ptr(member));
    }

    pub(super) fn set_reader(&self, reader: Thread) {
        // there is one for each log that is opened
        let _ = self.0.reader.set(reader);
    }

    /// Wakes the thread that reads, if one of these is behind and has room.
    pub(super) fn wake_reader(&self, of: &[Arc<Member>]) {
        if of.iter().any(|member| member.state().wanted().is_some()) {
            self.0.reader.get().into_iter().for_each(Thread::unpark);
        }
    }
}
