//! Where a PostgreSQL database is, in words: `host=db user=app` as libpq takes them, `Host=db;Username=app` as .NET does.

use super::{UnreadableUrl, part, percent};
use std::net::Ipv6Addr;

/// What libpq calls a word of either; none for one that only tunes a driver.
fn known(word: &str) -> Option<&'static str> {
    let word: String = word.chars().filter(|c| !c.is_whitespace() && *c != '_').collect();
    Some(match word.to_ascii_lowercase().as_str() {
        "host" | "hostaddr" | "server" => "host",
        "port" => "port",
        "user" | "username" | "userid" | "uid" => "user",
        "password" | "passwd" | "pwd" => "password",
        "dbname" | "database" | "db" => "dbname",
        "service" => "service",
        "sslmode" => "sslmode",
        "sslrootcert" | "rootcertificate" => "sslrootcert",
        "sslcert" | "sslcertificate" => "sslcert",
        "sslkey" => "sslkey",
        "applicationname" => "application_name",
        "options" => "options",
        "targetsessionattrs" => "target_session_attrs",
        _ => return None,
    })
}

/// Whether a text is such words.
pub(super) fn are_in(text: &str) -> bool {
    text.split_once('=').is_some_and(|(first, _)| known(first).is_some())
}

/// Whether semicolons part them, as in .NET. Where blanks do, a password may hold one.
fn are_of_net(text: &str) -> bool {
    text.split_once(';').is_some_and(|(first, _)| first.matches('=').count() == 1)
}

/// The equivalent URL.
pub(super) fn url(text: &str) -> Result<String, UnreadableUrl> {
    let expected = "host=db port=5432 user=app password='…' dbname=ledger is expected";
    let pairs = pairs(text).ok_or_else(|| UnreadableUrl(format!("a quote or a = is missing; {expected}")))?;
    let find = |name: &str| pairs.iter().find(|(word, _)| *word == name).map(|(_, value)| value.as_str());
    if find("service").is_some() {
        return Err(UnreadableUrl(format!("a file of services is not read; {expected}")));
    }
    let ports: Vec<_> = find("port").unwrap_or_default().split(',').collect();
    let hosts = find("host").unwrap_or_default().split(',').enumerate().map(|(n, host)| {
        let host = match host.trim().parse::<Ipv6Addr>() {
            Ok(address) => format!("[{address}]"),
            Err(_) => percent(host.trim(), |c| c.is_ascii_alphanumeric() || "-._~:[]{}".contains(c)),
        };
        match ports.get(n).unwrap_or(&ports[0]).trim() {
            port if port.is_empty() || host.is_empty() => host,
            port => format!("{host}:{}", part(port)),
        }
    });
    let hosts = hosts.collect::<Vec<_>>().join(",");
    let others = pairs.iter().filter(|(word, _)| !["host", "port", "dbname"].contains(word));
    let others = others.map(|(word, value)| match *word {
        // .NET writes VerifyFull and VerifyCA
        "sslmode" => format!(
            "{word}={}",
            part(&value.to_ascii_lowercase().replace("verifyf", "verify-f").replace("verifyc", "verify-c"))
        ),
        _ => format!("{word}={}", part(value)),
    });
    let others: Vec<_> = others.collect();
    Ok(format!("postgres://{hosts}/{}?{}", part(find("dbname").unwrap_or_default()), others.join("&")))
}

fn pairs(text: &str) -> Option<Vec<(&'static str, String)>> {
    let of_net = are_of_net(text);
    let (mut pairs, mut rest) = (Vec::new(), text);
    loop {
        rest = rest.trim_start_matches(|c: char| c.is_whitespace() || of_net && c == ';');
        if rest.is_empty() {
            return Some(pairs);
        }
        let (word, behind) = rest.split_once('=')?;
        let (value, behind) = value(behind.trim_start(), of_net)?;
        pairs.extend(known(word).map(|word| (word, value)));
        rest = behind;
    }
}

/// A value with its quotes and escapes taken off, and what follows it.
fn value(text: &str, of_net: bool) -> Option<(String, &str)> {
    let quote = text.chars().next().filter(|c| *c == '\'' || of_net && *c == '"');
    let mut chars = text.char_indices().skip(usize::from(quote.is_some())).peekable();
    let mut value = String::new();
    while let Some((at, c)) = chars.next() {
        let is_end = match quote {
            Some(quote) => c == quote && !(of_net && chars.next_if(|(_, next)| *next == quote).is_some()),
            None => {
                if of_net {
                    c == ';'
                } else {
                    c.is_whitespace()
                }
            }
        };
        match c {
            _ if is_end => return Some((value, &text[at + c.len_utf8()..])),
            '\\' if !of_net => value.push(chars.next()?.1),
            _ => value.push(c),
        }
    }
    quote.is_none().then(|| (value.trim_end().to_owned(), ""))
}

/// A value as it has to stand in the words of `text`, behind what is there `before` it.
pub(super) fn quoted(value: &str, text: &str, before: &str) -> String {
    let of_net = are_of_net(text);
    let within = before.chars().next_back().filter(|c| *c == '\'' || of_net && *c == '"');
    let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '.' | '_' | '/' | ':' | ',');
    let quote = within.unwrap_or('\'');
    let escaped = match of_net {
        true => value.replace(quote, &format!("{quote}{quote}")),
        false => value.replace('\\', r"\\").replace('\'', r"\'"),
    };
    match within.is_some() || value.chars().all(plain) {
        true => escaped,
        false => format!("{quote}{escaped}{quote}"),
    }
}
