//! A function step with `each` is a loop. `tests/sequential` compares its outcomes with a sequential program's.

use super::{running::Run, *};
use crate::{
    port::AuditInfo,
    saga::{Input, Leg, SagaAction, Status, StepState, document::Upgrade},
};

const STATE: &str = "{'id':'k','list':['c','a','b']}";
const LOOP: &str = "'name':'a','send':'do','stuck_on_failure':true,'each':{'in':'state.list'},'fields':{'p':'part'}";
const UNDO: &str = "'undo':[{'send':'undo','fields':{'p':'part'}}]";

fn start(steps: &str) -> Run {
    let document = document(&steps.replace("LOOP", LOOP).replace("UNDO", UNDO));
    assert_eq!(document.problems(), [""; 0]);
    Run::start(&document, STATE)
}

fn second_version(document: &Document) -> Document {
    Document::parse(&document.canonical().replace(r#""version":1"#, r#""version":2"#)).unwrap()
}

impl Run {
    fn act(&mut self, action: SagaAction) {
        self.feed(Input::Act(AuditInfo { actor: "ana".into(), reason: "a test".into() }, action));
    }

    /// The last command defers its reply.
    fn defer(&mut self) {
        let operation = &self.sent.last().unwrap().address.operation;
        self.feed(Input::deferred(operation));
    }

    #[track_caller]
    fn assert_sent(&self, parts: &[&str]) {
        assert_eq!(self.payloads(), Vec::from_iter(parts.iter().map(|part| format!("{{'p':'{part}'}}"))));
    }
}

#[test]
fn deferred_parts_wait_together_and_their_results_keep_the_order_of_the_list() {
    let mut run = start("{LOOP,UNDO,'done':{'map[part]':'reply.n'}}");
    let first = Input::deferred(&run.sent[0].address.operation);
    run.defer();
    run.feed(first);
    run.assert_sent(&["c", "a"]);
    run.reply("did", "{'n':1}");
    run.assert_sent(&["a"]);
    run.defer();
    run.sent.reverse();
    run.reply("did", "{'n':3}");
    run.reply("did", "{'n':2}");
    assert_eq!(run.instance.status, Status::Completed);
    assert!(run.instance.state.contains(&json("'map':{'c':1,'a':2,'b':3}")), "{}", run.instance.state);
}

#[test]
fn a_loop_keeps_the_order_of_the_entries_that_were_there() {
    let document = document(&format!("{{{LOOP},{UNDO},'done':{{'map[part]':'reply.n'}}}}"));
    let mut run = Run::start(&document, "{'id':'k','list':['c','a'],'map':{'z':0,'a':0,'m':0}}");
    run.reply("did", "{'n':1}");
    run.reply("did", "{'n':2}");
    assert!(run.instance.state.contains(&json("'map':{'z':0,'m':0,'c':1,'a':2}")), "{}", run.instance.state);
}

#[test]
fn the_keys_of_an_object_run_in_the_order_in_which_they_were_written() {
    let document = document(&format!("{{{},{UNDO}}}", LOOP.replace("state.list", "state.map")));
    let mut run = Run::start(&document, "{'id':'k','map':{'c':1,'a':2,'b':3}}");
    for part in ["c", "a", "b"] {
        run.assert_sent(&[part]);
        run.reply("did", "{}");
    }
}

#[test]
fn parts_that_read_and_set_a_flag_are_stuck_only_if_they_overlap() {
    for (is_deferred, expected) in [(false, Status::Running), (true, Status::Stuck)] {
        let mut run = start(&format!("{{{},UNDO,'done':['flag']}}", LOOP.replace("'p':'part'", "'f':'state.flag'")));
        if is_deferred {
            run.defer();
        }
        run.reply("did", "{'flag':true}");
        run.reply("did", "{'flag':true}");
        assert_eq!(run.instance.status, expected);
    }
}

#[test]
fn a_retry_and_a_skip_resume_a_stuck_loop() {
    let mut run = start("{'send':'do','pivot':true},{LOOP}");
    run.reply("did", "{}");
    run.reply("no", "{}");
    run.assert_stuck("a#c");
    run.act(SagaAction::Retry { step: None });
    run.assert_sent(&["c"]);
    run.reply("no", "{}");
    run.act(SagaAction::Skip { step: "a#b".into(), answer: None });
    run.assert_stuck("a#c");
    run.act(SagaAction::Skip { step: "a#c".into(), answer: None });
    run.assert_sent(&["a"]);
    assert_eq!(Vec::from_iter(run.instance.waiting().iter().map(ToString::to_string)), ["a#a"]);
}

#[test]
fn an_undo_gets_its_element_although_a_later_step_has_changed_the_list() {
    let each = LOOP.replace("'state.list'", "'state.list','by_position':true");
    let mut run = start(&format!("{{{each},UNDO}},{{SEND,'name':'b','done':['list']}},{{'send':'do','pivot':true}}"));
    for _ in 0..3 {
        run.reply("did", "{}");
    }
    run.reply("did", "{'list':['z']}");
    run.reply("no", "{}");
    for part in ["b", "a", "c"] {
        run.assert_sent(&[part]);
        run.reply("undone", "{}");
    }
    assert_eq!(run.instance.status, Status::Compensated);
}

#[test]
fn an_undo_gets_its_element_although_the_version_of_an_upgrade_changes_the_list() {
    let each = LOOP.replace("'state.list'", "'state.list','by_position':true");
    let steps = format!("{{{each},{UNDO}}},{{SEND,'name':'b'}},CHANGE{{'send':'do','pivot':true}}");
    let old = document(&steps.replace("CHANGE", ""));
    let new = document(&steps.replace("CHANGE", "{SEND,'name':'c','done':['list']},"));
    let new = second_version(&new);
    assert_eq!([old.keeps_elements(), new.keeps_elements()], [false, true]);
    let mut run = Run::start(&old, STATE);
    for _ in 0..3 {
        run.reply("did", "{}");
    }
    run.instance = Upgrade::new(&old, &new).apply(&run.instance).unwrap();
    run.saga = new.saga();
    run.act(SagaAction::upgrade(new.version(), &[]));
    run.reply("did", "{}");
    run.reply("did", "{'list':['z']}");
    run.reply("no", "{}");
    for part in ["b", "a", "c"] {
        run.assert_sent(&[part]);
        run.reply("undone", "{}");
    }
}

#[test]
fn an_upgrade_adds_an_undo_to_a_loop_only_until_its_list_has_changed() {
    let by_step = ("{SEND,'name':'b','done':['list']}", &[("did", "{'list':['z']}")][..]);
    let by_undo = (
        "{'name':'b','send':'do','undo':[{'send':'undo','done':['list']}]}",
        &[("did", "{}"), ("no", "{}"), ("undone", "{'list':['z']}")][..],
    );
    // its undo keeps the saga from ending
    let first = "{'name':'first','send':'do','undo':[{'send':'undo'}]}";
    for (changer, replies) in [by_step, by_undo] {
        let steps = format!("{first},{{{LOOP},OPTION}},{changer},{{'send':'do','pivot':true}}");
        let old = document(&steps.replace("OPTION", "'nothing_to_undo':true"));
        let new = second_version(&document(&steps.replace("OPTION", UNDO)));
        let mut run = Run::start(&old, STATE);
        for _ in 0..4 {
            run.reply("did", "{}");
        }
        assert!(Upgrade::new(&old, &new).apply(&run.instance).is_ok());
        for (kind, payload) in replies {
            run.reply(kind, payload);
        }
        let refusal = Upgrade::new(&old, &new).apply(&run.instance).unwrap_err();
        assert!(refusal.contains("needs the former elements"), "{refusal}");
    }
}

#[test]
fn parts_without_a_reply_are_undone_together_and_before_the_others() {
    let mut run = Run::start(&document(&format!("{{{LOOP},{UNDO}}}")).beside_earlier_coordinator(), STATE);
    run.reply("did", "{}");
    run.sent.clear();
    run.act(SagaAction::TurnBack);
    run.assert_sent(&["b", "a"]);
    run.reply("undone", "{}");
    run.assert_sent(&["a"]);
    run.reply("undone", "{}");
    run.assert_sent(&["c"]);
}

#[test]
fn the_undo_of_a_deferred_part_gets_the_previous_undos_result() {
    let mut run = start("{LOOP,'undo':[{'send':'undo','fields':['n'],'done':['n']}]}");
    run.defer();
    run.sent.clear();
    run.act(SagaAction::TurnBack);
    assert_eq!(run.payloads(), ["{'n':0}"]);
    run.reply("undone", "{'n':25}");
    assert_eq!(run.payloads(), ["{'n':25}"]);
}

#[test]
fn only_the_running_part_has_a_copy_of_the_state() {
    let whole = |text: &str| text.replace("'p':'part'", "'l':'state.list'");
    let mut run = start(&format!("{{{},{}}},{{'send':'do','pivot':true}}", whole(LOOP), whole(UNDO)));
    for kind in ["did", "did", "did", "no", "undone", "undone", "undone"] {
        run.reply(kind, "{}");
        let requests = run.instance.legs.iter().flat_map(|leg| leg.undoing.iter().chain([&leg.doing]));
        assert!(requests.flat_map(|request| &request.sent).filter(|sent| !sent.payload.is_empty()).count() <= 1);
    }
    assert_eq!(run.instance.status, Status::Compensated);
}

#[test]
fn beside_an_earlier_coordinator_no_loop_begins_but_one_continues() {
    let document = document(&format!("{{{LOOP},{UNDO}}}"));
    let careful = document.clone().beside_earlier_coordinator();
    Run::start(&careful, STATE).assert_sent(&["c", "a", "b"]);

    let mut run = Run { saga: careful.saga(), ..Run::start(&document, STATE) };
    // release 0.6.0 waits for each leg in such a state
    assert!(run.instance.legs.iter().all(|leg| leg.state.is_pending()));
    run.reply("did", "{}");
    run.assert_sent(&["a"]);
}

#[test]
fn a_retry_resumes_a_loop_whose_reply_an_earlier_release_has_applied() {
    for steps in ["{LOOP,UNDO}", "{'parallel':[{LOOP,UNDO},{'sleep':'1h'}]}"] {
        let mut run = start(steps);
        run.sent.clear();
        run.instance.legs[0] = Leg { state: StepState::Done, ..run.instance.legs[0].clone() };
        let retry = SagaAction::Retry { step: None };
        assert!(run.saga.outline().possible(&run.instance).contains(&retry), "{steps}");
        run.act(retry);
        run.assert_sent(&["a"]);
    }
}
