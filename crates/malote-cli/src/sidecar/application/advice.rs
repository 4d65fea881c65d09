//! The likely fixes for a response that every request gets.

use reqwest::{
    StatusCode,
    header::{HeaderMap, LOCATION},
};

pub fn refusal(status: StatusCode) -> Option<&'static str> {
    match status.as_u16() {
        400 => Some("check that the application allows the host name in --to, or add --header 'Host: NAME'"),
        401 | 403 => Some("check --secrets, and that the endpoint needs no login or CSRF token"),
        404 | 405 => Some("check the path in --to, and that it accepts POST"),
        415 => Some(
            "make the application accept application/cloudevents+json, or add --header 'Content-Type: application/json'",
        ),
        _ => None,
    }
}

/// Names the target without its query and user, which may hold secrets.
pub fn redirect(headers: &HeaderMap) -> String {
    let location = headers.get(LOCATION).and_then(|location| location.to_str().ok()?.split(['?', '#']).next());
    let https = match location.is_some_and(|location| location.starts_with("https:")) {
        true => ". If the application expects a TLS proxy, add --header 'X-Forwarded-Proto: https'",
        false => "",
    };
    let location = location.filter(|location| !location.contains('@')).map(|location| format!(" to {location:.200}"));
    format!(
        "{}; redirects are not followed; check --to, and that it needs no login{https}",
        location.unwrap_or_default()
    )
}
