//! A participant with its operations, and the business's own rows, by which the laws judge.

use crate::{coordinator::sealer, shop::Order};
use malote_core::{
    Envelope, Message,
    internal::{
        coordinator::{GIVEN_UP, GivenUp, seal},
        reply_attributes,
        restore::{Fingerprint, Origin, Refusal, Repeat},
    },
    saga::{Address, Direction, OperationId},
};
use std::collections::BTreeMap;

#[derive(Clone, Default)]
pub struct Participant {
    /// Whether it refuses new commands.
    pub refuses: bool,
    /// With whether each has succeeded; `None` if its compensation came first.
    operations: BTreeMap<OperationId, (Fingerprint, Option<bool>)>,
    /// The amount of each command that has taken effect, and is not compensated.
    pub effects: BTreeMap<OperationId, u32>,
    /// How often a command has taken effect.
    pub executions: usize,
    pub dead_letters: usize,
}

impl Participant {
    /// Returns the reply, or the notice of a dead letter.
    pub fn handle(&mut self, name: &str, command: &Envelope) -> Option<Envelope> {
        let address = Address::of(command).unwrap().unwrap();
        let (kind, payload, origin) = match self.execute(command, &address) {
            Ok(is_done) => {
                let kind = format!("{}.{}", command.kind, if is_done? { "done" } else { "refused" });
                (kind, command.payload.clone(), self.operations[&address.operation].0.origin.clone())
            }
            Err(refusal) => {
                self.dead_letters += 1;
                let payload = serde_json::to_vec(&GivenUp { reason: refusal.to_string() }).unwrap().into();
                match refusal {
                    Refusal::OtherSaga(rival) if address.undoes.is_none() => (GIVEN_UP.into(), payload, rival),
                    _ => (GIVEN_UP.into(), payload, Origin::of(command)),
                }
            }
        };
        let (topic, key) = (format!("order.{name}"), command.key.clone());
        let message = Message { kind, topic, key, content_type: command.content_type.clone(), payload };
        Some(seal(&sealer(name), message, reply_attributes(&address, origin.as_ref())).unwrap())
    }

    fn execute(
        &mut self,
        command: &Envelope,
        Address { operation, undoes, .. }: &Address,
    ) -> Result<Option<bool>, Refusal> {
        if let Some(undone) = undoes {
            self.recall(undone, &Fingerprint::undone_by(command))?;
        }
        let fingerprint = Fingerprint::of(command, operation);
        if let Some((first, answer)) = self.recall(operation, &fingerprint)? {
            let compensation = OperationId { direction: Direction::Undo, attempt: 1, ..operation.clone() };
            let is_undone = answer.is_some() && undoes.is_none() && self.operations.contains_key(&compensation);
            return if is_undone && first.is_repeated_unaware(command) { Err(Refusal::LostSaga) } else { Ok(answer) };
        }
        match undoes {
            Some(undone) => {
                self.operations.entry(undone.clone()).or_insert((Fingerprint::undone_by(command), None));
                self.effects.remove(undone);
            }
            None if self.refuses => {}
            None => {
                self.effects
                    .insert(operation.clone(), serde_json::from_slice::<Order>(&command.payload).unwrap().amount);
                self.executions += 1;
            }
        }
        let answer = Some(undoes.is_some() || !self.refuses);
        self.operations.insert(operation.clone(), (fingerprint, answer));
        Ok(answer)
    }

    fn recall(
        &mut self,
        operation: &OperationId,
        sent: &Fingerprint,
    ) -> Result<Option<(Fingerprint, Option<bool>)>, Refusal> {
        match self.operations.get(operation).map(|(stored, _)| sent.repeats(stored)) {
            Some(Repeat::Refused(refusal)) => return Err(refusal),
            Some(Repeat::Expired) => drop(self.operations.remove(operation)),
            _ => {}
        }
        Ok(self.operations.get(operation).cloned())
    }
}
