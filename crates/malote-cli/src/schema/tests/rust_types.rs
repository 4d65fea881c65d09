//! Pairs of real types: the verdict on their schemas is what serde does with their payloads.

use super::{Problem, failures, random, summary};
use chrono::{DateTime, NaiveDateTime, Utc};
use fastrand::Rng;
use malote::Event;
use malote_core::internal::schemas::Direction;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use uuid::Uuid;

#[derive(Serialize, Deserialize, JsonSchema)]
struct Cents {
    cents: i64,
}

#[derive(Serialize, Deserialize, JsonSchema)]
struct Money {
    cents: i64,
    currency: String,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(tag = "by")]
enum Way {
    Card { last: u16 },
    Cash,
}

/// What a value of type `E` that was read from this payload writes.
fn through<E: Event>(payload: &Value) -> Option<Value> {
    let event: E = serde_json::from_str(&payload.to_string()).ok()?;
    serde_json::from_str(&serde_json::to_string(&event).expect("written")).ok()
}

#[track_caller]
fn agrees<W: Event, R: Event>(expected: &str) {
    let writer = W::derived_schema(Direction::Write).expect("derived");
    let reader = R::derived_schema(Direction::Read).expect("derived");
    let failures = failures(&writer, &reader);
    assert_eq!(summary(&failures), expected, "{failures:#?}\n{writer}\n{reader}");
    for failure in &failures {
        let example = failure.example.as_ref().expect("an example");
        let read = through::<R>(example);
        match failure.problem {
            Problem::CatchAll { .. } => assert_eq!(read, Some("Other".into()), "{example}"),
            Problem::Renamed { .. } | Problem::Rounded | Problem::Shadowed => {
                let (sent, kept) = (&example[&failure.field], read.expect("read"));
                assert!(
                    !sent.is_null() && kept.as_object().expect("fields").values().all(|value| value != sent),
                    "{example} {kept}"
                );
            }
            _ => assert_eq!(read, None, "{failure:?}"),
        }
    }
    if failures.is_empty() {
        let (rng, own) = (&mut Rng::with_seed(1), W::derived_schema(Direction::Read).expect("derived"));
        let written: Vec<_> = (0..400).filter_map(|_| through::<W>(&random::payload(rng, &own, &own, 8))).collect();
        assert!(written.len() >= 20, "only {} payloads", written.len());
        for payload in &written {
            let read = through::<R>(payload).unwrap_or_else(|| panic!("rejected {payload}"));
            // a number is read exactly, although it may be written in another form
            let numbers = payload
                .as_object()
                .into_iter()
                .flatten()
                .filter(|(name, sent)| sent.is_number() && read[name].is_number());
            numbers.for_each(|(name, sent)| assert_eq!(read[name].as_f64(), sent.as_f64(), "{payload}"));
        }
    }
}

/// A name; what fails from the first type to the second, and back; the two types.
macro_rules! pairs {
    ($($name:ident: $backward:literal, $forward:literal,
        $(#$old_meta:tt)* $old_kind:ident $old:tt,
        $(#$new_meta:tt)* $new_kind:ident $new:tt;)+) => { $(
        #[test]
        fn $name() {
            #[derive(Serialize, Deserialize, JsonSchema)]
            $(#$old_meta)* $old_kind Old $old
            #[derive(Serialize, Deserialize, JsonSchema)]
            $(#$new_meta)* $new_kind New $new
            malote::event!(Old = "event.v1", New = "event.v1"; key = |_| "key");
            agrees::<Old, New>($backward);
            agrees::<New, Old>($forward);
        }
    )+ };
}

pairs! {
    added_optional_field: "", "",
        struct { a: i64 },
        struct { a: i64, b: Option<String> };
    added_field_with_default: "", "",
        struct { a: i64 },
        struct { a: i64, #[serde(default)] b: String };
    added_required_field: "b: missing", "",
        struct { a: i64 },
        struct { a: i64, b: String };
    added_first_field: "", "",
        struct {},
        struct { a: Option<String> };
    added_field_beside_an_ignored_one: "", "to: missing",
        struct { a: i64, to: String },
        struct { a: i64, coupon: Option<String> };
    added_field_with_deny_unknown_fields: "", "b: unknown",
        #[serde(deny_unknown_fields)] struct { a: i64 },
        #[serde(deny_unknown_fields)] struct { a: i64, b: Option<i64> };
    renamed_required_field: "cents: missing", "amount: missing",
        struct { amount: i64 },
        struct { cents: i64 };
    renamed_optional_field: "note: renamed", "memo: renamed",
        struct { note: Option<String> },
        struct { memo: Option<String> };
    renamed_field_with_default: "fee: renamed", "charge: renamed",
        struct { #[serde(default)] fee: i64 },
        struct { #[serde(default)] charge: i64 };
    renamed_only_in_rust: "", "",
        struct { amount: i64 },
        struct { #[serde(rename = "amount")] cents: i64 };
    renamed_to_camel_case: "paid_by: renamed", "paidBy: renamed",
        struct { paid_by: Option<String> },
        #[serde(rename_all = "camelCase")] struct { paid_by: Option<String> };
    renamed_with_alias: "", "amount: missing",
        struct { amount: i64 },
        struct { #[serde(alias = "amount")] #[schemars(extend("x-aliases" = ["amount"]))] cents: i64 };
    renamed_for_writing_only: "", "a: missing",
        struct { a: i64 },
        struct { #[serde(rename(serialize = "b"))] a: i64 };
    wider_integer: "", "a: rejected",
        struct { a: i32 },
        struct { a: i64 };
    wider_small_integer: "", "a: rejected",
        struct { a: u8 },
        struct { a: u16 };
    wider_unsigned_integer: "", "a: rejected",
        struct { a: u32 },
        struct { a: u64 };
    signed_integer: "a: rejected", "a: rejected",
        struct { a: u64 },
        struct { a: i64 };
    wider_signed_integer: "", "a: rejected",
        struct { a: u32 },
        struct { a: i64 };
    small_integer_to_float: "", "a: rejected",
        struct { a: i32 },
        struct { a: f64 };
    large_integer_to_float: "a: rounded", "a: rejected",
        struct { a: i64 },
        struct { a: f64 };
    wider_float: "", "a: rounded",
        struct { a: f32 },
        struct { a: f64 };
    integer_to_string: "a: rejected", "a: rejected",
        struct { a: i64 },
        struct { a: String };
    uuid_to_string: "", "a: rejected",
        struct { a: Uuid },
        struct { a: String };
    naive_time_to_utc: "a: rejected", "a: rejected",
        struct { a: NaiveDateTime },
        struct { a: DateTime<Utc> };
    char_to_string: "", "a: rejected",
        struct { a: char },
        struct { a: String };
    nullable: "", "a: rejected",
        struct { a: String },
        struct { a: Option<String> };
    omitted_when_none: "", "",
        struct { a: Option<i64> },
        struct { #[serde(skip_serializing_if = "Option::is_none")] a: Option<i64> };
    omitted_when_empty: "", "a: missing",
        struct { a: Vec<i64> },
        struct { #[serde(default, skip_serializing_if = "Vec::is_empty")] a: Vec<i64> };
    added_unit_variant: "", ": rejected",
        enum { Card, Cash },
        enum { Card, Cash, Pix };
    renamed_variants: ": rejected", ": rejected",
        enum { Card, Cash },
        #[serde(rename_all = "UPPERCASE")] enum { Card, Cash };
    added_variant_with_data: "", ": rejected",
        enum { Cash, Card { last: u16 }, Bank(String) },
        enum { Cash, Card { last: u16 }, Bank(String), Pix(String) };
    added_tagged_variant: "", ": rejected",
        #[serde(tag = "by")] enum { Card { last: u16 }, Cash },
        #[serde(tag = "by")] enum { Card { last: u16 }, Cash, Pix { key: String } };
    changed_tagged_variant: "", "of: rejected",
        #[serde(tag = "by", content = "of")] enum { Card(u16), Bank(String) },
        #[serde(tag = "by", content = "of")] enum { Card(u32), Bank(String) };
    added_untagged_variant: "", ": rejected",
        #[serde(untagged)] enum { Id(i64), Name(String) },
        #[serde(untagged)] enum { Id(i64), Name(String), Many(Vec<i64>) };
    catch_all_variant: "", ": rejected",
        enum { Card, Cash, Pix },
        enum { Card, #[serde(other)] #[schemars(extend("x-other" = true))] Other };
    tagged_catch_all_variant: "", ": rejected",
        #[serde(tag = "by")] enum { Card { last: u16, brand: String }, Pix { key: String } },
        #[serde(tag = "by")] enum { Card { last: u16, brand: String }, #[serde(other)] #[schemars(extend("x-other" = true))] Other };
    catch_all_beside_a_variant_with_data: ": rejected", ": rejected",
        enum { Card },
        enum { Card(String), #[serde(other)] #[schemars(extend("x-other" = true))] Other };
    adjacent_catch_all_variant: "of: rejected", ": rejected",
        #[serde(tag = "by", content = "of")] enum { Card(u16), Pix(String) },
        #[serde(tag = "by", content = "of")] enum { Card(u16), #[serde(other)] #[schemars(extend("x-other" = true))] Other };
    content_for_a_unit_variant: "of: missing", "of: rejected",
        #[serde(tag = "by", content = "of")] enum { Card, Bank(String) },
        #[serde(tag = "by", content = "of")] enum { Card(u16), Bank(String) };
    widest_integer: "", "a: rejected",
        struct { a: u32 },
        struct { a: u128 };
    respelt_variant_with_a_catch_all: ": catchall", ": rejected",
        #[serde(rename_all = "lowercase")] enum { Card, Pix },
        enum { Card, Pix, #[serde(other)] #[schemars(extend("x-other" = true))] Other };
    reordered_untagged_variants: "tip: shadowed", "",
        #[serde(untagged)] enum { Tipped { id: bool, tip: i64 }, Plain { id: bool } },
        #[serde(untagged)] enum { Plain { id: bool }, Tipped { id: bool, tip: i64 } };
    nested_field: "price.currency: missing", "",
        struct { price: Option<Cents> },
        struct { price: Option<Money> };
    field_in_a_list: "lines[].currency: missing", "",
        struct { lines: Vec<Cents> },
        struct { lines: Vec<Money> };
    value_of_a_map: "", "by.*: rejected",
        struct { by: BTreeMap<String, i32> },
        struct { by: BTreeMap<String, i64> };
    key_of_a_map: "", "by.*: unknown",
        struct { by: BTreeMap<u32, bool> },
        struct { by: BTreeMap<String, bool> };
    longer_tuple: "at: rejected", "at: rejected",
        struct { at: (i32, i32) },
        struct { at: (i32, i32, i32) };
    tuple_to_list: "", "at: rejected",
        struct { at: [i32; 2] },
        struct { at: Vec<i32> };
    value_to_list: "to: rejected", "to: rejected",
        struct { to: String },
        struct { to: Vec<String> };
    flattened: "", "",
        struct { cents: i64, currency: String },
        struct { #[serde(flatten)] price: Money };
    nested_to_flattened: "cents: missing", "price: missing",
        struct { price: Cents },
        struct { #[serde(flatten)] price: Cents };
    flattened_enum: "", "by: rejected, last: missing",
        #[serde(tag = "by")] enum { Card { id: i64, last: u16 } },
        struct { id: i64, #[serde(flatten)] way: Way };
    flattened_map: "b: rejected", "b: rejected, b: missing",
        struct { a: i64, b: bool },
        struct { a: i64, #[serde(flatten)] rest: BTreeMap<String, String> };
    recursive: "", "n: rejected, next[].n: rejected",
        struct { n: i32, next: Vec<Old> },
        struct { n: i64, next: Vec<New>, tag: Option<bool> };
    any_value: "", "a: rejected",
        struct { a: i64 },
        struct { a: Value };
}

/// A name, and a type that has the enum `T` somewhere.
macro_rules! unit_variants {
    ($($name:ident: $(#$meta:tt)* $kind:ident $body:tt;)+) => { $(
        #[test]
        fn $name() {
            #[derive(Serialize, Deserialize, JsonSchema)]
            $(#$meta)* $kind Outer<T> $body
            malote::event!(Outer<Content> = "a", Outer<Adjacent> = "a", Outer<Internal> = "a"; key = |_| "key");
            agrees::<Outer<Content>, Outer<Internal>>("");
            agrees::<Outer<Internal>, Outer<Adjacent>>("");
            rejects_content::<Outer<Content>, Outer<Adjacent>>();
        }
    )+ };
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(tag = "by", content = "of")]
enum Content {
    Card(u16),
    Cash,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(tag = "by", content = "of")]
enum Adjacent {
    Card,
    Cash,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(tag = "by")]
enum Internal {
    Card,
    Cash,
}

fn rejects_content<W: Event, R: Event>() {
    let (writer, rng) = (W::derived_schema(Direction::Write).expect("derived"), &mut Rng::with_seed(1));
    let mut written = (0..400).filter_map(|_| through::<W>(&random::payload(rng, &writer, &writer, 8)));
    assert!(written.any(|payload| through::<R>(&payload).is_none()));
    let failures = failures(&writer, &R::derived_schema(Direction::Read).expect("derived"));
    assert!(summary(&failures).ends_with("of: content"), "{failures:?}");
}

unit_variants! {
    unit_variants_as_the_payload: #[serde(transparent)] struct { way: T };
    unit_variants_in_a_field: struct { id: char, way: Option<T> };
    unit_variants_in_collections: struct { ways: BTreeMap<u32, Vec<(bool, T)>> };
    unit_variants_flattened: struct { id: Uuid, price: Money, #[serde(flatten)] way: T };
    unit_variants_in_a_variant: enum { Free, Paid(T) };
    unit_variants_in_a_tagged_variant: #[serde(tag = "state")] enum { Free, Paid { way: T } };
    unit_variants_in_an_untagged_variant: #[serde(untagged)] enum { Free(bool), Paid { id: String, way: T } };
}
