//! What all subcommands that list rows share: their output options, and querying each service.

use crate::{
    End, Unusable, causes,
    out::{Listed, Of, list, say},
    place::{Looked, Place},
    store::Store,
    watch::{Keep, Watch},
};
use malote::StoreError;

/// The heading of the output options in `--help`.
pub const OUTPUT: &str = "Output";

/// How a listing is printed.
#[derive(clap::Args)]
#[command(next_help_heading = OUTPUT)]
pub struct Listing {
    /// At most N rows per service
    #[arg(long, value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    most: u32,
    /// Print JSON, with more fields than the table has
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    watch: Watch,
    #[command(flatten)]
    pub place: Place,
}

impl Listing {
    /// Asks every service for its rows and prints them, for as long as somebody watches.
    pub async fn run<T: Listed>(
        &self,
        ask: impl AsyncFn(&Store, u32) -> Result<Vec<T>, StoreError>,
    ) -> Result<End, Unusable> {
        self.watch.run(Keep::Top, async || self.look(&ask).await).await
    }

    async fn look<T: Listed>(
        &self,
        ask: &impl AsyncFn(&Store, u32) -> Result<Vec<T>, StoreError>,
    ) -> Result<End, Unusable> {
        // one more shows whether there are more
        let looked = self.place.look(async |store: &Store| ask(store, self.most + 1).await).await?;
        let Looked { answers, several, failed } = looked;
        // where nobody answered, nothing can be said to be empty
        let answered = !answers.is_empty();
        let (mut rows, mut cut) = (Vec::new(), Vec::new());
        for Of { service, row: mut of_one } in answers {
            if of_one.len() > self.most as usize {
                of_one.truncate(self.most as usize);
                cut.push(service.clone());
            }
            rows.extend(of_one.into_iter().map(|row| Of { service: service.clone(), row }));
        }
        if !cut.is_empty() {
            let has = if cut.len() == 1 { "has" } else { "have" };
            say(&format!("malote: {} {has} more than these {}; --most N shows them", cut.join(", "), self.most));
        }
        // programs were promised the order of the stores
        if !self.json {
            rows.sort_by_key(|of| of.row.rank());
        }
        // with one of several away it is still to be seen whose rows these are
        if self.json || answered {
            list(&self.place, &rows, several, failed.is_empty(), self.json)?;
        }
        Ok(if failed.is_empty() { End::Fine } else { End::Unusable })
    }

    /// Whether it prints for programs.
    pub fn is_json(&self) -> bool {
        self.json
    }

    /// Prints failures by their cause, for as long as somebody watches.
    pub async fn by_cause(
        &self,
        ask: impl AsyncFn(&Store) -> Result<causes::Failures, StoreError>,
    ) -> Result<End, Unusable> {
        self.watch.run(Keep::Top, async || causes::print(&self.place, self.most, self.json, &ask).await).await
    }
}
