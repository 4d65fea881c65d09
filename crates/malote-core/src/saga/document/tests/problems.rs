use super::*;

#[track_caller]
fn assert_problem(text: &str, expected: &str) {
    let problems = Document::parse(text).unwrap_or_else(|why| panic!("{text}: {why}")).problems();
    let count = usize::from(!expected.is_empty());
    assert!(problems.len() == count && problems.iter().all(|it| it.contains(expected)), "{text}\n{problems:#?}");
}

#[test]
fn structure_names_and_types_are_checked() {
    for (steps, expected) in [
        ("{'send':'do'}", "no compensation; add `undo`"),
        ("{'send':'do','pivot':true,'undo':[{'send':'undo'}]}", "add `on_request`"),
        ("{'send':'do','undo':[{'send':'undo'},{'send':'do'}]}", "do is never sent"),
        ("{SEND},{SEND}", "unique `name`"),
        ("{SEND},{'parallel':[]}", "steps[1]: `parallel` is empty"),
        ("{'sleep':'1s'}", r#""do" is not used"#),
        ("{SEND,'fields':['flagg']}", r#"not declared under `state`; did you mean "flag"?"#),
        ("{SEND,'done':['z']}", "`z` is not declared"),
        ("{SEND,'when':{'path':'state.z','set':true}}", "`z` is not declared"),
        ("{SEND,'done':['id']}", "is the business key"),
        ("{SEND,'done':{'n':{'value':1.5}}}", "must be an integer, not a number"),
        ("{SEND,'done':{'n':{'value':null}}}", "must be set"),
        ("{SEND,'done':{'n':{'nullable':'reply.n'}}}", "`state.n` cannot be cleared"),
        ("{SEND,'refused':{'n':{'nullable':'reply.n'}}}", "`state.n` cannot be cleared"),
        ("{SEND,'done':{'x':{'nullable':'state.n'}}}", "must be a string, not an integer"),
        ("{SEND,'each':{'in':'state.list'},'done':{'map[part]':{'nullable':'reply.a'}}}", ""),
        ("{SEND,'refused':{'x':'state.n'}}", "must be a string, not an integer"),
        ("{SEND,'fields':{'a':'state.list.sku'}}", "cannot select a field of an array"),
        ("{SEND,'when':{'path':'state.n','in':[1,'two']}}", "only with numbers"),
        ("{SEND,'when':{'path':'state.flag','eq':'true'}}", "cannot be compared with a string"),
        ("{SEND,'when':{'path':'state.n','in':{'path':'state.id'}}}", "`in` needs an array"),
        ("{SEND,'when':{'path':'state.id','gt':1.5}}", ""),
        ("{SEND,'when':{'path':'state.id','gt':'2026-03-01'}}", ""),
        ("{SEND,'when':{'path':'state.n','gt':'2026-03-01T00:00:00Z'}}", "only with numbers"),
        ("{SEND,'each':{'in':'state.n'}}", "`each` needs an array"),
        ("{SEND,'each':{'in':'state.list'},'fields':{'a':'part.a'}}", "with `by`"),
        ("{SEND,'each':{'in':'state.list'},'fields':{'a':'part'},'done':['list']}", "a reply replaces it"),
        ("{SEND},{'wait':'yes','within':'1s','refused':['x']}", "never applies"),
        ("{SEND,'when':{'path':'state.id','ne':'state.x'}}", "to compare two fields"),
        ("{SEND,'when':{'path':'state.id','in':['state.gov','state.x?']}}", "to compare two fields"),
        ("{SEND,'retry':{'backoff':{'first':'1h'}}}", "increase `most`"),
        ("{SEND,'done':{'x':'reply.x ?'}}", "with a space"),
        ("{SEND},{'name':'w','wait':'yes ','within':'1s'}", "with a space"),
        ("{'wait':'do','within':'1s'}", "not read from a topic"),
    ] {
        assert_problem(&text(steps, ""), expected);
    }
    for (old, new, expected) in [
        ("'key':'id'", "'key':'x'", "without `?`"),
        ("'n':0", "'n':'0'", "defaults: `state.n` must be an integer"),
        ("'n':0", "'x':''", "has a default"),
        ("'done':'did'", "'done':'did','key':'sku'", "`sku` is the key of do"),
        ("'did'", "'did it'", "not a valid topic"),
    ] {
        assert_problem(&text("{SEND}", "").replace(&json(old), &json(new)), expected);
    }
}

#[test]
fn a_field_must_be_set_on_every_way_to_its_use() {
    let missed = "without a value from step";
    for (steps, expected) in [
        ("{USE}", "no step sets it"),
        ("{SET},{USE}", ""),
        ("{USE},{SET}", "does not precede"),
        ("{'parallel':[{SET},{USE}]}", "does not precede"),
        ("{'parallel':[{SET},{SEND}]},{USE}", ""),
        ("{'parallel':[{CLEAR},{SET}]},{USE}", missed),
        ("{SET},{CLEAR},{USE}", missed),
        ("{SEND,'done':['x?']},{USE}", missed),
        ("{SET,EACH},{USE}", missed),
        ("{SET,'optional':true},{USE}", missed),
        ("{SET,'optional':true,'refused':['x']},{USE}", ""),
        ("{'wait':'a','refused_by':'b','within':'1s','optional':true,'done':['x'],'refused':['x']},{USE}", missed),
        ("{SET,'when':LARGE},{USE}", missed),
        ("{SET,'when':LARGE},{USE,'when':LARGE}", ""),
        ("{SET,'when':LARGE},{SEND,'done':['n']},{USE,'when':LARGE}", missed),
        ("{SET,'when':LARGE},{SEND,'done':['x'],'when':{'path':'state.n','lt':5}},{USE}", ""),
        ("{SET,'optional':true},{SEND,'done':['x'],'when':LACKS},{USE}", ""),
        ("{SET,'optional':true,'refused':{'n':{'value':9}}},{SEND,'done':['x'],'when':LARGE},{USE}", ""),
        ("{USE,'when':{'all':[LARGE,HAS]}}", ""),
        ("{USE,'when':{'any':[LARGE,HAS]}}", "no step sets it"),
        ("{USE,'when':{'path':'state.x?','eq':'a'}}", ""),
        ("{USE,'when':{'path':'state.x?','ne':'a'}}", "no step sets it"),
        ("{SEND,'when':{'any':[LACKS,{'path':'state.x','eq':'a'}]}}", ""),
        ("{SEND,'when':{'all':[{'path':'state.x','eq':'a'},HAS]}}", "no step sets it"),
        ("{'send':'do','done':['x'],'undo':[{UNDO}]}", "own reply"),
        ("{'send':'do','done':['x'],'undo':[{UNDO,'when':HAS},{'send':'do'}]}", ""),
        ("{'send':'do','done':['x'],'undo':[{'send':'do','when':LACKS},{UNDO}]}", ""),
        ("{SET},{'send':'do','undo':[{UNDO}]}", ""),
        ("{SET},{'send':'do','undo':[{UNDO}]},{CLEAR}", missed),
        ("{'send':'do',EACH,FILL,'undo':[{'send':'undo','fields':{'a':'state.map[part]'}}]}", "own reply"),
        ("{SEND,EACH,FILL},{SEND,'name':'b',EACH,'fields':{'a':'state.map[part]'}}", ""),
    ] {
        assert_problem(&text(&expanded(steps), ""), expected);
    }
    for (status, expected) in [("completed", ""), ("compensated", missed), ("abandoned", missed)] {
        let on_end = format!(",'on_end':{{'{status}':{{'publish':'end','fields':['x']}}}}");
        assert_problem(&text(&expanded("{SET}"), &on_end), expected);
    }
}

#[test]
fn a_field_that_a_reply_may_clear_may_be_unset_afterwards() {
    let cleared = r#"step "null" may clear it"#;
    for (steps, expected) in [
        ("{SET},{NULL},{USE}", cleared),
        ("{SET},{NULL,'when':LARGE},{USE}", cleared),
        ("{SET},{NULL,EACH},{USE}", cleared),
        ("{'parallel':[{NULL},{SET}]},{USE}", cleared),
        ("{'parallel':[{SET},{NULL}]},{USE}", cleared),
        ("{SET},{'send':'do','undo':[{UNDO}]},{NULL}", cleared),
        ("{NULL},{SET},{USE}", ""),
        ("{SET},{USE},{NULL}", ""),
        ("{SET},{NULL},{USE,'when':HAS}", ""),
        ("{SET},{SEND,'done':['x?']},{USE}", ""),
        ("{SEND,EACH,'done':{'map[part]':{'nullable':'reply.a'}}},{ENTRY}", "may be unset"),
        ("{SEND,EACH,'done':{'map[part]':'reply.a?'}},{ENTRY}", "may be unset"),
        ("{SEND,EACH,FILL},{SEND,'name':'null',EACH,'done':{'map[part]':{'nullable':'reply.a'}}},{ENTRY}", cleared),
        ("{SEND,EACH,FILL},{SEND,'name':'null','done':{'map':{'nullable':'reply.a'}}},{ENTRY}", cleared),
        ("{SEND,'name':'null','done':{'map':{'nullable':'reply.a'}}},{SEND,EACH,FILL},{ENTRY}", ""),
    ] {
        assert_problem(&text(&expanded(steps), ""), expected);
    }
}

#[test]
fn many_independent_conditions_do_not_hide_a_fallback() {
    let steps = (0..96).map(|n| format!("{{SEND,'name':'{n}','when':{{'path':'state.n','eq':{n}}}}},"));
    let steps = String::from_iter(steps) + "{SET,'optional':true},{SEND,'done':['x'],'when':LACKS},{USE}";
    assert_problem(&text(&expanded(&steps), ""), "");
}

fn expanded(steps: &str) -> String {
    let abbreviations = [
        ("SET", "SEND,'name':'set','done':['x']"),
        ("USE", "SEND,'name':'use','fields':['x']"),
        ("CLEAR", "SEND,'name':'clear','done':{'x':{'value':null}}"),
        ("NULL", "SEND,'name':'null','done':{'x':{'nullable':'reply.x'}}"),
        ("ENTRY", "SEND,'name':'entry',EACH,'fields':{'a':'state.map[part]'}"),
        ("UNDO", "'send':'undo','fields':['x']"),
        ("EACH", "'each':{'in':'state.list'}"),
        ("FILL", "'done':{'map[part]':'reply'}"),
        ("LARGE", "{'path':'state.n','gte':5}"),
        ("HAS", "{'path':'state.x','set':true}"),
        ("LACKS", "{'path':'state.x','set':false}"),
    ];
    abbreviations.into_iter().fold(steps.to_owned(), |steps, (short, long)| steps.replace(short, long))
}

#[test]
fn risks_are_warnings_and_their_safe_forms_are_not() {
    let function = |name: &str, rest: &str| format!("{{SEND,'name':'{name}','stuck_on_failure':true,{rest}}}");
    let parallel =
        |second: &str| format!("{{'parallel':[{},{}]}}", function("a", "'done':['n']"), function("b", second));
    let reading = |second: &str| {
        format!("{{'parallel':[{},{}]}}", function("a", "'fields':['flag'],'done':['n']"), function("b", second))
    };
    let undone = |rest: &str| format!("{{'send':'do','done':['x'],'undo':[{{'send':'undo','fields':['x?']}}]{rest}}}");
    let wait =
        |rest: &str| format!("{{'send':'do','pivot':true}},{{'wait':'yes','refused_by':'nay','within':'1d'{rest}}}");
    for (risky, safe, expected) in [
        (parallel("'done':['n']"), parallel("'done':['x']"), "all change `state.n`"),
        (reading("'fields':['n'],'done':['flag']"), reading("'done':['flag']"), "reads `state.flag`"),
        (undone(""), undone(",'stuck_on_failure':true"), "`state.x` comes from the step's reply"),
        (
            function("a", "'each':{'in':'state.list'}"),
            function("a", "'each':{'in':'state.list','by_position':true}"),
            "only once for equal elements of `state.list`",
        ),
        (wait(""), wait(",'optional':true"), "nay makes the saga stuck"),
    ] {
        let (warnings, problems) = (document(&risky).warnings(), document(&risky).problems());
        assert!(
            warnings.len() == 1 && warnings[0].contains(expected) && problems.is_empty(),
            "{warnings:?} {problems:?}"
        );
        assert_eq!(document(&safe).warnings(), [""; 0]);
    }
}
