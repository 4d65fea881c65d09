//! The harness of the system tests.

use std::path::PathBuf;

/// The path of a program of this workspace, such as `malote` or `payments`, in the same build as the running test.
///
/// # Panics
/// If it has not been built.
pub fn program(name: &str) -> PathBuf {
    let test = std::env::current_exe().expect("the test's own path");
    // tests are in `deps`, programs one folder above
    let program = test.ancestors().nth(2).expect("a target folder").join(name);
    assert!(
        program.is_file(),
        "{} is not built: run `make test-system`, or `cargo test --workspace`",
        program.display()
    );
    program
}
