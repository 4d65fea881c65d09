//! Masks: the fields of payloads that are hidden, or that the index makes searchable.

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
    pub(crate) fn hide(&self, value: &mut Value) {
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
    pub(crate) fn masked(&self, payload: &str) -> String {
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
