//! What all subcommands that list rows share: their output options, and querying each service.

use crate::{
    connect::{database::DatabaseArgs, store::Store},
    output::{
        CommandError, Exit, ServiceRow, TableRow, json, print, say, table_of, tell,
        watch::{Keep, Watch},
    },
    shared::causes,
};
use malote::{StoreError, chain, inspect::Filter};
use malote_console::{failures::FailureKind, keys::SagaNames};
use uuid::Uuid;

/// The heading of the output options in `--help`.
pub const OUTPUT: &str = "Output";

/// Output options of a listing.
#[derive(clap::Args)]
#[command(next_help_heading = OUTPUT)]
pub struct Listing {
    /// Show at most N rows per service
    #[arg(long, alias = "most", value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    limit: u32,
    /// Print JSON, which has more fields than the table
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    watch: Watch,
    #[command(flatten)]
    pub database: DatabaseArgs,
}

impl Listing {
    /// Asks every service for its rows and prints them; repeatedly with `--watch`.
    pub async fn run<T: TableRow>(
        &self,
        fetch: impl AsyncFn(&Store, u32) -> Result<Vec<T>, StoreError>,
    ) -> Result<Exit, CommandError> {
        self.watch.run(Keep::Top, async || self.print_once(&fetch).await).await
    }

    async fn print_once<T: TableRow>(
        &self,
        fetch: &impl AsyncFn(&Store, u32) -> Result<Vec<T>, StoreError>,
    ) -> Result<Exit, CommandError> {
        let read = async |store: &Store| {
            // one more shows whether there are more
            let mut rows = fetch(store, self.limit + 1).await?;
            if !self.json {
                let sagas = rows.iter().filter_map(T::saga).collect();
                let names = saga_names(store, sagas).await;
                rows.iter_mut().filter(|row| row.saga().is_some()).for_each(|row| row.name_saga(&names));
            }
            Ok::<_, StoreError>(rows)
        };
        let mut results = self.database.query(read).await?;
        let has_answers = !results.answers.is_empty();
        let mut cut = Vec::new();
        for answer in results.answers.iter_mut().filter(|answer| answer.row.len() > self.limit as usize) {
            answer.row.truncate(self.limit as usize);
            cut.push(answer.service.as_str());
        }
        if !cut.is_empty() {
            let has = if cut.len() == 1 { "has" } else { "have" };
            say(&format!("malote: {} {has} more than {} rows; use --limit N for more", cut.join(", "), self.limit));
        }
        let mut rows = results.take_rows();
        // JSON keeps the store's order, which scripts rely on
        if !self.json {
            rows.sort_by_key(|entry| entry.row.rank());
        }
        // if no service answered, "no rows" would be false
        if self.json || has_answers {
            list(&self.database, &rows, results.several, results.failed.is_empty(), self.json)?;
        }
        Ok(results.end())
    }

    pub fn is_json(&self) -> bool {
        self.json
    }

    /// Prints failures by their cause; repeatedly with `--watch`.
    pub async fn by_cause(
        &self,
        kind: FailureKind,
        sagas: &[String],
        filter: impl AsyncFn(&Store) -> Result<Filter, StoreError>,
    ) -> Result<Exit, CommandError> {
        self.watch
            .run(Keep::Top, async || causes::print(&self.database, self.limit, self.json, kind, sagas, &filter).await)
            .await
    }
}

/// If the names cannot be read, says so and returns none.
async fn saga_names(store: &Store, ids: Vec<Uuid>) -> SagaNames {
    let names = SagaNames::read(store.inspect(), ids).await;
    names
        .inspect_err(|error| say(&format!("malote: the sagas' keys are unknown: {}", chain(error))))
        .unwrap_or_default()
}

/// Prints rows, with the service of each where there are `several` services. Not `all` services may have answered.
pub fn list<T: TableRow>(
    database: &DatabaseArgs,
    rows: &[ServiceRow<T>],
    several: bool,
    all: bool,
    as_json: bool,
) -> Result<(), CommandError> {
    if as_json {
        return json(&rows);
    }
    if rows.is_empty() {
        return print(&format!("{}{}\n", T::NONE, if all { "" } else { " in the other services" }));
    }
    let next = T::NEXT.map(|next| format!("\n{}\n", database.complete_commands(next, None))).unwrap_or_default();
    tell(&(table_of(rows, several) + &next))
}
