//! Maps libpq's TLS parameters to the driver's, so that no check that they ask for is skipped silently.
//!
//! The driver verifies nothing under `require`, and trusts the public authorities in addition to a root file. Without
//! a check of the host name, any public certificate therefore passes `verify-ca`, which gets a warning.

use super::invalid;
use crate::Problem;
use sqlx::postgres::{PgConnectOptions, PgSslMode};
use std::path::{Path, PathBuf};

/// libpq's environment variables, by the normalized name of their parameter.
const VARIABLES: [(&str, &str); 11] = [
    ("sslmode", "PGSSLMODE"),
    ("sslrootcert", "PGSSLROOTCERT"),
    ("channelbinding", "PGCHANNELBINDING"),
    ("requiressl", "PGREQUIRESSL"),
    ("sslcrl", "PGSSLCRL"),
    ("sslcrldir", "PGSSLCRLDIR"),
    ("sslcertmode", "PGSSLCERTMODE"),
    ("sslminprotocolversion", "PGSSLMINPROTOCOLVERSION"),
    ("gssencmode", "PGGSSENCMODE"),
    ("requireauth", "PGREQUIREAUTH"),
    ("requirepeer", "PGREQUIREPEER"),
];

/// Where operating systems keep their trusted roots.
const SYSTEM_BUNDLES: [&str; 4] = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
];

const BINDING: &str = "channel_binding=require is not supported; the server's certificate is verified instead";
const ANY_NAME: &str = "the server's host name is not verified, and the driver trusts public authorities in addition to \
    sslrootcert, so any public certificate is accepted; use sslmode=verify-full";

/// The TLS settings of a connection.
#[derive(Default)]
pub(crate) struct Tls {
    mode: PgSslMode,
    root: Option<Root>,
    replaces_binding: bool,
}

enum Root {
    File(PathBuf),
    /// Only the driver's public roots.
    BuiltIn,
}

impl Tls {
    /// Whether a parameter with this normalized name is about transport security.
    pub(crate) fn handles(key: &str) -> bool {
        key.starts_with("ssl") || VARIABLES.iter().any(|(known, _)| *known == key)
    }

    pub(crate) fn new(
        parameters: &[(String, String)],
        variable: &dyn Fn(&str) -> Option<String>,
        warnings: &mut Vec<String>,
    ) -> Result<Self, Problem> {
        let inherited = VARIABLES.iter().filter_map(|(key, name)| Some(((*key).to_owned(), variable(name)?)));
        let all = Vec::from_iter(inherited.chain(in_libpq_terms(parameters)));
        let get = |key: &str| last(&all, &[key]);
        if let Some((key, _)) = all.iter().find(|(key, _)| get(key).is_some_and(|value| !is_supported(key, value))) {
            return Err(invalid(format!(
                "{key} (in the URL or a PG… variable) asks for a check that malote cannot make; remove it, and use sslmode=verify-full"
            )));
        }
        let is_on = |key| matches!(get(key), Some("true" | "1" | "require"));
        let is_optional = matches!(get("sslmode"), Some("disable" | "allow" | "prefer"));
        if is_optional && (is_on("ssl") || is_on("requiressl")) {
            warnings.push("sslmode overrides ssl and requiressl, so TLS is not required; use sslmode=require".into());
        }
        if get("sslmode") == Some(NO_VERIFY) && !is_on("channelbinding") {
            return Ok(Self { mode: PgSslMode::Require, ..Self::default() });
        }
        let mode = get("sslmode").map(|mode| mode.replace(NO_VERIFY, "require").parse()).transpose();
        let mode =
            mode.map_err(|_| invalid("sslmode must be disable, allow, prefer, require, verify-ca or verify-full"))?;
        let mode = mode.or((is_on("ssl") || is_on("requiressl")).then_some(PgSslMode::Require));
        let root = last(&all, &ROOT);
        if root == Some("system") {
            return match mode {
                None | Some(PgSslMode::VerifyFull) => {
                    warnings.extend(is_on("channelbinding").then(|| BINDING.into()));
                    Ok(Self { mode: PgSslMode::VerifyFull, root: Some(system_roots(variable)), ..Self::default() })
                }
                Some(_) => Err(invalid("sslrootcert=system needs sslmode=verify-full")),
            };
        }
        let default_root = variable("HOME").map(|home| Path::new(&home).join(".postgresql/root.crt"));
        let file = match root {
            // the driver reads a certificate in the variable by itself
            Some(pem) if pem.trim_start().starts_with("-----BEGIN") => None,
            Some(path) => Some(PathBuf::from(path)),
            None => default_root.filter(|path| path.exists()),
        };
        let has_root = root.is_some() || file.is_some();
        let replaces_binding = is_on("channelbinding");
        let mode = match mode.unwrap_or_default() {
            PgSslMode::Disable if replaces_binding => {
                return Err(invalid("channel_binding=require needs TLS; use sslmode=verify-full"));
            }
            mode @ (PgSslMode::Disable | PgSslMode::VerifyFull) => mode,
            _ if replaces_binding && !has_root => PgSslMode::VerifyFull,
            PgSslMode::Require if has_root => PgSslMode::VerifyCa,
            _ if replaces_binding || last(parameters, &ROOT).is_some() => PgSslMode::VerifyCa,
            mode => mode,
        };
        let verifies = matches!(mode, PgSslMode::VerifyCa | PgSslMode::VerifyFull);
        if let Some(missing) = file.as_ref().filter(|file| verifies && !file.is_file()) {
            return Err(invalid(format!("sslrootcert: the file {} does not exist", missing.display())));
        }
        warnings.extend(replaces_binding.then(|| BINDING.into()));
        warnings.extend(matches!(mode, PgSslMode::VerifyCa).then(|| ANY_NAME.into()));
        Ok(Self { mode, root: file.map(Root::File), replaces_binding })
    }

    pub(crate) fn apply(&self, options: PgConnectOptions) -> PgConnectOptions {
        // as in libpq, the mode does not apply to a Unix socket
        let mode = if options.get_socket().is_some() { PgSslMode::Disable } else { self.mode };
        let options = options.ssl_mode(mode);
        match &self.root {
            Some(Root::File(path)) => options.ssl_root_cert(path),
            Some(Root::BuiltIn) => options.ssl_root_cert_from_pem(Vec::new()),
            None => options,
        }
    }

    /// Advice for a connection error that `psql` would not have had. The driver reports these as text only.
    pub(crate) fn advice(&self, error: &str) -> Option<&'static str> {
        const UNVERIFIED: &str = "channel_binding=require is not supported; the server's certificate is verified instead, so \
                                  name a private authority in sslrootcert or PGSSLROOTCERT";
        (self.replaces_binding && error.contains("certificate")).then_some(UNVERIFIED)
    }
}

/// node-postgres's mode that encrypts, and verifies nothing even if there is a root file.
const NO_VERIFY: &str = "no-verify";

/// Translates the modes that asyncpg and node-postgres take in `ssl`, and Prisma's `sslaccept`. The stronger of such a mode
/// and `sslmode` counts. `ssl=true` and `ssl=require` yield to `sslmode`, as in release 0.5.0.
fn in_libpq_terms(parameters: &[(String, String)]) -> Vec<(String, String)> {
    const BY_STRENGTH: [&str; 7] = ["disable", "allow", "prefer", NO_VERIFY, "require", "verify-ca", "verify-full"];
    let strength = |mode: &str| BY_STRENGTH.iter().position(|known| mode.eq_ignore_ascii_case(known));
    let (mut translated, mut implied) = (Vec::new(), None);
    for (key, value) in parameters {
        match key.as_str() {
            "ssl" if strength(value).is_some() && value != "require" => implied = implied.max(strength(value)),
            "sslaccept" if value == "strict" => implied = strength("verify-full"),
            // Python spells `True` with a capital
            "ssl" => translated.push((key.clone(), value.to_ascii_lowercase())),
            _ => translated.push((key.clone(), value.clone())),
        }
    }
    let stated = last(&translated, &["sslmode"]).map(|mode| strength(mode).unwrap_or(usize::MAX));
    translated.extend(implied.filter(|_| implied > stated).map(|mode| ("sslmode".into(), BY_STRENGTH[mode].into())));
    translated
}

/// The names of the root file; the second is the driver's `ssl-ca`.
const ROOT: [&str; 2] = ["sslrootcert", "sslca"];

/// The value that counts. As in libpq, an empty one means none.
fn last<'a>(parameters: &'a [(String, String)], keys: &[&str]) -> Option<&'a str> {
    let (_, value) = parameters.iter().rfind(|(key, _)| keys.contains(&key.as_str()))?;
    Some(value.as_str()).filter(|value| !value.is_empty())
}

/// Whether a parameter is honoured, or asks for no check.
fn is_supported(key: &str, value: &str) -> bool {
    match key {
        "sslmode" | "sslrootcert" | "sslca" => true,
        "ssl" | "requiressl" => matches!(value, "true" | "1" | "require" | "false" | "0"),
        "channelbinding" => matches!(value, "disable" | "prefer" | "require"),
        "sslpassword" | "sslsni" | "sslcompression" | "sslnegotiation" | "sslmaxprotocolversion" => true,
        "sslcertmode" | "gssencmode" => value != "require",
        // the driver speaks TLS 1.2 and 1.3
        "sslminprotocolversion" => !value.eq_ignore_ascii_case("TLSv1.3"),
        // how .NET, Prisma and JDBC turn verification off
        "sslcheckrevocation" => value == "false",
        "sslaccept" => value == "accept_invalid_certs",
        "sslfactory" => value.ends_with("NonValidatingFactory"),
        _ => false,
    }
}

fn system_roots(variable: &dyn Fn(&str) -> Option<String>) -> Root {
    let mut bundles = variable("SSL_CERT_FILE").into_iter().chain(SYSTEM_BUNDLES.map(String::from)).map(PathBuf::from);
    bundles.find(|path| path.is_file()).map_or(Root::BuiltIn, Root::File)
}

#[cfg(test)]
mod tests {
    use crate::url::Url;

    #[test]
    fn the_environment_counts_as_it_does_for_libpq() {
        let home = tempfile::tempdir().unwrap();
        std::fs::create_dir(home.path().join(".postgresql")).unwrap();
        let root = home.path().join(".postgresql/root.crt");
        std::fs::write(&root, "").unwrap();
        let (home, root) = (home.path().to_str().unwrap(), root.to_str().unwrap());
        for (name, value, query, expected) in [
            ("HOME", home, "sslmode=require", Some("VerifyCa")),
            ("HOME", home, "", Some("Prefer")),
            ("PGSSLROOTCERT", root, "sslmode=require", Some("VerifyCa")),
            ("PGSSLROOTCERT", "system", "", Some("VerifyFull")),
            ("PGSSLMODE", "verify-full", "", Some("VerifyFull")),
            ("PGSSLMODE", "verify-full", "sslmode=disable", Some("Disable")),
            ("PGSSLMODE", "verify", "", None),
            ("PGSSLMODE", "no-verify", "", Some("Require")),
            ("HOME", home, "sslmode=no-verify", Some("Require")),
            ("", "", "ssl=disable", Some("Disable")),
            ("", "", "ssl=prefer", Some("Prefer")),
            ("", "", "ssl=True", Some("Require")),
            ("", "", "ssl=verify-full&sslmode=require", Some("VerifyFull")),
            ("", "", "sslmode=verify-full&ssl=disable", Some("VerifyFull")),
            ("", "", "sslmode=require&sslaccept=strict", Some("VerifyFull")),
            ("", "", "ssl=maybe", None),
            ("PGCHANNELBINDING", "require", "", Some("VerifyFull")),
            ("PGSSLCRL", "revoked.pem", "", None),
            ("PGGSSENCMODE", "disable", "ssl=true", Some("Require")),
        ] {
            let url = Url::parse(&format!("postgres://h/d?{query}"), &|asked| (asked == name).then(|| value.into()));
            assert_eq!(url.ok().map(|url| format!("{:?}", url.tls.mode)).as_deref(), expected, "{name} {query}");
        }
    }

    #[test]
    fn a_mode_that_overrides_a_request_for_tls_is_reported() {
        for query in ["ssl=true&sslmode=prefer", "ssl=require&sslmode=disable", "requiressl=1&ssl=disable"] {
            let url = Url::parse(&format!("postgres://h/d?{query}"), &|_| None).unwrap();
            assert!(url.warnings.concat().contains("TLS is not required"), "{query}");
        }
    }
}
