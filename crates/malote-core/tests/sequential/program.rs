//! Random sagas of functions, and what those functions do.
//!
//! The state has a `total`. A function makes a booking, notes the total that it has seen, and returns the booking's ID. Its
//! compensation releases the booking with that ID.

use fastrand::Rng;

#[derive(Debug)]
pub struct Program {
    /// The steps of a stage run in parallel.
    pub stages: Vec<Vec<Step>>,
    /// The pivot's stage, or the number of stages.
    pub pivot: usize,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Kind {
    /// Books in the database.
    Transaction,
    /// Books at a provider.
    Effect,
    Wait,
}

#[derive(Debug)]
pub struct Step {
    pub name: String,
    pub kind: Kind,
    /// It runs only if the total is at least this.
    pub when: Option<i64>,
    /// Whether it runs for each of [`PARTS`].
    pub has_parts: bool,
    /// What it adds to the total. With 0, it returns the total unchanged.
    pub price: Option<i64>,
    /// Whether it returns nothing, so that a step may follow it in a run. Its compensation finds the booking by itself.
    pub is_plain: bool,
    pub has_undo: bool,
    pub is_optional: bool,
    /// The number of the part that its function refuses. Without parts, any number stands for a refusal by its function or signal.
    pub refused_part: Option<usize>,
}

/// They are not in the order of their text.
pub const PARTS: [&str; 3] = ["b", "c", "a"];

impl Program {
    pub fn generate(random: &mut Rng) -> Self {
        let length = random.usize(1..=4);
        let pivot = random.usize(..=length + 1).min(length);
        let stage = |number: usize| {
            let width = if number != pivot && random.u8(..3) == 0 { 2 } else { 1 };
            Vec::from_iter(
                (0..width).map(|index| Step::generate(format!("s{number}{index}"), number.cmp(&pivot), random)),
            )
        };
        Self { stages: (0..length).map(stage).collect(), pivot }
    }

    /// Turns most functions into plain transactions.
    pub fn with_runs(mut self, random: &mut Rng) -> Self {
        for stage in self.stages.iter_mut().filter(|stage| stage[0].kind != Kind::Wait) {
            if random.u8(..8) > 0 {
                stage.truncate(1);
                let (step, is_plain) = (&mut stage[0], random.u8(..5) > 0);
                (step.kind, step.has_parts, step.is_plain) = (Kind::Transaction, false, is_plain);
                step.price.take_if(|_| is_plain);
            }
        }
        self
    }

    pub fn steps(&self) -> impl Iterator<Item = (usize, &Step)> {
        self.stages.iter().enumerate().flat_map(|(stage, steps)| steps.iter().map(move |step| (stage, step)))
    }
}

impl Step {
    fn generate(name: String, to_pivot: std::cmp::Ordering, random: &mut Rng) -> Self {
        let mut one_in = |n: u8| random.u8(..n) == 0;
        let may_vary = to_pivot.is_ne();
        let kind = match () {
            () if may_vary && one_in(4) => Kind::Wait,
            () if one_in(2) => Kind::Effect,
            () => Kind::Transaction,
        };
        let is_function = kind != Kind::Wait;
        let price = (is_function && one_in(2)).then(|| if one_in(4) { 0 } else { 5 });
        Self {
            name,
            kind,
            when: (may_vary && one_in(5)).then_some(5),
            has_parts: may_vary && is_function && one_in(3),
            price,
            is_plain: false,
            has_undo: is_function && to_pivot.is_lt() && (price.is_some() || !one_in(4)),
            is_optional: may_vary && one_in(6),
            refused_part: one_in(8).then(|| random.usize(..PARTS.len())),
        }
    }

    /// The names of its calls, each with whether it is refused.
    pub fn legs(&self) -> Vec<(String, bool)> {
        if !self.has_parts {
            return vec![(self.name.clone(), self.refused_part.is_some())];
        }
        let leg = |(number, part)| (format!("{}#{part}", self.name), self.refused_part == Some(number));
        PARTS.iter().enumerate().map(leg).collect()
    }
}
