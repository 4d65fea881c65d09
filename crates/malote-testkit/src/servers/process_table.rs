//! The machine's processes: from `/proc` where there is one, otherwise from `ps`.

use std::{fs, process::Command};

#[derive(Clone, Copy, Debug, PartialEq)]
struct Entry {
    pid: u32,
    parent: u32,
    /// `R`, `S`, `T` (stopped), `Z` (ended), and so on.
    state: char,
}

/// The direct children of a process.
pub(super) fn children(parent: u32) -> Vec<u32> {
    let all = from_proc().unwrap_or_else(from_ps);
    all.into_iter().filter(|entry| entry.parent == parent).map(|entry| entry.pid).collect()
}

pub(super) fn is_alive(pid: u32) -> bool {
    states(pid).into_iter().any(|state| state != 'Z')
}

/// Whether a thread of the process is neither stopped nor ended.
pub(crate) fn can_run(pid: u32) -> bool {
    states(pid).into_iter().any(|state| !matches!(state, 'T' | 't' | 'Z' | 'X'))
}

/// The state of each thread, or of the whole process without `/proc`.
fn states(pid: u32) -> Vec<char> {
    let entries = match has_proc() {
        true => read_folder(&format!("/proc/{pid}/task")),
        false => from_ps().into_iter().filter(|entry| entry.pid == pid).collect(),
    };
    entries.into_iter().map(|entry| entry.state).collect()
}

fn has_proc() -> bool {
    fs::exists("/proc/self/stat").unwrap_or(false)
}

fn from_proc() -> Option<Vec<Entry>> {
    has_proc().then(|| read_folder("/proc"))
}

fn read_folder(folder: &str) -> Vec<Entry> {
    let read = |entry: fs::DirEntry| {
        let pid = entry.file_name().to_str()?.parse().ok()?;
        let stat = fs::read_to_string(entry.path().join("stat")).ok()?;
        // The program's name, in parentheses, may contain anything.
        let mut fields = stat.rsplit_once(')')?.1.split_whitespace();
        Some(Entry { pid, state: fields.next()?.chars().next()?, parent: fields.next()?.parse().ok()? })
    };
    fs::read_dir(folder).into_iter().flatten().flatten().filter_map(read).collect()
}

fn from_ps() -> Vec<Entry> {
    let output = Command::new("ps").args(["-A", "-o", "pid=", "-o", "ppid=", "-o", "stat="]).output();
    let output = output.expect("`ps` is needed where there is no /proc").stdout;
    let read = |line: &str| {
        let mut fields = line.split_whitespace();
        let (pid, parent) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
        Some(Entry { pid, parent, state: fields.next()?.chars().next()? })
    };
    String::from_utf8_lossy(&output).lines().filter_map(read).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::Stdio;

    #[test]
    fn proc_and_ps_agree_on_a_stopped_child() {
        let mut child = Command::new("cat").stdin(Stdio::piped()).spawn().unwrap();
        let (pid, parent) = (child.id(), std::process::id());
        assert!(can_run(pid) && children(parent).contains(&pid));
        crate::child::signal(pid, "STOP");
        assert!(is_alive(pid) && !can_run(pid));
        // small containers have no `ps`
        let ps = crate::servers::process::find("ps").ok().map(|_| from_ps());
        for table in [from_proc(), ps].into_iter().flatten() {
            assert!(table.contains(&Entry { pid, parent, state: 'T' }));
        }
        child.kill().unwrap();
        child.wait().unwrap();
        assert!(!is_alive(pid));
    }
}
