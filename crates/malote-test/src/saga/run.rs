//! Runs a saga to its end against scripted participants.

use super::{
    Answers,
    simulation::{SagaState, Simulation, reply},
};
use malote_core::Message;
use malote_core::saga::{Direction, Input, LegId, OperationId, Saga, Send, Status};
use std::collections::VecDeque;

/// What a participant does with a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Behaviour {
    Done,
    Refuse,
    Silent,
}

/// A saga that takes more is considered endless.
const MAX_STEPS: usize = 10_000;

pub(super) struct Run<'s, 'a, S> {
    pub sim: Simulation<'s, S>,
    answers: &'a Answers,
    /// Commands that their participant has not processed yet.
    queue: VecDeque<Send>,
    /// How many times each answer comes.
    pub copies: usize,
    /// When this leg is about to be answered, this answer comes before it.
    pub overtakes: Option<(LegId, OperationId, Message)>,
    /// Every answer that was given.
    pub delivered: Vec<(OperationId, Message)>,
}

impl<'s, 'a, S: SagaState> Run<'s, 'a, S> {
    #[track_caller]
    pub fn start(saga: &'s Saga<S>, state: S, answers: &'a Answers) -> Self {
        let (sim, queue, delivered) = (Simulation::new(saga, state), VecDeque::new(), Vec::new());
        let mut run = Self { sim, answers, queue, copies: 1, overtakes: None, delivered };
        run.feed(Input::Started);
        run
    }

    /// As [`Simulation::feed`], and queues the commands for the participants.
    #[track_caller]
    pub fn feed(&mut self, input: Input) {
        let decision = self.sim.feed(input);
        self.queue.extend(decision.sends);
    }

    #[track_caller]
    pub fn act(&mut self, action: malote_core::saga::SagaAction) {
        let decision = self.sim.act(action);
        self.queue.extend(decision.sends);
    }

    /// The participant's answer to an operation; `None` if it is silent, or cannot refuse.
    pub fn answer(&self, operation: &OperationId, behaviour: Behaviour) -> Option<Message> {
        let send = self.sim.sends.iter().find(|send| send.address.operation == *operation)?;
        match behaviour {
            Behaviour::Done => Some(self.answers.done(send)),
            Behaviour::Refuse => self.answers.refused(send),
            Behaviour::Silent => None,
        }
    }

    #[track_caller]
    pub fn deliver(&mut self, operation: &OperationId, answer: &Message) {
        self.feed(reply(operation, answer));
        self.delivered.push((operation.clone(), answer.clone()));
    }

    /// Runs until nothing is left to happen, firing the next timer whenever no command is queued. A command that cannot
    /// be refused succeeds instead.
    #[track_caller]
    pub fn finish(&mut self, behaviour: &dyn Fn(&OperationId) -> Behaviour) -> Status {
        for _ in 0..MAX_STEPS {
            if let Some(send) = self.queue.pop_front() {
                let operation = send.address.operation;
                if let Some((_, early, answer)) = self.overtakes.take_if(|(leg, ..)| *leg == operation.leg) {
                    self.deliver(&early, &answer);
                }
                let answer = match self.answer(&operation, behaviour(&operation)) {
                    None if behaviour(&operation) == Behaviour::Refuse => self.answer(&operation, Behaviour::Done),
                    answer => answer,
                };
                for _ in 0..self.copies {
                    if let Some(answer) = &answer {
                        self.deliver(&operation, answer);
                    }
                }
            } else {
                let Some((_, decision)) = self.sim.fire_next() else { return self.sim.instance.status };
                self.queue.extend(decision.sends);
            }
        }
        panic!("law broken: a saga ends, or is visibly stuck\n{}", self.sim.show());
    }

    #[track_caller]
    pub fn require(&self, law: &str, holds: bool) {
        assert!(holds, "law broken: {law}\n{}", self.sim.show());
    }

    /// The first operation that executes a step.
    pub fn operation(&self, step: &LegId) -> Option<OperationId> {
        self.sim.operations().find(|operation| operation.leg == *step && operation.direction == Direction::Do).cloned()
    }

    /// The legs that were asked in a direction, in the order in which they were asked first.
    pub fn asked(&self, direction: Direction) -> Vec<LegId> {
        let mut legs = Vec::new();
        for operation in self.sim.operations() {
            if operation.direction == direction && !legs.contains(&operation.leg) {
                legs.push(operation.leg.clone());
            }
        }
        legs
    }
}
