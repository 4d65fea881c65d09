//! The list of those who may use the pages: a line each.
//!
//! ```text
//! # name   what they may do   token, or its SHA-256; none for those whom only a proxy knows
//! ana      act,payload        sha256:9f86d081884c7d65…
//! ben      view
//! ```

use super::seal::{hash, is_same};
use malote::inspect::Permission;

/// The name of a line for everybody whom a proxy knows and who has no line.
pub(super) const ANYBODY: &str = "*";
/// A token that is shorter could be guessed.
const MIN_TOKEN_LENGTH: usize = 16;
pub(super) const HASHED: &str = "sha256:";

/// Somebody who may use the pages.
#[derive(Clone, PartialEq, Eq)]
pub struct User {
    pub(super) name: String,
    pub(super) rights: Vec<Permission>,
    /// The hash of a token.
    pub(super) token: Option<String>,
}

/// A line that cannot be read.
#[derive(Debug, thiserror::Error)]
#[error("line {line}: {why}")]
pub struct UsersError {
    line: usize,
    why: String,
}

impl User {
    /// Reads a list. On one line, as in a variable of the environment, `;` stands between them; a comment ends with the line.
    ///
    /// # Errors
    /// Which line is wrong, and why, without its token.
    pub fn read(list: &str) -> Result<Vec<Self>, UsersError> {
        let mut users: Vec<Self> = Vec::new();
        let lines = list.lines().enumerate();
        for (n, entry) in lines.flat_map(|(n, line)| without_comment(line).split(';').map(move |entry| (n, entry))) {
            let wrong = |why| UsersError { line: n + 1, why };
            let Some(user) = Self::of(entry).map_err(wrong)? else { continue };
            if users.iter().any(|known| known.name == user.name) {
                return Err(wrong(format!("user {} is listed twice", user.name)));
            }
            users.push(user);
        }
        Ok(users)
    }

    fn of(entry: &str) -> Result<Option<Self>, String> {
        let words: Vec<&str> = entry.split_whitespace().collect();
        let (name, rights, token) = match words[..] {
            [] => return Ok(None),
            [name, rights] => (name, rights, None),
            [name, rights, token] if name != ANYBODY => (name, rights, Some(token)),
            [ANYBODY, ..] => return Err("`*` takes no token: it matches users authenticated by a proxy".into()),
            _ => return Err("expected NAME RIGHTS [TOKEN]".into()),
        };
        let mut rights = rights.split(',').map(right).collect::<Result<Vec<_>, _>>()?;
        // nobody can do anything without it
        rights.push(Permission::View);
        let token = token.map(hashed).transpose()?;
        Ok(Some(Self { name: name.to_owned(), rights, token }))
    }

    pub(super) fn new(name: &str, rights: Vec<Permission>, token: &str) -> Self {
        Self { name: name.to_owned(), rights, token: Some(hash(token)) }
    }

    pub(super) fn has_token(&self) -> bool {
        self.token.is_some()
    }

    pub(super) fn has(&self, token: &str) -> bool {
        self.token.as_ref().is_some_and(|known| is_same(known, &hash(token)))
    }
}

/// A `#` within a word is part of it.
pub(super) fn without_comment(line: &str) -> &str {
    let begins =
        |at: &usize| line[..*at].chars().next_back().is_none_or(|before| before.is_whitespace() || before == ';');
    let comment = line.match_indices('#').map(|(at, _)| at).find(begins);
    &line[..comment.unwrap_or(line.len())]
}

fn right(name: &str) -> Result<Permission, String> {
    let known = Permission::ALL.into_iter().find(|right| right.as_str() == name);
    // a line without rights has its token in their place
    let name = if name.len() < MIN_TOKEN_LENGTH { name } else { "…" };
    known.ok_or_else(|| {
        format!("unknown right {name:?}; expected one of {}", Permission::ALL.map(Permission::as_str).join(", "))
    })
}

fn hashed(token: &str) -> Result<String, String> {
    match token.strip_prefix(HASHED) {
        // what a hash is made of that did not arrive
        Some(known) if known.eq_ignore_ascii_case(&hash("")) => Err("this is the hash of an empty token".into()),
        Some(hash) if hash.len() == 64 && hash.bytes().all(|byte| byte.is_ascii_hexdigit()) => {
            Ok(hash.to_ascii_lowercase())
        }
        Some(_) => Err("a SHA-256 hash must have 64 hexadecimal digits".into()),
        None if token.len() < MIN_TOKEN_LENGTH => {
            Err(format!("a token must have at least {MIN_TOKEN_LENGTH} characters"))
        }
        None => Ok(hash(token)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_known_plain_and_hashed() {
        let plain = User::read("ana act 0123456789abcdef").unwrap();
        let hashed = format!("ana act {HASHED}{}  # ana's", hash("0123456789abcdef").to_uppercase());
        assert!(User::read(&hashed).unwrap() == plain);
        assert!(plain[0].has("0123456789abcdef") && !plain[0].has("0123456789abcdeg") && !plain[0].has(""));
    }

    #[test]
    fn lines_end_with_the_line_or_a_semicolon() {
        let users =
            User::read("# who; eve act\n\nana act,payload; ben view  # or; eve act\r\n* view;# eve act").unwrap();
        assert_eq!(users.iter().map(|user| &*user.name).collect::<Vec<_>>(), ["ana", "ben", "*"]);
        assert_eq!(users[0].rights, [Permission::Act, Permission::ViewPayload, Permission::View]);
        assert!(users.iter().all(|user| !user.has_token()));
    }

    #[test]
    fn a_wrong_line_is_named_without_its_token() {
        for (list, says) in [
            ("ana", "line 1: expected NAME"),
            (
                "\nana acts 0123456789canary",
                "line 2: unknown right \"acts\"; expected one of view, payload, act, administer",
            ),
            ("ana 0123456789canary", "unknown right"),
            ("ana act canary", "16 characters"),
            ("ana act sha256:canary", "64 hexadecimal digits"),
            (&format!("ana act {HASHED}{}", hash("")), "an empty token"),
            ("ana act 0123456789canary x", "expected NAME"),
            ("* act 0123456789canary", "no token"),
            ("\nana view;ana act", "line 2: user ana is listed twice"),
        ] {
            let why = User::read(list).err().unwrap().to_string();
            assert!(why.contains(says) && !why.contains("canary"), "{list}: {why}");
        }
    }
}
