//! On random pairs: "compatible" holds for every payload, and every example really breaks.

use super::{Problem, Schema, failures, random};
use fastrand::Rng;
use serde_json::Value;

const PAIRS: u64 = 800;
const PAYLOADS: usize = 60;

#[test]
fn a_verdict_agrees_with_a_plain_validator() {
    let pairs = std::env::var("MALOTE_TEST_PAIRS").map_or(PAIRS, |pairs| pairs.parse().expect("a number"));
    let validator =
        |schema: &Value| jsonschema::options().should_validate_formats(true).build(schema).expect("a schema");
    let (mut compatible, mut broken, mut undecided, mut payloads) = (0, 0, 0, 0);
    for seed in 0..pairs {
        let rng = &mut Rng::with_seed(seed);
        let (mut writer, mut reader) = (random::document(rng), Value::Null);
        reader.clone_from(&writer);
        for _ in 0..rng.u32(1..4) {
            let changed = if rng.bool() { &mut writer } else { &mut reader };
            random::change(rng, changed, true);
        }
        let (writes, reads) = (validator(&writer), validator(&reader));
        let case = || format!("seed {seed}\nwriter {writer}\nreader {reader}");
        let mut sides = [(&writer, &writes), (&reader, &reads)].into_iter();
        if let Some((empty, validator)) = sides.find(|(schema, _)| Schema::new(schema).is_err()) {
            assert!(!(0..PAYLOADS).any(|_| validator.is_valid(&random::payload(rng, empty, empty, 8))), "{}", case());
            continue;
        }
        let mut failures = failures(&writer, &reader);
        // a validator cannot see a loss; rust_types.rs checks those
        failures.retain(|failure| !failure.problem.is_loss());
        for failure in &failures {
            assert_eq!(failure.example.is_none(), failure.problem == Problem::Undecided, "{failure:?}\n{}", case());
            let breaks = |example| writes.is_valid(example) && !reads.is_valid(example);
            assert!(failure.example.as_ref().is_none_or(breaks), "{failure:?}\n{}", case());
        }
        if failures.iter().any(|failure| failure.example.is_some()) {
            broken += 1;
        } else if !failures.is_empty() {
            undecided += 1;
        } else if writer != reader {
            compatible += 1;
            for payload in
                (0..PAYLOADS).map(|_| random::payload(rng, &writer, &writer, 8)).filter(|it| writes.is_valid(it))
            {
                assert!(reads.is_valid(&payload), "payload {payload}\n{}", case());
                payloads += 1;
            }
        }
    }
    let counts = format!("{compatible} compatible with {payloads} payloads, {broken} broken, {undecided} undecided");
    println!("{counts}");
    assert!(
        compatible > pairs / 4 && payloads > 10 * compatible && broken > pairs / 5 && undecided < pairs / 10,
        "{counts}"
    );
}
