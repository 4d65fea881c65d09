//! The start of the program. `tests/system` runs it to the end.
#![allow(missing_docs)]

use std::process::Command;

/// Whatever is opened first, the folder's own setting is what a person can change.
#[cfg(target_os = "linux")]
#[test]
fn a_folder_that_nothing_can_be_written_to_is_told_with_its_setting() {
    // nobody may make a file there, not even root
    let output = Command::new(env!("CARGO_BIN_EXE_demo")).env_clear().env("MALOTE_DATA", "/proc").output().unwrap();
    let err = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{err}");
    assert!(err.contains("MALOTE_DATA: /proc/") && err.contains("can this user write to it"), "{err}");
}
