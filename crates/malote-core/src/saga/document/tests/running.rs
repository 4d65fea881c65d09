use super::*;
use crate::{
    port::AuditInfo,
    saga::{
        Direction, ErasedSaga, Input, OperationId, Reply, Saga, SagaAction, Send, Status, Stored, Timer,
        document::{Samples, State},
    },
};
use fastrand::Rng;
use uuid::Uuid;

pub(super) struct Run {
    pub saga: Saga<State>,
    pub instance: Stored,
    /// The commands without a reply.
    pub sent: Vec<Send>,
}

impl Run {
    pub fn start(document: &Document, state: &str) -> Self {
        let saga = document.saga();
        let instance = saga.begin_stored(Uuid::nil(), json(state)).unwrap();
        let mut run = Self { saga, instance, sent: Vec::new() };
        run.feed(Input::Started);
        run
    }

    pub fn feed(&mut self, input: Input) {
        self.sent.extend(self.saga.advance_stored(&mut self.instance, input).unwrap().sends);
    }

    pub fn reply(&mut self, kind: &str, payload: &str) {
        let operation = self.sent.remove(0).address.operation;
        self.feed(Input::Reply(Reply { operation, kind: kind.into(), payload: json(payload).into(), envelope: None }));
    }

    pub fn payloads(&self) -> Vec<String> {
        self.sent.iter().map(|send| String::from_utf8_lossy(&send.message.payload).replace('"', "'")).collect()
    }

    #[track_caller]
    pub fn assert_stuck(&self, why: &str) {
        let reason = self.instance.reason.clone().unwrap_or_default();
        assert_eq!((self.instance.status, self.sent.len()), (Status::Stuck, 0), "{why}: {reason}");
        assert!(reason.contains(why) && !reason.contains("canary"), "{why}: {reason}");
    }
}

#[test]
fn numbers_keep_their_digits_from_state_reply_and_constant() {
    for number in ["10.50", "9007199254740993", "123456789012345678901234567890.000", "-0", "1E+400"] {
        let fields =
            format!("{{'a':'state.list.0','b':'state.y','c':{{'value':{number}}},'d':'state.x?','e':'state.n'}}");
        let document = document(&format!("{{SEND,'done':{{'y':'reply.a.b'}}}},{{SEND,'name':'b','fields':{fields}}}"));
        let mut run = Run::start(&document, &format!("{{'id':'k','list':[{number}],'n':null,'other':{number}}}"));
        run.reply("did", &format!("{{'a':{{'b':{number}}}}}"));
        assert_eq!(run.payloads(), [format!("{{'a':{number},'b':{number},'c':{number},'e':0}}")]);
        assert!(run.instance.state.contains(&json(&format!("'n':0,'other':{number}"))));
    }
}

#[test]
fn a_nullable_field_is_null_if_its_source_is_unset() {
    let original = document("{SEND,'fields':{'a':{'nullable':'state.x'}}}");
    let stored = Document::parse(&original.canonical()).unwrap();
    assert_eq!(stored.problems(), Vec::<String>::new());
    for (rest, sent) in [("", "{'a':null}"), (",'x':null", "{'a':null}"), (",'x':'b'", "{'a':'b'}")] {
        assert_eq!(Run::start(&stored, &format!("{{'id':'k'{rest}}}")).payloads(), [sent]);
    }
}

#[test]
fn a_null_in_a_reply_or_signal_clears_a_field_and_an_absent_one_does_not() {
    let (kept, cleared) = ("{'x':'old'}", "{}");
    for (value, payload, sent) in [
        ("{'nullable':'reply.x'}", "{'x':'new'}", "{'x':'new'}"),
        ("{'nullable':'reply.x'}", "{'x':null}", cleared),
        ("{'nullable':'reply.x'}", "{}", kept),
        ("{'nullable':'reply.x'}", "null", kept),
        ("{'nullable':'reply.a.0'}", "{'a':[null]}", cleared),
        ("{'nullable':'reply.a.0'}", "{'a':null}", cleared),
        ("{'nullable':'reply.a.0'}", "{'a':[]}", kept),
        ("{'nullable':'reply'}", "null", cleared),
        ("{'nullable':'state.y'}", "{}", cleared),
        ("{'nullable':'state.list.0'}", "{}", cleared),
        ("'reply.x?'", "{'x':null}", kept),
    ] {
        let wait = "'wait':'did','refused_by':'no','within':'1h'";
        for (action, update, kind) in
            [("SEND", "done", "did"), ("SEND", "refused", "no"), (wait, "done", "did"), (wait, "refused", "no")]
        {
            let first = format!("{{{action},'optional':true,'{update}':{{'x':{value}}}}}");
            let original = document(&format!("{first},{{SEND,'name':'b','fields':['x?']}}"));
            let mut run = Run::start(&Document::parse(&original.canonical()).unwrap(), "{'id':'k','x':'old'}");
            if action == wait {
                run.feed(Input::signal(Uuid::nil(), kind, json(payload).into(), None));
            } else {
                run.reply(kind, payload);
            }
            assert_eq!(run.payloads(), [sent], "{first} {payload}");
            // a model would replace an absent field with its default
            assert_eq!(run.instance.state.contains(&json("'x':null")), sent == cleared);
        }
    }
}

#[test]
fn comparisons_are_exact() {
    for (value, test, expected) in [
        ("9007199254740993", "'gt':9007199254740992", true),
        ("0.30000000000000000001", "'lte':0.3", false),
        ("100", "'eq':1.0e2", true),
        ("100", "'gte':100", true),
        ("'9.00'", "'lt':'10.00'", true),
        ("'10.50'", "'eq':10.5", true),
        ("'007'", "'eq':'7'", false),
        (r"'\u00e9'", "'in':['a','é']", true),
        ("true", "'eq':1", false),
        ("-1", "'lt':{'path':'state.n'}", true),
        ("'2026-03-01T01:00:00+02:00'", "'lt':'2026-02-28T23:30:00Z'", true),
        ("'2026-03-01T00:00:00.5Z'", "'gt':'2026-03-01T00:00:00Z'", true),
        ("'2026-03-01T00:00:00.0000000001Z'", "'lte':'2026-03-01T00:00:00Z'", false),
        ("'2026-03-01t01:00:00.000+01:00'", "'gte':'2026-03-01 00:00:00z'", true),
        ("'2026-03-01T01:00:00.000+01:00'", "'eq':'2026-03-01T00:00:00Z'", true),
        ("'2026-03-01T01:00:00.000+01:00'", "'in':['a','2026-03-01T00:00:00Z']", true),
        ("'2026-03-01T00:00:00Z'", "'ne':'never'", true),
        ("'2016-12-31T23:59:60.5Z'", "'lt':'2017-01-01T00:00:00Z'", true),
        ("'2026-02-28'", "'lt':'2026-03-01'", true),
        ("'2026-03-01'", "'gt':{'path':'state.y'}", false),
        ("null", "'lt':'2026-03-01'", false),
        ("null", "'ne':1", true),
        ("null", "'lt':1", false),
        ("null", "'set':false", true),
    ] {
        let document = document(&format!("{{SEND,'when':{{'path':'state.y?',{test}}}}}"));
        let status = Run::start(&document, &format!("{{'id':'k','y':{value}}}")).instance.status;
        assert_eq!(status, if expected { Status::Running } else { Status::Completed }, "{value} {test}");
    }
}

#[test]
fn what_cannot_be_evaluated_makes_the_saga_stuck_without_quoting_it() {
    let deep = format!("{{'id':'k','y':{}{}}}", "[".repeat(50_000), "]".repeat(50_000));
    let large = format!("{{'id':'k','y':'{}'}}", "canary".repeat(90_000));
    for (step, state, why) in [
        ("{SEND}", "['canary']", "not a valid JSON object"),
        ("{SEND}", "{'id':null}", "`state.id` must be set"),
        ("{SEND}", "{'id':'k','n':'canary'}", "must be an integer, not a string"),
        ("{SEND,'fields':{'a':'state.y.a'}}", "{'id':'k','y':{'canary':1}}", "`state.y.a` is not set"),
        ("{SEND,'fields':{'a':'state.y.0.a?'}}", deep.as_str(), "cannot select a field of an array"),
        ("{SEND,'fields':{'a':'state.y','b':'state.y'}}", large.as_str(), "larger than"),
        ("{SEND,'when':{'path':'state.id','gt':1}}", "{'id':'canary'}", "needs a decimal number, an RFC 3339"),
    ] {
        Run::start(&document(step), state).assert_stuck(why);
    }
    for (payload, why) in
        [("canary", "not valid JSON"), ("{'n':1}", "is not set"), ("{'n':1,'x':2}", "must be a string")]
    {
        let mut run = Run::start(&document("{SEND,'done':['n','x']}"), "{'id':'k'}");
        let before = run.instance.state.clone();
        run.reply("did", payload);
        run.assert_stuck(why);
        assert_eq!(run.instance.state, before);
    }
}

#[test]
fn values_without_a_common_order_make_the_saga_stuck_with_the_cause() {
    let (timestamp, date) = ("'2031-03-01T00:00:00Z'", "'2031-03-01'");
    for (one, other, why) in [
        (timestamp, date, "cannot order a timestamp and a date"),
        (timestamp, "2031", "cannot order a number and a timestamp"),
        (date, "'2031'", "cannot order a number and a date"),
        (timestamp, "'2031-03-01T00:00:00.5'", "UTC offset"),
        ("'2031-03-01T00:00:00'", "'2031-03-01T00:00:00'", "UTC offset"),
        (date, "'2031-02-30'", "an RFC 3339 timestamp or a date"),
    ] {
        let document = document("{SEND,'when':{'path':'state.list.0','lt':{'path':'state.list.1'}}}");
        for list in [format!("[{one},{other}]"), format!("[{other},{one}]")] {
            let run = Run::start(&document, &format!("{{'id':'k','list':{list}}}"));
            run.assert_stuck(why);
            assert!(!run.instance.reason.unwrap().contains("2031"));
        }
    }
}

#[test]
fn a_timestamp_is_neither_equal_nor_unequal_to_a_date_or_a_local_time() {
    for (value, why) in [("'2031-03-01'", "a timestamp and a date"), ("'2031-03-01T00:00:00'", "no UTC offset")] {
        for test in ["'eq':'2031-03-01T00:00:00Z'", "'ne':'2031-03-01T00:00:00Z'", "'in':['2031-03-01T00:00:00Z']"] {
            let document = document(&format!("{{SEND,'when':{{'path':'state.x',{test}}}}}"));
            Run::start(&document, &format!("{{'id':'k','x':{value}}}")).assert_stuck(why);
        }
    }
}

#[test]
fn samples_have_times_where_conditions_compare_them() {
    for constant in ["'2026-03-01T00:00:00Z'", "'2026-03-01'"] {
        for operator in ["lt", "lte", "gt", "gte", "eq"] {
            let document = document(&format!(
                "{{SEND,'done':['x','y']}},
                 {{SEND,'name':'b','when':{{'path':'state.list.0','lte':{{'path':'state.y'}}}}}},
                 {{SEND,'name':'c','when':{{'path':'state.x','gte':{{'path':'state.y'}}}}}},
                 {{SEND,'name':'d','when':{{'path':'state.x','{operator}':{constant}}}}}"
            ));
            let counts = document.samples().into_iter().map(|samples| completed_commands(&document, &samples));
            assert_eq!(Vec::from_iter(counts), [4, 3], "{operator} {constant}");
        }
    }
}

#[test]
fn an_invalid_signal_does_not_displace_a_valid_one() {
    for (done, invalid) in [("['x']", "{}"), ("{'x':{'nullable':'reply.x'}}", "[]")] {
        let steps = format!("{{'wait':'yes','within':'1h','done':{done}}},{{SEND,'fields':['x']}}");
        let mut run = Run::start(&document(&steps), "{'id':'k'}");
        for payload in [invalid, "{'x':1}", "{'x':'ana'}"] {
            run.feed(Input::signal(Uuid::nil(), "yes", json(payload).into(), None));
        }
        assert_eq!(run.payloads(), ["{'x':'ana'}"]);
    }
}

#[test]
fn no_element_is_dropped_from_the_parts() {
    let start = |by: &str, list: &str| {
        let step = format!("{{SEND,'each':{{'in':'state.list','by':{by}}},'fields':{{'p':'part'}}}}");
        Run::start(&document(&step), &format!("{{'id':'k','list':{list}}}"))
    };
    assert_eq!(start("'k'", "[{'k':'b#1'},{'k':7}]").payloads(), ["{'p':{'k':'b#1'}}", "{'p':{'k':7}}"]);
    assert_eq!(start("null", "['a',1,'a',1]").payloads(), ["{'p':'a'}", "{'p':1}"]);
    start("'k'", "[{'k':'canary','n':1},{'k':'b'},{'k':'canary','n':2}]").assert_stuck("elements 0 and 2");
    start("'k'", "[{'k':'a'},{'k':'a'}]").assert_stuck("same part name");
    start("null", "[1,'1']").assert_stuck("same part name");
    for element in ["{}", "null", "{'k':''}", "{'k':1.5}", r"{'k':'\u0000'}"] {
        start("'k'", &format!("[{{'k':'a'}},{element}]")).assert_stuck("element 1 of `state.list` has no part name");
    }
    start("null", &format!("{:?}", Vec::from_iter(0..201))).assert_stuck("at most 200 parts");
}

#[test]
fn samples_have_what_later_steps_read_and_take_both_branches() {
    let document = document(
        "{SEND,'each':{'in':'state.list','by':'k'},'fields':{'a':'part.a.b'},'done':{'map[part]':'reply.bin'}},
         {SEND,'name':'b','done':{'y':{'fields':{'inner':'reply.c'}},'n':'reply.n'}},
         {SEND,'name':'c','each':{'in':'state.list','by':'k'},'fields':{'a':'state.map[part].row','b':'state.y.inner.d'}},
         {SEND,'name':'d','when':{'all':[{'path':'state.n','gt':5},{'path':'state.x','set':true}]}}",
    );
    let counts = document.samples().into_iter().map(|samples| completed_commands(&document, &samples));
    assert_eq!(Vec::from_iter(counts), [4, 3]);
}

/// Runs the saga to its completion, and counts its commands.
fn completed_commands(document: &Document, samples: &Samples) -> usize {
    let mut run = Run::start(document, &serde_json::to_string(&samples.state).unwrap());
    let mut count = 0;
    while !run.sent.is_empty() {
        run.reply("did", &samples.replies["did"]);
        count += 1;
    }
    assert_eq!((run.instance.status, run.instance.reason), (Status::Completed, None));
    count
}

fn random_step(name: usize, random: &mut Rng) -> String {
    let mut pick = |choices: &[&'static str]| choices[random.usize(..choices.len())];
    let updates = [
        "[]",
        "['x']",
        "['x']",
        "['x?']",
        "['n']",
        "{'x':{'value':null}}",
        "{'x':{'nullable':'reply.maybe'}}",
        "{'n':{'value':9}}",
    ];
    let reads = ["[]", "[]", "[]", "['x']"];
    let tests =
        ["'state.x','set':true", "'state.x','set':false", "'state.n','gte':5", "'state.n','lt':5", "'state.n','ne':1"];
    let (one, other, operator) = (pick(&tests), pick(&tests), pick(&["all", "any", ""]));
    let when = if operator.is_empty() {
        "null".to_owned()
    } else {
        format!("{{'{operator}':[{{'path':{one}}},{{'path':{other}}}]}}")
    };
    let (fields, undo, done, refused) = (pick(&reads), pick(&reads), pick(&updates), pick(&updates));
    format!(
        "{{'name':'{name}','send':'do','when':{when},'optional':{},'fields':{fields},'done':{done},'refused':{refused},\
         'undo':[{{'send':'undo','fields':{undo}}}]}}",
        pick(&["true", "false"])
    )
}

#[test]
fn a_document_without_problems_never_reads_an_unset_field() {
    let (mut random, mut accepted) = (Rng::with_seed(74), 0);
    for _ in 0..1_000 {
        let [a, b, c, d] = [0, 1, 2, 3].map(|name| random_step(name, &mut random));
        let steps = format!("{a},{{'parallel':[{b},{c}]}},{d}");
        let document = document(&steps);
        if !steps.contains("'fields':['x']") || !document.problems().is_empty() {
            continue;
        }
        accepted += 1;
        for _ in 0..20 {
            let state =
                format!("{{'id':'k','n':{},'x':{}}}", random.u8(..10), if random.bool() { "'a'" } else { "null" });
            let mut run = Run::start(&document, &state);
            while !run.sent.is_empty() {
                random.shuffle(&mut run.sent);
                let kind =
                    if run.sent[0].message.kind == "undo" { "undone" } else { ["did", "did", "no"][random.usize(..3)] };
                let maybe = ["", ",'maybe':null", ",'maybe':'c'"][random.usize(..3)];
                run.reply(kind, &format!("{{'x':'b','n':{}{maybe}}}", random.u8(..10)));
            }
            assert!(run.instance.status.is_final(), "{steps}: {:?}", run.instance);
        }
    }
    assert!(accepted > 20, "{accepted}");
}

const FUNCTION: &str = "{'send':'do','stuck_on_failure':true,'undo':[{'send':'undo'}]}";

/// The first command has missed its deadline in one run, and is a dead letter in the other.
fn failed(steps: &str) -> [Run; 2] {
    let [mut late, mut dead] = [(); 2].map(|()| Run::start(&document(steps), "{'id':'k'}"));
    late.feed(Input::Deadline(late.instance.legs[0].doing.timer.clone().unwrap()));
    dead.feed(Input::GivenUp { operation: dead.sent[0].address.operation.clone(), reason: "a bug".into() });
    [late, dead]
}

#[test]
fn a_failing_function_makes_the_saga_stuck_until_it_replies() {
    for steps in [FUNCTION, "{'send':'do','stuck_on_failure':true,'pivot':true}"] {
        for (reply, status) in [("did", Status::Completed), ("no", Status::Compensated)] {
            for mut run in failed(steps) {
                assert_eq!((run.instance.status, run.sent.len()), (Status::Stuck, 1), "{steps}");
                run.reply(reply, "{}");
                assert_eq!(run.instance.status, status, "{steps}");
            }
        }
    }
}

#[test]
fn a_cancellation_or_a_parallel_refusal_compensates_a_failing_function() {
    for is_cancelled in [false, true] {
        for mut run in failed(&format!("{{'parallel':[{FUNCTION},{{SEND,'name':'b'}}]}}")) {
            assert_eq!(run.instance.status, Status::Stuck);
            run.sent.remove(0);
            run.reply(if is_cancelled { "did" } else { "no" }, "{}");
            if is_cancelled {
                assert_eq!(run.instance.status, Status::Stuck);
                run.feed(Input::Act(AuditInfo { actor: "a".into(), reason: "r".into() }, SagaAction::TurnBack));
            }
            run.reply("undone", "{}");
            assert_eq!(run.instance.status, Status::Compensated);
        }
    }
}

#[test]
fn a_parallel_function_is_stuck_only_if_it_would_lose_an_update() {
    const WHOLE: &str = "['id','n','flag','list','x?','y?','map?']";
    for (field, reads, [first, second], expected) in [
        ("n", "['n']", ["5", "7"], None),
        ("n", "['n']", ["5", "5"], None),
        ("x", "['x?']", ["'9.99'", "'9.99'"], None),
        ("x", "['x?']", ["'2027-02-01'", "'2027-02-01'"], None),
        ("x", WHOLE, ["'held'", "'held'"], Some("'held'")),
        ("list", "{'all':{'fields':['list']}}", ["[1]", "[2]"], None),
        ("n", "['n']", ["5", "0"], Some("5")),
        ("n", "['n']", ["0", "7"], Some("7")),
        ("list", "['list']", ["[1]", "[ ]"], Some("[1]")),
        ("n", "['flag']", ["5", "7"], Some("7")),
        ("flag", WHOLE, ["true", "true"], Some("true")),
    ] {
        let step =
            |name| format!("{{SEND,'name':'{name}','stuck_on_failure':true,'fields':{reads},'done':['{field}']}}");
        let mut run = Run::start(&document(&format!("{{'parallel':[{},{}]}}", step("a"), step("b"))), "{'id':'k'}");
        [first, second].iter().for_each(|value| run.reply("did", &format!("{{'{field}':{value}}}")));
        match expected {
            None => run.assert_stuck("one update would be lost"),
            Some(value) => {
                assert_eq!(run.instance.status, Status::Completed, "{field}: {first}, {second}");
                assert!(run.instance.state.contains(&json(&format!("'{field}':{value}"))), "{}", run.instance.state);
            }
        }
    }
}

#[test]
fn a_cancellation_waits_for_the_repair_of_a_lost_update() {
    let act = |run: &mut Run, action| run.feed(Input::Act(AuditInfo { actor: "a".into(), reason: "r".into() }, action));
    let step = |name| {
        format!(
            "{{'send':'do','name':'{name}','stuck_on_failure':true,'fields':['n'],'done':['n'],'undo':[{{'send':'undo','fields':['n']}}]}}"
        )
    };
    let steps = format!("{},{{'parallel':[{},{}]}}", step("first"), step("a"), step("b"));
    for cancels_after in 0..3 {
        let mut run = Run::start(&document(&steps), "{'id':'k'}");
        run.reply("did", "{'n':1}");
        let [a, b] = [0, 1].map(|index| run.sent[index].address.operation.clone());
        let reply = |operation: &OperationId, kind: &str, payload: &'static str| {
            Input::Reply(Reply {
                operation: operation.clone(),
                kind: kind.into(),
                payload: payload.into(),
                envelope: None,
            })
        };
        let undo = |operation: &OperationId| OperationId { direction: Direction::Undo, ..operation.clone() };
        // the undo of "a" uses that result too, so it is not sent before the repair
        let inputs = [reply(&a, "did", r#"{"n":6}"#), reply(&b, "did", r#"{"n":6}"#), reply(&undo(&b), "undone", "{}")];
        for (index, input) in inputs.into_iter().enumerate() {
            if index == cancels_after {
                act(&mut run, SagaAction::TurnBack);
            }
            run.feed(input);
        }
        assert_eq!(
            (run.instance.status, run.instance.waiting()),
            (Status::Stuck, vec![b.leg.clone()]),
            "{cancels_after}"
        );

        act(&mut run, SagaAction::Skip { step: "b".into(), answer: Some(json("{'n':11}")) });
        let undo_of_a = run.sent.iter().find(|send| send.address.operation == undo(&a)).unwrap();
        assert_eq!(&*undo_of_a.message.payload, br#"{"n":11}"#);
        for step in [&a, &b] {
            run.feed(reply(&undo(step), "undone", "{}"));
        }
        let last = run.sent.last().unwrap();
        assert_eq!((&*last.address.operation.leg.step, &*last.message.payload), ("first", &br#"{"n":11}"#[..]));
    }
}

#[test]
fn a_compensation_waits_a_limited_time_for_a_function_that_has_nothing_to_undo() {
    let document = document("{SEND,'stuck_on_failure':true,'within':'3d','refused':{'x':'reply.code'}}");
    for is_called_off in [false, true] {
        let mut run = Run::start(&document, "{'id':'k'}");
        let cancel = Input::Act(AuditInfo { actor: "a".into(), reason: "r".into() }, SagaAction::TurnBack);
        let timers = run.saga.advance_stored(&mut run.instance, cancel).unwrap().timers;
        let [Timer::Cancel { .. }, Timer::Set { name, after }] = &timers[..] else { panic!("{timers:?}") };
        assert_eq!((run.instance.status, after.as_secs()), (Status::Compensating, 600));
        match is_called_off {
            true => run.reply("no", super::super::functions::CALLED_OFF),
            false => run.feed(Input::Deadline(name.clone())),
        }
        assert_eq!(run.instance.status, Status::Compensated);
    }
}
