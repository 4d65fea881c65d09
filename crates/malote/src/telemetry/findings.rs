//! The gauge of open findings.

use malote_core::internal::diagnosis::Kind;

pub(crate) fn record_finding(service: &str, kind: Kind, count: usize) {
    let (service, kind, severity) = (service.to_owned(), kind.as_str(), kind.entry().severity.as_str());
    metrics::gauge!("malote_findings", "service" => service, "kind" => kind, "severity" => severity).set(count as f64);
}
