mod descriptions;
mod effects;
mod exemptions;
mod idempotency_keys;
mod loops;
mod members;
mod nullable_defaults;
mod parallel;
mod parsing;
mod problems;
mod renamed_fields;
mod running;
mod undo_order;
mod undos;
mod upgrades;
mod versions;

use super::Document;

/// Fragments have single quotes for double ones.
fn json(fragment: &str) -> String {
    fragment.replace('\'', "\"")
}

/// A document with these steps and further members. `SEND` stands for a command that needs no compensation.
fn text(steps: &str, rest: &str) -> String {
    let undo = if steps.contains("'send':'undo'") { ",'undo':{'done':'undone'}" } else { "" };
    let steps = steps.replace("SEND", "'send':'do','nothing_to_undo':true");
    json(&format!(
        "{{'saga':'s','version':1,'key':'id','defaults':{{'n':0,'flag':false,'list':[]}},
'state':{{'id':'string','n':'integer','flag':'boolean','list':'array','x':'string?','y':'any?','map':'object?'}},
'messages':{{'do':{{'done':'did','refused':'no'}}{undo}}},
'steps':[{steps}]{rest}}}"
    ))
}

fn document(steps: &str) -> Document {
    Document::parse(&text(steps, "")).unwrap_or_else(|why| panic!("{steps}: {why}"))
}
