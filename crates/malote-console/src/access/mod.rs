//! Who may use the pages, and for what.
//!
//! ```text
//!   a session's cookie, a proxy's header, or a bearer token ─▶ name ─▶ its line in the list ─▶ Visitor: may(Permission)
//! ```
//!
//! As long as nobody is listed, everybody on this machine may look and nobody may act.

pub(crate) mod host;
mod seal;
#[doc(hidden)]
pub mod tokens;
mod users;

pub use seal::Secret;
pub(crate) use seal::secret as random_secret;
pub use users::{User, UsersError};

use axum::http::{HeaderMap, HeaderName};
use chrono::TimeDelta;
use ipnet::IpNet;
use malote::{
    Clock as _, SystemClock,
    inspect::{AuditInfo, Permission},
};
use seal::Signer;
use serde::{Deserialize, Serialize};
use std::{
    net::IpAddr,
    sync::{Arc, Mutex, PoisonError},
};

/// How long somebody stays logged in.
pub(crate) const SESSION: TimeDelta = TimeDelta::hours(12);

/// Who may use the pages.
pub struct Access {
    open: bool,
    users: Mutex<Users>,
    proxies: Option<Proxies>,
    hosts: Vec<String>,
    signer: Signer,
}

/// Returns the users if their source has changed, or why it cannot be read.
#[doc(hidden)]
pub type Reload = Box<dyn FnMut() -> Option<Result<Vec<User>, String>> + Send>;

struct Users {
    list: Arc<[User]>,
    reload: Option<Reload>,
    is_outdated: bool,
}

/// Reverse proxies that authenticate users.
pub struct Proxies {
    /// The header with the name.
    pub header: HeaderName,
    /// Their networks. From anywhere else the header is ignored.
    pub from: Vec<IpNet>,
}

/// The content of the session cookie.
#[derive(Serialize, Deserialize)]
struct Session {
    until: i64,
    seal: String,
    name: String,
}

/// Who makes a request.
#[derive(Clone, Debug, Default)]
pub struct Visitor {
    /// None for an anonymous visitor.
    pub name: Option<String>,
    rights: Vec<Permission>,
}

impl Access {
    /// Everybody may look, and nobody may act. The pages answer this machine only.
    pub fn open() -> Self {
        Self { open: true, ..Self::listed(Vec::new(), None) }
    }

    /// Only those who are listed may do anything.
    pub fn listed(users: Vec<User>, proxies: Option<Proxies>) -> Self {
        let users = Mutex::new(Users { list: users.into(), reload: None, is_outdated: false });
        Self { open: false, users, proxies, hosts: Vec::new(), signer: Signer::new() }
    }

    /// Everybody may look, and whoever has the token that is returned may also act, under this name.
    pub fn inviting(name: &str) -> (Self, String) {
        let token = seal::secret();
        (Self::inviting_with(name, &token), token)
    }

    /// The same with a given token.
    #[doc(hidden)]
    pub fn inviting_with(name: &str, token: &str) -> Self {
        let rights = vec![Permission::View, Permission::ViewPayload, Permission::Act];
        Self { open: true, ..Self::listed(vec![User::new(name, rights, token)], None) }
    }

    /// Accepts only requests whose `Host` is one of these names, on any port, or a loopback name.
    #[must_use]
    pub fn at_hosts(self, hosts: Vec<String>) -> Self {
        Self { hosts: hosts.iter().map(|host| host::bare(host).to_owned()).collect(), ..self }
    }

    /// Signs sessions and forms with this secret, so that they are valid at every replica and after a restart.
    #[must_use]
    pub fn with_secret(self, secret: Secret) -> Self {
        Self { signer: Signer::shared(secret), ..self }
    }

    /// Checks for changed users before each authentication.
    #[doc(hidden)]
    #[must_use]
    pub fn with_reload(self, reload: Option<Reload>) -> Self {
        Self { users: Mutex::new(Users { list: self.users(), reload, is_outdated: false }), ..self }
    }

    fn users(&self) -> Arc<[User]> {
        self.users.lock().unwrap_or_else(PoisonError::into_inner).list.clone()
    }

    fn reload(&self) {
        let mut users = self.users.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(changed) = users.reload.as_mut().and_then(|reload| reload()) {
            users.is_outdated = changed.is_err();
            if let Ok(list) = changed {
                users.list = list.into();
            }
        }
    }

    /// Whether the last reload failed, so that a removed user may still be listed.
    pub(crate) fn is_outdated(&self) -> bool {
        self.users.lock().unwrap_or_else(PoisonError::into_inner).is_outdated
    }

    /// The owner of a bearer token.
    pub(crate) fn bearer(&self, token: &str) -> Option<Visitor> {
        self.reload();
        self.holder(token).map(|user| Visitor { name: Some(user.name), rights: user.rights })
    }

    /// The same text at all replicas that share a secret.
    pub(crate) fn secret_id(&self) -> Option<&str> {
        self.signer.id.as_deref()
    }

    /// The key for the index's hashes, if the secret outlives the process.
    pub(crate) fn index_key(&self) -> Option<String> {
        self.signer.id.is_some().then(|| self.signer.sign("index", ""))
    }

    /// Whether a `Host` is accepted. This stops DNS rebinding: such requests carry the other site's name.
    pub(crate) fn answers_to(&self, host: &str) -> bool {
        match self.hosts.is_empty() {
            true => !self.open,
            false => self.hosts.iter().any(|known| known.eq_ignore_ascii_case(host)),
        }
    }

    /// Whether everybody may look.
    pub fn is_open(&self) -> bool {
        self.open
    }

    /// Whether anybody can log in.
    pub(crate) fn has_tokens(&self) -> bool {
        self.users().iter().any(User::has_token)
    }

    /// Who makes a request: by a proxy's word, or by the session that a login began.
    pub(crate) fn visitor(&self, headers: &HeaderMap, from: Option<IpAddr>, session: Option<&str>) -> Visitor {
        self.reload();
        let proxied = self.proxied(headers, from);
        let name = proxied.or_else(|| session.and_then(|session| self.name_in(session)));
        let user = name.as_deref().and_then(|name| self.user(name));
        let mut rights = user.as_ref().map(|user| user.rights.clone()).unwrap_or_default();
        if self.open && !rights.contains(&Permission::View) {
            rights.push(Permission::View);
        }
        Visitor { name: name.filter(|_| user.is_some()), rights }
    }

    /// The line of a name; that of `*` stands for whom a proxy knows and nobody has listed.
    fn user(&self, name: &str) -> Option<User> {
        let of = |name: &str| self.users().iter().find(|user| user.name == name).cloned();
        of(name).or_else(|| of(users::ANYBODY))
    }

    fn proxied(&self, headers: &HeaderMap, from: Option<IpAddr>) -> Option<String> {
        let (proxies, from) = (self.proxies.as_ref()?, from?.to_canonical());
        let mut names = headers.get_all(&proxies.header).iter();
        // a second one may be what the client itself has sent
        let (name, None) = (str::from_utf8(names.next()?.as_bytes()).ok()?.trim(), names.next()) else { return None };
        let is_proxy = proxies.from.iter().any(|net| net.contains(&from));
        (is_proxy && !name.is_empty() && name != users::ANYBODY).then(|| name.to_owned())
    }

    /// Whose token it is.
    pub(crate) fn owner(&self, token: &str) -> Option<String> {
        self.holder(token).map(|user| user.name)
    }

    fn holder(&self, token: &str) -> Option<User> {
        self.users().iter().rfind(|user| user.has(token.trim())).cloned()
    }

    /// A session for whoever has this token, as a cookie keeps it.
    pub(crate) fn session(&self, token: &str) -> Option<String> {
        let name = self.owner(token)?;
        let until = (SystemClock.now() + SESSION).timestamp();
        let seal = self.signer.sign("session", &self.session_text(until, &name)?);
        serde_urlencoded::to_string(Session { until, seal, name }).ok()
    }

    fn name_in(&self, session: &str) -> Option<String> {
        let Session { until, seal, name } = serde_urlencoded::from_str(session).ok()?;
        let is_ours = self.signer.verify("session", &self.session_text(until, &name)?, &seal);
        (is_ours && until > SystemClock.now().timestamp()).then_some(name)
    }

    /// Includes the hash of the user's token, so that replacing or removing the token ends the session.
    fn session_text(&self, until: i64, name: &str) -> Option<String> {
        let token = self.users().iter().find(|user| user.name == name)?.token.clone()?;
        Some(format!("{until} {token} {name}"))
    }

    /// Identifies a difference in a URL. The fingerprint itself would let a reader test guesses of hidden values.
    pub(crate) fn difference_token(&self, fingerprint: uuid::Uuid) -> String {
        self.signer.sign("difference", &fingerprint.to_string())
    }

    /// The CSRF token of a visitor's forms.
    pub(crate) fn form_token(&self, visitor: &Visitor) -> String {
        self.signer.sign("form", visitor.name.as_deref().unwrap_or_default())
    }

    pub(crate) fn is_form_token(&self, visitor: &Visitor, token: &str) -> bool {
        self.signer.verify("form", visitor.name.as_deref().unwrap_or_default(), token)
    }
}

impl Visitor {
    /// Whether they may do what needs this right.
    pub fn may(&self, right: Permission) -> bool {
        self.rights.contains(&right)
    }

    /// An act under their name; none where they may not do it. Nothing in the pages makes one otherwise.
    pub(crate) fn act(&self, needs: Permission, reason: &str) -> Option<AuditInfo> {
        let actor = self.name.clone().filter(|_| self.may(needs))?;
        Some(AuditInfo { actor, reason: reason.trim().to_owned() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use axum::http::HeaderValue;

    const TOKEN: &str = "a-token-of-enough-letters";

    fn access() -> Access {
        let users = User::read(&format!("ana act {TOKEN}\nben payload")).unwrap();
        let header = HeaderName::from_static("x-forwarded-user");
        Access::listed(users, Some(Proxies { header, from: vec!["10.0.0.0/8".parse().unwrap()] }))
    }

    fn named(names: &[&'static str]) -> HeaderMap {
        names.iter().map(|name| ("x-forwarded-user".parse().unwrap(), HeaderValue::from_static(name))).collect()
    }

    #[test]
    fn a_session_is_believed_as_it_was_given() {
        let access = access();
        let session = access.session(TOKEN).unwrap();
        let visitor = |session: &str| access.visitor(&HeaderMap::new(), None, Some(session));
        assert_eq!(visitor(&session).name.as_deref(), Some("ana"));
        assert!(visitor(&session).may(Permission::Act) && !visitor(&session).may(Permission::ViewPayload));
        let (later, other) = (session.replace("until=", "until=9"), session.replace("ana", "ben"));
        for forged in [later.as_str(), &other, &session[..session.len() - 1], "", "until=99999999999&seal=&name=ana"] {
            assert!(visitor(forged).name.is_none() && !visitor(forged).may(Permission::View), "{forged}");
        }
        // another process has another key
        assert!(super::tests::access().visitor(&HeaderMap::new(), None, Some(&session)).name.is_none());
        assert!(access.session("a-token-of-enough-letterz").is_none() && access.session("").is_none());
    }

    #[test]
    fn a_session_ends() {
        let access = access();
        for (seconds, is_valid) in [(3600, true), (-1, false)] {
            let until = SystemClock.now().timestamp() + seconds;
            let seal = access.signer.sign("session", &access.session_text(until, "ana").unwrap());
            assert_eq!(access.name_in(&format!("until={until}&seal={seal}&name=ana")).is_some(), is_valid);
        }
    }

    #[test]
    fn a_session_is_valid_wherever_the_secret_and_the_token_are_the_same() {
        let (secret, ana) = ("s".repeat(32), format!("ana act {TOKEN}"));
        let replica = |secret: &str, users: &str| {
            Access::listed(User::read(users).unwrap(), None).with_secret(secret.parse().unwrap())
        };
        let session = replica(&secret, &ana).session(TOKEN).unwrap();
        assert!(replica(&format!("{secret}\r\n"), &ana).name_in(&session).is_some());
        assert!(replica(&"t".repeat(32), &ana).name_in(&session).is_none());
        for users in ["ana act another-token-of-ana", "ana act", "* act"] {
            assert!(replica(&secret, users).name_in(&session).is_none(), "{users}");
        }
    }

    #[test]
    fn only_a_proxy_says_who_somebody_is() {
        let access = access();
        let ask = |names: &[&'static str], from: &str| access.visitor(&named(names), from.parse().ok(), None).name;
        assert_eq!(ask(&["ben"], "10.1.2.3").as_deref(), Some("ben"));
        assert_eq!(ask(&["ben"], "::ffff:10.1.2.3").as_deref(), Some("ben"));
        for (names, from) in [
            (&["ben"][..], "11.1.2.3"),
            (&["ben"], "127.0.0.1"),
            (&["ben"], ""),
            (&["ben", "ana"], "10.1.2.3"),
            (&["carl"], "10.1.2.3"),
            (&["*"], "10.1.2.3"),
            (&[""], "10.1.2.3"),
            (&[], "10.1.2.3"),
        ] {
            assert_eq!(ask(names, from), None, "{names:?} from {from}");
        }
    }

    #[test]
    fn whoever_is_not_listed_has_the_line_of_anybody() {
        let access = access().with_reload(Some(Box::new(|| User::read("ana act; * view").ok().map(Ok))));
        let visitor = access.visitor(&named(&["carl"]), "10.1.2.3".parse().ok(), None);
        assert_eq!(visitor.name.as_deref(), Some("carl"));
        assert!(
            visitor.may(Permission::View)
                && !visitor.may(Permission::Act)
                && visitor.act(Permission::Act, "why").is_none()
        );
    }

    #[test]
    fn without_a_list_everybody_looks_and_who_is_invited_acts() {
        let (access, token) = Access::inviting("José; a=b");
        let anybody = access.visitor(&HeaderMap::new(), None, None);
        assert!(
            anybody.may(Permission::View)
                && [Permission::Act, Permission::ViewPayload].iter().all(|right| !anybody.may(*right))
        );
        let session = access.session(&token).unwrap();
        assert!(session.bytes().all(|byte| byte.is_ascii_graphic() && byte != b';'), "a cookie can hold it: {session}");
        let act = access.visitor(&HeaderMap::new(), None, Some(&session)).act(Permission::Act, " why ").unwrap();
        assert_eq!((&*act.actor, &*act.reason), ("José; a=b", "why"));
    }

    #[test]
    fn each_has_forms_of_their_own() {
        let access = access();
        let visitor = |name: &str| Visitor { name: Some(name.into()), ..Visitor::default() };
        let token = access.form_token(&visitor("ana"));
        assert!(access.is_form_token(&visitor("ana"), &token));
        assert!(!access.is_form_token(&visitor("ben"), &token) && !access.is_form_token(&Visitor::default(), &token));
        assert!(!access.is_form_token(&visitor("ana"), ""));
    }
}
