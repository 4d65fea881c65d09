//! Prints the warnings of a migration, such as the lock that it waits for, in commands that have no log.

use super::say;
use tracing::{Event, Level, Subscriber, field::Field};
use tracing_subscriber::{
    Layer,
    filter::Targets,
    layer::{Context, SubscriberExt as _},
    util::SubscriberInitExt as _,
};

/// The driver logs what the server sends with `RAISE WARNING`.
const SOURCES: [&str; 2] = ["sqlx::postgres::notice", "malote_postgres::migrate"];

pub fn show() {
    let sources = Targets::new().with_targets(SOURCES.map(|source| (source, Level::WARN)));
    let _ = tracing_subscriber::registry().with(Warnings).with(sources).try_init();
}

struct Warnings;

impl<S: Subscriber> Layer<S> for Warnings {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let mut message = Message::default();
        event.record(&mut message);
        say(&format!("malote: warning: {}", message.0));
    }
}

#[derive(Default)]
struct Message(String);

impl tracing::field::Visit for Message {
    fn record_str(&mut self, field: &Field, value: &str) {
        if field.name() == "message" {
            value.clone_into(&mut self.0);
        }
    }

    fn record_debug(&mut self, field: &Field, value: &dyn std::fmt::Debug) {
        self.record_str(field, &format!("{value:?}"));
    }
}
