//! Settings, all of them by environment: fields that clap reads, each as an option with the name of its variable.

use crate::{Invalid, Result};
use clap::{Arg, Args, Command, builder::TypedValueParser, error::ContextKind, value_parser};
use malote::{
    sqlite::Sqlite,
    store_url::{StoreUrl, bare},
};
use std::{convert::Infallible, error::Error, ops::RangeBounds, path::PathBuf, time::Duration};

/// The settings of every program. Some of it may be secret, so there is no `Debug`.
#[derive(Args, Clone)]
pub struct Common {
    /// Where HTTP is served; unless set, each service has a port of its own on 127.0.0.1, from 8080 on
    #[arg(long = "MALOTE_HTTP", value_parser = address)]
    pub http: Option<String>,
    /// Where files are kept
    #[arg(long = "MALOTE_DATA", default_value = "./data", value_parser = path)]
    pub data: PathBuf,
    /// Each service's database: a path, sqlite:PATH or postgres://…, in which {service} stands for the service's name;
    /// unless set, $MALOTE_DATA/{service}.db
    #[arg(long = "MALOTE_STORE", value_parser = store)]
    pub store: Option<StoreUrl>,
    /// What carries the events: embedded:PATH, postgres://…, or kafka://host:port,…?setting=value&…; unless set, $MALOTE_DATA/log.db
    #[arg(long = "MALOTE_TRANSPORT")]
    pub transport: Option<String>,
    /// This member's lasting name at Kafka, so that a restart moves no partitions
    #[arg(long = "MALOTE_KAFKA_INSTANCE")]
    pub kafka_instance: Option<String>,
    /// How many milliseconds a silent member keeps its partitions at Kafka; 45000 unless set
    #[arg(long = "MALOTE_KAFKA_SESSION_MS", value_parser = milliseconds(1..))]
    pub kafka_session: Option<Duration>,
    /// How many milliseconds a killed process is waited for; unless set 5000, and 3000 on the embedded log
    #[arg(long = "MALOTE_LEASE_MS", value_parser = milliseconds(500..=3_600_000))]
    pub lease: Option<Duration>,
    /// How many milliseconds a request may take; if its process is killed, its key is taken for three times that
    #[arg(long = "MALOTE_REQUEST_MS", default_value = "10000", value_parser = milliseconds(1..))]
    pub request: Duration,
    /// Milliseconds between maintenance runs; unless set 10000 for partitions, and 60000 for pruning
    #[arg(long = "MALOTE_UPKEEP_MS", value_parser = milliseconds(100..=3_600_000))]
    pub upkeep: Option<Duration>,
    /// Redis in front of the idempotency keys: redis://…
    #[arg(long = "MALOTE_REDIS", value_parser = server)]
    pub redis: Option<String>,
    /// Where traces and metrics go by OTLP; metrics are at /metrics in any case
    #[arg(long = "OTEL_EXPORTER_OTLP_ENDPOINT", value_parser = collector)]
    pub otlp: Option<String>,
    /// What is logged to standard error
    #[arg(long = "RUST_LOG", default_value = "info")]
    pub log: String,
}

impl Common {
    /// The location of a service's database: a path or a URL.
    pub fn place(&self, service: &str) -> String {
        match &self.store {
            Some(StoreUrl::Sqlite(place) | StoreUrl::Postgres(place)) => place.replace("{service}", service),
            None => self.data.join(format!("{service}.db")).to_string_lossy().into_owned(),
        }
    }
}

/// The settings of this process.
///
/// # Errors
/// See [`read`].
pub fn from_env<T: Args>() -> Result<T> {
    read(|name| std::env::var(name).ok())
}

/// Reads settings from names and values; of two with one name the later one counts.
///
/// # Errors
/// See [`read`].
pub fn from_pairs<T: Args>(pairs: &[(&str, &str)]) -> Result<T> {
    read(|name| pairs.iter().rfind(|pair| pair.0 == name).map(|pair| pair.1.to_owned()))
}

/// Reads settings by `lookup`. An empty value counts as unset; blanks and quotes around a value, as `.env` files have
/// them, are stripped.
///
/// # Errors
/// An [`Invalid`] for the first one that cannot be used.
pub fn read<T: Args>(lookup: impl Fn(&str) -> Option<String>) -> Result<T> {
    let command = options::<T>();
    let option = |arg: &Arg| {
        let (name, value) = (arg.get_long()?, lookup(arg.get_long()?)?);
        Some(bare(&value)).filter(|value| !value.is_empty()).map(|value| format!("--{name}={value}"))
    };
    let options: Vec<_> = command.get_arguments().filter_map(option).collect();
    let read = command.clone().try_get_matches_from(options).and_then(|found| T::from_arg_matches(&found));
    read.map_err(|error| {
        let wrong = error.get(ContextKind::InvalidArg).map(ToString::to_string);
        let arg = command.get_arguments().find(|arg| Some(arg.to_string()) == wrong);
        let (name, meaning) =
            arg.and_then(|arg| Some((arg.get_long()?, arg.get_help()?.to_string()))).unwrap_or_default();
        // clap's own text would show the value
        let why = error.source().map_or_else(|| error.kind().to_string(), ToString::to_string);
        Invalid::new(name, format!("{why} ({meaning})")).into()
    })
}

/// The variables and what they do, for `--help`.
pub fn help<T: Args>() -> String {
    let describe = |arg: &Arg| {
        let default = arg.get_default_values().first().filter(|default| !default.is_empty());
        let default = default.map(|default| format!(" [{}]", default.display()));
        Some(format!("\n  {}\n          {}{}", arg.get_long()?, arg.get_help()?, default.unwrap_or_default()))
    };
    format!("Environment:{}", options::<T>().get_arguments().filter_map(describe).collect::<String>())
}

/// Settings as options that clap knows.
fn options<T: Args>() -> Command {
    let mut options = T::augment_args(Command::new("settings").no_binary_name(true).disable_help_flag(true));
    options.build();
    options
}

/// For times in milliseconds.
pub fn milliseconds(range: impl RangeBounds<u64>) -> impl TypedValueParser<Value = Duration> {
    value_parser!(u64).range(range).map(Duration::from_millis)
}

/// For a host with its port.
pub fn address(text: &str) -> Result<String> {
    match text.rsplit_once(':') {
        Some((host, port)) if !host.is_empty() && !host.contains('/') && port.parse::<u16>().is_ok() => Ok(text.into()),
        _ => Err("an address such as 127.0.0.1:8080 is expected, without http://".into()),
    }
}

fn path(text: &str) -> Result<PathBuf, Infallible> {
    Ok(Sqlite::path_of(text))
}

fn store(text: &str) -> Result<StoreUrl> {
    let url: StoreUrl = text.parse()?;
    if let StoreUrl::Postgres(_) = &url {
        cfg!(feature = "postgres").then_some(()).ok_or(FILES_ONLY)?;
    }
    Ok(url)
}

/// Why a server is refused where its feature is missing: it must not be ignored silently.
pub(crate) const FILES_ONLY: &str =
    "this program was built for files only, without the feature `postgres`; `make up` runs the services with servers";
pub(crate) const NO_BROKER: &str = "this program was built without the feature `servers`; `make up TRANSPORT=kafka` runs the services with Kafka and Redis";

fn server(text: &str) -> Result<String, &'static str> {
    if cfg!(feature = "servers") { Ok(text.into()) } else { Err(NO_BROKER) }
}

fn collector(text: &str) -> Result<String, &'static str> {
    if cfg!(feature = "postgres") { Ok(text.into()) } else { Err(FILES_ONLY) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place(variables: &[(&str, &str)]) -> String {
        from_pairs::<Common>(variables).expect("fine").place("ledger")
    }

    #[test]
    fn a_folder_is_taken_as_it_is_written() {
        assert_eq!(place(&[("MALOTE_STORE", "")]), "./data/ledger.db");
        assert_eq!(place(&[("MALOTE_DATA", "/srv/{service}")]), "/srv/{service}/ledger.db");
        assert_eq!(place(&[("MALOTE_STORE", "/srv/{service}/{service}.db")]), "/srv/ledger/ledger.db");
    }

    #[test]
    fn settings_are_read_as_files_leave_them() {
        assert_eq!(place(&[("MALOTE_STORE", "\"x-{service}.db\"\r")]), "x-ledger.db");
        let lease = from_pairs::<Common>(&[("MALOTE_LEASE_MS", " 5000\r")]).expect("fine").lease;
        assert_eq!(lease, Some(Duration::from_secs(5)));
        #[cfg(feature = "postgres")]
        for (text, url) in [
            ("POSTGRES://app:a/b@h/{service}/", "postgres://app:a%2Fb@h/ledger"),
            ("host=h user=app password='a b' dbname={service}", "postgres://h/ledger?user=app&password=a%20b"),
        ] {
            assert_eq!(place(&[("MALOTE_STORE", text)]), url);
        }
    }

    #[test]
    fn each_bad_setting_is_named_and_its_value_is_not_told() {
        for (name, value) in [
            ("MALOTE_HTTP", "8080"),
            ("MALOTE_HTTP", ":8080"),
            ("MALOTE_HTTP", "127.0.0.1:99999"),
            ("MALOTE_HTTP", "http://127.0.0.1:8080/"),
            ("MALOTE_STORE", "mysql://u:canary@h/d"),
            ("MALOTE_STORE", "app:canary@host/{service}"),
            ("MALOTE_LEASE_MS", "5s"),
            ("MALOTE_LEASE_MS", "0"),
            ("MALOTE_LEASE_MS", "499"),
            ("MALOTE_LEASE_MS", "3600001"),
            ("MALOTE_REQUEST_MS", "-5"),
            ("MALOTE_KAFKA_SESSION_MS", "-1"),
        ] {
            let Err(error) = from_pairs::<Common>(&[(name, value)]) else { panic!("{name}={value} was taken") };
            let error = error.to_string();
            assert!(error.starts_with(&format!("{name}: ")) && !error.contains("canary"), "{error}");
        }
    }
}
