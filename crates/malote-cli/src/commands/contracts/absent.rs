//! `malote contracts` in a build without that feature.

use crate::output::{CommandError, Exit};

/// Check event payloads against their consumers (not in this build)
#[derive(clap::Args)]
pub struct Args {
    #[arg(hide = true, trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<String>,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        Err(CommandError::new("contracts", "this malote was built without the feature `contracts`"))
    }
}
