//! A folder with a file for each notice: what a demonstration shows instead of sending mails.

use malote::IdempotencyKey;
use std::{io, path::PathBuf};
use tokio::fs;

/// The folder.
#[derive(Clone, Debug)]
pub struct Mailbox {
    folder: PathBuf,
    domain: &'static str,
}

impl Mailbox {
    /// In a folder; `domain` ends the Message-ID, such as `payments.malote`.
    pub fn new(folder: PathBuf, domain: &'static str) -> Self {
        Self { folder, domain }
    }

    /// Puts a notice into it. The file's name is the key, so a repeat replaces it.
    pub async fn put(&self, key: &IdempotencyKey, subject: &str, body: &str) -> io::Result<()> {
        let text = format!("Message-ID: <{}@{}>\nSubject: {subject}\n\n{body}\n", key.0, self.domain);
        let file = self.folder.join(format!("{}.txt", key.0));
        // a kill may leave it empty, but then the notice does not count as sent, and is written again
        match fs::write(&file, &text).await {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                fs::create_dir_all(&self.folder).await?;
                fs::write(file, text).await
            }
            written => written,
        }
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
