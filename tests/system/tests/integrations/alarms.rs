//! The alert rules in `deploy/prometheus`, checked by Prometheus's own tool.

use malote_testkit::servers::promtool;
use std::path::Path;

#[test]
fn the_alarms_sound_when_they_must_and_only_then() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../deploy/prometheus");
    let Some(checked) = promtool(&folder, &["check", "rules", "malote.rules.yml"]) else { return };
    assert!(checked.contains("SUCCESS"), "{checked}");
    promtool(&folder, &["test", "rules", "malote.rules.test.yml"]);
}
