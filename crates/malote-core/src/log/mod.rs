//! What the embedded log and the PostgreSQL log share: the decisions of a consumer group, the state of a member, and the
//! encoding of headers. Each log adds its tables and its I/O.

mod assign;
mod console;
pub mod frame;
mod group;
mod member;

pub use console::{console_group, is_console_group};
pub use group::{Assignment, Group, MemberId, Share};
pub use member::{Appended, Assigned, Loss, MemberState, READ_BATCH, ReadRange};
