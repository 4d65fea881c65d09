//! Parallel functions that declare what they read.

use super::{running::Run, *};
use crate::{
    port::AuditInfo,
    saga::{Input, SagaAction, Status},
};

/// What a function reads, what it may change, and its reply.
type Function = (&'static str, &'static str, &'static str);

fn status(functions: &[Function]) -> Status {
    let steps = functions.iter().enumerate().map(|(number, (reads, changes, _))| {
        format!("{{SEND,'name':'f{number}','stuck_on_failure':true,'fields':[{reads}],'done':[{changes}]}}")
    });
    let document = document(&format!("{{'parallel':[{}]}}", Vec::from_iter(steps).join(",")));
    let mut run = Run::start(&document, "{'id':'k'}");
    for (.., reply) in functions {
        run.reply("did", reply);
    }
    run.instance.status
}

#[test]
fn a_saga_is_stuck_if_no_order_of_calls_gives_the_inputs() {
    const WHOLE: &str = "'id','n','flag','list','x?','y?','map?'";
    let cases: [(&str, &[Function], Status); 7] = [
        ("each reads the other's", &[("'flag'", "'n'", "{'n':1}"), ("'n'", "'flag'", "{'flag':true}")], Status::Stuck),
        ("equal flags", &[("'flag'", "'flag'", "{'flag':true}"); 2], Status::Stuck),
        (
            "a circle of three",
            &[("'flag'", "'n'", "{'n':1}"), ("'x?'", "'flag'", "{'flag':true}"), ("'n'", "'x'", "{'x':'a'}")],
            Status::Stuck,
        ),
        ("the reader may be first", &[("", "'n'", "{'n':1}"), ("'n'", "'flag'", "{'flag':true}")], Status::Completed),
        ("one changes nothing", &[("'flag'", "'n'", "{'n':0}"), ("'n'", "'flag'", "{'flag':true}")], Status::Completed),
        ("equal flags, unread", &[("", "'flag'", "{'flag':true}"); 2], Status::Completed),
        ("the whole state", &[(WHOLE, "'n'", "{'n':1}"), (WHOLE, "'flag'", "{'flag':true}")], Status::Completed),
    ];
    for (name, functions, expected) in cases {
        let mut functions = functions.to_vec();
        for _ in 0..2 {
            assert_eq!(status(&functions), expected, "{name}: {functions:?}");
            functions.reverse();
        }
    }
}

#[test]
fn a_loop_that_declares_every_field_but_its_list_does_not_take_the_whole_state() {
    let fields = "'id':'state.id','n':'state.n','flag':'state.flag','x':'state.x?','y':'state.y?','map':'state.map?'";
    let each = format!(
        "{{SEND,'name':'a','stuck_on_failure':true,'each':{{'in':'state.list'}},'fields':{{{fields},'item':'part'}},'done':['n']}}"
    );
    let other = "{SEND,'name':'b','stuck_on_failure':true,'fields':['n'],'done':['flag']}";
    let mut run = Run::start(&document(&format!("{{'parallel':[{each},{other}]}}")), "{'id':'k','list':['p']}");
    run.reply("did", "{'n':1}");
    run.reply("did", "{'flag':true}");
    assert_eq!(run.instance.status, Status::Stuck);
}

#[test]
fn a_condition_counts_as_a_read_once_it_no_longer_holds() {
    for (limit, expected) in [(1, Status::Stuck), (9, Status::Completed)] {
        let step = |name, when, changes| {
            format!(
                "{{SEND,'name':'{name}','stuck_on_failure':true,'when':{when},'fields':['id'],'done':['{changes}']}}"
            )
        };
        let first = step("a", "{'path':'state.flag','eq':false}".to_owned(), "n");
        let second = step("b", format!("{{'path':'state.n','lt':{limit}}}"), "flag");
        let mut run = Run::start(&document(&format!("{{'parallel':[{first},{second}]}}")), "{'id':'k'}");
        run.reply("did", "{'n':1}");
        run.reply("did", "{'flag':true}");
        assert_eq!(run.instance.status, expected);
    }
}

#[test]
fn two_steps_that_test_and_set_one_flag_are_stuck() {
    let step = "SEND,'stuck_on_failure':true,'when':{'path':'state.flag','eq':false},'fields':['id'],'done':['flag']";
    let steps = format!("{{'parallel':[{{{step},'name':'a'}},{{{step},'name':'b'}}]}}");
    let mut run = Run::start(&document(&steps), "{'id':'k'}");
    run.reply("did", "{'flag':true}");
    run.reply("did", "{'flag':true}");
    assert_eq!(run.instance.status, Status::Stuck);
}

#[test]
fn parallel_undos_conflict_like_their_steps() {
    for (reads, expected) in [("flag", Status::Stuck), ("id", Status::Compensated)] {
        let undo = format!("{{'send':'undo','fields':['{reads}'],'done':['flag']}}");
        let step = |name| format!("{{'send':'do','name':'{name}','stuck_on_failure':true,'undo':[{undo}]}}");
        let steps = format!("{{'parallel':[{},{}]}},{{'send':'do','pivot':true}}", step("a"), step("b"));
        let mut run = Run::start(&document(&steps), "{'id':'k'}");
        for kind in ["did", "did", "no", "undone", "undone"] {
            run.reply(kind, "{'flag':true}");
        }
        // a skip must not drop the result
        let skip = SagaAction::Skip { step: "b".into(), answer: None };
        run.feed(Input::Act(AuditInfo { actor: "a".into(), reason: "r".into() }, skip));
        assert_eq!(run.instance.status, expected);
    }
}

#[test]
fn a_result_from_a_stale_input_does_not_overwrite_a_later_value() {
    const WHOLE: &str = "'id','n','flag','list','x?','y?','map?'";
    let price = ("'flag'", "'n'", "{'n':100}");
    // the status if the other function replies first, and if it replies last
    let cases: [(&str, Function, [Status; 2]); 6] = [
        ("sets both", ("", "'flag','n'", "{'flag':true,'n':80}"), [Status::Stuck, Status::Completed]),
        ("sets the earlier value", ("", "'flag','n'", "{'flag':true,'n':0}"), [Status::Stuck, Status::Completed]),
        ("agrees", ("", "'flag','n'", "{'flag':true,'n':100}"), [Status::Completed; 2]),
        ("leaves the input", ("", "'flag','n'", "{'flag':false,'n':80}"), [Status::Completed; 2]),
        ("whole state, changes both", (WHOLE, "'flag','n'", "{'flag':true,'n':80}"), [Status::Stuck; 2]),
        ("whole state, changes the input", (WHOLE, "'flag','n'", "{'flag':true,'n':0}"), [Status::Completed; 2]),
    ];
    for (name, other, expected) in cases {
        assert_eq!([status(&[other, price]), status(&[price, other])], expected, "{name}");
    }
    let chain = [("", "'n','x'", "{'n':80,'x':'a'}"), ("'x?'", "'flag'", "{'flag':true}"), price];
    assert_eq!(status(&chain), Status::Stuck);
}

#[test]
fn a_signal_or_a_command_beside_a_function_counts_as_a_writer() {
    for other in ["'wait':'yes','within':'1d'", "SEND"] {
        let price = "{SEND,'name':'price','stuck_on_failure':true,'fields':['flag'],'done':['n']}";
        let document = document(&format!("{{'parallel':[{{{other},'name':'other','done':['flag','n']}},{price}]}}"));
        assert!(document.warnings().concat().contains("all change `state.n`"), "{other}");
        let mut run = Run::start(&document, "{'id':'k'}");
        let payload = "{'flag':true,'n':80}";
        match other {
            "SEND" => run.reply("did", payload),
            _ => run.feed(Input::signal(uuid::Uuid::nil(), "yes", json(payload).into(), None)),
        }
        run.reply("did", "{'n':100}");
        run.assert_stuck("`state.flag`");
    }
}

fn signal(run: &mut Run, kind: &str, payload: &str) {
    run.feed(Input::signal(uuid::Uuid::nil(), kind, json(payload).into(), None));
}

#[test]
fn the_condition_of_a_wait_counts_as_a_read_beside_any_step() {
    let quote = "{'name':'quote','wait':'yes','within':'1d','when':{'path':'state.n','gte':100},'done':['n']}";
    for cut in [
        "SEND,'stuck_on_failure':true,'fields':['n']",
        "SEND,'stuck_on_failure':true,'fields':['id','n','flag','list','x?','y?','map?']",
        "SEND,'fields':['n']",
        "'wait':'nay','within':'1d'",
    ] {
        let document = document(&format!("{{'parallel':[{{'name':'cut',{cut},'done':['n']}},{quote}]}}"));
        assert!(document.warnings().concat().contains("all change `state.n`"), "{cut}");
        for (n, status) in [(200, Status::Completed), (100, Status::Stuck)] {
            let mut run = Run::start(&document, &format!("{{'id':'k','n':{n}}}"));
            let result = format!("{{'n':{}}}", n - 10);
            if cut.starts_with("SEND") {
                run.reply("did", &result)
            } else {
                signal(&mut run, "nay", &result)
            }
            // the second signal does not replace the valid first one
            for payload in ["{'n':900}", "{'n':90}"] {
                signal(&mut run, "yes", payload);
                assert_eq!(run.instance.status, status, "{cut}");
            }
            let skip = SagaAction::Skip { step: "quote".into(), answer: Some(json("{'n':890}")) };
            run.feed(Input::Act(AuditInfo { actor: "ana".into(), reason: "a test".into() }, skip));
            assert_eq!(run.instance.status, Status::Completed, "{cut}");
        }
    }
}

#[test]
fn a_wait_and_a_function_that_read_each_others_results_conflict_in_either_order() {
    let wait = "{'wait':'yes','within':'1d','when':{'path':'state.flag','eq':true},'done':['n']}";
    let screen = "{SEND,'stuck_on_failure':true,'fields':['n'],'done':['flag']}";
    let document = document(&format!("{{'parallel':[{wait},{screen}]}}"));
    for is_signal_first in [false, true] {
        let mut run = Run::start(&document, "{'id':'k','flag':true}");
        if is_signal_first {
            signal(&mut run, "yes", "{'n':900}");
        }
        run.reply("did", "{'flag':false}");
        signal(&mut run, "yes", "{'n':900}");
        run.assert_stuck("no order of calls");
    }
}

#[test]
fn a_command_conflicts_with_a_function_in_either_order_but_not_with_another_command() {
    let pairs: [[Function; 2]; 2] = [
        [("'n'", "'n'", "{'n':5}"), ("'n'", "'n'", "{'n':20}")],
        [("'flag'", "'n'", "{'n':1}"), ("'n'", "'flag'", "{'flag':true}")],
    ];
    for pair in pairs {
        for functions in [[true, false], [false, true], [false, false]] {
            let steps = [0, 1].map(|at| {
                let ((reads, changes, _), is_function) = (pair[at], functions[at]);
                format!(
                    "{{SEND,'name':'s{at}','stuck_on_failure':{is_function},'fields':[{reads}],'done':[{changes}]}}"
                )
            });
            let mut run = Run::start(&document(&format!("{{'parallel':[{}]}}", steps.join(","))), "{'id':'k'}");
            for (.., reply) in pair {
                run.reply("did", reply);
            }
            assert_eq!(run.instance.status == Status::Stuck, functions.contains(&true), "{pair:?} {functions:?}");
        }
    }
}

#[test]
fn a_commands_reply_does_not_overwrite_a_signals_value() {
    let steps = "{'parallel':[{'wait':'yes','within':'1d','done':['n']},{SEND,'fields':['n'],'done':['n']}]}";
    assert!(document(steps).warnings().concat().contains("all change `state.n`"));
    let mut run = Run::start(&document(steps), "{'id':'k','n':100}");
    run.feed(Input::signal(uuid::Uuid::nil(), "yes", json("{'n':50}").into(), None));
    run.reply("did", "{'n':120}");
    run.assert_stuck("`state.n`");
}

#[test]
fn a_commands_compensation_conflicts_with_a_functions_undo_in_either_order() {
    for functions in [[true, false], [false, true], [false, false]] {
        let undo = "'undo':[{'send':'undo','fields':['n'],'done':['n']}]";
        let [a, b] =
            [0, 1].map(|at| format!("{{'send':'do','name':'s{at}','stuck_on_failure':{},{undo}}}", functions[at]));
        let document = document(&format!("{{'parallel':[{a},{b}]}},{{'send':'do','pivot':true}}"));
        let mut run = Run::start(&document, "{'id':'k'}");
        for (kind, n) in [("did", 0), ("did", 0), ("no", 0), ("undone", 60), ("undone", 40)] {
            run.reply(kind, &format!("{{'n':{n}}}"));
        }
        let is_checked = functions.contains(&true);
        assert_eq!(run.instance.status == Status::Stuck, is_checked, "{functions:?}");
        assert_eq!(document.warnings().concat().contains("the undos of the parallel steps"), is_checked);
    }
}
