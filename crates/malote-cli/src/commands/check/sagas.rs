//! The declared sagas, by themselves and against versions that exist already.

use super::report::Section;
use crate::{check::sagas::Report, settings::sagas::label};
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
    let differs = |old: &&Document| declared.iter().any(|new| label(new) == label(old) && new != *old);
    let error = |old| format!("{}: it differs from the document {place}; give it a new version", label(old));
    existing.filter(differs).map(error).collect()
}
