//! Who may ask, and what a browser may do with the answer.

use super::{Console, HEALTH, api, failed, login, proxy, visit::Visit};
use crate::access::{Access, Visitor, host::bare};
use axum::{
    body::{Body, to_bytes},
    extract::{ConnectInfo, Request, State},
    http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header},
    middleware::Next,
    response::{IntoResponse as _, Response},
};
use malote::inspect::Permission;
use serde::Deserialize;
use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
};

const HEADERS: [(HeaderName, &str); 5] = [
    (
        header::CONTENT_SECURITY_POLICY,
        "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; img-src 'self'; form-action 'self'; \
         base-uri 'none'; frame-ancestors 'none'",
    ),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    // with none at all, browsers would not say where a form comes from
    (header::REFERRER_POLICY, "same-origin"),
    (header::CACHE_CONTROL, "no-store"),
    (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
];

const WRONG_HOST: &str =
    "This host name is not allowed. Use localhost or 127.0.0.1, or add the name to `malote console --allowed-host`.";
const FOREIGN_FORM: &str = "This form was sent from another origin. Behind a reverse proxy, pass the Host header on \
                            unchanged, with its port (in nginx: proxy_set_header Host $http_host).";
const INVALID_FORM: &str = "This form has expired or is invalid. Reload the page and try again. Forms are only valid \
                            across restarts and replicas with a shared secret (--secret-file).";

/// The longest form, in bytes.
const MAX_FORM_BYTES: usize = 256 << 10;

/// Before anything else; see [`Access::answers_to`]. Probes are exempt, because they send an IP address as the host.
pub(super) async fn check_host(State(console): State<Arc<Console>>, request: Request, next: Next) -> Response {
    let host = bare(host(request.headers()));
    let is_probe = console.base_path.strip(request.uri().path()) == HEALTH;
    let mut response = match is_probe || is_loopback(host) || console.access.answers_to(host) {
        true => next.run(request).await,
        false if request.uri().path().contains(api::ROOT) => {
            api::Problem::new(StatusCode::FORBIDDEN, WRONG_HOST).into_response()
        }
        false => failed(StatusCode::FORBIDDEN, WRONG_HOST),
    };
    let headers = HEADERS.map(|(name, value)| (name, HeaderValue::from_static(value)));
    response.headers_mut().extend(headers);
    response
}

/// Lets those through to a page who have the right that it needs, and forms that come from these pages.
pub(super) async fn admit(
    State((console, needs)): State<(Arc<Console>, Option<Permission>)>,
    request: Request,
    next: Next,
) -> Response {
    let from = request.extensions().get().map(|ConnectInfo::<SocketAddr>(from)| from.ip());
    let session = login::session(&console.access, request.headers());
    let visitor = console.access.visitor(request.headers(), from, session.as_deref());
    // anonymous access is meant for this machine only
    if needs.is_some()
        && visitor.name.is_none()
        && console.access.is_open()
        && let Some(sign) = proxy::sign(request.version(), request.headers())
    {
        let why = format!(
            "This request seems to come through a reverse proxy: {sign}. Anonymous access is for direct local \
             connections only. Start the console with --users to use it behind a proxy."
        );
        return failed(StatusCode::FORBIDDEN, &why);
    }
    if needs.is_some_and(|right| !visitor.may(right)) {
        let visit = Visit { console, visitor };
        return match (&visit.visitor.name, needs) {
            (Some(_), Some(needs)) => visit.denied(needs),
            _ => login::required(&visit, &request),
        };
    }
    let mut request = match check_csrf(&console.access, &visitor, request).await {
        Ok(request) => request,
        Err(why) => return failed(StatusCode::FORBIDDEN, why),
    };
    request.extensions_mut().insert(visitor);
    next.run(request).await
}

/// What every form brings along.
#[derive(Deserialize)]
struct CsrfField {
    form: String,
}

/// The request, unless it would change something and was not sent by a form of these pages.
async fn check_csrf(access: &Access, visitor: &Visitor, request: Request) -> Result<Request, &'static str> {
    if matches!(*request.method(), Method::GET | Method::HEAD) {
        return Ok(request);
    }
    let (parts, body) = request.into_parts();
    let body = to_bytes(body, MAX_FORM_BYTES).await.map_err(|_| "The form is too large or incomplete.")?;
    if is_foreign(&parts.headers) {
        return Err(FOREIGN_FORM);
    }
    match serde_urlencoded::from_bytes(&body) {
        Ok(CsrfField { form }) if access.is_form_token(visitor, &form) => {
            Ok(Request::from_parts(parts, Body::from(body)))
        }
        _ => Err(INVALID_FORM),
    }
}

/// Whether a browser says that another site has sent it. What is no browser says nothing.
pub(super) fn is_foreign(headers: &HeaderMap) -> bool {
    let text = |name: &str| headers.get(name).map(|value| value.to_str().unwrap_or("unreadable"));
    match (text("sec-fetch-site"), text("origin")) {
        (Some(site), _) => !matches!(site, "same-origin" | "none"),
        (None, Some(origin)) => {
            origin.split_once("://").is_none_or(|(_, site)| !site.eq_ignore_ascii_case(host(headers)))
        }
        (None, None) => false,
    }
}

/// What the client has called this server.
pub(super) fn host(headers: &HeaderMap) -> &str {
    headers.get(header::HOST).and_then(|host| host.to_str().ok()).unwrap_or_default()
}

/// Whether a host is this machine, and nobody else can come by its name.
fn is_loopback(host: &str) -> bool {
    host.eq_ignore_ascii_case("localhost") || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_this_machine_is_loopback() {
        for address in ["localhost", "LocalHost:8070", "127.0.0.1:1", "127.9.9.9", "[::1]:8070", "[::1]", "::1"] {
            assert!(is_loopback(bare(address)), "{address}");
        }
        for address in
            ["", "0.0.0.0:8070", "[::]:8070", "10.0.0.1", "localhost.example.org:8070", "127.0.0.1.nip.io", "x"]
        {
            assert!(!is_loopback(bare(address)), "{address}");
        }
    }

    #[test]
    fn a_browser_says_where_a_form_comes_from() {
        for (site, origin, foreign) in [
            (Some("same-origin"), None, false),
            (Some("none"), None, false),
            (Some("same-site"), Some("http://console:8070"), true),
            (Some("cross-site"), None, true),
            (None, Some("http://console:8070"), false),
            (None, Some("https://Console:8070"), false),
            (None, Some("http://console:8080"), true),
            (None, Some("http://evil.example"), true),
            (None, Some("null"), true),
            (None, None, false),
        ] {
            let given = [("host", Some("console:8070")), ("sec-fetch-site", site), ("origin", origin)];
            let given = given.into_iter().filter_map(|(name, value)| Some((name, value?)));
            let headers = given.map(|(name, value)| (HeaderName::from_static(name), HeaderValue::from_static(value)));
            assert_eq!(is_foreign(&headers.collect()), foreign, "{site:?} {origin:?}");
        }
    }
}
