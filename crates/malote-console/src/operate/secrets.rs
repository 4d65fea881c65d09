//! Passwords, which nobody gets to see: not on a screen, in a log or in a document.

use malote::store_url::StoreUrl;

/// Stands for a password in a command that is to be pasted, and for others in the help.
const PLACEHOLDERS: [&str; 4] = ["PASSWORD", "password", "'…'", "…"];
/// What a password follows, beside the colon of a URL.
const WORDS: [&str; 3] = ["password=", "passwd=", "pwd="];

/// Takes passwords out of a text: those of URLs with their user, and those of words such as `password=…`. A user alone stays
/// where PostgreSQL is meant, or a command that is told could not be pasted.
pub fn redacted(text: &str) -> String {
    without_words(&without_logins(text))
}

fn without_logins(text: &str) -> String {
    let mut clean = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find("://") {
        let (before, after) = rest.split_at(at + 3);
        let end = after.find(|c: char| c.is_whitespace() || c == '"' || c == '`').unwrap_or(after.len());
        let (url, behind) = after.split_at(end);
        clean.push_str(before);
        let is_postgres = ["postgres://", "postgresql://"].iter().any(|scheme| before.ends_with(scheme));
        let is_user = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.');
        match url.rfind('@') {
            Some(at) if is_postgres && url[..at].chars().all(is_user) => clean.push_str(url),
            Some(at) if !PLACEHOLDERS.iter().any(|of| url[..at].ends_with(&format!(":{of}"))) => {
                clean.push('…');
                clean.push_str(&url[at..]);
            }
            _ => clean.push_str(url),
        }
        rest = behind;
    }
    clean + rest
}

fn without_words(text: &str) -> String {
    let lower = text.to_ascii_lowercase().replace(" =", "= ");
    let mut clean = String::with_capacity(text.len());
    let mut done = 0;
    while let Some((at, word)) = WORDS.iter().filter_map(|word| Some((lower[done..].find(word)?, word))).min() {
        let begin = done + at + word.len();
        let begin = begin + text[begin..].len() - text[begin..].trim_start_matches([' ', '=']).len();
        let value = &text[begin..];
        let quote = value.chars().next().filter(|c| matches!(c, '\'' | '"'));
        let end = match quote {
            Some(quote) => value[1..].find(quote).map(|end| end + 2),
            None => value.find(|c: char| c.is_whitespace() || matches!(c, ';' | '"' | '\'' | '`')),
        };
        let end = end.unwrap_or(value.len());
        clean.push_str(&text[done..begin]);
        clean.push_str(if PLACEHOLDERS.contains(&&value[..end]) { &value[..end] } else { "…" });
        done = begin + end;
    }
    clean + &text[done..]
}

/// Where a database is, with a word in the place of its password, for a command that is to be pasted.
pub fn with_placeholder(store: &str) -> String {
    let Ok(StoreUrl::Postgres(url)) = store.parse() else { return store.to_owned() };
    let begin = "postgres://".len();
    let hosts = begin + url[begin..].find(['/', '?']).unwrap_or(url.len() - begin);
    let url = match url[..hosts].rsplit_once('@').and_then(|(login, _)| login[begin..].split_once(':')) {
        Some((user, password)) => {
            format!("postgres://{user}:PASSWORD{}", &url[begin + user.len() + 1 + password.len()..])
        }
        None => url,
    };
    let Some((place, parameters)) = url.split_once('?') else { return url };
    // it may hold a password too, and commands work without it
    let parameters = parameters.split('&').filter(|parameter| !parameter.starts_with("listen_url="));
    let hidden = parameters.map(|parameter| match parameter.split_once('=') {
        Some((name, _)) if WORDS.iter().any(|word| format!("{}=", name.to_ascii_lowercase()).ends_with(word)) => {
            format!("{name}=PASSWORD")
        }
        _ => parameter.to_owned(),
    });
    format!("{place}?{}", hidden.collect::<Vec<_>>().join("&"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passwords_are_taken_out() {
        for (text, shown) in [
            ("no URL: a@b", "no URL: a@b"),
            ("at postgres://u:canary@h:1/d?x=y, and", "at postgres://…@h:1/d?x=y, and"),
            ("postgres://u:ca/na@ry@h postgres://h/d", "postgres://…@h postgres://h/d"),
            ("\"postgres://h/d?password=canary&a=b\"", "\"postgres://h/d?password=…\""),
            ("postgres://user:password@host", "postgres://user:password@host"),
            ("--store postgres://u:PASSWORD@h", "--store postgres://u:PASSWORD@h"),
            ("`malote parked --store postgres://u_1@h/d`", "`malote parked --store postgres://u_1@h/d`"),
            ("http://canary@h", "http://…@h"),
            ("host=h Password = 'can ary' user=u", "host=h Password = … user=u"),
            ("Host=h;Pwd=canary;Username=u", "Host=h;Pwd=…;Username=u"),
            ("password=PASSWORD passwd=canary", "password=PASSWORD passwd=…"),
            ("ü password=ü", "ü password=…"),
            ("://", "://"),
        ] {
            assert_eq!(redacted(text), shown);
        }
    }

    #[test]
    fn a_command_to_paste_has_a_word_for_the_password() {
        for (store, shown) in [
            ("host=h user=u listen_url=postgres://u:canary@i", "postgres://h/?user=u"),
            ("my data/a.db", "my data/a.db"),
            ("postgres://u@h/{service}", "postgres://u@h/{service}"),
            ("postgres://u:ca/nary@h/d", "postgres://u:PASSWORD@h/d"),
            (
                "postgres://h/d?password=canary&sslpassword=canary&a=b",
                "postgres://h/d?password=PASSWORD&sslpassword=PASSWORD&a=b",
            ),
            ("host=h user=u password=canary sslmode=require", "postgres://h/?user=u&password=PASSWORD&sslmode=require"),
        ] {
            assert_eq!(with_placeholder(store), shown);
        }
    }
}
