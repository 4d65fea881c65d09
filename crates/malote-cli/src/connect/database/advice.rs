//! Suggested commands. They repeat the database options, so that a pasted one reaches the same databases.

use super::DatabaseArgs;
use crate::output::quoted;
use malote_console::secrets;
use std::env;

impl DatabaseArgs {
    /// `malote …` with this call's database options, and the service where there are several.
    pub fn command(&self, command: &str, service: Option<&str>) -> String {
        // MALOTE_STORE applies to the next command, too
        let store = self.store.as_ref().filter(|store| env::var("MALOTE_STORE").ok().as_ref() != Some(store));
        let store = store.map(|store| secrets::with_placeholder(store));
        // a flow continues in other services; with a URL, the option may be needed to name the database
        let spans_services =
            self.store.is_none() && (command.starts_with("show ") || command.starts_with("saga show "));
        let options = [
            ("--store", store.as_deref()),
            ("--schema", self.schema.as_deref()),
            ("--service", service.or(self.service.as_deref().filter(|_| !spans_services))),
        ];
        let options =
            options.iter().filter_map(|(name, value)| value.map(|value| format!(" {name} {}", quoted(value))));
        format!("malote {command}{}", options.collect::<String>())
    }

    /// A text in which commands stand between backticks, each as [`DatabaseArgs::command`] says it.
    pub fn complete_commands(&self, text: &str, service: Option<&str>) -> String {
        let pieces = text.split('`').enumerate().map(|(n, piece)| match piece.strip_prefix("malote ") {
            Some(command) if n % 2 == 1 => self.command(command, service),
            _ => piece.to_owned(),
        });
        pieces.collect::<Vec<_>>().join("`")
    }
}
