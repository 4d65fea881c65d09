//! The harness itself.

use malote_testkit::{
    child::{self, ChildProcess},
    wait::blocking::wait_until,
};
use std::net::TcpStream;
use system_tests::{Backend, System};

/// A test run that holds a program until it is killed.
#[tokio::test]
#[ignore = "the entry point of a child process"]
async fn child() {
    let Some(_) = child::told() else { return };
    let system = System::start(Backend::files(), &["payments"], &[]).await;
    child::say(system.client("payments").address());
    child::say(system.backend.folder().display());
    std::future::pending::<()>().await;
}

#[test]
fn a_killed_run_of_tests_leaves_no_program_behind() {
    let mut run = ChildProcess::start_with(&["run"]);
    let (address, folder) = (run.hear().expect("an address"), run.hear().expect("a folder"));
    TcpStream::connect(&address).expect("the program listens");
    run.kill();
    wait_until("the program is gone", || TcpStream::connect(&address).is_ok(), |listens| !listens);
    std::fs::remove_dir_all(folder).expect("removed");
}
