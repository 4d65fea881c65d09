//! The replies that a saga consumes, and what each may cause, for `malote map`.

use crate::{
    event::{EventType, Reaction, Route},
    saga::{Outline, Saga, Status, StepKind, StepOutline},
};

impl<S> Saga<S> {
    /// What the saga's service reacts to and emits, for [`Topology`](crate::topology::Topology). Unlike
    /// [`Outline::routes`], it covers optional steps and end events.
    pub fn routes(&self) -> Vec<Route> {
        let outline = self.outline();
        let mut routes = outline.routes();
        let end = |status: Status| self.end_types(status);
        for step in &outline.steps {
            for undo in step.undone_by.iter().filter(|undo| !undo.local) {
                add_route(&mut routes, &undo.asks.done, end(Status::Compensated));
            }
            if !step.is_remote() {
                continue;
            }
            let may_be_last = !outline.steps.iter().any(|other| other.stage > step.stage && always_awaits_reply(other));
            let mut next = outline.commands_from(step.stage + 1);
            next.extend(end(Status::Completed).into_iter().filter(|_| may_be_last));
            add_route(&mut routes, &step.asks.done, next.clone());
            match &step.asks.refused {
                Some(refused) if self.is_optional(&step.name) => add_route(&mut routes, refused, next),
                Some(refused) if step.kind != StepKind::Retriable => {
                    add_route(&mut routes, refused, end(Status::Compensated))
                }
                _ => {}
            }
        }
        routes
    }
}

impl Outline {
    /// The commands of a stage, and of the following ones for as long as a stage may pass without waiting for an
    /// answer.
    pub(in crate::saga) fn commands_from(&self, stage: usize) -> Vec<EventType> {
        let mut commands = Vec::new();
        for at in stage..=self.steps.last().map_or(0, |step| step.stage) {
            let steps: Vec<_> = self.steps.iter().filter(|step| step.stage == at).collect();
            commands.extend(steps.iter().filter(|step| step.is_remote()).map(|step| step.asks.command.clone()));
            if steps.iter().any(|step| always_awaits_reply(step)) {
                break;
            }
        }
        commands
    }

    /// The compensations that may follow an answer in `step`: those of its stage and of earlier ones. Of its own, the
    /// first `past` are omitted, unless it runs per part.
    fn undos_from(&self, step: &StepOutline, past: usize) -> Vec<EventType> {
        let steps = self.steps.iter().rev().filter(|other| other.stage <= step.stage);
        let undos = steps.flat_map(|other| {
            let over = if other.name == step.name && !step.per_part { past } else { 0 };
            other.undone_by.iter().skip(over)
        });
        undos.filter(|undo| !undo.local).map(|undo| undo.asks.command.clone()).collect()
    }

    /// Returns the answers that the saga consumes, each with the commands that it may cause.
    pub fn routes(&self) -> Vec<Route> {
        let mut routes: Vec<Route> = Vec::new();
        let mut add = |consumes: &EventType, emits: Vec<EventType>| add_route(&mut routes, consumes, emits);
        for step in &self.steps {
            if step.is_remote() {
                add(&step.asks.done, self.commands_from(step.stage + 1));
                if let Some(refused) = &step.asks.refused {
                    add(refused, self.undos_from(step, step.undone_by.len()));
                }
            }
            for (at, undo) in step.undone_by.iter().enumerate().filter(|(_, undo)| !undo.local) {
                for answer in undo.asks.answers() {
                    add(answer, self.undos_from(step, at + 1));
                }
            }
        }
        // An answer may arrive after compensation has begun; list that for the steps that nothing else undoes.
        for step in &self.steps {
            let undone = step.undone_by.iter().filter(|undo| !undo.local).map(|undo| &undo.asks.command);
            let unlisted: Vec<EventType> =
                undone.filter(|undo| !routes.iter().any(|route| route.emits.contains(undo))).cloned().collect();
            if let Some(done) = routes.iter_mut().find(|route| route.consumes == step.asks.done) {
                done.emits.extend(unlisted);
            }
        }
        routes
    }
}

fn always_awaits_reply(step: &StepOutline) -> bool {
    step.is_remote() && !step.conditional && !step.per_part
}

fn add_route(routes: &mut Vec<Route>, consumes: &EventType, emits: impl IntoIterator<Item = EventType>) {
    let at = routes.iter().position(|route| route.consumes == *consumes).unwrap_or_else(|| {
        routes.push(Route { consumes: consumes.clone(), by: Reaction::Saga, emits: Vec::new() });
        routes.len() - 1
    });
    let route = &mut routes[at];
    for event in emits {
        if !route.emits.contains(&event) {
            route.emits.push(event);
        }
    }
}
