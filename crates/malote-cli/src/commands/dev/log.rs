//! One stream of lines, each with the name of its source. Events come from the delivery engine's log, so a line reports what the
//! inbox says, not what the application has answered.

use crate::{
    output::{plain, print},
    settings::Settings,
};
use malote_console::secrets::redacted;
use malote_core::internal::LaneKey;
use std::{
    collections::{BTreeMap, BTreeSet},
    env,
    fmt::Debug,
    sync::{Mutex, OnceLock, PoisonError},
};
use tracing::{
    Event, Level, Subscriber,
    field::{Field, Visit},
};
use tracing_subscriber::{
    EnvFilter, Layer,
    layer::{Context, SubscriberExt as _},
    util::SubscriberInitExt as _,
};

pub const OWN: &str = "malote";
/// The module that logs the outcome of each attempt.
const OUTCOMES: &str = "malote::consumer::execute::settlement";
/// The module that asks for a declaration file to be updated, which happens automatically here.
const DRIFT: &str = "malote::sidecar::declaration::monitor";
static WIDTH: OnceLock<usize> = OnceLock::new();
static FOLLOWED_SAGAS: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());

pub fn init(file: &Settings) {
    WIDTH.get_or_init(|| file.services.keys().map(|name| name.chars().count()).fold(OWN.len(), usize::max));
    let more = env::var("RUST_LOG").unwrap_or_default();
    let drift = if file.services.values().all(|service| service.declaration.is_some()) { "off" } else { "warn" };
    let filter = EnvFilter::new(format!("warn,{OUTCOMES}=debug,{DRIFT}={drift},{more}"));
    let _ = tracing_subscriber::registry().with(Lines.with_filter(filter)).try_init();
}

/// Omits the lines of a saga's handled commands. Its transitions replace them, and tell a success from a refusal.
pub fn omit_commands_of(saga: &str) {
    FOLLOWED_SAGAS.lock().unwrap_or_else(PoisonError::into_inner).insert(saga.to_owned());
}

/// Prints a line unchanged.
pub fn raw(source: &str, text: &str) {
    // the services keep running without their output
    let _ = print(&format!("{source:width$} | {text}\n", width = WIDTH.get().copied().unwrap_or_default()));
}

/// Prints a line without passwords and control characters.
pub fn line(source: &str, text: &str) {
    raw(source, &safe(text));
}

pub fn safe(text: &str) -> String {
    plain(&redacted(text))
}

/// Prints a line that concerns no single service.
pub fn note(text: &str) {
    line(OWN, text);
}

struct Lines;

impl<S: Subscriber> Layer<S> for Lines {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let mut fields = Fields::default();
        event.record(&mut fields);
        if let Some(saga) = fields.0.get("command_of")
            && FOLLOWED_SAGAS.lock().unwrap_or_else(PoisonError::into_inner).contains(saga)
        {
            return;
        }
        let service = fields.0.remove("service").unwrap_or_else(|| OWN.to_owned());
        // a coordinator's lines are those of its service
        let service = service.strip_suffix(".sagas").unwrap_or(&service);
        let is_outcome = event.metadata().target() == OUTCOMES;
        line(service, &if is_outcome { fields.outcome() } else { fields.message(*event.metadata().level()) });
    }
}

#[derive(Default)]
struct Fields(BTreeMap<&'static str, String>);

impl Fields {
    fn outcome(mut self) -> String {
        let [kind, key, message] = ["type", "key", "message"].map(|name| self.0.remove(name).unwrap_or_default());
        match message.as_str() {
            // the reply may be a refusal, or deferred
            "handled" if self.0.contains_key("command_of") => format!("received command {kind} (key {key})"),
            "handled" => format!("handled {kind} (key {key})"),
            _ => format!("failed {kind} (key {}): {message}", LaneKey::parse(&key).key()),
        }
    }

    fn message(mut self, level: Level) -> String {
        let level = if level == Level::WARN { "warning".to_owned() } else { level.as_str().to_lowercase() };
        let message = format!("{level}: {}", self.0.remove("message").unwrap_or_default());
        self.0.iter().fold(message, |text, (name, value)| format!("{text} {name}={value}"))
    }
}

impl Visit for Fields {
    fn record_str(&mut self, field: &Field, value: &str) {
        self.0.insert(field.name().trim_start_matches("r#"), value.to_owned());
    }

    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        self.record_str(field, &format!("{value:?}"));
    }
}
