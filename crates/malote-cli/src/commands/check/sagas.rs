//! The declared sagas, by themselves and against versions that exist already.

use super::report::Section;
use crate::{
    check::sagas::Report,
    settings::{self, sagas::label},
};
use malote::{saga::Outline, topology::Map};
use malote_core::internal::document::Document;

pub fn check(map: &Map, declared: &[Document], section: &mut Section) {
    for document in declared {
        let Report { errors, warnings, checked, not_checked, history, .. } = Report::of(document, Some(map));
        let of_saga = |text: &str| format!("{}: {text}", label(document));
        let history = history.map(|history| format!("\n{}", history.trim())).unwrap_or_default();
        section.errors.extend(errors.iter().map(|error| of_saga(&error.text) + &history));
        section.warnings.extend(warnings.iter().map(|text| of_saga(text)));
        section.checked.push(of_saga(&checked.join("; ")));
        section.not_checked.extend(not_checked.iter().map(|text| of_saga(text)));
    }
    section.warnings.extend(shared_keys(declared));
    for Outline { saga, version, .. } in in_rust(map, declared) {
        section.checked.push(format!("{saga} version {version}: steps and participants, as part of the routing"));
        section
            .not_checked
            .push(format!("{saga} version {version}: saga laws: it is defined in Rust; run them in a test"));
    }
}

pub fn in_rust<'m>(map: &'m Map, declared: &'m [Document]) -> impl Iterator<Item = &'m Outline> {
    let outlines = map.flow.sagas().map(|(_, outline)| outline);
    outlines.filter(|outline| declared.iter().all(|document| document.name() != outline.saga))
}

/// An error for each declared document that differs from an existing one of its version. `place` says where that is.
pub fn changed<'d>(declared: &[Document], existing: impl Iterator<Item = &'d Document>, place: &str) -> Vec<String> {
    let error = |old: &Document| {
        let new = declared.iter().find(|new| label(new) == label(old))?;
        let is_highest = declared.iter().all(|it| it.name() != new.name() || it.version() <= new.version());
        let member = old.members().difference(new.members()).filter(|_| is_highest);
        let detail = member.map(|member| format!(" (in the nested field `{member}`)")).unwrap_or_default();
        (new != old || member.is_some())
            .then(|| format!("{}: it differs from the document {place}{detail}; give it a new version", label(old)))
    };
    existing.filter_map(error).collect()
}

/// Advises `unique_keys` for the newest version of each saga with effects.
fn shared_keys(declared: &[Document]) -> Vec<String> {
    let Ok(file) = settings::get() else { return Vec::new() };
    let answers = file.services.keys().flat_map(|service| file.declared(service).answers);
    let effects = Vec::from_iter(
        answers.filter(|it| !it.transactional).flat_map(|it| it.r#type.iter().cloned().collect::<Vec<_>>()),
    );
    let is_newest =
        |own: &&Document| declared.iter().all(|it| it.name() != own.name() || it.version() <= own.version());
    let has_effect = |own: &&Document| own.functions().any(|it| effects.iter().any(|effect| effect == it.command()));
    let advise = |document: &Document| {
        format!(
            "{}: its idempotency keys depend only on the business key, so another installation, or another order after a \
             restore, can get the same ones; set `unique_keys` in its next version",
            label(document)
        )
    };
    declared.iter().filter(is_newest).filter(has_effect).filter(|it| !it.has_unique_keys()).map(advise).collect()
}
