//! PostgreSQL connection strings of keywords and values: libpq's `host=db user=app`, and .NET's `Host=db;Username=app`.

use super::{UnreadableUrl, escape, percent_encode};
use std::net::Ipv6Addr;

/// The remaining keywords of libpq, up to PostgreSQL 18. The store warns of those that it ignores.
const OTHER_KEYWORDS: &str = "client_encoding connect_timeout fallback_application_name gssdelegation gsslib keepalives \
    keepalives_count keepalives_idle keepalives_interval krbsrvname load_balance_hosts max_protocol_version min_protocol_version \
    oauth_client_id oauth_issuer oauth_scope passfile replication ssl_max_protocol_version sslcompression sslnegotiation sslsni \
    tcp_user_timeout";
/// Keywords of libpq that the store ignores, and whose values are kept out of the URL.
const SECRET_KEYWORDS: [&str; 5] =
    ["oauth_client_secret", "scram_client_key", "scram_server_key", "sslkeylogfile", "sslpassword"];

/// The URL parameter for a keyword of either form; `None` for one that is unknown, or only tunes .NET's driver.
fn libpq_keyword(keyword: &str) -> Option<&'static str> {
    let name: String = keyword.chars().filter(|c| !c.is_whitespace() && *c != '_').collect();
    Some(match name.to_ascii_lowercase().as_str() {
        "host" | "server" => "host",
        "hostaddr" => "hostaddr",
        "port" => "port",
        "user" | "username" | "userid" | "uid" => "user",
        "password" | "passwd" | "pwd" => "password",
        "dbname" | "database" | "db" => "dbname",
        "service" => "service",
        "sslmode" => "sslmode",
        "sslrootcert" | "rootcertificate" => "sslrootcert",
        "sslcert" | "sslcertificate" => "sslcert",
        "sslkey" => "sslkey",
        // none of these may be dropped: the store honours them, or refuses
        "channelbinding" => "channel_binding",
        "sslcrl" => "sslcrl",
        "sslcrldir" => "sslcrldir",
        "checkcertificaterevocation" => "sslcheckrevocation",
        "sslcertmode" => "sslcertmode",
        "sslminprotocolversion" => "ssl_min_protocol_version",
        "gssencmode" | "gssencryptionmode" => "gssencmode",
        "requireauth" => "require_auth",
        "requirepeer" => "requirepeer",
        "requiressl" => "requiressl",
        "searchpath" => "search_path",
        "pooler" => "pooler",
        "passwordfile" => "password_file",
        "applicationname" => "application_name",
        "options" => "options",
        "targetsessionattrs" => "target_session_attrs",
        "connections" => "connections",
        "listenurl" => "listen_url",
        "logschema" => "log_schema",
        "partitions" => "partitions",
        _ => return OTHER_KEYWORDS.split(' ').chain(SECRET_KEYWORDS).find(|known| *known == keyword.trim()),
    })
}

/// Whether `text` is a connection string of this kind: it begins with a keyword, and has one that is known.
pub(super) fn matches(text: &str) -> bool {
    let Some((first, _)) = text.split_once('=') else { return false };
    let has_known = || known_keywords(text, false) + known_keywords(text, true) > 0;
    libpq_keyword(first).is_some() || first.split_whitespace().all(is_word) && has_known()
}

fn is_word(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'_' | b'-'))
}

/// Whitespace as libpq knows it.
fn is_space(c: char) -> bool {
    c.is_ascii() && c.is_whitespace()
}

fn known_keywords(text: &str, dotnet: bool) -> usize {
    pairs(text, dotnet).iter().flatten().filter(|(keyword, _)| libpq_keyword(keyword).is_some()).count()
}

/// Whether semicolons separate the pairs, as in .NET. In libpq's form a value may contain one, so the reading with more
/// keywords wins.
fn is_dotnet(text: &str) -> bool {
    match (known_keywords(text, true), known_keywords(text, false)) {
        (dotnet, libpq) if dotnet != libpq && dotnet.max(libpq) > 1 => dotnet > libpq,
        _ => text.split_once(';').is_some_and(|(first, _)| first.matches('=').count() == 1),
    }
}

/// The parameters of a connection string. As in libpq, the last of a name counts.
fn parameters(text: &str) -> Option<Vec<(&str, String)>> {
    let (dotnet, mut parameters) = (is_dotnet(text), Vec::new());
    for (keyword, value) in pairs(text, dotnet)? {
        let Some(name) = libpq_keyword(keyword).or((!dotnet).then_some(keyword)) else { continue };
        parameters.retain(|(earlier, _)| *earlier != name);
        // an empty value selects the default, but the driver would take these literally
        let has_default = ["host", "hostaddr", "port", "user", "password", "sslcert", "sslkey"].contains(&name);
        if !(has_default && value.is_empty()) {
            parameters.push((name, if SECRET_KEYWORDS.contains(&name) { String::new() } else { value }));
        }
    }
    Some(parameters)
}

/// The equivalent URL.
pub(super) fn url(text: &str) -> Result<String, UnreadableUrl> {
    let expected = "host=db port=5432 user=app password='…' dbname=ledger is expected";
    let pairs = parameters(text).ok_or_else(|| UnreadableUrl(format!("a quote or a = is missing; {expected}")))?;
    let find = |name: &str| pairs.iter().find(|(keyword, _)| *keyword == name).map(|(_, value)| value.as_str());
    if find("service").is_some() {
        return Err(UnreadableUrl(format!("a file of services is not read; {expected}")));
    }
    let ports: Vec<_> = find("port").unwrap_or_default().split(',').collect();
    let host_keyword = if find("host").is_some() { "host" } else { "hostaddr" };
    let hosts = find(host_keyword).unwrap_or_default().split(',').enumerate().map(|(n, host)| {
        let host = match host.trim().parse::<Ipv6Addr>() {
            Ok(address) => format!("[{address}]"),
            Err(_) if host.is_empty() && find(host_keyword).is_some() => "localhost".to_owned(),
            Err(_) => percent_encode(host.trim(), |c| c.is_ascii_alphanumeric() || "-._~:[]{}".contains(c)),
        };
        match ports.get(n).unwrap_or(&ports[0]).trim() {
            "" => host,
            port => format!("{host}:{}", escape(port)),
        }
    });
    let hosts = hosts.collect::<Vec<_>>().join(",");
    let others = pairs.iter().filter(|(keyword, _)| ![host_keyword, "port", "dbname"].contains(keyword));
    let others = others.map(|(keyword, value)| match *keyword {
        // .NET writes VerifyFull and VerifyCA
        "sslmode" | "channel_binding" | "gssencmode" | "sslcheckrevocation" => format!(
            "{keyword}={}",
            escape(&value.to_ascii_lowercase().replace("verifyf", "verify-f").replace("verifyc", "verify-c"))
        ),
        _ => format!("{keyword}={}", escape(value)),
    });
    let others: Vec<_> = others.collect();
    if host_keyword == "host" && find("hostaddr").is_some_and(|addresses| addresses.contains(',')) {
        return Err(UnreadableUrl("hostaddr takes one address; list several servers in host".into()));
    }
    Ok(format!("postgres://{hosts}/{}?{}", escape(find("dbname").unwrap_or_default()), others.join("&")))
}

fn pairs(text: &str, dotnet: bool) -> Option<Vec<(&str, String)>> {
    let (mut pairs, mut rest) = (Vec::new(), text);
    loop {
        rest = rest.trim_start_matches(|c: char| c.is_whitespace() || dotnet && c == ';');
        if rest.is_empty() {
            return Some(pairs);
        }
        let (keyword, behind) = rest.split_once('=')?;
        let (value, behind) = value(behind.trim_start_matches(is_space), dotnet)?;
        // a stray word would hide the keyword after it
        if !(dotnet || is_word(keyword.trim_end()) || libpq_keyword(keyword).is_some()) {
            return None;
        }
        pairs.push((keyword.trim_end(), value));
        rest = behind;
    }
}

/// Reads a value without its quotes and escapes, and returns it with the remaining text.
fn value(text: &str, dotnet: bool) -> Option<(String, &str)> {
    let quote = text.chars().next().filter(|c| *c == '\'' || dotnet && *c == '"');
    let mut chars = text.char_indices().skip(usize::from(quote.is_some())).peekable();
    let mut value = String::new();
    while let Some((at, c)) = chars.next() {
        let is_end = match quote {
            Some(quote) => c == quote && !(dotnet && chars.next_if(|(_, next)| *next == quote).is_some()),
            None if dotnet => c == ';',
            None => is_space(c),
        };
        match c {
            _ if is_end => {
                let rest = &text[at + c.len_utf8()..];
                let lacks_semicolon = dotnet && quote.is_some() && rest.trim_start().starts_with(|c| c != ';');
                return (!lacks_semicolon).then_some((value, rest));
            }
            '\\' if !dotnet => value.extend(chars.next().map(|(_, escaped)| escaped)),
            _ => value.push(c),
        }
    }
    quote.is_none().then(|| (if dotnet { value.trim_end().to_owned() } else { value }, ""))
}

/// Quotes and escapes a value for the connection string `text`, at the position after `before`.
pub(super) fn quoted(value: &str, text: &str, before: &str) -> String {
    if !is_dotnet(text) {
        let begins_value =
            pairs(before, false).and_then(|mut pairs| pairs.pop()).is_some_and(|(_, value)| value.is_empty());
        let is_whole = begins_value && text[before.len()..].chars().nth(1).is_none_or(is_space);
        // a backslash works with and without quotes, and in the middle of a value
        let escaped =
            value.chars().flat_map(|c| (is_space(c) || "\\'".contains(c)).then_some('\\').into_iter().chain([c]));
        let escaped: String = escaped.collect();
        return if is_whole { format!("'{escaped}'") } else { escaped };
    }
    let within = before.chars().next_back().filter(|c| matches!(c, '\'' | '"'));
    let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '.' | '_' | '/' | ':' | ',');
    let quote = within.unwrap_or('\'');
    let escaped = value.replace(quote, &format!("{quote}{quote}"));
    if within.is_some() || value.chars().all(plain) { escaped } else { format!("{quote}{escaped}{quote}") }
}
