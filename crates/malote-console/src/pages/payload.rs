//! What the events of a flow say, without what nobody is to see.

use super::{
    flow, flows,
    layout::{back, link, time},
    sanitize,
    visit::Visit,
};
use crate::{
    facts::{Facts, FlowLookup, read_payloads},
    text::plain,
};
use axum::{extract::Query, http::StatusCode, response::Response};
use malote::inspect::{Inspect, RecordText};
use maud::{Markup, html};
use serde_json::Value;

/// Fields whose values are not shown, by the end of their path.
pub struct Masks(Vec<Vec<String>>);

/// What stands for a value.
const HIDDEN: &str = "•••";

/// Secrets, and what identifies a card, an account or a person.
const DEFAULT_MASKS: &str = "password,passwd,secret,client_secret,token,access_token,refresh_token,api_key,private_key,\
                     authorization,cookie,pin,cvv,cvc,card,credit_card,card_number,pan,iban,account_number,ssn,tax_id,cpf,\
                     email,phone,birthday,date_of_birth";

impl Default for Masks {
    fn default() -> Self {
        Self::read(DEFAULT_MASKS)
    }
}

impl Masks {
    /// Reads paths with commas between them: `card` stands for every field of this name, `customer.name` for each that lies
    /// in a `customer`. Lists count for nothing, and `card_number` stands for `cardNumber`, too.
    pub fn read(paths: &str) -> Self {
        let paths = paths.split(',').map(str::trim).filter(|path| !path.is_empty());
        Self(paths.map(|path| path.split('.').map(normalized).collect()).collect())
    }

    /// Puts something else in place of what is hidden.
    pub(super) fn hide(&self, value: &mut Value) {
        self.visit(value, &mut Vec::new(), &mut |value| *value = HIDDEN.into());
    }

    /// Calls `on_match` for each field that has one of the paths.
    pub(crate) fn visit(&self, value: &mut Value, path: &mut Vec<String>, on_match: &mut dyn FnMut(&mut Value)) {
        match value {
            Value::Array(values) => values.iter_mut().for_each(|value| self.visit(value, path, on_match)),
            Value::Object(fields) => {
                for (name, value) in fields {
                    path.push(normalized(name));
                    match self.0.iter().any(|mask| path.ends_with(mask)) {
                        true => on_match(value),
                        false => self.visit(value, path, on_match),
                    }
                    path.pop();
                }
            }
            // some services send JSON within a text
            Value::String(text) => {
                if let Some(mut value) = with_fields(text) {
                    self.visit(&mut value, path, on_match);
                    *text = value.to_string();
                }
            }
            _ => {}
        }
    }

    /// A payload for people. What has no fields has no paths, so that it stays hidden.
    pub(super) fn masked(&self, payload: &str) -> String {
        let Some(mut value) = with_fields(payload) else {
            return format!(
                "Hidden: {} bytes that are not a JSON object or array. To see them: malote show ID --payload",
                payload.len()
            );
        };
        self.hide(&mut value);
        serde_json::to_string_pretty(&value).unwrap_or_default()
    }
}

/// A name as it is compared: languages write the same one in their own ways.
fn normalized(name: &str) -> String {
    name.replace(['_', '-'], "").to_lowercase()
}

fn with_fields(text: &str) -> Option<Value> {
    serde_json::from_str(text).ok().filter(|value: &Value| value.is_object() || value.is_array())
}

pub(super) async fn page(visit: Visit, Query(wanted): Query<flow::Params>) -> Response {
    let mut facts = match flow::ask(&visit.console, &wanted.id).await {
        Ok((FlowLookup::One(facts), _)) => facts,
        Ok((FlowLookup::Unknown { silent }, _)) if !silent.is_empty() => {
            return visit.page("/flows", "Search incomplete", "", &flows::nothing(&wanted.id, &silent, None));
        }
        Ok(_) => return visit.failed(StatusCode::NOT_FOUND, "No flow has this ID."),
        Err(why) => return visit.failed(StatusCode::SERVICE_UNAVAILABLE, &why),
    };
    read_payloads(&mut facts, &visit.console.services).await;
    read_letters(&visit, &mut facts).await;
    let title = format!("Payloads of {}", plain(&facts.name));
    let is_read = |name: &str| facts.services.iter().any(|service| service.name == name && service.silent.is_none());
    let body = html! {
        h1 { (title) }
        p { (back(&link(&facts.name), "Back to the flow")) }
        @for event in &facts.events {
            section.panel {
                h2 { (sanitize(&event.source)) ": " (plain(&event.kind)) }
                p.facts { (time(event.at)) " · " span.id { (event.id) } }
                @match &event.payload {
                    Some(payload) => { (printed(&visit.console.masks.masked(payload))) }
                    None if !is_read(&event.source) => { p.empty { "Unknown: the service's database could not be read." } }
                    None => { p.empty { "The service no longer has this payload." } }
                }
            }
        }
    };
    visit.page("/flows", &title, "", &body)
}

/// Line by line: `sanitize` would write line ends out.
pub(super) fn printed(text: &str) -> Markup {
    html! { pre tabindex="0" { code { @for line in text.lines() { (sanitize(line)) "\n" } } } }
}

/// Dead letters keep what the outbox has forgotten.
pub(super) async fn read_letters(visit: &Visit, facts: &mut Facts) {
    for service in &facts.services {
        let Some(of) = visit.console.services.iter().find(|of| of.name == service.name) else { continue };
        let Ok(store) = of.store().await else { continue };
        for row in &service.dead {
            let event = facts.events.iter_mut().find(|event| row.what.starts_with(&event.id.to_string()));
            if let Some(event) = event.filter(|event| event.payload.is_none()) {
                event.payload = letter(store, row.id).await;
            }
        }
    }
}

async fn letter(store: &dyn Inspect, id: i64) -> Option<String> {
    RecordText::of(&store.dead_letter(id).await.ok()??.1.record).payload
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn fields_are_hidden_by_the_end_of_their_path() {
        let payload = json!({
            "amount": 12, "Card": {"number": "canary"}, "name": "shop",
            "customer": {"name": "canary", "city": "Porto"}, "items": [{"token": ["canary"]}, {"sku": "book"}],
        });
        let shown = Masks::read("card, customer.name,token,").masked(&payload.to_string());
        assert!(!shown.contains("canary"), "{shown}");
        for stays in ["12", "\"shop\"", "Porto", "book", "\"Card\""] {
            assert!(shown.contains(stays), "{stays}: {shown}");
        }
    }

    #[test]
    fn the_usual_secrets_are_hidden_however_they_are_written() {
        for payload in [
            json!({"payer": {"email": "canary"}}),
            json!({"cardNumber": "canary", "Card-Number": "canary"}),
            json!({"accessToken": "canary", "client_secret": "canary"}),
            json!({"event": json!({"payer": {"iban": "canary"}}).to_string()}),
            json!([json!([{"pin": "canary"}]).to_string()]),
        ] {
            let shown = Masks::default().masked(&payload.to_string());
            assert!(!shown.contains("canary") && shown.contains(HIDDEN), "{shown}");
        }
    }

    #[test]
    fn what_has_no_paths_is_hidden() {
        for payload in ["card=canary", "\"canary\"", ""] {
            assert!(!Masks::default().masked(payload).contains("canary"), "{payload}");
        }
    }
}
