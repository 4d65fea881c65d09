//! A folder with a file for each notice: what a demonstration shows instead of sending mails.

use malote::IdempotencyKey;
use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::mpsc,
    thread,
};
use tokio::sync::oneshot;

/// A file, its text, and where the result goes.
type Write = (PathBuf, String, oneshot::Sender<io::Result<()>>);

/// The folder.
#[derive(Clone, Debug)]
pub struct Mailbox {
    folder: PathBuf,
    domain: &'static str,
    /// One thread writes all files. `tokio::fs` would wake one for each, which costs more than the write.
    writer: mpsc::Sender<Write>,
}

impl Mailbox {
    /// In a folder; `domain` ends the Message-ID, such as `payments.malote`.
    pub fn new(folder: PathBuf, domain: &'static str) -> Self {
        let (writer, writes) = mpsc::channel::<Write>();
        thread::spawn(move || writes.into_iter().for_each(|(file, text, done)| drop(done.send(write(&file, &text)))));
        Self { folder, domain, writer }
    }

    /// Puts a notice into it. The file's name is the key, so a repeat replaces it.
    pub async fn put(&self, key: &IdempotencyKey, subject: &str, body: &str) -> io::Result<()> {
        let text = format!("Message-ID: <{}@{}>\nSubject: {subject}\n\n{body}\n", key.0, self.domain);
        let file = self.folder.join(format!("{}.txt", key.0));
        let (done, result) = oneshot::channel();
        self.writer.send((file, text, done)).map_err(io::Error::other)?;
        result.await.map_err(io::Error::other)?
    }
}

/// A kill may leave the file empty, but then the notice does not count as sent, and is written again.
fn write(file: &Path, text: &str) -> io::Result<()> {
    match (fs::write(file, text), file.parent()) {
        (Err(error), Some(folder)) if error.kind() == io::ErrorKind::NotFound => {
            fs::create_dir_all(folder)?;
            fs::write(file, text)
        }
        (written, _) => written,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_repeat_replaces_the_first() {
        let folder = tempfile::tempdir().expect("a folder");
        let mailbox = Mailbox::new(folder.path().join("mailbox"), "test");
        for _ in 0..3 {
            mailbox.put(&IdempotencyKey("k".into()), "Paid", "All of it.").await.expect("written");
        }
        let files = std::fs::read_dir(&mailbox.folder).expect("there").flatten();
        let texts: Vec<_> = files.map(|file| std::fs::read_to_string(file.path()).expect("readable")).collect();
        assert_eq!(texts, ["Message-ID: <k@test>\nSubject: Paid\n\nAll of it.\n"]);
    }
}
