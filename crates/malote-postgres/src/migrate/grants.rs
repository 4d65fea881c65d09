//! The privileges of each kind of role, which `malote grants` prints.

use crate::{sql::identifier::Identifier, url::invalid};
use malote_core::StoreError;

/// The `GRANT` statements for one kind of role.
#[derive(Clone, Copy, Debug)]
pub struct Grants {
    default_schema: &'static str,
    /// Each names the schema `malote`, and the role as psql's variable `role`.
    files: &'static [&'static str],
}

const PUBLISH: &str = include_str!("../../sql/grants/publisher.sql");
const HANDLE: &str = include_str!("../../sql/grants/application.sql");

impl Grants {
    /// Publishes, schedules and cancels events.
    pub const PUBLISHER: Self = Self::store(&[PUBLISH]);
    /// An application behind a sidecar.
    pub const APPLICATION: Self = Self::store(&[PUBLISH, HANDLE]);
    /// An application that also calls the test functions.
    pub const TESTS: Self = Self::store(&[PUBLISH, HANDLE, include_str!("../../sql/grants/tests.sql")]);
    /// A sidecar, a Rust service or an operator.
    pub const SERVICE: Self = Self::store(&[include_str!("../../sql/grants/service.sql")]);
    /// Runs the read-only commands.
    pub const VIEWER: Self = Self::store(&[include_str!("../../sql/grants/viewer.sql")]);
    /// Relays an existing outbox table.
    pub const TABLE_RELAY: Self = Self::store(&[include_str!("../../sql/grants/table_relay.sql")]);
    /// Reads and writes the log.
    pub const LOG: Self = Self::log(&[include_str!("../../sql/grants/log.sql")]);
    /// Reads the log.
    pub const LOG_VIEWER: Self = Self::log(&[include_str!("../../sql/grants/log_viewer.sql")]);

    const fn store(files: &'static [&'static str]) -> Self {
        Self { default_schema: "malote", files }
    }

    const fn log(files: &'static [&'static str]) -> Self {
        Self { default_schema: "malote_log", files }
    }

    /// Returns the statements for the role with exactly this name.
    ///
    /// # Errors
    /// Fails if the name of the role or the schema is invalid.
    pub fn sql(self, role: &str, schema: Option<&str>) -> Result<String, StoreError> {
        let doing = "writing the grants";
        let schema = Identifier::new("the schema", schema.unwrap_or(self.default_schema));
        let schema = schema.map_err(|problem| problem.while_doing(doing))?.quoted();
        let role = quote_role(role).map_err(|why| invalid(why).while_doing(doing))?;
        let script = self.files.concat().replace("malote.", &format!("{schema}."));
        // the role comes last, because its name may contain the other patterns
        Ok(script.replace("SCHEMA malote ", &format!("SCHEMA {schema} ")).replace(":\"role\"", &role))
    }
}

/// Accepts more than [`Identifier`]: managed servers have roles such as `shop@project.iam`.
fn quote_role(name: &str) -> Result<String, &'static str> {
    // PostgreSQL truncates a longer name, which may then be another role's
    if name.trim().is_empty() || name.len() > 63 || name.contains(char::is_control) {
        return Err("a role's name must have 1 to 63 bytes, and no control characters");
    }
    // quotes do not remove its special meaning
    if name.eq_ignore_ascii_case("public") {
        return Err("PUBLIC means every role; name a single role");
    }
    Ok(format!("\"{}\"", name.replace('"', "\"\"")))
}
