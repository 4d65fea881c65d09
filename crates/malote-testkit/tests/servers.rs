//! The throw-away servers themselves: nothing of them is left behind, whichever way they end.

use malote_testkit::{
    child,
    servers::{self, POSTGRES_ENV, Port, Postgres},
    wait::blocking::wait_until,
};
use std::{
    io::{BufRead, BufReader, Read},
    net::{Ipv4Addr, TcpStream},
    path::PathBuf,
    process::{Child, ChildStdout, Command, Stdio},
};

/// `malote-servers` with PostgreSQL alone, up to the command.
fn malote_servers() -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_malote-servers"));
    command.args(["run", "--without", "redis", "--without", "kafka"]).stdin(Stdio::piped()).stdout(Stdio::piped());
    command
}

/// The first line that a process prints, and the rest of its output.
fn first_line(process: &mut Child) -> (String, BufReader<ChildStdout>) {
    let (mut line, mut output) = (String::new(), BufReader::new(process.stdout.take().unwrap()));
    output.read_line(&mut line).unwrap();
    (line.trim().to_owned(), output)
}

#[test]
fn postgres_says_why_it_does_not_start() {
    if Postgres::start_or_skip().is_none() {
        return;
    }
    let error = Postgres::builder().setting("no_such_setting", "1").start().unwrap_err();
    assert!(error.to_string().contains("no_such_setting"), "{error}");
}

#[test]
fn a_port_is_claimed_once() {
    let ports: Vec<Port> = (0..50).map(|_| Port::claim().unwrap()).collect();
    let mut numbers: Vec<u16> = ports.iter().map(Port::number).collect();
    numbers.sort_unstable();
    numbers.dedup();
    assert_eq!(numbers.len(), ports.len());
}

#[test]
fn no_server_outlives_its_starter() {
    if Postgres::start_or_skip().is_none() {
        return;
    }
    // `cat` ends with its input, which is ours.
    let script = ["--", "sh", "-c", "echo $MALOTE_TEST_POSTGRES; exec cat"];
    let mut starter = malote_servers().env_remove(POSTGRES_ENV).args(script).spawn().unwrap();
    let port: u16 = first_line(&mut starter).0.rsplit(':').next().unwrap().parse().unwrap();
    let listens = || TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok();
    assert!(listens());

    starter.kill().unwrap();
    starter.wait().unwrap();
    wait_until("the server has ended", listens, |listens| !listens);
}

#[test]
fn the_command_gives_its_code_and_no_address_of_what_was_left_out() {
    let run = |script| malote_servers().args(["--without", "postgres", "--", "sh", "-c", script]).status().unwrap();
    assert_eq!(run("exit 7").code(), Some(7));
    assert!(run("test -z \"$MALOTE_TEST_POSTGRES$MALOTE_TEST_REDIS$MALOTE_TEST_KAFKA\"").success());
}

/// A person or a time limit ends a test run: cargo and the test programs that it started end with it.
#[test]
fn a_signal_is_passed_on_to_all_that_runs() {
    // The inner shell reports once it runs, and so has the default action for the signal.
    let script = ["--without", "postgres", "--", "sh", "-c", "sh -c 'echo started; exec sleep 600' & wait"];
    let mut run = malote_servers().args(script).spawn().unwrap();
    let (_, mut output) = first_line(&mut run);
    Command::new("sh").args(["-c", "kill $0", &run.id().to_string()]).status().unwrap();
    assert_eq!(run.wait().unwrap().code(), Some(128 + 15));
    // the output ends when no process has it open any more
    assert_eq!(output.read_to_end(&mut Vec::new()).unwrap(), 0);
}

#[test]
fn no_folder_is_left_behind() {
    let Some(server) = Postgres::start_or_skip() else { return };
    let data = PathBuf::from(server.psql("postgres", "SHOW data_directory").unwrap());
    let folder = data.parent().unwrap();
    drop(server);
    assert!(!folder.exists());
    wait_until("the folder is removed", || folder.with_extension("gone").exists(), |exists| !exists);
}

#[test]
#[ignore = "the entry point of a child process"]
fn child() {
    if child::told().is_some() {
        let url = servers::fresh_database("left").unwrap();
        let sql = format!("CREATE ROLE {}", servers::unique("left"));
        servers::postgres().unwrap().psql("postgres", &sql).unwrap();
        child::say(url);
    }
}

#[test]
fn a_given_server_is_used_and_keeps_only_what_it_had() {
    let Some(server) = Postgres::start_or_skip() else { return };
    let own = servers::unique("own");
    let url = server.create_database(&own).unwrap().replace("127.0.0.1", "localhost");
    let names = "SELECT datname FROM pg_database UNION SELECT rolname FROM pg_roles ORDER BY 1";
    let before = server.psql("postgres", names).unwrap();

    let test = child::command(&["create"]);
    let mut run = malote_servers();
    run.env(POSTGRES_ENV, url).envs(test.get_envs().filter_map(|(name, value)| Some((name, value?))));
    let output = run.arg("--").arg(test.get_program()).args(test.get_args()).output().unwrap();

    let said = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success() && said.contains(&server.url("left_")), "{output:?}");
    assert_eq!(server.psql("postgres", names).unwrap(), before);
}

#[test]
fn a_given_server_that_cannot_be_used_is_refused_at_once() {
    let Some(server) = Postgres::builder().setting("max_connections", "100").start_or_skip() else { return };
    server.psql("postgres", "CREATE ROLE ana LOGIN").unwrap();
    for (user, database, why) in [
        ("ana:secret@", "postgres", "need a superuser"),
        ("rui:secret@", "postgres", "does not exist"),
        ("postgres:secret@", "postgres", "max_connections"),
        ("postgres:secret@", "postgres?sslmode=disable", "without parameters"),
        ("", "postgres", "USER"),
    ] {
        let url = server.url(database).replace("postgres@", user);
        let output = malote_servers().env(POSTGRES_ENV, url).args(["--", "true"]).output().unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && said.contains(why) && !said.contains("secret"), "{said}");
    }
}
