//! `malote status`: a line for each service, then the findings of the diagnosis, each with the command to run next.

mod drained;
mod findings;
mod overtakers;
mod previous_offsets;
mod tables;

use crate::{
    connect::{database::DatabaseArgs, sources, store::Store, transport},
    input::{clock, when},
    output::{self, CommandError, Exit, ServiceRow, say, watch::Watch},
    settings,
};
use malote::{
    StoreError,
    snapshot::{BrokerAccess, gather, read_service},
    topology::Topology,
};
use malote_console::documents;
use malote_core::internal::diagnosis::{
    Finding, Kind, Limits, Part, ServiceSnapshot, Severity, Snapshot, Unknown, diagnose,
};
use std::time::Duration;

/// The time limit of a request to the broker.
const BROKER_TIMEOUT: Duration = Duration::from_secs(5);

/// Show the state of all services, what needs attention, and the command to run next
///
/// RELAY is `stopped` if the relay needs a reset, and `-` before the first event. Without a transport, BACKLOG is the consumer's
/// last report, or `?` if it is stopped or paused. Counts end at 100,000 rows of a kind, and at 10,000 finished sagas per
/// version. At most 100 incidents and overdue flows are listed.
///
/// A `+` means "at least", and `?` means unknown. If the CLI cannot ask the transport, BACKLOG counts a consumer's
/// messages only once the oldest has waited for 20 seconds.
///
/// A failure of `malote doctor`, `verify`, `reconcile` or `check --store` is stored in the database, and is reported
/// here until that check passes. A check that runs with a read-only role can neither store nor clear its finding.
///
/// The search for routing mistakes has limits. For events from your own outbox table or from outside malote, a mistake
/// is found only if some consumer reads the events' topic. The CLI ignores the declaration of a service that has not
/// run for a week. If you remove a service that only publishes, and other services share its database, delete the
/// removed service's declaration with `DELETE FROM malote.declaration WHERE service = 'NAME'`.
#[derive(clap::Args)]
pub struct Args {
    /// For monitoring: exit with 1 on a critical finding, and with 2 if something could not be read
    ///
    /// Critical findings are an open incident, a stopped relay, an unreachable broker, and whatever exceeds the limits below.
    #[arg(long)]
    check: bool,
    /// Maximum age of a waiting message, wherever it waits; recommended for monitoring
    ///
    /// Pauses, throttles and deferrals are exempt. Missing events and a full disk also fail the check. Without this option the
    /// limit is 60s, and outside strict mode it applies only to unpublished, scheduled and suspended messages.
    ///
    /// An application that answers only 429 or 503 is not exempt, nor is an overdue deferral. On PostgreSQL, the check for a full
    /// disk writes 1 MiB to a temporary table.
    #[arg(long, value_name = "AGE", value_parser = when::age, requires = "check")]
    max_age: Option<Duration>,
    /// Maximum number of dead letters per service
    #[arg(long, value_name = "N", default_value_t = 0, requires = "check")]
    max_dead: u64,
    /// Maximum number of stuck sagas and flows per service
    #[arg(long, value_name = "N", default_value_t = 0, requires = "check")]
    max_stuck: u64,
    /// Before a service is replaced: exit with 1 if its database has unfinished work, and with 2 if that is unknown
    ///
    /// Unfinished are unsent events, scheduled and parked messages, dead letters, and sagas that have not ended. Messages on the
    /// transport do not count, because the next consumer receives them. The exception is a handled record that is beyond
    /// the consumer group's offset, because the next consumer would repeat it. After a takeover, the check also fails if
    /// Kafka has expired an offset of a topic that only the previous consumer reads.
    #[arg(long, conflicts_with = "check")]
    drained: bool,
    /// With --drained: the next consumer skips each record whose ID the service has handled
    #[arg(long, requires = "drained")]
    successor_deduplicates: bool,
    /// Also list the partitions of each consumer, with their owners; needs a transport
    #[arg(long)]
    partitions: bool,
    /// Print JSON
    #[arg(long)]
    json: bool,
    /// Broker to check: postgres://…, kafka://…, or embedded:PATH [default: that of malote.toml, or the service's own log]
    ///
    /// Also used to read consumer lag and partition owners. Without it, the backlogs last reported by the services are shown.
    #[arg(long, value_name = "URL", env = "MALOTE_TRANSPORT", hide_env_values = true)]
    transport: Option<String>,
    #[command(flatten)]
    pub watch: Watch,
    #[command(flatten)]
    database: DatabaseArgs,
}

pub async fn run(args: &Args) -> Result<Exit, CommandError> {
    let mut snapshot = Box::pin(args.snapshot()).await?;
    let (unfiltered, selected) = args.database.unfiltered().await?;
    if let (Some(_), Some(Ok(log))) = (selected, &mut snapshot.log) {
        // the backlogs of other consumers were not asked for
        log.stopped.clear();
    }
    let findings = diagnose(&snapshot);
    let several = snapshot.services.len() + snapshot.unreachable.len() > 1;
    let transport = args.transport.as_deref();
    // `malote log` has no database options, with which it could find the service's own log
    let is_unset = settings::get().is_ok_and(|file| file.relay.transport.is_none());
    let log = transport.or((is_unset && args.database.has_options()).then_some("URL"));
    let printer = findings::Printer { database: &args.database, unfiltered: &unfiltered, transport, log, several };
    if args.json {
        output::json(&documents::status::of(&snapshot, &findings, |finding| printer.commands(finding)))?;
    } else if !snapshot.services.is_empty() {
        output::tell(&(tables::of(&snapshot, args.partitions) + &printer.text(&findings)))?;
    }
    for finding in findings.iter().filter(|finding| args.complains_of(finding)) {
        say(&format!("malote: {}", findings::headline(finding)));
    }
    if args.drained {
        let successor = overtakers::Successor { deduplicates: args.successor_deduplicates };
        return Box::pin(drained::report(&snapshot, &args.database, transport, successor)).await;
    }
    let has = |severity| args.check && findings.iter().any(|finding| finding.severity == severity);
    Ok(match () {
        () if !snapshot.unreachable.is_empty() => Exit::Error,
        () if has(Severity::Critical) => Exit::Wrong,
        () if has(Severity::Unknown) => Exit::Error,
        () => Exit::Fine,
    })
}

impl Args {
    async fn snapshot(&self) -> Result<Snapshot, CommandError> {
        let results = self.database.query(async |store: &Store| self.read(store).await).await?;
        let transport = match transport::open_existing(self.transport.as_deref()).await {
            // a log in an unreachable database would only cost another timeout
            Ok(None) if results.failed.is_empty() => Ok(self.database.open_own_log().await),
            configured => configured,
        };
        let (broker, topology) = match transport {
            Ok(Some(transport)) => (BrokerAccess::Transport(transport), topology()),
            Ok(None) => (BrokerAccess::None, Topology::default()),
            Err(error) => (BrokerAccess::Failed(error.to_string()), Topology::default()),
        };
        let named = |ServiceRow { service, row }| ServiceSnapshot { name: service, ..row };
        let services = results.answers.into_iter().map(named).collect();
        let unreachable = results.failed.into_iter().map(|failed| (failed.service, failed.row)).collect();
        let snapshot = gather(async { (services, unreachable) }, &broker, &topology, clock::timeout(BROKER_TIMEOUT));
        let (age, is_age_explicit) = (self.max_age.unwrap_or(Limits::default().age), self.max_age.is_some());
        let limits = Limits { age, is_age_explicit, dead: self.max_dead, stuck: self.max_stuck };
        let (strict_mode, order_waivers) = (settings::is_strict_mode(), settings::order_waivers());
        Ok(Snapshot { limits, strict_mode, order_waivers, ..snapshot.await })
    }

    async fn read(&self, store: &Store) -> Result<ServiceSnapshot, StoreError> {
        let mut service = read_service("", store.inspect()).await?;
        let checks_disk = self.check && (self.max_age.is_some() || settings::is_strict_mode());
        if let Some(store) = store.inspect().internal().filter(|_| checks_disk) {
            match store.is_disk_full().await {
                Ok(is_full) => service.is_disk_full = is_full,
                Err(_) => _ = service.unknown.insert(Part::Disk, Unknown::Unavailable("a test write is not possible")),
            }
        }
        Ok(service)
    }

    /// Standard error says why a check fails, and what the figures of a JSON document lack.
    fn complains_of(&self, finding: &Finding) -> bool {
        match finding.kind {
            // the query has reported it
            Kind::DatabaseUnreadable => false,
            Kind::BrokerUnreachable | Kind::Unreadable => self.check || self.json,
            _ => self.check && finding.severity >= Severity::Unknown,
        }
    }
}

/// An invalid flow document must not hide what the databases know.
fn topology() -> Topology {
    sources::topology().inspect_err(|error| say(&format!("malote: {error}"))).unwrap_or_default()
}
