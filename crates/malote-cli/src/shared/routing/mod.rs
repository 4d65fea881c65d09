//! Whether the services fit together, for `malote map` and `malote check`.

mod wording;

use crate::{
    output::CommandError,
    settings,
    topology::{Documents, delivery::Delivery},
};
use malote::topology::Map;

pub struct Review {
    pub errors: Vec<String>,
    pub advice: Vec<Remark>,
    pub warnings: Vec<Remark>,
}

pub struct Remark {
    pub text: String,
    /// Whether a strict setting makes it fail the check.
    pub is_refused: bool,
}

impl Review {
    /// `is_strict` refuses a flow without a failure path or a deadline.
    pub fn of(documents: &Documents, map: &Map, is_strict: bool) -> Result<Self, CommandError> {
        let remarks =
            |texts: Vec<String>, is_refused| Vec::from_iter(texts.into_iter().map(|text| Remark { text, is_refused }));
        let contradictions = if documents.settings.is_some() { contradictions(settings::get()?) } else { Vec::new() };
        Ok(Self {
            errors: map.check().iter().map(wording::error).collect(),
            advice: remarks(wording::advice(map), is_strict)
                .into_iter()
                .chain(remarks(wording::order_advice(map), false))
                .collect(),
            warnings: remarks(contradictions, settings::is_strict_mode()),
        })
    }

    pub fn passes(&self) -> bool {
        self.errors.is_empty() && self.advice.iter().chain(&self.warnings).all(|remark| !remark.is_refused)
    }
}

/// Compares each sidecar's section with its service's declaration.
fn contradictions(settings: &settings::Settings) -> Vec<String> {
    let sidecars = settings.services.iter().filter_map(|(name, service)| Some((name, service.sidecar.as_ref()?)));
    let found = sidecars.flat_map(|(name, sidecar)| match Delivery::resolve(settings, name, sidecar) {
        Ok(delivery) => {
            let all = delivery.omissions().chain(delivery.contradictions.clone());
            all.map(|why| format!("{}: services.{name}: {why}", settings::FILE)).collect()
        }
        Err(error) => vec![error.to_string()],
    });
    found.collect()
}
