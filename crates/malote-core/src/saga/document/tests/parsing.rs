use super::*;
use crate::saga::document::{
    Scenario,
    decimal::Decimal,
    duration::Interval,
    path::{Path, Roots},
    time::{self, Timestamp},
};
use chrono::{DateTime, FixedOffset};
use fastrand::Rng;

const RICH: &str = "{'parallel':[{'sleep':'90s'},{'wait':'yes','refused_by':'nay','within':'2d','optional':true,'done':['x?']}]},
    {'send':'do','each':{'in':'state.list','by':'k'},'retry':{'attempts':2,'backoff':{'first':'1s'}},
     'when':{'all':[{'path':'state.n','gte':1.50},{'any':[{'path':'state.x?','in':['é']},{'path':'state.id','ne':{'path':'state.y.0?'}}]}]},
     'fields':{'a':'part.k','b':{'value':[null,{'c':1e400}]},'d':{'fields':['id']}},'done':{'map[part]':'reply'},
     'undo':[{'send':'undo','fields':{'e':'state.map[part].e?'}}]}";

#[test]
fn errors_name_the_line_the_column_and_the_key() {
    let error = Document::parse(&text("{'name':'é','send':'do','withn':'1s'}", "").replace('\n', "\r\n")).unwrap_err();
    assert_eq!(error, r#"line 4, column 42: steps[0].withn: unknown key; did you mean "within"?"#);
    for (steps, expected) in [
        ("{SEND,}", "remove the preceding comma"),
        ("{SEND}, ", "remove the preceding comma"),
        ("{SEND} // why", "$comment"),
        ("{'name':'é','send':“do”}", "straight double quotes"),
        ("\u{a0}{SEND}", "no-break space"),
        ("{SEND,'name':'a','name':'b'}", "steps[0].name: duplicate key"),
        ("{SEND,'fields':{'a':{'value':{'b':1,'b':2}}}}", "fields.a.value.b: duplicate key"),
        ("{SEND,'fields':['x','x?']}", "fields[1]: duplicate field"),
        ("{SEND,'sleep':'1s'}", "cannot be combined with `send`"),
        ("{'parallel':[{'parallel':[]}]}", "expected one of the keys: send, wait, sleep"),
        ("{'send':'other'}", "`messages` has no entry"),
        ("{'wait':'yes'}", "missing key `within`"),
        ("{'wait':'malote.never','within':'1s'}", "cannot begin with"),
        ("{'sleep':30}", "expected a duration"),
        ("{'sleep':'0s'}", "positive"),
        ("{'sleep':'99999999999999999999d'}", "at most 3650 days"),
        ("{SEND,'pivot':'yes'}", "expected true or false, found a string"),
        ("{SEND,'retry':{'attempts':0}}", "from 1 to"),
        ("{SEND,'fields':{'a':'EUR'}}", r#"write {"value": "EUR"}"#),
        ("{SEND,'fields':{'a':'reply.a'}}", "`reply` is available only"),
        ("{SEND,'fields':{'a':'state.map[part]'}}", "`part` is available only"),
        ("{SEND,'done':{'map[part]':'reply'}}", "`part` is available only"),
        ("{SEND,'done':{'map.a':'reply'}}", "invalid field name"),
        ("{SEND,'when':{'path':'state.x','eq':null}}", "to test for null"),
        ("{SEND,'when':{'path':'state.x','lt':'b'}}", "expected a number"),
        ("{SEND,'when':{'path':'state.x','lt':'2026-02-30'}}", "a date"),
        ("{SEND,'when':{'path':'state.x','lt':'2026-03-01T00:00:00'}}", "UTC offset"),
        ("{SEND,'when':{'path':'state.n','gt':1,'lt':5}}", "cannot be combined"),
        ("{SEND,'when':{'all':[]}}", "at least one"),
        (r"{SEND,'name':'\ud800'}", "unpaired surrogate"),
    ] {
        let error = Document::parse(&text(steps, "")).unwrap_err();
        assert!(error.contains(expected) && error.contains("line 4"), "{steps}: {error}");
    }
}

#[test]
fn a_comment_does_not_change_a_document() {
    assert_eq!(Document::parse(&text("{SEND,'$comment':'a'}", ",'$comment':'b'")), Ok(document("{SEND}")));
}

#[test]
fn each_limit_is_enforced() {
    let times = |item: &str, count: usize| vec![item; count].join(",");
    let constant = |value: String| format!("{{SEND,'fields':{{'a':{{'value':{value}}}}}}}");
    let names = Vec::from_iter((0..9_000).map(|n| format!("'field_{n:08}'"))).join(",");
    document(&times("{SEND}", 100));
    for (steps, expected) in [
        (constant(format!("'{}'", "a".repeat(1 << 20))), "the limit is 256 KiB"),
        (format!("{{SEND,'fields':[{names}]}}"), "expanded; the limit is 256 KiB"),
        (constant("[".repeat(30_000) + &"]".repeat(30_000)), "more than 32 levels"),
        (constant(format!("[{}]", times("0", 10_001))), "more than 10000 entries"),
        (format!("{{'parallel':[{}]}}", times("{SEND}", 101)), "101 steps; the limit is 100"),
        (format!("{{SEND,'undo':[{}]}}", times("{'send':'undo'}", 11)), "11 compensations"),
        (format!("{{SEND,'when':{{'any':[{}]}}}}", times("{'path':'state.n','eq':1}", 21)), "20 comparisons"),
        (format!("{{SEND,'{}':1}}", "k".repeat(9_000)), "a key is longer"),
    ] {
        let error = Document::parse(&text(&steps, "")).unwrap_err();
        assert!(error.contains(expected) && error.len() < 300, "{expected}: {error}");
    }
}

#[test]
fn the_canonical_form_ignores_only_notation() {
    let plain = document("{SEND,'fields':{'id':'state.id','x':'state.x?'},'done':{'y':{'value':{'a':'é','b':1.10}}}}");
    let spelled = r"{'parallel':[{'done':{'y':{'value':{ 'b':1.10, 'a':'\u00e9' }}},'name':'do','pivot':false,'undo':[],
        'when':null,'within':'30000ms','fields':['x?','id'],SEND}]}";
    assert_eq!(document(spelled).canonical(), plain.canonical());
    for (old, new) in [("1.10", "1.1"), ("x?", "x"), ("30000", "30001"), ("false", "true")] {
        assert_ne!(document(&spelled.replace(old, new)).canonical(), plain.canonical());
    }
    // stored documents are compared in this form
    let steps = "'steps':[{'name':'do','send':'do','within':'30s','fields':{'id':'state.id','x':'state.x?'},\
                 'done':{'y':{'value':{'a':'é','b':1.10}}},'nothing_to_undo':true}]}";
    assert!(plain.canonical().ends_with(&json(steps)), "{}", plain.canonical());
}

fn damaged(text: &str, random: &mut Rng) -> String {
    let mut characters = Vec::from_iter(text.chars());
    let at = random.usize(..characters.len());
    let inserted = random.choice(Vec::from_iter("\"[]{}:,\\é0.?-e \0".chars())).filter(|_| random.bool());
    characters.splice(at..at + random.usize(..2), inserted);
    String::from_iter(characters)
}

#[test]
fn damaged_text_is_refused_with_a_position_or_round_trips() {
    let original = text(RICH, ",'on_end':{'completed':{'publish':'end','fields':['id']}}");
    let scenario =
        json("{'state':{'a':1},'script':[{'reply':'r','payload':{},'step':'s'},{'advance':'2h'},{'cancel':true}]}");
    assert_eq!(Document::parse(&original).unwrap().problems(), [""; 0]);
    assert_eq!(Scenario::parse(&scenario).unwrap().script.len(), 3);
    let mut random = Rng::with_seed(74);
    for _ in 0..500 {
        match Document::parse(&damaged(&original, &mut random)) {
            Err(error) => assert!(error.contains("line "), "{error}"),
            Ok(document) => {
                let again = Document::parse(&document.canonical()).unwrap();
                assert_eq!((again.canonical(), again.problems()), (document.canonical(), document.problems()));
                assert_eq!(document.samples().len(), 2);
            }
        }
        assert!(Scenario::parse(&damaged(&scenario, &mut random)).err().is_none_or(|error| error.contains("line ")));
    }
}

#[test]
fn paths_and_durations_round_trip() {
    let mut random = Rng::with_seed(74);
    let (mut paths, mut durations) = (0, 0);
    for _ in 0..10_000 {
        let mut join = |pieces: &[&'static str]| {
            String::from_iter((0..random.usize(..5)).map(|_| pieces[random.usize(..pieces.len())]))
        };
        let text = join(&["state", "reply", "part", ".a", ".é", ".0", "[part]", "[", "?", "."]);
        if let Ok(path) = Path::parse(&text, Roots { reply: true, part: true }) {
            assert_eq!(path.to_string(), text);
            paths += 1;
        }
        if let Ok(interval) = Interval::parse(&join(&["1", "60", "9999999999", "d", "h", "m", "s", " ", "-", "é"])) {
            assert_eq!(Interval::parse(&interval.to_string()), Ok(interval));
            durations += 1;
        }
    }
    assert!(paths > 100 && durations > 100);
    assert_eq!(Interval::parse("1d 2h3m4s5ms").unwrap().0.as_millis(), 93_784_005);
}

#[test]
fn decimals_compare_like_scaled_integers_in_any_notation() {
    let mut random = Rng::with_seed(74);
    for _ in 0..5_000 {
        let base = random.i128(..) >> random.u32(2..128);
        let [(a, one), (b, other)] =
            [base, base / [1_i128, 1, 10, -1][random.usize(..4)] + random.i128(-1..2)].map(|hundredths: i128| {
                let digits = format!("0{}00", hundredths.unsigned_abs());
                let (whole, fraction) = digits.split_at(random.usize(1..digits.len()));
                let text = format!(
                    "{}{whole}.{fraction}E{:+}",
                    if hundredths < 0 { "-" } else { "" },
                    fraction.len() as i32 - 4
                );
                (hundredths, Decimal::parse(&text).unwrap())
            });
        assert_eq!((one.compare(&other), one.is_integer()), (a.cmp(&b), a % 100 == 0), "{a} {b}");
    }
    assert_eq!(Decimal::parse("-0.0"), Decimal::parse("0"));
    for text in ["", "-", ".5", "1.", "1e", "NaN", "1,5", " 1", "٣", "1e99999999999999999999"] {
        assert_eq!(Decimal::parse(text), None, "{text}");
    }
}

#[test]
fn timestamps_compare_like_instants_in_any_notation() {
    const PICOSECONDS: i128 = 1_000_000_000_000;
    let mut random = Rng::with_seed(74);
    for _ in 0..5_000 {
        let unit = 10_i128.pow(random.u32(..20));
        let base = random.i128(-60_000_000_000 * PICOSECONDS..250_000_000_000 * PICOSECONDS) / unit;
        let [(a, one), (b, other)] = [base * unit, (base + random.i128(-1..2)) * unit].map(|instant| {
            let offset = FixedOffset::east_opt(60 * random.i32(-1439..1440)).unwrap();
            let seconds = i64::try_from(instant.div_euclid(PICOSECONDS)).unwrap();
            let whole = DateTime::from_timestamp(seconds, 0).unwrap().with_timezone(&offset).to_rfc3339();
            let digits = format!(".{:012}", instant.rem_euclid(PICOSECONDS));
            let fraction = digits.trim_end_matches('0').to_owned() + &"0".repeat(random.usize(..20));
            (instant, format!("{}{}{}", &whole[..19], fraction.trim_end_matches('.'), &whole[19..]))
        });
        assert_eq!(Timestamp::parse(&one).unwrap().cmp(&Timestamp::parse(&other).unwrap()), a.cmp(&b), "{one} {other}");
        assert_eq!(time::date(&one[..10]).unwrap().to_string(), one[..10]);
        assert!(time::lacks_offset(&one[..one.len() - 6]) && !time::lacks_offset(&one), "{one}");
        let text = damaged(&one[..10], &mut random);
        assert!(time::date(&text).is_none_or(|date| date.to_string() == text), "{text}");
        let text = damaged(&one, &mut random);
        assert!(Timestamp::parse(&text).is_none() || time::date(&text[..10]).is_some(), "{text}");
    }
    for text in [
        "",
        "2026-03-01",
        "2026-02-30T00:00:00Z",
        "2026-03-01T00:00Z",
        "2026-03-01T00:00:00.Z",
        "2026-03-01T00:00:00+24:00",
    ] {
        assert_eq!(Timestamp::parse(text), None, "{text}");
    }
}
