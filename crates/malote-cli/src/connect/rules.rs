//! The rules of `malote reconcile`, with their databases.

use super::{
    database::DatabaseArgs,
    sources::{Opened, verifier},
    store::Url,
};
use crate::{
    input::files,
    output::CommandError,
    settings::{self, FILE, reconcile},
};
use malote::{Transport, sqlite::Sqlite};
use malote_console::reconcile::{Keys, Reconciler, Rule, Side, Source};
use malote_core::{
    BoxFuture,
    internal::reconcile::{Column, OnRow, Selection},
};
use std::{collections::BTreeMap, sync::Arc, time::Duration};

/// The rules in a demo's directory.
const DEMO_RULES: &str = "reconcile.toml";

/// A reconciler for the rules that concern the selected services, with connections of its own.
pub async fn reconciler(
    database: &DatabaseArgs,
    transport: Option<Arc<dyn Transport>>,
) -> Result<(Reconciler, Opened), CommandError> {
    let (all, selected) = database.unfiltered().await?;
    let (services, mut rules) = (all.services().await?, Vec::new());
    for (name, mut of) in configured(&all).await? {
        // a rule may call the service of a single database by that database's name
        if let [(service, url)] = &services[..] {
            let named = [&mut of.left.service, &mut of.right.service].into_iter().chain(&mut of.via);
            named.filter(|name| **name == url.name()).for_each(|name| name.clone_from(service));
        }
        if selected.as_ref().is_none_or(|service| [&of.left.service, &of.right.service].contains(&service)) {
            rules.push(rule(&name, of.clone(), &services).unwrap_or_else(|error| unusable(&name, of, error)));
        }
    }
    let (verifier, opened) = verifier(database, transport).await?;
    Ok((Reconciler::new(verifier, rules), opened))
}

/// All rules, by name.
pub async fn configured(database: &DatabaseArgs) -> Result<BTreeMap<String, reconcile::Rule>, CommandError> {
    let own = &settings::get()?.reconcile;
    match database.demo_file(DEMO_RULES).await?.filter(|_| own.is_empty()) {
        Some(path) => {
            let text = files::text(&path).map_err(|error| CommandError::new(path.display(), error))?;
            Ok(settings::parse(&path, &text)?.reconcile)
        }
        None => Ok(own.clone()),
    }
}

fn rule(name: &str, of: reconcile::Rule, services: &[(String, Url)]) -> Result<Rule, CommandError> {
    let store = |service: &str| {
        services.iter().find(|(name, _)| name == service).map(|(_, url)| url.clone()).ok_or_else(|| {
            let known = Vec::from_iter(services.iter().map(|(name, _)| name.as_str())).join(", ");
            let why = format!("the service {service:?} has no database; those that have one are: {known}");
            CommandError::new(format!("{FILE}: reconcile.{name}"), why)
        })
    };
    let side = |side: &str, of: reconcile::Side| {
        let url = |key: &str, value: Option<String>| {
            value.map(|value| Url::configured(&format!("reconcile.{name}.{side}.{key}"), &value, None)).transpose()
        };
        let primary = source(url("store", of.store)?.unwrap_or(store(&of.service)?))?;
        let replica = url("replica", of.replica)?.map(source).transpose()?;
        Ok::<_, CommandError>(Side { time: of.time, replica, ..Side::new(&of.service, &of.query, primary) })
    };
    of.via.iter().try_for_each(|service| store(service).map(drop))?;
    let keys = match of.keys {
        None | Some(reconcile::Keys::Both) => Keys::Both,
        Some(reconcile::Keys::Left) => Keys::Left,
        Some(reconcile::Keys::Right) => Keys::Right,
        Some(reconcile::Keys::Any) => Keys::Any,
    };
    let rule = Rule::new(name, side("left", of.left)?, side("right", of.right)?);
    let (grace, timeout) = (of.grace.unwrap_or(rule.grace), of.timeout.unwrap_or(rule.timeout));
    if of.min_age.is_some() && rule.sides.iter().any(|side| side.time.is_none()) {
        let why = "min_age needs left.time and right.time, each a column of its query";
        return Err(CommandError::new(format!("{FILE}: reconcile.{name}"), why));
    }
    let reconcile::Rule { equal, via, max_age, min_age, requires_pairs, .. } = of;
    Ok(Rule { keys, equal, via, max_age, min_age, requires_pairs, grace, timeout, ..rule })
}

fn source(url: Url) -> Result<Arc<dyn Source>, CommandError> {
    match url {
        Url::Sqlite(path) => Ok(Arc::new(malote::sqlite::RuleSource::new(Sqlite::path_of(&path)))),
        #[cfg(files_only)]
        Url::Postgres(_) => Err(CommandError(malote::chain(&super::store::without_postgres()))),
        #[cfg(not(files_only))]
        Url::Postgres(server) => {
            Ok(Arc::new(malote::postgres::RuleSource { url: server.url, fallback_url: server.encoded_url }))
        }
    }
}

/// A rule that is undecided because of its settings. It stops neither the console nor the other rules.
fn unusable(name: &str, of: reconcile::Rule, error: CommandError) -> Rule {
    let source = Arc::new(Unusable(error.0));
    let side = |of: reconcile::Side| Side { time: of.time, ..Side::new(&of.service, "", source.clone()) };
    Rule { max_age: of.max_age, ..Rule::new(name, side(of.left), side(of.right)) }
}

struct Unusable(String);

impl Source for Unusable {
    fn describe<'a>(&'a self, _: &'a str, _: Duration) -> BoxFuture<'a, Result<Vec<Column>, String>> {
        Box::pin(async { Err(self.0.clone()) })
    }

    fn read<'a>(&'a self, _: Selection<'a>, _: &'a mut OnRow<'a>) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async { Err(self.0.clone()) })
    }
}
