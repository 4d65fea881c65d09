//! What all subcommands that list rows share: their output options, and querying each service.

use crate::{
    End, Unusable, causes,
    database::{DatabaseArgs, ServiceResults},
    out::{Listed, ServiceRow, list, say},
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
    pub database: DatabaseArgs,
}

impl Listing {
    /// Asks every service for its rows and prints them, for as long as somebody watches.
    pub async fn run<T: Listed>(
        &self,
        ask: impl AsyncFn(&Store, u32) -> Result<Vec<T>, StoreError>,
    ) -> Result<End, Unusable> {
        self.watch.run(Keep::Top, async || self.print_once(&ask).await).await
    }

    async fn print_once<T: Listed>(
        &self,
        ask: &impl AsyncFn(&Store, u32) -> Result<Vec<T>, StoreError>,
    ) -> Result<End, Unusable> {
        // one more shows whether there are more
        let results = self.database.query(async |store: &Store| ask(store, self.most + 1).await).await?;
        let ServiceResults { answers, several, failed } = results;
        // where nobody answered, nothing can be said to be empty
        let answered = !answers.is_empty();
        let (mut rows, mut cut) = (Vec::new(), Vec::new());
        for ServiceRow { service, row: mut of_one } in answers {
            if of_one.len() > self.most as usize {
                of_one.truncate(self.most as usize);
                cut.push(service.clone());
            }
            rows.extend(of_one.into_iter().map(|row| ServiceRow { service: service.clone(), row }));
        }
        if !cut.is_empty() {
            let has = if cut.len() == 1 { "has" } else { "have" };
            say(&format!("malote: {} {has} more than these {}; --most N shows them", cut.join(", "), self.most));
        }
        // JSON keeps the store's order, which scripts rely on
        if !self.json {
            rows.sort_by_key(|of| of.row.rank());
        }
        // rows name their service even if only one of several is available
        if self.json || answered {
            list(&self.database, &rows, several, failed.is_empty(), self.json)?;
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
        self.watch.run(Keep::Top, async || causes::print(&self.database, self.most, self.json, &ask).await).await
    }
}
