//! Edits the text of a users file. Comments and other users stay as they are.

use super::{
    User,
    seal::{hash, secret},
    users::{HASHED, without_comment},
};
use malote::inspect::Permission;
use serde::Serialize;

/// Lets secret scanners recognize a token.
const PREFIX: &str = "malote_";

/// A user who has a token.
#[derive(Debug, PartialEq, Eq, Serialize)]
pub struct Holder {
    pub name: String,
    pub rights: Vec<&'static str>,
}

/// Lists the users who have a token.
pub fn list(text: &str) -> Result<Vec<Holder>, String> {
    let holders = read(text)?.into_iter().filter(User::has_token).map(|user| {
        let rights = Permission::ALL.into_iter().filter(|right| user.rights.contains(right));
        Holder { rights: rights.map(Permission::as_str).collect(), name: user.name }
    });
    Ok(holders.collect())
}

/// Adds a user. Returns the new text, which has only the token's hash, and the token.
pub fn create(text: &str, name: &str, rights: &[Permission]) -> Result<(String, String), String> {
    if name.is_empty() || !name.chars().all(|c| c.is_alphanumeric() || "-_.@".contains(c)) {
        return Err("a name may only contain letters, digits and - _ . @".into());
    }
    if read(text)?.iter().any(|user| user.name == name) {
        return Err(format!("user {name} already exists; choose another name"));
    }
    let token = format!("{PREFIX}{}", secret());
    let rights = Vec::from_iter(rights.iter().map(|right| right.as_str())).join(",");
    let separator = if text.is_empty() || text.ends_with('\n') { "" } else { "\n" };
    Ok((format!("{text}{separator}{name} {rights} {HASHED}{}\n", hash(&token)), token))
}

/// Removes a user who has a token. Returns `None` if there is none of this name.
pub fn revoke(text: &str, name: &str) -> Result<Option<String>, String> {
    let is_listed = list(text)?.iter().any(|holder| holder.name == name);
    Ok(is_listed.then(|| text.split_inclusive('\n').map(|line| without_user(line, name)).collect()))
}

fn without_user(line: &str, name: &str) -> String {
    let (entries, rest) = line.split_at(without_comment(line).trim_end().len());
    let (removed, kept): (Vec<_>, Vec<_>) =
        entries.split(';').partition(|entry| entry.split_whitespace().next() == Some(name));
    if kept.is_empty() && !removed.is_empty() { String::new() } else { kept.join(";") + rest }
}

fn read(text: &str) -> Result<Vec<User>, String> {
    User::read(text).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edit_changes_one_user_in_any_layout() {
        let separators = ["\n", "\r\n", ";", " ; ", ";# ana act\n", " # x; ana act\n\n", ";;\n"];
        let count = separators.len();
        for n in 0..count.pow(3) {
            let [a, b, c] = [1, count, count * count].map(|place| separators[n / place % count]);
            let text =
                format!("ana act 0123456789abcde#{a}an view 0123456789abcdef{b}* view{c}ben act fedcba9876543210");
            let (text, token) = create(&text, "bot", &[Permission::Act]).unwrap();
            let users = read(&text).unwrap();
            assert!(users.len() == 5 && users[4].has(&token) && !text.contains(&token), "{text}");
            for name in ["ana", "an", "ben", "bot"] {
                let left = read(&revoke(&text, name).unwrap().unwrap()).unwrap();
                assert!(left.iter().eq(users.iter().filter(|user| user.name != name)), "{name} in {text}");
            }
            assert_eq!(revoke(&text, "*"), Ok(None));
        }
    }

    #[test]
    fn a_name_must_be_one_new_word() {
        for name in ["", "*", "a b", "a;b", "#a", "a\nb", "ana"] {
            assert!(create("ana view", name, &[Permission::View]).is_err(), "{name:?}");
        }
    }
}
