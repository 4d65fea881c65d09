use super::*;
use std::{collections::BTreeSet, io::Cursor};
use uuid::Uuid;

fn layout(is_text: bool) -> Layout {
    let columns = vec![Column { name: "n".into(), kind: String::new(), is_text }; 2];
    Layout {
        names: vec!["n".into()],
        columns: [columns.clone(), columns],
        values: [vec![1], vec![1]],
        times: [None; 2],
    }
}

#[test]
fn a_spilled_join_finds_the_keys_that_a_direct_comparison_finds() {
    let (mut random, layout) = (fastrand::Rng::with_seed(1), layout(false));
    let (mut rows, mut expected, mut keys) = (Vec::new(), BTreeSet::new(), 0);
    for key in (0..5000).map(|key| format!("é{key}")) {
        let sides = [(); 2].map(|()| vec![[None, Some(""), Some("1")][random.usize(..3)]; random.usize(..3)]);
        keys += u64::from(sides.iter().any(|side| !side.is_empty()));
        if sides[0] != sides[1] || sides[0].len() > 1 {
            expected.insert(key.clone());
        }
        for (side, values) in sides.into_iter().enumerate() {
            rows.extend(values.into_iter().map(|value| (side, key.clone(), value)));
        }
    }
    random.shuffle(&mut rows);
    let mut join = Join::new(Box::new(Cursor::new(Vec::new())));
    for (side, key, value) in rows {
        join.add(&layout, side, &key, &[value]).unwrap();
    }
    assert!(join.passes().len() > 256);
    let passes = Vec::from_iter(join.passes().into_iter().map(|pass| join.compare(pass, Keys::Both).unwrap()));
    assert_eq!(passes.iter().map(|pass| pass.keys).sum::<u64>(), keys);
    assert_eq!(BTreeSet::from_iter(passes.into_iter().flat_map(|pass| pass.candidates)), expected);
}

#[test]
fn many_rows_of_one_key_need_one_pass_and_unmatched_keys_are_counted_apart() {
    let (mut join, layout) = (Join::new(Box::new(Cursor::new(Vec::new()))), layout(false));
    for (side, key) in [(0, "same"), (1, "same"), (0, "left")].into_iter().chain([(1, "right"); 2000]) {
        join.add(&layout, side, key, &[None]).unwrap();
    }
    assert_eq!(join.passes().len(), 256);
    let passes = Vec::from_iter(join.passes().into_iter().map(|pass| join.compare(pass, Keys::Any).unwrap()));
    assert_eq!(passes.iter().fold([0; 2], |sums, pass| [sums[0] + pass.keys, sums[1] + pass.unmatched]), [3, 2]);
}

#[test]
fn decimals_are_equal_if_and_only_if_their_values_are() {
    let (mut random, numbers) = (fastrand::Rng::with_seed(1), layout(false));
    let mut decimal = || {
        let (sign, whole, scale) =
            (["", "-"][random.usize(..2)], [0, 1, 10, 100][random.usize(..4)], random.usize(..4));
        format!("{sign}{:.scale$}", f64::from(whole) + [0.0, 0.1, 0.01][random.usize(..3)])
    };
    for _ in 0..20_000 {
        let (one, other) = (decimal(), decimal());
        let are_equal = numbers.canonical(0, &one) == numbers.canonical(0, &other);
        assert_eq!(are_equal, one.parse::<f64>() == other.parse(), "{one} and {other}");
    }
    for text in ["1.2.0", "v1.0", "1.0e10", ".0", "-", ""] {
        assert_eq!(numbers.canonical(0, text), text);
    }
    assert_eq!(layout(true).canonical(0, "1.10"), "1.10");
}

#[test]
fn a_difference_needs_two_observations_at_rest_with_the_same_events_and_rows() {
    let read = |rows: u128| {
        let (key, summary, left, right) = Default::default();
        Difference { key, kind: DifferenceKind::Unequal, summary, left, right, fingerprint: Uuid::from_u128(rows) }
    };
    // each round has one bit for its hold, its events and its rows
    for bits in 0..1 << 9 {
        let rounds = [0, 3, 6].map(|shift| [0, 1, 2].map(|bit| (bits >> (shift + bit)) & 1_u128));
        let mut candidate = Candidate::new(read(0));
        for [held, events, rows] in rounds {
            candidate
                .observe(Activity { events, hold: (held == 1).then(|| Hold { reason: String::new(), age: None }) });
            candidate.reread(read(rows));
        }
        let [first, second, third] = rounds;
        assert_eq!(candidate.is_confirmed(), second == third && third[0] == 0 && first[2] == third[2], "{rounds:?}");
    }
}
