//! The section `[relay]`: the transport, and the HTTP address of a relay or sidecar.

use super::{Settings, mistakes, values::expand};
use crate::output::CommandError;
use serde::Deserialize;

/// The default HTTP address, with the port of OpenTelemetry's Prometheus exporters.
const HTTP: &str = "127.0.0.1:9464";

// not `Debug`: the transport may hold a password
#[derive(Default, Deserialize, clap::Args)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Process {
    /// The transport: postgres://user@host/database, kafka://host:port[,host:port], or embedded:PATH
    #[arg(long, value_name = "URL", env = "MALOTE_TRANSPORT", hide_env_values = true)]
    pub transport: Option<String>,
    /// Address for /health, /ready and /metrics, or `none` [default: 127.0.0.1:9464]
    #[arg(long, value_name = "ADDRESS", env = "MALOTE_HTTP")]
    pub http: Option<String>,
}

impl Settings {
    /// The effective transport URL, if there is one.
    pub fn transport(&self, option: Option<&str>) -> Result<Option<String>, CommandError> {
        if let Some(url) = non_empty(option) {
            return Ok(Some(url.to_owned()));
        }
        let Some(url) = &self.relay.transport else { return Ok(None) };
        let url = expand("relay.transport", url)?.text;
        mistakes::check_transport(self, &url)?;
        Ok(Some(url))
    }

    /// The effective HTTP address. `own` is that of a sidecar's section.
    pub fn http<'a>(&'a self, option: Option<&'a str>, own: Option<&'a str>) -> &'a str {
        non_empty(option).or(non_empty(own)).or(self.relay.http.as_deref()).unwrap_or(HTTP).trim()
    }
}

fn non_empty(value: Option<&str>) -> Option<&str> {
    value.filter(|value| !value.is_empty())
}
