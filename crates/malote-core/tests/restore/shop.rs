//! The saga of the model: open an order, reserve stock, perhaps wait for an approval, and charge a card.

use malote_core::{
    retry::Policy,
    saga::{Saga, Status, compensation, step, wait_for},
};
use serde::{Deserialize, Serialize};
use std::{fmt, time::Duration};

pub const SERVICE: &str = "order";
pub const STOCK: &str = "stock";
pub const CARD: &str = "card";

macro_rules! messages {
    ($($name:ident = $kind:literal on $topic:literal,)+) => { $(
        #[derive(Serialize, Deserialize)]
        pub struct $name { pub amount: u32 }
        malote_core::event!($name = $kind on $topic; key = |_| "k");
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { f.write_str($kind) }
        }
    )+ };
}

// A compensation has a topic of its own, so it can overtake its command, as after a failover of the log.
messages! {
    Open = "open" on "local",
    Opened = "open.done" on "local",
    NotOpened = "open.refused" on "local",
    Reserve = "reserve" on "stock.commands",
    Reserved = "reserve.done" on "order.stock",
    NotReserved = "reserve.refused" on "order.stock",
    Release = "release" on "stock.compensations",
    Released = "release.done" on "order.stock",
    NotReleased = "release.refused" on "order.stock",
    Charge = "charge" on "card.commands",
    Charged = "charge.done" on "order.card",
    Declined = "charge.refused" on "order.card",
    Approved = "approved" on "signals",
    Ended = "ended" on "ends",
}

malote_core::command!(
    Open => Opened | NotOpened,
    Reserve => Reserved | NotReserved,
    Release => Released | NotReleased,
    Charge => Charged | Declined,
);

/// The amount tells the orders apart.
#[derive(Clone, Serialize, Deserialize)]
pub struct Order {
    pub amount: u32,
}

pub const DEFINITIONS: [&str; 2] = ["purchase", "approved-purchase"];

/// The second version has another name for the reservation.
pub fn definition(name: &str, version: u32) -> Saga<Order> {
    let twice = Policy::default().attempts(2).deadline(Duration::from_secs(30));
    let reserve = step(if version == 1 { "reserve" } else { "hold" }, |&Order { amount }: &Order| Reserve { amount })
        .within(twice.deadline)
        .undone_by(compensation(|&Order { amount }: &Order| Release { amount }).retry(twice));
    let open = step("open", |&Order { amount }: &Order| Open { amount }).local().nothing_to_undo();
    let saga = Saga::named(name, version).step(open).step(reserve);
    let saga =
        if name == DEFINITIONS[0] { saga } else { saga.step(wait_for::<Order, Approved>("approve", twice.deadline)) };
    saga.step(step("charge", |&Order { amount }: &Order| Charge { amount }).retry(twice).pivot())
        .on_end(Status::Completed, |&Order { amount }: &Order| Ended { amount })
        .on_end(Status::Compensated, |&Order { amount }: &Order| Ended { amount })
}
