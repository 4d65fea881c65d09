//! On random pairs: annotations and the names of definitions change no finding.

use super::{Difference, Schema, compare, random};
use crate::schema::{compare_versions, keywords::each_subschema};
use fastrand::Rng;
use serde_json::{Value, json};

fn annotated(rng: &mut Rng, document: &Value) -> Value {
    let renamed = document.to_string().replace("shared", &format!("name{}", rng.u8(..)));
    let mut document: Value = serde_json::from_str(&renamed).unwrap();
    // data that resembles a schema
    let data = json!({ "$ref": "absent.json", "$id": "other", "type": "null" });
    each_subschema(&mut document, &mut |_, schema| {
        let text = json!(rng.u32(..).to_string());
        let annotations = [
            ("title", text.clone()),
            ("description", text.clone()),
            ("$comment", text),
            ("default", data.clone()),
            ("examples", json!([data])),
            ("x-owner", data.clone()),
            ("deprecated", json!(rng.bool())),
            ("readOnly", json!(rng.bool())),
        ];
        let chosen = annotations.into_iter().filter(|_| rng.u8(..4) == 0);
        schema.extend(chosen.map(|(keyword, value)| (keyword.to_owned(), value)));
    });
    document
}

/// The findings of `diff` and of `check`.
fn findings(old: &Value, new: &Value) -> Result<[Vec<Difference>; 3], String> {
    let (old, new) = (Schema::new(old)?, Schema::new(new)?);
    let [backward, forward] = compare_versions(&old, &new);
    Ok([backward, forward, compare(&old, &new, &Default::default())])
}

#[test]
fn changing_only_annotations_never_changes_a_verdict() {
    const DRAFTS: [&str; 4] = ["draft-06", "draft-07", "draft/2019-09", "draft/2020-12"];
    let (mut compatible, mut incompatible) = (0, 0);
    for seed in 0..300 {
        let rng = &mut Rng::with_seed(seed);
        let mut old = random::document(rng);
        if let Some(draft) = DRAFTS.get(rng.usize(..6)) {
            old["$schema"] = json!(format!("https://json-schema.org/{draft}/schema"));
        }
        let mut new = old.clone();
        random::change(rng, &mut new, true);
        let (expected, reworded) = (findings(&old, &new), annotated(rng, &old));
        assert_eq!(findings(&reworded, &annotated(rng, &new)), expected, "seed {seed}\n{old}\n{new}");
        let Ok(expected) = expected else { continue };
        assert_eq!(findings(&old, &reworded), Ok(Default::default()), "seed {seed}\n{old}");
        match expected.iter().flatten().all(Difference::is_compatible) {
            true => compatible += 1,
            false => incompatible += 1,
        }
    }
    assert!(compatible > 50 && incompatible > 50, "{compatible} compatible, {incompatible} incompatible");
}
