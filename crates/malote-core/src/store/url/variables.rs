//! Expands environment variables in a database location.

use super::{bare, escape, key_value, postgres::login_end, starts_with_hex_pair};

/// A location with its variables expanded.
pub struct ExpandedUrl {
    /// The text with each value taken literally.
    pub text: String,
    /// The alternative reading, if a value may already be percent-encoded (`%2F` for a slash).
    #[doc(alias = "encoded")]
    pub coded: Option<String>,
}

/// Expands `${NAME}` and `${NAME:-default}`. Each value is escaped for its position, since passwords may contain any
/// character.
///
/// # Errors
/// When a variable is not set, with its name.
pub fn filled(text: &str, variable: &dyn Fn(&str) -> Option<String>) -> Result<ExpandedUrl, String> {
    let (mut shape, mut values, mut rest) = (String::new(), Vec::new(), text);
    while let Some((before, after)) = rest.split_once("${") {
        let (name, behind) = after.split_once('}').ok_or("`${` without `}`")?;
        let (name, default) = name.split_once(":-").map_or((name, None), |(name, value)| (name, Some(value)));
        let value = variable(name).filter(|value| default.is_none() || !value.is_empty());
        let value = value.or(default.map(str::to_owned));
        let value = value.ok_or_else(|| format!("the environment variable {name} is not set"))?;
        shape += before;
        // a placeholder that is valid anywhere in a URL
        values.push((shape.len(), value.trim_end_matches(['\r', '\n']).to_owned()));
        shape.push('0');
        rest = behind;
    }
    shape += rest;
    let (mut text, mut coded, mut done) = (String::new(), String::new(), 0);
    for (at, value) in &values {
        let before = &shape[done..*at];
        let escaped = escape_at(value, &shape, *at);
        let as_is = if is_percent_encoded(value) { value } else { &escaped };
        text.extend([before, &escaped]);
        coded.extend([before, as_is]);
        done = at + 1;
    }
    text += &shape[done..];
    coded += &shape[done..];
    Ok(ExpandedUrl { coded: (coded != text).then_some(coded), text })
}

/// Escapes a value for the position `at` in `shape`.
fn escape_at(value: &str, shape: &str, at: usize) -> String {
    let before = &shape[..at];
    let is_separator = |c: char| c.is_whitespace() || c == ';';
    // a value of a connection string may be a URL
    let is_in_url = before.rsplit(is_separator).next().is_some_and(|word| word.contains("://"));
    if key_value::matches(bare(shape)) && !is_in_url {
        return key_value::quoted(value, shape, before);
    }
    let Some(begin) = before.find("://").map(|colon| colon + 3) else { return value.to_owned() };
    match login_end(&shape[begin..]).map(|end| &shape[begin..begin + end]) {
        Some(login) if at < begin + login.len() => match value.split_once(':') {
            // one variable for both
            Some((user, password)) if !login.contains(':') => format!("{}:{}", escape(user), escape(password)),
            _ => escape(value),
        },
        _ if before.ends_with("password=") => escape(value),
        _ => value.to_owned(),
    }
}

/// Whether a value could be percent-encoded already.
fn is_percent_encoded(value: &str) -> bool {
    value.contains('%')
        && value.split('%').skip(1).all(starts_with_hex_pair)
        && !value.contains(['/', '?', '#', '@', ' '])
}
