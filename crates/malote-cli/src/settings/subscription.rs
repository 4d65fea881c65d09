//! The syntax of `--type` and `--command`: `TYPE[,TYPE…][=TOPIC]`, where a type may be a pattern.

use malote::EventType;
use malote_core::{internal::pattern::is_pattern, wire::verbatim::is_topic};

/// Reads one value. A type without a topic has the next topic of the list, or else its own name.
pub fn parse(text: &str) -> Result<Vec<EventType>, String> {
    // .NET type names contain commas and `=`: "Shop.Placed, Shop, Version=1.0.0.0"
    let whole =
        single(text, None).ok().filter(|whole| whole.name.contains(',') && whole.name.contains(char::is_uppercase));
    if whole.as_ref().is_some_and(|whole| is_dotnet_name(&whole.name)) {
        return Ok(Vec::from_iter(whole));
    }
    let (mut types, mut topic) = (Vec::new(), None);
    for item in text.rsplit(',') {
        topic = item.rsplit_once('=').map(|(_, topic)| topic).or(topic);
        types.push(single(item, topic)?);
    }
    types.reverse();
    // "Placed, Contracts" may be either
    types.extend(whole.filter(|whole| !whole.name.contains(['=', '*'])));
    Ok(types)
}

fn is_dotnet_name(name: &str) -> bool {
    let is_in_assembly = |(class, assembly): (&str, &str)| class.starts_with(&format!("{}.", assembly.trim()));
    name.contains('[') || name.contains("Version=") || name.split_once(',').is_some_and(is_in_assembly)
}

fn single(text: &str, topic: Option<&str>) -> Result<EventType, String> {
    let (name, topic) = text.rsplit_once('=').unwrap_or((text, topic.unwrap_or(text)));
    let event = EventType { name: name.trim().into(), topic: topic.trim().into() };
    check(&event).map(|()| event).map_err(|why| format!("{why}; expected TYPE or TYPE=TOPIC"))
}

/// Fails if no event could ever match.
pub fn check(EventType { name, topic }: &EventType) -> Result<(), String> {
    if name.trim().is_empty() {
        Err("a type is empty".into())
    } else if is_pattern(name) && name == topic {
        Err(format!("the pattern {name:?} needs a topic"))
    } else if !is_topic(topic) {
        Err(format!("{topic:?} is not a topic, which has only letters, digits, '.', '_' and '-'"))
    } else {
        Ok(())
    }
}

/// Returns the fix if a name has another system's syntax for patterns or lists. It is valid, and matches only itself.
pub fn foreign_syntax(name: &str) -> Option<&'static str> {
    let has_wildcard = name.split(['.', '/', ':']).any(|part| ["#", "+", ">", "%"].contains(&part));
    let is_url = name.contains("://");
    if has_wildcard || (!is_url && name.contains(['{', '?', '|', '^', '(', '\\'])) {
        return Some("the only wildcard is `*`");
    }
    let is_list = name.contains([',', ';', '=']) && !is_url && !name.contains(char::is_uppercase);
    is_list.then_some("write several types as type = [\"a\", \"b\"], and the topic as `topic`")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Option<String> {
        Some(Vec::from_iter(parse(text).ok()?.iter().map(|it| format!("{}@{}", it.name, it.topic))).join(" | "))
    }

    #[test]
    fn lists_patterns_and_dotnet_names_are_told_apart() {
        for (text, expected) in [
            ("a,b", "a@a | b@b"),
            ("a, b.* = t", "a@t | b.*@t"),
            ("a=s,b,c=t,d", "a@s | b@t | c@t | d@d"),
            ("Shop.Placed, Shop, Version=1.0=t", "Shop.Placed, Shop, Version=1.0@t"),
            ("Shop.Placed, Shop=t", "Shop.Placed, Shop@t"),
            ("Placed, Paid=t", "Placed@t | Paid@t | Placed, Paid@t"),
        ] {
            assert_eq!(read(text).as_deref(), Some(expected));
        }
        for text in ["", "a,", "=t", "a.*", "a=t*", "a b"] {
            assert_eq!(read(text), None, "{text}");
        }
    }

    #[test]
    fn a_list_is_read_back_or_refused() {
        let mut random = fastrand::Rng::with_seed(37);
        for count in (1..4).cycle().take(5000) {
            let mut word = || {
                String::from_iter(
                    (0..random.usize(..4)).filter_map(|_| random.choice(['a', 'a', 'b', '.', '*', ' ', 'é'])),
                )
            };
            let (topic, names) = (word(), Vec::from_iter((0..count).map(|_| word())));
            let is_valid = names.iter().all(|name| !name.trim().is_empty()) && is_topic(topic.trim());
            let expected = Vec::from_iter(names.iter().map(|name| format!("{}@{}", name.trim(), topic.trim())));
            assert_eq!(read(&format!("{}={topic}", names.join(","))), is_valid.then(|| expected.join(" | ")));
        }
    }
}
