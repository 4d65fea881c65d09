//! What shells and `man` know of the command.

use crate::output::{self, CommandError, Exit};
use clap::{Command, ValueEnum};
use clap_complete::env::{Bash, CompleteEnv, Elvish, EnvCompleter, Fish, Powershell, Zsh};
use std::path::PathBuf;

/// The variable by which a shell asks for completions.
const COMPLETE_VARIABLE: &str = "MALOTE_COMPLETE";

/// Print a shell completion script
///
/// Save it as ~/.local/share/bash-completion/completions/malote (bash), as _malote in a directory of $fpath (zsh), or as
/// ~/.config/fish/completions/malote.fish (fish).
#[derive(clap::Args)]
pub struct Completions {
    /// Target shell
    shell: Shell,
}

#[derive(Clone, Copy, ValueEnum)]
enum Shell {
    Bash,
    Elvish,
    Fish,
    Powershell,
    Zsh,
}

impl Completions {
    pub fn run(&self) -> Result<Exit, CommandError> {
        let shell: &dyn EnvCompleter = match self.shell {
            Shell::Bash => &Bash,
            Shell::Elvish => &Elvish,
            Shell::Fish => &Fish,
            Shell::Powershell => &Powershell,
            Shell::Zsh => &Zsh,
        };
        let mut script = Vec::new();
        let written = shell.write_registration(COMPLETE_VARIABLE, "malote", "malote", "malote", &mut script);
        written.map_err(|error| CommandError::new("completion script", error))?;
        output::print(&String::from_utf8_lossy(&script))?;
        Ok(Exit::Fine)
    }
}

/// Answers a shell that asks for completions, and ends then.
pub fn answer(command: fn() -> Command) {
    CompleteEnv::with_factory(command).var(COMPLETE_VARIABLE).complete();
}

/// Write man pages to a directory, such as ~/.local/share/man/man1
#[derive(clap::Args)]
pub struct Man {
    /// Output directory
    folder: PathBuf,
}

impl Man {
    pub fn run(&self, command: Command) -> Result<Exit, CommandError> {
        let failed = |error| CommandError::new(self.folder.display(), error);
        std::fs::create_dir_all(&self.folder).map_err(failed)?;
        clap_mangen::generate_to(command, &self.folder).map_err(failed)?;
        Ok(Exit::Fine)
    }
}
