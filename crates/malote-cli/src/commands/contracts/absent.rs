//! `malote contracts` in a build without that feature.

mod args;

use crate::output::{CommandError, Exit};
pub use args::Args;

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        Err(CommandError::new("contracts", "this malote was built without the feature `contracts`"))
    }
}
