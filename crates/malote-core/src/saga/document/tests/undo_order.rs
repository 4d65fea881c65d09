//! Undos that wait for a failed undo, or for another step's result.

use super::{running::Run, *};
use crate::{
    port::AuditInfo,
    saga::{ErasedSaga, Input, SagaAction, Status, Timer},
};
use serde_json::Value;

/// Fails every undo that is sent after three steps or parts with these undos, and retries the saga. Returns the failed legs.
fn fail_and_retry(undos: &[&str]) -> Vec<String> {
    let steps = undos.iter().enumerate().map(|(number, undo)| {
        let each = if undos.len() == 1 { ",'each':{'in':'state.list'}" } else { "" };
        format!("{{'send':'do','name':'s{number}','stuck_on_failure':true{each},'undo':[{{'send':'undo',{undo}}}]}},")
    });
    let document = document(&format!("{}{{'send':'do','pivot':true}}", String::from_iter(steps)));
    let mut run = Run::start(&document, "{'id':'k','list':[1,2,3]}");
    for kind in ["did", "did", "did", "no"] {
        run.reply(kind, "{}");
    }
    let mut failed = Vec::new();
    while let Some(undo) = run.sent.pop() {
        failed.push(undo.address.operation.leg.to_string());
        run.feed(Input::GivenUp { operation: undo.address.operation, reason: "it has failed".into() });
    }
    assert_eq!(run.instance.status, Status::Stuck, "{undos:?}");

    act(&mut run, SagaAction::Retry { step: None });
    for at in (0..3).rev() {
        let sent = Vec::from_iter(run.sent.iter().map(|send| &send.address.operation.leg));
        assert_eq!(sent, [&run.instance.legs[at].id], "{undos:?}");
        // an undo that reads the field gets the previous result
        let payload: Value = serde_json::from_slice(&run.sent[0].message.payload).unwrap();
        let state: Value = serde_json::from_str(&run.instance.state).unwrap();
        assert!(payload.get("n").is_none_or(|n| *n == state["n"]), "{undos:?}: {payload}, {state}");
        run.reply("undone", &format!("{{'n':{}}}", at + 1));
    }
    assert_eq!(run.instance.status, Status::Compensated, "{undos:?}");
    failed
}

#[test]
fn a_failed_undo_holds_back_those_that_share_its_state_and_a_retry_keeps_their_order() {
    let (neither, reads, sets, both) =
        ("'fields':['id']", "'fields':['n']", "'done':['n']", "'fields':['n'],'done':['n']");
    let cases: [(&[&str], usize); 9] = [
        (&[neither; 3], 3),
        (&[reads; 3], 3),
        (&[both; 3], 1),
        (&[neither, reads, sets], 1),
        (&[sets, neither, reads], 2),
        (&[sets, neither, sets], 2),
        (&[reads], 3),
        (&[both], 1),
        (&["'done':{'map[part]':'reply.n'}"], 3),
    ];
    for (undos, count) in cases {
        assert_eq!(fail_and_retry(undos).len(), count, "{undos:?}");
    }
}

/// A function step with these members, and an undo with those.
fn function(name: &str, members: &str, undo: &str) -> String {
    format!("{{'send':'do','name':'{name}','stuck_on_failure':true,{members},'undo':[{{'send':'undo',{undo}}}]}}")
}

fn act(run: &mut Run, action: SagaAction) {
    run.feed(Input::Act(AuditInfo { actor: "a".into(), reason: "r".into() }, action));
}

fn fail_last(run: &mut Run) {
    let operation = run.sent.pop().unwrap().address.operation;
    run.feed(Input::GivenUp { operation, reason: "it has failed".into() });
}

#[test]
fn an_undo_gets_the_late_result_of_another_step_unless_that_was_undone_without_it() {
    let (wallet, hotel) =
        (function("wallet", "'fields':['id']", "'fields':['n']"), function("hotel", "'done':['n']", "'fields':['id']"));
    for steps in [format!("{wallet},{hotel}"), format!("{{'parallel':[{wallet},{hotel}]}}")] {
        for (has_undo_failed, is_result_first) in [(false, true), (true, true), (false, false)] {
            let mut run = Run::start(&document(&steps), "{'id':'k'}");
            run.reply("did", "{}");
            act(&mut run, SagaAction::Compensate);
            assert_eq!(run.payloads(), ["{}", "{'id':'k'}"], "{steps}");
            if has_undo_failed {
                fail_last(&mut run);
                assert_eq!((run.instance.status, run.sent.len()), (Status::Stuck, 1), "{steps}");
                act(&mut run, SagaAction::Retry { step: None });
            }
            let mut replies = [("did", "{'n':30}"), ("undone", "{}")];
            if !is_result_first {
                replies.reverse();
                run.sent.swap(0, 1);
            }
            replies.into_iter().for_each(|(kind, payload)| run.reply(kind, payload));
            let n = if is_result_first { 30 } else { 0 };
            assert_eq!(run.payloads(), [format!("{{'n':{n}}}")], "{steps}");
            assert!(run.instance.state.contains(&format!("\"n\":{n}")), "{steps}: {}", run.instance.state);
        }
    }
}

#[test]
fn the_undo_of_a_function_waits_for_the_result_of_a_parallel_command() {
    let wallet = function("wallet", "'fields':['id']", "'fields':['n']");
    let book = "{'send':'do','name':'book','done':['n'],'undo':[{'send':'undo'}]}";
    let mut run = Run::start(&document(&format!("{{'parallel':[{wallet},{book}]}}")), "{'id':'k'}");
    run.reply("did", "{}");
    act(&mut run, SagaAction::Compensate);
    run.reply("did", "{'n':30}");
    assert_eq!(run.payloads(), ["{}", "{'n':30}"]);
}

#[test]
fn parallel_undos_that_use_each_others_results_wait_for_them_or_make_the_saga_stuck() {
    let (a, b) =
        (function("a", "'done':['n']", "'fields':['flag']"), function("b", "'done':['flag']", "'fields':['n']"));
    let cancelled = || {
        let mut run = Run::start(&document(&format!("{{'parallel':[{a},{b}]}}")), "{'id':'k'}");
        act(&mut run, SagaAction::Compensate);
        assert_eq!(run.sent.len(), 2, "no undo is sent");
        run
    };
    let mut run = cancelled();
    run.reply("did", "{'n':70}");
    run.reply("did", "{'flag':true}");
    assert_eq!(run.payloads(), ["{'flag':true}", "{'n':70}"]);

    for (late, status) in [("{'n':0}", Status::Compensating), ("{'n':70}", Status::Stuck)] {
        let mut run = cancelled();
        for at in 0..2 {
            run.feed(Input::Deadline(run.instance.legs[at].doing.timer.clone().unwrap()));
        }
        assert_eq!(run.payloads()[2..], ["{'n':0}"]);
        run.reply("did", late);
        run.sent.remove(0);
        run.reply("undone", "{}");
        assert_eq!(run.instance.status, status, "{late}");
        if status == Status::Stuck {
            act(&mut run, SagaAction::Skip { step: "a".into(), answer: Some(json(late)) });
        }
        run.reply("undone", "{}");
        assert_eq!(run.instance.status, Status::Compensated, "{late}");
    }
}

#[test]
fn an_undo_that_takes_the_whole_state_waits_only_if_its_own_step_has_answered() {
    let all = "'fields':['id','n','flag','list','x?','y?','map?']";
    let steps =
        format!("{{'parallel':[{},{}]}}", function("a", "'done':['flag']", all), function("b", "'done':['n']", all));
    for (has_answered, undos) in [(true, 1), (false, 2)] {
        let mut run = Run::start(&document(&steps), "{'id':'k'}");
        if has_answered {
            run.reply("did", "{'flag':true}");
        }
        run.sent.clear();
        act(&mut run, SagaAction::Compensate);
        assert_eq!(run.sent.len(), undos);
    }
}

#[test]
fn a_function_waits_for_a_failed_command_and_is_not_released_without_its_result() {
    let (wallet, book) = (
        function("wallet", "'fields':['id']", "'fields':['n']"),
        "{'send':'do','name':'book','undo':[{'send':'undo','done':['n']}]}",
    );
    let mut run = Run::start(&document(&format!("{wallet},{book},{{'send':'do','pivot':true}}")), "{'id':'k'}");
    ["did", "did", "no"].into_iter().for_each(|kind| run.reply(kind, "{}"));
    fail_last(&mut run);
    act(&mut run, SagaAction::Skip { step: "book".into(), answer: None });
    assert_eq!((run.instance.status, run.sent.len()), (Status::Stuck, 0));
    act(&mut run, SagaAction::Skip { step: "book".into(), answer: Some(r#"{"n":30}"#.into()) });
    assert_eq!(run.payloads(), ["{'n':30}"]);
}

#[test]
fn the_list_of_a_loop_stays_while_its_undo_has_failed() {
    let (filter, fly) = (
        function("filter", "'fields':['id']", "'done':['list']"),
        function("fly", "'each':{'in':'state.list'}", "'fields':{'p':'part'}"),
    );
    let mut run =
        Run::start(&document(&format!("{filter},{fly},{{'send':'do','pivot':true}}")), "{'id':'k','list':[1]}");
    ["did", "did", "no"].into_iter().for_each(|kind| run.reply(kind, "{}"));
    fail_last(&mut run);
    assert_eq!((run.instance.status, run.sent.len()), (Status::Stuck, 0));
}

/// Steps of a group with the fields that each sets and its undo reads. `*` stands for the whole state.
fn group(members: &[(&str, &str, &str)]) -> String {
    let steps = members.iter().map(|(name, sets, reads)| {
        let reads = if *reads == "*" { "'id','n','flag','list','x?','y?','map?'" } else { reads };
        function(name, &format!("'fields':['id','n'],'done':[{sets}]"), &format!("'fields':[{reads}]"))
    });
    format!("{{'parallel':[{}]}}", Vec::from_iter(steps).join(","))
}

fn sent_undos(run: &Run) -> Vec<String> {
    let undos = run.sent.iter().filter(|send| send.address.undoes.is_some());
    undos.map(|send| send.address.operation.leg.to_string()).collect()
}

fn pass_deadlines(run: &mut Run) {
    let timers = Vec::from_iter(run.instance.legs.iter().filter_map(|leg| leg.doing.timer.clone()));
    timers.into_iter().for_each(|timer| run.feed(Input::Deadline(timer)));
}

#[test]
fn an_undo_waits_for_the_repair_of_a_result_that_it_uses() {
    let mut run = Run::start(
        &document(&group(&[("cover", "", "'n'"), ("a", "'n'", "'id'"), ("b", "'n'", "'id'")])),
        "{'id':'k'}",
    );
    ["{}", "{'n':70}", "{'n':30}"].into_iter().for_each(|result| run.reply("did", result));
    act(&mut run, SagaAction::TurnBack);
    assert_eq!(sent_undos(&run), ["a"]);
    run.reply("undone", "{}");
    act(&mut run, SagaAction::Skip { step: "b".into(), answer: Some(json("{'n':100}")) });
    assert_eq!(run.payloads(), ["{'n':100}", "{'id':'k'}"]);
}

#[test]
fn a_mutual_wait_ends_with_one_of_its_own_undos_and_a_retry_does_not_prolong_it() {
    let steps = group(&[("room", "'flag'", "'n'"), ("boat", "'n'", "'flag'"), ("deposit", "", "*")]);
    let document = document(&steps.replace("'stuck_on_failure'", "'within':'1d','stuck_on_failure'"));
    let mut run = Run::start(&document, "{'id':'k'}");
    run.sent.swap(0, 2);
    run.reply("did", "{}");
    act(&mut run, SagaAction::TurnBack);
    let retry = Input::Act(AuditInfo { actor: "a".into(), reason: "r".into() }, SagaAction::Retry { step: None });
    let timers = run.saga.advance_stored(&mut run.instance, retry).unwrap().timers;
    assert!(matches!(timers.last(), Some(Timer::Set { after, .. }) if after.as_secs() == 30), "{timers:?}");
    pass_deadlines(&mut run);
    assert_eq!(sent_undos(&run), ["boat"]);
}

#[test]
fn the_result_of_a_command_reaches_all_undos_or_none() {
    let reader = |name| function(name, "'fields':['id']", "'fields':['n']");
    let document = document(&format!("{},{},{{SEND,'name':'fare','done':['n']}}", reader("open"), reader("seat")));
    for (is_in_time, input) in [(true, "{'n':30}"), (false, "{'n':0}")] {
        let mut run = Run::start(&document, "{'id':'k'}");
        run.reply("did", "{}");
        run.reply("did", "{}");
        act(&mut run, SagaAction::TurnBack);
        assert!(sent_undos(&run).is_empty());
        if !is_in_time {
            pass_deadlines(&mut run);
        }
        run.reply("did", "{'n':30}");
        for _ in 0..2 {
            assert_eq!(run.payloads(), [input]);
            run.reply("undone", "{}");
        }
        assert_eq!(run.instance.status, Status::Compensated);
    }
}

#[test]
fn a_loop_in_a_group_is_undone_from_last_to_first_although_its_first_part_is_unanswered() {
    for reads in ["*", "'n'"] {
        let steps = group(&[("room", "", reads), ("boat", "'n'", "'id'")])
            .replace("'name':'room'", "'name':'room','each':{'in':'state.list'}");
        let mut run = Run::start(&document(&steps), "{'id':'k','list':[1,2]}");
        let [first, _] = std::mem::take(&mut run.sent).try_into().unwrap();
        run.feed(Input::deferred(&first.address.operation));
        run.reply("did", "{}");
        act(&mut run, SagaAction::TurnBack);
        let mut order = Vec::new();
        while !run.sent.is_empty() {
            order.push(sent_undos(&run).remove(0));
            run.reply("undone", "{}");
        }
        order.retain(|leg| leg != "boat");
        assert_eq!(order, ["room#2", "room#1"], "{reads}");
    }
}

#[test]
fn an_undo_that_only_sets_a_field_follows_the_result_in_that_field() {
    let (waive, quote) =
        (function("waive", "'fields':['id']", "'done':['n']"), function("quote", "'done':['n']", "'fields':['id']"));
    let mut run = Run::start(&document(&format!("{{'parallel':[{waive},{quote}]}}")), "{'id':'k'}");
    run.reply("did", "{}");
    act(&mut run, SagaAction::TurnBack);
    assert_eq!(sent_undos(&run), ["quote"]);
    for (kind, payload) in [("did", "{'n':30}"), ("undone", "{}"), ("undone", "{'n':0}")] {
        run.reply(kind, payload);
    }
    assert!(
        run.instance.status == Status::Compensated && run.instance.state.contains(r#""n":0"#),
        "{}",
        run.instance.state
    );
}

#[test]
fn a_whole_state_undo_that_sets_a_field_of_a_result_waits_for_it() {
    let all = "'fields':['id','n','flag','list','x?','y?','map?'],'done':['n']";
    let (waive, quote) =
        (function("waive", "'fields':['id']", all), function("quote", "'done':['n']", "'fields':['id']"));
    let mut run = Run::start(&document(&format!("{{'parallel':[{waive},{quote}]}}")), "{'id':'k'}");
    act(&mut run, SagaAction::TurnBack);
    assert_eq!(sent_undos(&run), ["quote"]);
}

#[test]
fn an_empty_undo_waits_for_a_result_only_if_a_higher_version_has_a_real_one() {
    let price = function("price", "'fields':['n']", "'fields':['n']");
    let first = document(&format!("{price},{{SEND,'name':'fare','done':['n']}}")).with_real_undos(Some([].into()));
    let second = Document::parse(&first.canonical().replace(r#""version":1"#, r#""version":2"#)).unwrap();
    let renamed = Document::parse(
        &second.canonical().replace(r#""send":"undo""#, r#""send":"refund""#).replace(r#""undo":{"#, r#""refund":{"#),
    )
    .unwrap();
    for (second, undos, sent) in
        [(&second, vec![], 1), (&second, vec!["undo".to_owned()], 0), (&renamed, vec!["refund".to_owned()], 0)]
    {
        let second = second.clone().with_real_undos(Some(undos.into_iter().collect()));
        let mut run = Run::start(&first.clone().with_later_undos([&second].into_iter()), "{'id':'k'}");
        run.reply("did", "{}");
        act(&mut run, SagaAction::TurnBack);
        assert_eq!(sent_undos(&run).len(), sent);
    }
}

#[test]
fn an_operator_cannot_drop_a_conflicting_result_that_another_undo_uses() {
    for (reads, status) in [("'flag'", Status::Stuck), ("'id'", Status::Compensating)] {
        let wallet = function("wallet", "'fields':['id']", &format!("'fields':[{reads}]"));
        let steps = format!("{wallet},{}", group(&[("car", "'n'", "'id'"), ("van", "'n','flag'", "'id'")]));
        let mut run = Run::start(&document(&steps), "{'id':'k'}");
        ["{}", "{'n':5}", "{'n':7,'flag':true}"].into_iter().for_each(|result| run.reply("did", result));
        act(&mut run, SagaAction::Skip { step: "van".into(), answer: None });
        run.assert_stuck("ran beside this one");
        act(&mut run, SagaAction::Compensate);
        run.reply("undone", "{}");
        assert_eq!(run.instance.status, status, "{reads}");
        if status == Status::Stuck {
            act(&mut run, SagaAction::Skip { step: "van".into(), answer: Some(json("{'n':12,'flag':true}")) });
            run.reply("undone", "{}");
            assert_eq!(run.payloads(), ["{'flag':true}"]);
        }
    }
}
