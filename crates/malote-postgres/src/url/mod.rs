//! Parses a connection URL: the parameters that malote handles itself, and those that it passes to the driver.

pub(crate) mod connection_string;
pub(crate) mod hosts;
pub(crate) mod tls;

use crate::{
    Problem,
    connect::parse_budget,
    url::{
        connection_string::{to_url, with_inherited_hosts},
        tls::Tls,
    },
};
use sqlx::{ConnectOptions, postgres::PgConnectOptions};
use std::{path::PathBuf, str::FromStr};

/// Parameters that the driver or `hosts.rs` handles.
const PASSED_ON: [&str; 12] = [
    "application_name",
    "dbname",
    "host",
    "hostaddr",
    "options",
    "password",
    "port",
    "sslcert",
    "sslkey",
    "statement-cache-capacity",
    "target_session_attrs",
    "user",
];

/// A parsed URL. It may hold a password, so there is no `Debug`.
#[derive(Default)]
pub(crate) struct Url {
    /// The URL with only the parameters that are passed on.
    pub(crate) plain: String,
    pub(crate) tls: Tls,
    /// Whether a pooler runs in transaction mode, if the URL says so.
    pub(crate) behind_pooler: Option<bool>,
    pub(crate) budget: Option<u32>,
    /// A URL that bypasses the pooler.
    pub(crate) listen_url: Option<String>,
    pub(crate) password_file: Option<PathBuf>,
    pub(crate) search_path: Option<String>,
    /// What the URL asks for and does not get.
    pub(crate) warnings: Vec<String>,
    ignored: Vec<String>,
}

/// The names of the parameters that a store ignores in this URL; none if the URL is invalid.
pub fn ignored_parameters(url: &str) -> Vec<String> {
    Url::parse(url, &|name| std::env::var(name).ok()).map(|url| url.ignored).unwrap_or_default()
}

impl Url {
    /// Parses `text`; `variable` reads the environment.
    pub(crate) fn parse(text: &str, variable: &dyn Fn(&str) -> Option<String>) -> Result<Self, Problem> {
        let text = &with_inherited_hosts(to_url(text)?, variable)?;
        let (place, query) = text.split_once('?').unwrap_or((text, ""));
        let parameters: Vec<(String, String)> = serde_urlencoded::from_str(query).map_err(|_| Problem::Url)?;
        let (mut url, mut passed_on, mut tls, mut ignored) = (Self::default(), Vec::new(), Vec::new(), Vec::new());
        for (name, value) in parameters {
            let key = normalized(&name);
            match key.as_str() {
                "pooler" => url.behind_pooler = Some(is_transaction_mode(&value)?),
                "connections" => url.budget = Some(parse_budget(&value)?),
                "listenurl" => url.listen_url = Some(value),
                // Prisma's spellings
                "pgbouncer" => url.behind_pooler = (value == "true").then_some(true).or(url.behind_pooler),
                "schema" => url.search_path = Some(format!("\"{}\"", value.replace('"', "\"\""))),
                "searchpath" | "currentschema" => url.search_path = Some(value),
                "passwordfile" => url.password_file = Some(value.into()),
                _ if name.starts_with("options[") => passed_on.push((name, value)),
                _ => match PASSED_ON.iter().find(|known| normalized(known) == key) {
                    Some(known) => passed_on.push(((*known).to_owned(), value)),
                    // an unescaped password may have been cut at a question mark
                    None if !key.bytes().all(|b| b.is_ascii_alphanumeric()) => return Err(Problem::Url),
                    None if Tls::handles(&key) => tls.push((key, value)),
                    None => ignored.push(name),
                },
            }
        }
        if url.search_path.as_ref().is_some_and(|path| path.contains('\0')) {
            return Err(invalid("the search path in the URL contains a NUL character"));
        }
        if !ignored.is_empty() && place.matches('/').count() > 2 {
            url.warnings.push(format!("unsupported URL parameters are ignored: {}", ignored.join(", ")));
            url.ignored = ignored;
        }
        if variable("PGSERVICE").is_some_and(|service| !service.is_empty()) {
            url.warnings.push("PGSERVICE is ignored; put the service's host, database and sslmode into the URL".into());
        }
        let wanted = passed_on.iter().rfind(|(name, _)| name == "target_session_attrs");
        if wanted.is_some_and(|(_, wanted)| !["any", "read-write", "primary"].contains(&wanted.as_str())) {
            url.warnings.push("target_session_attrs is ignored unless it is any, read-write or primary".into());
        }
        url.tls = Tls::new(&tls, variable, &mut url.warnings)?;
        url.plain = format!("{place}?{}", serde_urlencoded::to_string(passed_on).map_err(|_| Problem::Url)?);
        Ok(url)
    }

    /// The driver's options for `plain` with one of its hosts.
    pub(crate) fn options(&self, one_host: &str) -> Result<PgConnectOptions, Problem> {
        let known = ["postgres://", "postgresql://"].iter().any(|scheme| one_host.starts_with(scheme));
        let options = PgConnectOptions::from_str(one_host).ok().filter(|_| known).ok_or(Problem::Url)?;
        let options =
            if options.get_application_name().is_none() { options.application_name("malote") } else { options };
        // PgBouncer refuses extra_float_digits, which supported servers do not need
        Ok(self.tls.apply(options).extra_float_digits(None).disable_statement_logging())
    }
}

/// Drivers differ in case and punctuation: `sslMode`, `ssl-mode`, `sslmode`.
fn normalized(name: &str) -> String {
    name.to_ascii_lowercase().replace(['-', '_', '.'], "")
}

fn is_transaction_mode(mode: &str) -> Result<bool, Problem> {
    match mode {
        "transaction" => Ok(true),
        "session" | "none" => Ok(false),
        _ => Err(invalid("the URL parameter pooler must be transaction, session or none")),
    }
}

/// The search path among the server's command-line `options`. A pooler may drop those without an error.
pub(crate) fn search_path_in(options: &str) -> Option<String> {
    let (mut words, mut word, mut chars) = (Vec::new(), String::new(), options.chars());
    while let Some(c) = chars.next() {
        match c {
            '\\' => word.extend(chars.next()),
            _ if c.is_ascii_whitespace() => words.push(std::mem::take(&mut word)),
            _ => word.push(c),
        }
    }
    words.push(word);
    words.iter().rev().find_map(|word| {
        let setting = word.strip_prefix("-c").or(word.strip_prefix("--")).unwrap_or(word);
        let (name, value) = setting.split_once('=')?;
        (normalized(name) == "searchpath").then(|| value.to_owned())
    })
}

/// A setting that cannot be used.
pub(crate) fn invalid(why: impl Into<String>) -> Problem {
    sqlx::Error::Configuration(why.into().into()).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(query: &str) -> Result<Url, Problem> {
        Url::parse(&format!("postgres://u@h/d?{query}"), &|_| None)
    }

    #[test]
    fn parameters_of_other_tools_are_understood() {
        for (query, path) in [("schema=Shop", "\"Shop\""), ("currentSchema=a,b", "a,b"), ("search_path=a", "a")] {
            assert_eq!(parse(query).unwrap().search_path.as_deref(), Some(path));
        }
        for (query, is) in [
            ("pooler=transaction", Some(true)),
            ("pgbouncer=true", Some(true)),
            ("pooler=session", Some(false)),
            ("", None),
        ] {
            assert_eq!(parse(query).unwrap().behind_pooler, is, "{query}");
        }
        assert!(parse("pooler=statement").is_err());
        assert_eq!(
            parse("connect_timeout=canary").unwrap().warnings,
            ["unsupported URL parameters are ignored: connect_timeout"]
        );
    }

    fn parse_with(text: &str, variables: &[(&str, &str)]) -> Url {
        let variable = |name: &str| variables.iter().find(|(key, _)| *key == name).map(|(_, value)| (*value).into());
        Url::parse(text, &variable).unwrap()
    }

    #[test]
    fn a_list_in_pghost_applies_unless_the_url_has_a_host() {
        let variables = [("PGHOST", "a,b"), ("PGPORT", "1,2"), ("PGTARGETSESSIONATTRS", "read-write")];
        for (text, hosts) in [
            ("postgres:///d", "a:1 b:2"),
            ("postgres://", "a:1 b:2"),
            ("user=u dbname=d", "a:1 b:2"),
            ("port=7 dbname=d", "a:7 b:7"),
            ("postgres://h:3/d", "h:3"),
            ("postgres:///d?host=h&port=3", "h:3"),
        ] {
            let url = parse_with(text, &variables);
            let all = crate::url::hosts::Hosts::of(&url.plain, |host| url.options(host)).unwrap().all();
            let found = Vec::from_iter(all.iter().map(|host| format!("{}:{}", host.get_host(), host.get_port())));
            assert_eq!((found.join(" "), url.plain.contains("read-write")), (hosts.into(), all.len() > 1), "{text}");
        }
    }

    #[test]
    fn ignored_settings_of_libpq_cause_a_warning() {
        assert!(parse_with("postgres://h/d", &[("PGSERVICE", "x")]).warnings[0].starts_with("PGSERVICE"));
        assert!(parse("target_session_attrs=standby").unwrap().warnings[0].starts_with("target_session_attrs"));
        assert!(parse("target_session_attrs=primary").unwrap().warnings.is_empty());
    }

    #[test]
    fn any_value_reaches_the_driver_unchanged() {
        let mut random = fastrand::Rng::with_seed(44);
        let alphabet: Vec<char> = "ab-c=&?#%+ \\\"',/@é".chars().collect();
        for _ in 0..2_000 {
            let value: String = (0..random.usize(1..12)).filter_map(|_| random.choice(&alphabet)).collect();
            let pairs = [("ApplicationName", &value), ("options[search_path]", &value), ("password_file", &value)];
            let url = parse(&serde_urlencoded::to_string(pairs).unwrap()).unwrap();
            let options = url.options(&url.plain).unwrap();
            assert_eq!(options.get_application_name(), Some(&*value));
            assert_eq!(options.get_options().and_then(search_path_in).as_ref(), Some(&value));
            assert_eq!(url.password_file, Some(value.clone().into()));
            // as a query, it may be refused
            let _ = parse(&value);
        }
    }
}
