//! A pseudo-terminal for the command.

use rustix::{
    fs::{Mode, OFlags, open},
    pty::{grantpt, ptsname, unlockpt},
};
use std::{
    fs::File,
    io::{BufRead as _, BufReader, Read as _, Write as _},
    process::{Child, Command},
};

/// The user's end of a terminal. Dropping it hangs up.
pub struct Terminal(BufReader<File>);

impl Terminal {
    /// Starts a command on a new terminal. It is not the controlling terminal, so hanging up sends no signal.
    pub fn run(mut command: Command) -> (Self, Child) {
        let flags = OFlags::RDWR | OFlags::NOCTTY | OFlags::CLOEXEC;
        let ours = File::from(open("/dev/ptmx", flags, Mode::empty()).expect("a terminal"));
        grantpt(&ours).and_then(|()| unlockpt(&ours)).expect("unlocked");
        let name = ptsname(&ours, Vec::new()).expect("named");
        let theirs = || open(&name, flags, Mode::empty()).expect("opened");
        let child = command.stdin(theirs()).stdout(theirs()).stderr(theirs()).spawn().expect("starts");
        (Self(BufReader::new(ours)), child)
    }

    pub fn type_in(&mut self, text: &str) {
        self.0.get_mut().write_all(text.as_bytes()).expect("typed");
    }

    /// The lines that it shows, until the command ends. Linux reports that end as an error.
    pub fn lines(&mut self) -> impl Iterator<Item = String> {
        (&mut self.0).lines().map_while(Result::ok)
    }

    /// Reads until it has shown this text, which need not end a line.
    pub fn read_until(&mut self, text: &str) {
        let mut shown = Vec::new();
        while !shown.ends_with(text.as_bytes()) {
            let mut byte = [0];
            self.0.read_exact(&mut byte).unwrap_or_else(|_| panic!("{text:?} in {}", String::from_utf8_lossy(&shown)));
            shown.extend(byte);
        }
    }

    pub fn read_to_end(&mut self) -> String {
        self.lines().collect::<Vec<_>>().join("\n")
    }
}
