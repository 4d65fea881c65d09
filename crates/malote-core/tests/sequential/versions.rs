//! Two versions of a random saga, in a random history of deployments and upgrades.
//!
//! A function returns its step's name in each field that it changes, so a value tells which step has set it. The reference is a loop over
//! a version's steps, and uses nothing of malote.

use fastrand::Rng;
use malote_core::{
    inspect::AuditInfo,
    internal::{
        document::{Deployed, Document, Fit, Upgrade},
        functions::NOT_CALLED,
    },
    saga::{ErasedSaga, Input, Reply, SagaAction, Send, Status, Stored},
};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use uuid::Uuid;

const FIELDS: [&str; 3] = ["a", "b", "c"];
const DEFAULT: &str = "default";
/// The instance's size, which conditions compare.
const SIZE: i64 = 5;

#[derive(Clone, Debug)]
struct Step {
    name: String,
    is_wait: bool,
    least_size: i64,
    reads: BTreeSet<&'static str>,
    changes: BTreeSet<&'static str>,
}

type Version = Vec<Step>;

impl Step {
    fn generate(name: String, random: &mut Rng) -> Self {
        let is_wait = random.u8(..3) == 0;
        let mut fields = || BTreeSet::from_iter(FIELDS.into_iter().filter(|_| !is_wait && random.u8(..3) == 0));
        Self { name, is_wait, reads: fields(), changes: fields(), least_size: [0, 0, 0, 9][random.usize(..4)] }
    }
}

fn generate(random: &mut Rng) -> [Version; 2] {
    let first = Vec::from_iter((0..random.usize(2..5)).map(|number| Step::generate(format!("s{number}"), random)));
    let mut second = first.clone();
    for number in 0..random.usize(1..3) {
        let (at, field) = (random.usize(..second.len()), FIELDS[random.usize(..FIELDS.len())]);
        match (random.u8(..4), &mut second[at]) {
            (0, step) => step.least_size = 9 - step.least_size,
            (1, step) if !step.is_wait => drop(step.reads.insert(field)),
            (2, step) if !step.is_wait => drop(step.changes.insert(field)),
            _ => second.insert(at + random.usize(..2), Step::generate(format!("new{number}"), random)),
        }
    }
    [first, second]
}

/// What a step reads if the steps of its version run in order, except those that are left out.
fn inputs_in_order(
    version: &Version,
    name: &str,
    is_left_out: impl Fn(&Step) -> bool,
) -> BTreeMap<&'static str, String> {
    let mut state = BTreeMap::from(FIELDS.map(|field| (field, DEFAULT.to_owned())));
    for step in version.iter().take_while(|step| step.name != name).filter(|step| !is_left_out(step)) {
        state.extend(step.changes.iter().map(|field| (*field, step.name.clone())));
    }
    state.retain(|field, _| version.iter().any(|step| step.name == name && step.reads.contains(field)));
    state
}

fn document(number: usize, version: &Version) -> Value {
    let mut messages = json!({});
    let steps = Vec::from_iter(version.iter().map(|Step { name, is_wait, least_size, reads, changes }| {
        let when = json!({"path": "state.size", "gte": least_size});
        if *is_wait {
            return json!({"name": name, "wait": name, "within": "1d", "when": when});
        }
        messages[name] = json!({"done": format!("{name}.done")});
        json!({"send": name, "stuck_on_failure": true, "nothing_to_undo": true, "fields": reads, "done": changes, "when": when})
    }));
    json!({
        "saga": "order", "version": number, "key": "id", "messages": messages, "steps": steps,
        "state": {"id": "string", "size": "integer", "a": "string", "b": "string", "c": "string"},
        "defaults": {"a": DEFAULT, "b": DEFAULT, "c": DEFAULT},
    })
}

fn release(sagas: &[&Value], own_functions: &[u32]) -> Deployed {
    let declaration = json!({"sagas": sagas, "saga_options": {"order": {"own_functions": own_functions}}});
    Deployed::new(&Document::parse_all(&declaration.to_string()).unwrap(), [])
}

struct World<'w> {
    versions: &'w [Version; 2],
    documents: &'w [Document; 2],
    releases: [Deployed; 2],
    keeps_first: bool,
    instance: Stored,
    commands: VecDeque<Send>,
    replies: VecDeque<Input>,
    signals: Vec<&'w str>,
    executed: Vec<String>,
    upgrades: usize,
    trace: Vec<String>,
}

impl World<'_> {
    fn index(&self) -> usize {
        self.instance.version as usize - 1
    }

    fn advance(&mut self, input: Input) {
        self.trace.push(format!("version {}: {input:?}", self.instance.version));
        let decision = self.documents[self.index()].saga().advance_stored(&mut self.instance, input).unwrap();
        self.commands.extend(decision.sends);
    }

    fn upgrade(&mut self) {
        let (from, to) = (&self.documents[self.index()], &self.documents[1 - self.index()]);
        if let Ok(upgraded) = Upgrade::new(from, to).apply(&self.instance) {
            (self.instance, self.upgrades) = (upgraded, self.upgrades + 1);
            self.act(SagaAction::upgrade(to.version(), &[]));
        }
    }

    fn act(&mut self, action: SagaAction) {
        self.advance(Input::Act(AuditInfo { actor: "operator".into(), reason: "a new version".into() }, action));
    }

    /// The sidecar of a release takes the next command. The second release is running or will return.
    fn deliver(&mut self, release: usize) {
        let Some(command) = self.commands.pop_front() else { return };
        let (version, operation) = (self.instance.version, command.address.operation.clone());
        // the release of the command's own version does not look at the instance
        let version = if command.address.version as usize == release + 1 { command.address.version } else { version };
        match self.releases[release].fit(&self.documents[version as usize - 1], &command.message.kind, self.documents) {
            Fit::Ahead { .. } => self.commands.push_front(command),
            // a release without any function has no handler either
            _ if self.versions[release].iter().all(|step| step.is_wait) => self.commands.push_front(command),
            Fit::Unsafe(hazard) => {
                let reason = format!("{NOT_CALLED}{hazard}");
                self.replies.push_back(Input::GivenUp { operation, reason });
            }
            Fit::Safe => {
                let functions = if version == 1 && self.keeps_first { 0 } else { release };
                let payload = self.call(functions, &command).to_string().into();
                let kind = format!("{}.done", command.message.kind);
                self.replies.push_back(Input::Reply(Reply { operation, kind, payload, envelope: None }));
            }
        }
    }

    fn call(&mut self, functions: usize, Send { message, .. }: &Send) -> Value {
        let (version, name) = (&self.versions[functions], &message.kind);
        self.trace.push(format!("{name} of version {} runs with {:?}", functions + 1, message.payload));
        let step = version.iter().find(|step| step.name == *name).unwrap();
        let payload: Value = serde_json::from_slice(&message.payload).unwrap();
        let read = |field: &&'static str| (*field, payload[field].as_str().unwrap_or(DEFAULT).to_owned());
        // a condition belongs to the instance's document, and not to the functions
        let is_left_out = |step: &Step| match self.instance.legs.iter().find(|leg| leg.id.step == step.name) {
            Some(leg) => leg.doing.asks == 0,
            None => step.least_size > SIZE,
        };
        let expected = inputs_in_order(version, name, is_left_out);
        assert_eq!(BTreeMap::from_iter(step.reads.iter().map(read)), expected, "{}", self.describe());
        self.executed.push(name.clone());
        Value::from_iter(step.changes.iter().map(|field| (*field, name.as_str())))
    }

    fn work(&mut self, running: &[usize], random: &mut Rng) {
        match random.u8(..5) {
            0 | 1 => self.deliver(running[random.usize(..running.len())]),
            2 | 3 => self.replies.pop_front().into_iter().for_each(|reply| self.advance(reply)),
            _ => {
                let own = &self.versions[self.index()];
                let Some(at) = self.signals.iter().position(|kind| own.iter().any(|it| it.name == *kind)) else {
                    return;
                };
                let signal = Input::signal(Uuid::nil(), self.signals.remove(at), "{}".into(), None);
                self.advance(signal);
            }
        }
    }

    fn describe(&self) -> String {
        format!("{:#?}\n{:#?}", self.versions.each_ref().map(|version| format!("{version:?}")), self.trace)
    }
}

#[test]
fn every_function_gets_a_state_that_its_version_could_have_produced() {
    let mut outcomes = BTreeMap::<_, usize>::new();
    for seed in 0..1000 {
        let random = &mut Rng::with_seed(seed);
        let (versions, keeps_first, upgrades) = (generate(random), random.u8(..4) == 0, random.bool());
        let [first, second] = [1, 2].map(|number| document(number, &versions[number - 1]));
        let documents = [&first, &second].map(|text| Document::parse(&text.to_string()).unwrap());
        let newer = if keeps_first { release(&[&first, &second], &[1]) } else { release(&[&second], &[]) };
        let start = documents[usize::from(random.u8(..4) == 0)].saga();
        let mut world = World {
            versions: &versions,
            documents: &documents,
            releases: [release(&[&first], &[]), newer],
            keeps_first,
            instance: start.begin_stored(Uuid::nil(), json!({"id": "1", "size": SIZE}).to_string()).unwrap(),
            commands: VecDeque::new(),
            replies: VecDeque::from([Input::Started]),
            signals: versions[1].iter().filter(|step| step.is_wait).map(|step| &*step.name).collect(),
            executed: Vec::new(),
            upgrades: 0,
            trace: vec![format!("seed {seed}")],
        };
        // before, during and after a rolling deployment
        for (running, moves) in [(&[0][..], random.usize(..10)), (&[0, 1], random.usize(..10)), (&[1], 150)] {
            for left in (0..moves).rev() {
                // the history ends without an operator
                let is_attended = running.len() == 2 || left > 80;
                if is_attended && upgrades && world.upgrades < 2 && running.contains(&1) && random.u8(..8) == 0 {
                    world.upgrade();
                }
                if is_attended && world.instance.status == Status::Stuck && random.u8(..4) == 0 {
                    world.act(SagaAction::Retry { step: None });
                }
                world.work(running, random);
            }
        }
        match world.instance.status {
            Status::Completed => {
                let steps = versions[world.index()].iter().filter(|step| !step.is_wait && step.least_size <= SIZE);
                assert_eq!(world.executed, Vec::from_iter(steps.map(|step| &*step.name)), "{}", world.describe());
            }
            status => {
                let may_be_stuck = world.instance.version == 1 && !keeps_first;
                assert!(status == Status::Stuck && may_be_stuck, "it is {status:?}: {}", world.describe());
            }
        }
        *outcomes.entry((world.instance.status, world.upgrades > 0, world.instance.version)).or_default() += 1;
    }
    // refusing every older instance, or every upgrade, would pass too
    for outcome in [
        (Status::Completed, false, 1),
        (Status::Stuck, false, 1),
        (Status::Completed, true, 1),
        (Status::Completed, true, 2),
    ] {
        assert!(outcomes[&outcome] > 30, "{outcomes:?}");
    }
}
