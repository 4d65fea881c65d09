//! `malote token`: manages the tokens in the console's users file.

use crate::{
    input::files,
    output::{self, CommandError, Exit, plain, print, say},
};
use malote::inspect::Permission;
use malote_console::access::tokens;
use std::{
    fmt::Display,
    fs::File,
    io::{self, Read as _, Seek as _, Write as _},
    path::PathBuf,
};

/// Create, list and revoke tokens for the console and its API
///
/// Each token is a user in the file of `malote console --users`. A running console applies changes at its next request.
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(clap::Subcommand)]
enum Command {
    /// Add a user and print its token; only the token's hash is stored
    Create {
        /// User name, which the audit log records
        name: String,
        /// Comma-separated rights: view, payload, act, administer
        #[arg(long, value_delimiter = ',', default_value = "view", value_parser = right)]
        rights: Vec<Permission>,
        #[command(flatten)]
        file: UsersFile,
    },
    /// List the users who have a token
    List {
        /// Print JSON
        #[arg(long)]
        json: bool,
        #[command(flatten)]
        file: UsersFile,
    },
    /// Remove a user, which invalidates its token and its sessions
    Revoke {
        /// User name
        name: String,
        #[command(flatten)]
        file: UsersFile,
    },
}

fn right(name: &str) -> Result<Permission, String> {
    let found = Permission::ALL.into_iter().find(|right| right.as_str() == name);
    found.ok_or_else(|| format!("expected one of: {}", Permission::ALL.map(Permission::as_str).join(", ")))
}

#[derive(clap::Args)]
struct UsersFile {
    /// The console's users file
    #[arg(long, value_name = "FILE")]
    users: PathBuf,
}

impl Args {
    pub fn run(&self) -> Result<Exit, CommandError> {
        match &self.command {
            Command::Create { name, rights, file } => file.create(name, rights),
            Command::List { json, file } => file.list(*json),
            Command::Revoke { name, file } => file.revoke(name),
        }
    }
}

impl UsersFile {
    fn create(&self, name: &str, rights: &[Permission]) -> Result<Exit, CommandError> {
        let (file, text) = self.lock(true).map_err(|why| self.error(why))?;
        let (text, token) = tokens::create(&text, name, rights).map_err(|why| self.error(why))?;
        overwrite(file, &text).map_err(|why| self.error(why))?;
        say(&format!("malote: created a token for {name}; it cannot be shown again"));
        print(&format!("{token}\n"))?;
        Ok(Exit::Fine)
    }

    fn list(&self, as_json: bool) -> Result<Exit, CommandError> {
        let text = files::text(&self.users).map_err(|why| self.error(why))?;
        let holders = tokens::list(&text).map_err(|why| self.error(why))?;
        let rows = holders.iter().map(|one| vec![output::text(&one.name), output::text(&one.rights.join(","))]);
        match (as_json, holders.is_empty()) {
            (true, _) => output::json(&holders),
            (false, true) => print("no tokens\n"),
            (false, false) => print(&output::table(&["name", "rights"], rows)),
        }?;
        Ok(Exit::Fine)
    }

    fn revoke(&self, name: &str) -> Result<Exit, CommandError> {
        let (file, text) = self.lock(false).map_err(|why| self.error(why))?;
        let Some(text) = tokens::revoke(&text, name).map_err(|why| self.error(why))? else {
            // the argument may be the token itself
            say("malote: no token has this name; see `malote token list`");
            return Ok(Exit::Refused);
        };
        overwrite(file, &text).map_err(|why| self.error(why))?;
        print(&format!("revoked the token of {}\n", plain(name)))?;
        Ok(Exit::Fine)
    }

    /// Reads the file under a lock, which keeps other edits and the console's reads out.
    fn lock(&self, create: bool) -> io::Result<(File, String)> {
        let mut file = File::options().read(true).write(true).create(create).truncate(false).open(&self.users)?;
        if !file.metadata()?.is_file() {
            return Err(io::Error::other("not a regular file"));
        }
        file.lock()?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        Ok((file, files::decoded(&bytes)?))
    }

    fn error(&self, why: impl Display) -> CommandError {
        CommandError::new(self.users.display(), why)
    }
}

/// Writes in place: a replaced file would lose its owner, and a container's bind mount would keep the old one.
fn overwrite(mut file: File, text: &str) -> io::Result<()> {
    file.rewind()?;
    file.write_all(text.as_bytes())?;
    file.set_len(text.len() as u64)?;
    file.sync_all()
}
