//! What waits in the services' databases: unfinished sagas, and scheduled, parked and dead messages.

use super::{
    Args,
    moves::{self, Consumers},
    report::Section,
    sagas,
};
use crate::{
    check::contracts::{Checker, stored},
    connect::{database::DatabaseArgs, store::Url},
    output::{CommandError, count},
    settings,
};
use futures::future::join_all;
use malote::{chain, saga::Outline};
use malote_console::secrets::redacted;
use malote_core::internal::document::Document;
use std::collections::BTreeSet;

pub async fn check(
    args: &Args,
    checker: &mut Checker<'_>,
    declared: &[Document],
    section: &mut Section,
) -> Result<(), CommandError> {
    let (is_required, waivers) = (!args.store.is_empty(), &settings::get()?.waivers);
    let databases = databases(args, section).await?;
    if databases.is_empty() {
        section.not_checked.push("unfinished sagas and waiting messages: before a deploy, pass --store".into());
        return Ok(());
    }
    let (mut stored_sagas, mut consumers, mut unread) = (Vec::<Outline>::new(), Vec::new(), Vec::new());
    let opened = join_all(databases.iter().map(|(_, url)| url.open_any())).await;
    for ((name, url), store) in databases.iter().zip(opened) {
        let store = match store {
            Ok(store) => store,
            Err(why) => {
                section.skip(redacted(&format!("{name}: {why}")), is_required);
                continue;
            }
        };
        // a service's first deploy must be able to pass
        if matches!(store.inspect().tables().await, Ok((0, _))) {
            section.not_checked.push(format!("{name}: it has no malote tables yet"));
            consumers.push((name.as_str(), Consumers::default()));
            store.close().await;
            continue;
        }
        if let Some(internal) = store.inspect().internal() {
            match Box::pin(Consumers::read(internal, store.inspect())).await {
                Ok(read) => consumers.push((name.as_str(), read)),
                Err(error) => unread.push(redacted(&format!("moved commands in {name}: {}", chain(&error)))),
            }
        }
        let before = checker.report.checked.stored_messages;
        let scanned = Box::pin(stored::scan(checker, declared, name, url, &store)).await;
        store.close().await;
        let mut scanned = match scanned {
            Ok(scanned) => scanned,
            Err(why) => {
                section.skip(redacted(&why.0), is_required);
                continue;
            }
        };
        let latest = scanned.sagas.check_latest(checker.map, declared, name);
        scanned.findings.extend(latest.findings);
        scanned.notes.extend(latest.notes);
        // a check that only came across the database leaves it as it is
        if is_required {
            scanned.remember(name, url, waivers).await;
        }
        let documents = scanned.sagas.documents.iter().map(|(_, document)| document);
        section.errors.extend(sagas::changed(declared, documents, &format!("stored in {name}")));
        let mut checked = vec![count(checker.report.checked.stored_messages - before, "waiting message")];
        match scanned.unreadable {
            Some(why) => section.skip(why, is_required),
            None => checked.push(count(scanned.sagas.unfinished.len() as u64, "unfinished saga version")),
        }
        section.checked.push(format!("{name}: {}", checked.join(", ")));
        let notes = scanned.notes.iter().map(|note| note.strip_prefix("not checked ").unwrap_or(note).to_owned());
        section.not_checked.extend(notes);
        stored_sagas.extend(scanned.sagas.outlines);
        checker.report.findings.extend(scanned.findings);
    }
    moves::check(checker.map, &stored_sagas, &consumers, unread, section);
    let stored_sagas = BTreeSet::from_iter(stored_sagas.into_iter().map(|outline| outline.saga));
    // a database that --store names need not have its service's name
    let is_read =
        |service: &str, saga: &str| stored_sagas.contains(saga) || databases.iter().any(|(name, _)| name == service);
    let sagas = checker.map.flow.sagas().filter(|(service, outline)| !is_read(service, &outline.saga));
    for service in BTreeSet::from_iter(sagas.map(|(service, _)| service)) {
        section
            .not_checked
            .push(format!("the unfinished sagas of {service}: none of these databases has its definitions"));
    }
    Ok(())
}

/// Those of `--store`, or else those that are configured.
async fn databases(args: &Args, section: &mut Section) -> Result<Vec<(String, Url)>, CommandError> {
    let at = |url: &str| DatabaseArgs::at(Some(url.to_owned()).filter(|url| !url.is_empty()), args.schema.clone());
    let mut found = Vec::new();
    for url in &args.store {
        found.extend(at(url).services().await?);
    }
    if !args.store.is_empty() {
        return Ok(found);
    }
    if std::env::var("MALOTE_STORE").is_ok_and(|url| !url.trim().is_empty()) {
        return Ok(at("")
            .services()
            .await
            .inspect_err(|why| section.skip(redacted(&why.0), false))
            .unwrap_or_default());
    }
    for name in settings::get()?.services.keys() {
        match at("").configured_url(name) {
            Ok(url) => found.extend(url.map(|url| (name.clone(), url))),
            Err(why) => section.skip(redacted(&why.0), false),
        }
    }
    Ok(found)
}
