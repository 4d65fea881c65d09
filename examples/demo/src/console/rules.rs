//! Reads the examples' rules for the embedded console. It knows only the settings that they use.

use malote::sqlite::{RuleSource, Sqlite};
use malote_console::reconcile::{Rule, Side};
use serde::Deserialize;
use std::{collections::BTreeMap, sync::Arc};
use support::settings::Common;

#[derive(Deserialize)]
struct File {
    reconcile: BTreeMap<String, RuleSettings>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RuleSettings {
    via: Vec<String>,
    left: SideSettings,
    right: SideSettings,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SideSettings {
    service: String,
    query: String,
    time: Option<String>,
}

pub fn all(settings: &Common) -> Vec<Rule> {
    let side = |SideSettings { service, query, time }: SideSettings| {
        let source = RuleSource::new(Sqlite::path_of(&settings.place(&service)));
        Side { time, ..Side::new(&service, &query, Arc::new(source)) }
    };
    let file: File = toml::from_str(crate::reconcile::RULES).expect("the built-in rules are valid");
    let rules = file.reconcile.into_iter();
    rules.map(|(name, of)| Rule { via: of.via, ..Rule::new(&name, side(of.left), side(of.right)) }).collect()
}
