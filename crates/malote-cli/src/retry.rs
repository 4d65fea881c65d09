//! `malote retry`: makes parked messages due now.

use crate::{
    End, Unusable,
    confirm::{ActWords, Acting, Meant, Target},
    filters::{Failing, Filters, all_or_some},
    outcome::Wait,
    place::Place,
};
use malote::inspect::{Act, Rows};

/// Try parked messages now, instead of at their next attempt
#[derive(clap::Args)]
pub struct Args {
    /// All parked messages
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    chosen: Filters,
    #[command(flatten)]
    failing: Failing,
    #[command(flatten)]
    wait: Wait,
    #[command(flatten)]
    acting: Acting,
    #[command(flatten)]
    place: Place,
}

impl Args {
    /// Runs the command.
    pub async fn run(&self) -> Result<End, Unusable> {
        all_or_some(self.all, !(self.chosen.is_empty() && self.failing.is_empty()))?;
        let filter = self.failing.of_parked(self.chosen.filter()?)?;
        let meant = Meant::all_services(&self.place, &self.acting, &[Rows::Parked], filter, !self.all).await?;
        let words = ActWords {
            verb: "retry",
            done: "set to be tried now",
            what: "parked key",
            list: "parked",
            wait: Some((self.wait, Rows::Parked)),
        };
        let act = async |target: &Target, act: &Act, dry| {
            target.service.store.inspect().retry_now(act, &target.filter, dry).await
        };
        self.acting.carry_out(words, &meant, act).await
    }
}
